"""A cluster of the previous release is upgraded node by node while old and new clients use it.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/redis python3 tests/compatibility/upgrade_test.py
"""
import contextlib
import signal
import unittest

from clients import Clients, Counting, check_all_there, routed
from loads import check_failures, kvctl_for_each_first_node, wait_for_more_writes
from old_release import NEW, V0_8, VersionedCluster, program
from processes import (DONE, DROPPED_AT_ONCE, LONG, ROUNDS_OFF, change, load, members, statistic, wait_converged,
                       wait_hints_drained, wait_joined, wait_placed, wait_until)

BEFORE = {f"before:{i}": f"value {i} " * 10 for i in range(5000)}


@unittest.skipUnless(LONG, "for --long")
class Upgrade(unittest.TestCase):
    old = V0_8

    @contextlib.contextmanager
    def under_load(self, nodes):
        """Old and new clients write and read. Each read must show every write that was acknowledged before it."""
        old_clients = kvctl_for_each_first_node(self.old, nodes)
        with Clients(*[routed(nodes)] * 4) as new_clients, Counting(new_clients, "new") as new, \
                Counting(old_clients, "old", pause=0.05) as old:
            self.loads = (old, new)
            wait_for_more_writes(self.loads)
            yield
            wait_for_more_writes(self.loads)

    def check_nothing_is_lost(self, cluster):
        """Also checks that each key is on its owners and that the replicas agree."""
        node = cluster.live()[0]
        wait_converged(node)
        old, new = self.loads
        kept = check_all_there(node, BEFORE, old)
        new.check_kept(kept)
        wait_placed(cluster, kept)
        self.assertEqual(node.json("repair")["differences"], 0)
        self.assertEqual(len(cluster.ring_digests()), 1)

    def test_a_rolling_upgrade_under_load_loses_no_write_and_refuses_no_request(self):
        with VersionedCluster([self.old] * 5) as cluster:
            load(cluster["n1"], BEFORE.items())
            epoch = cluster["n1"].json("ring")["epoch"]
            with self.under_load(cluster.live()):
                for stops, node in enumerate(cluster.live(), 1):
                    # The writes while it is stopped make the other nodes hold hints for it.
                    cluster.restart(node, NEW, lambda: wait_for_more_writes(self.loads))
                    wait_hints_drained(node)
                    wait_for_more_writes(self.loads)
                    check_failures(self.loads, stops)
            check_failures(self.loads, stops)
            self.check_nothing_is_lost(cluster)
            self.assertEqual(cluster["n1"].json("ring")["epoch"], epoch)

    def test_a_count_is_right_at_every_node_throughout_the_upgrade(self):
        with VersionedCluster([self.old] * 3) as cluster:
            load(cluster["n1"], BEFORE.items())
            for upgraded in cluster.live():
                cluster.restart(upgraded, NEW)
                self.assertEqual([node.json("count")["count"] for node in cluster.live()], [len(BEFORE)] * 3)

    def test_the_first_update_works_at_both_releases_while_a_member_is_down(self):
        with VersionedCluster([self.old] * 3) as cluster:
            load(cluster["n1"], [("k", "v")])
            cluster["n3"].end()
            for name, version in (("n2", self.old), ("n1", NEW)):
                cluster[name].end()
                cluster[name].program = program("kvnode", version)
                cluster[name].start()
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})

            sums = [cluster[name].kvctl("incr", "visits").stdout for name in ("n2", "n1")]

            self.assertEqual(sums, [b"1\n", b"2\n"])

    def test_the_ring_changes_while_the_versions_are_mixed(self):
        # Each version is once the founder and the majority.
        for versions in ([self.old, NEW, self.old], [NEW, self.old, NEW]):
            with self.subTest(versions=versions), VersionedCluster(versions, flags=DROPPED_AT_ONCE) as cluster:
                n1, n2 = cluster["n1"], cluster["n2"]
                load(n1, BEFORE.items())
                with self.under_load(cluster.live()):
                    for node in (n1, n2):
                        self.check_new_bucket(cluster, node)
                    for number, version in ((4, NEW), (5, self.old)):
                        cluster.add(number, version).start()
                        wait_joined(n1)
                    cluster.wait_all_up()
                    for node in cluster.live():
                        self.assertEqual(members(node), dict.fromkeys(cluster.nodes, "normal"))
                    for asked, leaver in ((n1, "n4"), (n2, "n5")):
                        change(asked, f"leave {leaver}")
                        wait_joined(asked)
                        self.assertEqual(cluster[leaver].process.wait(30), DONE, cluster[leaver].err())
                        cluster.forget(leaver)
                check_failures(self.loads, stops=0)
                self.check_nothing_is_lost(cluster)

    def check_new_bucket(self, cluster, creator):
        """The bucket's key is deleted again, because check_nothing_is_lost counts the keys of all buckets."""
        bucket = f"made-by-{creator.name}"
        answer = creator.kvctl("bucket", "create", bucket, "--conflict", "lww")
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to know the bucket")
        for node in cluster.live():
            self.assertEqual(node.kvctl("--bucket", bucket, "put", "k", node.name, "--context=").returncode, DONE)
            self.assertEqual(creator.kvctl("--bucket", bucket, "get", "k").stdout, node.name.encode())
        self.assertEqual(creator.kvctl("--bucket", bucket, "del", "k").returncode, DONE)

    def test_anti_entropy_repairs_a_node_from_nodes_of_the_other_version(self):
        for source, target in ((self.old, NEW), (NEW, self.old)):
            with self.subTest(target=target), \
                    VersionedCluster([source, source, target], flags=("--hint-budget", "0", *ROUNDS_OFF)) as cluster:
                n1, n3 = cluster["n1"], cluster["n3"]
                n3.end(signal.SIGKILL)
                cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
                load(n1, BEFORE.items())
                n3.start()
                cluster.wait_all_up()
                self.assertFalse(n1.json("repair")["partial"])
                self.assertEqual(statistic(n1, n3, "store.keys"), len(BEFORE))


if __name__ == "__main__":
    unittest.main()
