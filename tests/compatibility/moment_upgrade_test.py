"""Backups have no moment while a member runs release 0.4.0. They have format 3 once all members are new.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/moment_upgrade_test.py
"""
import unittest

from backups import BackupCase, as_state, create, ctl, fill, numbered
from old_release import NEW, V0_4, VersionedCluster, program
from processes import DONE, FAILED, FORBIDDEN, LONG, run, wait_converged, wait_joined


@unittest.skipUnless(LONG, "for --long")
class FirstMoment(BackupCase):
    def test_it_needs_new_members_and_old_tools_share_the_chain_until_then(self) -> None:
        cluster = self.enterContext(VersionedCluster([V0_4, NEW, NEW], flags=("--partitions", "16")))
        n1, n2, _ = cluster.live()
        wait_joined(n2)
        fill(n2, numbered(100))
        for node in (n1, n2):
            report = create(node, self.backups, "--strict")
            self.assertRegex(report["warnings"][0], "not of one moment: .*release")
            self.check(report, as_state(numbered(100)))
            refused = ctl(node, "backup", "create", self.backups, "--moment", "require", code=FAILED)
            self.assertIn(b"release", refused.stderr)
            self.assertIn(b"release", ctl(node, "dump", "--moment", code=FORBIDDEN).stderr)

        old = (program("kvctl", V0_4), "--node", n2.address, "backup")
        for words in (("verify", self.backups, "--against-cluster"), ("create", self.backups)):
            answer = run(*old, *words)
            self.assertEqual(answer.returncode, DONE, answer.stderr)

        cluster.restart(n1, NEW)
        wait_converged(n1)
        self.check(create(n1, self.backups), as_state(numbered(100)))
        self.assertIn(b"use a newer ringkv", run(*old, "create", self.backups).stderr)
        self.assertEqual([(one["kind"], one["one_moment"]) for one in self.offline("list")["backups"]],
                         [("full", False), ("incremental", False), ("incremental", False), ("full", True)])


if __name__ == "__main__":
    unittest.main()
