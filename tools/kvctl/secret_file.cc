#include "tools/kvctl/secret_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

// The file is complete in any case, so a directory that can't be synced is no error.
void sync_directory_of(const std::filesystem::path& file) {
  const std::filesystem::path directory = file.has_parent_path() ? file.parent_path() : ".";
  const int descriptor = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) return;
  (void)::fsync(descriptor);
  ::close(descriptor);
}

bool rename_unless_taken(const std::string& from, const std::string& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  // NFS doesn't know that flag.
  if (errno != EINVAL || ::link(from.c_str(), to.c_str()) != 0) return false;
  ::unlink(from.c_str());
  return true;
}

}  // namespace

SecretFile::~SecretFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
  if (!draft_.empty()) ::unlink(draft_.c_str());
}

Status SecretFile::failure() const {
  const int error = errno;
  return invalid_argument(escaped(path_) + " can't be written: " + std::generic_category().message(error));
}

Status SecretFile::prepare() {
  if (struct stat existing = {}; ::lstat(path_.c_str(), &existing) == 0) {
    if (!S_ISREG(existing.st_mode)) return invalid_argument(escaped(path_) + " is not a regular file");
    if (!overwrite_) return invalid_argument(escaped(path_) + " exists already; --overwrite replaces it");
  }
  std::string draft = path_ + ".XXXXXX";
  descriptor_ = ::mkostemp(draft.data(), O_CLOEXEC);  // with mode 0600
  if (descriptor_ < 0) return failure();
  draft_ = std::move(draft);
  // A full disk still takes an empty file. commit() overwrites this byte.
  return ::pwrite(descriptor_, "\n", 1, 0) == 1 ? Status() : failure();
}

Status SecretFile::commit(std::string_view content) {
  while (!content.empty()) {
    const ssize_t written = ::write(descriptor_, content.data(), content.size());
    if (written < 0 && errno != EINTR) return failure();
    if (written > 0) content.remove_prefix(static_cast<size_t>(written));
  }
  if (::fsync(descriptor_) != 0) return failure();
  const bool renamed =
      overwrite_ ? std::rename(draft_.c_str(), path_.c_str()) == 0 : rename_unless_taken(draft_, path_);
  if (!renamed) return failure();
  draft_.clear();
  sync_directory_of(path_);
  return {};
}

}  // namespace ringkv::tools
