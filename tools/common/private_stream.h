// Opens an output stream for a file that other users must not read.
#pragma once

#include <fstream>
#include <string>

namespace ringkv::tools {

// A new file gets mode 0600 whatever the umask is, and an existing file keeps its mode. If the stream has
// failed, errno says why.
std::ofstream private_stream(const std::string& path, std::ios::openmode mode = std::ios::trunc);

}  // namespace ringkv::tools
