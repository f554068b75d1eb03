// index create, index drop and index list.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/asked.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/task_wait.h"
#include "tools/kvctl/text/index_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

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

}  // namespace

int run(Session& session, const CreateIndexVerb& verb) {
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

int run(Session& session, const DropIndexVerb& verb) {
  Status status = defined_index(session, verb.bucket, verb.name).status();
  if (status.ok())
    status =
        session.admin().change_bucket(verb.bucket, {.indexes = {{verb.name, std::vector<std::string>()}}});
  if (!status.ok()) return fail(status);
  if (session.target().json) write_out(dropped_index_json(verb.bucket, verb.name));
  return kDone;
}

int run(Session& session, const ListIndexesVerb& verb) {
  Result<std::vector<IndexOfAll>> indexes = defined_indexes(session, verb.bucket);
  if (!indexes.ok()) return fail(indexes.status());
  const Result<ClusterStatus> status = session.admin().status();
  if (!status.ok()) return fail(status.status());
  const Asked<TransferReport> asked = ask_for_builds(session, status->members);
  for (IndexOfAll& index : *indexes) index = with_members(index, asked);
  return finish(asked,
                session.target().json ? indexes_json(*indexes, asked.unanswered) : indexes_text(*indexes));
}

}  // namespace ringkv::tools
