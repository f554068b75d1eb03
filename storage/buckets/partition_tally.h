// Makes the rows of a partition from its records. Builds and scrubs use it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "storage/buckets/bucket_row.h"

namespace ringkv {

class PartitionTally {
 public:
  explicit PartitionTally(uint32_t partitions) : partitions_(partitions) {}

  // The records must come in the order of their storage keys.
  void add(std::string_view storage_key, const RecordHead& head);
  // A record that can't be decoded gets a position too, so that a scan still reports it.
  void add_stored(std::string_view storage_key, std::string_view bytes);

  const Hash128& hash() const { return hash_; }
  bool has_undecodable() const { return has_undecodable_; }
  uint64_t unclear() const { return unclear_; }
  // The result borrows from this object.
  NamedRows rows() const;
  // Whether these are the same rows. Those that have given up their positions are compared by their counts.
  bool matches(const NamedRows& others) const;

 private:
  struct Row {
    RowCounts counts;
    std::string positions;
  };

  void count(std::string_view storage_key, const RowCounts& counts);

  uint32_t partitions_;
  Hash128 hash_;
  bool has_undecodable_ = false;
  uint64_t unclear_ = 0;
  std::map<std::string, Row, std::less<>> rows_;  // by the stored name of the bucket
};

}  // namespace ringkv
