#include "storage/rocksdb/rocksdb_blob_damage.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "storage/rocksdb/rocksdb_cursor.h"
#include "storage/rocksdb/rocksdb_durable_files.h"

namespace ringkv {

BlobDamage::BlobDamage(rocksdb::Env& env, rocksdb::DB& database, rocksdb::ColumnFamilyHandle* records)
    : env_(env),
      database_(database),
      records_(records),
      path_(database.GetName()),
      damaged_(damaged_folder_of(path_)),
      files_in_use_(database.NewIterator(rocksdb::ReadOptions(), records)) {}

Result<LostRanges> BlobDamage::find(OpenMode mode) {
  rocksdb::ColumnFamilyMetaData files;
  database_.GetColumnFamilyMetaData(records_, &files);
  for (const rocksdb::BlobMetaData& file : files.blob_files) check_size(file);
  const bool is_suspect = mode == OpenMode::kSetDamagedAside || !damaged_files_.empty();
  if (files.blob_files.empty() || !is_suspect) return LostRanges();
  return read_values();
}

// RocksDB checks the sizes of table files when it opens a database, but not those of blob files.
void BlobDamage::check_size(const rocksdb::BlobMetaData& file) {
  const std::string name = std::filesystem::path(file.blob_file_name).filename();
  uint64_t bytes = 0;
  const rocksdb::Status status = env_.GetFileSize(path_ / name, &bytes);
  const bool is_wrong = status.ok() ? bytes != file.blob_file_size : status.IsPathNotFound();
  if (is_wrong && !env_.FileExists(damaged_ / name).ok()) damaged_files_.insert(name);
}

Result<LostRanges> BlobDamage::read_values() {
  std::map<std::string, OpenedEngine::LostRange> lost_by_file;
  const RangeErasures none_in_memory;
  RocksdbCursor cursor({database_, records_, none_in_memory}, {.reads_ahead = true});
  while (const std::optional<std::string_view> reached = cursor.peek()) {
    const std::string name = std::filesystem::path(cursor.file_of_unread_value()).filename();
    const std::string key(*reached);
    if (cursor.valid()) {
      cursor.next();
      continue;
    }
    const Status failure = cursor.status();
    if (failure.code() != StatusCode::kCorruption) return failure;
    const OpenedEngine::LostRange range{.first = key, .file = damaged_ / name, .why = failure.message()};
    lost_by_file.try_emplace(name, range).first->second.last = key;
    damaged_files_.insert(name);
    unreadable_keys_.push_back(key);
    cursor.skip_to(key + '\0');
  }
  if (Status status = cursor.status(); !status.ok()) return status;

  LostRanges lost;
  for (auto& [name, range] : lost_by_file) lost.push_back(std::move(range));
  return lost;
}

Status BlobDamage::remove(Engine& engine) {
  for (const std::string& name : damaged_files_) {
    if (Status kept = keep(name); !kept.ok()) return kept;
  }
  if (unreadable_keys_.empty()) return {};
  const std::unique_ptr<Batch> batch = engine.new_batch();
  for (const std::string& key : unreadable_keys_) batch->erase(Family::kData, key);
  return engine.write(*batch, true);
}

Status BlobDamage::keep(const std::string& name) const {
  if (!env_.FileExists(path_ / name).IsNotFound()) return keep_original(env_, path_ / name);
  if (env_.FileExists(damaged_ / name).ok()) return {};
  if (Status made = make_damaged_folder(env_, path_); !made.ok()) return made;
  return replace_file(env_, damaged_ / name, "");
}

}  // namespace ringkv
