#include "tools/formats/gzip.h"

#include <algorithm>
#include <string>
#include <utility>

#include "util/gzip.h"

namespace ringkv::tools {
namespace {

class GzipSource final : public Source {
 public:
  explicit GzipSource(std::unique_ptr<Source> compressed) : compressed_(std::move(compressed)) {}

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
    const auto progress =
        decompressor_.decompress(std::string_view(input_).substr(used_), {out.data() + kept, kChunkBytes});
    out.resize(kept + (progress.ok() ? progress->output_bytes : 0));  // A failed chunk may hold the damage.
    if (progress.status().code() == StatusCode::kCorruption) {
      return invalid_argument("its gzip data is damaged (" + progress.status().message() +
                              "), so rows that were read before may be wrong too");
    }
    if (!progress.ok()) return progress.status();
    used_ += progress->input_bytes;
    in_member_ = !progress->member_ended;
    has_more_output_ = in_member_ && progress->output_bytes == kChunkBytes;
    return {};
  }

  const std::unique_ptr<Source> compressed_;
  GzipDecompressor decompressor_;
  std::string input_;
  size_t used_ = 0;
  bool in_member_ = false;
  bool has_more_output_ = false;
};

class GzipSink final : public Sink {
 public:
  explicit GzipSink(std::unique_ptr<Sink> compressed)
      : compressed_(std::move(compressed)),
        output_([sink = compressed_.get()](std::string_view made) { return sink->write(made); }) {}

  Status write(std::string_view bytes) override { return compressor_.write(bytes, output_); }

  Status finish() override {
    const Status status = compressor_.finish(output_);
    return status.ok() ? compressed_->finish() : status;
  }

 private:
  const std::unique_ptr<Sink> compressed_;
  const GzipCompressor::Output output_;
  GzipCompressor compressor_{GzipCompressor::Level::kDefault};
};

}  // namespace

std::unique_ptr<Source> gunzipped(std::unique_ptr<Source> compressed) {
  return std::make_unique<GzipSource>(std::move(compressed));
}

std::unique_ptr<Sink> gzipped(std::unique_ptr<Sink> compressed) {
  return std::make_unique<GzipSink>(std::move(compressed));
}

}  // namespace ringkv::tools
