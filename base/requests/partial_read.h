// A partial read is an operation that asks for less than a key's whole value
// (docs/internals/typed-values.md#partial-reads). The public API has no such kind.
//
// If the key exists, the result has a value with the key's type and expiry, and with the parts that were
// asked for. A key of another type has none of those parts.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "ringkv/update.h"

namespace ringkv {

inline constexpr auto kPartialReadOperation = static_cast<Operation::Kind>(14);

struct PartialRead {
  // Unless a comment says otherwise, the result's number is the string's length, or the count of entries.
  enum class Of : uint8_t {
    kSize = 0,
    kBytes = 1,         // from `first` to `last`, as in the Redis command GETRANGE
    kNamedEntries = 2,  // those that exist, each once and in order of name
    kAllEntries = 3,
    kPage = 4,    // about `count` entries from the cursor `first`; the number is the next cursor, or 0
    kSample = 5,  // up to `count` distinct entries in random order; `first` is the seed
  };

  Of what = Of::kSize;
  bool with_values = false;  // of a hash's fields
  int64_t first = 0;
  int64_t last = 0;
  uint64_t count = 0;
};

// Only kNamedEntries takes names.
Operation partial_read(const PartialRead& read, std::vector<ValueEntry> names = {});
inline Operation size_read() { return partial_read({}); }

// Returns nothing if the operation is not a well-formed partial read.
std::optional<PartialRead> partial_read_in(const Operation& operation);

inline bool is_partial_read(const Operation& operation) { return operation.kind == kPartialReadOperation; }
inline bool is_read(const Operation& operation) {
  return operation.kind == Operation::Kind::kRead || is_partial_read(operation);
}

}  // namespace ringkv
