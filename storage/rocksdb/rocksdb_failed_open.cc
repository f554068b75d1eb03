#include "storage/rocksdb/rocksdb_failed_open.h"

#include <utility>
#include <vector>

namespace ringkv {

FailedOpenCleanup::FailedOpenCleanup(rocksdb::Env& env, std::filesystem::path path)
    : env_(env), path_(std::move(path)), before_(list()) {}

void FailedOpenCleanup::remove_new_files() const {
  const std::optional<Listing> after = list();
  if (!before_ || !after) return;
  if (after->manifest != before_->manifest || after->manifest_bytes != before_->manifest_bytes) return;
  for (const std::string& name : after->files) {
    const bool is_part = name.ends_with(".sst") || name.ends_with(".blob") || name.ends_with(".log") ||
                         name.starts_with("MANIFEST-");
    if (is_part && !before_->files.contains(name)) env_.DeleteFile(path_ / name).PermitUncheckedError();
  }
}

std::optional<FailedOpenCleanup::Listing> FailedOpenCleanup::list() const {
  Listing listing;
  if (!rocksdb::ReadFileToString(&env_, path_ / "CURRENT", &listing.manifest).ok()) return std::nullopt;
  if (listing.manifest.ends_with('\n')) listing.manifest.pop_back();
  if (!env_.GetFileSize(path_ / listing.manifest, &listing.manifest_bytes).ok()) return std::nullopt;
  std::vector<std::string> files;
  if (!env_.GetChildren(path_, &files).ok()) return std::nullopt;
  listing.files.insert(files.begin(), files.end());
  return listing;
}

}  // namespace ringkv
