#include "storage/cache/version_cache.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <limits>

namespace ringkv {
namespace {

constexpr int64_t kDueOffsetMax = (int64_t{1} << 39) - 1;  // 17 years

int64_t due_offset_of(const RecordHead& head) {
  if (!head.transient) return 0;
  return static_cast<int64_t>(head.due.time_ms) - static_cast<int64_t>(head.context.highest_time / 1000);
}

}  // namespace

VersionCache::VersionCache(uint64_t memory_bytes)
    : sets_(std::clamp<uint64_t>((memory_bytes - memory_bytes / kPatternsShare) / sizeof(Set), 1,
                                 std::numeric_limits<uint32_t>::max())),
      patterns_(memory_bytes / kPatternsShare) {}

// Of other bytes than the set's number.
uint16_t VersionCache::tag_of(const KeyIdentity& key) {
  uint16_t tag = 0;
  std::memcpy(&tag, key.bytes.data() + key.bytes.size() - sizeof(tag), sizeof(tag));
  return tag;
}

VersionCache::Entry* VersionCache::find_in(Set& set, const KeyIdentity& key) const {
  const uint16_t tag = tag_of(key);
  for (size_t way = 0; way < kWays; ++way) {
    if (set.tags[way] != tag) continue;
    Entry& entry = set.ways[way];
    if (entry.generation != generation_) continue;
    if (std::memcmp(entry.key.data(), key.bytes.data(), entry.key.size()) == 0) return &entry;
  }
  return nullptr;
}

// The first entry from the hand on that was not used since the hand last passed it.
size_t VersionCache::victim_of(Set& set) {
  while (true) {
    const size_t way = set.hand;
    set.hand = static_cast<uint8_t>((set.hand + 1) % kWays);
    if (!set.ways[way].used) return way;
    set.ways[way].used = false;
  }
}

std::optional<VersionCache::Entry> VersionCache::packed(const RecordHead& head) {
  const std::vector<VersionVector::Entry>& vector = head.context.vector.entries();
  if (head.dots.size() != 1 || vector.size() > VectorPatterns::kEntriesMax) return std::nullopt;
  if (head.content_bytes > std::numeric_limits<uint32_t>::max()) return std::nullopt;
  if (std::abs(due_offset_of(head)) > kDueOffsetMax) return std::nullopt;
  const auto dot =
      std::find(vector.begin(), vector.end(), VersionVector::Entry{head.dots[0].actor, head.dots[0].counter});
  if (dot == vector.end()) return std::nullopt;
  const std::optional<VectorPatterns::Packed> context = patterns_.pack(head.context.vector);
  if (!context) {
    ++unpacked_;
    return std::nullopt;
  }
  Entry entry;
  entry.context = *context;
  entry.dot_actor = static_cast<uint8_t>(dot - vector.begin());
  entry.content_bytes = static_cast<uint32_t>(head.content_bytes);
  entry.hash = head.hash;
  entry.highest_time = head.context.highest_time;
  entry.stripped = head.context.stripped;
  entry.transient = head.transient;
  entry.typed = head.typed;
  entry.voted = head.voted;
  entry.marker = head.marker;
  entry.locked = head.locked;
  entry.due_kind = head.due.kind;
  return entry;
}

std::optional<RecordHead> VersionCache::find(const KeyIdentity& key) {
  Set& set = set_of(key);
  Entry* entry = find_in(set, key);
  if (entry == nullptr) return std::nullopt;
  entry->used = true;
  RecordHead head;
  head.context.vector = patterns_.unpack(entry->context);
  head.context.highest_time = entry->highest_time;
  head.context.stripped = entry->stripped;
  const VersionVector::Entry& dot = head.context.vector.entries()[entry->dot_actor];
  head.dots.push_back({dot.actor, dot.counter});
  head.hash = entry->hash;
  head.content_bytes = entry->content_bytes;
  head.transient = entry->transient;
  head.typed = entry->typed;
  head.voted = entry->voted;
  head.marker = entry->marker;
  head.locked = entry->locked;
  const auto way = static_cast<size_t>(entry - set.ways.data());
  const int64_t due_offset = int64_t{set.due_high[way]} * 256 + set.due_low[way];
  head.due = {entry->due_kind, entry->highest_time / 1000 + static_cast<uint64_t>(due_offset)};
  return head;
}

bool VersionCache::insert(const KeyIdentity& key, const RecordHead& head) {
  // More were turned away than it holds: its patterns are of other times.
  if (unpacked_ > sets_.size() * kWays) clear();
  Set& set = set_of(key);
  Entry* old = find_in(set, key);
  std::optional<Entry> entry = packed(head);
  if (!entry) {
    if (old != nullptr) *old = Entry();
    return false;
  }
  std::memcpy(entry->key.data(), key.bytes.data(), entry->key.size());
  entry->used = true;
  entry->generation = generation_;
  const size_t way = old != nullptr ? static_cast<size_t>(old - set.ways.data()) : victim_of(set);
  set.ways[way] = *entry;
  set.tags[way] = tag_of(key);
  set.due_low[way] = static_cast<uint8_t>(due_offset_of(head));
  set.due_high[way] = static_cast<int32_t>(due_offset_of(head) >> 8);
  return true;
}

// The loop can't wait until all of it is zero: partitions are dropped by the hundred.
void VersionCache::clear() {
  if (++generation_ == 0) sets_.zero();
  patterns_.clear();
  unpacked_ = 0;
}

void VersionCache::erase(const KeyIdentity& key) {
  if (Entry* entry = find_in(set_of(key), key)) *entry = Entry();
}

}  // namespace ringkv
