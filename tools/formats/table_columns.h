// Which cells of a row are the key and the value.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "tools/formats/options.h"
#include "tools/formats/row.h"
#include "tools/formats/table_header.h"

namespace ringkv::tools {

class TableColumns {
 public:
  static Result<TableColumns> choose(const TableStart& start, const ReadOptions& options);

  Result<LoadEntry> entry_of(std::vector<std::string> cells) const;
  // Whether a row with so many cells lacks some, and can do without them. It must become a JSON object, and
  // have its key and one more cell.
  bool may_pad(size_t cells) const { return !value_ && cells >= 2 && cells > key_ && cells <= used_.back(); }

  size_t width() const { return names_.size(); }
  bool is_key_guessed() const { return is_key_guessed_; }

  // "the key is column 'id', and the value is column 'name'"
  std::string description() const;

  // The columns that are not the key, the value or the expiry, such as "'id', 'note'". It may be empty.
  std::string ignored() const;

 private:
  void find_used(const TableStart& start);
  Result<std::optional<size_t>> find(const std::string& field, const char* usual_name) const;
  void classify_other_columns(const ReadOptions& options);
  Status check_names_differ() const;
  Status take_expiry(const std::vector<std::string>& cells, LoadEntry& entry) const;
  Status check_unread_expiries(const std::vector<std::string>& cells, const LoadEntry& entry) const;
  std::string label(size_t column) const;
  std::string labels(const std::vector<size_t>& columns) const;

  std::vector<std::string> names_;  // one for each cell of a row; empty where the file gives none
  std::vector<size_t> used_;  // Spreadsheets add empty columns without names, which are not in this list.
  size_t key_ = 0;
  bool is_key_guessed_ = false;
  std::optional<size_t> value_;  // Without it, the value is the whole row as a JSON object.
  std::optional<size_t> ttl_;
  std::optional<size_t> expires_at_;
  std::optional<size_t> bucket_;
  std::vector<size_t> unread_expiries_;
  std::vector<size_t> ignored_;  // The columns of --ignore-field need no warning, and are not in this list.
};

}  // namespace ringkv::tools
