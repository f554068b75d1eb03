#include "tools/formats/table_columns.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/formats/json_object.h"
#include "tools/formats/unread_fields.h"

namespace ringkv::tools {
namespace {

// The number of cells that most rows have. On a tie, the number that got there first wins.
size_t usual_width(const std::vector<TableRow>& rows) {
  std::map<size_t, size_t> rows_of_width;
  size_t usual = 0;
  for (const TableRow& one : rows) {
    if (one.cells.size() < 2) continue;
    const size_t count = ++rows_of_width[one.cells.size()];
    if (count > rows_of_width[usual]) usual = one.cells.size();
  }
  return usual != 0 ? usual : rows.empty() ? 2 : 1;
}

}  // namespace

Result<TableColumns> TableColumns::choose(const TableStart& start, const ReadOptions& options) {
  TableColumns columns;
  if (start.has_header) {
    for (const std::string& cell : start.rows.front().cells)
      columns.names_.emplace_back(without_blanks(cell));
  } else {
    columns.names_.resize(usual_width(start.rows));
  }
  if (columns.width() < 2 && options.value_field.empty()) {
    return invalid_argument(
        "it has only one column, but a key and a value are needed; if its cells are "
        "separated by another character, give --delimiter");
  }
  columns.find_used(start);
  const Result<std::optional<size_t>> key = columns.find(options.key_field, "key");
  if (!key.ok()) return key.status();
  const Result<std::optional<size_t>> value = columns.find(options.value_field, "value");
  if (!value.ok()) return value.status();
  const size_t first = columns.used_.front();
  const size_t second = columns.used_[std::min<size_t>(1, columns.used_.size() - 1)];
  columns.value_ = *value;
  columns.is_key_guessed_ = !key->has_value();
  columns.key_ = key->value_or(columns.value_ == first ? second : first);
  if (!columns.value_ && columns.used_.size() == 2) columns.value_ = columns.key_ == first ? second : first;
  if (columns.value_) {
    columns.classify_other_columns(options);
    return columns;
  }
  if (Status status = columns.check_names_differ(); !status.ok()) return status;
  for (const std::string& name : columns.names_) {
    if (Status status = check_field_of_whole_row(name, options); !status.ok()) return status;
  }
  return columns;
}

void TableColumns::find_used(const TableStart& start) {
  std::set<size_t> used;
  for (const TableRow& one : start.rows) {
    for (size_t column = 0; column < std::min(one.cells.size(), width()); ++column) {
      if (!one.cells[column].empty()) used.insert(column);
    }
  }
  for (size_t column = 0; used.size() < 2 && column < width(); ++column) used.insert(column);
  used_.assign(used.begin(), used.end());
}

// A name wins over a number, because a column may be named "2024".
Result<std::optional<size_t>> TableColumns::find(const std::string& field, const char* usual_name) const {
  const std::string keyword = field.empty() ? usual_name : column_keyword(field);
  std::optional<size_t> found;
  for (size_t column = 0; column < width(); ++column) {
    if (column_keyword(names_[column]) != keyword) continue;
    if (found) {
      return invalid_argument("two columns are named " + display_key(keyword) + "; give --" + usual_name +
                              "-field with the number of one");
    }
    found = column;
  }
  if (found || field.empty()) return found;
  size_t number = 0;
  const auto [end, error] = std::from_chars(field.data(), field.data() + field.size(), number);
  if (error == std::errc() && end == field.data() + field.size() && number >= 1 && number <= width())
    return std::optional(number - 1);
  return invalid_argument("it has no column " + display_key(field) + "; its columns are " + labels(used_));
}

void TableColumns::classify_other_columns(const ReadOptions& options) {
  // With --value-field, the table may be any table, whose column ttl means something else.
  const bool reads_expiry = options.value_field.empty();
  for (const size_t column : used_) {
    const std::string name = column_keyword(names_[column]);
    if (column == key_ || column == value_ || is_ignored_field(name, options)) continue;
    if (reads_expiry && name == "ttl" && !ttl_) {
      ttl_ = column;
    } else if (reads_expiry && name == "expires_at_ms" && !expires_at_) {
      expires_at_ = column;
    } else {
      ignored_.push_back(column);
      if (name == "bucket") bucket_ = column;
      if (names_an_expiry(name)) unread_expiries_.push_back(column);
    }
  }
}

// An empty cell is like a missing field. As in JSON, an expiry time wins over a ttl.
Status TableColumns::take_expiry(const std::vector<std::string>& cells, LoadEntry& entry) const {
  if (expires_at_ && !cells[*expires_at_].empty()) {
    const Result<uint64_t> time = parse_row_expiry_time(cells[*expires_at_]);
    if (!time.ok()) return time.status();
    if (*time != 0) entry.expires_at_ms = {*time};
    entry.skips_bucket_ttl = *time == 0;
  }
  if (!ttl_ || cells[*ttl_].empty() || !entry.expires_at_ms.empty()) return {};
  const Result<std::chrono::milliseconds> ttl = parse_row_ttl(cells[*ttl_]);
  if (ttl.ok()) entry.ttl = *ttl;
  return ttl.status();
}

Status TableColumns::check_unread_expiries(const std::vector<std::string>& cells,
                                           const LoadEntry& entry) const {
  if (entry.ttl || !entry.expires_at_ms.empty()) return {};
  for (const size_t column : unread_expiries_) {
    if (Status status = check_unread_expiry(names_[column], cells[column]); !status.ok()) return status;
  }
  return {};
}

Status TableColumns::check_names_differ() const {
  std::set<std::string> seen;
  for (size_t column = 0; column < width(); ++column) {
    const std::string name = names_[column].empty() ? std::to_string(column + 1) : names_[column];
    if (seen.insert(name).second) continue;
    return invalid_argument("two columns are named " + display_key(name) +
                            ", so a row can't become a JSON object; rename one, or give --value-field");
  }
  return {};
}

Result<LoadEntry> TableColumns::entry_of(std::vector<std::string> cells) const {
  if (cells.size() > width() || cells.size() <= std::max({used_.back(), key_, value_.value_or(0)})) {
    if (cells.size() == 1 && cells.front().starts_with("```"))
      return invalid_argument("isn't a row of the table, but a Markdown code fence");
    return invalid_argument("has " + counted(cells.size(), "cell") + ", but the table has " +
                            counted(width(), "column") +
                            (cells.size() > width() ? "; a cell with a delimiter in it needs quotes" : ""));
  }
  LoadEntry entry{cells[key_], {""}};
  if (Status status = take_expiry(cells, entry); !status.ok()) return status;
  if (Status status = check_unread_expiries(cells, entry); !status.ok()) return status;
  if (bucket_) entry.bucket = cells[*bucket_];
  std::string& value = entry.values.front();
  for (size_t column = 0; column < cells.size(); ++column) {
    const bool is_used = std::binary_search(used_.begin(), used_.end(), column);
    if (!is_used && cells[column].empty()) continue;
    if (!value_) {
      const std::string name = names_[column].empty() ? std::to_string(column + 1) : names_[column];
      value += (value.empty() ? "{" : ",") + json_string(name) + ':' + json_string(cells[column]);
    } else if (!is_used && column != key_ && column != *value_) {
      return invalid_argument("has text in column " + label(column) + ", which is empty in the first rows");
    }
  }
  value = value_ ? std::move(cells[*value_]) : value + '}';
  return entry;
}

std::string TableColumns::label(size_t column) const {
  return names_[column].empty() ? std::to_string(column + 1) : display_key(names_[column]);
}

std::string TableColumns::labels(const std::vector<size_t>& columns) const {
  constexpr size_t kLabelsMax = 20;
  std::string text;
  for (size_t i = 0; i < std::min(columns.size(), kLabelsMax); ++i)
    text += (i == 0 ? "" : ", ") + label(columns[i]);
  return columns.size() > kLabelsMax ? text + " and more" : text;
}

std::string TableColumns::description() const {
  return "the key is column " + label(key_) + ", and the value is " +
         (value_ ? "column " + label(*value_) : "the whole row as a JSON object");
}

std::string TableColumns::ignored() const { return labels(ignored_); }

}  // namespace ringkv::tools
