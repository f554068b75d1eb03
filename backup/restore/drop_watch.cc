#include "backup/restore/drop_watch.h"

#include <algorithm>
#include <utility>

#include "backup/cluster_survey.h"
#include "backup/restore/selection.h"
#include "base/text.h"

namespace ringkv::backup {
namespace {

constexpr std::chrono::seconds kDropCheckInterval{2};

}  // namespace

DropWatch::DropWatch(Store& store, std::chrono::milliseconds timeout, BucketGenerations buckets,
                     uint64_t epoch)
    : store_(store),
      timeout_(timeout),
      buckets_(std::move(buckets)),
      epoch_(epoch),
      due_(std::chrono::steady_clock::now() + kDropCheckInterval) {}

Status DropWatch::check_if_due() {
  if (std::chrono::steady_clock::now() < due_) return {};
  const Result<Survey> survey = WholeKeys(store_).survey({.timeout = timeout_});
  due_ = std::chrono::steady_clock::now() + kDropCheckInterval;
  return survey.ok() ? check(survey->buckets, survey->epoch) : Status();
}

Status DropWatch::check_with_all_members() const {
  const Result<ClusterSurvey> survey = survey_cluster(store_, {.timeout = timeout_});
  return survey.ok() ? check(survey->buckets, survey->epoch) : survey.status();
}

Status DropWatch::check(const std::vector<SurveyedBucket>& present, uint64_t epoch) const {
  if (epoch < epoch_) return {};  // An older ring may lack a bucket that the restore has made.
  for (const auto& bucket : buckets_) {
    const auto is_same = [&bucket](const SurveyedBucket& one) {
      return one.settings.name == bucket.first && one.generation == bucket.second;
    };
    if (std::none_of(present.begin(), present.end(), is_same))
      return unavailable(cat(bucket_phrase(bucket.first), " was dropped during the restore"));
  }
  return {};
}

}  // namespace ringkv::backup
