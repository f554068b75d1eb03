// Deletes the blob files that a crash or a failed compaction has left unfinished.
//
// RocksDB 11 never deletes a blob file that lacks its footer, because it may belong to a direct write, which
// ringkv doesn't use. Earlier versions delete such files themselves.
#pragma once

#include <rocksdb/db.h>

#include <filesystem>
#include <set>
#include <string>

namespace ringkv {

class StrayBlobFiles {
 public:
  // Construct it before RocksDB opens the database at `path`, so that it never sees a file that is being
  // written. `env` outlives it.
  StrayBlobFiles(rocksdb::Env& env, std::filesystem::path path);

  // Deletes those of the files that `records` doesn't use. The next start tries again after a failure.
  void remove(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* records);

 private:
  rocksdb::Env& env_;
  const std::filesystem::path path_;
  std::set<std::string> names_;
};

}  // namespace ringkv
