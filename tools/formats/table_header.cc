#include "tools/formats/table_header.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/typed_text.h"
#include "tools/formats/encoding.h"

namespace ringkv::tools {
namespace {

constexpr size_t kSampleRowsMax = 100;
constexpr size_t kTitleRowsMax = 20;
constexpr const char* kDigits = "0123456789";

bool is_comment(const TableRow& one) {
  return one.row.text.starts_with("# ") || (one.row.text.starts_with('#') && one.cells.size() == 1);
}

size_t leading_comments(const std::vector<TableRow>& rows) {
  return static_cast<size_t>(std::ranges::find_if_not(rows, is_comment) - rows.begin());
}

// Returns the rows that are not blank, after the first `skipped_lines` lines. Leading comments don't count
// towards the size of the sample.
std::vector<TableRow> sample_rows(std::string_view head, bool is_cut, char delimiter,
                                  uint64_t skipped_lines) {
  ByteStream in(head);
  std::vector<TableRow> rows;
  for (size_t comments = 0; rows.size() < comments + kSampleRowsMax;) {
    std::optional<TableRow> one = next_table_row(in, delimiter);
    if (!one) break;
    if (one->is_blank() || one->row.lines.first <= skipped_lines) continue;
    if (is_cut && in.next() == ByteStream::kEnd) {
      if (!rows.empty()) break;
      one->row.fault = {};  // The cut may lie within quotes.
    }
    if (comments == rows.size() && is_comment(*one)) ++comments;
    rows.push_back(*std::move(one));
  }
  return rows;
}

bool has_column(const TableRow& one, const std::string& name) {
  return std::any_of(
      one.cells.begin(), one.cells.end(),
      [keyword = keyword_of(name)](const std::string& cell) { return column_keyword(cell) == keyword; });
}

// True if the row names a column that the load looks for.
bool names_columns(const TableRow& one, const ReadOptions& options) {
  if (one.cells.size() < 2) return false;
  for (const std::string& field : {options.key_field, options.value_field}) {
    if (!field.empty() && !is_plain_number(field)) return has_column(one, field);
  }
  return has_column(one, "key") || (has_column(one, "value") && column_keyword(one.cells[0]) != "value");
}

// The best delimiter reveals a known header. One in the first row counts most, because a later one may be
// part of a quoted cell. Otherwise the best delimiter gives most rows the width of the first row that it cuts
// at all. On a tie the comma loses, because cells hold commas more often than tabs or semicolons.
char likeliest_delimiter(std::string_view head, bool is_cut, char likely, const ReadOptions& options) {
  char best = likely;
  std::tuple<bool, bool, size_t, size_t> best_score;
  for (const char delimiter : {'\t', ';', ','}) {
    std::vector<TableRow> rows = sample_rows(head, is_cut, delimiter, 0);
    if (const size_t comments = leading_comments(rows); comments < rows.size())
      rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(comments));
    const auto first =
        std::find_if(rows.begin(), rows.end(), [](const TableRow& one) { return one.cells.size() > 1; });
    if (first == rows.end()) continue;
    const size_t width = first->cells.size();
    const auto alike = std::count_if(first, rows.end(), [width](const TableRow& one) {
      return one.cells.size() == width && one.row.fault.ok();
    });
    if (delimiter == '\t' && likely == '\t' && 2 * static_cast<size_t>(alike) > rows.size()) return delimiter;
    const std::tuple score(names_columns(rows.front(), options), names_columns(*first, options),
                           static_cast<size_t>(alike), width);
    if (score <= best_score) continue;
    best_score = score;
    best = delimiter;
  }
  return best;
}

size_t filled_cells(const TableRow& one) {
  return static_cast<size_t>(std::count_if(one.cells.begin(), one.cells.end(),
                                           [](const std::string& cell) { return !cell.empty(); }));
}

std::string without_digits(std::string cell) {
  std::erase_if(cell, [](char byte) { return byte >= '0' && byte <= '9'; });
  return cell;
}

// True if the row at `index` clearly is no header: its key is numbered like the next one, or it is a pair
// that no one would use as names, such as `user:1,Ada`, `b,2` or `a,`.
bool looks_like_data(const std::vector<TableRow>& rows, size_t index, const ReadOptions& options) {
  const std::vector<std::string>& cells = rows[index].cells;
  if (cells.size() < 2 || names_columns(rows[index], options)) return false;
  const std::string& key = cells[0];
  if (index + 1 < rows.size() && key.find_first_of(kDigits) != std::string::npos &&
      without_digits(key) == without_digits(rows[index + 1].cells[0]))
    return true;
  if (cells.size() > 2) return is_plain_number(key);
  const std::string& value = cells[1];
  const bool is_path = key.find_first_of(":/@") != std::string::npos && !key.contains(' ');
  return is_path || is_plain_number(key) || value.empty() || is_plain_number(value) || value.starts_with('{');
}

bool follows_blank_line(const std::vector<TableRow>& rows, size_t index) {
  return rows[index].row.lines.first > rows[index - 1].row.lines.last + 1;
}

// True if all rows above `index` clearly are titles, given that the row at `index` is the header.
bool are_titles_above(const std::vector<TableRow>& rows, size_t index, const ReadOptions& options) {
  const TableRow& header = rows[index];
  const bool is_known = names_columns(header, options);
  if (filled_cells(header) < 2 || header.row.text.starts_with("# ") || looks_like_data(rows, index, options))
    return false;
  // Otherwise a list with one stray delimiter would lose all rows above that.
  if (!is_known && (index + 1 == rows.size() || rows[index + 1].cells.size() < 2)) return false;
  // In a table of two columns, `Title,` could also be a key with an empty value.
  const bool is_set_off = is_known || follows_blank_line(rows, index) || filled_cells(header) > 2;
  return std::all_of(
      rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(index), [&](const TableRow& one) {
        if (one.row.lines.first != one.row.lines.last && !one.row.fault.ok()) return false;
        if (names_columns(one, options)) return false;
        if (one.cells.size() == 1 || one.row.text.starts_with("# ")) return true;
        return (filled_cells(one) == 1 && is_set_off) || (is_known && one.cells.size() < header.cells.size());
      });
}

// Returns the index of the header, or nothing if the table has none.
Result<std::optional<size_t>> find_header(const std::vector<TableRow>& rows, const ReadOptions& options) {
  using Found = std::optional<size_t>;
  if (options.header == false) return Found();
  if (names_columns(rows[0], options)) return Found(0);
  const size_t comments = leading_comments(rows);
  const size_t searched = std::min(rows.size(), comments + kTitleRowsMax + 1);
  for (size_t index = std::max<size_t>(comments, 1); index < searched; ++index) {
    if (are_titles_above(rows, index, options)) return Found(index);
  }
  if (options.header == true) return Found(0);
  for (size_t index = 1; index < searched; ++index) {
    if (!follows_blank_line(rows, index) || !has_column(rows[index], "key") ||
        !has_column(rows[index], "value"))
      continue;
    return invalid_argument(
        rows[index].row.lines.text() +
        " looks like the header, but the rows above it may be titles or data; remove them, "
        "or give --header or --no-header to load them");
  }
  // A lone comment may be the header, as NumPy writes it.
  const auto skipped = static_cast<std::ptrdiff_t>(comments > 1 ? comments % rows.size() : 0);
  const auto first = std::find_if(rows.begin() + skipped, rows.end(),
                                  [](const TableRow& one) { return one.cells.size() > 1; });
  if (first == rows.end()) return Found(0);
  const auto index = static_cast<size_t>(first - rows.begin());
  return looks_like_data(rows, index, options) || index > 0 ? Found() : Found(0);
}

// Reads Excel's first line `sep=;`.
std::optional<char> declared_delimiter(std::string_view head) {
  std::string_view line = head.substr(0, head.find_first_of("\r\n"));
  if (line.size() == 7 && line.front() == '"' && line.back() == '"') line = line.substr(1, 5);
  if (line.size() != 5 || lower_case(line.substr(0, 4)) != "sep=") return std::nullopt;
  const Result<char> delimiter = parse_delimiter(line.substr(4));
  return delimiter.ok() ? std::optional(*delimiter) : std::nullopt;
}

}  // namespace

std::string column_keyword(std::string_view cell) {
  if (cell.starts_with(kUtf8Mark)) cell.remove_prefix(kUtf8Mark.size());
  cell = without_blanks(cell);
  // Quotes are left over where a space or a byte order mark stood before them.
  if (cell.size() > 1 && cell.front() == '"' && cell.back() == '"') cell = cell.substr(1, cell.size() - 2);
  return keyword_of(cell);
}

bool continues_header(const TableStart& start) {
  const std::vector<TableRow>& rows = start.rows;
  if (!start.has_header || rows.size() < 3) return false;
  const auto has_digit = [](const std::string& cell) {
    return cell.find_first_of(kDigits) != std::string::npos;
  };
  const std::vector<std::string>& names = rows[0].cells;
  const std::vector<std::string>& second = rows[1].cells;
  if (std::any_of(second.begin(), second.end(),
                  [](const std::string& cell) { return is_plain_number(cell); }))
    return false;
  for (size_t column = 0; column < std::min(names.size(), second.size()); ++column) {
    if (second[column].empty()) continue;
    // A name that spans several columns leaves a gap to its right.
    if (column > 0 && names[column].empty() && !has_digit(second[column])) return true;
    size_t filled = 0;
    size_t numbered = 0;
    for (size_t row = 2; row < rows.size(); ++row) {
      if (column >= rows[row].cells.size() || rows[row].cells[column].empty()) continue;
      ++filled;
      numbered += has_digit(rows[row].cells[column]) ? 1 : 0;
    }
    if (filled > 0 && numbered == filled && !has_digit(second[column])) return true;
  }
  return false;
}

bool is_plain_number(std::string_view cell) {
  const auto skip_one_of = [&cell](std::string_view bytes) {
    const bool found = !cell.empty() && bytes.contains(cell.front());
    if (found) cell.remove_prefix(1);
    return found;
  };
  const auto skip_digits = [&cell] {
    const size_t count = std::min(cell.find_first_not_of(kDigits), cell.size());
    cell.remove_prefix(count);
    return count;
  };
  skip_one_of("+-");
  size_t digits = skip_digits();
  if (skip_one_of(".")) digits += skip_digits();
  if (digits == 0 || !skip_one_of("eE")) return digits > 0 && cell.empty();
  skip_one_of("+-");
  return skip_digits() > 0 && cell.empty();
}

Result<TableStart> find_table_start(std::string_view head, bool is_cut, char likely,
                                    const ReadOptions& options) {
  TableStart start;
  const std::optional<char> declared = declared_delimiter(head);
  if (options.delimiter) {
    start.delimiter = *options.delimiter;
  } else if (declared) {
    start.delimiter = *declared;
  } else {
    start.delimiter =
        options.format == FileFormat::kTsv ? '\t' : likeliest_delimiter(head, is_cut, likely, options);
  }
  start.skipped_lines = declared ? 1 : 0;
  start.rows = sample_rows(head, is_cut, start.delimiter, start.skipped_lines);
  if (start.rows.empty()) return start;
  const Result<std::optional<size_t>> found = find_header(start.rows, options);
  if (!found.ok()) return found.status();
  const std::optional<size_t> index = *found;
  // If all rows look like comments, they are data.
  const size_t comments = options.header == false ? 0 : leading_comments(start.rows) % start.rows.size();
  const auto first = start.rows.begin() + static_cast<std::ptrdiff_t>(index.value_or(comments));
  for (auto title = start.rows.begin(); title != first; ++title) start.titles.push_back(title->row.lines);
  if (!start.titles.empty()) start.skipped_lines = start.titles.back().last;
  start.rows.erase(start.rows.begin(), first);
  if (!index) return start;
  const FileRow& header = start.rows.front().row;
  if (!header.fault.ok())
    return invalid_argument("the header in " + header.lines.text() + ": " + header.fault.message());
  start.has_header = true;
  start.skipped_lines = header.lines.last;
  return start;
}

}  // namespace ringkv::tools
