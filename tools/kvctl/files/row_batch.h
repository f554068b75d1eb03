// Holds consecutive rows of a load. The more rows a batch has, the less each costs the nodes. So a small row
// with one plain value is kept only as its bytes, in a third of the memory.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/kvctl/files/loader.h"

namespace ringkv::tools {

bool fits_bulk_import(const LoadEntry& entry);

class RowBatch {
 public:
  void add(const Position& position, LoadEntry entry, std::string_view text);
  void add_skipped(const Position& position);
  void clear();

  bool empty() const { return rows_.empty(); }
  size_t size() const { return rows_.size(); }
  // Returns about the memory that the rows take, also while they are sent.
  uint64_t bytes() const;

  const Position& position(size_t index) const { return rows_[index].position; }
  // Only a skipped row has an empty key.
  std::string_view key(size_t index) const;
  std::string_view text(size_t index) const;

  // These two are not for skipped rows. The first returns nothing if the entry doesn't fit a bulk import.
  std::optional<LoadEntry> entry_for_bulk(size_t index) const;
  LoadEntry take_entry(size_t index);

 private:
  // Its key, its text and a plain value follow each other in `bytes_`.
  struct Row {
    Position position;
    uint32_t offset = 0;
    uint32_t key_bytes = 0;
    uint32_t text_bytes = 0;
    uint32_t value_bytes = 0;
    std::chrono::milliseconds ttl{};        // zero: none
    std::unique_ptr<LoadEntry> entry = {};  // unless the row is plain
  };

  LoadEntry plain_entry(size_t index) const;

  std::vector<Row> rows_;
  std::string bytes_;
  uint64_t entries_bytes_ = 0;
};

}  // namespace ringkv::tools
