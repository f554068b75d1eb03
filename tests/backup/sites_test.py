"""Backups and restores of local buckets, in clusters with two sites."""
import unittest

from backups import as_state, manifest_of, state_of
from restoring import RestoreCase, numbered
from processes import Cluster, Node

CARTS = numbered(60)


class LocalBuckets(RestoreCase):
    def two_sites(self):
        return self.enterContext(Cluster(4, flags=("--partitions", "16", "--replicas", "2"), spare=0, sites=2))

    def test_a_backup_has_the_local_writes_of_both_sites_and_restores_the_scope(self):
        cluster = self.two_sites()
        self.ctl(cluster["n1"], "bucket", "create", "carts", "--scope", "local", "--w", "1")
        self.ctl(cluster["n1"], "wait", "converged")
        self.fill(cluster["n1"], CARTS, "carts")
        self.fill(cluster["n3"], {"far": "v"}, "carts")

        backup = self.back_up(cluster["n1"])

        self.assertEqual((manifest_of(backup)["format"], manifest_of(backup)["degraded"]), (3, False))
        self.assertEqual(state_of(backup), as_state({**CARTS, "far": "v"}, "carts"))
        target = self.enterContext(Node("--partitions", "16"))
        self.assertEqual(self.restore(target), {"written": len(CARTS) + 1})
        self.assertEqual(self.buckets(target)["carts"], self.buckets(cluster["n1"])["carts"])
        self.assertEqual(self.buckets(target)["carts"]["scope"], "local")

    def test_a_restored_local_w_must_fit_into_one_site(self):
        source = self.enterContext(Cluster(3, flags=("--partitions", "16"), spare=0))["n1"]
        for name, scope in (("carts", "local"), ("orders", "global")):
            self.ctl(source, "bucket", "create", name, "--scope", scope, "--w", "3")
        self.fill(source, CARTS, "carts")
        self.back_up(source)
        cluster = self.two_sites()

        warnings = self.ctl(cluster["n1"], "restore", self.backups).stderr

        self.assertRegex(warnings, "carts.*w is lowered from 3 to 2.*smallest site")
        self.assertEqual({name: bucket["w"] for name, bucket in self.buckets(cluster["n1"]).items()},
                         {"": 0, "carts": 2, "orders": 3})
        self.ctl(cluster["n1"], "wait", "converged")
        self.assertEqual(self.values(cluster["n3"], "carts"), CARTS)


if __name__ == "__main__":
    unittest.main()
