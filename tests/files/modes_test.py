"""New files with keys or values are private to their user, whatever the umask is."""
import os
import stat
import unittest

from file_cases import FileCase
from processes import DONE, WRONG_USE, Node


def mode_of(path):
    return stat.S_IMODE(path.stat().st_mode)


class Modes(FileCase):
    def setUp(self):
        self.addCleanup(os.umask, os.umask(0))
        self.folder = self.node.directory

    def test_a_new_dump_is_private(self):
        self.load("in.csv", "key,value\na,1\n")
        for name in ("new.jsonl", "new.csv.gz"):
            self.kvctl("dump", "--out", self.folder / name)
            self.assertEqual(mode_of(self.folder / name), 0o600, name)

    def test_a_dump_keeps_the_mode_that_the_user_gave_its_file(self):
        self.load("in.csv", "key,value\na,1\n")
        path = self.write("shared.jsonl", "")
        path.chmod(0o640)
        self.kvctl("dump", "--out", path)
        self.assertEqual(mode_of(path), 0o640)

    @unittest.skipUnless(os.geteuid() == 0, "only root can give a file away")
    def test_a_dump_admits_nobody_through_another_owner_or_group(self):
        self.load("in.csv", "key,value\na,1\n")
        for owner, expected in ((0, (0o640, 65534)), (65534, (0o600, os.getegid()))):
            path = self.write(f"of-{owner}.jsonl", "")
            path.chmod(0o640)
            os.chown(path, owner, 65534)
            self.kvctl("dump", "--out", path)
            self.assertEqual((mode_of(path), path.stat().st_gid), expected)

    def test_rejected_rows_and_the_progress_file_are_private(self):
        rejected = self.folder / "rejected.csv"
        self.load("bad.csv", "key,value\na,1\n,2\nb,3\n", "--rejected", rejected, "--stop-on-error", code=WRONG_USE)
        self.assertEqual(mode_of(rejected), 0o600)
        self.assertEqual(mode_of(self.folder / "bad.csv.progress"), 0o600)

    def test_the_logs_of_a_node_are_private(self):
        log, audit = self.folder / "node.log", self.folder / "audit.log"
        with Node("--log-file", log, "--audit-file", audit, "--audit-data") as node:
            self.assertEqual(node.kvctl("put", "k", "v").returncode, DONE)
            self.assertEqual(node.end(), DONE)
        self.assertEqual([mode_of(log), mode_of(audit)], [0o600, 0o600])


if __name__ == "__main__":
    unittest.main()
