// What a user can say about a file that kvctl reads or writes, and what the file's name says.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"

namespace ringkv::tools {

// To a reader, kJsonLines and kJsonArray are the same.
enum class FileFormat : uint8_t { kJsonLines, kJsonArray, kConsul, kEtcd, kCsv, kTsv };

inline bool is_table(FileFormat format) { return format == FileFormat::kCsv || format == FileFormat::kTsv; }

// The reader works out whatever is not set.
struct ReadOptions {
  std::optional<FileFormat> format = {};
  std::optional<std::string> encoding = {};
  std::string key_field = {};  // a JSON field, or a column by name or by number from 1
  std::string value_field = {};
  bool whole_line = false;
  std::optional<bool> header = {};
  std::optional<char> delimiter = {};
  std::vector<std::string> ignored_fields = {};

  friend bool operator==(const ReadOptions&, const ReadOptions&) = default;
};

struct WriteOptions {
  FileFormat format = FileFormat::kJsonLines;
  bool plain = false;        // JSON has keys and values as text where they are UTF-8.
  bool raw_cells = false;    // Cells that look like formulas get no apostrophe.
  bool drop_expiry = false;  // A format without expiry times takes keys that have one.
};

Result<FileFormat> parse_file_format(std::string_view word);
Result<char> parse_delimiter(std::string_view word);

bool has_gzip_extension(std::string_view path);

// Looks at the extension before any ".gz".
std::optional<FileFormat> format_by_extension(std::string_view path);

// Refuses a name that promises a format which kvctl can't write, such as "x.xlsx".
Status check_output_name(std::string_view path);

}  // namespace ringkv::tools
