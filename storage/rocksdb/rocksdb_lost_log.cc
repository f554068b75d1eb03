#include "storage/rocksdb/rocksdb_lost_log.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/crc32c.h"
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

rocksdb::Status LostLog::sync_directory() const {
  std::unique_ptr<rocksdb::Directory> directory;
  const rocksdb::Status status = env_.NewDirectory(path_, &directory);
  return status.ok() ? directory->Fsync() : status;
}

// An earlier note may tell of logs that are gone since: what it says stands.
Status LostLog::note(const std::string& damage) const {
  std::string database;
  rocksdb::Status status = rocksdb::ReadFileToString(&env_, path_ / "IDENTITY", &database);
  if (database.ends_with('\n')) database.pop_back();  // as DB::GetDbIdentity does
  std::vector<std::string> files;
  if (status.ok()) status = env_.GetChildren(path_, &files);
  std::string earlier;
  if (status.ok() && env_.FileExists(note_).ok()) status = rocksdb::ReadFileToString(&env_, note_, &earlier);
  uint64_t highest = ByteReader(earlier).u64();
  for (const std::string& file : files) {
    if (!status.ok()) break;
    if (fs::path(file).extension() != ".log") continue;
    std::string log;
    status = rocksdb::ReadFileToString(&env_, path_ / file, &log);
    highest = std::max(highest, highest_mark(log, database));
  }
  std::string noted;
  ByteWriter writer(noted);
  writer.u64(highest);
  writer.bytes(damage);
  const std::string unfinished = note_.string() + ".new";
  if (status.ok()) status = rocksdb::WriteStringToFile(&env_, noted, unfinished, /*should_sync=*/true);
  if (status.ok()) status = env_.RenameFile(unfinished, note_);
  if (status.ok()) status = sync_directory();
  return status.ok() ? Status() : rocksdb_failure("noting the damage of the log in", path_, status);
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
  if (!env_.FileExists(note_).ok()) return {};
  rocksdb::Status status = env_.DeleteFile(note_);
  if (status.ok()) status = sync_directory();
  return status.ok() ? Status() : rocksdb_failure("removing", note_, status);
}

}  // namespace ringkv
