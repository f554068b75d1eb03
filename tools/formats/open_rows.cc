#include "tools/formats/open_rows.h"

#include <algorithm>
#include <array>
#include <utility>

#include "ringkv/text.h"
#include "tools/formats/byte_stream.h"
#include "tools/formats/encoding.h"
#include "tools/formats/gzip.h"
#include "tools/formats/json_object.h"
#include "tools/formats/json_reader.h"
#include "tools/formats/table_reader.h"

namespace ringkv::tools {
namespace {

constexpr size_t kHeadBytes = size_t{64} << 10;

// Stops after a first line that is a whole JSON object, because a pipe may take long to bring more.
std::string head_of(ByteStream& in) {
  if (in.peek(1) == "{") {
    for (size_t length = 2; length <= kHeadBytes; ++length) {
      const std::string_view start = in.peek(length);
      if (start.size() < length) break;
      if (start.back() != '\n') continue;
      if (JsonObject::parse(start).ok()) return std::string(start);
      break;
    }
  }
  return std::string(in.peek(kHeadBytes));
}

bool begins_like_json(std::string_view text) {
  text = without_blanks(text);
  if (text.starts_with('[')) {
    text = without_blanks(text.substr(1));
    if (text.empty() || text.starts_with(']')) return true;
  }
  if (!text.starts_with('{')) return false;
  // In a quoted cell of a table, the quotes of JSON are doubled.
  text = without_blanks(text.substr(1));
  return text.empty() || text.starts_with('}') || (text.starts_with('"') && !text.starts_with("\"\""));
}

// The first lines of JSON lines may be bad rows.
bool has_json_line(std::string_view head, std::string_view containing) {
  while (!head.empty()) {
    const std::string_view line = head.substr(0, head.find_first_of("\r\n"));
    if (line.contains(containing) && begins_like_json(line)) return true;
    head.remove_prefix(std::min(line.size() + 1, head.size()));
  }
  return false;
}

// Says what the file is and what to do with it, if it is of a kind that kvctl can't read.
std::optional<std::string> foreign_kind(std::string_view head, const ReadOptions& options) {
  using namespace std::string_view_literals;
  constexpr const char* kRdb =
      "a Redis snapshot (RDB); open it in a spare Redis or Valkey with `redis-server --bind 127.0.0.1 --port "
      "6390 --save '' --dir FOLDER --dbfilename NAME`, and run `kvctl load redis://127.0.0.1:6390`";
  constexpr std::array<std::pair<std::string_view, const char*>, 13> kMagics = {{
      {"PK\x03\x04", "a zip archive or a spreadsheet (.xlsx, .ods); unpack it, or save the sheet as CSV"},
      {"\xd0\xcf\x11\xe0", "an Excel workbook (.xls); save the sheet as CSV"},
      {"\x28\xb5\x2f\xfd", "compressed with zstd; use `zstd -dc FILE | kvctl load -`"},
      {"\xfd\x37zXZ", "compressed with xz; use `xz -dc FILE | kvctl load -`"},
      {"BZh91AY", "compressed with bzip2; use `bzip2 -dc FILE | kvctl load -`"},
      {"\x04\x22\x4d\x18", "compressed with lz4; use `lz4 -dc FILE | kvctl load -`"},
      {kGzipMagic, "compressed with gzip twice; use `gzip -dc FILE | kvctl load -`"},
      {"7z\xbc\xaf", "a 7-Zip archive; unpack it"},
      {"SQLite format 3\0"sv, "an SQLite database; export a table as CSV"},
      {"REDIS00", kRdb},
      {"VALKEY0", kRdb},
      {"PAR1\x15", "a Parquet file; export it as CSV or JSON lines"},
      {"%PDF-", "a PDF document; kvctl reads JSON, CSV and TSV"},
  }};
  for (const auto& [magic, kind] : kMagics) {
    if (head.starts_with(magic)) return kind;
  }
  constexpr size_t kTarMagicAt = 257;
  if (head.size() > kTarMagicAt && head[kTarMagicAt - 1] == '\0' &&
      head.substr(kTarMagicAt).starts_with("ustar"))
    return "a tar archive; unpack it";
  if (begins_like_json(head) || has_json_line(head, "\"key_b64\"")) return std::nullopt;
  const std::string start = lower_case(without_blanks(head).substr(0, 16));
  if (start.starts_with("<?xml") || start.starts_with("<!doctype") || start.starts_with("<html"))
    return "XML or HTML; kvctl reads JSON, CSV and TSV";
  const bool is_utf8 = head.size() - utf8_length(head) < 4;  // The head may end within a character.
  // UTF-16 without a mark can be valid UTF-8, with a zero byte beside each letter.
  const bool may_be_utf16 = !options.encoding && head.contains('\0');
  if (is_utf8 && options.format && !may_be_utf16) return std::nullopt;
  const auto controls = static_cast<size_t>(std::count_if(head.begin(), head.end(), [](unsigned char byte) {
    return byte < ' ' && byte != '\t' && !is_line_end(byte);
  }));
  const bool begins_like_utf16 = may_be_utf16 && head.find('\0') < 2;
  if (!begins_like_utf16 && controls <= head.size() / (is_utf8 ? 3 : 20)) return std::nullopt;
  return "binary data; kvctl reads JSON, CSV and TSV, and UTF-16 without a byte order mark needs --encoding "
         "utf-16le or utf-16be";
}

bool is_json_file(std::string_view head, std::optional<FileFormat> named, const ReadOptions& options) {
  if (options.format) return !is_table(*options.format);
  // Earlier releases wrote and read JSON lines under any name.
  if (has_json_line(head, "\"key_b64\"")) return true;
  if (options.delimiter) return false;
  if (named && is_table(*named)) return begins_like_json(head);
  const std::string_view text = without_blanks(head);
  return named || text.empty() || text.starts_with('{') || text.starts_with("[\n") ||
         text.starts_with("[\r") || has_json_line(head, "\":");
}

}  // namespace

Result<OpenedRows> open_rows(std::unique_ptr<Source> source, std::string_view name,
                             const ReadOptions& options) {
  auto bytes = std::make_unique<ByteStream>(std::move(source));
  const bool is_gzip = bytes->peek(kGzipMagic.size()) == kGzipMagic;
  if (is_gzip) bytes = std::make_unique<ByteStream>(gunzipped(std::move(bytes)));
  Result<DecodedText> text = decode_text(std::move(bytes), options.encoding);
  if (!text.ok()) return text.status();
  ByteStream& in = *text->stream;
  if (in.next() == ByteStream::kEnd && !in.failure().ok()) return in.failure();
  const std::string head = head_of(in);
  if (const std::optional<std::string> kind = foreign_kind(head, options))
    return invalid_argument("it seems to be " + *kind);
  const std::optional<FileFormat> named = options.format ? options.format : format_by_extension(name);
  Result<std::unique_ptr<RowReader>> reader =
      is_json_file(head, named, options)
          ? open_json(std::move(text->stream), head, options)
          : open_table(std::move(text->stream), {head, head.size() == kHeadBytes}, named, options);
  if (!reader.ok()) return reader.status();
  return OpenedRows{*std::move(reader), text->encoding + (is_gzip ? ", gzip" : "")};
}

}  // namespace ringkv::tools
