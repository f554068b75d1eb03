// Follows how far compaction is behind (docs/internals/overload.md#when-compaction-falls-behind).
//
// RocksDB's own figures need its mutex, for which the loop must not wait. This listener therefore reads them
// on RocksDB's threads, after each flush and each compaction.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <atomic>
#include <cstdint>
#include <mutex>
#include <vector>

namespace ringkv {

// The backlog grows from 0 to 100 % over so many files of level 0, and RocksDB then stops all writes.
inline constexpr int kFilesOfFullBacklog = 20;
// RocksDB begins to delay every write at 80 %.
inline constexpr int kFilesFromSlowdownToStop = 4;

class BacklogListener final : public rocksdb::EventListener {
 public:
  // The database and its handles are borrowed until detach().
  void attach(rocksdb::DB& database, const std::vector<rocksdb::ColumnFamilyHandle*>& handles);
  void detach();

  void OnFlushCompleted(rocksdb::DB*, const rocksdb::FlushJobInfo&) override { measure(); }
  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override { measure(); }

  // Any thread may call this. It never waits.
  uint32_t percent() const { return percent_; }

 private:
  struct Watched {
    rocksdb::ColumnFamilyHandle* handle = nullptr;
    int files_of_stop = 0;
  };

  void measure();
  uint64_t percent_of(const Watched& family) const;

  std::mutex mutex_;  // guards the next two
  rocksdb::DB* database_ = nullptr;
  std::vector<Watched> families_;
  std::atomic<uint32_t> percent_ = 0;
};

}  // namespace ringkv
