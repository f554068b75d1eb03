// Tells a torn log from a damaged one, which RocksDB can't: where a record reaches past the end of the file,
// it sees a process that died while writing, though it may be a damaged length that hides acknowledged
// writes.
#pragma once

#include <rocksdb/env.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/status.h"

namespace ringkv {

enum class LogVerdict {
  kWhole,    // every record is intact
  kTorn,     // the newest log ends within a record, as kill -9 leaves it: nothing synced was lost
  kDamaged,  // anything else
};

// Where the logs must go on from the table files, according to the MANIFEST. A log is missing if the first
// one begins beyond both numbers. Either alone proves nothing, because RocksDB may skip numbers of both
// kinds.
struct LogStart {
  uint64_t file_number = 0;  // Logs with a lower number are obsolete.
  uint64_t sequence_max = UINT64_MAX;
};

struct JudgedLogs {
  struct Log {
    std::filesystem::path path;
    std::optional<uint64_t> usable_bytes;  // set if the log is damaged
  };

  LogVerdict verdict = LogVerdict::kWhole;
  std::string damage;  // for kDamaged: file, place and fault, for people
  // The damage may hide the sync marks that would show a loss (rocksdb_lost_log.h).
  bool hides_sync_marks = false;
  std::vector<Log> logs;  // in order; for kDamaged, from the first damaged one on
};

// Returns the write-ahead logs of a RocksDB directory, oldest first, including empty ones.
Result<std::vector<std::filesystem::path>> list_logs(const std::filesystem::path& directory);

// Reads the logs in a RocksDB directory that no process has open. FORBIDDEN for an intact record of a type
// that only a later RocksDB knows. Blocks.
Result<JudgedLogs> judge_logs(rocksdb::Env& env, const std::filesystem::path& directory,
                              const LogStart& start = {});

// RocksDB passes over some damage in silence, even in its strictest mode: a type that says "recycled", zeros,
// or a log that ends between two records before the next begins. It refuses a bad sector in every mode. This
// function replaces a damaged log by its usable part and a header that RocksDB always takes for damage.
Status cut_damaged_log(rocksdb::Env& env, const JudgedLogs::Log& log);

// Returns true if cut_damaged_log has written this file.
bool is_cut_log(rocksdb::Env& env, const JudgedLogs::Log& log);

// The MANIFEST has the same format, and RocksDB the same blind spots there: it would open an earlier state
// and delete the tables that came since. CORRUPTION; one that is torn or gone is left to RocksDB.
Status check_manifest(rocksdb::Env& env, const std::filesystem::path& directory);

}  // namespace ringkv
