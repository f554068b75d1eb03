// A source with a buffer, so that a reader can look ahead. It counts lines, which end with LF, CRLF or CR.
//
// A failure of the source looks like the end of the stream, after all the bytes that came before it.
// failure() tells the two apart.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "ringkv/status.h"
#include "tools/formats/source.h"

namespace ringkv::tools {

inline bool is_line_end(int byte) { return byte == '\n' || byte == '\r'; }

class ByteStream final : public Source {
 public:
  static constexpr int kEnd = -1;

  explicit ByteStream(std::unique_ptr<Source> source) : source_(std::move(source)) {}
  // The bytes must outlive the stream.
  explicit ByteStream(std::string_view bytes) : source_(std::make_unique<MemorySource>(bytes)) {}

  // Returns the next `count` bytes, or fewer at the end. The view lasts until the next call that looks ahead.
  std::string_view peek(size_t count);

  // Returns the next byte without taking it.
  int next() {
    if (taken_ == buffer_.size() && peek(1).empty()) {
      met_end_ = true;
      return kEnd;
    }
    return static_cast<unsigned char>(buffer_[taken_]);
  }

  // These two take only bytes that next() or peek() has shown.
  char take();
  void skip(size_t count);

  // Takes the line end that next() has shown, both bytes of a CRLF.
  void skip_line_end();

  // Takes buffered bytes up to the next line end, quote, backslash or `stop`. There may be none.
  std::string_view take_ordinary(char stop);

  uint64_t line() const { return line_; }      // of the next byte, from 1
  uint64_t column() const { return column_; }  // from 0

  // Not ok once next() has run into a failure of the source.
  Status failure() const { return met_end_ ? failure_ : Status(); }

  // Hands on all that has not been taken.
  Status read(std::string& out) override;

 private:
  const std::unique_ptr<Source> source_;
  std::string buffer_;
  size_t taken_ = 0;
  bool drained_ = false;
  bool met_end_ = false;
  Status failure_;

  uint64_t line_ = 1;
  uint64_t column_ = 0;
  bool after_carriage_return_ = false;
};

}  // namespace ringkv::tools
