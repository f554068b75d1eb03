#include "client/backup/format/gzip_file.h"

#include <utility>

namespace ringkv::backup {
namespace {

constexpr size_t kGzipBufferBytes = size_t{64} << 10;

}  // namespace

GzipWriter::GzipWriter(File file) : file_(std::move(file)) {}

Status GzipWriter::write(std::string_view bytes) {
  return compressor_.write(bytes, [this](std::string_view made) { return write_compressed(made); });
}

Result<std::string> GzipWriter::finish() {
  Status status = compressor_.finish([this](std::string_view made) { return write_compressed(made); });
  if (status.ok()) status = file_.sync();
  if (!status.ok()) return status;
  return sha256_.finish();
}

Status GzipWriter::write_compressed(std::string_view bytes) {
  sha256_.add(bytes);
  file_bytes_ += bytes.size();
  return file_.write(bytes);
}

GzipReader::GzipReader(File file) : file_(std::move(file)), buffer_(kGzipBufferBytes, '\0') {}

Result<size_t> GzipReader::read(char* buffer, size_t bytes_max) {
  while (true) {
    if (used_ == filled_) {
      const Result<size_t> bytes = file_.read(buffer_.data(), buffer_.size());
      if (!bytes.ok()) return bytes.status();
      if (*bytes == 0) return has_ended_ ? Result<size_t>(0) : corruption("it is cut off");
      filled_ = *bytes;
      used_ = 0;
    }
    if (has_ended_) return corruption("it has bytes after the end of its gzip stream");
    const auto progress =
        decompressor_.decompress({buffer_.data() + used_, filled_ - used_}, {buffer, bytes_max});
    if (progress.status().code() == StatusCode::kCorruption) return corruption("its gzip stream is damaged");
    if (!progress.ok()) return progress.status();
    used_ += progress->input_bytes;
    has_ended_ = progress->member_ended;
    if (progress->output_bytes > 0) return progress->output_bytes;
  }
}

}  // namespace ringkv::backup
