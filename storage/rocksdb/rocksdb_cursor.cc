#include "storage/rocksdb/rocksdb_cursor.h"

#include <rocksdb/table_properties.h>

#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"

namespace ringkv {
namespace {

constexpr bool kIgnoresErasures = ROCKSDB_MAJOR < 9;

}  // namespace

RocksdbCursor::RocksdbCursor(const Source& source, std::string_view lower, std::string_view upper)
    : source_(source),
      upper_(upper),
      upper_slice_(upper_),
      snapshot_(&source.database),
      near_erasures_(kIgnoresErasures && source.erasures.flushed < source.erasures.begun) {
  rocksdb::ReadOptions options = read_options();
  if (!upper_.empty()) options.iterate_upper_bound = &upper_slice_;
  options.fill_cache = false;  // a walk over a partition would push out what clients read
#if ROCKSDB_MAJOR < 9
  options.ignore_range_deletions = true;
  // Asked of each file as it is entered: before any key within its bounds is shown, which its tombstones
  // widen.
  options.table_filter = [this](const rocksdb::TableProperties& file) {
    if (file.num_range_deletions > 0) near_erasures_ = true;
    return true;
  };
#endif
  iterator_.reset(source_.database.NewIterator(options, source_.family));
  skip_to(lower);
}

rocksdb::ReadOptions RocksdbCursor::read_options() {
  rocksdb::ReadOptions options;
  options.snapshot = snapshot_.snapshot();
  return options;
}

void RocksdbCursor::next() {
  iterator_->Next();
  pass_erased();
}

void RocksdbCursor::skip_to(std::string_view from) {
  iterator_->Seek(from);
  pass_erased();
}

void RocksdbCursor::pass_erased() {
  for (; near_erasures_ && iterator_->Valid(); iterator_->Next()) {
    rocksdb::PinnableSlice value;
    const rocksdb::Status found =
        source_.database.Get(read_options(), source_.family, iterator_->key(), &value);
    if (found.IsNotFound()) continue;
    looked_up_ = found;
    return;
  }
}

Status RocksdbCursor::status() const {
  const rocksdb::Status status = looked_up_.ok() ? iterator_->status() : looked_up_;
  return status.ok() ? Status() : rocksdb_read_failure(source_.database, status);
}

}  // namespace ringkv
