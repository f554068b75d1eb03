// The rows of one partition, by the numbers of their buckets. A node may have millions of rows, so they are
// packed. A row takes about six bytes beside its positions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "storage/buckets/bucket_row.h"

namespace ringkv {

// It is valid only in memory, and only while its bucket has a row.
using BucketNumber = uint32_t;

class PackedRows {
 public:
  // The rows that these two functions return are valid until the next change.
  BucketRow find(BucketNumber bucket) const;
  std::vector<std::pair<BucketNumber, BucketRow>> all() const;

  // A row without records is removed. The row must not borrow its positions from this object.
  void set(BucketNumber bucket, const BucketRow& row);

  size_t memory_bytes() const;

 private:
  // A change moves only the bytes of one chunk. A chunk has the encoded rows of so many buckets, each behind
  // its length. A bucket without a row has the length 0, or lies behind the chunk's end.
  static constexpr size_t kBucketsOfChunk = 32;

  std::vector<std::string> chunks_;
};

}  // namespace ringkv
