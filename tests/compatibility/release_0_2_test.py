"""Today's programs open the data directories and the backups that release 0.2.0 wrote. release_0_2.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis \\
    python3 tests/compatibility/release_0_2_test.py
"""
import json
import unittest

import release_0_2
from backups import BackupCase, create, ctl, state_of
from checks import stop, succeed, tls_status
from connections import Connection
from fixtures import FixtureCase, reserve_fixed_ports, unpack
from processes import DONE, NOT_FOUND, ROUNDS_OFF, Cluster, Node, kvctl, statistic, wait_until
from release_0_2 import ABSENT, ARCHIVE, BACKUPS, CONTENTS, EXPIRED, report_of
from support import tls_context

RECORDED = json.loads(release_0_2.RECORDED.read_text())
NO_CHECK_TIME = 0x200000  # OpenSSL's X509_V_FLAG_NO_CHECK_TIME


def setUpModule():
    reserve_fixed_ports(release_0_2.PORTS)


class Directories(FixtureCase):
    def setUp(self):
        self.unpack_cluster(Cluster(release_0_2.NODES, flags=ROUNDS_OFF, resp=True), ARCHIVE, release_0_2.PORTS)
        for node in self.cluster.nodes.values():
            release_0_2.log_in_locally(node)

    def redis(self, node, token):
        """Returns a connection that trusts only the old CA, whatever its dates, and the reply to its login."""
        context = tls_context()
        context.load_verify_locations(cadata=RECORDED["ca"])
        context.check_hostname = True
        context.verify_flags |= NO_CHECK_TIME
        connection = self.enterContext(Connection(node.resp_port, context))
        return connection, connection.call("AUTH", RECORDED["tokens"][token])

    def test_each_node_alone_has_its_ring_its_tokens_and_every_version(self):
        for node in self.cluster.nodes.values():
            node.start()
            recorded = RECORDED["nodes"][node.name]
            unexpired = [token for token in recorded["tokens"] if token["expires_at_ms"] is None]
            self.assert_reports({**recorded, "tokens": unexpired}, report_of(node), node.name)
            statistics = node.json("stats")
            self.assertEqual((statistics["store.log_damaged"], statistics["partitions.incomplete"]), (0, 0))
            stop(node)

    def test_the_absent_node_catches_up_and_a_new_chain_begins_beside_the_old_one(self):
        self.start_all()
        absent = self.cluster[ABSENT]
        wait_until(lambda: statistic(absent, absent, "bucket_drop.erased") == len(release_0_2.IN_REUSED_BUCKET),
                   f"{ABSENT} to erase its copies of the dropped bucket")
        self.assert_replicas_agree()
        self.assertEqual(absent.kvctl("get", EXPIRED[1]).returncode, NOT_FOUND)

        directory = unpack(ARCHIVE, "backups", self.n1.directory)
        backup = absent.json("backup", "create", directory, "--strict", "--timeout", "30s")
        self.assertEqual(backup["kind"], "full")
        self.assertEqual(state_of(directory / backup["id"]), CONTENTS)

    def test_the_old_keys_and_tokens_work_and_typed_values_take_updates(self):
        self.start_all()
        status = tls_status(self.n1)
        self.assertEqual((status["mode"], [member["fingerprint"] for member in status["members"]]),
                         ("required", RECORDED["fingerprints"]))
        for token in ("expired", "revoked"):
            self.assertRegex(self.redis(self.n1, token)[1], "^WRONGPASS", token)
        reader, _ = self.redis(self.n1, "reader")
        self.assertEqual(reader.call("GET", "plain"), b"value")
        self.assertRegex(reader.call("INCR", "counter"), "^NOPERM")

        for number, node in enumerate(self.cluster.live(), 1):
            admin, _ = self.redis(node, "admin")
            self.assertEqual([admin.call("INCR", "counter"), admin.call("HINCRBY", "hash", "visits", 1),
                              admin.call("SADD", "set", "c", node.name)], [113 + number, 2 + number, 1])
        self.assertEqual([admin.call("SREM", "set", "d"), admin.call("SADD", "deleted", "new")], [1, 1])
        self.assertCountEqual(reader.call("SMEMBERS", "set"), [b"c", b"n1", b"n2", b"n3"])
        self.assertEqual(reader.call("SMEMBERS", "deleted"), [b"new"])

    def test_a_rotation_replaces_the_expired_ca_and_keeps_the_tokens(self):
        self.start_all()
        self.assertRegex("\n".join(tls_status(self.n1)["warnings"]), "CA expired")
        succeed(self.n1.kvctl("tls", "rotate-ca"))
        wait_until(lambda: self.n1.kvctl("tls", "rotate-ca", "--finish").returncode == DONE, "the rotation to finish")
        credentials = self.n1.directory / "admin.json"
        credentials.write_text(json.dumps({"nodes": [self.n1.address], "token": RECORDED["tokens"]["admin"],
                                           "ca": succeed(self.n1.kvctl("tls", "ca"))}))
        wait_until(lambda: kvctl("--credentials", credentials, "get", "counter").stdout == b"113",
                   "a client to trust the new certificate")


class Backups(BackupCase):
    def test_each_backup_of_the_chain_is_intact_and_restores_its_state(self):
        unpack(ARCHIVE, "backups", self.scratch)
        self.assertEqual(self.ids(), [backup["id"] for backup in RECORDED["backups"]])
        for backup, state in zip(RECORDED["backups"], BACKUPS, strict=True):
            with self.subTest(backup["id"]), Node() as node:
                self.check(backup, state)
                ctl(node, "restore", self.backups, backup["id"])
                again = create(node, node.directory / "again")
                self.assertEqual(state_of(node.directory / "again" / again["id"]), state)
                self.assertEqual(again["content_digest"], backup["content_digest"])


if __name__ == "__main__":
    unittest.main()
