// The state of a counter, hash or set, and the join of a record's siblings (docs/internals/typed-values.md).
//
// Each typed version holds a whole state. Merging records never looks into it: siblings are joined only when
// a key is read or updated. A plain value counts as a cell without shares. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "ringkv/status.h"
#include "ringkv/update.h"
#include "storage/record/record.h"
#include "storage/typed/cell.h"
#include "storage/typed/entry_table.h"

namespace ringkv {

struct TypedState {
  ValueType type = ValueType::kString;
  Cell cell = {};  // of a string
  // A hash or set has these two. An add that `seen` covers and `entries` lacks was removed. The marks of the
  // whole state are read by the list that `seen` has.
  VersionVector seen = {};
  EntryTable entries = EntryTable(type == ValueType::kHash);
  uint64_t expires_at_ms = 0;
  HybridTime expiry_time = 0;  // of the update that set the expiry; zero if none did
  // A mark is used for this state only once the floor's mark has this number. An update that leaves out an
  // expired sibling sets it: another owner may have joined that sibling in time, and the mark would remove
  // those adds and shares. An owner that has closed a later batch holds that owner's state too.
  uint64_t first_usable_mark = 0;

  // Concurrent removals can leave a hash or set empty. It then counts as absent.
  bool exists() const { return type == ValueType::kString || !entries.empty(); }

  friend bool operator==(const TypedState&, const TypedState&) = default;
};

ValueType type_of(VersionKind kind);
VersionKind typed_kind(ValueType type);

// The version must not be a tombstone. CORRUPTION if its state is malformed.
Result<TypedState> state_of(const Version& version, const RetiredBoots* retired = nullptr);
// Returns the latest of the live versions, whose type wins, or nullptr.
const Version* latest_live(const Record& record, uint64_t now_ms);
// Both states must have the same type.
void join_state(TypedState& state, const TypedState& other);
// Returns nothing if no version is live. Marks are read by the list that the record's context has.
Result<std::optional<TypedState>> joined_state(const Record& record, uint64_t now_ms);

Value value_of(const TypedState& state);
// Returns a hash or set whose entries were all written at once. Of entries with one name, the last one stays.
TypedState state_with_entries(ValueType type, std::span<const ValueEntry> entries, const Dot& dot,
                              HybridTime time);

}  // namespace ringkv
