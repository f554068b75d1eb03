"""Today's programs open the data directories of a cluster with two sites. two_sites.py describes them.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/two_sites_test.py
"""
import json
import unittest

import two_sites
from fixtures import FixtureCase, reserve_fixed_ports
from processes import DONE, ROUNDS_OFF, Cluster
from two_sites import IN_BUCKET, report_of

RECORDED = json.loads(two_sites.RECORDED.read_text())


def setUpModule():
    reserve_fixed_ports(two_sites.PORTS)


class Directories(FixtureCase):
    def setUp(self):
        self.unpack_cluster(Cluster(two_sites.NODES, flags=ROUNDS_OFF), two_sites.ARCHIVE, two_sites.PORTS)
        self.cluster["n4"].flags = ("--rack", "c", *ROUNDS_OFF)  # A plan has moved it there.

    def test_each_site_alone_has_its_own_write_and_both_together_have_the_sum(self):
        for names, visits in ((("n1", "n2"), b"2"), (("n3", "n4"), b"3")):
            nodes = [self.cluster[name] for name in names]
            for node in nodes:
                node.start()
            self.cluster.wait_for({name: "up" if name in names else "down" for name in self.cluster.nodes})
            for node in nodes:
                self.assert_reports(RECORDED[node.name], report_of(node), node.name)
            self.assertEqual(nodes[0].kvctl(*IN_BUCKET, "get", "visits").stdout, visits)
            for node in nodes:
                self.assertEqual(node.end(), DONE, node.err())
        self.start_all()
        self.assertFalse(self.n1.json("repair")["partial"])
        self.assertEqual(self.n1.kvctl(*IN_BUCKET, "get", "visits").stdout, b"5")
        self.assertEqual(self.n1.kvctl(*IN_BUCKET, "get", "ada").stdout, b"milk")


if __name__ == "__main__":
    unittest.main()
