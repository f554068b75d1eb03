#include "storage/cache/large_record_cache.h"

namespace ringkv {

SharedRecord LargeRecordCache::find(const KeyIdentity& key) {
  if (places_.empty()) return nullptr;
  const auto place = places_.find(key);
  if (place == places_.end()) return nullptr;
  records_.splice(records_.begin(), records_, place->second);
  return place->second->second;
}

void LargeRecordCache::insert(const KeyIdentity& key, SharedRecord record) {
  erase(key);
  if (record->memory_bytes > limit_) return;
  memory_bytes_ += record->memory_bytes;
  records_.emplace_front(key, std::move(record));
  places_.emplace(key, records_.begin());
  keep_to_limit();
}

void LargeRecordCache::erase(const KeyIdentity& key) {
  if (places_.empty()) return;
  const auto place = places_.extract(key);
  if (place.empty()) return;
  memory_bytes_ -= place.mapped()->second->memory_bytes;
  records_.erase(place.mapped());
}

void LargeRecordCache::clear() {
  places_.clear();
  records_.clear();
  memory_bytes_ = 0;
}

void LargeRecordCache::set_limit(uint64_t memory_bytes) {
  limit_ = memory_bytes;
  keep_to_limit();
}

void LargeRecordCache::keep_to_limit() {
  while (memory_bytes_ > limit_) erase(KeyIdentity(records_.back().first));
}

}  // namespace ringkv
