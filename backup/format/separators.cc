#include "backup/format/separators.h"

#include <algorithm>

#include "ringkv/token.h"

namespace ringkv::backup {

void Separators::add(const std::vector<SurveyedBucket>& buckets) {
  for (const SurveyedBucket& bucket : buckets) by_bucket_[bucket.settings.name] = bucket.settings.separator;
}

std::string_view Separators::of(const std::string& bucket) const {
  const auto found = by_bucket_.find(bucket);
  return found == by_bucket_.end() ? std::string_view() : found->second;
}

uint64_t Separators::token_of(const std::string& bucket, std::string_view key) const {
  return token_of_key(key, bucket, of(bucket));
}

bool Separators::agree_with(const std::vector<SurveyedBucket>& buckets) const {
  return std::all_of(buckets.begin(), buckets.end(), [this](const SurveyedBucket& bucket) {
    const auto found = by_bucket_.find(bucket.settings.name);
    return found == by_bucket_.end() || found->second == bucket.settings.separator;
  });
}

}  // namespace ringkv::backup
