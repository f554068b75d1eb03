// A walk over a family of RocksDB that is whole, or says why not. A key that a walk leaves out is taken for
// deleted, by the other owners too.
//
// RocksDB's usual iterator won't do: up to version 8.5 it drops the error where the next file of a level
// can't be opened or its first block read, and goes on without that level (facebook/rocksdb#11782). The fault
// lies in its handling of range tombstones. So this one ignores them; and once it has come near one, it looks
// each key up to see whether it is still there. With version 9 or later it is the usual iterator.
//
// The cursor moves without reading blob files (rocksdb_blob_gate.h). At a large value the iterator therefore
// stops with an error, and valid() seeks to the same key again to read the value.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "storage/engine/engine.h"

namespace ringkv {

// Batches that erase ranges, counted: table files say whether they hold range tombstones, memtables don't.
struct RangeErasures {
  std::atomic<uint64_t> begun = 0;
  std::atomic<uint64_t> written = 0;
  std::atomic<uint64_t> flushed = 0;  // at least
};

class RocksdbCursor final : public Cursor {
 public:
  // All borrowed.
  struct Source {
    rocksdb::DB& database;
    rocksdb::ColumnFamilyHandle* family;
    const RangeErasures& erasures;
  };

  struct Walk {
    std::string_view lower;
    std::string_view upper;
    bool reverse = false;
    Caching caching = Caching::kOff;
    const rocksdb::Snapshot* snapshot = nullptr;  // Without one, the cursor takes its own.
    bool reads_ahead = false;
  };

  RocksdbCursor(const Source& source, const Walk& walk);

  bool valid() const override { return looked_up_.ok() && loaded().Valid(); }
  std::optional<std::string_view> peek() const override;
  std::string_view key() const override {
    return unread_key_ ? *unread_key_ : iterator_->key().ToStringView();
  }
  std::string_view value() const override { return loaded().value().ToStringView(); }
  void next() override;
  // It also goes on behind a large value that could not be read.
  void skip_to(std::string_view from) override;
  Status status() const override;
  uint64_t erasures_passed() const override;

  // Returns the path of the blob file that valid() would read, or "" if it would read none.
  std::string file_of_unread_value() const;

 private:
  rocksdb::ReadOptions read_options();
  void open_iterator(bool has_upper);
  void step();
  void note_unread_key();
  void pass_erased();
  void read_value() const;
  const rocksdb::Iterator& loaded() const {
    if (unread_key_) read_value();
    return *iterator_;
  }

  const Source source_;
  const bool reverse_;
  const bool reads_ahead_;
  const Caching caching_;
  const std::string lower_;  // only in reverse
  const rocksdb::Slice lower_slice_;
  std::string upper_;
  rocksdb::Slice upper_slice_;
  rocksdb::ManagedSnapshot own_snapshot_;
  const rocksdb::Snapshot* const snapshot_;
  bool near_erasures_;  // judged after the snapshot was taken, and before the iterator is made
  const uint64_t erasures_passed_before_;  // by this thread
  std::unique_ptr<rocksdb::Iterator> iterator_;
  rocksdb::Status looked_up_;                      // the last key
  mutable std::optional<std::string> unread_key_;  // while the iterator has stopped at a large value
};

}  // namespace ringkv
