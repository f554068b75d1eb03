// A row describes the records that one bucket has in one partition. It counts them, and may list their
// positions. A record's position is the 16 bits of its token that follow those of the partition.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "storage/buckets/token_ranges.h"
#include "storage/record/record_codec.h"

namespace ringkv {

// A tombstone, a delete marker or a bare context counts only as a record. An expired value counts as a key
// until it is erased.
struct RowCounts {
  uint64_t records = 0;
  uint64_t keys = 0;
  uint64_t expiring_keys = 0;
  uint64_t bytes = 0;  // of the keys and their values

  RowCounts& operator+=(const RowCounts& other);
  RowCounts& operator-=(const RowCounts& other);
  bool includes(const RowCounts& part) const;
  RowCounts without(const RowCounts& part) const;  // No count falls below zero.

  friend bool operator==(const RowCounts&, const RowCounts&) = default;
};

using CountsByPartition = std::map<Partition, RowCounts>;

// Returns zeros for an absent key.
RowCounts counts_of(const RecordHead& head);

// The head of an unclear record doesn't tell whether its key exists. An intent may have been committed, and
// the join of a hash's or set's siblings may be empty.
bool is_unclear(const RecordHead& head);

using MapPosition = uint16_t;

MapPosition position_of_token(Token token, uint32_t partitions);
TokenRange tokens_of_position(Partition partition, MapPosition position, uint32_t partitions);

// A view of positions in ascending order, with duplicates. Each takes two bytes.
class PositionList {
 public:
  // Every change of a row copies its list, so no list may be longer than this.
  static constexpr size_t kSizeMax = 8192;

  PositionList() = default;
  explicit PositionList(std::string_view bytes) : bytes_(bytes) {}

  size_t size() const { return bytes_.size() / sizeof(MapPosition); }
  MapPosition operator[](size_t index) const;
  size_t count_below(MapPosition position) const;
  std::string_view bytes() const { return bytes_; }

  static void insert(size_t index, MapPosition position, std::string& bytes);
  static void erase(size_t index, std::string& bytes);

  friend bool operator==(const PositionList&, const PositionList&) = default;

 private:
  std::string_view bytes_;
};

struct BucketRow {
  RowCounts counts = {};
  PositionList positions = {};  // It has one for each record, or none.

  bool is_listed() const { return positions.size() > 0 || counts.records == 0; }
};

struct NamedRow {
  std::string_view bucket;  // its stored name
  BucketRow row;
};
using NamedRows = std::vector<NamedRow>;

inline constexpr size_t kVarintBytesMax = 10;

// Every insert encodes a row, and ByteWriter would check its string's capacity for each byte. Returns the
// size.
inline size_t write_varint(uint64_t value, char* out) {
  size_t size = 0;
  for (; value >= 0x80; value >>= 7) out[size++] = static_cast<char>(value | 0x80);
  out[size] = static_cast<char>(value);
  return size + 1;
}

// An encoded row is four varints in the order of RowCounts, and then its positions, little-endian, to the
// end.
class EncodedCounts {
 public:
  explicit EncodedCounts(const RowCounts& counts);
  std::string_view bytes() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, 4 * kVarintBytesMax> bytes_;
  size_t size_ = 0;
};
// The result borrows the bytes. Empty bytes give a row without records.
BucketRow decode_row(std::string_view bytes);

}  // namespace ringkv
