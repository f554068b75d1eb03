#include "tools/formats/key_writer.h"

#include <algorithm>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/formats/encoding.h"
#include "tools/formats/formula_guard.h"
#include "tools/formats/json_object.h"
#include "tools/formats/table_header.h"

namespace ringkv::tools {
namespace {

bool holds_every_key(FileFormat format) {
  return format == FileFormat::kJsonLines || format == FileFormat::kJsonArray;
}

bool is_permanent_key(const WholeKey& whole) {
  return std::all_of(whole.siblings.begin(), whole.siblings.end(),
                     [](const Sibling& one) { return one.expires_at_ms == 0; });
}

bool fits_cell(const std::string& bytes) { return is_utf8(bytes) && !bytes.contains('\0'); }

// Every usual delimiter is quoted, because a spreadsheet may split at several of them.
std::string cell_of(const std::string& text, bool force_quotes) {
  if (!force_quotes && text.find_first_of(",;\t\"\r\n") == std::string::npos) return text;
  std::string cell = "\"";
  for (const char byte : text) cell.append(byte == '"' ? 2 : 1, byte);
  return cell + '"';
}

}  // namespace

Status KeyWriter::add(const WholeKey& whole) {
  if (!holds_every_key(options_.format)) {
    if (Status status = check_fits(whole); !status.ok()) return status;
    if (whole.siblings.front().expires_at_ms != 0) ++expiries_left_out_;
  }
  const bool is_list = options_.format != FileFormat::kJsonLines && !is_table(options_.format);
  const std::string before = keys_++ == 0 ? opening() : is_list ? ",\n" : "";
  if (Status status = write(before); !status.ok()) return status;
  std::string text = text_of(whole);
  if (!is_list) text += '\n';
  return write(text);
}

Status KeyWriter::finish() {
  const Status status = write((keys_ == 0 ? opening() : "") + closing());
  return status.ok() ? out_.finish() : status;
}

Status KeyWriter::check_fits(const WholeKey& whole) const {
  const bool is_cells = is_table(options_.format);
  std::string obstacle;
  if (whole.type != ValueType::kString) {
    obstacle = "is a " + std::string(name_of(whole.type));
  } else if (whole.siblings.size() != 1) {
    obstacle = "has " + counted(whole.siblings.size(), "sibling");
  } else if ((options_.format != FileFormat::kEtcd && !fits_cell(whole.key)) ||
             (is_cells && !fits_cell(whole.siblings.front().value))) {
    obstacle = "has bytes that aren't text";
  } else if (whole.siblings.front().expires_at_ms != 0 && !options_.drop_expiry) {
    return invalid_argument("key " + display_key(whole.key) +
                            " has an expiry time, which this format can't hold; use --format jsonl, or give "
                            "--drop-expiry to write the key without it");
  } else {
    return {};
  }
  return invalid_argument("key " + display_key(whole.key) + " " + obstacle +
                          ", which this format can't hold; use --format jsonl");
}

std::string KeyWriter::opening() const {
  switch (options_.format) {
    case FileFormat::kJsonLines:
      return "";
    case FileFormat::kCsv:
      return options_.raw_cells ? "key,value\n" : guarded_header(',') + '\n';
    case FileFormat::kTsv:
      return options_.raw_cells ? "key\tvalue\n" : guarded_header('\t') + '\n';
    case FileFormat::kEtcd:
      return "{\"header\":{},\"kvs\":[\n";
    default:
      return "[\n";
  }
}

std::string KeyWriter::closing() const {
  if (options_.format == FileFormat::kJsonLines || is_table(options_.format)) return "";
  return options_.format == FileFormat::kEtcd ? "\n],\"count\":" + std::to_string(keys_) + "}\n" : "\n]\n";
}

std::string KeyWriter::text_of(const WholeKey& whole) {
  if (holds_every_key(options_.format)) {
    std::string line = dump_line(whole, options_.plain);
    if (marks_permanent_keys_ && is_permanent_key(whole))
      line.insert(line.rfind('}'), R"(,"expires_at_ms":0)");
    return line;
  }
  const std::string& value = whole.siblings.front().value;
  if (options_.format == FileFormat::kEtcd)
    return R"({"key":")" + base64(whole.key) + R"(","value":")" + base64(value) + "\"}";
  if (options_.format == FileFormat::kConsul) {
    return "\t{\n\t\t\"key\": " + json_string(whole.key) + ",\n\t\t\"flags\": 0,\n\t\t\"value\": \"" +
           base64(value) + "\"\n\t}";
  }
  // The quotes tell the reader that this row is not a repeated header.
  const bool is_like_header = column_keyword(whole.key) == "key" && column_keyword(value) == "value";
  return cell_of(guarded(whole.key, value), is_like_header) +
         (options_.format == FileFormat::kTsv ? '\t' : ',') + cell_of(guarded(value, ""), false);
}

std::string KeyWriter::guarded(const std::string& text, std::string_view next_cell) {
  if (options_.raw_cells) return text;
  std::string cell = guard_formulas(text, next_cell);
  if (cell.size() != text.size()) ++guarded_cells_;
  return cell;
}

Status KeyWriter::write(std::string_view text) {
  bytes_ += text.size();
  return text.empty() ? Status() : out_.write(text);
}

std::vector<std::string> KeyWriter::warnings() const {
  std::vector<std::string> warnings;
  if (guarded_cells_ > 0) {
    warnings.push_back(
        counted(guarded_cells_, "cell") +
        " got an apostrophe in front of text that a spreadsheet could run as a formula; kvctl load "
        "removes it again, and --raw-cells leaves it out for other programs");
  }
  if (expiries_left_out_ > 0) {
    warnings.push_back("this format leaves out the expiry times (ttl) of " +
                       counted(expiries_left_out_, "key") + "; --format jsonl keeps them");
  }
  return warnings;
}

}  // namespace ringkv::tools
