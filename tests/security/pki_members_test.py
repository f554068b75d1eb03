"""Who is a member of a cluster that uses the operator's PKI: the rules on names and start dates."""
import shutil
import signal
import unittest
from pathlib import Path

from checks import REMOVED_SOON, SecurityCase, local, peer_refusal, stop, succeed, tls_status
from processes import LONG, WRONG_USE, Cluster, change, members, wait_joined
from support import DAY, HOUR, Connection, Pki

DOMAIN = "kv.test"


class PkiCluster(Cluster):
    """An intermediate CA issues the nodes' certificates, which start an hour ago."""

    def __init__(self, nodes, pki):
        super().__init__(nodes, tls=True)
        self.pki = pki
        self.issuer = pki.intermediate(pki.root())
        self.certificates = {}

    def issue(self, name, **settings):
        return self.pki.issue(self.issuer, f"{name}.{DOMAIN}", **settings)

    def give(self, node, certificate):
        self.certificates[node.name] = certificate
        node.flags = certificate.flags(DOMAIN) + REMOVED_SOON

    def add(self, number):
        node = super().add(number)
        self.give(node, self.issue(node.name))
        return node


class Names(SecurityCase):
    @classmethod
    def setUpClass(cls):
        cls.pki = cls.enterClassContext(Pki())
        cls.cluster = cls.enterClassContext(PkiCluster(2, cls.pki))
        cls.n1, cls.n2 = cls.cluster.live()

    def test_clients_need_only_the_root_and_the_nodes_have_no_ca_key(self):
        succeed(self.n2.kvctl("put", "key", "value", "--w", "2"))
        self.assertEqual(succeed(self.n1.kvctl("tls", "ca")), self.cluster.issuer.root.read_text())
        self.assertEqual((tls_status(self.n1)["mode"], tls_status(self.n1)["domain"]), ("required", DOMAIN))
        self.assertEqual([key for node in self.cluster.live() for key in node.data.rglob("*.key")], [])
        self.assert_refused(local(self.n1, "tls", "rotate-ca"), "PKI", WRONG_USE)

    def test_a_certificate_must_be_valid_have_the_members_name_and_be_no_older_than_at_admission(self):
        issue, name = self.cluster.issue, f"n2.{DOMAIN}"
        for certificate, reason in (
                (None, "no certificate"),
                (self.pki.issue(None, name), "not valid.*self-signed"),
                (self.pki.issue(self.pki.root("another"), name), "does not chain to a trusted CA"),
                (issue("n2", starts=-60, ends=-30), "not valid.*expired"),
                (issue("n2", starts=DAY), "not valid.*not yet valid"),
                (issue("n2", purposes=("clientAuth",)), "does not allow serverAuth"),
                (issue("n2", purposes=("serverAuth",)), "does not allow clientAuth"),
                (issue("n3"), f"does not have the DNS name {name}"),
                (issue("*"), f"does not have the DNS name {name}"),
                (self.pki.issue(self.cluster.issuer, "n2.other.test"), f"does not have the DNS name {name}"),
                (issue("n2", starts=-2 * HOUR), "older than the one that n2 was admitted with")):
            with self.subTest(reason):
                self.assertRegex(peer_refusal(self.n1, self.n2.identity(), certificate), reason)
                with Connection(self.n1.address, tls=True, certificate=certificate) as connection:
                    self.assertRegex(connection.greet(), "requires a token")
        renewed = issue("n2", starts=-60)
        self.assertIsNone(peer_refusal(self.n1, self.n2.identity(), renewed, channel=2))
        with Connection(self.n1.address, certificate=renewed) as connection:
            self.assertIsNone(connection.greet())

    def test_a_joiner_needs_both_a_certificate_with_its_name_and_a_token(self):
        n3 = self.cluster.add(3)
        self.addCleanup(self.cluster.forget, "n3")
        origin, n3.origin = n3.origin, ("--join", self.n1.peer_address)
        self.assert_start_refused(n3, "join token", "--insecure-network")
        n3.origin = origin
        self.cluster.give(n3, self.cluster.issue("n4"))
        self.assert_start_refused(n3, f"n3.{DOMAIN}", code=WRONG_USE)
        n3.flags = ()
        self.assert_start_refused(n3, "--tls-domain")
        self.assertEqual(list(members(self.n1)), ["n1", "n2"])

    def test_a_reload_keeps_out_a_certificate_that_the_others_would_refuse(self):
        flags = list(self.n2.flags)
        older = list(self.cluster.issue("n2", starts=-2 * HOUR).flags(DOMAIN))
        for flag in ("--tls-cert", "--tls-key"):
            path = Path(flags[flags.index(flag) + 1])
            self.addCleanup(path.write_bytes, path.read_bytes())
            path.write_bytes(Path(older[older.index(flag) + 1]).read_bytes())
        self.n2.process.send_signal(signal.SIGHUP)
        self.assert_logged(self.n2, "starts earlier than")
        started = {member["name"]: member["starts_at_ms"] for member in tls_status(self.n1)["members"]}
        self.assertAlmostEqual(started["n2"], started["n1"], delta=600_000)

    def test_a_member_does_not_start_without_the_flags(self):
        stop(self.n2)
        flags, self.n2.flags, self.n2.origin = self.n2.flags, (), ()
        self.assert_start_refused(self.n2, "--tls-", code=WRONG_USE)
        self.n2.flags = flags
        self.n2.start()
        self.cluster.wait_all_up()


@unittest.skipUnless(LONG, "for --long")
class StartDates(SecurityCase):
    def test_a_name_that_was_replaced_or_removed_needs_a_later_certificate(self):
        cluster = self.enterContext(PkiCluster(3, self.enterContext(Pki())))
        n1, _, n3 = cluster.live()
        succeed(n1.kvctl("put", "key", "value", "--w", "3"))
        for starts, removed in ((-30 * 60, False), (-60, True)):
            with self.subTest(removed=removed):
                old = cluster.certificates["n3"]
                stop(n3)
                if removed:
                    change(n1, "leave n3 --force")
                    wait_joined(n1)
                shutil.rmtree(n3.data)
                self.assert_start_refused(n3, "certificate.*later")

                cluster.give(n3, cluster.issue("n3", starts=starts))
                n3.start()
                wait_joined(n1)
                self.assertRegex(peer_refusal(n1, n3.identity(), old), "older than")
        self.assertEqual(tls_status(n1)["warnings"], [])


if __name__ == "__main__":
    unittest.main()
