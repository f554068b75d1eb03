// Bytes that arrive piece by piece: from a file, from memory, or from a decoder that reads another source.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "ringkv/status.h"

namespace ringkv::tools {

inline constexpr size_t kChunkBytes = size_t{64} << 10;

class Source {
 public:
  virtual ~Source() = default;

  // Appends at least one byte, or none at the end. Bytes that come along with an error are good.
  virtual Status read(std::string& out) = 0;
};

// The bytes must outlive the source.
class MemorySource final : public Source {
 public:
  explicit MemorySource(std::string_view bytes, size_t chunk_bytes = kChunkBytes)
      : rest_(bytes), chunk_bytes_(chunk_bytes) {}

  Status read(std::string& out) override;

 private:
  std::string_view rest_;
  const size_t chunk_bytes_;
};

// From a pipe it returns what has arrived, without waiting for a full chunk.
class FileSource final : public Source {
 public:
  // "-" is standard input.
  static Result<std::unique_ptr<FileSource>> open(const std::string& path);

  explicit FileSource(int descriptor) : descriptor_(descriptor) {}
  ~FileSource() override;
  FileSource(const FileSource&) = delete;
  FileSource& operator=(const FileSource&) = delete;

  Status read(std::string& out) override;

  // read() calls `work` once before it waits long for a pipe. An error of `work` ends the read.
  void when_quiet(std::function<Status()> work) { when_quiet_ = std::move(work); }

  uint64_t size() const;  // 0 unless it is a regular file
  uint64_t bytes_read() const { return bytes_read_; }
  bool is_same_file(const std::string& path) const;

 private:
  bool is_quiet() const;

  const int descriptor_;
  std::function<Status()> when_quiet_;
  uint64_t bytes_read_ = 0;
};

}  // namespace ringkv::tools
