"""Today's programs open the directories and the backup of release 0.5.0. release_0_5.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/release_0_5_test.py
"""
import json
import unittest

from backups import BackupCase, ctl
from fixtures import FixtureCase, reserve_fixed_ports, unpack
from listings import listed, listed_over_http, wait_for_erasure, wait_for_usage
from processes import Cluster, Node, dump
from release_0_5 import (ARCHIVE, BUCKETS, INDEX, LASTING, NODES, PAGE_KEYS, PORTS, RECORDED, SCANS, alive, backed_up,
                         flags_of)

REPORTS = json.loads(RECORDED.read_text())
ALL_BUCKETS = ("", *BUCKETS)


def as_dump(values: dict[str, str]) -> dict[str, set[str]]:
    return {key: {value} for key, value in values.items()}


def expiries_at(node: Node) -> dict[str, object]:
    return {key: node.json("--bucket", bucket, "get", key)["expires_at"]
            for bucket, values in LASTING.items() for key in values}


class Directories(FixtureCase):
    def test_scans_continue_and_only_tombstones_and_expired_keys_are_erased(self) -> None:
        reserve_fixed_ports(PORTS)
        self.unpack_cluster(Cluster(NODES, http=True), ARCHIVE, PORTS)
        self.start_all()
        self.assert_reports(REPORTS["buckets"], self.n1.json("bucket", "list"))
        self.check_index_is_ready()
        self.check_values()
        self.check_cursors()

        counts = {bucket: len(alive(bucket)) for bucket in ALL_BUCKETS}
        for node in self.cluster.live():
            wait_for_erasure(node, keys=sum(counts.values()), expiring=len(REPORTS["expiries"]))
        wait_for_usage(self.n1, counts)
        self.check_values()
        self.check_cursors()
        self.assertEqual(expiries_at(self.n1), REPORTS["expiries"])
        self.assert_replicas_agree()

    def check_index_is_ready(self) -> None:
        (index,) = self.n1.json("index", "list")["indexes"]
        self.assertEqual([(member["ready"], member["skipped"]) for member in index["members"]], [(True, 1)] * NODES)

    def check_values(self) -> None:
        for bucket in ALL_BUCKETS:
            self.assertEqual(dump(self.n1, "--bucket", bucket), as_dump(alive(bucket)), bucket)

    def check_cursors(self) -> None:
        for name, (bucket, parameters) in SCANS.items():
            scan = REPORTS["scans"][name]
            everything, rest = ([key for key in keys if key in alive(bucket)]
                                for keys in (scan["keys"], scan["keys"][PAGE_KEYS:]))
            flags = flags_of(parameters)
            self.assertEqual(listed(self.n1, bucket, *flags), everything, name)
            self.assertEqual(listed(self.n1, bucket, *flags, "--after", scan["kvctl_cursor"]), rest, name)
            self.assertEqual(listed_over_http(self.n1, bucket, scan["http_cursor"], parameters), rest, name)


class Backup(BackupCase):
    def test_it_restores_the_index_and_the_keys_that_have_not_expired(self) -> None:
        unpack(ARCHIVE, "backups", self.scratch)
        self.assertTrue(self.offline("verify", REPORTS["backup"]["id"])["intact"])
        with Node("--partitions", "16") as node:
            ctl(node, "restore", self.backups)
            for bucket in ALL_BUCKETS:
                self.assertEqual(dump(node, "--bucket", bucket), as_dump(backed_up(bucket)), bucket)
            self.assertEqual(listed(node, "issues", "--index", INDEX),
                             [key for key in REPORTS["scans"]["index"]["keys"] if key in backed_up("issues")])
            self.assertEqual(expiries_at(node), REPORTS["expiries"])


if __name__ == "__main__":
    unittest.main()
