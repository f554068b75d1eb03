"""The three nodes of a cluster get new certificates while clients use it."""
import shutil
import signal
import time
import unittest

from pki_members_test import PkiCluster
from processes import LONG, Cluster, wait_joined, wait_until
from support import Connection, Load, Pki, connection_turn, kvctl_turn


@unittest.skipUnless(LONG, "for --long")
class NewCertificates(unittest.TestCase):
    def load(self, cluster):
        """Each node has a client that keeps its connection and never retries, and one that always connects anew."""
        wait_joined(cluster["n1"])
        turns = []
        for node in cluster.live():
            connection = self.enterContext(Connection(node.address, ca=cluster.ca_file))
            self.assertIsNone(connection.greet(cluster.token))
            turns.append(connection_turn(connection))
            turns.append(kvctl_turn("--credentials", cluster.credentials, "--node", node.address))
        return Load(*turns, pause=0.05)

    def serial_numbers(self, cluster):
        numbers = set()
        for node in cluster.live():
            with Connection(node.address, ca=cluster.ca_file) as connection:
                numbers.add(connection.socket.getpeercert()["serialNumber"])
        return numbers

    def test_no_request_fails_when_they_renew_and_the_first_certificates_expire(self):
        cluster = self.enterContext(Cluster(3, flags=("--tls-lifetime", "1m"), tls=True))
        with self.load(cluster) as load:
            first, all_expired = self.serial_numbers(cluster), time.monotonic() + 62
            while time.monotonic() < all_expired:
                load.wait_for_more()
            self.assertTrue(first.isdisjoint(self.serial_numbers(cluster)))
            load.wait_for_more()

    def test_no_request_fails_when_they_reload_new_keys_and_certificates(self):
        cluster = self.enterContext(PkiCluster(3, self.enterContext(Pki())))
        with self.load(cluster) as load:
            first = self.serial_numbers(cluster)
            for node in cluster.live():
                load.wait_for_more()
                old, new = cluster.certificates[node.name], cluster.issue(node.name, starts=-60)
                shutil.move(new.key, old.key)
                shutil.move(new.file, old.file)
                node.process.send_signal(signal.SIGHUP)
            wait_until(lambda: first.isdisjoint(self.serial_numbers(cluster)), "the new certificates")
            load.wait_for_more()


if __name__ == "__main__":
    unittest.main()
