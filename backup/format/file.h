// Files whose errors name the path and the cause.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "ringkv/status.h"
#include "util/file_io.h"

namespace ringkv::backup {

// "can't VERB PATH: CAUSE", with OUT_OF_SPACE, FORBIDDEN or UNAVAILABLE according to `error`, an errno.
Status file_error(std::string_view verb, const std::string& path, int error);

class File {
 public:
  // CORRUPTION if the file is missing or isn't a regular file. The messages of CORRUPTION leave out the path,
  // here and in read(), because the caller reports it.
  static Result<File> open(const std::string& path);
  // Makes an empty file with mode 0600, in place of any that exists.
  static Result<File> create(const std::string& path);
  // Makes an empty file in TMPDIR or /tmp, for writing and reading. It disappears when it is closed.
  static Result<File> create_temporary();

  File(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}

  int descriptor() const { return descriptor_.number(); }

  // Returns 0 at the end.
  Result<size_t> read(char* buffer, size_t bytes_max);
  // Reads exactly `bytes` bytes at `position`, or fails.
  Status read_at(off_t position, char* buffer, size_t bytes);
  Status write(std::string_view bytes);
  Status sync();

 private:
  FileDescriptor descriptor_;
  std::string path_;
};

// Fails like File::open, and with CORRUPTION if the file is larger than `bytes_max`.
Result<std::string> read_file(const std::string& path, size_t bytes_max);

// Writes and syncs PATH.tmp, and renames it. The caller syncs the folder if the new name must be durable.
Status replace_file(const std::string& path, std::string_view bytes);

Status sync_folder(const std::string& path);

}  // namespace ringkv::backup
