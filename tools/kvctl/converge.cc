#include <map>

#include "ringkv/cluster_reports.h"
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/asked.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/task_wait.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/text/summary_text.h"
#include "tools/kvctl/text/tasks_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

// "412 keys, 1.2 MiB fetched" since a member was first looked at.
class Fetched {
 public:
  Fetched(Store& store, std::chrono::milliseconds timeout) : admin_(store, timeout) {}

  std::string look(const std::string& member) {
    const Result<Statistics> now = admin_.statistics(member);
    if (!now.ok()) return "";
    if (before_.emplace(member, *now).second) return "";
    const Statistics& before = before_.at(member);
    const auto grown = [&](const std::string& name) {
      return static_cast<uint64_t>(of(*now, name) - of(before, name));
    };
    return counted(grown("rounds.keys_received"), "key") + ", " +
           human_bytes(grown("rounds.bytes_received")) + " fetched";
  }

 private:
  static double of(const Statistics& statistics, const std::string& name) {
    const auto figure = statistics.find(name);
    return figure == statistics.end() ? 0 : figure->second;
  }

  Admin admin_;
  std::map<std::string, Statistics> before_;
};

// Who doesn't own the partition says so; that is no failure as long as somebody does.
void leave_out_strangers(Asked<RepairReport>& asked) {
  if (asked.answers.empty()) return;
  std::erase_if(asked.unanswered,
                [](const Unanswered& one) { return one.why.code() == StatusCode::kInvalidArgument; });
}

template <class OfAll>
std::string document_of(const Session& session, const OfAll& all, bool in_full, size_t members) {
  if (session.target().json) return to_json(all) + '\n';
  return in_full || !is_large_cluster(members) ? to_text(all) : summary_text(all);
}

}  // namespace

int run(Session& session, const HintsVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return session.admin().hints(name); });
  const HintsOfAll all = together(asked);
  return finish(asked, document_of(session, all, verb.all, status->members.size()));
}

int run(Session& session, const LagVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto lags =
      ask_each(status->members, [&](const std::string& name) { return session.admin().lag(name); });
  const auto hints =
      ask_each(status->members, [&](const std::string& name) { return session.admin().hints(name); });
  const LagOfAll all = together(lags, hints);
  return finish(lags, document_of(session, all, verb.all, status->members.size()));
}

int run(Session& session, const TransfersVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return session.admin().transfers(name); });
  const TransfersOfAll all = together(asked);
  return finish(asked, document_of(session, all, verb.all, status->members.size()));
}

int run(Session& session, const ThrottleVerb& verb) {
  if (Status status = session.admin().throttle(verb.bytes_per_second); !status.ok()) return fail(status);
  line_out(session.target().json ? throttle_json(verb.bytes_per_second)
           : verb.bytes_per_second == 0
               ? "the limit is automatic: members receive copies as fast as client load allows"
               : "each member receives at most " + human_bytes(verb.bytes_per_second) +
                     " a second; the limit reaches all members within seconds");
  return kDone;
}

int run(Session& session, const TasksVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return session.admin().tasks(name); });
  const TasksOfAll all = together(asked);
  const size_t rows_max = verb.all || !is_large_cluster(status->members.size()) ? SIZE_MAX : kSummaryRowsMax;
  return finish(asked, session.target().json ? to_json(all) + '\n' : tasks_text(all, rows_max));
}

int run(Session& session, const PauseTasksVerb& verb) {
  const Status status = verb.pause ? session.admin().pause_tasks() : session.admin().resume_tasks();
  if (!status.ok()) return fail(status);
  line_out(session.target().json ? pause_json(verb.pause)
           : verb.pause
               ? "background work that can wait is paused for an hour; the pause reaches all members "
                 "within seconds"
               : "background work goes on; that reaches all members within seconds");
  return kDone;
}

int run(Session& session, const RepairVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  Admin patient(session.store(), verb.timeout);
  Fetched fetched(session.store(), session.target().timeout);
  MemberProgress progress("repair", [&](const std::string& member) { return fetched.look(member); });
  auto asked = ask_each(
      status->members,
      [&](const std::string& name) { return patient.repair(name, verb.partition, verb.accept_loss); },
      progress);
  if (verb.partition) leave_out_strangers(asked);
  const RepairOfAll all = together(asked);
  const int code =
      finish(asked, session.target().json ? to_json(all) + '\n' : to_text(all, verb.accept_loss));
  std::vector<std::string> problems = together(Asked<RepairReport>{asked.answers, {}}).sum.problems;
  if (is_large_cluster(status->members.size())) problems = first_lines(std::move(problems), "--json");
  for (const std::string& problem : problems) complain(problem);
  const auto partial = [](const auto& answer) { return answer.report.partial; };
  const bool is_partial = std::any_of(asked.answers.begin(), asked.answers.end(), partial);
  if (is_partial && (verb.accept_loss || verb.strict)) return kFailed;
  return code == kDone && verb.strict && !asked.unanswered.empty() ? int{kFailed} : code;
}

int run(Session& session, const PurgeVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  Admin patient(session.store(), verb.timeout);
  MemberProgress progress("purge");
  const auto asked = ask_each(
      status->members, [&](const std::string& name) { return patient.purge(name); }, progress);
  PurgeOfAll all = together(asked);
  if (!session.target().json && is_large_cluster(status->members.size()))
    all.sum.blocked_by = first_lines(std::move(all.sum.blocked_by), "--json");
  return finish(asked, session.target().json ? to_json(all) + '\n' : to_text(all));
}

int run(Session& session, const CompactVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  std::vector<MemberInfo> members = status->members;
  std::erase_if(members, [&](const MemberInfo& one) { return !verb.node.empty() && one.name != verb.node; });
  if (members.empty())
    return fail(invalid_argument("no member of the ring is named " + display_key(verb.node)));
  Admin patient(session.store(), verb.timeout);
  MemberProgress progress("compact");
  const auto purge_and_compact = [&](const std::string& name) -> Result<CompactReport> {
    const Result<PurgeReport> purged = patient.purge(name);
    return purged.ok() ? patient.compact(name) : purged.status();
  };
  const auto asked = ask_each(members, purge_and_compact, progress);
  const CompactOfAll all = together(asked);
  return finish(asked, session.target().json ? to_json(all) + '\n' : to_text(all));
}

// Records that don't fit what was written are a failure of their node's disk or memory.
int run(Session& session, const ScrubVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  warn_of_paused_tasks(session);
  MemberProgress progress("scrub");
  const auto show = [&progress](const ScrubReport& report) {
    progress.show(counted(report.records, "record") + ", " +
                  std::to_string(static_cast<int>(100 * report.share_done.value_or(1))) + "%");
    return true;
  };
  const auto asked = ask_each(
      status->members,
      [&](const std::string& name) {
        return session.admin().scrub(name, {verb.timeout, show});
      },
      progress);
  const ScrubOfAll all = together(asked);
  const int code = finish(asked, session.target().json ? to_json(all) + '\n' : to_text(all));
  for (const std::string& problem : all.sum.problems) complain(problem);
  const bool fails = !all.sum.problems.empty() || (verb.strict && !asked.unanswered.empty());
  return code == kDone && fails ? int{kFailed} : code;
}

}  // namespace ringkv::tools
