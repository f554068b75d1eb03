"""Restores whose keys travel in runs: what they replace, and what they do under faults."""
import json
import signal
import unittest

from restoring import RestoreCase, content_digest, numbered
from processes import (Cluster, Node, cut_off, heal, keys_held, statistic, transfers_held_back, wait_converged,
                       wait_joined, wait_until)

FEW_PARTITIONS = ("--partitions", "8")
PLAIN = numbered(3000)
ORDERED = {f"group{i % 3}/{i:04}": f"line {i}" for i in range(900)}


def bulk_keys(node):
    return statistic(node, node, "store.bulk_keys")


class RunCase(RestoreCase):
    def cluster(self, nodes=3, flags=(), **settings):
        cluster = self.enterContext(Cluster(nodes, flags=FEW_PARTITIONS + flags, **settings))
        wait_joined(cluster["n1"])
        return cluster

    def back_up_plain_keys(self):
        with Node() as source:
            self.fill(source, PLAIN)
            self.back_up(source)


class Kinds(RunCase):
    def setUp(self):
        super().setUp()
        with Node(resp=True) as source:
            self.keys = self.fill_with_every_kind(source) + len(PLAIN) + len(ORDERED) + 20
            self.ctl(source, "bucket", "create", "mail", "--separator", "/")
            self.ctl(source, "bucket", "create", "names", "--conflict", "consistent")
            self.fill(source, PLAIN)
            self.fill(source, ORDERED, "mail")
            self.fill(source, numbered(20), "names")
            self.original = self.back_up(source)

    def check(self, cluster):
        node = cluster["n1"]
        self.assertEqual(self.restore(node), {"written": self.keys})
        # The consistent keys and the one large value go singly.
        copies = node.json("ring")["replicas"]
        wait_until(lambda: sum(map(bulk_keys, cluster.live())) == copies * (self.keys - 21), "all copies of the runs")
        self.assertEqual(content_digest(self.back_up(node, into=self.scratch / "copy")), content_digest(self.original))

    def test_every_kind_comes_back_in_a_cluster_with_tls(self):
        self.check(self.cluster(4, tls=True))

    def test_every_kind_comes_back_in_two_sites(self):
        self.check(self.cluster(4, flags=("--replicas", "2"), spare=0, sites=2))


class Faults(RunCase):
    def setUp(self):
        super().setUp()
        self.back_up_plain_keys()

    def test_values_that_the_stamping_owner_has_missed_are_replaced_too(self):
        cluster = self.cluster(flags=("--hint-budget", "0", "--anti-entropy-interval", "1h"))
        node = cluster["n1"]
        self.ctl(node, "put", "first", "write")
        cut_off(cluster, "n3")
        # Until n3 has noticed the cut, it would store some of these writes instead of missing them.
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [node, cluster["n2"]])
        cluster.wait_for({"n1": "down", "n2": "down", "n3": "up"}, [cluster["n3"]])
        self.fill(node, numbered(3000, value="newer"))
        with transfers_held_back(node):
            heal(node)
            cluster.wait_all_up()
            self.assertEqual(self.restore(node, "--mode", "overwrite"), {"written": len(PLAIN)})

        self.ctl(node, "repair")
        wait_converged(node)
        self.assertTrue(self.values(node) == {**PLAIN, "first": "write"})

    def test_an_owner_that_is_down_gets_no_hints_and_is_filled_later(self):
        cluster = self.cluster()
        node = cluster["n1"]
        self.ctl(node, "bucket", "create", "other")
        self.fill(node, {"first": ["a", "b"]}, "other")
        wait_converged(node)
        cluster["n3"].end(signal.SIGKILL)
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, cluster.live())

        self.assertEqual(self.restore(node), {"written": len(PLAIN)})

        self.assertEqual([bulk_keys(one) for one in cluster.live()], [len(PLAIN)] * 2)
        self.assertEqual([statistic(one, one, "hints.stored") for one in cluster.live()], [0, 0])
        cluster["n3"].start()
        wait_until(lambda: set(keys_held(node).values()) == {len(PLAIN) + 1}, "three copies of every key")

    def test_a_node_joins_during_a_restore(self):
        cluster = self.cluster()
        node = cluster["n1"]
        process = self.start_slow_restore(node, rate="15KB")
        cluster.add(4).start()

        self.assertEqual(json.loads(self.finish(process).stdout)["written"], len(PLAIN))
        wait_joined(node)
        self.assertEqual(len(keys_held(node)), 4)
        self.assertTrue(self.values(node) == PLAIN)

    def test_acknowledged_keys_outlast_the_kill_of_all_nodes(self):
        cluster = self.cluster()
        self.restore(cluster["n1"])
        nodes = cluster.live()
        for node in nodes:
            node.end(signal.SIGKILL)
        for node in nodes:
            node.launch()
        cluster.wait_all_up()
        self.assertTrue(self.values(cluster["n2"]) == PLAIN)


class Modes(RunCase):
    def test_missing_sends_only_the_absent_keys_in_runs(self):
        self.back_up_plain_keys()
        target = self.enterContext(Node(*FEW_PARTITIONS))
        newer = numbered(1000, value="newer")
        self.fill(target, newer)

        self.assertEqual(self.restore(target, "--mode", "missing"), {"written": 2000, "skipped": 1000})

        self.assertTrue(self.values(target) == {**PLAIN, **newer})
        self.assertGreater(bulk_keys(target), 1900)  # Saving the journal can cut off a few keys, which go singly.

    def test_missing_keeps_the_rate(self):
        with Node() as source:
            self.ctl(source, "bucket", "create", "old")
            self.fill(source, PLAIN, "old")
            self.back_up(source)
        target = self.enterContext(Node(*FEW_PARTITIONS))

        # At this rate, each of the eight runs takes seven seconds.
        self.start_slow_restore(target, "--bucket", "old", "--into", "", "--mode", "missing", rate="1KiB").kill()

        self.assertLess(len(self.values(target)), len(PLAIN) // 2)

    def test_keys_that_get_other_tokens_go_in_runs_too(self):
        self.back_up_plain_keys()
        target = self.enterContext(Node(*FEW_PARTITIONS))

        self.assertEqual(self.restore(target, "--bucket", "", "--into", "copy"), {"written": len(PLAIN)})

        self.assertTrue(self.values(target, "copy") == PLAIN)
        self.assertEqual(bulk_keys(target), len(PLAIN))


if __name__ == "__main__":
    unittest.main()
