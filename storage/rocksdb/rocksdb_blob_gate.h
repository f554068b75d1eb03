// Lets a cursor move to a key without reading its value from a blob file.
//
// An iterator of RocksDB 7.8 reads the value of each key that it lands on. This file system refuses that read
// on request. The iterator then stops with the refusal as its status, and still knows the key.
#pragma once

#include <rocksdb/file_system.h>

#include <memory>
#include <string>
#include <utility>

namespace ringkv {

// While this object lives, its thread can neither open nor read a blob file.
class WithoutBlobReads {
 public:
  WithoutBlobReads() : was_in_force_(std::exchange(is_in_force_, true)) {}
  ~WithoutBlobReads() { is_in_force_ = was_in_force_; }
  WithoutBlobReads(const WithoutBlobReads&) = delete;
  WithoutBlobReads& operator=(const WithoutBlobReads&) = delete;

  static bool is_in_force() { return is_in_force_; }

 private:
  static inline thread_local bool is_in_force_ = false;
  const bool was_in_force_;
};

inline bool is_refused_blob_read(const rocksdb::Status& status) { return status.IsBusy(); }
// Returns the path of the blob file.
inline std::string file_of_refused_read(const rocksdb::Status& refusal) { return refusal.getState(); }

std::shared_ptr<rocksdb::FileSystem> gate_blob_reads(const std::shared_ptr<rocksdb::FileSystem>& files);

}  // namespace ringkv
