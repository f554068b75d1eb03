#include <algorithm>
#include <functional>
#include <thread>

#include "tools/common/units.h"
#include "tools/kvctl/converged.h"
#include "tools/kvctl/joined.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kAskAgainAfter{50};
constexpr milliseconds kCompareAgainAfter{250};
constexpr milliseconds kOneRequestMin{100};

// So that a request under way doesn't outlast the patience.
Admin admin_within(Session& session, milliseconds most) {
  return Admin(session.store(), std::clamp(session.patience_left(), kOneRequestMin, most));
}

// For one node, a check tells whether it answers now. Gossip may still describe its previous process.
std::optional<std::string> missing_for_joined(Session& session, const std::string& member) {
  Admin admin = admin_within(session, session.target().timeout);
  const Result<ClusterStatus> status = member.empty() ? admin.status() : admin.checked_status();
  if (!status.ok()) return status.status().to_string();
  return member.empty() ? tools::missing_for_joined(*status) : tools::missing_for_joined(*status, member);
}

std::optional<std::string> missing_for_hints_drained(Session& session) {
  Admin admin = admin_within(session, session.target().timeout);
  const Result<ClusterStatus> status = admin.status();
  if (!status.ok()) return status.status().to_string();
  return tools::missing_for_hints_drained(
      ask_each(status->members, [&](const std::string& name) { return admin.hints(name); }));
}

// Each member's comparison begins after this was called. The votes are checked last, because the comparison
// may be what refills a wiped member.
std::optional<std::string> missing_for_converged(Session& session) {
  const Result<ClusterStatus> status = admin_within(session, session.target().timeout).status();
  if (!status.ok()) return status.status().to_string();
  if (auto missing = missing_for_comparison(*status)) return missing;
  if (auto missing = missing_for_hints_drained(session)) return missing;
  MemberProgress progress("comparing");
  const auto repairs = ask_each(
      status->members,
      [&](const std::string& name) {
        return admin_within(session, std::max(session.target().patience, kOneRequestMin)).repair(name);
      },
      progress);
  if (auto missing = missing_for_equality(repairs)) return missing;
  return missing_for_joined(session, "");
}

// Equal copies may still be too few to tell that nothing is lost; who stops the next node then can't read.
void warn_of_incomplete(Admin& admin) {
  const Result<ClusterStatus> status = admin.status();
  if (!status.ok()) return;
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return admin.statistics(name); });
  for (const auto& [member, statistics] : asked.answers) {
    const auto figure = statistics.find("partitions.incomplete");
    if (figure == statistics.end() || figure->second == 0) continue;
    complain("all copies are equal, but " + member + " serves no reads for " +
             counted(static_cast<uint64_t>(figure->second), "partition") +
             ": writes that only it had acknowledged may be lost. Run `kvctl repair --accept-loss` before "
             "you stop another node");
  }
}

struct Wanted {
  std::string name;
  milliseconds again_after;
  std::function<std::optional<std::string>(Session&)> missing;
};

Wanted wanted_for(const WaitVerb& verb) {
  switch (verb.what) {
    case WaitVerb::For::kJoined:
      return {"joined", kAskAgainAfter,
              [&verb](Session& session) { return missing_for_joined(session, verb.member); }};
    case WaitVerb::For::kConverged:
      return {"converged", kCompareAgainAfter, &missing_for_converged};
    case WaitVerb::For::kHintsDrained:
      return {"drained", kAskAgainAfter, &missing_for_hints_drained};
  }
  return {};
}

}  // namespace

int run(Session& session, const WaitVerb& verb) {
  const Wanted wanted = wanted_for(verb);
  while (true) {
    const std::optional<std::string> missing = wanted.missing(session);
    if (!missing && verb.what == WaitVerb::For::kConverged) warn_of_incomplete(session.admin());
    if (!missing) return kDone;
    const milliseconds left = session.patience_left();
    if (left <= wanted.again_after) {  // a try that is cut short would name nothing better
      complain("not " + wanted.name + " within " + duration_text(session.target().patience) + ": " +
               *missing);
      return kConditionNotMet;
    }
    std::this_thread::sleep_for(wanted.again_after);
  }
}

}  // namespace ringkv::tools
