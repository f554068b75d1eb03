#include "tools/common/private_stream.h"

#include <fcntl.h>

#include "util/file_io.h"

namespace ringkv::tools {

std::ofstream private_stream(const std::string& path, std::ios::openmode mode) {
  // The descriptor stays open until the stream is, or the reader of a named pipe would see the pipe's end.
  const FileDescriptor file = FileDescriptor::open(path, O_WRONLY | O_CREAT);
  std::ofstream stream;
  if (file)
    stream.open(path, mode);
  else
    stream.setstate(std::ios::failbit);
  return stream;
}

}  // namespace ringkv::tools
