"""Today's programs open the directory of a node that was killed during atomic writes. make_intents.py wrote it.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/intents_test.py
"""
import concurrent.futures
import json
import pathlib
import unittest

from fixtures import FixtureCase, reserve_fixed_ports
from processes import Cluster, statistic

ARCHIVE = pathlib.Path(__file__).with_name("intents.tar.xz")
RECORDED = ARCHIVE.with_name("intents.json")
PORTS = [30_210, 30_211]
PAIRS = 16


def pairs_at(node):
    """Returns the value and the revision of both counters of each pair."""
    def pair(number):
        both = (node.json("--bucket", "bank", "--timeout", "30s", "get", f"{side}{number}") for side in "ab")
        return [[got["values"], got["revision"]] for got in both]

    with concurrent.futures.ThreadPoolExecutor(PAIRS) as pool:
        return list(pool.map(pair, range(PAIRS)))


class Directory(FixtureCase):
    def test_each_intent_is_settled_by_its_slot(self) -> None:
        reserve_fixed_ports(PORTS)
        self.unpack_cluster(Cluster(1), ARCHIVE, PORTS)
        self.start_all()
        self.assert_reports(json.loads(RECORDED.read_text()), pairs_at(self.n1))
        self.assertGreater(statistic(self.n1, self.n1, "atomic.overdue_intents"), 0)
        self.assert_replicas_agree()


if __name__ == "__main__":
    unittest.main()
