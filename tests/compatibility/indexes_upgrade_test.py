"""A cluster of release 0.4.0 is upgraded and then gets an index, while the clients of that release keep working.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/compatibility/indexes_upgrade_test.py
"""
import tempfile
import unittest

from old_release import NEW, V0_4, VersionedCluster, program
from processes import DONE, FORBIDDEN, LONG, WRONG_USE, run, wait_joined, wait_until

CREATE = ("index", "create", "", "by-n", "--field", "n:number")
SCAN = ("scan", "--index", "by-n")


@unittest.skipUnless(LONG, "for --long")
class FirstIndex(unittest.TestCase):
    def test_it_needs_new_members_and_lists_the_writes_of_old_clients(self) -> None:
        cluster = self.enterContext(VersionedCluster([V0_4, NEW, NEW], flags=("--partitions", "16")))
        n1, n2, _ = cluster.live()
        wait_joined(n2)

        def old(*words: str) -> None:
            answer = run(program("kvctl", V0_4), "--node", n1.address, *words)
            self.assertEqual(answer.returncode, DONE, (words, answer.stderr))

        old("put", "ada", '{"n": 2}', "--w", "3")
        for node, words, code, reason in ((n1, CREATE, FORBIDDEN, b"before 0.5.0"),
                                          (n1, SCAN, FORBIDDEN, b"before 0.5.0"),
                                          (n2, CREATE, FORBIDDEN, b"indexes needs a newer release on n1"),
                                          (n2, SCAN, WRONG_USE, b"has no index")):
            answer = node.kvctl(*words)
            self.assertEqual((answer.returncode, answer.stdout), (code, b""), answer.stderr)
            self.assertIn(reason, answer.stderr)
        cluster.restart(n1, NEW)
        wait_until(lambda: n1.kvctl(*CREATE).returncode == DONE, "the index")

        backups = self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-"))
        old("backup", "create", backups)
        for words in (("backup", "verify", backups, "--against-cluster"), ("restore", backups, "--mode", "overwrite"),
                      ("put", "bob", '{"n": 1}'), ("scan",), ("dump",), ("bucket", "list"), ("transfers",), ("scrub",),
                      ("bucket", "set", "", "--w", "3")):
            old(*words)
        self.assertEqual(n1.kvctl(*SCAN).stdout, b"bob\nada\n")
        cluster.check_downgrade_is_refused(n1, V0_4)


if __name__ == "__main__":
    unittest.main()
