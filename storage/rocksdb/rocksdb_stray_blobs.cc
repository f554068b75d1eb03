#include "storage/rocksdb/rocksdb_stray_blobs.h"

#include <rocksdb/version.h>

#include <utility>
#include <vector>

namespace ringkv {

StrayBlobFiles::StrayBlobFiles(rocksdb::Env& env, std::filesystem::path path)
    : env_(env), path_(std::move(path)) {
  constexpr bool kKeepsStrayFiles = ROCKSDB_MAJOR >= 11;
  std::vector<std::string> names;
  if (!kKeepsStrayFiles || !env_.GetChildren(path_, &names).ok()) return;
  for (std::string& name : names) {
    if (name.ends_with(".blob")) names_.insert(std::move(name));
  }
}

void StrayBlobFiles::remove(rocksdb::DB& database, rocksdb::ColumnFamilyHandle* records) {
  rocksdb::ColumnFamilyMetaData used;
  database.GetColumnFamilyMetaData(records, &used);
  for (const rocksdb::BlobMetaData& file : used.blob_files)
    names_.erase(std::filesystem::path(file.blob_file_name).filename());
  for (const std::string& name : names_) env_.DeleteFile(path_ / name).PermitUncheckedError();
}

}  // namespace ringkv
