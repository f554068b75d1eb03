// What a reader makes of a file: one row after another, whatever the format.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/update.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::tools {

inline constexpr std::chrono::milliseconds kLoadTtlMax = std::chrono::hours(100 * 365 * 24);

struct LoadEntry {
  std::string key;
  std::vector<std::string> values;  // of a hash or set: one empty value; none: the key is to be removed
  ValueType type = ValueType::kString;
  std::vector<ValueEntry> entries = {};      // of a hash or set: at least one, in order of name
  std::vector<uint64_t> expires_at_ms = {};  // empty, or one for each value, where 0 means never
  // Beside expires_at_ms, only a put that replaces an import uses it, for a value that never expires.
  std::optional<std::chrono::milliseconds> ttl = {};
  bool skips_bucket_ttl = false;  // The row says that its key has no expiry.
  std::string bucket = {};        // The row names it, but the load doesn't go by it.
};

// Returns the bytes of the names and values of a hash or set.
inline uint64_t entries_bytes(const LoadEntry& entry) {
  uint64_t bytes = 0;
  for (const ValueEntry& one : entry.entries) bytes += one.name.size() + one.value.size();
  return bytes;
}

// These two read the text of a field or cell. A ttl without a unit is in seconds. An expiry time after the
// year 9999 becomes the end of that year.
Result<std::chrono::milliseconds> parse_row_ttl(const std::string& text);
Result<uint64_t> parse_row_expiry_time(std::string_view text);

// Checks the limits of keys, values and imports, so that a bad row is found without a cluster.
Status check_entry(const LoadEntry& entry);

// A ttl counts from `now_ms`.
WholeKey whole_key_of(const LoadEntry& entry, uint64_t now_ms);

struct LineRange {
  uint64_t first = 0;
  uint64_t last = 0;

  // "line 3", or "lines 3 to 5".
  std::string text() const;
};

// A row has an entry or a fault. Blank lines, headers and titles have neither.
struct FileRow {
  LineRange lines;
  std::string text = {};  // as it stood in the file, but in UTF-8 and without its line end
  std::optional<LoadEntry> entry = {};
  Status fault = {};

  // Appends to the text. Beyond `bytes_max`, it records a fault and drops the rest.
  void append(std::string_view bytes, size_t bytes_max);
};

// pandas and spreadsheets turn whole ids into such numbers.
inline constexpr const char* kFloatKeyRemark =
    "a key that is a floating-point number is stored as it is written, so 1.0 and 1 are different keys";

// Collects what a reader has skipped or ignored. A remark that is made for many rows is told once.
class Remarks {
 public:
  void add(const std::string& remark, const LineRange& lines);
  // The text follows the words "3 rows had".
  void add_counted(const std::string& remark, const LineRange& lines);

  // For example: "the field 'hash' is ignored (line 1, line 2, line 3 and 97 more)".
  std::vector<std::string> texts() const;

 private:
  struct Remark {
    std::string text;
    std::string places = {};
    uint64_t count = 0;
    bool is_counted = false;
  };

  std::vector<Remark> remarks_;
};

class RowReader {
 public:
  virtual ~RowReader() = default;

  // Returns nothing at the end. An error means that the rest of the file can't be read.
  virtual Result<std::optional<FileRow>> next() = 0;

  // How the file is read, such as "CSV with the delimiter ';'; line 1 is the header; …".
  virtual std::string description() const = 0;

  // True if neither the file nor the user has said which column is the key.
  virtual bool has_guessed_key() const { return false; }

  // The text that a file of rejected rows must begin with to be loaded like this one.
  virtual std::string heading() const { return ""; }

  const Remarks& remarks() const { return remarks_; }

 protected:
  Remarks remarks_;
};

}  // namespace ringkv::tools
