"""Peers and clients of the module in a cluster that requires TLS and tokens."""
import json
import logging
import os
import unittest

from support import TestCase, free_ports, ringkv, wait_until
from processes import DONE, kvctl


class OpenPorts(TestCase):
    def test_tls_on_an_existing_store_opens_no_plain_port(self):
        self.open_peer().close()
        for shared in (False, True):
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "insecure_network=True"):
                self.open_peer(shared=shared, tls=True, client_address="127.0.0.1:0")
        with self.assertLogs("ringkv", logging.WARNING):
            self.open_peer(tls=True, insecure_network=True, client_address="127.0.0.1:0").close()

    def test_an_address_that_others_reach_is_refused_before_a_store_is_made(self):
        for port in ("peer_address", "client_address", "http_address", "resp_address"):
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, f"`{port}` .*insecure_network=True"):
                self.open_peer(**{port: "0.0.0.0:0"})
            self.assertFalse((self.folder / "data").exists())


class Secured(TestCase):
    def setUp(self):
        super().setUp()
        self.audit = []
        peer_port, client_port = free_ports(2)
        self.addresses = {"peer_address": f"127.0.0.1:{peer_port}", "client_address": f"127.0.0.1:{client_port}"}
        self.peer = self.open_peer(tls=True, tls_san="db.example", require_tls=True, bootstrap_wait=0,
                                   audit=lambda line: self.audit.append(json.loads(line)), **self.addresses)

    def connect(self, *nodes, **options):
        return self.resources.enter_context(ringkv.connect(nodes, **options))

    def kvctl(self, *words):
        answer = kvctl("--data", self.folder / "data", *words)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return answer.stdout.decode()

    def test_a_client_logs_in_in_each_of_the_three_ways(self):
        token = self.peer.create_token("shop", ["write"], ttl=3600)
        (self.folder / "shop.json").write_text(token.credentials)
        self.connect(credentials_file=self.folder / "shop.json").put("k", b"v")
        client = self.connect(self.peer.client_address, ca_pem=token.ca_pem, token=token.token + "\n")
        self.assertEqual(client.get("k").values, [b"v"])
        with self.assert_fails(ringkv.Code.FORBIDDEN, "admin"):
            client.create_join_token()
        self.assertRegex(self.connect(data_directory=self.folder / "data").create_join_token(), r"^rkj1\.")
        self.assertNotIn(token.token, repr(token))
        wait_until(lambda: any(entry["action"] == "token-create" for entry in self.audit), "the audit entry")

    def test_bad_logins_and_arguments_are_refused(self):
        token, address = self.peer.create_token("shop", "read"), self.peer.client_address
        with self.assert_fails(ringkv.Code.FORBIDDEN, "TLS"):
            self.connect(address)
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "needs `ca_pem`"):
            self.connect(address, token=token.token)
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "ca_pem"):
            self.connect(address, token=token.token, ca_pem="ca.pem")
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "only a peer"):
            self.connect(data_directory=self.folder / "data").reload_tls()
        with self.assertRaisesRegex(ValueError, "longer than 0"):
            self.peer.create_token("brief", "read", ttl=0)
        self.peer.reload_tls()

    def test_calls_fail_before_their_deadline_once_the_token_is_revoked(self):
        token = self.peer.create_token("shop", "write")
        client = self.connect(self.peer.client_address, ca_pem=token.ca_pem, token=token.token)
        self.assertEqual(self.peer.revoke_token("shop"), 0)
        for _ in range(30):
            with self.assert_fails(ringkv.Code.FORBIDDEN, "token"):
                client.get("k", timeout=3600)

    def test_a_peer_joins_with_a_join_token(self):
        self.peer.put("k", b"v")
        second = self.resources.enter_context(ringkv.open(
            self.folder / "second", name="n2", peer_address="127.0.0.1:0", join=self.peer.peer_address,
            join_token=self.peer.create_join_token(ttl=60)))
        second.wait_until_joined(members=2)
        self.assertEqual(second.get("k").values, [b"v"])

    def test_peers_found_and_join_a_cluster_with_one_secret(self):
        secret = self.folder / "secret"
        self.assertEqual(kvctl("secret", "create", "--out", secret).returncode, DONE)
        shared = {"cluster_secret_file": secret / "cluster.secret", "peer_address": "127.0.0.1:0"}
        first = self.resources.enter_context(ringkv.open(
            self.folder / "first", name="s1", bootstrap=True, bootstrap_wait=0, replicas=1, **shared))
        first.put("k", b"v")
        second = self.resources.enter_context(ringkv.open(
            self.folder / "second", name="s2", join=first.peer_address, client_address="127.0.0.1:0", **shared))
        second.wait_until_joined(members=2)
        client = self.connect(second.client_address, route=False, ca_pem=(secret / "ca.crt").read_text(),
                              token=(secret / "backup.token").read_text())
        self.assertEqual(client.get("k").values, [b"v"])

    def test_a_client_follows_its_credentials_file_through_a_ca_rotation(self):
        credentials = json.loads(self.peer.create_token("shop", "write").credentials)
        for name in ("renewed", "forgotten"):
            (self.folder / name).write_text(json.dumps(credentials))
        renewed, forgotten = (self.connect(credentials_file=self.folder / name) for name in ("renewed", "forgotten"))
        self.kvctl("tls", "rotate-ca")
        (self.folder / "draft").write_text(json.dumps({**credentials, "ca": self.kvctl("tls", "ca")}))
        os.replace(self.folder / "draft", self.folder / "renewed")
        self.kvctl("tls", "rotate-ca", "--finish")
        self.peer.close()
        self.open_peer(replicas=2, **self.addresses)

        renewed.put("k", b"v", timeout=60)
        with self.assert_fails(ringkv.Code.FORBIDDEN, "certificate"):
            forgotten.get("k", timeout=3600)


class Audit(TestCase):
    def test_an_exception_of_the_function_is_logged_and_later_entries_arrive(self):
        entries = []

        def audit(line):
            entries.append(json.loads(line)["target"])
            raise OSError("the collector is down")

        with self.assertLogs("ringkv", logging.ERROR):
            peer = self.open_peer(tls=True, audit=audit, log=False)
            for name in ("first", "second"):
                peer.create_token(name, "read")
            wait_until(lambda: any("second" in target for target in entries), "the second entry")
            peer.close()


if __name__ == "__main__":
    unittest.main()
