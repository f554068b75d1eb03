#include "tools/kvnode/text_file.h"

#include <cerrno>
#include <cstring>
#include <fstream>

#include "ringkv/text.h"

namespace ringkv::tools {

Result<std::string> read_text_file(const std::string& path, std::string_view kind, size_t bytes_max) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  std::ifstream in(path, std::ios::binary);
  std::string text(bytes_max + 1, '\0');
  if (in) in.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!in.is_open() || in.bad()) return invalid_argument(path + ": can't be read: " + std::strerror(errno));
  text.resize(static_cast<size_t>(in.gcount()));
  if (text.size() > bytes_max)
    return invalid_argument(path + ": " + std::string(kind) + " has at most " + human_bytes(bytes_max));
  if (text.contains('\0')) return invalid_argument(path + ": the file is UTF-16 or binary; save it as UTF-8");
  if (text.starts_with(kByteOrderMark)) text.erase(0, kByteOrderMark.size());
  return text;
}

}  // namespace ringkv::tools
