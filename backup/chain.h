// A backup together with the backups that it rests on.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/directory.h"
#include "backup/format/manifest.h"
#include "backup/format/separators.h"

namespace ringkv::backup {

// A full backup is made after this many increments. A longer chain counts as damaged.
inline constexpr size_t kIncrementsMax = 30;

struct Chain {
  std::string directory;
  std::vector<Manifest> manifests = {};  // from the full backup to the chosen one
  // Not empty if a manifest or a parent is damaged or missing. `manifests` then has only the later ones.
  std::vector<BackupDamage> damage = {};

  const Manifest& newest() const { return manifests.back(); }
  // These include the dropped buckets, because an increment lists their keys as gone.
  Separators separators() const;
};

// Reads only manifests.
Result<Chain> read_chain(const Directory& directory, const std::string& id);

// A verification always checks the files' checksums. These fields say how much more it reads.
struct Thoroughness {
  bool reads_lines = true;  // It checks their order, their number and the content digest.
  // If it is set and the chain has other buckets too, only this one's values are parsed. The content digest
  // is then left unchecked.
  std::optional<std::string> bucket = {};
};

Result<VerifyReport> verify_chain(const Directory& directory, const std::string& id,
                                  const BackupProgressCallback& on_progress,
                                  const Thoroughness& thoroughness = {});

// Verifies a backup that the directory has. Any damage fails the call with CORRUPTION.
Result<Chain> verified_chain(const Directory& directory, const std::string& id,
                             const BackupProgressCallback& on_progress, const Thoroughness& thoroughness);

// A call returns this status when its progress callback has returned false.
inline Status stopped_by_caller() { return unavailable("the progress callback has stopped the call"); }

}  // namespace ringkv::backup
