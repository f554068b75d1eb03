// How far an unfinished backup has come. The file ID.partial/checkpoint holds a manifest of the slices that
// are done, after a line with its SHA-256.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "backup/directory.h"

namespace ringkv::backup {

Status write_checkpoint(const Directory& directory, const Manifest& manifest);

// For a backup that has been finished.
void remove_checkpoint(const Directory& directory, const std::string& id);

// Returns the interrupted backup that can become `wanted`, with those of its slices whose files are intact.
// It removes the unfinished backups that no call will continue.
Result<std::optional<Manifest>> take_interrupted(Directory& directory, const Manifest& wanted,
                                                 const BackupOptions& options);

}  // namespace ringkv::backup
