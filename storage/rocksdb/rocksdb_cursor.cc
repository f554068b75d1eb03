#include "storage/rocksdb/rocksdb_cursor.h"

#include <rocksdb/perf_context.h>
#include <rocksdb/perf_level.h>
#include <rocksdb/table_properties.h>

#include <utility>

#include "base/check.h"
#include "storage/rocksdb/rocksdb_blob_gate.h"
#include "storage/rocksdb/rocksdb_read_ahead.h"
#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"

namespace ringkv {
namespace {

constexpr bool kIgnoresErasures = ROCKSDB_MAJOR < 9;

uint64_t erasures_passed_by_thread() {
  if (rocksdb::GetPerfLevel() < rocksdb::kEnableCount) rocksdb::SetPerfLevel(rocksdb::kEnableCount);
  return rocksdb::get_perf_context()->internal_delete_skipped_count;
}

}  // namespace

RocksdbCursor::RocksdbCursor(const Source& source, const Walk& walk)
    : source_(source),
      reverse_(walk.reverse),
      reads_ahead_(walk.reads_ahead),
      caching_(walk.caching),
      lower_(walk.reverse ? walk.lower : std::string_view()),
      lower_slice_(lower_),
      upper_(walk.upper),
      own_snapshot_(&source.database, walk.snapshot == nullptr ? source.database.GetSnapshot() : nullptr),
      snapshot_(walk.snapshot == nullptr ? own_snapshot_.snapshot() : walk.snapshot),
      near_erasures_(kIgnoresErasures && source.erasures.flushed < source.erasures.begun),
      erasures_passed_before_(erasures_passed_by_thread()) {
  open_iterator(!upper_.empty());
  const WalkReads reads(reads_ahead_);
  const WithoutBlobReads keys_only;
  if (reverse_) {
    iterator_->SeekToLast();  // It goes to the last key below the upper bound.
  } else {
    iterator_->Seek(walk.lower);
  }
  note_unread_key();
  pass_erased();
}

void RocksdbCursor::open_iterator(bool has_upper) {
  rocksdb::ReadOptions options = read_options();
  upper_slice_ = upper_;
  if (has_upper) options.iterate_upper_bound = &upper_slice_;
  if (!lower_.empty()) options.iterate_lower_bound = &lower_slice_;
  options.fill_cache = caching_ == Caching::kOn;
#if ROCKSDB_MAJOR < 9
  options.ignore_range_deletions = true;
  // Asked of each file as it is entered: before any key within its bounds is shown, which its tombstones
  // widen. That holds in both directions.
  options.table_filter = [this](const rocksdb::TableProperties& file) {
    if (file.num_range_deletions > 0) near_erasures_ = true;
    return true;
  };
#endif
  iterator_.reset(source_.database.NewIterator(options, source_.family));
}

rocksdb::ReadOptions RocksdbCursor::read_options() {
  rocksdb::ReadOptions options;
  options.snapshot = snapshot_;
  return options;
}

std::optional<std::string_view> RocksdbCursor::peek() const {
  const bool has_key = looked_up_.ok() && (unread_key_ || iterator_->Valid());
  return has_key ? std::optional(key()) : std::nullopt;
}

// An iterator that has stopped can only seek. No key is the one just below another, so a reverse walk goes
// on with a new bound.
void RocksdbCursor::step() {
  const WalkReads reads(reads_ahead_);
  if (!unread_key_) {
    reverse_ ? iterator_->Prev() : iterator_->Next();
  } else if (!reverse_) {
    iterator_->Seek(*unread_key_ + '\0');
  } else {
    upper_ = *unread_key_;
    open_iterator(/*has_upper=*/true);
    iterator_->SeekToLast();
  }
  note_unread_key();
}

void RocksdbCursor::note_unread_key() {
  unread_key_.reset();
  if (iterator_->Valid() || !is_refused_blob_read(iterator_->status())) return;
  CHECK(iterator_->GetProperty("rocksdb.iterator.internal-key", &unread_key_.emplace()).ok());
}

void RocksdbCursor::read_value() const {
  const std::string key = std::exchange(unread_key_, std::nullopt).value_or("");
  const WalkReads reads(reads_ahead_);
  reverse_ ? iterator_->SeekForPrev(key) : iterator_->Seek(key);
}

std::string RocksdbCursor::file_of_unread_value() const {
  return unread_key_ ? file_of_refused_read(iterator_->status()) : "";
}

void RocksdbCursor::next() {
  const WithoutBlobReads keys_only;
  step();
  pass_erased();
}

void RocksdbCursor::skip_to(std::string_view from) {
  CHECK(!reverse_);
  const WalkReads reads(reads_ahead_);
  const WithoutBlobReads keys_only;
  iterator_->Seek(from);
  note_unread_key();
  pass_erased();
}

void RocksdbCursor::pass_erased() {
  for (; near_erasures_ && peek(); step()) {
    rocksdb::PinnableSlice value;
    const rocksdb::Status found = source_.database.Get(read_options(), source_.family, key(), &value);
    if (found.IsNotFound()) continue;
    if (!is_refused_blob_read(found)) looked_up_ = found;
    return;
  }
}

uint64_t RocksdbCursor::erasures_passed() const {
  return erasures_passed_by_thread() - erasures_passed_before_;
}

Status RocksdbCursor::status() const {
  if (looked_up_.ok() && unread_key_) return {};
  const rocksdb::Status status = looked_up_.ok() ? iterator_->status() : looked_up_;
  return status.ok() ? Status() : rocksdb_read_failure(source_.database, status);
}

}  // namespace ringkv
