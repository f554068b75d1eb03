// Derives the index entries of a record. The entries depend on nothing but the record and the definitions,
// so an expired value keeps its entries until its record is erased. These functions are pure.
//
// An entry is stored in Family::kIndexes, with big-endian numbers:
//
//   key    u64 the index's id | one term for each field (terms.h) | u64 the key's token | the key
//   value  u8 the number of bits in the size of the record
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/ring/ring_description.h"
#include "replication/index/check_state.h"
#include "replication/index/value_fields.h"

namespace ringkv {

using IndexedBuckets = std::map<std::string, BucketDescription, std::less<>>;  // by stored name
using IndexEntries = std::set<std::string, std::less<>>;

// Every entry of the index begins with these bytes.
std::string entry_prefix(uint64_t index);
uint64_t index_of_entry(std::string_view entry);

// Returns each value that a get might show: all siblings, and the values before and after an intent. A record
// that can't be decoded has none.
std::vector<ValueFields> values_in_record(const BucketDescription& bucket, std::string_view record);

// Returns nothing if the index skips the value.
std::optional<std::string> entry_of(const IndexDescription& index, const ValueFields& value, Token token,
                                    std::string_view key);
// Returns the entries in all indexes of the bucket.
IndexEntries entries_of(const BucketDescription& bucket, const std::vector<ValueFields>& values,
                        std::string_view storage_key);

// The entries that a record should have, and what it adds to the counts of the indexes.
struct DueEntries {
  DueEntries() = default;
  // The bucket must outlive this object.
  DueEntries(const BucketDescription& bucket, std::string_view storage_key, std::string_view record);

  std::string entry_value() const;
  // A key counts if it has a value. It is skipped if none of its values has an entry in the index.
  void add_to(const IndexDescription& index, std::string_view storage_key, IndexCounts& counts) const;
  void take_from(const IndexDescription& index, std::string_view storage_key, IndexCounts& counts) const;

  std::vector<ValueFields> values;
  IndexEntries entries;
  size_t record_bytes = 0;
};

struct EntryTarget {
  Token token = 0;
  std::string_view key;
};
// Returns nothing unless the bytes are an entry of this index.
std::optional<EntryTarget> target_of_entry(const IndexDescription& index, std::string_view entry);

}  // namespace ringkv
