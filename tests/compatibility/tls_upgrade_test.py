"""A plain cluster of release 0.1.0 is upgraded and turns on TLS while clients use it.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/security python3 tests/compatibility/tls_upgrade_test.py
"""
import unittest

from checks import local, stop, succeed
from migration import MigrationCase
from old_release import NEW, V0_1, VersionedCluster, program
from processes import FAILED, FORBIDDEN, LONG, run


@unittest.skipUnless(LONG, "for --long")
class TlsUpgrade(MigrationCase):
    def test_no_request_fails_and_the_old_release_is_refused_afterwards(self):
        cluster = self.enterContext(VersionedCluster([V0_1] * 3))
        n1, n2, n3 = cluster.live()
        old_kvctl = (program("kvctl", V0_1), "--node", n1.address)
        with self.plain_load(cluster) as load:
            self.restart_with_key(cluster, n1, load)
            self.restart_with_key(cluster, n2, load)
            self.assert_refused(n1.kvctl("tls", "enable"), "n3: it runs a release without TLS", FAILED)
            self.go_back_and_forth(cluster, n2)
            self.restart_with_key(cluster, n3, load)
            self.enable(cluster, load)
        succeed(run(*old_kvctl, "put", "old", "value"))
        self.require(cluster, wait=False)

        self.assert_refused(run(*old_kvctl, "get", "old"), "requires TLS and a token", FAILED)
        n4 = cluster.add(4, V0_1)
        code, said = n4.refused()
        self.assertEqual(code, FORBIDDEN, said)
        self.assertRegex(said, r"n4 runs a release without features that this cluster uses \(tls\)")
        stop(n3)
        n3.program, n3.flags = program("kvnode", V0_1), ()
        self.assertIn("ring description: format 6", n3.refused()[1])
        n3.program = program("kvnode", NEW)
        self.assertEqual(succeed(local(n3.start(), "get", "old")), "value")

    def go_back_and_forth(self, cluster, node):
        """Before `tls enable`, the old release still opens a directory that has a key."""
        for node.program, node.flags in ((program("kvnode", V0_1), ()), (node.program, node.flags)):
            stop(node)
            node.start()
            cluster.wait_all_up()


if __name__ == "__main__":
    unittest.main()
