"""What a former member can still do, and how a CA rotation ends that."""
import json
import pathlib
import ssl
import unittest

from checks import REMOVED_SOON, SecurityCase, local, peer_refusal, stop, succeed, tls_status, wait_for_ca_keys
from processes import DONE, FAILED, FORBIDDEN, LONG, WRONG_USE, Cluster, change, members, wait_joined, wait_until
from support import Connection, Load, connection_turn, kvctl_turn, own_certificate

PEM_BEGIN = "-----BEGIN CERTIFICATE-----"


def serves_under(node, ca_file):
    try:
        Connection(node.address, ca=ca_file).close()
    except ssl.SSLCertVerificationError:
        return False
    return True


class Removal(SecurityCase):
    def start(self, *flags):
        cluster = self.enterContext(Cluster(3, flags, tls=True))
        wait_joined(cluster["n1"])
        wait_for_ca_keys(cluster["n1"])
        return cluster

    def test_a_node_that_leaves_erases_its_keys_and_leaves_no_warning(self):
        n1, _, n3 = self.start().live()
        change(n1, "leave n3")
        self.assertEqual(n3.process.wait(30), DONE, n3.err())
        files = filter(pathlib.Path.is_file, n3.data.rglob("*"))
        self.assertEqual([file for file in files if b"PRIVATE KEY" in file.read_bytes()], [])
        wait_joined(n1)
        wait_until(lambda: tls_status(n1)["warnings"] == [], "no warning", 10)

    def test_a_removed_node_is_refused_everywhere_and_named_in_a_warning_until_the_ca_is_rotated(self):
        cluster = self.start(*REMOVED_SOON)
        n1, n2, n3 = cluster.live()
        key = own_certificate(n3)
        stop(n3)
        as_client = self.enterContext(Connection(n1.address, certificate=key))
        self.assertIsNone(as_client.greet())
        self.assertIsNone(as_client.put("key", b"value"))

        change(n1, "leave n3 --force")
        wait_joined(n1)

        self.assertRegex(as_client.put("key", b"later"), "removed|closed")
        with Connection(n1.address, certificate=key) as connection:
            self.assertRegex(connection.greet(), "belonged to n3, which was removed")
        self.assertRegex(peer_refusal(n1, n3.identity(), key), "not a member")
        self.assert_removed_node_stops(n3)
        # Its directory now names a port where a member listens.
        stop(n2)
        n2.client = n3.client
        n2.start()
        self.assert_refused(local(n3, "status"), "no node runs", FAILED)
        self.assertEqual(members(n1), {"n1": "normal", "n2": "normal"})

        for words in (("status",), ("tls", "status")):
            answer = n1.kvctl(*words)
            self.assertRegex((answer.stdout + answer.stderr).decode(), "n3.*rotate-ca")
        wait_until(lambda: cluster.states(n1) == {"n1": "up", "n2": "up"}, "n2 to be up")
        succeed(local(n1, "tls", "rotate-ca"))
        self.assertRegex(" ".join(tls_status(n1)["warnings"]), "n3")
        wait_for_ca_keys(n1)
        succeed(local(n1, "tls", "rotate-ca", "--finish"))
        self.assertEqual(tls_status(n1)["warnings"], [])

    def assert_removed_node_stops(self, node):
        code, said = node.refused(seconds=30)
        self.assertEqual(code, FORBIDDEN, said)
        self.assertIn("not a member", said)


@unittest.skipUnless(LONG, "for --long")
class Rotation(SecurityCase):
    def test_no_request_fails_and_a_member_that_was_down_follows(self):
        cluster = self.enterContext(Cluster(3, tls=True))
        n1, n2, n3 = cluster.live()
        wait_joined(n1)
        wait_for_ca_keys(n1)
        self.assert_refused(local(n1, "tls", "rotate-ca", "--finish"), "no rotation is under way", WRONG_USE)
        stop(n3)
        old_ca, both, new_ca, token = cluster.ca_file, *(cluster.secrets / name for name in ("both", "new", "token"))
        token.touch(0o600)
        token.write_text(cluster.token)
        old_key = (n1.data / "tls/ca.key").read_text()
        lasting = self.enterContext(Connection(n2.address, ca=old_ca))
        self.assertIsNone(lasting.greet(cluster.token))

        with Load(connection_turn(lasting)) as old_client:
            succeed(local(n1, "tls", "rotate-ca"))
            both.write_text(succeed(local(n1, "tls", "ca")))
            self.assertEqual(both.read_text().count(PEM_BEGIN), 2)
            self.assertTrue(serves_under(n1, old_ca) and serves_under(n2, old_ca))
            with Load(kvctl_turn("--node", n1.address, "--ca", both, "--token-file", token)) as new_clients:
                new_clients.wait_for_more(2)
                succeed(local(n1, "tls", "rotate-ca", "--finish"))
                new_ca.write_text(succeed(local(n1, "tls", "ca")))
                self.assertEqual(new_ca.read_text().count(PEM_BEGIN), 1)
                n3.start()
                for node in cluster.live():
                    wait_until(lambda: serves_under(node, new_ca), f"{node.name} to use the new CA")
                    self.assertFalse(serves_under(node, old_ca))
                    self.assertNotIn(old_key, (node.data / "tls/ca.key").read_text())
                new_clients.wait_for_more(2)
            old_client.wait_for_more()

        self.assert_refused(n1.kvctl("status"), "certificate")
        self.assertEqual(json.loads(succeed(local(n1, "--json", "join-token", "list"))), [])
        wait_until(lambda: not (n1.data / "join.token").exists(), "the void join token to be removed", 10)
        n4 = cluster.add(4)
        self.assert_start_refused(n4, "join token")
        cluster.join_token_file.write_text(succeed(local(n3, "join-token", "create")))
        self.assertTrue(serves_under(n4.start(), new_ca))


if __name__ == "__main__":
    unittest.main()
