// Compares files with the sizes and checksums in their manifests. This is several times faster than
// verify_chain, and finds whatever has happened to a file since it was written.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/chain.h"

namespace ringkv::backup {

uint64_t file_bytes_of(const Manifest& manifest);

class Checksums {
 public:
  // `bytes_total` is only for the progress. The callback must outlive this object.
  Checksums(const BackupProgressCallback& on_progress, uint64_t bytes_total)
      : on_progress_(on_progress), bytes_total_(bytes_total) {}

  // CORRUPTION says what is wrong with the file, without its path.
  Status check_file(const std::string& path, const SliceFile& recorded);
  // Returns the damage of one backup's own files.
  Result<std::vector<BackupDamage>> check(const Directory& directory, const Manifest& manifest);

 private:
  const BackupProgressCallback& on_progress_;
  const uint64_t bytes_total_;
  uint64_t bytes_ = 0;
};

// Returns the damage of the chain's manifests and files.
Result<std::vector<BackupDamage>> check_checksums(const Directory& directory, const Chain& chain,
                                                  const BackupProgressCallback& on_progress);

}  // namespace ringkv::backup
