// Whether a damaged log took anything that had been synced. A power cut leaves holes among what never was;
// only damage, or a disk that lies, takes more. RocksDB can't tell the two apart.
//
// So each batch says in the log up to which of RocksDB's sequence numbers all had been synced when it was
// written. If some batch tells more than the database has after it was opened, the rest is lost. (Of the last
// synced one nobody speaks until another comes.)
#pragma once

#include <rocksdb/db.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "ringkv/status.h"

namespace ringkv {

// For WriteBatch::PutLogData. `database`: RocksDB's identity of it, which no value that a client stores
// contains.
std::string sync_mark(uint64_t synced_up_to, std::string_view database);

// One opening of the database at `path` (db/ of a data directory). Blocks.
class LostLog {
 public:
  // `env` outlives it.
  LostLog(rocksdb::Env& env, const std::filesystem::path& path)
      : env_(env), path_(path), note_(path / "DAMAGE") {}

  // Before RocksDB drops what stands behind the damage: what the marks tell is noted beside the log, where a
  // start after kill -9 finds it. `database` is RocksDB's identity of it.
  Status note(const std::string& damage, std::string_view database) const;
  // The same for a log whose marks are gone or can't be read. Synced writes then count as lost.
  Status note_as_lost(const std::string& damage) const;

  // Where the database that was opened since ends before what had been synced: the damage, in the words of
  // note().
  Result<std::string> damage_of(rocksdb::DB& database) const;

  // The database itself remembers it.
  Status on_remembered() const;

 private:
  Status write_note(uint64_t highest_mark, const std::string& damage) const;

  rocksdb::Env& env_;
  const std::filesystem::path path_;
  const std::filesystem::path note_;
};

}  // namespace ringkv
