// Small files that only the node's user may read: keys, certificates and tokens. All calls block.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

#include "ringkv/status.h"

namespace ringkv {

inline constexpr size_t kSmallFileBytesMax = size_t{1} << 20;

// The error is INVALID_ARGUMENT, and names the file and the fault.
Result<std::string> read_small_file(const std::filesystem::path& path);
// Like read_small_file, but it refuses a file that is open to others than its owner and group.
Result<std::string> read_secret_file(const std::filesystem::path& path);

// False only if the file is certainly not there.
bool may_exist(const std::filesystem::path& path);

// Writes the file with mode 0600, and makes its directory if that is missing. After a crash the file has
// either its old or its new contents. A file that already has these contents is left alone, so that this
// succeeds on a full disk. The errors of both functions are OUT_OF_SPACE or UNAVAILABLE.
Status write_private_file(const std::filesystem::path& path, std::string_view contents);
// A missing file is no error.
Status remove_private_file(const std::filesystem::path& path);

// The error of a system call that has just failed: "can't VERB PATH: REASON".
Status file_error(std::string_view verb, const std::filesystem::path& path);

}  // namespace ringkv
