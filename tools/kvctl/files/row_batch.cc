#include "tools/kvctl/files/row_batch.h"

#include <utility>

#include "ringkv/bulk_import.h"

namespace ringkv::tools {

bool fits_bulk_import(const LoadEntry& entry) {
  return !entry.values.empty() && entry_bytes_of(entry) <= kBulkImportKeyBytesMax;
}

void RowBatch::add(const Position& position, LoadEntry entry, std::string_view text) {
  Row row{.position = position,
          .offset = static_cast<uint32_t>(bytes_.size()),
          .key_bytes = static_cast<uint32_t>(entry.key.size()),
          .text_bytes = static_cast<uint32_t>(text.size())};
  bytes_ += entry.key;
  bytes_ += text;

  const bool is_plain = entry.values.size() == 1 && !needs_import(entry) && fits_bulk_import(entry);
  if (is_plain) {
    bytes_ += entry.values.front();
    row.value_bytes = static_cast<uint32_t>(entry.values.front().size());
    row.ttl = entry.ttl.value_or(std::chrono::milliseconds::zero());
  } else {
    constexpr uint64_t kValueOverheadBytes = 96;
    entries_bytes_ += sizeof entry + entry_bytes_of(entry) + kValueOverheadBytes * entry.values.size();
    row.entry = std::make_unique<LoadEntry>(std::move(entry));
  }
  rows_.push_back(std::move(row));
}

void RowBatch::add_skipped(const Position& position) { rows_.push_back({position}); }

void RowBatch::clear() {
  rows_.clear();
  bytes_.clear();
  entries_bytes_ = 0;
}

uint64_t RowBatch::bytes() const {
  constexpr uint64_t kSortingBytesOfRow = 32;
  return rows_.size() * (sizeof(Row) + kSortingBytesOfRow) + bytes_.size() + entries_bytes_;
}

std::string_view RowBatch::key(size_t index) const {
  const Row& row = rows_[index];
  return std::string_view(bytes_).substr(row.offset, row.key_bytes);
}

std::string_view RowBatch::text(size_t index) const {
  const Row& row = rows_[index];
  return std::string_view(bytes_).substr(row.offset + row.key_bytes, row.text_bytes);
}

std::optional<LoadEntry> RowBatch::entry_for_bulk(size_t index) const {
  const std::unique_ptr<LoadEntry>& entry = rows_[index].entry;
  if (!entry) return plain_entry(index);
  return fits_bulk_import(*entry) ? std::optional(*entry) : std::nullopt;
}

LoadEntry RowBatch::take_entry(size_t index) {
  const std::unique_ptr<LoadEntry>& entry = rows_[index].entry;
  return entry ? std::move(*entry) : plain_entry(index);
}

LoadEntry RowBatch::plain_entry(size_t index) const {
  const Row& row = rows_[index];
  LoadEntry entry{.key = std::string(key(index))};
  entry.values.emplace_back(bytes_, row.offset + row.key_bytes + row.text_bytes, row.value_bytes);
  if (row.ttl.count() != 0) entry.ttl = row.ttl;
  return entry;
}

}  // namespace ringkv::tools
