"""Processes of release 0.8.0 and of today share one store, as a web server's workers do during an upgrade.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/compatibility/shared_upgrade_test.py
"""
import pathlib
import tempfile
import unittest
from collections.abc import Callable

from old_release import NEW, V0_8, program
from processes import DONE, LONG, run, wait_until
from sharing import Sharer, sharer


@unittest.skipUnless(LONG, "for --long")
class SharedUpgrade(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        self.votes = 0

    def test_each_version_takes_over_from_a_holder_that_closes(self) -> None:
        self.check_takeovers(Sharer.close)

    def test_each_version_takes_over_from_a_holder_that_is_killed(self) -> None:
        self.check_takeovers(Sharer.kill)

    def check_takeovers(self, end: Callable[[Sharer], None]) -> None:
        holder = self.enterContext(sharer(V0_8, self.folder))
        for version in (NEW, V0_8, NEW):
            successor = self.enterContext(sharer(version, self.folder))
            self.assertTrue(holder.is_holder())
            self.vote(holder)
            self.vote(successor)
            self.check_votes(version, "--data")

            end(holder)
            wait_until(successor.is_holder, f"the takeover by {version}")
            self.assertEqual(successor.ask("db.get('votes').values"), [str(self.votes).encode()])
            self.vote(successor)
            holder = successor
        end(holder)
        for version in (V0_8, NEW):
            self.check_votes(version, "--open")

    def vote(self, process: Sharer) -> None:
        self.votes += 1
        self.assertEqual(process.ask("db.increment('votes')"), self.votes)

    def check_votes(self, version: str, flag: str) -> None:
        answer = run(program("kvctl", version), flag, self.folder / "data", "get", "votes")
        self.assertEqual((answer.returncode, answer.stdout), (DONE, str(self.votes).encode()), answer.stderr)


if __name__ == "__main__":
    unittest.main()
