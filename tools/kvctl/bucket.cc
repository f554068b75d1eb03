#include <algorithm>
#include <chrono>
#include <optional>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/replica_count.h"
#include "tools/common/units.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/task_wait.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

int explain_drop(Session& session, const std::string& name) {
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok()) return fail(buckets.status());
  if (std::none_of(buckets->begin(), buckets->end(), [&](const BucketInfo& one) { return one.name == name; }))
    return fail(invalid_argument("there is no bucket " + display_key(name) + "; see `kvctl bucket list`"));
  complain("nothing was changed; repeat the command with --yes to permanently delete bucket " +
           display_key(name) + " and all its keys");
  return kConditionNotMet;
}

// Returns the last progress, when all members that answer are done or the time is up.
Result<DropProgress> wait_for_erasure(Session& session, std::optional<std::chrono::milliseconds> timeout) {
  warn_of_paused_tasks(session);
  TaskWait wait(timeout);
  Progress shown("erased");
  while (true) {
    Result<DropProgress> progress = session.admin().drop_progress();
    if (!progress.ok() || progress->working.empty()) return progress;
    if (wait.is_over(static_cast<double>(progress->erased) + progress->share_done)) return progress;
    shown.update(counted(progress->erased, "record"), progress->share_done);
    wait.sleep();
  }
}

}  // namespace

int run(Session& session, const CreateBucketVerb& verb) {
  BucketInfo bucket = verb.bucket;
  for (uint32_t* count : {&bucket.r, &bucket.w}) {
    const Result<uint32_t> number = replicas_for_bucket(session.admin(), *count, bucket.name, bucket.scope);
    if (!number.ok()) return fail(number.status());
    *count = *number;
  }
  const Status status = verb.if_missing ? session.admin().create_bucket_if_missing(bucket)
                                        : session.admin().create_bucket(bucket);
  return status.ok() ? kDone : fail(status);
}

int run(Session& session, const ChangeBucketVerb& verb) {
  Admin::BucketChange change = verb.change;
  for (std::optional<uint32_t>* count : {&change.r, &change.w}) {
    if (!*count) continue;
    const Result<uint32_t> number = replicas_for_bucket(session.admin(), **count, verb.name, change.scope);
    if (!number.ok()) return fail(number.status());
    *count = *number;
  }
  const Status status = session.admin().change_bucket(verb.name, change);
  return status.ok() ? kDone : fail(status);
}

// The drop itself decides the exit code. The erasure needs nothing more from this command.
int run(Session& session, const DropBucketVerb& verb) {
  if (!verb.yes) return explain_drop(session, verb.name);
  if (Status status = session.admin().drop_bucket(verb.name); !status.ok()) return fail(status);
  complain("bucket " + display_key(verb.name) + " is dropped; the members erase their copies");
  const Result<DropProgress> progress = wait_for_erasure(session, verb.timeout);
  if (!progress.ok()) {
    complain("the members continue in the background, but their progress is unknown: " +
             progress.status().to_string());
    return kDone;
  }
  if (session.target().json) line_out(to_json(*progress));
  complain("erased " + counted(progress->erased, "record") + ", counting each copy");
  if (const std::vector<std::string>& working = progress->working; !working.empty()) {
    complain(short_list(working) +
             (working.size() == 1 ? " has not finished and continues" : " have not finished and continue") +
             " in the background; repeat the command to see the progress");
  }
  if (const std::vector<std::string>& unknown = progress->unknown; !unknown.empty()) {
    complain(short_list(unknown) + " gave no answer; " +
             (unknown.size() == 1 ? "it erases its copies when it returns"
                                  : "they erase their copies when they return"));
  }
  return kDone;
}

int run(Session& session, const ListBucketsVerb&) {
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok()) return fail(buckets.status());
  write_out(session.target().json ? to_json(*buckets) + '\n' : to_text(*buckets));
  return kDone;
}

}  // namespace ringkv::tools
