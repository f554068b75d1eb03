"""Today's programs open the secret, the directories and the backups of release 0.3.0. release_0_3.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis \\
    python3 tests/compatibility/release_0_3_test.py
"""
import json
import shutil
import unittest

import release_0_3
from backups import BackupCase, create, ctl, state_of
from checks import stop, succeed
from connections import Connection
from fixtures import FixtureCase, reserve_fixed_ports, unpack
from processes import ROUNDS_OFF, Cluster, Node, wait_converged
from release_0_3 import ARCHIVE, CONTENTS, DELETED, FULL_BACKUP, INCREMENT, give_secret, report_of
from support import tls_context

RECORDED = json.loads(release_0_3.RECORDED.read_text())


def setUpModule() -> None:
    reserve_fixed_ports(release_0_3.PORTS)


class Directories(FixtureCase):
    def setUp(self) -> None:
        self.unpack_cluster(Cluster(release_0_3.NODES, flags=ROUNDS_OFF, resp=True), ARCHIVE, release_0_3.PORTS)
        self.secret = unpack(ARCHIVE, "secret", self.n1.directory)
        give_secret(list(self.cluster.nodes.values()), self.secret)

    def test_each_node_alone_has_its_ring_its_tokens_and_every_version(self) -> None:
        for node in self.cluster.nodes.values():
            node.start()
            self.assert_reports(RECORDED["nodes"][node.name], report_of(node), node.name)
            stop(node)

    def test_the_backup_chain_goes_on_and_the_uncounted_marker_can_be_replaced(self) -> None:
        self.start_all()
        directory = unpack(ARCHIVE, "backups", self.n1.directory)
        backup = self.n1.json("backup", "create", directory, "--strict", "--timeout", "30s")
        self.assertEqual(backup["kind"], "full")
        self.assertEqual(state_of(directory / backup["id"]), CONTENTS)

        succeed(self.n1.kvctl("--bucket", DELETED[0], "put", DELETED[1], "again", "--if-absent"))
        self.assertEqual(succeed(self.n1.kvctl("--bucket", "ledger", "scan", "--prefix", "ada/")).split(),
                         ["ada/1", "ada/2", "ada/3"])
        wait_converged(self.n1)
        self.assert_replicas_agree()

    def test_the_secret_admits_an_empty_node_and_its_token_logs_in(self) -> None:
        n3 = self.cluster["n3"]
        shutil.rmtree(n3.data)
        self.start_all()
        wait_converged(self.n1)
        with Connection(n3.resp_port, tls_context()) as connection:
            self.assertEqual(connection.call("AUTH", (self.secret / "admin.token").read_text().strip()), "OK")
            self.assertEqual(connection.call("GET", "plain"), b"value")


class Backups(BackupCase):
    def test_each_backup_is_intact_and_restores_its_state(self) -> None:
        unpack(ARCHIVE, "backups", self.scratch)
        for backup, state in zip(RECORDED["backups"], (FULL_BACKUP, INCREMENT), strict=True):
            with self.subTest(backup["id"]), Node() as node:
                self.check(backup, state)
                ctl(node, "restore", self.backups, backup["id"])
                self.assertEqual(create(node, node.directory / "again")["content_digest"], backup["content_digest"])


if __name__ == "__main__":
    unittest.main()
