"""Today's programs open the directories and the backups of release 0.6.0. release_0_6.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/release_0_6_test.py
"""
import json
import unittest

from backups import BackupCase, b64, create, ctl, own_lines, state_of
from fixtures import FixtureCase, reserve_fixed_ports, unpack
from listings import listed, listed_over_http, wait_for_erasure, wait_for_usage
from processes import NOT_FOUND, Cluster, Node, dump, statistic, wait_converged, wait_until
from release_0_5 import PAGE_KEYS, flags_of
from release_0_6 import (ALL_BUCKETS, ARCHIVE, DELETED, IN_DIRECTORIES, IN_FULL_BACKUP, IN_INCREMENT, INDEX, NODES,
                         PARTITIONS, PORTS, RECORDED, SCANS, Write, expiries_at, tombstones_at)


class Fixture:
    """Names the files of the release. The test of a later release that has the same contents names its own."""

    archive, ports = ARCHIVE, PORTS
    reports = json.loads(RECORDED.read_text())


def as_dump(writes: list[Write], bucket: str) -> dict[str, set[str | None]]:
    return {write.key: {write.value} for write in writes if write.bucket == bucket}


def check_values(test: "Directories | Backups", node: Node, writes: list[Write], expiries: dict[str, str]) -> None:
    for bucket in ALL_BUCKETS:
        test.assertEqual(dump(node, "--bucket", bucket), as_dump(writes, bucket), bucket)
    test.assertEqual(listed(node, "issues", "--index", INDEX),
                     [key for key in test.reports["scans"]["index"]["keys"] if key in as_dump(writes, "issues")])
    test.assertEqual(expiries_at(node, writes), {write.key: expiries[write.key] for write in writes if write.ttl})


class Directories(Fixture, FixtureCase):
    def setUp(self) -> None:
        reserve_fixed_ports(self.ports)
        self.unpack_cluster(Cluster(NODES, http=True), self.archive, self.ports)
        _, self.increment = self.reports["backups"]

    def test_all_is_there_and_only_tombstones_and_expired_values_are_erased(self) -> None:
        self.check_tombstones_wait()
        self.start_all()
        self.assert_reports(self.reports["buckets"], self.n1.json("bucket", "list"))
        check_values(self, self.n1, IN_DIRECTORIES, self.increment["expiries"])
        self.check_cursors()
        self.check_only_stale_maps_are_built()

        self.wait_for_sweepers()
        check_values(self, self.n1, IN_DIRECTORIES, self.increment["expiries"])
        self.check_cursors()
        self.assert_replicas_agree()
        self.check_the_chain_goes_on()
        self.check_context_and_revision()

    def check_tombstones_wait(self) -> None:
        """While n2 runs alone, its sweeper must keep the tombstones."""
        n2 = self.cluster["n2"].start()
        wait_until(lambda: statistic(n2, n2, "transient.blocked") >= len(DELETED), "a pass of the sweeper")
        self.assert_reports(self.reports["tombstones"], tombstones_at(n2))

    def check_cursors(self) -> None:
        for name, (bucket, parameters) in SCANS.items():
            scan, alive = self.reports["scans"][name], as_dump(IN_DIRECTORIES, bucket)
            rest = [key for key in scan["keys"][PAGE_KEYS:] if key in alive]
            after = ("--after", scan["kvctl_cursor"])
            self.assertEqual(listed(self.n1, bucket, *flags_of(parameters), *after), rest, name)
            self.assertEqual(listed_over_http(self.n1, bucket, scan["http_cursor"], parameters), rest, name)

    def check_only_stale_maps_are_built(self) -> None:
        for node in self.cluster.live():
            wait_until(lambda: statistic(node, node, "bucket_map.unbuilt") == 0, f"the bucket map of {node.name}")
        n1, n2, n3 = (statistic(node, node, "bucket_map.built") for node in self.cluster.live())
        self.assertEqual((n1, n3), (0, 0))
        self.assertIn(n2, range(1, PARTITIONS))

    def wait_for_sweepers(self) -> None:
        expiring = sum(write.ttl is not None for write in IN_DIRECTORIES)
        for node in self.cluster.live():
            wait_for_erasure(node, keys=len(IN_DIRECTORIES), expiring=expiring)
        counts = {bucket: len(as_dump(IN_DIRECTORIES, bucket)) for bucket in ALL_BUCKETS}
        wait_for_usage(self.n1, counts)
        (index,) = self.n1.json("index", "list")["indexes"]
        self.assertEqual([(member["ready"], member["keys"], member["skipped"]) for member in index["members"]],
                         [(True, counts["issues"], 1)] * NODES)

    def check_the_chain_goes_on(self) -> None:
        """An unchanged key must still have the fingerprint that the release wrote into its line."""
        directory = unpack(self.archive, "backups", self.n1.directory)
        wait_converged(self.n1)
        report = create(self.n1, directory)
        self.assertEqual((report["parent"], report["keys_gone"]),
                         (self.increment["id"], self.increment["keys"] - len(IN_DIRECTORIES)))
        self.assertEqual(set(state_of(directory / report["id"])),
                         {(write.bucket, write.key.encode()) for write in IN_DIRECTORIES})
        # "half-expired" has lost a sibling. A key of a consistent bucket is written again if it was proposed again.
        written = {line["key_b64"] for line in own_lines(directory / report["id"])
                   if not line.get("gone") and line["bucket"] != "bank"}
        self.assertEqual(written, {b64("half-expired")})
        ctl(self.n1, "backup", "verify", directory, "--against-cluster")

    def check_context_and_revision(self) -> None:
        ctl(self.n1, "put", "plain:2", "replaced", "--context", self.reports["context"])
        self.assertEqual(ctl(self.n1, "get", "plain:2").stdout, b"replaced")
        put = ("--bucket", "bank", "put", "ada", "11", "--if-revision", str(self.reports["revision"]))
        ctl(self.n1, *put)
        ctl(self.n1, *put, code=NOT_FOUND)


class Backups(Fixture, BackupCase):
    def setUp(self) -> None:
        super().setUp()
        unpack(self.archive, "backups", self.scratch)

    def test_each_backup_restores_the_index_and_the_values_that_have_not_expired(self) -> None:
        full, increment = self.reports["backups"]
        self.assertEqual(self.ids(), [full["id"], increment["id"]])
        for backup, writes in ((full, IN_FULL_BACKUP), (increment, IN_INCREMENT)):
            with self.subTest(backup["kind"]), Node("--partitions", str(PARTITIONS)) as node:
                self.assertTrue(self.offline("verify", backup["id"])["intact"])
                report = json.loads(ctl(node, "--json", "restore", self.backups, backup["id"]).stdout)
                self.assertEqual((report["written"], report["expired"]), (len(writes), backup["keys"] - len(writes)))
                check_values(self, node, writes, backup["expiries"])


if __name__ == "__main__":
    unittest.main()
