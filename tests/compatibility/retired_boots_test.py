"""Today's programs open data directories with retired boots. retired_boots.py describes them.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/retired_boots_test.py
"""
import json
import unittest

import retired_boots
from ageing import KEY, SET, update, values_at
from fixtures import FixtureCase, reserve_fixed_ports
from processes import DONE, ROUNDS_OFF, Cluster

RECORDED = json.loads(retired_boots.RECORDED.read_text())
VALUES = RECORDED["values"]


def setUpModule():
    reserve_fixed_ports(retired_boots.PORTS)


class Directories(FixtureCase):
    def setUp(self):
        cluster = Cluster(retired_boots.NODES, flags=ROUNDS_OFF, http=True)
        self.unpack_cluster(cluster, retired_boots.ARCHIVE, retired_boots.PORTS)

    def test_each_node_alone_has_the_list_its_marks_and_every_version(self):
        for node in self.cluster.nodes.values():
            node.start()
            self.assert_reports(RECORDED["nodes"][node.name], retired_boots.report_of(node, VALUES), node.name)
            self.assertEqual(node.end(), DONE, node.err())

    def test_the_values_take_updates_and_the_contexts_keep_their_meaning(self):
        self.start_all()
        self.assert_replicas_agree()
        self.assertEqual(values_at(self.n1, VALUES), VALUES)
        for counter in RECORDED["counters"]:
            update(self.n1, counter, {"op": "incr"})
        update(self.n1, SET, {"op": "srem", "member": "always"}, {"op": "sadd", "member": "new"})
        self.assertEqual(self.n1.kvctl("put", KEY, "100", "--context", RECORDED["context"]).returncode, DONE)
        self.assertEqual(self.n1.kvctl("del", "cold").returncode, DONE)
        expected = {**VALUES, KEY: 100, "cold": None, SET: [VALUES[SET][0], "new"],
                    **{counter: VALUES[counter] + 1 for counter in RECORDED["counters"]}}
        for node in self.cluster.live():
            self.assertEqual(values_at(node, VALUES), expected)

        self.assertEqual(self.n1.kvctl("put", KEY, "late", "--context", RECORDED["stale_context"]).returncode, DONE)
        self.assertEqual(len(self.n1.json("get", KEY)["values"]), 2)


if __name__ == "__main__":
    unittest.main()
