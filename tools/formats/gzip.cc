#include "tools/formats/gzip.h"

#include <zlib.h>

#include <algorithm>
#include <new>
#include <string>
#include <utility>

namespace ringkv::tools {
namespace {

constexpr int kGzipWindowBits = 16 + MAX_WBITS;  // The 16 selects the gzip wrapper.

Bytef* zlib_bytes(std::string& bytes, size_t offset) {
  return reinterpret_cast<Bytef*>(bytes.data() + offset);
}

class GzipSource final : public Source {
 public:
  explicit GzipSource(std::unique_ptr<Source> compressed) : compressed_(std::move(compressed)) {
    if (inflateInit2(&stream_, kGzipWindowBits) != Z_OK) throw std::bad_alloc();
  }
  ~GzipSource() override { inflateEnd(&stream_); }
  GzipSource(const GzipSource&) = delete;
  GzipSource& operator=(const GzipSource&) = delete;

  Status read(std::string& out) override {
    const size_t kept = out.size();
    while (out.size() == kept) {
      if (used_ == input_.size() && !has_more_output_) {
        input_.clear();
        used_ = 0;
        if (Status status = compressed_->read(input_); !status.ok()) return status;
        if (input_.empty()) return in_member_ ? invalid_argument("its gzip data is cut off") : Status();
      }
      // Tapes and some archivers pad the last member with zeros.
      if (!in_member_) used_ = std::min(input_.find_first_not_of('\0', used_), input_.size());
      if (!in_member_ && used_ == input_.size()) continue;
      if (Status status = inflate_into(out); !status.ok()) return status;
    }
    return {};
  }

 private:
  Status inflate_into(std::string& out) {
    const size_t kept = out.size();
    out.resize(kept + kChunkBytes);
    stream_.next_in = zlib_bytes(input_, used_);
    stream_.avail_in = static_cast<uInt>(input_.size() - used_);
    stream_.next_out = zlib_bytes(out, kept);
    stream_.avail_out = kChunkBytes;
    const int result = inflate(&stream_, Z_NO_FLUSH);
    used_ = input_.size() - stream_.avail_in;
    in_member_ = result != Z_STREAM_END;
    has_more_output_ = in_member_ && stream_.avail_out == 0;
    if (result != Z_OK && result != Z_BUF_ERROR && result != Z_STREAM_END) {
      out.resize(kept);  // This chunk may hold the damage.
      return invalid_argument(std::string("its gzip data is damaged (") +
                              (stream_.msg != nullptr ? stream_.msg : zError(result)) +
                              "), so rows that were read before may be wrong too");
    }
    out.resize(kept + (kChunkBytes - std::min<size_t>(stream_.avail_out, kChunkBytes)));
    if (!in_member_) inflateReset(&stream_);
    return {};
  }

  const std::unique_ptr<Source> compressed_;
  z_stream stream_{};
  std::string input_;
  size_t used_ = 0;
  bool in_member_ = false;
  bool has_more_output_ = false;
};

class GzipSink final : public Sink {
 public:
  explicit GzipSink(std::unique_ptr<Sink> compressed) : compressed_(std::move(compressed)) {
    constexpr int kMemoryLevel = 8;  // zlib's default
    if (deflateInit2(&stream_, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kGzipWindowBits, kMemoryLevel,
                     Z_DEFAULT_STRATEGY) != Z_OK)
      throw std::bad_alloc();
  }
  ~GzipSink() override { deflateEnd(&stream_); }
  GzipSink(const GzipSink&) = delete;
  GzipSink& operator=(const GzipSink&) = delete;

  Status write(std::string_view bytes) override { return deflate_all(bytes, Z_NO_FLUSH); }

  Status finish() override {
    const Status status = deflate_all("", Z_FINISH);
    return status.ok() ? compressed_->finish() : status;
  }

 private:
  Status deflate_all(std::string_view bytes, int flush) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));  // zlib only reads them.
    stream_.avail_in = static_cast<uInt>(bytes.size());
    do {
      stream_.next_out = zlib_bytes(output_, 0);
      stream_.avail_out = kChunkBytes;
      deflate(&stream_, flush);
      Status status = compressed_->write({output_.data(), kChunkBytes - stream_.avail_out});
      if (!status.ok()) return status;
    } while (stream_.avail_out == 0);
    return {};
  }

  const std::unique_ptr<Sink> compressed_;
  z_stream stream_{};
  std::string output_ = std::string(kChunkBytes, '\0');
};

}  // namespace

std::unique_ptr<Source> gunzipped(std::unique_ptr<Source> compressed) {
  return std::make_unique<GzipSource>(std::move(compressed));
}

std::unique_ptr<Sink> gzipped(std::unique_ptr<Sink> compressed) {
  return std::make_unique<GzipSink>(std::move(compressed));
}

}  // namespace ringkv::tools
