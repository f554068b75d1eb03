// Compresses and decompresses zstd frames (RFC 8878). The calls are those of util/gzip.h.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "util/gzip.h"

struct ZSTD_CCtx_s;
struct ZSTD_DCtx_s;

namespace ringkv {

// Makes one frame, at the fastest ordinary level. Its window is small, so that many can be read at once.
class ZstdCompressor {
 public:
  using Output = GzipCompressor::Output;

  ZstdCompressor();

  Status write(std::string_view bytes, const Output& output) { return compress(bytes, false, output); }
  // Ends the frame. Nothing may be written afterwards.
  Status finish(const Output& output) { return compress({}, true, output); }

 private:
  Status compress(std::string_view bytes, bool ends_frame, const Output& output);

  std::unique_ptr<ZSTD_CCtx_s, size_t (*)(ZSTD_CCtx_s*)> context_;
  std::string buffer_;
};

// A frame whose window is larger than 8 MiB counts as damaged.
class ZstdDecompressor {
 public:
  using Progress = GzipDecompressor::Progress;

  ZstdDecompressor();

  Result<Progress> decompress(std::string_view input, std::span<char> output);

 private:
  std::unique_ptr<ZSTD_DCtx_s, size_t (*)(ZSTD_DCtx_s*)> context_;
};

}  // namespace ringkv
