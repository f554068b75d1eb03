// The lines of a backup's files. They are those of `kvctl dump`, with two fields in front:
//
//   {"bucket":"carts","hash":"…","key_b64":"…","value_b64":"…","expires_at_ms":1800000000000}
//   {"bucket":"carts","gone":true,"key_b64":"…"}
//
// A line can have 96 MiB, and a chain has up to 31 files open at once. Lines are therefore written and read
// in pieces, which a JSON library can't do. The reader accepts only the exact form that the writer makes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "backup/format/line_head.h"
#include "backup/format/separators.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::backup {

// Whether the name is empty or one that a bucket can have.
bool is_bucket_name(std::string_view name);

class LineWriter {
 public:
  using Sink = std::function<Status(std::string_view)>;

  explicit LineWriter(Sink sink) : sink_(std::move(sink)) {}

  // These return the sink's first error.
  Status write(const LineHead& head, const WholeKey& whole);
  Status write_gone(const SortKey& position);
  Status flush();

 private:
  void add(std::string_view text);
  void add_base64(std::string_view bytes);
  void add_expiry(const std::vector<Sibling>& siblings);

  Sink sink_;
  std::string buffer_;
  Status status_;
};

class LineReader {
 public:
  // Fills a buffer, and returns 0 at the end.
  using Input = std::function<Result<size_t>(char* buffer, size_t bytes_max)>;

  explicit LineReader(Input input, Separators separators = {});

  // Skips what is left of the previous line. Returns nothing at the end. CORRUPTION names the line.
  Result<std::optional<LineHead>> next();
  // Reads the rest of the line, once. The key must not be gone.
  Result<WholeKey> read_value(std::string key);

  uint64_t lines() const { return lines_; }

 private:
  // After an error these do nothing, so that the callers need to check `status_` only at their end.
  bool has(size_t bytes);
  bool accept(std::string_view text);
  void expect(std::string_view text);
  std::string read_string(size_t bytes_max);
  std::string read_base64(size_t bytes_max);
  uint64_t read_number();
  void read_entries(WholeKey& whole);
  void read_expiry(std::vector<Sibling>& siblings);
  void skip_line();
  void fail(std::string_view fault);

  std::string_view unread() const { return std::string_view(buffer_).substr(begin_, end_ - begin_); }

  Input input_;
  Separators separators_;
  std::string buffer_;
  size_t begin_ = 0;
  size_t end_ = 0;
  bool is_inside_line_ = false;
  size_t line_memory_ = 0;  // what the decoded parts of this line take
  uint64_t lines_ = 0;
  Status status_;
};

}  // namespace ringkv::backup
