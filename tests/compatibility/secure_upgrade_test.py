"""A cluster of release 0.8.0 with TLS and typed values is upgraded under load, and one node goes back to 0.8.0.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/security:tests/redis \\
    python3 tests/compatibility/secure_upgrade_test.py
"""
import unittest

from checks import succeed
from clients import Counting
from loads import Kvctl, RedisClient, Updating, check_failures, kvctl_for_each_first_node, wait_for_more_writes
from old_release import NEW, V0_8, VersionedCluster
from processes import LONG, dump, wait_converged, wait_hints_drained, wait_joined, wait_until
from support import tls_context


@unittest.skipUnless(LONG, "for --long")
class SecureUpgrade(unittest.TestCase):
    def start(self, versions):
        self.cluster = self.enterContext(VersionedCluster(versions, tls=True, resp=True))
        self.nodes = self.cluster.live()
        wait_joined(self.nodes[0])
        context = tls_context(ca=self.cluster.ca_file)
        self.redis = {node: self.enterContext(RedisClient(node, context, self.cluster.token)) for node in self.nodes}
        self.updates = self.enterContext(Updating(list(self.redis.values())))
        self.puts = [self.enterContext(Counting(kvctl_for_each_first_node(version, self.nodes), version, pause=0.05))
                     for version in (V0_8, NEW)]
        self.loads = (self.updates, *self.puts)
        self.stops = 0
        wait_for_more_writes(self.loads)

    def restart(self, node, version):
        with self.redis[node].drained():
            # The writes while it is stopped make the other nodes hold hints for it.
            self.cluster.restart(node, version, lambda: wait_for_more_writes(self.loads))
        self.stops += 1
        wait_hints_drained(node)
        wait_for_more_writes(self.loads)
        check_failures(self.loads, self.stops)

    def check_nothing_is_lost(self):
        for load in self.loads:
            load.end()
        n1 = self.nodes[0]
        wait_converged(n1)
        self.updates.check_kept()
        for puts in self.puts:
            puts.check_kept(dump(n1, "--prefix", puts.prefix))
        check_failures(self.loads, self.stops)
        self.assertEqual(n1.json("repair")["differences"], 0)
        self.assertEqual(len(self.cluster.ring_digests()), 1)

    def test_a_rolling_upgrade_and_a_downgrade_lose_no_write_and_refuse_no_request(self):
        self.start([V0_8] * 4)
        ring = self.nodes[0].json("ring")
        self.assertIn("tls", ring["features"])
        for node in self.nodes:
            self.restart(node, NEW)
        self.assertEqual(self.nodes[0].json("ring")["epoch"], ring["epoch"])

        n2 = self.cluster["n2"]
        self.restart(n2, V0_8)
        self.restart(n2, NEW)
        self.check_nothing_is_lost()

    def test_a_new_cluster_with_a_dropped_bucket_can_go_back_to_the_previous_release(self):
        self.start([NEW] * 3)
        old, new = Kvctl(V0_8, self.nodes), Kvctl(NEW, self.nodes)
        backups = self.cluster.secrets / "backups"
        succeed(new.run("bucket", "create", "carts"))
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        succeed(new.run("--bucket", "carts", "incr", "alice", "7"))
        succeed(old.run("--bucket", "carts", "backup", "create", backups))
        succeed(new.run("bucket", "drop", "carts", "--yes"))

        for node in self.nodes:
            self.restart(node, V0_8)
        succeed(old.run("--bucket", "carts", "restore", backups))
        self.assertEqual(succeed(self.nodes[0].kvctl("--bucket", "carts", "incr", "alice")), "8\n")
        self.check_nothing_is_lost()


if __name__ == "__main__":
    unittest.main()
