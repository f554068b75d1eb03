// The compressed files of a backup. Each is one gzip member.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "client/backup/file.h"
#include "client/backup/sha256.h"

struct z_stream_s;

namespace ringkv::backup {

class GzipWriter {
 public:
  explicit GzipWriter(File file);

  Status write(std::string_view bytes);
  // Ends the stream and syncs the file. Returns the file's SHA-256.
  Result<std::string> finish();
  uint64_t file_bytes() const { return file_bytes_; }

 private:
  Status compress(std::string_view bytes, int flush);

  File file_;
  std::unique_ptr<z_stream_s, void (*)(z_stream_s*)> stream_;
  std::string buffer_;
  Sha256 sha256_;
  uint64_t file_bytes_ = 0;
};

class GzipReader {
 public:
  explicit GzipReader(File file);

  // Returns 0 at the end. CORRUPTION if the stream is damaged or cut off, or if anything follows it.
  Result<size_t> read(char* buffer, size_t bytes_max);

 private:
  File file_;
  std::unique_ptr<z_stream_s, void (*)(z_stream_s*)> stream_;
  std::string buffer_;
  bool has_ended_ = false;
};

}  // namespace ringkv::backup
