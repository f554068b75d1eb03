// The entries of a hash or set, in order of name
// (docs/internals/typed-values.md#working-on-the-encoded-state).
//
// The table keeps the entries encoded, and finds one through an index of their offsets. Changes are kept
// beside the bytes until the table is written, which splices them in. A copy shares the bytes and the index.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "storage/typed/cell.h"

namespace ringkv {

// One write of a member or field. Only a field has a cell.
struct Add {
  Dot dot;
  Cell cell = {};

  friend bool operator==(const Add&, const Add&) = default;
};

// The adds of one entry, in order of dot. An empty list stands for an absent entry.
using Adds = std::vector<Add>;

// The join of a field's cells.
Cell cell_of(const Adds& adds, const RetiredBoots* retired);

// Counts for each actor how many dots name it.
using ActorUses = std::map<Actor, size_t>;

// Describes encoded entries that have been checked.
struct EntryIndex {
  std::vector<Actor> actors;
  std::vector<size_t> uses;       // of each of those
  std::vector<uint32_t> offsets;  // of each entry, and of the end
  size_t content_bytes = 0;
  mutable std::vector<uint64_t> scan_order;  // Only the loop thread fills it, for the first scan.

  size_t memory_bytes() const;
};

class EntryTable {
 public:
  explicit EntryTable(bool has_cells) : has_cells_(has_cells) {}

  // Reads the list of entries at which the reader stands within `state`. Unless the state has an index, this
  // checks all entries, and fails the reader if one is malformed.
  void read(const ValueBytes& state, std::vector<Actor> actors, const VersionVector& seen, ByteReader& in);
  // An actor may have no use left.
  ActorUses actor_uses() const;
  // Appends the list of entries, and returns its index. `uses` is the result of actor_uses(), with the
  // actors of the state added. Unused actors may have been removed.
  std::shared_ptr<const EntryIndex> write(const ActorUses& uses, std::string& out) const;
  const std::shared_ptr<const EntryIndex>& index() const { return index_; }

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  size_t content_bytes() const { return content_bytes_; }  // of the names and values

  Adds find(std::string_view name) const;
  // Returns the adds that the entry had.
  Adds replace(std::string_view name, Adds adds);

  bool has_changes() const { return !changes_.empty(); }
  // Returns the table with its changes spliced in. The functions below need such a table.
  EntryTable settled() const;
  std::string_view name_at(size_t position) const;
  Adds adds_at(size_t position) const;
  std::string text_at(size_t position, const RetiredBoots* retired) const;
  // Each element has the CRC-32C of a name in its high half, and the entry's position in its low half. They
  // are sorted, so entries keep their relative order while others come and go.
  std::span<const uint64_t> scan_order() const;

  friend bool operator==(const EntryTable& a, const EntryTable& b);

 private:
  size_t encoded_size() const { return index_ == nullptr ? 0 : index_->offsets.size() - 1; }
  ByteReader reader_at(size_t position) const;
  size_t position_of(std::string_view name) const;
  bool is_at(size_t position, std::string_view name) const;
  Adds encoded_adds(std::string_view name) const;
  void copy_entries(size_t first, size_t end, size_t start, EntryIndex& index, std::string& out) const;

  bool has_cells_;
  ValueBytes bytes_;
  std::shared_ptr<const EntryIndex> index_;  // It is null if there are no bytes.
  std::map<std::string, Adds, std::less<>> changes_;
  size_t size_ = 0;
  size_t content_bytes_ = 0;
};

}  // namespace ringkv
