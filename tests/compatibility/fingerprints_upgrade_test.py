"""Backups have format 1 while a member runs release 0.5.0, and format 3 afterwards. A downgrade stays possible.

The kvctl of 0.6.0 and today's continue each other's chains in format 3.

Run by hand:
    RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/fingerprints_upgrade_test.py
"""
import functools
import json
import unittest

from backups import BackupCase, as_state, create, fill, manifest_of, numbered
from old_release import NEW, V0_5, V0_6, VersionedCluster, program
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

    def old_create(self, node, directory, release=V0_5):
        answer = run(program("kvctl", release), "--node", node.address, "--json", "backup", "create", directory)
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

    def test_a_chain_in_format_3_goes_on_through_an_upgrade_and_back(self):
        cluster = self.enterContext(VersionedCluster([V0_6] * 3, flags=("--partitions", "16")))
        n1 = cluster["n1"]
        old_create = functools.partial(self.old_create, release=V0_6)
        wait_joined(n1)
        self.pairs = numbered(2000)
        fill(n1, self.pairs)
        self.change_and_check(n1, old_create, 3, "full")

        for node, version in (*((node, NEW) for node in cluster.live()), (n1, V0_6)):
            cluster.restart(node, version)
            self.change_and_check(node, create, 3, "incremental")
            self.change_and_check(node, old_create, 3, "incremental")


if __name__ == "__main__":
    unittest.main()
