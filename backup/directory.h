// A directory of backups, locked for as long as this object lives (docs/internals/backup.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "backup/format/file.h"
#include "backup/format/manifest.h"

namespace ringkv::backup {

class Directory {
 public:
  enum class Access : uint8_t {
    kRead,    // shares the lock, and works on a read-only file system
    kChange,  // holds the lock alone
    kCreate,  // also makes the directory if it is missing or empty
  };

  static Result<Directory> open(const std::string& given, Access access);

  const std::string& path() const { return path_; }
  std::string path_of(const std::string& name) const { return path_ + '/' + name; }

  // The finished backups, oldest first, as they were when the directory was opened or last changed.
  const std::vector<std::string>& ids() const { return ids_; }
  // Returns `id`, or the newest if it is empty. INVALID_ARGUMENT if there is no such backup.
  Result<std::string> choose(const std::string& id) const;
  // CORRUPTION if the manifest is damaged. That message names no path.
  Result<Manifest> manifest(const std::string& id) const;

  // The rest needs kChange or kCreate.

  // Call this before writing a backup of that format. Older releases then refuse the whole directory. They
  // would otherwise take the backup for damaged, and prune the backups that it rests on.
  Status raise_format(uint32_t format);

  // The backups that were begun and not finished, oldest first.
  const std::vector<std::string>& partial_ids() const { return partial_ids_; }
  std::string partial_path(const std::string& id) const { return path_of(id + ".partial"); }
  // Makes the folder of a new backup, and returns its id, which comes after all others.
  Result<std::string> begin(uint64_t started_at_ms);
  // Writes the manifest and gives the folder its final name. The other files must be synced already.
  Status finish(const Manifest& manifest);
  Status remove_partial(const std::string& id);
  // Returns the bytes that were freed. The backup disappears in one step, even after a crash.
  Result<uint64_t> remove(const std::string& id);

 private:
  Directory(std::string path, std::optional<File> lock) : path_(std::move(path)), lock_(std::move(lock)) {}

  Status read_names(Access access);

  std::string path_;
  std::optional<File> lock_;
  std::vector<std::string> ids_;
  std::vector<std::string> partial_ids_;
};

}  // namespace ringkv::backup
