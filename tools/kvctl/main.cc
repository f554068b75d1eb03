// kvctl: the command line of a ringkv cluster.
#include <unistd.h>

#include "tools/common/standard_descriptors.h"
#include "tools/kvctl/ending_signals.h"
#include "tools/kvctl/flags/flags.h"
#include "tools/kvctl/opened_store.h"
#include "tools/kvctl/session.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

// Of a repeated write, "nothing was written" would be more than anybody knows.
Status unconnected(const Verb& verb, const Status& why) {
  std::string operation;
  if (const auto* put = std::get_if<PutVerb>(&verb)) operation = put->write.operation_id;
  if (const auto* remove = std::get_if<DeleteVerb>(&verb)) operation = remove->write.operation_id;
  if (const auto* incr = std::get_if<IncrementVerb>(&verb)) operation = incr->write.operation_id;
  if (const auto* atomic = std::get_if<AtomicVerb>(&verb)) operation = atomic->operation_id;
  if (operation.empty() || !(may_serve_later(why) || why.code() == StatusCode::kForbidden)) return why;
  return unknown_outcome("the outcome is still unknown for operation id " + operation + ": " + why.message())
      .with_operation_id(operation);
}

Result<Session> connect_for(const Invocation& invocation) {
  const auto* scan = std::get_if<ScanVerb>(&invocation.verb);
  // A verb that waits must know the other members, so that it can continue there.
  const bool waits = std::holds_alternative<WatchVerb>(invocation.verb) || (scan != nullptr && scan->follow);
  const bool routed = waits || std::holds_alternative<CreateBackupVerb>(invocation.verb) ||
                      std::holds_alternative<CompareBackupVerb>(invocation.verb) ||
                      std::holds_alternative<RestoreVerb>(invocation.verb) ||
                      std::holds_alternative<LoadVerb>(invocation.verb) ||
                      std::holds_alternative<DeletePrefixVerb>(invocation.verb) ||
                      std::holds_alternative<DeleteListVerb>(invocation.verb);
  return Session::open(invocation.target, routed);
}

int report_unconnected(const Verb& verb, const Status& why) {
  const int exit_code = fail(unconnected(verb, why));
  return std::holds_alternative<WaitVerb>(verb) && exit_code != kForbidden ? int{kConditionNotMet}
                                                                           : exit_code;
}

// A backup often runs on a member's machine, where encoding and compressing would delay that member's
// requests. Threads that start later inherit the priority. If it can't be lowered, the backup runs as it is.
void give_way_to_nodes() {
  constexpr int kBackupNiceness = 10;
  [[maybe_unused]] const int niceness = ::nice(kBackupNiceness);
}

template <class OneVerb>
int run_verb(const Invocation& invocation, const OneVerb& verb) {
  if constexpr (requires { run(invocation.target, verb); }) {
    return run(invocation.target, verb);
  } else {
    Result<Session> session = connect_for(invocation);
    return session.ok() ? run(*session, verb) : report_unconnected(invocation.verb, session.status());
  }
}

}  // namespace

int run(const Invocation& invocation) {
  if (const auto* load = std::get_if<LoadVerb>(&invocation.verb); load != nullptr && load->dry_run)
    return run_dry(invocation.target, *load);
  const Target& target = invocation.target;
  const Result<std::optional<ChildProcess>> node =
      target.opens_store ? open_stopped_store(target.login.data_directory) : std::optional<ChildProcess>();
  if (!node.ok()) return report_unconnected(invocation.verb, node.status());
  if (std::holds_alternative<CreateBackupVerb>(invocation.verb)) give_way_to_nodes();
  return std::visit([&invocation](const auto& verb) { return run_verb(invocation, verb); }, invocation.verb);
}

}  // namespace ringkv::tools

int main(int argc, char** argv) {
  using namespace ringkv::tools;
  handle_ending_signals();
  hold_standard_descriptors();
  const auto parsed = parse_command_line(argc, argv);
  if (const int* exit_code = std::get_if<int>(&parsed)) return *exit_code;
  const int exit_code = run(std::get<Invocation>(parsed));
  flush_out();
  return exit_code;
}
