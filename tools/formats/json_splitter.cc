#include "tools/formats/json_splitter.h"

#include <algorithm>
#include <string>
#include <utility>

#include "ringkv/text.h"
#include "tools/formats/encoding.h"
#include "tools/formats/json_object.h"

namespace ringkv::tools {
namespace {

constexpr size_t kOpeningBytesMax = 1024;

bool is_json_blank(int byte) { return byte == ' ' || byte == '\t'; }

// Where a scan stands within one value.
struct Nesting {
  uint64_t depth = 0;
  uint64_t lists = 0;  // One bit for each open bracket, the innermost lowest. It is set for '['.
  bool in_string = false;
  bool after_backslash = false;
  char previous = 0;  // the latest byte outside strings that is not blank

  bool may_begin_object() const {
    return previous == ':' || previous == '[' || (previous == ',' && (lists & 1) != 0);
  }

  // Returns true if the byte closes the outermost bracket.
  bool follow(char byte) {
    if (in_string) {
      in_string = after_backslash || byte != '"';
      after_backslash = !after_backslash && byte == '\\';
      return false;
    }
    previous = byte;
    in_string = byte == '"';
    if (byte == '{' || byte == '[') {
      ++depth;
      lists = lists << 1 | (byte == '[' ? 1 : 0);
    }
    if ((byte != '}' && byte != ']') || depth == 0) return false;
    lists >>= 1;
    return --depth == 0;
  }
};

}  // namespace

size_t etcd_opening_length(std::string_view text) {
  text = text.substr(0, kOpeningBytesMax);
  const size_t bracket = text.find('[');
  if (bracket == std::string_view::npos) return 0;
  const std::string emptied = std::string(text.substr(0, bracket)) + "[]}";
  Result<JsonObject> opening = JsonObject::parse(emptied);
  if (!opening.ok() || opening->fields().back().name != "kvs") return 0;
  for (const JsonField& field : opening->fields()) {
    if (field.name != "kvs" && field.name != "header" && field.name != "count" && field.name != "more")
      return 0;
  }
  return bracket + 1;
}

std::optional<FileRow> JsonSplitter::next() {
  for (int byte = in_.next(); byte != ByteStream::kEnd; byte = in_.next()) {
    const uint64_t line = in_.line();
    if (is_line_end(byte)) {
      in_.skip_line_end();
      if (std::exchange(last_line_, line) < line) return FileRow{{line, line}};
    } else if (is_json_blank(byte) || (byte == ',' && (place_ != Place::kOutside || line == last_line_))) {
      in_.take();
    } else if (byte == ']' && place_ != Place::kOutside) {
      if (std::optional<FileRow> fault = close_array()) return fault;
    } else if (!skip_opening(byte)) {
      return take_row();
    }
  }
  return place_ == Place::kOutside ? std::nullopt : std::optional(cut_off());
}

// Skips the start of an array or of an etcd export, or the byte order mark of a file that was appended.
bool JsonSplitter::skip_opening(int byte) {
  if (place_ != Place::kOutside) return false;
  size_t length = 0;
  if (byte == static_cast<uint8_t>(kUtf8Mark[0]) && in_.peek(kUtf8Mark.size()) == kUtf8Mark) {
    in_.skip(kUtf8Mark.size());
    return true;
  }
  if (byte == '{' && is_etcd_) length = etcd_opening_length(in_.peek(kOpeningBytesMax));
  if (byte == '[') {
    // Another line that begins with a bracket, such as "[INFO] done", is only a bad row.
    const std::string_view rest = without_blanks(in_.peek(kOpeningBytesMax).substr(1));
    if (rest.empty() || rest.front() == '{' || rest.front() == ']') length = 1;
  }
  if (length == 0) return false;
  place_ = byte == '[' ? Place::kArray : Place::kEtcdList;
  array_line_ = in_.line();
  in_.skip(length);
  return true;
}

std::optional<FileRow> JsonSplitter::close_array() {
  in_.take();
  if (std::exchange(place_, Place::kOutside) == Place::kArray) return std::nullopt;
  std::string rest = R"({"kvs":[])";
  Nesting nesting{.depth = 1};
  while (nesting.depth > 0 && rest.size() < kOpeningBytesMax && in_.next() != ByteStream::kEnd) {
    rest += in_.take();
    nesting.follow(rest.back());
  }
  Result<JsonObject> closing = JsonObject::parse(rest);
  if (!closing.ok()) return cut_off();
  const JsonField* more = closing->find({"more"});
  if (more == nullptr || more->json != "true") return std::nullopt;
  last_line_ = in_.line();
  return FileRow{
      .lines = {last_line_, last_line_},
      .fault = invalid_argument("etcd had more keys than this export holds; export without --limit")};
}

FileRow JsonSplitter::cut_off() {
  place_ = Place::kOutside;
  last_line_ = std::max(last_line_, in_.line() - (in_.column() == 0 ? 1 : 0));
  return {.lines = {last_line_, last_line_},
          .fault = invalid_argument("the JSON that begins in line " + std::to_string(array_line_) +
                                    " is not closed, so the file may be cut off")};
}

FileRow JsonSplitter::take_row() {
  FileRow row{{in_.line(), in_.line()}};
  if (place_ != Place::kOutside) {
    take_value(row);
  } else if (in_.next() != '{') {
    take_rest_of_line(row);
  } else {
    take_value(row);
    // Text behind the object spoils it, because the object may have ended too early.
    while (is_json_blank(in_.next())) in_.take();
    const std::string_view behind = in_.next() == ',' ? without_blanks(in_.peek(3).substr(1)) : in_.peek(1);
    if (in_.line() == row.lines.last && !behind.starts_with('{') && !(in_.next() == ',' && behind.empty()))
      take_rest_of_line(row);
  }
  row.text.resize(row.text.find_last_not_of(" \t\r\n") + 1);
  last_line_ = row.lines.last;
  return row;
}

void JsonSplitter::take_value(FileRow& row) {
  const uint64_t indent = in_.column();
  Nesting nesting;
  bool is_pretty = false;  // The first line has nothing after its brace.
  for (int byte = in_.next(); byte != ByteStream::kEnd; byte = in_.next()) {
    bool is_closed = false;
    if (is_line_end(byte)) {
      if (in_.line() == row.lines.first) is_pretty = nesting.depth == 1 && nesting.previous == '{';
      if (nesting.depth == 0 || (nesting.in_string && !is_pretty)) return;
      nesting.in_string = nesting.after_backslash = false;
    } else if (nesting.in_string || !is_json_blank(byte)) {
      const bool begins_line = in_.line() > row.lines.last;
      if (byte == '{' && begins_line &&
          (!nesting.may_begin_object() || (!is_pretty && in_.column() <= indent)))
        return;
      if (nesting.depth == 0 && !nesting.in_string && (byte == ',' || byte == ']')) return;
      row.lines.last = in_.line();
      is_closed = nesting.follow(static_cast<char>(byte));
    }
    const char taken = in_.take();
    row.append({&taken, 1}, kJsonRowBytesMax);
    if (is_closed) return;
    if (nesting.in_string && !nesting.after_backslash) row.append(in_.take_ordinary('"'), kJsonRowBytesMax);
  }
}

void JsonSplitter::take_rest_of_line(FileRow& row) {
  for (int byte = in_.next(); byte != ByteStream::kEnd && !is_line_end(byte); byte = in_.next()) {
    const char taken = in_.take();
    row.append({&taken, 1}, kJsonRowBytesMax);
    row.append(in_.take_ordinary('"'), kJsonRowBytesMax);
  }
}

}  // namespace ringkv::tools
