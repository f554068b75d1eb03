// libFuzzer: any bytes as a file for `kvctl load`. The first byte chooses the flags. Rows come in the order
// of their lines, and don't depend on the size of the pieces in which the bytes arrive.
#include <array>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/formats/open_rows.h"

namespace ringkv::tools {
namespace {

ReadOptions options_of(uint8_t choice) {
  ReadOptions options;
  if ((choice & 7) < 6) options.format = static_cast<FileFormat>(choice & 7);
  constexpr std::array kEncodings = {"utf-8", "utf-16", "shift_jis"};
  if ((choice >> 3 & 3) < 3) options.encoding = kEncodings[choice >> 3 & 3];
  if ((choice >> 5) == 4) options.header = false;
  if ((choice >> 5) == 5) options.key_field = "2";
  if ((choice >> 5) == 6) options.value_field = "v";
  options.whole_line = (choice >> 5) == 7;
  return options;
}

// Returns nothing if reading fails, because the rows before a damaged piece do depend on its size.
std::optional<std::vector<std::string>> rows_of(std::string_view bytes, const ReadOptions& options,
                                                size_t piece_bytes) {
  constexpr size_t kRowsMax = 10'000;  // gzip can hold a thousand rows in a byte
  Result<OpenedRows> opened = open_rows(std::make_unique<MemorySource>(bytes, piece_bytes), "", options);
  if (!opened.ok()) return std::nullopt;
  std::vector<std::string> rows;
  for (uint64_t line = 1; rows.size() < kRowsMax;) {
    const Result<std::optional<FileRow>> read = opened->reader->next();
    if (!read.ok()) return std::nullopt;
    const std::optional<FileRow>& row = *read;
    if (!row) break;
    if (row->lines.first < line || row->lines.last < row->lines.first) std::abort();
    line = row->lines.last;
    rows.push_back(row->lines.text() + row->text + row->fault.message());
    if (!row->entry) continue;
    if (!row->fault.ok() || row->entry->values.empty()) std::abort();
    rows.push_back(dump_line(whole_key_of(*row->entry, 0)) + check_entry(*row->entry).message());
  }
  rows.push_back(opened->reader->description() + opened->reader->heading());
  return rows;
}

}  // namespace
}  // namespace ringkv::tools

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace ringkv::tools;
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const auto at_once = rows_of(bytes, options_of(data[0]), kChunkBytes);
  const auto in_pieces = rows_of(bytes, options_of(data[0]), 3);
  if (at_once && in_pieces && *at_once != *in_pieces) std::abort();
  return 0;
}
