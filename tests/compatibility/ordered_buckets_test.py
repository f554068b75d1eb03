"""Today's programs open data directories with ordered buckets. ordered_buckets.py describes them.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/ordered_buckets_test.py
"""
import json
import unittest

import ordered_buckets
from fixtures import FixtureCase, reserve_fixed_ports
from ordered_buckets import contents_of
from processes import DONE, ROUNDS_OFF, WRONG_USE, Cluster

RECORDED = json.loads(ordered_buckets.RECORDED.read_text())


def setUpModule():
    reserve_fixed_ports(ordered_buckets.PORTS)


class Directories(FixtureCase):
    def setUp(self):
        cluster = Cluster(ordered_buckets.NODES, flags=ROUNDS_OFF)
        self.unpack_cluster(cluster, ordered_buckets.ARCHIVE, ordered_buckets.PORTS)

    def test_each_node_alone_has_the_separators_and_every_version(self):
        for node in self.cluster.nodes.values():
            node.start()
            self.assert_reports(RECORDED["nodes"][node.name], ordered_buckets.report_of(node), node.name)
            self.assertEqual(node.end(), DONE, node.err())

    def test_the_hints_arrive_and_the_groups_are_in_order(self):
        self.start_all()
        self.assert_replicas_agree()
        self.assertEqual(dict(contents_of(self.n1, "mail")),
                         {b"ada": [b"own group"], b"ada/1": [b"first"], b"ada/3": [b"older", b"newer"],
                          b"ada/4": [b"missed"], b"bob/1": [b"other group"]})
        self.assertEqual(contents_of(self.n1, "events"), [(b"day\0\x01", [b"first"]), (b"day\0\xff", [b"last"])])
        for node in self.cluster.live():
            self.assertEqual(node.kvctl("--bucket", "mail", "scan", "--prefix", "ada/", "--reverse").stdout,
                             b"ada/4\nada/3\nada/1\n")

    def test_a_context_fits_its_own_key_and_no_other_of_the_group(self):
        self.start_all()
        for key, code in (("ada/1", WRONG_USE), ("ada/3", DONE)):
            answer = self.n1.kvctl("--bucket", "mail", "put", key, "merged", "--context", RECORDED["context"])
            self.assertEqual(answer.returncode, code, answer.stderr)
        self.assertEqual(self.n1.kvctl("--bucket", "mail", "get", "ada/3").stdout, b"merged")


if __name__ == "__main__":
    unittest.main()
