"""A restore sends single keys while a member runs release 0.6.0, and runs afterwards. A downgrade stays possible.

Run by hand:
    RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/runs_upgrade_test.py
"""
import json
import unittest

from old_release import NEW, V0_6, VersionedCluster, program
from processes import DONE, LONG, Node, run, statistic, wait_joined
from restoring import RestoreCase, numbered

PAIRS = numbered(3000)


@unittest.skipUnless(LONG, "for --long")
class FirstRuns(RestoreCase):
    def setUp(self):
        super().setUp()
        with Node() as source:
            self.fill(source, PAIRS)
            self.back_up(source)

    def check_restore(self, node, bucket):
        self.assertEqual(self.restore(node, "--bucket", "", "--into", bucket), {"written": len(PAIRS)})
        self.assertTrue(self.values(node, bucket) == PAIRS)

    def test_runs_begin_when_the_last_member_is_upgraded(self):
        cluster = self.enterContext(VersionedCluster([V0_6, NEW, NEW], flags=("--partitions", "16")))
        n1, n2, _ = cluster.live()
        wait_joined(n2)
        self.check_restore(n1, "through-old")
        self.check_restore(n2, "through-new")
        self.assertEqual(statistic(n2, n2, "store.bulk_keys"), 0)

        cluster.restart(n1, NEW)
        self.check_restore(n1, "upgraded")
        self.assertEqual(statistic(n2, n2, "store.bulk_keys"), len(PAIRS))
        answer = run(program("kvctl", V0_6), "--node", n1.address, "restore", self.backups)
        self.assertEqual(answer.returncode, DONE, answer.stderr)

        cluster.restart(n1, V0_6)
        self.assertTrue(self.values(n1, "upgraded") == PAIRS)

    def test_a_restore_goes_on_when_a_member_goes_back(self):
        cluster = self.enterContext(VersionedCluster([NEW] * 3, flags=("--partitions", "16")))
        n1, _, n3 = cluster.live()
        wait_joined(n1)
        process = self.start_slow_restore(n1)

        cluster.restart(n3, V0_6)

        self.assertEqual(json.loads(self.finish(process).stdout)["written"], len(PAIRS))
        self.assertTrue(self.values(n3) == PAIRS)


if __name__ == "__main__":
    unittest.main()
