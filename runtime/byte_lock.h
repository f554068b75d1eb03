// Advisory locks on single bytes of a file (F_OFD_SETLK). A lock belongs to the open file, so two opens in
// one process exclude each other too. Unlike flock(), a lock can be tested without being taken. No call
// waits.
#pragma once

#include <fcntl.h>
#include <unistd.h>

namespace ringkv {

// `kind` is F_RDLCK, F_WRLCK or F_UNLCK. If it returns false, errno is EAGAIN for a conflict.
inline bool set_byte_lock(int descriptor, off_t byte, short kind) {
  const struct flock lock = {.l_type = kind, .l_whence = SEEK_SET, .l_start = byte, .l_len = 1, .l_pid = 0};
  return ::fcntl(descriptor, F_OFD_SETLK, &lock) == 0;
}

// Whether another open file has a lock there. It is true as well if the file system can't tell.
inline bool is_byte_locked(int descriptor, off_t byte) {
  struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = byte, .l_len = 1, .l_pid = 0};
  return ::fcntl(descriptor, F_OFD_GETLK, &lock) != 0 || lock.l_type != F_UNLCK;
}

}  // namespace ringkv
