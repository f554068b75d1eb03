// Removes the files that an opening leaves behind when the disk fills up.
//
// RocksDB writes table files, blob files, a log and a MANIFEST while it opens a database, and deletes unused
// ones only after it has succeeded. A node tries again every second. Without this cleanup, each try would add
// files, and those would take the space that an operator frees.
#pragma once

#include <rocksdb/env.h>

#include <filesystem>
#include <optional>
#include <set>
#include <string>

namespace ringkv {

class FailedOpenCleanup {
 public:
  // Construct it just before RocksDB opens the database at `path`. `env` outlives it.
  FailedOpenCleanup(rocksdb::Env& env, std::filesystem::path path);

  // Call this after the opening has failed. Does nothing if the database may refer to the new files.
  void remove_new_files() const;

 private:
  struct Listing {
    std::string manifest;  // the name in CURRENT
    uint64_t manifest_bytes = 0;
    std::set<std::string> files;
  };

  std::optional<Listing> list() const;

  rocksdb::Env& env_;
  const std::filesystem::path path_;
  const std::optional<Listing> before_;
};

}  // namespace ringkv
