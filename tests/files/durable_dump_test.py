"""A dump that kvctl has reported as done survives a power cut."""
import errno
import os
import subprocess
import unittest
from unittest import mock

from file_cases import FileCase
from processes import DONE, FAILED

# Logs each fsync and rename. If DIRECTORY_ERRNO is not 0, the fsync of a directory fails with it.
SHIM = r"""
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static void note(const char* call, const char* path) {
  FILE* log = fopen(getenv("FILE_CALLS"), "a");
  fprintf(log, "%s %s\n", call, path);
  fclose(log);
}

int fsync(int descriptor) {
  char link[64], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  if (readlink(link, path, sizeof path - 1) > 0) note("fsync", path);
  struct stat about;
  if (fstat(descriptor, &about) == 0 && S_ISDIR(about.st_mode) && (errno = atoi(getenv("DIRECTORY_ERRNO")))) return -1;
  return syscall(SYS_fsync, descriptor);
}

int rename(const char* from, const char* to) {
  note("rename", to);
  return renameat(AT_FDCWD, from, AT_FDCWD, to);
}
"""


class DurableDump(FileCase):
    def setUp(self):
        self.folder = self.node.directory.resolve()
        subprocess.run(["gcc", "-shared", "-fPIC", "-x", "c", "-o", self.folder / "shim.so", "-"],
                       input=SHIM, text=True, check=True)
        self.load("in.csv", "key,value\na,1\n")

    def calls_of_dump(self, path, directory_errno=0, code=DONE):
        log = self.write("calls", "")
        with mock.patch.dict(os.environ, LD_PRELOAD=str(self.folder / "shim.so"), FILE_CALLS=str(log),
                             DIRECTORY_ERRNO=str(directory_errno)):
            self.kvctl("dump", "--out", path, code=code)
        return [line.split(".partial-")[0] for line in log.read_text().splitlines()]

    def test_the_directory_is_synced_after_the_rename(self):
        for name in ("out.jsonl", "out.csv.gz"):
            path = self.folder / name
            self.assertEqual(self.calls_of_dump(path), [f"fsync {path}", f"rename {path}", f"fsync {self.folder}"])

    def test_behind_a_link_the_directory_of_the_target_is_synced(self):
        (self.folder / "other").mkdir()
        (self.folder / "link.jsonl").symlink_to(self.write("other/target.jsonl", "old"))
        self.assertEqual(self.calls_of_dump(self.folder / "link.jsonl")[-1], f"fsync {self.folder / 'other'}")

    def test_a_failed_sync_of_the_directory_fails_the_dump(self):
        self.calls_of_dump(self.folder / "failed.jsonl", errno.EIO, code=FAILED)
        self.assert_said("failed.jsonl", os.strerror(errno.EIO))

    def test_a_file_system_that_cannot_sync_directories_takes_the_dump(self):
        self.calls_of_dump(self.folder / "taken.csv", errno.EINVAL)
        self.assertEqual((self.folder / "taken.csv").read_text().splitlines(), ['key,"value"', "a,1"])


if __name__ == "__main__":
    unittest.main()
