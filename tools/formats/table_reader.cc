#include "tools/formats/table_reader.h"

#include <algorithm>
#include <set>
#include <utility>

#include "ringkv/text.h"
#include "tools/formats/encoding.h"
#include "tools/formats/formula_guard.h"
#include "tools/formats/table_columns.h"
#include "tools/formats/table_header.h"
#include "tools/formats/table_rows.h"

namespace ringkv::tools {
namespace {

constexpr size_t kColumnNameBytesMax = 200;  // A row with a longer cell is not taken for a second header.

// This finds the wrong encoding of a whole file before anything is stored.
Status check_head_is_utf8(const FileHead& head) {
  const size_t valid = utf8_length(head.text);
  if (valid == head.text.size() || (head.is_cut && head.text.size() - valid < 4)) return {};
  ByteStream before(head.text);
  before.skip(before.peek(valid).size());
  return invalid_argument("line " + std::to_string(before.line()) + " " + kNotUtf8);
}

bool has_regular_rows(const TableStart& start) {
  const std::vector<TableRow>& rows = start.rows;
  const auto alike = std::count_if(rows.begin(), rows.end(), [&rows](const TableRow& one) {
    return one.cells.size() > 1 && one.cells.size() == rows.front().cells.size();
  });
  const bool has_key_column = start.has_header && column_keyword(rows.front().cells.front()) == "key";
  return rows.empty() || (has_key_column && alike > 0) || 2 * static_cast<size_t>(alike) > rows.size();
}

bool is_totals_label(const std::string& cell) {
  static const std::set<std::string> kWords = {"total",  "totals", "subtotal", "sum",           "totale",
                                               "totaal", "summe",  "gesamt",   "gesamtergebnis"};
  if (cell.size() > kColumnNameBytesMax) return false;
  std::string word = lower_case(without_blanks(cell));
  if (word.starts_with("grand ")) word.erase(0, word.find(' ') + 1);
  word.resize(std::min(word.find(' '), word.size()));
  if (word.ends_with(':')) word.pop_back();
  return kWords.contains(word);
}

// A row of totals has a label and an amount. It has empty cells too, unless only amounts follow the label.
bool looks_like_totals(const std::vector<std::string>& cells) {
  const auto is_empty = [](const std::string& cell) { return without_blanks(cell).empty(); };
  const auto is_amount = [](const std::string& cell) {
    return cell.find_first_of("0123456789") != std::string::npos;
  };
  const auto has = [&cells](const auto& kind) { return std::any_of(cells.begin(), cells.end(), kind); };
  if (has(is_empty)) return has(is_totals_label) && has(is_amount);
  return is_totals_label(cells.front()) && std::all_of(cells.begin() + 1, cells.end(), is_amount);
}

// A cell has no type, so only forms such as 17.0 and 1.23E+11 count. 1.5 may be a version, and 12e4 a hash.
bool looks_like_float_id(std::string_view key) {
  constexpr std::string_view kDigits = "0123456789";
  if (key.starts_with('-')) key.remove_prefix(1);
  const size_t end = key.find_first_not_of(kDigits);
  if (end == 0 || end == std::string_view::npos || key.find_last_of(kDigits) != key.size() - 1) return false;
  key.remove_prefix(end);
  if (key.front() == '.' || key.front() == ',') {
    if (key.find_first_not_of('0', 1) == std::string_view::npos) return true;
    key.remove_prefix(std::min(key.find_first_not_of(kDigits, 1), key.size()));
  }
  return (key.starts_with("E+") || key.starts_with("e+")) && key.find_last_not_of(kDigits) == 1;
}

class TableReader final : public RowReader {
 public:
  TableReader(std::unique_ptr<ByteStream> in, TableStart start, TableColumns columns,
              const ReadOptions& options)
      : in_(std::move(in)),
        start_(std::move(start)),
        columns_(std::move(columns)),
        is_header_guessed_(!options.header) {
    if (!start_.rows.empty()) remark_on_first_row(start_.rows.front());
    if (continues_header(start_)) second_header_line_ = start_.rows[1].row.lines.first;
    if (!start_.has_header) return;
    note_header(start_.rows.front().row);
    for (const std::string& name : start_.rows.front().cells) {
      if (!name.empty()) header_names_.insert(column_keyword(name));
    }
  }

  Result<std::optional<FileRow>> next() override {
    std::optional<TableRow> one = next_table_row(*in_, start_.delimiter);
    if (Status status = in_->failure(); !status.ok()) return status;
    if (!one) {
      if (const std::optional<LineRange> totals = std::exchange(totals_, std::nullopt))
        remarks_.add("the last row looks like a total, but is read as data; if it is one, remove it",
                     *totals);
      return std::optional<FileRow>();
    }
    if (one->row.lines.first <= start_.skipped_lines) {
      one->row.fault = {};
    } else if (one->row.fault.ok() && !one->is_blank()) {
      interpret(*one);
    }
    return std::optional(std::move(one->row));
  }

  std::string description() const override {
    std::string text =
        start_.delimiter == '\t' ? "TSV" : std::string("CSV with the delimiter '") + start_.delimiter + "'";
    if (!start_.titles.empty()) {
      const LineRange titles{start_.titles.front().first, start_.titles.back().last};
      text += "; skipped " + titles.text() + " as a title";
    }
    if (start_.has_header) {
      const std::vector<std::string>& names = start_.rows.front().cells;
      text += "; took " + start_.rows.front().row.lines.text() + " as the header";
      if (is_header_guessed_ && column_keyword(names.front()) != "key")
        text += " (give --no-header if it is data)";
    } else {
      text +=
          is_header_guessed_ ? "; found no header (give --header if the first row is one)" : "; no header";
    }
    return text + "; " + columns_.description();
  }

  bool has_guessed_key() const override { return columns_.is_key_guessed(); }

  std::string heading() const override {
    return start_.has_header ? start_.rows.front().row.text + '\n' : "";
  }

 private:
  void note_header(const FileRow& header) { is_guarded_ = header.text == guarded_header(start_.delimiter); }

  void remark_on_first_row(const TableRow& first) {
    const LineRange& lines = first.row.lines;
    const std::string ignored = columns_.ignored();
    if (!ignored.empty()) remarks_.add("these columns are ignored: " + ignored, lines);
    if (first.cells.size() < 2) return;
    if (start_.has_header && first.cells[1].starts_with(' '))
      remarks_.add("the header has a space after its delimiter, but such spaces in rows are stored", lines);
    if (!start_.has_header && is_header_guessed_ && first.cells[1].empty())
      remarks_.add("the first row is loaded as a key with an empty value; if it is a title, remove it",
                   lines);
  }

  void interpret(TableRow& one) {
    FileRow& row = one.row;
    if (!is_utf8(row.text)) {
      row.fault = invalid_argument(kNotUtf8);
      return;
    }
    if (repeats_header(one)) {
      note_header(row);
      return remarks_.add("a row that repeats the header is skipped", row.lines);
    }
    if (is_guarded_) {
      for (std::string& cell : one.cells) cell = unguard_formulas(cell);
    }
    if (row.lines.first == second_header_line_ || looks_like_header(one)) {
      remarks_.add(
          "a row looks like a second header, but is read as data, and the columns keep their meaning; if it "
          "is a header, remove it or split the file there",
          row.lines);
    }
    const bool is_totals = looks_like_totals(one.cells);
    // Without its line end, a short row may be the end of a file that was cut off.
    if (one.has_line_end && columns_.may_pad(one.cells.size())) {
      one.cells.resize(columns_.width());
      remarks_.add_counted("fewer cells than the table has columns, and got empty ones at the end",
                           row.lines);
    }
    Result<LoadEntry> entry = columns_.entry_of(std::move(one.cells));
    if (!entry.ok()) {
      row.fault = entry.status();
      return;
    }
    row.entry = *std::move(entry);
    if (looks_like_float_id(row.entry->key)) remarks_.add(kFloatKeyRemark, row.lines);
    totals_ = is_totals ? std::optional(row.lines) : std::nullopt;
    if (may_hold_rows(row)) {
      remarks_.add(
          "a quoted cell spans lines that look like rows, and is stored as one cell; check its quotes",
          row.lines);
    } else if (one.ends_with_lone_quote) {
      remarks_.add("a cell ends with a quote that nothing opened, and is stored with it", row.lines);
    }
  }

  // `dump` writes a real key "key" with the value "value" as `"key",value`.
  bool repeats_header(const TableRow& one) const {
    if (!start_.has_header) return false;
    const TableRow& header = start_.rows.front();
    const std::string& text = one.row.text;
    const bool quotes_all =
        text.ends_with('"') && one.cells.back().find_first_of("\"\t\r\n") == std::string::npos;
    if (text.starts_with('"') && !quotes_all && !header.row.text.starts_with('"')) return false;
    return std::equal(one.cells.begin(), one.cells.end(), header.cells.begin(), header.cells.end(),
                      [](const std::string& cell, const std::string& name) {
                        return column_keyword(cell) == column_keyword(name);
                      });
  }

  // Files that were joined may have their columns in another order, or some of them under other names.
  bool looks_like_header(const TableRow& one) const {
    if (one.row.text == R"("key",value)" || one.row.text == "\"key\"\tvalue") return false;  // from `dump`
    std::set<std::string> known;
    for (const std::string& cell : one.cells) {
      if (cell.size() > kColumnNameBytesMax || is_plain_number(cell)) return false;
      std::string name = column_keyword(cell);
      if (name == "key" || name == "value" || header_names_.contains(name)) known.insert(std::move(name));
    }
    return known.size() >= 2 && 2 * known.size() >= one.cells.size();
  }

  // Two stray quotes make a valid cell of all the rows between them.
  bool may_hold_rows(const FileRow& row) const {
    if (row.lines.first == row.lines.last) return false;
    for (std::string_view rest = row.text; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find_first_of("\r\n"));
      const auto delimiters = static_cast<size_t>(std::count(line.begin(), line.end(), start_.delimiter));
      if (!line.empty() && delimiters + 1 < columns_.width()) return false;
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    }
    return true;
  }

  const std::unique_ptr<ByteStream> in_;
  const TableStart start_;
  const TableColumns columns_;
  const bool is_header_guessed_;
  std::set<std::string> header_names_;
  bool is_guarded_ = false;  // The latest header says that `dump` has guarded the formulas.
  uint64_t second_header_line_ = 0;
  std::optional<LineRange> totals_;  // the latest row of data, if it looks like a total
};

}  // namespace

Result<std::unique_ptr<RowReader>> open_table(std::unique_ptr<ByteStream> in, const FileHead& head,
                                              std::optional<FileFormat> named, const ReadOptions& options) {
  if (Status status = check_tables_can_be_read(); !status.ok()) return status;
  if (options.whole_line) return invalid_argument("it is not JSON, which --whole-line needs");
  if (Status status = options.encoding ? Status() : check_head_is_utf8(head); !status.ok()) return status;
  Result<TableStart> start =
      find_table_start(head.text, head.is_cut, named == FileFormat::kTsv ? '\t' : ',', options);
  if (!start.ok()) return start.status();
  if (!named && !options.delimiter && !has_regular_rows(*start)) {
    return invalid_argument(
        "it seems to be text, but neither JSON nor a table; its " + start->rows.front().row.lines.text() +
        " is " + display_key(start->rows.front().row.text) + "; --format or --delimiter says how to read it");
  }
  if (start->has_header && !is_utf8(start->rows.front().row.text))
    return invalid_argument(std::string("its header ") + kNotUtf8);
  Result<TableColumns> columns = TableColumns::choose(*start, options);
  if (!columns.ok()) return columns.status();
  return std::unique_ptr<RowReader>(
      std::make_unique<TableReader>(std::move(in), *std::move(start), *std::move(columns), options));
}

}  // namespace ringkv::tools
