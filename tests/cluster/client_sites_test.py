"""The C++ client in a cluster with two sites, whose default bucket is local."""
import subprocess
import unittest

from clients import Clients, routed, through
from processes import BIN, DONE, Cluster, clean_environment, wait_until

KEYS = [f"key{i}" for i in range(30)]


def in_site(site, client):
    return client.replace("=", f"@{site}=", 1)


class TwoSites(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(4, flags=("--partitions", "16", "--replicas", "2"), spare=0, sites=2))
        self.change("bucket", "set", "", "--scope", "local")

    def change(self, *words):
        answer = self.cluster["n1"].kvctl(*words)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        epoch = self.cluster["n1"].json("ring")["epoch"]
        wait_until(lambda: all(node.json("ring")["epoch"] >= epoch for node in self.cluster.live()), "the new ring")

    def assert_served(self, client, value, owners):
        for key in KEYS:
            written = client.put(key + value, value)
            self.assertTrue(written.ok, written)
            self.assertEqual(client.get(key + value).values, (value,))
        self.assertEqual({name for names in client.owners(KEYS) for name in names}, owners)

    def test_a_client_finds_its_site_through_another_and_keeps_it_over_a_rename(self):
        far = routed([self.cluster["n1"]])
        with Clients(in_site("s2", far), far) as (named, unnamed):
            self.assert_served(named, "before", {"n3", "n4"})
            self.change("site", "rename", "s2", "us")
            self.change("site", "rename", "s1", "s2")
            self.assert_served(named, "after", {"n3", "n4"})
            self.assert_served(unnamed, "first", {"n1", "n2"})

    def test_no_client_takes_its_local_requests_to_another_site(self):
        n1, n3 = self.cluster["n1"], self.cluster["n3"]
        unknown = subprocess.run([BIN / "test_clients", in_site("mars", through(n1))], input="", capture_output=True,
                                 text=True, env=clean_environment())
        self.assertRegex(unknown.stderr, "INVALID_ARGUMENT.*mars.*s1 and s2")

        with Clients(in_site("s2", through(n1)), routed([n3, n1]), routed([n1])) as (wrong, orphaned, other):
            self.assertEqual(wrong.put("refused", "v").code, "UNAVAILABLE")
            for node in self.cluster.site("s2"):
                node.end()
            answer = orphaned.put("refused", "v", timeout_s=1)
            self.assertEqual(answer.code, "UNAVAILABLE")
            self.assertIn("no node of the client's site answers", answer.message)
            read = other.get("refused")
            self.assertEqual((read.code, read.values), ("OK", ()))


if __name__ == "__main__":
    unittest.main()
