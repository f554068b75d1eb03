"""A library that a node preloads, so that its files can fail.

The next sync of the log fails if the file $FAIL_SYNC exists. Every write to a file of RocksDB fails with ENOSPC while
the file $NO_SPACE exists. Every sync hangs while $HUNG_DISK exists, and takes 3 s while $SLOW_DISK exists.
"""
import pathlib
import subprocess

from disk_test import SHIM

NO_SPACE = r"""
ssize_t write(int fd, const void* bytes, size_t count) {
  static ssize_t (*real)(int, const void*, size_t);
  if (!real) real = (ssize_t (*)(int, const void*, size_t))dlsym(RTLD_NEXT, "write");
  const char* trigger = getenv("NO_SPACE");
  char link[64], path[PATH_MAX + 1] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (trigger && access(trigger, F_OK) == 0 && readlink(link, path, PATH_MAX) > 0 && strstr(path, "/data/db/")) {
    errno = ENOSPC;
    return -1;
  }
  return real(fd, bytes, count);
}
"""


def build_shim(folder: pathlib.Path) -> pathlib.Path:
    library = folder / "shim.so"
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", library, "-xc", "-", "-ldl"], input=(SHIM + NO_SPACE).encode(),
                   check=True)
    return library
