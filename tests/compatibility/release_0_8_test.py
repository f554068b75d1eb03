"""Today's programs open the directories and the backups of release 0.8.0. release_0_8.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/release_0_8_test.py
"""
import base64
import json
import unittest

import release_0_6_test
from backups import BackupCase, ctl
from fixtures import FixtureCase, reserve_fixed_ports, unpack
from listings import update
from processes import NOT_FOUND, Cluster, Node, wait_converged
from release_0_6 import NODES, PARTITIONS
from release_0_8 import (ARCHIVE, LARGE, LARGE_HASH, LARGE_LATER, PORTS, RECORDED, RENEWED, SHORTEN, VALUES_ARCHIVE,
                         VALUES_PORTS)


class Fixture:
    archive, ports = ARCHIVE, PORTS
    reports = json.loads(RECORDED.read_text())


class Directories(Fixture, release_0_6_test.Directories):
    pass


class Backups(Fixture, release_0_6_test.Backups):
    pass


def values_of(node: Node, key: str, bucket: str = "") -> list[str]:
    return sorted(base64.b64decode(value).decode() for value in node.json("--bucket", bucket, "get", key)["values"])


def check_values(test: unittest.TestCase, node: Node) -> None:
    for key, value in {**LARGE, **LARGE_LATER}.items():
        test.assertTrue(ctl(node, "get", key).stdout == value.encode(), key)
    test.assertTrue(json.loads(ctl(node, "get", "large-hash").stdout) == LARGE_HASH)
    for renewed in RENEWED:
        get = ("--bucket", renewed.bucket, "get", renewed.key)
        if renewed.renewal == SHORTEN:
            ctl(node, *get, code=NOT_FOUND)
            continue
        test.assertTrue(values_of(node, renewed.key, renewed.bucket) == renewed.values, renewed.key)
        test.assertEqual(node.json(*get).get("expires_at"), Fixture.reports["values"]["expiries"][renewed.key])


class ValuesInDirectories(FixtureCase):
    def test_large_and_renewed_values_are_read_compacted_and_changed(self) -> None:
        reserve_fixed_ports(VALUES_PORTS)
        self.unpack_cluster(Cluster(NODES, http=True), VALUES_ARCHIVE, VALUES_PORTS)
        for node in self.cluster.nodes.values():
            self.assertTrue(list((node.data / "db").glob("*.blob")), node.name)
        self.start_all()

        check_values(self, self.n1)
        ctl(self.n1, "compact")
        for node in self.cluster.live():
            check_values(self, node)
        wait_converged(self.n1)
        self.assert_replicas_agree()

        self.check_contexts_from_before_the_renewal()
        self.check_updates()

    def check_contexts_from_before_the_renewal(self) -> None:
        """Such a context does not cover the renewed version. It replaces it because that names its origin."""
        contexts = Fixture.reports["values"]["contexts_before_renewal"]
        for key in ("string", "persisted", "siblings", "large-string", "set"):
            ctl(self.n1, "put", key, "replaced", "--context", contexts[key])
            self.assertEqual(values_of(self.n1, key), ["replaced"], key)

    def check_updates(self) -> None:
        self.assertEqual(update(self.n1, "", "counter", {"op": "incr"}), ["6"])
        self.assertEqual(update(self.n1, "", "large-hash", {"op": "incr", "field": "field:11999"}), ["12000"])
        update(self.n1, "", "hash", {"op": "hset", "field": "role", "value": "admin"})
        self.assertEqual(values_of(self.n1, "hash"), ['{"name":"Ada","role":"admin"}'])


class ValuesInBackup(BackupCase):
    def test_large_and_renewed_values_are_restored(self) -> None:
        unpack(VALUES_ARCHIVE, "backups", self.scratch)
        with Node("--partitions", str(PARTITIONS)) as node:
            ctl(node, "restore", self.backups)
            check_values(self, node)


if __name__ == "__main__":
    unittest.main()
