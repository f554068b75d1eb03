// Compresses and decompresses gzip streams (RFC 1952). The callers do the reading and writing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "ringkv/status.h"

struct z_stream_s;

namespace ringkv {

// Makes one gzip member.
class GzipCompressor {
 public:
  enum class Level : uint8_t { kFastest, kDefault };
  // Takes the next compressed bytes. Its failure is returned by the call that made them.
  using Output = std::function<Status(std::string_view)>;

  explicit GzipCompressor(Level level);

  Status write(std::string_view bytes, const Output& output);
  // Ends the member. Nothing may be written afterwards.
  Status finish(const Output& output);

 private:
  Status compress(std::string_view bytes, int flush, const Output& output);

  std::unique_ptr<z_stream_s, void (*)(z_stream_s*)> stream_;
  std::string buffer_;
};

// Reads gzip members, one after another.
class GzipDecompressor {
 public:
  struct Progress {
    size_t input_bytes = 0;
    size_t output_bytes = 0;
    bool member_ended = false;  // The next call begins a new member.
  };

  GzipDecompressor();

  // Goes on until the input is used up, the output is full, or a member ends. After a full output there may
  // be more, even without new input. CORRUPTION has zlib's words for the damage. UNAVAILABLE: memory ran out.
  Result<Progress> decompress(std::string_view input, std::span<char> output);

 private:
  std::unique_ptr<z_stream_s, void (*)(z_stream_s*)> stream_;
};

}  // namespace ringkv
