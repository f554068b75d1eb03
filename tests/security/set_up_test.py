"""The set-up of docs/security.md, and what the cluster then keeps to itself."""
import hashlib
import json
import shutil
import stat
import unittest

from checks import SecurityCase, local, stop, succeed, tls_status, wait_for_ca_keys
from processes import WRONG_USE, Node, free_ports, kvctl, run
from support import Connection, field, fields_of, http_request, tls_context


def ring_sent_to(connection):
    """Returns the ring description of the client's routing table."""
    return fields_of(fields_of(connection.ask(field(13, b"")).message)[14])[1]


class ThreeMachines(SecurityCase):
    """Each machine is a loopback address of its own."""

    @classmethod
    def machine(cls, number, *origin):
        node = Node("--rack", "abc"[number - 1], name=f"n{number}", origin=origin)
        node.peer, node.client, node.http = (f"127.0.0.{number}:{port}" for port in cls.ports)
        return cls.enterClassContext(node)

    @classmethod
    def setUpClass(cls):
        cls.ports = free_ports(3)
        cls.n1 = cls.machine(1, "--tls", "--bootstrap")
        cls.join_token_file = shutil.copy(cls.n1.data / "join.token", cls.n1.directory)
        cls.join_token = (cls.n1.data / "join.token").read_text().strip()
        cls.nodes = [cls.n1, *(cls.machine(number, "--join", cls.n1.peer, "--join-token-file", cls.join_token_file)
                               for number in (2, 3))]
        succeed(local(cls.n1, "wait", "joined"))
        wait_for_ca_keys(cls.n1)
        cls.shop = cls.n1.directory / "shop.json"
        succeed(local(cls.n1, "token", "create", "shop", "--role", "write:*", "--out", cls.shop))
        cls.token = json.loads(cls.shop.read_text())["token"]

    def test_the_credentials_file_is_all_that_a_client_needs(self):
        succeed(kvctl("--credentials", self.shop, "put", "greeting", "hello"))
        for node in self.nodes:
            self.assertEqual(succeed(kvctl("--credentials", self.shop, "--node", node.address, "get", "greeting")),
                             "hello")
        self.assertCountEqual(json.loads(self.shop.read_text())["nodes"], [node.address for node in self.nodes])

    def test_a_restart_without_flags_keeps_the_mode(self):
        for node in (self.n1, self.nodes[2]):
            node.origin = ()
            for flags in (("--insecure-network",), ()):
                stop(node)
                node.start(*flags)
                self.assert_refused(kvctl("--node", node.address, "get", "greeting"), "TLS")
                self.assertEqual(json.loads(succeed(local(node, "--json", "whoami")))["mode"], "required")
            self.assert_logged(node, "warning.*insecure-network")
        succeed(local(self.n1, "wait", "converged"))

    def test_a_node_that_has_lost_its_key_does_not_start(self):
        node = self.nodes[1]
        stop(node)
        shutil.move(node.data / "tls", node.directory / "kept")
        for node.origin in ((), ("--tls",)):
            self.assert_start_refused(node, "key", code=WRONG_USE)
        shutil.rmtree(node.data / "tls", ignore_errors=True)
        shutil.move(node.directory / "kept", node.data / "tls")
        node.start()
        succeed(local(self.n1, "wait", "converged"))

    def test_secret_files_are_for_their_owner_only(self):
        keys = [node.data / "tls" / name for node in self.nodes for name in ("node.key", "ca.key")]
        for file in (*keys, self.n1.data / "join.token", self.shop):
            self.assertEqual(stat.S_IMODE(file.stat().st_mode), 0o600, file)
        for node in self.nodes:
            self.assertEqual((node.data / "audit.log").stat().st_mode & 0o007, 0)

    def test_a_client_gets_a_ring_without_secrets(self):
        with Connection(self.n1.address, tls=True) as connection:
            self.assertIsNone(connection.greet(self.token))
            ring = ring_sent_to(connection)
        self.assertIn(b"n3", ring)
        self.assertEqual(ring[-33:], b"\x20" + bytes(32))
        for token in (self.token, self.join_token):
            self.assertNotIn(hashlib.sha256(bytes.fromhex(token.split(".")[-1])).digest(), ring)

    def test_no_secret_appears_in_any_output(self):
        admin = succeed(local(self.n1, "token", "create", "watcher", "--role", "admin")).strip()
        ca = self.n1.data / "tls/ca.crt"
        wrong = admin[:-1] + ("1" if admin.endswith("0") else "0")
        answers = [run("kvctl", "--node", self.n1.address, "--ca", ca, "status", env={"RINGKV_TOKEN": token})
                   for token in (wrong, admin + "x", self.join_token, self.token)]
        self.assertNotIn(0, [answer.returncode for answer in answers])
        for words in ("status", "ring", "stats", "whoami", "tls status", "tls ca", "token list", "join-token list"):
            for style in ((), ("--json",)):
                answers.append(local(self.n1, *style, *words.split()))
                succeed(answers[-1])
        for flags, variables in ((("--join-token-file", self.join_token_file), {}),
                                 ((), {"RINGKV_JOIN_TOKEN": self.join_token})):
            answers.append(run("kvnode", "--data", self.n1.directory / "unused", "--join", self.n1.peer, *flags,
                               "--print-config", env=variables))
            succeed(answers[-1])
        outputs = [answer.stdout + answer.stderr for answer in answers]
        for target in ("/metrics", "/v1/status", "/v1/ring"):
            for token, status in ((admin, 200), (wrong, 401)):
                response = http_request(self.n1.url, "GET", target, token=token, context=tls_context(ca=ca))
                self.assertEqual(response[0], status)
                outputs.append(response[1])
        self.assert_audited(self.n1, "watcher")
        for node in self.nodes:
            outputs += [node.out(), node.err().encode(), (node.data / "audit.log").read_bytes()]

        # The ends are cut off, because `wrong` differs there and all PEM keys begin alike.
        secrets = [token.split(".")[-1][:-1] for token in (admin, self.token, self.join_token)]
        secrets += [key.read_text().splitlines()[2] for node in self.nodes for key in node.data.glob("tls/*.key")]
        self.assertEqual(len(secrets), 9)
        for secret in secrets:
            self.assertEqual([output for output in outputs if secret.encode() in output], [])
        stored = b"".join(file.read_bytes() for file in self.n1.data.glob("db/*.log"))
        self.assertIn(b"watcher", stored)
        for secret in (bytes.fromhex(admin.split(".")[-1]), b"PRIVATE KEY"):
            self.assertNotIn(secret, stored)


class Plain(SecurityCase):
    def test_a_client_gets_a_ring_without_the_secret_and_nothing_is_audited(self):
        with Node() as node, Connection(node.address) as connection:
            self.assertIsNone(connection.greet())
            self.assertEqual(ring_sent_to(connection)[-33:], b"\x20" + bytes(32))
            self.assertEqual(tls_status(node)["mode"], "off")
            self.assertFalse((node.data / "audit.log").exists())


if __name__ == "__main__":
    unittest.main()
