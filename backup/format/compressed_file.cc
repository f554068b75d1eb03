#include "backup/format/compressed_file.h"

#include <utility>

#include "backup/format/manifest.h"

namespace ringkv::backup {
namespace {

constexpr size_t kCompressedBufferBytes = size_t{64} << 10;

}  // namespace

// The fastest level leaves the most CPU time to a node on the same machine.
CompressedWriter::CompressedWriter(File file, uint32_t format) : file_(std::move(file)) {
  if (format < kThirdFormat) compressor_.emplace<GzipCompressor>(GzipCompressor::Level::kFastest);
}

Status CompressedWriter::write(std::string_view bytes) {
  const auto output = [this](std::string_view made) { return write_compressed(made); };
  return std::visit([&](auto& compressor) { return compressor.write(bytes, output); }, compressor_);
}

Result<std::string> CompressedWriter::finish() {
  const auto output = [this](std::string_view made) { return write_compressed(made); };
  Status status = std::visit([&](auto& compressor) { return compressor.finish(output); }, compressor_);
  if (status.ok()) status = file_.sync();
  if (!status.ok()) return status;
  return sha256_.finish();
}

Status CompressedWriter::write_compressed(std::string_view bytes) {
  sha256_.add(bytes);
  file_bytes_ += bytes.size();
  return file_.write(bytes);
}

CompressedReader::CompressedReader(File file, uint32_t format)
    : file_(std::move(file)), buffer_(kCompressedBufferBytes, '\0') {
  if (format < kThirdFormat) decompressor_.emplace<GzipDecompressor>();
}

// Neither library takes the last byte of its stream before it has given out all that the stream holds.
Result<size_t> CompressedReader::read(char* buffer, size_t bytes_max) {
  while (true) {
    if (used_ == filled_) {
      const Result<size_t> bytes = file_.read(buffer_.data(), buffer_.size());
      if (!bytes.ok()) return bytes.status();
      if (*bytes == 0) return has_ended_ ? Result<size_t>(0) : corruption("it is cut off");
      filled_ = *bytes;
      used_ = 0;
    }
    if (has_ended_) return corruption("it has bytes after the end of its compressed stream");
    const std::string_view input(buffer_.data() + used_, filled_ - used_);
    const auto progress =
        std::visit([&](auto& decompressor) { return decompressor.decompress(input, {buffer, bytes_max}); },
                   decompressor_);
    if (progress.status().code() == StatusCode::kCorruption)
      return corruption("its compressed stream is damaged");
    if (!progress.ok()) return progress.status();
    used_ += progress->input_bytes;
    has_ended_ = progress->member_ended;
    if (progress->output_bytes > 0) return progress->output_bytes;
  }
}

}  // namespace ringkv::backup
