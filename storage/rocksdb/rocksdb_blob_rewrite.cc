#include "storage/rocksdb/rocksdb_blob_rewrite.h"

#include <algorithm>
#include <optional>
#include <string>

namespace ringkv {
namespace {

// Both keys are included.
struct TableRun {
  std::string first;
  std::string last;
  uint64_t bytes = 0;
};

// Returns neighbouring table files that refer to blob files up to `last_file`.
std::optional<TableRun> tables_referring_to(uint64_t last_file, const rocksdb::ColumnFamilyMetaData& files,
                                            uint64_t bytes_max) {
  std::optional<TableRun> run;
  for (auto level = files.levels.rbegin(); level != files.levels.rend() && !run; ++level) {
    for (const rocksdb::SstFileMetaData& table : level->files) {
      const bool refers = table.oldest_blob_file_number != 0 && table.oldest_blob_file_number <= last_file;
      if (run && (!refers || run->bytes >= bytes_max)) break;
      if (!refers) continue;
      if (!run) run = TableRun{.first = table.smallestkey};
      run->first = std::min(run->first, table.smallestkey);
      run->last = std::max(run->last, table.largestkey);
      run->bytes += table.size;
    }
  }
  return run;
}

// RocksDB takes the files to move as a share of their number, and rounds down.
double share_of_files_up_to(uint64_t last_file, const rocksdb::ColumnFamilyMetaData& files) {
  const auto is_moved = [last_file](const rocksdb::BlobMetaData& file) {
    return file.blob_file_number <= last_file;
  };
  const auto moved = std::count_if(files.blob_files.begin(), files.blob_files.end(), is_moved);
  return std::min(1.0, (static_cast<double>(moved) + 0.5) / static_cast<double>(files.blob_files.size()));
}

}  // namespace

BlobRewrite::BlobRewrite(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* family)
    : database_(database), family_(family) {
  const rocksdb::ColumnFamilyMetaData files = list_files();
  if (!files.blob_files.empty()) newest_file_ = files.blob_files.back().blob_file_number;
}

bool BlobRewrite::is_worthwhile() const {
  const rocksdb::ColumnFamilyMetaData files = list_files();
  uint64_t garbage_bytes = 0;
  for (const rocksdb::BlobMetaData& file : files.blob_files) garbage_bytes += file.garbage_blob_bytes;
  return garbage_bytes > (files.size + files.blob_file_size) / 10;
}

// Each compaction adds blob files, and so changes what a share of them means. A step must therefore be one
// compaction. RocksDB counts the files of the last level twice when it limits one.
rocksdb::Status BlobRewrite::run(rocksdb::CompactRangeOptions options,
                                 const std::function<uint64_t()>& round_bytes) {
  const uint64_t step_bytes = database_.GetOptions(family_).max_compaction_bytes / 2;
  options.blob_garbage_collection_policy = rocksdb::BlobGarbageCollectionPolicy::kForce;
  uint64_t last_file = 0;  // of the round
  while (true) {
    const rocksdb::ColumnFamilyMetaData files = list_files();
    if (files.blob_files.empty()) return {};
    const uint64_t oldest_file = files.blob_files.front().blob_file_number;
    if (oldest_file > newest_file_) return {};
    if (oldest_file > last_file) last_file = last_file_of_round(files, round_bytes());

    const std::optional<TableRun> tables = tables_referring_to(last_file, files, step_bytes);
    // The table files were set aside. RocksDB deletes their blob files when it writes the next one.
    if (!tables) return {};
    const rocksdb::Slice first(tables->first), last(tables->last);
    options.blob_garbage_collection_age_cutoff = share_of_files_up_to(last_file, files);
    rocksdb::Status status = database_.CompactRange(options, family_, &first, &last);
    if (!status.ok()) return status;
  }
}

// The blob files are listed from the oldest on.
rocksdb::ColumnFamilyMetaData BlobRewrite::list_files() const {
  rocksdb::ColumnFamilyMetaData files;
  database_.GetColumnFamilyMetaData(family_, &files);
  return files;
}

uint64_t BlobRewrite::last_file_of_round(const rocksdb::ColumnFamilyMetaData& files,
                                         uint64_t bytes_max) const {
  uint64_t last_file = files.blob_files.front().blob_file_number;
  uint64_t live_bytes = 0;
  for (const rocksdb::BlobMetaData& file : files.blob_files) {
    live_bytes += file.total_blob_bytes - file.garbage_blob_bytes;
    if (live_bytes > bytes_max || file.blob_file_number > newest_file_) break;
    last_file = file.blob_file_number;
  }
  return last_file;
}

}  // namespace ringkv
