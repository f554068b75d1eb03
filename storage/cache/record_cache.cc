#include "storage/cache/record_cache.h"

#include <algorithm>
#include <cstring>
#include <limits>

namespace ringkv {

RecordCache::RecordCache(uint64_t memory_bytes)
    : sets_(std::clamp<uint64_t>(memory_bytes / kIndexShare / sizeof(Set), 1,
                                 std::numeric_limits<uint32_t>::max())),
      log_(memory_bytes - memory_bytes / kIndexShare) {}

std::optional<std::string_view> RecordCache::find(const KeyIdentity& key) {
  const Position* way = way_of(key);
  if (way == nullptr) return std::nullopt;
  return std::string_view(at(*way) + sizeof(Header), header_at(*way).record_bytes);
}

void RecordCache::insert(const KeyIdentity& key, std::string_view record) {
  erase(key);
  const size_t bytes = sizeof(Header) + record.size();
  if (bytes > log_.size()) return;
  const Position position = take_room(bytes);
  const Header header{key, static_cast<uint32_t>(record.size())};
  std::memcpy(at(position), &header, sizeof header);
  record.copy(at(position) + sizeof header, record.size());

  Set& set = sets_[set_number(key)];
  const auto oldest = std::min_element(set.positions.begin(), set.positions.end());
  *oldest = position;
  set.tags[static_cast<size_t>(oldest - set.positions.begin())] = tag_of(key);
}

void RecordCache::erase(const KeyIdentity& key) {
  Set& set = sets_[set_number(key)];
  for (size_t way = 0; way < kWays; ++way) {
    if (set.tags[way] == tag_of(key)) set.positions[way] = 0;
  }
}

void RecordCache::prefetch_bytes(const KeyIdentity& key) const {
  constexpr size_t kLines = 3;  // enough for a value of 100 bytes
  const Set& set = sets_[set_number(key)];
  for (size_t way = 0; way < kWays; ++way) {
    if (set.tags[way] != tag_of(key)) continue;
    for (size_t line = 0; line < kLines; ++line) prefetch_line(at(set.positions[way] + line * sizeof(Set)));
  }
}

RecordCache::Header RecordCache::header_at(Position position) const {
  Header header;
  std::memcpy(&header, at(position), sizeof header);
  return header;
}

RecordCache::Position* RecordCache::way_of(const KeyIdentity& key) {
  Set& set = sets_[set_number(key)];
  const uint16_t tag = tag_of(key);
  for (size_t way = 0; way < kWays; ++way) {
    Position& position = set.positions[way];
    if (set.tags[way] == tag && position >= begin_ && header_at(position).key == key) return &position;
  }
  return nullptr;
}

// In one piece: what doesn't fit before the log's end begins at its start.
RecordCache::Position RecordCache::take_room(size_t bytes) {
  const size_t left = log_.size() - end_ % log_.size();
  const Position position = bytes <= left ? end_ : end_ + left;
  end_ = position + bytes;
  if (end_ - begin_ > log_.size()) begin_ = end_ - log_.size();
  return position;
}

}  // namespace ringkv
