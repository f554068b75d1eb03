// Entries of a scan that have only a key and at most one string, in one buffer (ClientScan::packs_entries).
//
// A ScanEntry takes up to three allocations. If one thread makes them for a whole page and another frees
// them, they cost more than reading the records does. The format never leaves the process:
//
//   string key, string value    for each entry; the value is empty in a scan without values
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/check.h"

namespace ringkv {

// A longer value would lose more by its second copy than it gains.
inline constexpr size_t kPackedValueBytesMax = size_t{2} << 10;

struct PackedEntry {
  std::string_view key;
  std::string_view value;
};

inline void pack_entry(const PackedEntry& entry, std::string& out) {
  ByteWriter writer(out);
  writer.string(entry.key);
  writer.string(entry.value);
}

// Removes the first entry from `packed`, which must have one.
inline PackedEntry take_packed_entry(std::string_view& packed) {
  ByteReader reader(packed);
  const PackedEntry entry{.key = reader.string(packed.size()), .value = reader.string(packed.size())};
  CHECK(reader.ok());
  packed = reader.rest();
  return entry;
}

}  // namespace ringkv
