"""Today's programs open data directories with closed boots, and make them small. closed_boots.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/closed_boots_test.py
"""
import json
import unittest

from ageing import FAST_ROUNDS, KEY, Ageing, values_at
from backups import ctl
from closed_boots import ARCHIVE, NODES, PORTS, RECORDED
from fixtures import FixtureCase, reserve_fixed_ports
from processes import DONE, Cluster, dump, statistic

REPORTS = json.loads(RECORDED.read_text())
UNTOUCHED = REPORTS["untouched"]  # Nothing has written this key since its context was recorded.
FLOOR_ENTRIES = 88  # as 0.7.0 counts them in each directory; 57 of them are the closed boots


def setUpModule():
    reserve_fixed_ports(PORTS)


class Directories(FixtureCase):
    def setUp(self):
        self.unpack_cluster(Cluster(NODES, flags=FAST_ROUNDS, http=True), ARCHIVE, PORTS)

    def test_each_node_alone_has_its_closed_boots(self):
        for node in self.cluster.nodes.values():
            node.start()
            self.assertEqual(statistic(node, node, "floors.entries"), FLOOR_ENTRIES, node.name)
            self.assertEqual(node.end(), DONE, node.err())

    def test_the_cluster_becomes_small_and_the_old_contexts_keep_their_meaning(self):
        self.start_all()
        self.assertEqual(values_at(self.n1, REPORTS["values"]), REPORTS["values"])

        ageing = Ageing(self.cluster, REPORTS["restarts"], REPORTS["increments"])
        ageing.wait_for_statistics(lambda figures: figures["boots.batches_closed"] >= 2, "two closed batches")
        ageing.wait_folded()
        sizes = ageing.sizes()
        self.assertLess(max(sizes["new key"], sizes["old key"]), 500)
        self.assertLessEqual(max(sizes["floor"], sizes["erased"]), 15)
        ageing.check_values()
        self.check_old_contexts()
        self.assert_replicas_agree()

    def check_old_contexts(self):
        """KEY has been written since its context was recorded, so a put with that context adds a sibling."""
        ctl(self.n1, "put", UNTOUCHED, "new", "--context", REPORTS["untouched_context"], "--w", "3")
        ctl(self.n1, "put", KEY, "late", "--context", REPORTS["context"], "--w", "3")
        self.assertEqual(dump(self.n1, "--prefix", UNTOUCHED), {UNTOUCHED: {"new"}})
        self.assertEqual(dump(self.n1, "--prefix", KEY), {KEY: {str(REPORTS["restarts"]), "late"}})

        ctl(self.n1, "put", KEY, "merged")
        self.assertEqual(ctl(self.n1, "get", KEY).stdout, b"merged")


if __name__ == "__main__":
    unittest.main()
