#include "backup/directory.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <filesystem>

#include "backup/format/backup_id.h"
#include "base/security/sha256.h"
#include "base/text.h"
#include "util/local_path.h"

namespace ringkv::backup {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kFormatPrefix = "ringkv backup format ";
constexpr size_t kSmallFileBytesMax = 1024;

Result<std::vector<std::string>> names_in(const std::string& path) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator entry(path, error); !error && entry != fs::directory_iterator();
       entry.increment(error))
    names.push_back(entry->path().filename());
  if (error == std::errc::no_such_file_or_directory)
    return invalid_argument(cat("the backup directory ", path, " doesn't exist"));
  if (error == std::errc::not_a_directory) return invalid_argument(cat(path, " isn't a directory"));
  if (error) return file_error("list", path, error.value());
  return names;
}

Status make_folder(const std::string& path) {
  std::error_code error;
  if (fs::exists(path, error)) return {};
  fs::path folder = fs::absolute(path, error);
  while (!folder.has_filename() && folder.has_relative_path()) folder = folder.parent_path();
  if (!error) fs::create_directories(folder.parent_path(), error);
  if (error) return file_error("create", path, error.value());
  if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return file_error("create", path, errno);
  // The parent needn't be readable, and the backups are as good without this.
  (void)sync_folder(folder.parent_path());
  return {};
}

Status remove_folder(const std::string& path) {
  std::error_code error;
  fs::remove_all(path, error);
  return error ? file_error("remove", path, error.value()) : Status();
}

Result<uint64_t> read_format(const std::string& path) {
  const Result<std::string> text = read_file(path + "/FORMAT", kSmallFileBytesMax);
  if (!text.ok() && text.status().code() != StatusCode::kCorruption) return text.status();
  uint64_t format = 0;
  if (text.ok() && text->starts_with(kFormatPrefix))
    std::from_chars(text->data() + kFormatPrefix.size(), text->data() + text->size(), format);
  if (format == 0) {
    return corruption(cat(path, "/FORMAT is damaged or missing; it should hold the line '", kFormatPrefix,
                          kFirstFormat, "'"));
  }
  if (format <= kNewestFormat) return format;
  return invalid_argument(cat(path, " has backup format ", format,
                              ", and this release reads only up to format ", kNewestFormat,
                              "; use a newer ringkv"));
}

// Returns true if the folder is a backup directory, and false if it may become one.
Result<bool> has_format(const std::string& path, Directory::Access access) {
  const Result<std::vector<std::string>> names = names_in(path);
  if (!names.ok()) return names.status();
  const auto has = [&names](const auto& is_wanted) {
    return std::any_of(names->begin(), names->end(), is_wanted);
  };
  if (has([](const std::string& name) { return name == "FORMAT" || is_backup_id(name); })) {
    if (Status status = read_format(path).status(); !status.ok()) return status;
    return true;
  }
  if (has([](const std::string& name) { return name == "manifest.sha256"; }))
    return invalid_argument(cat(path, " is a single backup; give the directory above it"));
  if (access != Directory::Access::kCreate) return invalid_argument(cat(path, " isn't a backup directory"));
  if (has([](const std::string& name) {
        return name != "LOCK" && name != "FORMAT.tmp" && name != "lost+found";
      }))
    return invalid_argument(cat(path, " holds other files than backups; give a new or empty directory"));
  return false;
}

Status write_format(const std::string& path, uint32_t format) {
  if (Status status = replace_file(path + "/FORMAT", cat(kFormatPrefix, format, "\n")); !status.ok())
    return status;
  return sync_folder(path);
}

Result<std::optional<File>> lock_directory(const std::string& path, Directory::Access access) {
  const bool is_reader = access == Directory::Access::kRead;
  const std::string lock = path + "/LOCK";
  const int descriptor =
      ::open(lock.c_str(), (is_reader ? O_RDONLY : O_RDWR) | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0600);
  if (descriptor < 0) {
    // A read-only copy may have been made without the lock file.
    if (is_reader && (errno == EROFS || errno == EACCES)) return std::optional<File>();
    return file_error("open", lock, errno);
  }
  File file(descriptor, lock);
  if (::flock(descriptor, (is_reader ? LOCK_SH : LOCK_EX) | LOCK_NB) == 0)
    return std::optional(std::move(file));
  if (errno != EWOULDBLOCK) return file_error("lock", lock, errno);
  return unavailable(cat(path, " is in use by another backup command; try again when that has finished"));
}

}  // namespace

Result<Directory> Directory::open(const std::string& given, Access access) {
  if (given.empty() || given.contains('\0'))
    return invalid_argument("the name of the backup directory is empty or has a zero byte");
  if (Status status = check_local_path(given); !status.ok()) return status;
  const std::string path = absolute_path(given);
  if (access == Access::kCreate) {
    if (Status status = make_folder(path); !status.ok()) return status;
  }
  const Result<bool> is_made = has_format(path, access);
  if (!is_made.ok()) return is_made.status();
  Result<std::optional<File>> lock = lock_directory(path, access);
  if (!lock.ok()) return lock.status();
  if (!*is_made) {
    // Only the owner may change the mode. The folders inside are private in any case.
    (void)::chmod(path.c_str(), 0700);
    if (Status status = write_format(path, kFirstFormat); !status.ok()) return status;
  }
  Directory directory(path, *std::move(lock));
  if (Status status = directory.read_names(access); !status.ok()) return status;
  return directory;
}

Status Directory::raise_format(uint32_t format) {
  const Result<uint64_t> present = read_format(path_);
  if (!present.ok()) return present.status();
  return *present < format ? write_format(path_, format) : Status();
}

Status Directory::read_names(Access access) {
  const Result<std::vector<std::string>> names = names_in(path_);
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    const std::string id = name.substr(0, name.find('.'));
    if (!is_backup_id(id)) continue;
    if (name == id) ids_.push_back(id);
    if (name == id + ".partial") partial_ids_.push_back(id);
    if (name == id + ".removed" && access != Access::kRead) {
      if (Status status = remove_folder(path_of(name)); !status.ok()) return status;
    }
  }
  std::sort(ids_.begin(), ids_.end(), is_earlier_id);
  std::sort(partial_ids_.begin(), partial_ids_.end(), is_earlier_id);
  return {};
}

Result<std::string> Directory::choose(const std::string& id) const {
  if (ids_.empty()) return invalid_argument(cat(path_, " has no finished backup"));
  if (id.empty()) return ids_.back();
  if (std::ranges::contains(ids_, id)) return id;
  return invalid_argument(cat(path_, " has no backup ", display_key(id), "; its newest is ", ids_.back()));
}

Result<Manifest> Directory::manifest(const std::string& id) const {
  const Result<std::string> text = read_file(path_of(id) + "/manifest.json", kManifestBytesMax);
  if (!text.ok()) return text.status();
  const Result<std::string> checksum = read_file(path_of(id) + "/manifest.sha256", kSmallFileBytesMax);
  if (checksum.status().code() == StatusCode::kCorruption)
    return corruption(cat("it can't be checked against manifest.sha256: ", checksum.status().message()));
  if (!checksum.ok()) return checksum.status();
  if (*checksum != sha256_of(*text) + "  manifest.json\n")
    return corruption("its checksum differs from manifest.sha256");
  Result<Manifest> manifest = decode_manifest(*text);
  if (!manifest.ok()) return manifest;
  if (manifest->id != id) return corruption(cat("it belongs to the backup ", manifest->id));
  if (manifest->slices.size() != kSlices) return corruption("it lacks some of the 64 slices");
  return manifest;
}

Result<std::string> Directory::begin(uint64_t started_at_ms) {
  std::string newest = ids_.empty() ? "" : ids_.back();
  if (!partial_ids_.empty() && (newest.empty() || is_earlier_id(newest, partial_ids_.back())))
    newest = partial_ids_.back();
  std::string id = next_backup_id(started_at_ms, newest);
  if (!is_backup_id(id))
    return invalid_argument(cat("no id comes after ", newest, "; use another directory"));
  if (::mkdir(partial_path(id).c_str(), 0700) != 0) return file_error("create", partial_path(id), errno);
  partial_ids_.push_back(id);
  return id;
}

Status Directory::finish(const Manifest& manifest) {
  const std::string folder = partial_path(manifest.id);
  const std::string text = encode_manifest(manifest);
  if (Status status = replace_file(folder + "/manifest.json", text); !status.ok()) return status;
  // This is the form that `sha256sum --check` reads.
  if (Status status = replace_file(folder + "/manifest.sha256", sha256_of(text) + "  manifest.json\n");
      !status.ok())
    return status;
  if (Status status = sync_folder(folder); !status.ok()) return status;
  if (std::rename(folder.c_str(), path_of(manifest.id).c_str()) != 0)
    return file_error("rename", folder, errno);
  std::erase(partial_ids_, manifest.id);
  ids_.insert(std::upper_bound(ids_.begin(), ids_.end(), manifest.id, is_earlier_id), manifest.id);
  return sync_folder(path_);
}

Status Directory::remove_partial(const std::string& id) {
  if (Status status = remove_folder(partial_path(id)); !status.ok()) return status;
  std::erase(partial_ids_, id);
  return {};
}

Result<uint64_t> Directory::remove(const std::string& id) {
  const std::string removed = path_of(id + ".removed");
  if (std::rename(path_of(id).c_str(), removed.c_str()) != 0) return file_error("remove", path_of(id), errno);
  if (Status status = sync_folder(path_); !status.ok()) return status;
  std::erase(ids_, id);
  uint64_t bytes = 0;
  if (const Result<std::vector<std::string>> names = names_in(removed); names.ok()) {
    for (const std::string& name : *names) {
      std::error_code error;
      const uintmax_t size = fs::file_size(fs::path(removed) / name, error);
      if (!error) bytes += size;
    }
  }
  if (Status status = remove_folder(removed); !status.ok()) return status;
  return bytes;
}

}  // namespace ringkv::backup
