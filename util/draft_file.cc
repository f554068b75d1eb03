#include "util/draft_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>

namespace ringkv {
namespace {

FileError last_error(std::string_view verb, const std::string& path) {
  const int number = errno;
  return {verb, path, number};
}

bool rename_unless_taken(const std::string& from, const std::string& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  // NFS doesn't know that flag.
  if (errno != EINVAL || ::link(from.c_str(), to.c_str()) != 0) return false;
  ::unlink(from.c_str());
  return true;
}

}  // namespace

DraftFile::~DraftFile() {
  if (!draft_path_.empty()) ::unlink(draft_path_.c_str());
}

std::optional<FileError> DraftFile::create(std::string_view suffix) {
  std::string name = path_ + std::string(suffix);
  if (suffix.ends_with("XXXXXX")) {
    file_ = FileDescriptor(::mkostemp(name.data(), O_CLOEXEC));
  } else if (::unlink(name.c_str()) == 0 || errno == ENOENT) {
    // O_EXCL, so that neither a symbolic link nor the mode of an earlier file is taken over.
    file_ = FileDescriptor::open(name, O_WRONLY | O_CREAT | O_EXCL);
  }
  if (!file_) return last_error("create", name);
  draft_path_ = std::move(name);
  return std::nullopt;
}

std::optional<FileError> DraftFile::write(std::string_view bytes) {
  if (!write_fully(file_.number(), bytes)) return last_error("write", draft_path_);
  return std::nullopt;
}

std::optional<FileError> DraftFile::commit(const CommitOptions& options) {
  if (::fsync(file_.number()) != 0) return last_error("sync", draft_path_);
  const bool renamed = options.overwrite ? std::rename(draft_path_.c_str(), path_.c_str()) == 0
                                         : rename_unless_taken(draft_path_, path_);
  if (!renamed) return last_error("replace", path_);
  draft_path_.clear();
  const std::string directory = directory_of(path_);
  if (options.sync_directory && !sync_directory_of(path_)) return last_error("sync", directory);
  return std::nullopt;
}

std::optional<FileError> write_through_draft(const std::string& path, std::string_view suffix,
                                             std::string_view contents, const CommitOptions& options) {
  DraftFile draft(path);
  if (std::optional<FileError> error = draft.create(suffix)) return error;
  if (std::optional<FileError> error = draft.write(contents)) return error;
  return draft.commit(options);
}

}  // namespace ringkv
