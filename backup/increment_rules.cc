#include "backup/increment_rules.h"

#include <map>

#include "base/plants.h"
#include "base/text.h"

namespace ringkv::backup {

IncrementRules::IncrementRules(const std::vector<SurveyedBucket>& of_parent,
                               const std::vector<SurveyedBucket>& buckets, uint64_t now_ms)
    : now_ms_(now_ms) {
  std::map<std::string, uint64_t> generations;
  for (const SurveyedBucket& bucket : buckets) generations[bucket.settings.name] = bucket.generation;
  for (const SurveyedBucket& bucket : of_parent) {
    const auto present = generations.find(bucket.settings.name);
    if (present == generations.end() || present->second != bucket.generation)
      dropped_.insert(bucket.settings.name);
  }
}

// The records of a dropped bucket still match their lines until the owners have erased them.
void IncrementRules::add_line(Token token, const std::string& bucket, const std::string& hash,
                              std::vector<TokenFingerprint>& fingerprints) const {
  bool is_dropped = dropped_.contains(bucket);
  if (planted(Plant::kTrustDroppedBucket)) is_dropped = false;
  add_fingerprint({token, is_dropped ? kNoFingerprint : from_hex(hash).value_or(kNoFingerprint)},
                  fingerprints);
}

bool IncrementRules::has_expired(uint64_t expires_at_ms) const {
  if (planted(Plant::kKeepExpiredLine)) return false;
  return expires_at_ms != 0 && expires_at_ms <= now_ms_;
}

}  // namespace ringkv::backup
