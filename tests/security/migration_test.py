"""A plain cluster turns on TLS and tokens while clients use it."""
import itertools
import unittest

from checks import stop, succeed, tls_status, wait_for_ca_keys
from migration import MigrationCase
from processes import FAILED, LONG, WRONG_USE, Cluster, free_ports, wait_until
from support import Pki, Relay


class Migration(MigrationCase):
    def test_no_request_fails_and_each_step_is_refused_until_it_is_safe(self):
        cluster = self.enterContext(Cluster(3))
        n1, n2, n3 = cluster.live()
        relay = self.enterContext(Relay(n2.peer, free_ports(1)[0]))
        n2.flags += ("--advertise-peer", relay.address)
        probes = (f"probe:{number}:" for number in itertools.count())

        def relay_sees_a_put():
            key, before = next(probes), relay.bytes_seen()
            succeed(n1.kvctl("put", key, "v" * 5000, "--w", "3", "--primary"))
            return relay.saw(key.encode()) or relay.bytes_seen() - before < 5000

        with self.plain_load(cluster) as load:
            self.restart_with_key(cluster, n1, load)
            self.assert_refused(n1.kvctl("tls", "enable"), "n2 has no key.*n3 has no key")
            for words in ("tls require", "token create shop --role read", "join-token create"):
                self.assert_refused(n1.kvctl(*words.split()), "tls enable", WRONG_USE)
            self.restart_with_key(cluster, n2, load)
            self.restart_with_key(cluster, n3, load)
            stop(n3)
            self.assert_refused(n1.kvctl("tls", "enable"), "must be up.*n3", FAILED)
            n3.start()
            cluster.wait_all_up()
            self.assertEqual(tls_status(n1)["mode"], "off")
            self.assertTrue(relay_sees_a_put() and relay.saw(b"probe:"))

            self.enable(cluster, load)
            wait_for_ca_keys(n1)

            wait_until(lambda: not relay_sees_a_put(), "the peers to use TLS", 10)
            self.assertFalse(relay.saw(b"PRIVATE KEY"))
            load.wait_for_more(2)
        self.require(cluster, wait=LONG)

    @unittest.skipUnless(LONG, "for --long")
    def test_with_the_operators_pki_it_is_refused_until_the_members_accept_each_other(self):
        cluster, pki = self.enterContext(Cluster(3)), self.enterContext(Pki())
        n1, n2, n3 = cluster.live()
        root = pki.root()
        with self.plain_load(cluster) as load:
            for node in (n1, n2):
                self.restart_with_key(cluster, node, load, pki.issue(root, f"{node.name}.kv.test").flags("kv.test"))
            for issuer, domain, reason in ((root, "other.test", "n1 and n3 differ in --tls-domain"),
                                           (pki.root("another"), "kv.test", "n3: its certificate is not valid"),
                                           (root, "kv.test", None)):
                n3.flags = ()
                self.restart_with_key(cluster, n3, load, pki.issue(issuer, f"n3.{domain}").flags(domain))
                if reason:
                    self.assert_refused(n1.kvctl("tls", "enable"), reason)
            self.enable(cluster, load)
        self.require(cluster, wait=False)


if __name__ == "__main__":
    unittest.main()
