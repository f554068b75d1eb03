"""Today's library and kvctl open a lone store that processes of release 0.6.0 shared.

The clocks were set to 2012, so the key "expired" was alive then. The first holder closed the store after a backup, and
the second one took over. The key "deleted" was then deleted, "votes" went from 2 to 3, and all processes were killed.
The directory therefore still has the contents of LOCK and SHARED. An archive can't hold the socket.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/shared_store_test.py
"""
import pathlib
import tempfile
import unittest

from fixtures import unpack
from old_release import NEW
from processes import DONE, kvctl, parse_dump, wait_until
from sharing import Sharer, sharer

ARCHIVE = pathlib.Path(__file__).with_name("shared_store.tar.xz")
VALUES = {"plain": [b"value"], "lasting": [b"value"], "votes": [b"3"]}


class SharedStore(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))

    def check_values(self, process: Sharer, values: dict[str, list[bytes]]) -> None:
        self.assertEqual(process.ask("{entry.key.decode(): entry.values for entry in db.scan()}"), values)
        self.assertEqual(process.ask("[entry.key for entry in db.scan(bucket='issues', index='by-n')]"), [b"b", b"a"])

    def test_two_processes_share_it_and_one_takes_over(self) -> None:
        data = unpack(ARCHIVE, "data", self.folder)
        identity = (data / "IDENTITY").read_text()
        with sharer(NEW, self.folder) as first, sharer(NEW, self.folder) as second:
            self.check_values(second, VALUES)
            self.assertEqual(first.ask("db.increment('votes')"), 4)
            first.close()
            wait_until(second.is_holder, "the takeover")
            self.check_values(second, {**VALUES, "votes": [b"4"]})
        self.assertEqual((data / "IDENTITY").read_text(), identity)

    def test_kvctl_opens_it_while_nothing_runs(self) -> None:
        answer = kvctl("--open", unpack(ARCHIVE, "data", self.folder), "dump")
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        self.assertEqual(parse_dump(answer.stdout), {key: {value.decode()} for key, (value,) in VALUES.items()})

    def test_the_library_restores_its_backup(self) -> None:
        unpack(ARCHIVE, "backups", self.folder)
        with sharer(NEW, self.folder) as process:
            self.assertEqual(process.ask("db.restore_backup('backups').expired"), 1)
            self.check_values(process, {**VALUES, "deleted": [b"value"], "votes": [b"2"]})


if __name__ == "__main__":
    unittest.main()
