#include "backup/format/slice_reader.h"

#include <optional>
#include <span>
#include <utility>

#include "backup/format/compressed_file.h"
#include "backup/format/lines.h"
#include "base/check.h"
#include "base/text.h"

namespace ringkv::backup {

// One backup's file of the slice, and the line at which it stands.
class SliceReader::Source {
 public:
  Source(std::string name, File file, uint32_t format, uint32_t slice, SliceFile recorded,
         const Separators& separators)
      : name_(std::move(name)),
        slice_(slice),
        recorded_(std::move(recorded)),
        file_(std::move(file), format),
        lines_([this](char* buffer, size_t bytes_max) { return file_.read(buffer, bytes_max); }, separators) {
  }

  const std::string& name() const { return name_; }
  // Null at the end.
  const LineHead* head() const { return head_ ? &*head_ : nullptr; }
  Result<WholeKey> read_value() { return lines_.read_value(head()->position.key); }

  Status advance() {
    Result<std::optional<LineHead>> next = lines_.next();
    if (!next.ok()) return next.status();
    const std::optional<LineHead> previous = std::exchange(head_, *std::move(next));
    if (!head_) {
      if (lines_.lines() == recorded_.lines && gone_ == recorded_.gone) return {};
      return corruption(cat("it has ", lines_.lines(), " lines with ", gone_,
                            " gone keys, and the manifest says ", recorded_.lines, " with ", recorded_.gone));
    }
    if (head_->is_gone()) ++gone_;
    if (slice_of(head_->position.token) != slice_)
      return corruption(cat("line ", lines_.lines(), ": its key belongs in another file"));
    if (previous && head_->position <= previous->position)
      return corruption(cat("line ", lines_.lines(), ": its key is out of order"));
    return {};
  }

 private:
  const std::string name_;
  const uint32_t slice_;
  const SliceFile recorded_;
  CompressedReader file_;
  LineReader lines_;
  std::optional<LineHead> head_;
  uint64_t gone_ = 0;
};

SliceReader::SliceReader(const Chain& chain, uint32_t slice, size_t backups_skipped)
    : directory_(chain.directory), returns_gone_(backups_skipped > 0) {
  const Separators separators = chain.separators();
  for (const Manifest& manifest : std::span(chain.manifests).subspan(backups_skipped)) {
    const std::optional<SliceFile>& recorded = manifest.slices.at(slice).file;
    if (!recorded) continue;
    const std::string name = manifest.id + '/' + file_name_of(slice, manifest.format());
    Result<File> file = File::open(directory_ + '/' + name);
    if (!file.ok()) {
      fail(name, file.status());
      return;
    }
    advance(*sources_.emplace_back(
        std::make_unique<Source>(name, *std::move(file), manifest.format(), slice, *recorded, separators)));
  }
}

SliceReader::~SliceReader() = default;

const LineHead* SliceReader::next() {
  while (status_.ok()) {
    if (current_ != nullptr) advance(*std::exchange(current_, nullptr));
    // Of the lines about one key, that of the newest backup counts.
    for (const std::unique_ptr<Source>& source : sources_) {
      if (source->head() == nullptr) continue;
      if (current_ == nullptr || source->head()->position <= current_->head()->position)
        current_ = source.get();
    }
    if (current_ == nullptr) break;
    for (const std::unique_ptr<Source>& source : sources_) {
      if (source.get() == current_ || source->head() == nullptr) continue;
      if (source->head()->position == current_->head()->position) advance(*source);
    }
    if (status_.ok() && (returns_gone_ || !current_->head()->is_gone())) return current_->head();
  }
  return nullptr;
}

Result<WholeKey> SliceReader::read_value() {
  if (!status_.ok()) return status_;
  CHECK(current_ != nullptr);
  Result<WholeKey> whole = current_->read_value();
  if (whole.ok()) return whole;
  fail(current_->name(), whole.status());
  return status_;
}

void SliceReader::advance(Source& source) {
  if (Status status = source.advance(); !status.ok()) fail(source.name(), status);
}

void SliceReader::fail(const std::string& file, const Status& why) {
  if (!status_.ok()) return;
  status_ = why;
  if (why.code() != StatusCode::kCorruption) return;
  damage_ = {file, why.message()};
  status_ = corruption(cat(directory_, "/", file, ": ", why.message()));
}

}  // namespace ringkv::backup
