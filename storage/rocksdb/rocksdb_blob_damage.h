// Takes the large values that can't be read out of a database that has just been opened.
//
// A blob file can't be removed as a table file can, because table files all over the ring refer to it. So
// the keys of its unreadable values are erased, and their range counts as lost. Its other values stay in use
// until a rewrite moves them.
//
//   DIR/damaged/000012.blob  a link to the file as it was found, or an empty file if it was gone
//
// That entry also tells later starts that the file's size is known to be wrong.
#pragma once

#include <rocksdb/db.h>

#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "storage/engine/lost_ranges.h"

namespace ringkv {

// All calls block.
class BlobDamage {
 public:
  // `env` and `database` outlive it. Nothing has been written to `records`, the family Family::kData, yet.
  BlobDamage(rocksdb::Env& env, rocksdb::DB& database, rocksdb::ColumnFamilyHandle* records);

  // Returns one range for each blob file with unreadable values, and changes nothing. With kPlain, it reads
  // the values only if a blob file is gone or has the wrong size.
  Result<LostRanges> find(OpenMode mode);

  // Call this once the database remembers the ranges, so that an erased key never looks deleted.
  Status remove(Engine& engine);

 private:
  void check_size(const rocksdb::BlobMetaData& file);
  Result<LostRanges> read_values();
  Status keep(const std::string& name) const;

  rocksdb::Env& env_;
  rocksdb::DB& database_;
  rocksdb::ColumnFamilyHandle* const records_;
  const std::filesystem::path path_;
  const std::filesystem::path damaged_;
  const std::unique_ptr<rocksdb::Iterator> files_in_use_;  // It keeps compactions from deleting them.

  std::set<std::string> damaged_files_;  // "000012.blob"
  std::vector<std::string> unreadable_keys_;
};

}  // namespace ringkv
