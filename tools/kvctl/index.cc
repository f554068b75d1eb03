// index create, index drop and index list.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/asked.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/task_wait.h"
#include "tools/kvctl/text/index_text.h"

namespace ringkv::tools {
namespace {

struct CreateIndexVerb {
  std::string bucket;
  std::string name;
  std::vector<std::string> fields;
  bool no_wait = false;
  std::optional<std::chrono::milliseconds> timeout = {};  // for the members to build it
};

struct DropIndexVerb {
  std::string bucket;
  std::string name;
};

struct ListIndexesVerb {
  std::optional<std::string> bucket;  // nothing: all
};

// The results have no members yet. Without `bucket`, they are those of all buckets.
Result<std::vector<IndexOfAll>> defined_indexes(Session& session, const std::optional<std::string>& bucket) {
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok()) return buckets.status();
  std::vector<IndexOfAll> indexes;
  bool is_found = false;
  for (const BucketInfo& one : *buckets) {
    if (bucket && one.name != *bucket) continue;
    is_found = true;
    for (const auto& [name, fields] : one.indexes) indexes.push_back({one.name, name, fields});
  }
  if (is_found || !bucket) return indexes;
  return invalid_argument("there is no bucket " + display_key(*bucket) + "; see `kvctl bucket list`");
}

Result<IndexOfAll> defined_index(Session& session, const std::string& bucket, const std::string& name) {
  const Result<std::vector<IndexOfAll>> indexes = defined_indexes(session, bucket);
  if (!indexes.ok()) return indexes.status();
  for (const IndexOfAll& index : *indexes) {
    if (index.name == name) return index;
  }
  return invalid_argument("there is no " + index_in_words(bucket, name) + "; see `kvctl index list`");
}

Asked<TransferReport> ask_for_builds(Session& session, const std::vector<MemberInfo>& members) {
  return ask_each(members, [&session](const std::string& name) { return session.admin().transfers(name); });
}

struct IndexBuild {
  IndexOfAll index;
  Asked<TransferReport> asked;
};

// Returns the last state, when no member that answers is building any more, or the time is up.
Result<IndexBuild> wait_for_build(Session& session, const CreateIndexVerb& verb) {
  if (!verb.no_wait) warn_of_paused_tasks(session);
  TaskWait wait(verb.timeout);
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return status.status();
  Progress shown("building");
  while (true) {
    // Somebody may drop the index meanwhile.
    const Result<IndexOfAll> defined = defined_index(session, verb.bucket, verb.name);
    if (!defined.ok()) return defined.status();
    Asked<TransferReport> asked = ask_for_builds(session, status->members);
    IndexOfAll index = with_members(*defined, asked);
    size_t ready = 0;
    std::optional<double> slowest;
    for (const IndexOfAll::Member& member : index.members) {
      if (member.progress.ready) {
        ++ready;
      } else if (member.paused.empty()) {
        slowest = std::min(slowest.value_or(1), member.progress.share_done);
      }
    }
    if (!slowest || verb.no_wait || wait.is_over(*slowest))
      return IndexBuild{std::move(index), std::move(asked)};
    shown.update("ready on " + std::to_string(ready) + " of " + counted(status->members.size(), "member"),
                 slowest);
    wait.sleep();
  }
}

// Returns false if a member that has answered is not ready.
bool report_build(const IndexBuild& build) {
  std::vector<std::string> ready;
  std::vector<std::string> building;
  for (const IndexOfAll::Member& member : build.index.members) {
    if (member.progress.ready || member.paused.empty()) {
      (member.progress.ready ? ready : building).push_back(member.name);
    } else {
      complain(member.name + " has paused its build: " + member.paused);
    }
  }
  const std::string label = index_in_words(build.index.bucket, build.index.name);
  if (!ready.empty()) complain(label + " is ready on " + short_list(ready));
  if (!building.empty()) {
    complain("the time is up, and the build continues in the background on " + short_list(building) +
             "; `kvctl index list` shows its progress");
  }
  for (const std::string& line :
       unanswered_lines(build.asked.unanswered, build.index.members.size() + build.asked.unanswered.size()))
    complain(line);
  if (!build.asked.unanswered.empty()) complain("a member that is down builds the index when it returns");
  if (const std::string warning = skipped_keys_warning(build.index); !warning.empty())
    complain("warning: " + warning);
  return !ready.empty() && ready.size() == build.index.members.size();
}

int run_create_index(Session& session, const CreateIndexVerb& verb) {
  const Status status = session.admin().change_bucket(verb.bucket, {.indexes = {{verb.name, verb.fields}}});
  if (!status.ok()) return fail(status);
  const bool json = session.target().json;
  if (verb.no_wait && !json) return kDone;
  const Result<IndexBuild> build = wait_for_build(session, verb);
  if (!build.ok()) {
    complain("the index was created, but its progress is unknown: " + build.status().to_string());
    return verb.no_wait ? kDone : kConditionNotMet;
  }
  if (json) write_out(indexes_json({build->index}, build->asked.unanswered));
  return verb.no_wait || report_build(*build) ? kDone : kConditionNotMet;
}

int run_drop_index(Session& session, const DropIndexVerb& verb) {
  Status status = defined_index(session, verb.bucket, verb.name).status();
  if (status.ok())
    status =
        session.admin().change_bucket(verb.bucket, {.indexes = {{verb.name, std::vector<std::string>()}}});
  if (!status.ok()) return fail(status);
  if (session.target().json) write_out(dropped_index_json(verb.bucket, verb.name));
  return kDone;
}

int run_list_indexes(Session& session, const ListIndexesVerb& verb) {
  Result<std::vector<IndexOfAll>> indexes = defined_indexes(session, verb.bucket);
  if (!indexes.ok()) return fail(indexes.status());
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const Asked<TransferReport> asked = ask_for_builds(session, status->members);
  for (IndexOfAll& index : *indexes) index = with_members(index, asked);
  return finish(asked,
                session.target().json ? indexes_json(*indexes, asked.unanswered) : indexes_text(*indexes));
}

constexpr const char* kIndexBucketHelp = "The bucket's name. The default bucket has the empty name, \"\"";

}  // namespace

void add_indexes(CommandLine& line) {
  CLI::App& index =
      line.verb("index",
                "Create, drop and list indexes\n"
                "An index sorts a bucket's keys by fields of their values. kvctl scan --index reads it.",
                "kvctl index create issues by-owner --field owner");
  index.require_subcommand(0, 1);

  CLI::App& create = line.verb(
      index, "create",
      "Create an index, and wait until it is built\n"
      "The index lists the keys whose value is a JSON object with all its fields. In a consistent bucket, it "
      "lists hashes too. It is no error if the index exists with the same fields. The command doesn't wait "
      "for a member that is down. The exit code is 1 if another member hasn't finished within --timeout, or "
      "has made no progress for 10 minutes, or has a full disk.",
      "kvctl index create issues by-age --field status --field created:number");
  add_words(create,
            {{"BUCKET", kIndexBucketHelp}, {"NAME", "The index's name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  add_repeated_flag(
      create, "--field",
      "A top-level field of the values. It sorts as text, unless :number follows. Give 1 to 3, in "
      "the order in which they sort")
      ->type_name("FIELD[:number]");
  auto& no_wait = line.keep<bool>();
  create.add_flag("--no-wait", no_wait, "Don't wait for the build");
  line.when_given(create, [&]() -> Verb {
    const auto typed = line.words(create);
    if (create.count("--field") == 0) throw CLI::RequiredError("--field");
    return {&run_create_index, CreateIndexVerb{typed[0], typed[1], repeated_values(create, "--field"),
                                               no_wait, line.take_work_timeout()}};
  });

  CLI::App& drop = line.verb(index, "drop", "Drop an index\nThe bucket keeps all its keys.",
                             "kvctl index drop issues by-age");
  add_words(drop, {{"BUCKET", kIndexBucketHelp}, {"NAME", "The index's name"}});
  line.when_given(drop, [&]() -> Verb {
    const auto typed = line.words(drop);
    return {&run_drop_index, DropIndexVerb{typed[0], typed[1]}};
  });

  CLI::App& list = line.verb(index, "list",
                             "List the indexes, with each member's progress and skipped keys\n"
                             "Each member counts its own keys, and keeps the counts current.",
                             "kvctl index list issues");
  add_words(list, {{"BUCKET", "List only this bucket's indexes", true}});
  line.when_given(list, [&]() -> Verb {
    const auto typed = line.words(list);
    return {&run_list_indexes, ListIndexesVerb{typed.empty() ? line.bucket() : typed[0]}};
  });
}

}  // namespace ringkv::tools
