#include "storage/buckets/bucket_row.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "base/plants.h"

namespace ringkv {
namespace {

int bits_behind_position(uint32_t partitions) { return 64 - 16 - std::countr_zero(partitions); }

}  // namespace

RowCounts& RowCounts::operator+=(const RowCounts& other) {
  records += other.records;
  keys += other.keys;
  expiring_keys += other.expiring_keys;
  bytes += other.bytes;
  return *this;
}

RowCounts& RowCounts::operator-=(const RowCounts& other) {
  records -= other.records;
  keys -= other.keys;
  expiring_keys -= other.expiring_keys;
  bytes -= other.bytes;
  return *this;
}

bool RowCounts::includes(const RowCounts& part) const {
  return records >= part.records && keys >= part.keys && expiring_keys >= part.expiring_keys &&
         bytes >= part.bytes;
}

RowCounts RowCounts::without(const RowCounts& part) const {
  return {records - std::min(records, part.records), keys - std::min(keys, part.keys),
          expiring_keys - std::min(expiring_keys, part.expiring_keys), bytes - std::min(bytes, part.bytes)};
}

// Only a zero hash shows that the key has no record. Its head may still have a context, which the replica has
// filled in.
RowCounts counts_of(const RecordHead& head) {
  if (head.hash == Hash128()) return {};
  if (planted(Plant::kMapSkipsTombstones) && head.content_bytes == 0) return {};
  if (head.content_bytes == 0 || head.marker) return {.records = 1};
  return {.records = 1, .keys = 1, .expiring_keys = head.transient ? 1U : 0U, .bytes = head.content_bytes};
}

bool is_unclear(const RecordHead& head) {
  if (planted(Plant::kCountPastIntent) && head.locked) return false;
  if (planted(Plant::kCountEmptiedSet) && head.typed) return false;
  return head.locked || (head.typed && head.dots.size() > 1);
}

MapPosition position_of_token(Token token, uint32_t partitions) {
  return static_cast<MapPosition>(token >> bits_behind_position(partitions));
}

TokenRange tokens_of_position(Partition partition, MapPosition position, uint32_t partitions) {
  const int bits = bits_behind_position(partitions);
  const Token first = (Token{partition} << 16 | position) << bits;
  return {first, first + ((Token{1} << bits) - 1)};
}

MapPosition PositionList::operator[](size_t index) const {
  MapPosition position = 0;
  std::memcpy(&position, bytes_.data() + index * sizeof position, sizeof position);
  return position;
}

size_t PositionList::count_below(MapPosition position) const {
  size_t low = 0;
  size_t high = size();
  while (low < high) {
    const size_t middle = (low + high) / 2;
    if ((*this)[middle] < position) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

void PositionList::insert(size_t index, MapPosition position, std::string& bytes) {
  bytes.insert(index * sizeof position, reinterpret_cast<const char*>(&position), sizeof position);
}

void PositionList::erase(size_t index, std::string& bytes) {
  bytes.erase(index * sizeof(MapPosition), sizeof(MapPosition));
}

EncodedCounts::EncodedCounts(const RowCounts& counts) {
  for (const uint64_t count : {counts.records, counts.keys, counts.expiring_keys, counts.bytes})
    size_ += write_varint(count, &bytes_[size_]);
}

BucketRow decode_row(std::string_view bytes) {
  if (bytes.empty()) return {};
  ByteReader reader(bytes);
  const RowCounts counts{reader.varint(), reader.varint(), reader.varint(), reader.varint()};
  return {counts, PositionList(reader.rest())};
}

}  // namespace ringkv
