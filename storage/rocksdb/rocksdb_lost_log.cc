#include "storage/rocksdb/rocksdb_lost_log.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "storage/rocksdb/rocksdb_bad_sector.h"
#include "storage/rocksdb/rocksdb_durable_files.h"
#include "storage/rocksdb/rocksdb_log.h"
#include "storage/rocksdb/rocksdb_tuning.h"

// A mark: "sync" | u64 number | u32 CRC-32C of the database's identity and the number
// The note: u64 highest number of any mark | the damage

namespace ringkv {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kMarkBegins = "sync";
constexpr size_t kMarkBytes = 16;

uint64_t highest_mark(const std::string& log, std::string_view database) {
  uint64_t highest = 0;
  for (size_t at = log.find(kMarkBegins); at != std::string::npos; at = log.find(kMarkBegins, at + 1)) {
    ByteReader reader(std::string_view(log).substr(at + kMarkBegins.size()));
    const uint64_t told = reader.u64();
    if (told > highest && log.compare(at, kMarkBytes, sync_mark(told, database)) == 0) highest = told;
  }
  return highest;
}

}  // namespace

std::string sync_mark(uint64_t synced_up_to, std::string_view database) {
  std::string summed(database);
  ByteWriter(summed).u64(synced_up_to);
  std::string mark(kMarkBegins);
  ByteWriter writer(mark);
  writer.u64(synced_up_to);
  writer.u32(crc32c(summed));
  return mark;
}

Status LostLog::note(const std::string& damage, std::string_view database) const {
  const Result<std::vector<fs::path>> logs = list_logs(path_);
  if (!logs.ok()) return logs.status();
  uint64_t highest = 0;
  for (const fs::path& file : *logs) {
    const Result<std::string> log = salvage_file(env_, file);
    if (!log.ok()) return log.status();
    highest = std::max(highest, highest_mark(*log, database));
  }
  return write_note(highest, damage);
}

Status LostLog::note_as_lost(const std::string& damage) const { return write_note(UINT64_MAX, damage); }

// An earlier note may tell of logs that are gone since: what it says stands.
Status LostLog::write_note(uint64_t highest_mark, const std::string& damage) const {
  std::string earlier;
  if (env_.FileExists(note_).ok()) {
    const rocksdb::Status status = rocksdb::ReadFileToString(&env_, note_, &earlier);
    if (!status.ok()) return rocksdb_failure("reading", note_, status);
    if (ByteReader(earlier).u64() >= highest_mark) return sync_file_names(env_, path_);
  }
  std::string noted;
  ByteWriter writer(noted);
  writer.u64(highest_mark);
  writer.bytes(damage);
  return replace_file(env_, note_, noted);
}

Result<std::string> LostLog::damage_of(rocksdb::DB& database) const {
  if (!env_.FileExists(note_).ok()) return std::string();
  std::string noted;
  const rocksdb::Status status = rocksdb::ReadFileToString(&env_, note_, &noted);
  if (!status.ok()) return rocksdb_failure("reading", note_, status);
  ByteReader reader(noted);
  const bool is_lost = reader.u64() > database.GetLatestSequenceNumber();
  return is_lost ? std::string(reader.rest()) : std::string();
}

Status LostLog::on_remembered() const {
  return env_.FileExists(note_).ok() ? remove_file(env_, note_) : Status();
}

}  // namespace ringkv
