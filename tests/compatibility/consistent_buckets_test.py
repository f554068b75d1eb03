"""Today's programs open data directories with a consistent bucket. consistent_buckets.py describes them.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/consistent_buckets_test.py
"""
import json
import unittest

import consistent_buckets
from consistent_buckets import DELETED_KEY, IN_BUCKET, report_of, states_at
from fixtures import FixtureCase, reserve_fixed_ports
from processes import DONE, NOT_FOUND, ROUNDS_OFF, Cluster

RECORDED = json.loads(consistent_buckets.RECORDED.read_text())
STATES = RECORDED["states"]
CONDITION_FAILED = NOT_FOUND  # kvctl has one exit code for both


def setUpModule():
    reserve_fixed_ports(consistent_buckets.PORTS)


class Directories(FixtureCase):
    def setUp(self):
        cluster = Cluster(consistent_buckets.NODES, flags=ROUNDS_OFF)
        self.unpack_cluster(cluster, consistent_buckets.ARCHIVE, consistent_buckets.PORTS)

    def test_each_node_alone_has_the_bucket_and_every_version(self):
        for node in self.cluster.nodes.values():
            node.start()
            self.assert_reports(RECORDED["nodes"][node.name], report_of(node), node.name)
            self.assertEqual(node.end(), DONE, node.err())

    def test_the_node_that_missed_writes_and_one_other_answer_with_the_last_revisions(self):
        for name in ("n2", "n3"):
            self.cluster[name].start()
        self.cluster.wait_for({"n1": "down", "n2": "up", "n3": "up"})
        self.assert_reports(STATES, states_at(self.cluster["n3"]))

    def test_revisions_and_contexts_are_still_conditions_and_revisions_go_on_rising(self):
        self.start_all()
        highest = max(state["revision"] for state in STATES.values())
        for key, condition in (("name", ("--context", STATES["name"]["context"])),
                               ("missed", ("--if-revision", str(STATES["missed"]["revision"]))),
                               (DELETED_KEY, ("--if-absent",))):
            for code in (DONE, CONDITION_FAILED):
                answer = self.n1.kvctl(*IN_BUCKET, "put", key, "later", *condition)
                self.assertEqual(answer.returncode, code, (key, answer.stderr))
            self.assertGreater(self.n1.json(*IN_BUCKET, "get", key)["revision"], highest)
        self.assertEqual(self.n1.json("scrub")["problems"], [])


if __name__ == "__main__":
    unittest.main()
