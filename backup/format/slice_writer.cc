#include "backup/format/slice_writer.h"

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "base/text.h"

namespace ringkv::backup {

SliceWriter::SliceWriter(const std::string& folder, uint32_t slice, uint32_t format)
    : path_(folder + '/' + file_name_of(slice, format)),
      slice_(slice),
      format_(format),
      lines_([this](std::string_view bytes) { return compress(bytes); }) {}

Status SliceWriter::write(const LineHead& head, const WholeKey& whole) {
  if (whole.siblings.empty() || head.is_gone())
    return corruption(cat("the cluster has sent the key ", display_key(whole.key), " without a value"));
  if (Status status = keep(head.position, whole); !status.ok()) return status;
  ++file_.lines;
  return lines_.write(head, whole);
}

Status SliceWriter::write_gone(const SortKey& position) {
  if (Status status = check_order(position); !status.ok()) return status;
  ++file_.lines;
  ++file_.gone;
  return lines_.write_gone(position);
}

Status SliceWriter::keep(const SortKey& position, const WholeKey& whole) {
  digest_.add(position.bucket, whole);
  return check_order(position);
}

Result<Slice> SliceWriter::finish() {
  if (Status status = lines_.flush(); !status.ok()) return status;
  if (!compressed_) {
    // An interrupted run may have left a file.
    if (::unlink(path_.c_str()) != 0 && errno != ENOENT) return file_error("remove", path_, errno);
    return Slice{digest_.finish()};
  }
  Result<std::string> sha256 = compressed_->finish();
  if (!sha256.ok()) return sha256.status();
  file_.sha256 = *std::move(sha256);
  file_.bytes = compressed_->file_bytes();
  return Slice{digest_.finish(), file_};
}

// A file that no reader would accept must fail the backup now, and not its restore.
Status SliceWriter::check_order(const SortKey& position) {
  if (slice_of(position.token) != slice_ || position <= previous_)
    return corruption(cat("the cluster has sent the key ", display_key(position.key), " out of order"));
  previous_ = position;
  return {};
}

Status SliceWriter::compress(std::string_view bytes) {
  if (compressed_) return compressed_->write(bytes);
  Result<File> file = File::create(path_);
  if (!file.ok()) return file.status();
  return compressed_.emplace(*std::move(file), format_).write(bytes);
}

}  // namespace ringkv::backup
