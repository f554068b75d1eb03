#include "ringkv/bulk_job.h"

#include <algorithm>
#include <utility>

#include "backup/cluster_survey.h"
#include "backup/format/manifest.h"
#include "backup/moment.h"
#include "base/text.h"
#include "client/api/admin/counted.h"
#include "client/bulk/removals.h"
#include "util/request_retry.h"

namespace ringkv {
namespace {

Result<Survey> survey_one_bucket(Store& store, const std::string& bucket, std::chrono::milliseconds timeout) {
  Result<Survey> survey =
      WholeKeys(store).survey({.all_buckets = false, .bucket = bucket, .timeout = timeout});
  if (survey.ok() && survey->buckets.size() != 1) return corruption("the node's survey lacks the bucket");
  if (survey.status().reason() != StatusReason::kNoSuchBucket) return survey;
  // The node may not know a bucket that was created a moment ago. For a read, it asks the others first.
  const Status read = store.exists(bucket, {.bucket = bucket, .timeout = timeout}).status();
  return read.ok() ? unavailable(cat("the node doesn't know the bucket ", display_key(bucket), " yet"))
                   : read;
}

// A later bucket of the same name has a higher generation. A lower one comes from a node with an old ring.
Status check_same_bucket(const SurveyedBucket& begun, const Result<Survey>& now) {
  const bool is_dropped = now.ok() ? now->buckets.front().generation > begun.generation
                                   : now.status().reason() == StatusReason::kNoSuchBucket;
  if (!is_dropped) return now.status();
  return invalid_argument(cat("the bucket ", display_key(begun.settings.name), " was dropped",
                              now.ok() ? " and created again" : "", " during this job"))
      .with_reason(StatusReason::kNoSuchBucket);
}

ReadGaps read_gaps_in(backup::ClusterSurvey survey) {
  const uint64_t hints = std::exchange(survey.hints, 0);
  ReadGaps gaps{.warnings = survey.degradations()};
  if (hints > 0) {
    gaps.shortfall =
        cat(counted(hints, "hint"), " that counted towards W had not been delivered (see `kvctl hints`)");
  }
  return gaps;
}

// Returns 0 if every read of r owners includes one that has acknowledged a write.
uint32_t owners_for_all_writes(const BucketInfo& bucket, uint32_t owners) {
  const auto quorum = [owners](uint32_t setting) {
    return setting == 0 ? owners / 2 + 1 : std::min(setting, owners);
  };
  if (quorum(bucket.r) + quorum(bucket.w) > owners) return 0;
  // The w of a local bucket counts within one site, whose number of owners a survey doesn't tell.
  return bucket.scope == Scope::kLocal ? owners : owners - quorum(bucket.w) + 1;
}

}  // namespace

BulkJob::BulkJob(Store& store, Survey survey, std::chrono::milliseconds timeout)
    : store_(&store), survey_(std::move(survey)), timeout_(timeout) {}

Result<BulkJob> BulkJob::begin(Store& store, const std::string& bucket, std::chrono::milliseconds timeout) {
  Result<Survey> survey = with_retries(RetryRule::for_timeout(timeout),
                                       [&] { return survey_one_bucket(store, bucket, timeout); });
  if (!survey.ok()) return survey.status();
  return BulkJob(store, *std::move(survey), timeout);
}

bool BulkJob::is_consistent() const { return backup::is_consistent(bucket().settings); }

Status BulkJob::check_bucket() const {
  const auto check = [this]() -> Result<bool> {
    if (Status status = check_bucket_once(); !status.ok()) return status;
    return true;
  };
  return with_retries(RetryRule::for_timeout(timeout_), check).status();
}

Status BulkJob::check_bucket_once() const {
  const std::string& name = bucket().settings.name;
  if (name.empty()) return {};  // The default bucket can't be dropped.
  return check_same_bucket(bucket(), survey_one_bucket(*store_, name, timeout_));
}

Result<ReadGaps> BulkJob::await_hints(const AwaitHintsOptions& wait, std::optional<Scope> scope) const {
  if (is_consistent()) return ReadGaps();  // Only owners acknowledge its writes.
  const BackupOptions options{.bucket = bucket().settings.name,
                              .hints_timeout = wait.timeout,
                              .timeout = timeout_,
                              .on_progress = wait.on_progress};
  Result<backup::ClusterSurvey> survey = backup::survey_after_hints(*store_, options);
  // Either the bucket is gone, or it is so new that the node doesn't know it. The check waits for that node.
  if (survey.status().reason() == StatusReason::kNoSuchBucket) {
    if (Status status = check_bucket(); !status.ok()) return status;
    survey = backup::survey_after_hints(*store_, options);
  }
  if (!survey.ok()) return survey.status();
  if (scope == Scope::kLocal) survey->hints = survey->deliverable_hints;
  return read_gaps_in(*std::move(survey));
}

ReadGaps BulkJob::gaps_of(const Cut& cut) const {
  if (is_consistent()) return {};
  return read_gaps_in(backup::survey_of_cut(cut.survey(), {}, bucket().settings.name));
}

ExportOptions BulkJob::export_options() const {
  return {.bucket = bucket().settings.name, .all_acknowledged = !is_consistent(), .timeout = timeout_};
}

// Any majority has the writes of a consistent bucket, even if the page of a cut lacks a site.
void BulkJob::note_page(const ExportPage& page, ReadGaps& gaps) const {
  if (gaps.shortfall.empty() && !is_consistent()) gaps.shortfall = page.degraded;
}

Status BulkJob::remove_exported(const std::vector<std::string>& keys, const RemoveOptions& options) const {
  if (Status status = check_bucket(); !status.ok()) return status;
  const uint32_t owners_read = is_consistent() ? 0 : owners_for_all_writes(bucket().settings, survey_.owners);
  return run_removals(*store_, keys, options, owners_read);
}

}  // namespace ringkv
