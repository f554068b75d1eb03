#include "tools/kvctl/secret_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <optional>
#include <system_error>

#include "ringkv/text.h"

namespace ringkv::tools {

Status SecretFile::failure(int error) const {
  return invalid_argument(escaped(path_) + " can't be written: " + std::generic_category().message(error));
}

Status SecretFile::prepare() {
  if (struct stat existing = {}; ::lstat(path_.c_str(), &existing) == 0) {
    if (!S_ISREG(existing.st_mode)) return invalid_argument(escaped(path_) + " is not a regular file");
    if (!overwrite_) return invalid_argument(escaped(path_) + " exists already; --overwrite replaces it");
  }
  if (const std::optional<FileError> error = draft_.create(".XXXXXX")) return failure(error->number);
  // A full disk still takes an empty file. commit() overwrites this byte.
  return ::pwrite(draft_.descriptor(), "\n", 1, 0) == 1 ? Status() : failure(errno);
}

Status SecretFile::commit(std::string_view content) {
  std::optional<FileError> error = draft_.write(content);
  if (!error) error = draft_.commit({.overwrite = overwrite_});
  // The secret can't be made again, so a complete file is kept even if its directory can't be synced.
  return error && !draft_.is_renamed() ? failure(error->number) : Status();
}

}  // namespace ringkv::tools
