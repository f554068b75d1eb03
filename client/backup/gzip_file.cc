#include "client/backup/gzip_file.h"

#include <zlib.h>

#include <utility>

#include "base/check.h"

namespace ringkv::backup {
namespace {

constexpr size_t kGzipBufferBytes = size_t{64} << 10;
constexpr int kGzipWindowBits = MAX_WBITS + 16;  // zlib's way to ask for a gzip header
constexpr int kGzipMemoryLevel = 8;

template <int (*kEnd)(z_stream*)>
void end_stream(z_stream* stream) {
  kEnd(stream);
  delete stream;
}

}  // namespace

// The fastest level leaves the most CPU time to a node on the same machine.
GzipWriter::GzipWriter(File file)
    : file_(std::move(file)),
      stream_(new z_stream(), end_stream<deflateEnd>),
      buffer_(kGzipBufferBytes, '\0') {
  CHECK(deflateInit2(stream_.get(), Z_BEST_SPEED, Z_DEFLATED, kGzipWindowBits, kGzipMemoryLevel,
                     Z_DEFAULT_STRATEGY) == Z_OK);
}

Status GzipWriter::write(std::string_view bytes) { return compress(bytes, Z_NO_FLUSH); }

Result<std::string> GzipWriter::finish() {
  if (Status status = compress({}, Z_FINISH); !status.ok()) return status;
  if (Status status = file_.sync(); !status.ok()) return status;
  return sha256_.finish();
}

Status GzipWriter::compress(std::string_view bytes, int flush) {
  stream_->next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream_->avail_in = static_cast<uInt>(bytes.size());
  do {
    stream_->next_out = reinterpret_cast<Bytef*>(buffer_.data());
    stream_->avail_out = static_cast<uInt>(buffer_.size());
    CHECK(deflate(stream_.get(), flush) != Z_STREAM_ERROR);
    const std::string_view made(buffer_.data(), buffer_.size() - stream_->avail_out);
    sha256_.add(made);
    file_bytes_ += made.size();
    if (Status status = file_.write(made); !status.ok()) return status;
  } while (stream_->avail_out == 0);
  return {};
}

GzipReader::GzipReader(File file)
    : file_(std::move(file)),
      stream_(new z_stream(), end_stream<inflateEnd>),
      buffer_(kGzipBufferBytes, '\0') {
  CHECK(inflateInit2(stream_.get(), kGzipWindowBits) == Z_OK);
}

Result<size_t> GzipReader::read(char* buffer, size_t bytes_max) {
  stream_->next_out = reinterpret_cast<Bytef*>(buffer);
  stream_->avail_out = static_cast<uInt>(bytes_max);
  while (stream_->avail_out == bytes_max) {
    if (stream_->avail_in == 0) {
      const Result<size_t> bytes = file_.read(buffer_.data(), buffer_.size());
      if (!bytes.ok()) return bytes.status();
      if (*bytes == 0) return has_ended_ ? Result<size_t>(0) : corruption("it is cut off");
      stream_->next_in = reinterpret_cast<Bytef*>(buffer_.data());
      stream_->avail_in = static_cast<uInt>(*bytes);
    }
    if (has_ended_) return corruption("it has bytes after the end of its gzip stream");
    const int outcome = inflate(stream_.get(), Z_NO_FLUSH);
    if (outcome == Z_MEM_ERROR) return unavailable("there isn't enough memory to decompress a file");
    if (outcome != Z_OK && outcome != Z_STREAM_END) return corruption("its gzip stream is damaged");
    has_ended_ = outcome == Z_STREAM_END;
  }
  return bytes_max - stream_->avail_out;
}

}  // namespace ringkv::backup
