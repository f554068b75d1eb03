// Tells a torn log from a damaged one, which RocksDB can't: where a record reaches past the end of the file,
// it sees a process that died while writing, though it may be a damaged length that hides acknowledged
// writes.
#pragma once

#include <filesystem>
#include <string>

#include "ringkv/status.h"

namespace ringkv {

enum class LogVerdict {
  kWhole,    // every record is intact
  kTorn,     // the newest log ends within a record, as kill -9 leaves it: nothing synced was lost
  kDamaged,  // anything else
};

struct JudgedLogs {
  LogVerdict verdict = LogVerdict::kWhole;
  std::string damage;  // for kDamaged: file, place and fault, for people
};

// Reads the logs in a RocksDB directory that no process has open, in order, up to the first fault. Blocks.
JudgedLogs judge_logs(const std::filesystem::path& directory);

// Some damage RocksDB passes over in silence, even in its strictest mode: a type that says "recycled", zeros,
// a log that ends between two records before the next begins. This overwrites the header at each log's first
// damage with one that it can't. Logs whose contents are in table files it doesn't read. Blocks.
Status make_log_damage_plain(const std::filesystem::path& directory);

// The MANIFEST has the same format, and RocksDB the same blind spots there: it would open an earlier state
// and delete the tables that came since. CORRUPTION; one that is torn, or can't be read, is left to RocksDB.
Status check_manifest(const std::filesystem::path& directory);

}  // namespace ringkv
