#include <map>

#include "ringkv/admin_input.h"
#include "ringkv/cluster_reports.h"
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/asked.h"
#include "tools/kvctl/converge.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/task_wait.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/text/summary_text.h"
#include "tools/kvctl/text/tasks_text.h"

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

// Like finish(), for work that is done only if every member has done its part.
template <class Report>
int finish_work(const Asked<Report>& asked, const std::string& document, bool strict) {
  const int code = finish(asked, document);
  if (code != kDone || asked.unanswered.empty()) return code;
  return end_incomplete("the work is not done on " + counted(asked.unanswered.size(), "member") +
                            ", so repeat the command later",
                        strict);
}

int run_hints(Session& session, const HintsVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return session.admin().hints(name); });
  const HintsOfAll all = together(asked);
  return finish(asked, document_of(session, all, verb.all, status->members.size()));
}

int run_lag(Session& session, const LagVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto lags =
      ask_each(status->members, [&](const std::string& name) { return session.admin().lag(name); });
  const auto hints =
      ask_each(status->members, [&](const std::string& name) { return session.admin().hints(name); });
  const LagOfAll all = together(lags, hints);
  return finish(lags, document_of(session, all, verb.all, status->members.size()));
}

int run_transfers(Session& session, const TransfersVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return session.admin().transfers(name); });
  const TransfersOfAll all = together(asked);
  return finish(asked, document_of(session, all, verb.all, status->members.size()));
}

int run_throttle(Session& session, const ThrottleVerb& verb) {
  if (Status status = session.admin().throttle(verb.bytes_per_second); !status.ok()) return fail(status);
  line_out(session.target().json ? throttle_json(verb.bytes_per_second)
           : verb.bytes_per_second == 0
               ? "the limit is automatic: members receive copies as fast as client load allows"
               : "each member receives at most " + human_bytes(verb.bytes_per_second) +
                     " a second; the limit reaches all members within seconds");
  return kDone;
}

int run_tasks(Session& session, const TasksVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return session.admin().tasks(name); });
  const TasksOfAll all = together(asked);
  const size_t rows_max = verb.all || !is_large_cluster(status->members.size()) ? SIZE_MAX : kSummaryRowsMax;
  return finish(asked, session.target().json ? to_json(all) + '\n' : tasks_text(all, rows_max));
}

int run_pause_tasks(Session& session, const PauseTasksVerb& verb) {
  const Status status = verb.pause ? session.admin().pause_tasks() : session.admin().resume_tasks();
  if (!status.ok()) return fail(status);
  line_out(session.target().json ? pause_json(verb.pause)
           : verb.pause
               ? "background work that can wait is paused for an hour; the pause reaches all members "
                 "within seconds"
               : "background work goes on; that reaches all members within seconds");
  return kDone;
}

int run_repair(Session& session, const RepairVerb& verb) {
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
  const int code = finish_work(
      asked, session.target().json ? to_json(all) + '\n' : to_text(all, verb.accept_loss), verb.strict);
  std::vector<std::string> problems = together(Asked<RepairReport>{asked.answers, {}}).sum.problems;
  if (is_large_cluster(status->members.size())) problems = first_lines(std::move(problems), "--json");
  for (const std::string& problem : problems) complain(problem);
  const auto partial = [](const auto& answer) { return answer.report.partial; };
  const bool is_partial = std::any_of(asked.answers.begin(), asked.answers.end(), partial);
  if (code != kDone || !is_partial) return code;
  if (verb.accept_loss) return kFailed;
  return end_incomplete("not all owners could be compared, so repeat the command later", verb.strict);
}

int run_purge(Session& session, const PurgeVerb& verb) {
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  Admin patient(session.store(), verb.timeout);
  MemberProgress progress("purge");
  const auto asked =
      ask_each(status->members, [&](const std::string& name) { return patient.purge(name); }, progress);
  PurgeOfAll all = together(asked);
  if (!session.target().json && is_large_cluster(status->members.size()))
    all.sum.blocked_by = first_lines(std::move(all.sum.blocked_by), "--json");
  return finish_work(asked, session.target().json ? to_json(all) + '\n' : to_text(all), verb.strict);
}

int run_compact(Session& session, const CompactVerb& verb) {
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
  return finish_work(asked, session.target().json ? to_json(all) + '\n' : to_text(all), verb.strict);
}

// Records that don't fit what was written are a failure of their node's disk or memory.
int run_scrub(Session& session, const ScrubVerb& verb) {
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
      [&](const std::string& name) { return session.admin().scrub(name, {verb.timeout, show}); }, progress);
  const ScrubOfAll all = together(asked);
  const int code =
      finish_work(asked, session.target().json ? to_json(all) + '\n' : to_text(all), verb.strict);
  for (const std::string& problem : all.sum.problems) complain(problem);
  return code == kDone && !all.sum.problems.empty() ? int{kFailed} : code;
}

uint64_t rate_of(const std::string& text) {
  const Result<uint64_t> rate = parse_rate(text);
  if (!rate.ok()) throw CLI::ValidationError("RATE", rate.status().message());
  return *rate;
}

}  // namespace

void add_replication_reports(CommandLine& line) {
  CLI::App& lag = line.verb("lag",
                            "Show the replication state of each pair of nodes\n"
                            "For each pair, it shows how long one node has been missing a known write of the "
                            "other, when they last compared data, and how many writes are missing.",
                            "kvctl lag");
  lag.add_flag("--all")->description(
      "List every pair. Otherwise a cluster of more than 12 members shows totals and the worst pairs");
  line.when_given(lag, [&]() -> Verb {
    (void)line.words(lag);
    return {&run_lag, LagVerb{.all = lag.count("--all") > 0}};
  });

  CLI::App& hints = line.verb("hints",
                              "Show the writes that wait for delivery to other nodes\n"
                              "A hint is a write that one node keeps for an owner that couldn't take it.",
                              "kvctl hints --json");
  hints.add_flag("--all")->description(
      "List every pair of members. Otherwise a cluster of more than 12 shows a sum for each recipient");
  line.when_given(hints, [&]() -> Verb {
    (void)line.words(hints);
    return {&run_hints, HintsVerb{.all = hints.count("--all") > 0}};
  });

  CLI::App& transfers =
      line.verb("transfers", "Show data transfers between nodes, with progress and rate limits",
                "kvctl transfers --json");
  transfers.add_flag("--all")->description(
      "List every member and transfer. Otherwise a cluster of more than 12 shows totals and "
      "the busiest members");
  line.when_given(transfers, [&]() -> Verb {
    (void)line.words(transfers);
    return {&run_transfers, TransfersVerb{.all = transfers.count("--all") > 0}};
  });
}

void add_throttle(CommandLine& line) {
  CLI::App& throttle = line.verb(
      "throttle",
      "Limit how fast each node receives data from other nodes\n"
      "The default, auto, adapts the rate to the load from clients. The limit applies to all members, "
      "including those that join later. It lasts until you set it again, or until all members have been down "
      "at the same time. kvctl transfers shows it. A fixed rate does not slow the delivery of hints.",
      "kvctl throttle 20MB");
  add_words(throttle, {{"RATE", "Bytes per second, like 20MB (from 1KiB to 2GB), or auto"}});
  line.when_given(throttle,
                  [&]() -> Verb { return {&run_throttle, ThrottleVerb{rate_of(line.words(throttle)[0])}}; });
}

void add_maintenance(CommandLine& line) {
  auto& asked = line.keep<RepairVerb>();
  CLI::App& repair =
      line.verb("repair",
                "Compare all replicas now and copy what is missing\n"
                "Each member compares its data with all other owners and fetches what it lacks.",
                "kvctl repair --timeout 1h");
  CLI::Option* partition =
      repair
          .add_option("--partition", asked.partition,
                      "Repair only this partition. kvctl explain KEY shows the partition of a key")
          ->type_name("P");
  repair
      .add_flag("--accept-loss", asked.accept_loss,
                "Use this when too few copies are left to tell what was lost. Fetch what can be reached, "
                "then treat the surviving copies as complete, so that their partitions serve reads again. "
                "Writes held only by lost nodes are given up. The affected partitions are listed")
      ->excludes(partition);
  add_strict(repair, asked.strict, "a member has not answered, or has not compared all its data");
  line.when_given(repair, [&]() -> Verb {
    (void)line.words(repair);
    asked.timeout = line.take_work_timeout().value_or(kWorkTimeoutDefault);
    return {&run_repair, asked};
  });

  CLI::App& scrub =
      line.verb("scrub",
                "Check all stored data for damage\n"
                "Every member reads and checks all its data now. A member that has lost records "
                "reopens its store and fetches them from the other owners. Without --timeout, the "
                "scrub goes on for as long as it makes progress. It ends when kvctl does.",
                "kvctl scrub");
  auto& scrubbing = line.keep<ScrubVerb>();
  add_strict(scrub, scrubbing.strict, "a member has not answered");
  line.when_given(scrub, [&]() -> Verb {
    (void)line.words(scrub);
    scrubbing.timeout = line.take_work_timeout();
    return {&run_scrub, scrubbing};
  });

  CLI::App& purge = line.verb("purge",
                              "Remove tombstones and expired values that are no longer needed\n"
                              "This runs on every member now. To free the disk space too, use kvctl compact.",
                              "kvctl purge --json");
  auto& purging = line.keep<PurgeVerb>();
  add_strict(purge, purging.strict, "a member has not answered");
  line.when_given(purge, [&]() -> Verb {
    (void)line.words(purge);
    purging.timeout = line.take_work_timeout().value_or(kWorkTimeoutDefault);
    return {&run_purge, purging};
  });

  CLI::App& compact =
      line.verb("compact",
                "Free the disk space of deleted and expired values\n"
                "One member at a time purges and then rewrites its files. Members also do this by "
                "themselves once a tenth of their data is gone.",
                "kvctl compact --timeout 1h");
  add_words(compact, {{"NODE", "Compact only this member", true}});
  auto& compacting = line.keep<CompactVerb>();
  add_strict(compact, compacting.strict, "a member has not answered, or lacks the room for a rewrite");
  line.when_given(compact, [&]() -> Verb {
    const std::vector<std::string> typed = line.words(compact);
    compacting.node = typed.empty() ? "" : typed[0];
    compacting.timeout = line.take_work_timeout().value_or(kWorkTimeoutDefault);
    return {&run_compact, compacting};
  });
}

void add_tasks(CommandLine& line) {
  CLI::App& tasks =
      line.verb("tasks",
                "Show or pause each member's background work\n"
                "The list has scrubs, the builds and checks of indexes, the erasure of dropped buckets, "
                "and the build of the bucket map. Each has its progress, rate and time left.",
                "kvctl tasks");
  tasks.require_subcommand(0);  // it stands alone too
  tasks.add_flag("--all")->description(
      "List every task. Otherwise a cluster of more than 12 members shows the first 20");
  line.stands_for(
      line.verb(
          tasks, "pause",
          "Hold the background work that can wait, on all members, for an hour\n"
          "The build of the bucket map goes on. So do the repair of indexes after damage, erasures on "
          "a full disk, and the erasure of dropped records that anti-entropy reads. kvctl health warns of "
          "the pause. "
          "Repeat the command to begin another hour.",
          "kvctl tasks pause"),
      {&run_pause_tasks, PauseTasksVerb{true}});
  line.stands_for(line.verb(tasks, "resume", "End a pause of the background work", "kvctl tasks resume"),
                  {&run_pause_tasks, PauseTasksVerb{false}});
  line.when_given(tasks, [&]() -> Verb {
    (void)line.words(tasks);
    return {&run_tasks, TasksVerb{.all = tasks.count("--all") > 0}};
  });
}

}  // namespace ringkv::tools
