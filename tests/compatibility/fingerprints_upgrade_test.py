"""Backups have format 1 while a member runs release 0.5.0, and format 3 afterwards. A downgrade stays possible.

Run by hand:
    RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/fingerprints_upgrade_test.py
"""
import json
import unittest

from backups import BackupCase, as_state, create, fill, manifest_of, numbered
from old_release import NEW, V0_5, VersionedCluster, program
from processes import DONE, LONG, run, wait_converged, wait_joined


@unittest.skipUnless(LONG, "for --long")
class FirstFingerprints(BackupCase):
    def change_and_check(self, node, back_up, number, kind):
        changes = numbered(5, f"change {len(self.pairs)}") | {f"new:{len(self.pairs)}": "v"}
        self.pairs |= changes
        fill(node, changes)
        wait_converged(node)
        report = back_up(node, self.backups)
        self.check(report, as_state(self.pairs))
        self.assertEqual((manifest_of(self.backups / report["id"])["format"], report["kind"], report["one_moment"]),
                         (number, kind, True))

    def old_create(self, node, directory):
        answer = run(program("kvctl", V0_5), "--node", node.address, "--json", "backup", "create", directory)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return json.loads(answer.stdout)

    def test_the_format_follows_the_oldest_member(self):
        cluster = self.enterContext(VersionedCluster([V0_5, NEW, NEW], flags=("--partitions", "16")))
        n1, n2, _ = cluster.live()
        wait_joined(n2)
        self.pairs = numbered(2000)
        fill(n2, self.pairs)
        self.change_and_check(n1, self.old_create, 1, "full")
        self.change_and_check(n1, create, 1, "incremental")
        self.change_and_check(n2, create, 1, "incremental")
        self.change_and_check(n2, self.old_create, 1, "incremental")

        cluster.restart(n1, NEW)
        self.change_and_check(n1, self.old_create, 1, "incremental")
        self.change_and_check(n1, create, 3, "full")
        self.change_and_check(n2, create, 3, "incremental")

        cluster.restart(n1, V0_5)
        self.change_and_check(n2, create, 1, "full")


if __name__ == "__main__":
    unittest.main()
