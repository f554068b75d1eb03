"""A cluster of release 0.3.0 is upgraded and then limits a bucket, while the clients of that release keep working.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/compatibility/limits_upgrade_test.py
"""
import unittest

from old_release import NEW, V0_3, VersionedCluster, program
from processes import DONE, FORBIDDEN, LONG, WRONG_USE, run, wait_joined, wait_until

LIMIT = ("bucket", "set", "", "--max-size", "5")


@unittest.skipUnless(LONG, "for --long")
class FirstLimit(unittest.TestCase):
    def test_it_needs_new_members_and_holds_for_old_clients(self) -> None:
        cluster = self.enterContext(VersionedCluster([V0_3, NEW, NEW], flags=("--partitions", "16")))
        n1, n2, _ = cluster.live()
        wait_joined(n2)

        def old(*words: str) -> int:
            return run(program("kvctl", V0_3), "--node", n1.address, *words).returncode

        self.assertEqual(old("put", "ada", "milk", "--w", "3"), DONE)
        for node, reason in ((n1, b"before 0.4.0"), (n2, b"bucket-limits needs a newer release on n1")):
            for words in (LIMIT, ("bucket", "create", "b", "--max-size", "5")):
                answer = node.kvctl(*words)
                self.assertEqual(answer.returncode, FORBIDDEN, answer.stderr)
                self.assertIn(reason, answer.stderr)
        cluster.restart(n1, NEW)
        wait_until(lambda: n1.kvctl(*LIMIT).returncode == DONE, "the limit")

        wait_until(lambda: (old("del", "new"), old("put", "new", "v")) == (DONE, WRONG_USE), "a refusal")
        for words in (("get", "ada"), ("put", "ada", "tea"), ("dump",), ("bucket", "list"), ("transfers",),
                      ("bucket", "set", "", "--r", "1"), ("del", "ada")):
            self.assertEqual(old(*words), DONE, words)
        self.assertEqual([bucket["max_bytes"] for bucket in n1.json("bucket", "list")], [5])


if __name__ == "__main__":
    unittest.main()
