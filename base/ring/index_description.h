// The definition of a secondary index, as the ring description holds it (docs/internals/indexes.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "ringkv/status.h"

namespace ringkv {

inline constexpr size_t kIndexFieldsMax = 3;
inline constexpr size_t kIndexesOfBucketMax = 8;
inline constexpr size_t kIndexesOfClusterMax = 256;

struct IndexField {
  std::string name;
  bool is_number = false;

  friend bool operator==(const IndexField&, const IndexField&) = default;
};

struct IndexDescription {
  std::string name;
  std::vector<IndexField> fields;
  // Its entries begin with this number, which is below 2^63. An index that is created again gets another one.
  uint64_t id = 0;

  // Returns the fields as users write them, such as "created:number".
  std::vector<std::string> field_texts() const;

  friend bool operator==(const IndexDescription&, const IndexDescription&) = default;
};

// The result has no id yet. An error names the index and the field that is wrong.
Result<IndexDescription> parse_index(std::string_view name, const std::vector<std::string>& field_texts);

// These two take the indexes of one bucket, in order of name. The reader fails on an invalid definition.
void write_indexes(ByteWriter& out, const std::vector<IndexDescription>& indexes);
std::vector<IndexDescription> read_indexes(ByteReader& in);

}  // namespace ringkv
