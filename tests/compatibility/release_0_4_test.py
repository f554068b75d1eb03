"""Today's programs open the directories and the restic repository of release 0.4.0. release_0_4.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/release_0_4_test.py
"""
import json
import unittest

from backups import BackupCase, create, ctl
from fixtures import FixtureCase, reserve_fixed_ports, unpack
from intents_test import PAIRS, pairs_at
from processes import BIN, Cluster, Node, statistic, wait_converged
from release_0_4 import ARCHIVE, NODES, PORTS, RECORDED, UPLOADED, pairs_without_n3, run_with_restic

REPORTS = json.loads(RECORDED.read_text())


class Directories(FixtureCase):
    def test_each_intent_is_settled_as_the_release_did_and_its_key_is_free_again(self):
        reserve_fixed_ports(PORTS)
        self.unpack_cluster(Cluster(NODES), ARCHIVE, PORTS)
        self.assertEqual(pairs_without_n3(self.cluster), REPORTS["pairs"])
        self.start_all()
        self.assert_reports(REPORTS["buckets"], self.n1.json("bucket", "list"))
        self.assertEqual(pairs_at(self.n1), REPORTS["pairs"])
        self.assertGreater(sum(statistic(node, node, "atomic.overdue_intents") for node in self.cluster.live()), 0)
        self.assertEqual(ctl(self.n1, "--bucket", "limited", "get", "ada").stdout, b"milk")

        puts = [{"op": "put", "key": f"{side}{number}", "value": "0"} for number in range(PAIRS) for side in "ab"]
        ctl(self.n1, "--bucket", "bank", "atomic", "-", stdin=json.dumps({"ops": puts}).encode())
        self.assertEqual([values for pair in pairs_at(self.n1) for values, _ in pair], [["MA=="]] * len(puts))
        wait_converged(self.n1)
        self.assertEqual(self.n1.json("scrub")["problems"], [])


class Repository(BackupCase):
    def test_the_last_upload_restores_its_keys_and_the_size_limit(self):
        repository = unpack(ARCHIVE, "repository", self.scratch)
        with Node("--partitions", "16") as node:
            run_with_restic([BIN / "kvctl"], node, "restore", self.scratch / "downloaded", "--download", repository)
            self.check(create(node, self.backups), UPLOADED)
            self.assertEqual([bucket["max_bytes"] for bucket in node.json("bucket", "list")], [0, 0, 5 << 20])


if __name__ == "__main__":
    unittest.main()
