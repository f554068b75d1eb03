#include "storage/rocksdb/rocksdb_backlog.h"

#include <algorithm>
#include <cstdlib>
#include <string>

namespace ringkv {

void BacklogListener::attach(rocksdb::DB& database,
                             const std::vector<rocksdb::ColumnFamilyHandle*>& handles) {
  {
    const std::lock_guard lock(mutex_);
    database_ = &database;
    for (rocksdb::ColumnFamilyHandle* handle : handles)
      families_.push_back({handle, database.GetOptions(handle).level0_stop_writes_trigger});
  }
  measure();
}

void BacklogListener::detach() {
  const std::lock_guard lock(mutex_);
  families_.clear();
}

void BacklogListener::measure() {
  const std::lock_guard lock(mutex_);
  uint64_t most = 0;
  for (const Watched& family : families_) most = std::max(most, percent_of(family));
  percent_ = static_cast<uint32_t>(std::min<uint64_t>(most, 100));
}

uint64_t BacklogListener::percent_of(const Watched& family) const {
  std::string text;
  database_->GetProperty(family.handle, rocksdb::DB::Properties::kNumFilesAtLevelPrefix + "0", &text);
  const int64_t files =
      std::strtoll(text.c_str(), nullptr, 10) - (family.files_of_stop - kFilesOfFullBacklog);
  return 100 * std::max<int64_t>(files, 0) / kFilesOfFullBacklog;
}

}  // namespace ringkv
