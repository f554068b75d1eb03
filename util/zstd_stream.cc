#include "util/zstd_stream.h"

#include <zstd.h>
#include <zstd_errors.h>

namespace ringkv {
namespace {

constexpr int kZstdLevel = 1;
constexpr int kZstdWindowBits = 16;
constexpr int kZstdWindowBitsMax = 23;
constexpr size_t kZstdBufferBytes = size_t{64} << 10;

Status zstd_out_of_memory() { return unavailable("there is not enough memory for zstd"); }

}  // namespace

ZstdCompressor::ZstdCompressor()
    : context_(ZSTD_createCCtx(), ZSTD_freeCCtx), buffer_(kZstdBufferBytes, '\0') {
  if (!context_) return;
  // These calls fail only for values that are out of range.
  ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_compressionLevel, kZstdLevel);
  ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_windowLog, kZstdWindowBits);
  ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1);
}

Status ZstdCompressor::compress(std::string_view bytes, bool ends_frame, const Output& output) {
  if (!context_) return zstd_out_of_memory();
  ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
  for (bool is_done = false; !is_done;) {
    ZSTD_outBuffer out{buffer_.data(), buffer_.size(), 0};
    const size_t left =
        ZSTD_compressStream2(context_.get(), &out, &in, ends_frame ? ZSTD_e_end : ZSTD_e_continue);
    if (ZSTD_isError(left) != 0)
      return unavailable(std::string("zstd has failed: ") + ZSTD_getErrorName(left));
    if (Status status = out.pos == 0 ? Status() : output({buffer_.data(), out.pos}); !status.ok())
      return status;
    is_done = ends_frame ? left == 0 : in.pos == in.size;
  }
  return {};
}

ZstdDecompressor::ZstdDecompressor() : context_(ZSTD_createDCtx(), ZSTD_freeDCtx) {
  if (context_) ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, kZstdWindowBitsMax);
}

Result<ZstdDecompressor::Progress> ZstdDecompressor::decompress(std::string_view input,
                                                                std::span<char> output) {
  if (!context_) return zstd_out_of_memory();
  ZSTD_inBuffer in{input.data(), input.size(), 0};
  ZSTD_outBuffer out{output.data(), output.size(), 0};
  const size_t left = ZSTD_decompressStream(context_.get(), &out, &in);
  if (ZSTD_getErrorCode(left) == ZSTD_error_memory_allocation) return zstd_out_of_memory();
  if (ZSTD_isError(left) != 0) return corruption(ZSTD_getErrorName(left));
  return Progress{in.pos, out.pos, left == 0};
}

}  // namespace ringkv
