// Moves the live values of blob files into new ones, so that RocksDB can delete the old files.
//
// A blob file has values from all over the ring, and stays until no table file refers to it. So the rewrite
// proceeds in rounds. A round takes the oldest blob files whose live values fit into the free space, and
// compacts each table file that refers to them.
//
// RocksDB's own garbage collection stays off. It moves a share of all blob files in one compaction, whether
// or not they hold garbage, and whether or not the disk has room.
#pragma once

#include <rocksdb/db.h>

#include <cstdint>
#include <functional>

namespace ringkv {

class BlobRewrite {
 public:
  // The rewrite covers the blob files that exist now. `database` and `family` outlive it.
  BlobRewrite(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* family);

  // Returns true if garbage in blob files takes at least a tenth of all the family's files.
  bool is_worthwhile() const;

  // Compact the family first: a value counts as live until a compaction has merged it with what replaces it.
  // `round_bytes` tells how much the next round may write. A round takes at least one file. Blocks.
  rocksdb::Status run(rocksdb::CompactRangeOptions options, const std::function<uint64_t()>& round_bytes);

 private:
  rocksdb::ColumnFamilyMetaData list_files() const;
  uint64_t last_file_of_round(const rocksdb::ColumnFamilyMetaData& files, uint64_t bytes_max) const;

  rocksdb::DB& database_;
  rocksdb::ColumnFamilyHandle* const family_;
  uint64_t newest_file_ = 0;
};

}  // namespace ringkv
