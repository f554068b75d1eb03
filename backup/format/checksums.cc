#include "backup/format/checksums.h"

#include <algorithm>

#include "base/security/sha256.h"
#include "base/text.h"

namespace ringkv::backup {

uint64_t file_bytes_of(const Manifest& manifest) { return info_of(manifest).bytes_written - manifest.bytes; }

Status Checksums::check_file(const std::string& path, const SliceFile& recorded) {
  Result<File> file = File::open(path);
  if (!file.ok()) return file.status();
  Sha256 sha256;
  std::string buffer(std::min<uint64_t>(recorded.bytes, uint64_t{4} << 20) + 1, '\0');
  uint64_t size = 0;
  while (size <= recorded.bytes) {
    const Result<size_t> bytes = file->read(buffer.data(), buffer.size());
    if (!bytes.ok()) return bytes.status();
    if (*bytes == 0) break;
    sha256.add({buffer.data(), *bytes});
    size += *bytes;
    bytes_ += *bytes;
    const double share = static_cast<double>(bytes_) / static_cast<double>(std::max(bytes_total_, bytes_));
    if (on_progress_ && !on_progress_({"checking files", 0, bytes_, share})) return stopped_by_caller();
  }
  if (size < recorded.bytes)
    return corruption(cat("it is cut off after ", size, " of ", recorded.bytes, " bytes"));
  if (size > recorded.bytes)
    return corruption(cat("it is longer than the ", recorded.bytes, " bytes written"));
  return sha256.finish() == recorded.sha256 ? Status() : corruption("its checksum differs from the manifest");
}

Result<std::vector<BackupDamage>> Checksums::check(const Directory& directory, const Manifest& manifest) {
  std::vector<BackupDamage> damage;
  for (const auto& [index, slice] : manifest.slices) {
    if (!slice.file) continue;
    const std::string name = manifest.id + '/' + file_name_of(index, manifest.format());
    const Status status = check_file(directory.path_of(name), *slice.file);
    if (status.ok()) continue;
    if (status.code() != StatusCode::kCorruption) return status;
    damage.push_back({name, status.message()});
  }
  return damage;
}

Result<std::vector<BackupDamage>> check_checksums(const Directory& directory, const Chain& chain,
                                                  const BackupProgressCallback& on_progress) {
  uint64_t bytes = 0;
  for (const Manifest& manifest : chain.manifests) bytes += file_bytes_of(manifest);
  Checksums checksums(on_progress, bytes);
  std::vector<BackupDamage> damage = chain.damage;
  for (const Manifest& manifest : chain.manifests) {
    const Result<std::vector<BackupDamage>> found = checksums.check(directory, manifest);
    if (!found.ok()) return found.status();
    damage.insert(damage.end(), found->begin(), found->end());
  }
  return damage;
}

}  // namespace ringkv::backup
