// The compressed files of a backup. Each is one zstd frame, or one gzip member in the formats 1 and 2.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "backup/format/file.h"
#include "base/security/sha256.h"
#include "util/gzip.h"
#include "util/zstd_stream.h"

namespace ringkv::backup {

class CompressedWriter {
 public:
  CompressedWriter(File file, uint32_t format);

  Status write(std::string_view bytes);
  // Ends the stream and syncs the file. Returns the file's SHA-256.
  Result<std::string> finish();
  uint64_t file_bytes() const { return file_bytes_; }

 private:
  Status write_compressed(std::string_view bytes);

  File file_;
  std::variant<ZstdCompressor, GzipCompressor> compressor_;
  Sha256 sha256_;
  uint64_t file_bytes_ = 0;
};

class CompressedReader {
 public:
  CompressedReader(File file, uint32_t format);

  // Returns 0 at the end. CORRUPTION if the stream is damaged or cut off, or if anything follows it.
  Result<size_t> read(char* buffer, size_t bytes_max);

 private:
  File file_;
  std::variant<ZstdDecompressor, GzipDecompressor> decompressor_;
  std::string buffer_;
  size_t filled_ = 0;  // bytes of the buffer that were read from the file
  size_t used_ = 0;    // of those
  bool has_ended_ = false;
};

}  // namespace ringkv::backup
