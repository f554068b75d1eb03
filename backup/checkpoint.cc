#include "backup/checkpoint.h"

#include <unistd.h>

#include <utility>
#include <vector>

#include "backup/format/checksums.h"
#include "base/security/sha256.h"

namespace ringkv::backup {
namespace {

constexpr uint64_t kResumableForMs = uint64_t{24} * 3600 * 1000;
constexpr const char* kCheckpointName = "/checkpoint";

Result<Manifest> read_checkpoint(const Directory& directory, const std::string& id) {
  const Result<std::string> text = read_file(directory.partial_path(id) + kCheckpointName, kManifestBytesMax);
  if (!text.ok()) return text.status();
  Result<Manifest> manifest = decode_manifest(std::string_view(*text).substr(text->find('\n') + 1));
  if (manifest.ok() && (manifest->id != id || !text->starts_with(manifest->sha256 + '\n')))
    return corruption("its checksum is wrong");
  return manifest;
}

// An interrupted full backup goes on even where an incremental one would do.
bool can_become(const Manifest& begun, const Manifest& wanted, const BackupOptions& options) {
  return !begun.slices.empty() && begun.format() == wanted.format() &&
         has_same_buckets(begun.buckets, wanted.buckets) &&
         (begun.parent.empty() || begun.parent_sha256 == wanted.parent_sha256) &&
         !(options.strict && begun.degraded) && options.moment != BackupMoment::kRequire;
}

Status forget_damaged_slices(const std::string& folder, const BackupOptions& options, Manifest& manifest) {
  Checksums checksums(options.on_progress, file_bytes_of(manifest));
  for (uint32_t index = 0; index < kSlices; ++index) {
    if (!manifest.slices.contains(index)) continue;
    const std::optional<SliceFile>& file = manifest.slices.at(index).file;
    Status status =
        file ? checksums.check_file(folder + '/' + file_name_of(index, manifest.format()), *file) : Status();
    if (!status.ok() && status.code() != StatusCode::kCorruption) return status;
    if (!status.ok()) manifest.slices.erase(index);
  }
  return {};
}

}  // namespace

Status write_checkpoint(const Directory& directory, const Manifest& manifest) {
  const std::string text = encode_manifest(manifest);
  return replace_file(directory.partial_path(manifest.id) + kCheckpointName, sha256_of(text) + '\n' + text);
}

// Readers ignore the file, so a failure does no harm.
void remove_checkpoint(const Directory& directory, const std::string& id) {
  (void)::unlink((directory.path_of(id) + kCheckpointName).c_str());
}

Result<std::optional<Manifest>> take_interrupted(Directory& directory, const Manifest& wanted,
                                                 const BackupOptions& options) {
  std::optional<Manifest> taken;
  for (const std::string& id : std::vector(directory.partial_ids())) {
    Result<Manifest> begun = read_checkpoint(directory, id);
    if (!begun.ok() && begun.status().code() != StatusCode::kCorruption) return begun.status();
    if (begun.ok() && begun->started_at_ms <= wanted.started_at_ms &&
        wanted.started_at_ms - begun->started_at_ms <= kResumableForMs) {
      if (!is_same_series(*begun, wanted)) continue;
      if (!taken && can_become(*begun, wanted, options)) {
        taken = *std::move(begun);
        continue;
      }
    }
    if (Status status = directory.remove_partial(id); !status.ok()) return status;
  }
  if (!taken) return taken;
  if (Status status = forget_damaged_slices(directory.partial_path(taken->id), options, *taken); !status.ok())
    return status;
  return taken;
}

}  // namespace ringkv::backup
