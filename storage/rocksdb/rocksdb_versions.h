// What differs between the versions of RocksDB that ringkv builds with, 7.8 to 11.
#pragma once

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/version.h>
#if __has_include(<rocksdb/advanced_cache.h>)
#include <rocksdb/advanced_cache.h>  // defines Cache from version 8 on
#endif

#include <memory>

namespace ringkv {

// The last argument of DB::Open and DB::OpenForReadOnly. It stores the database in `target` at the end of the
// statement. Versions up to 10 take a DB**, and version 11 takes a std::unique_ptr<DB>*.
//
//   rocksdb::DB::Open(options, path, OpenedInto(database).argument());
class OpenedInto {
 public:
  explicit OpenedInto(std::unique_ptr<rocksdb::DB>& target) : target_(target) {}
  OpenedInto(const OpenedInto&) = delete;
  OpenedInto& operator=(const OpenedInto&) = delete;

#if ROCKSDB_MAJOR >= 11
  std::unique_ptr<rocksdb::DB>* argument() { return &target_; }
#else
  ~OpenedInto() { target_.reset(opened_); }
  rocksdb::DB** argument() { return &opened_; }
#endif

 private:
  std::unique_ptr<rocksdb::DB>& target_;
  [[maybe_unused]] rocksdb::DB* opened_ = nullptr;
};

}  // namespace ringkv
