// Reads the commands of Redis clients from a byte stream: arrays of bulk strings, and inline commands.
//
// It accepts what Redis 7.0 accepts, and refuses with the same texts. Each byte is looked at once, however
// the stream is cut, and memory is allocated only for bytes that have arrived.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"

namespace ringkv {

inline constexpr size_t kRespArgumentsMax = 65'536;
inline constexpr size_t kRespCommandBytesMax = size_t{64} << 20;  // the arguments together
inline constexpr size_t kRespLineBytesMax = size_t{64} << 10;     // an inline command, or a length
inline constexpr size_t kRespUnauthenticatedArgumentsMax = 10;
inline constexpr size_t kRespUnauthenticatedBytesMax = size_t{4} << 10;

// The name of a command, and then its arguments.
using RespArguments = std::vector<std::string>;

class RespParser {
 public:
  // Returns how many bytes it has used: all of them, unless a command has ended before. Empty commands are
  // skipped. An error is INVALID_ARGUMENT and begins with "Protocol error: "; the stream is useless after it.
  Result<size_t> read(std::string_view bytes, bool authenticated = true);

  // While it has one, read() uses no bytes.
  bool has_command() const { return stage_ == Stage::kDone; }
  // Returns the command, which is never empty, and begins the next one.
  RespArguments take();

  // The memory that the unfinished command holds.
  size_t held_bytes() const {
    return line_.size() + arrived_bytes_ + arguments_.size() * sizeof(std::string);
  }

 private:
  enum class Stage : uint8_t { kIdle, kInline, kCount, kLength, kBulk, kDone };

  // Each of these removes the bytes that it has used from `rest`.
  Status read_line(std::string_view& rest, bool authenticated);
  void read_bulk(std::string_view& rest);

  Status on_inline(std::string_view line);
  Status on_count(std::string_view line, bool authenticated);
  Status on_length(std::string_view line, bool authenticated);

  Stage stage_ = Stage::kIdle;
  std::string line_;  // the beginning of a line that was cut
  RespArguments arguments_;
  size_t arguments_left_ = 0;
  size_t bulk_bytes_left_ = 0;  // including the two that end it
  size_t arrived_bytes_ = 0;    // of the arguments
};

// Reads a decimal integer as Redis does: without a plus sign, leading zeros or spaces.
std::optional<int64_t> resp_integer_from(std::string_view text);

}  // namespace ringkv
