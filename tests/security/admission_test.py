"""How a node gets into a cluster that requires TLS, and why it is refused."""
import itertools
import shutil
import time
import unittest

from checks import SecurityCase, local, peer_refusal, stop, succeed, tls_status, wait_for_ca_keys
from processes import LONG, WRONG_USE, Cluster, Node, change, members, plan, wait_converged, wait_joined, wait_until
from support import Certificate, Connection, own_certificate


def with_other_part(token, position):
    parts = token.strip().split(".")
    parts[position] = parts[position][::-1]
    return ".".join(parts)


def fingerprint(node, name):
    return next(member["fingerprint"] for member in tls_status(node)["members"] if member["name"] == name)


class Refusals(SecurityCase):
    def test_each_refusal_has_its_own_message_and_the_same_directory_can_try_again(self):
        cluster = self.enterContext(Cluster(1, tls=True))
        n1, n2 = cluster["n1"], cluster.add(2)
        n2.origin = ("--join", n1.peer_address)
        good = cluster.join_token_file.read_text()
        expired = succeed(n1.kvctl("join-token", "create", "--ttl", "1s"))
        expired_at = time.monotonic() + 1.1
        revoked = succeed(n1.kvctl("join-token", "create"))
        succeed(n1.kvctl("join-token", "revoke", revoked.split(".")[2]))
        with Node("--tls") as other:
            foreign = succeed(local(other, "join-token", "create"))

        self.assert_start_refused(n2, "join token")
        self.assert_start_refused(n2, "join token", "--tls", code=WRONG_USE)
        self.assert_start_refused(n2, "join token", "--tls", "--insecure-network")
        messages = set()
        time.sleep(max(0, expired_at - time.monotonic()))
        for token, pattern in ((foreign, "another cluster"), (with_other_part(good, 3), "wrong secret"),
                               (expired, "has expired:"), (revoked, "revoked")):
            n2.variables["RINGKV_JOIN_TOKEN"] = token
            messages.add(self.assert_start_refused(n2, "RINGKV_JOIN_TOKEN: .*" + pattern).split(": ", 1)[1])
            self.assertNotIn(token.strip().split(".")[3], n2.err() + n1.err())
        self.assertEqual(len(messages), 4)
        for token in (cluster.token, good[:-10]):
            n2.variables["RINGKV_JOIN_TOKEN"] = token
            self.assert_start_refused(n2, "join token", code=WRONG_USE)
        self.assertEqual(members(n1), {"n1": "normal"})
        self.assert_audited(n1, '"door":"peer"', '"who":"n2"', "was revoked")

        n2.variables["RINGKV_JOIN_TOKEN"] = good
        n2.start()
        cluster.wait_all_up()

    @unittest.skipUnless(LONG, "for --long")
    def test_a_join_token_does_not_let_a_node_into_a_plain_cluster(self):
        with Cluster(1, tls=True) as secure, Node() as plain:
            n2 = secure.add(2)
            n2.origin = ("--join", plain.peer_address, "--join-token-file", secure.join_token_file)
            code, said = n2.refused("--join-timeout", "2s")
            self.assertNotEqual(code, 0)
            self.assertRegex(said.splitlines()[-1], "TLS")
            self.assertEqual(members(plain), {"n1": "normal"})


@unittest.skipUnless(LONG, "for --long")
class Admissions(SecurityCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, tls=True))
        cls.n1 = cls.cluster["n1"]
        cls.numbers = itertools.count(4)
        succeed(cls.n1.kvctl("put", "key", "value", "--w", "3"))

    def test_a_wiped_node_needs_a_token_and_its_new_key_replaces_the_old(self):
        n3 = self.cluster["n3"]
        old_fingerprint, old_identity = fingerprint(self.n1, "n3"), n3.identity()
        stop(n3)
        old = n3.directory / "old"
        shutil.move(n3.data, old)
        origin, n3.origin = n3.origin, ("--join", self.n1.peer_address)
        self.assert_start_refused(n3, "join token", "--tls", code=WRONG_USE)
        self.assert_start_refused(n3, "join token", "--tls", "--insecure-network")

        n3.origin = origin
        n3.start()
        wait_joined(self.n1)
        wait_converged(self.n1)
        wait_for_ca_keys(self.n1)

        self.assertNotEqual(fingerprint(self.n1, "n3"), old_fingerprint)
        self.assertTrue(n3.json("local-get", "n3", "key")["found"])
        old_key = Certificate(old / "tls/node.crt", old / "tls/node.key")
        self.assertIn("this data directory was replaced", peer_refusal(self.n1, old_identity, old_key))
        self.assertIn("is not the key of n3", peer_refusal(self.n1, n3.identity(), old_key))
        self.assertRegex(" ".join(tls_status(self.n1)["warnings"]), r"former members \(n3\)")

    def test_a_node_that_waits_for_a_plan_has_no_rights_and_no_ca_key_until_it_is_admitted(self):
        n4 = self.cluster.launch_waiting(next(self.numbers))
        with Connection(self.n1.address, certificate=own_certificate(n4)) as connection:
            self.assertRegex(connection.greet(), "not the key of a member")
        self.assertFalse((n4.data / "tls/ca.key").exists())
        self.assertEqual(plan(self.n1)["waiting"], [n4.name])

        change(self.n1, f"join {n4.name}")
        n4.wait_ready()
        wait_joined(self.n1)
        wait_for_ca_keys(self.n1)
        self.assertEqual(succeed(n4.kvctl("get", "key")), "value")

    def test_a_node_that_was_away_learns_the_key_of_a_member_that_joined_meanwhile(self):
        n2 = self.cluster["n2"]
        stop(n2)
        newcomer = self.cluster.add(next(self.numbers)).launch()
        wait_until(lambda: newcomer.name in members(self.n1), "the newcomer to be admitted")
        n2.start()
        newcomer.wait_ready()
        wait_joined(self.n1)
        self.cluster.wait_all_up()


if __name__ == "__main__":
    unittest.main()
