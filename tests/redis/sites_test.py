"""The commands of a local bucket work in a site that is cut off, and the sites' writes merge afterwards."""
import unittest

from connections import Connection, Error
from processes import DONE, Cluster, cut_sites, heal, load, wait_converged, wait_joined

# Each command with its reply. They leave the database empty.
COMMANDS = (
    ("PING", "PONG"), ("SELECT 1", "OK"),
    ("SET a 1", "OK"), ("SET a 2 NX", None), ("SET a 2 XX GET", b"1"), ("GET a", b"2"), ("INCRBY a 3", 5),
    ("APPEND a 0", 2), ("STRLEN a", 2), ("EXPIRE a 1000", 1), ("PERSIST a", 1), ("TTL a", -1), ("TYPE a", "string"),
    ("MSET b 1 c 2", "OK"), ("MGET b c d", [b"1", b"2", None]), ("EXISTS b c d", 2), ("RENAME b d", "OK"),
    ("GETDEL d", b"1"), ("DEL b c", 1),
    ("HSET h f 1 g 2", 2), ("HINCRBY h f 2", 3), ("HDEL h g", 1), ("HGETALL h", [b"f", b"3"]),
    ("SADD s x y", 2), ("SREM s y", 1), ("SMEMBERS s", [b"x"]),
    ("MULTI", "OK"), ("INCR a", "QUEUED"), ("GET a", "QUEUED"), ("EXEC", [51, b"51"]),
    ("SCAN 0 MATCH h* COUNT 1000", [b"0", [b"h"]]), ("KEYS s*", [b"s"]), ("DBSIZE", 3),
    ("FLUSHDB", "OK"), ("DBSIZE", 0))


class Sites(unittest.TestCase):
    def check_commands(self, connection):
        for command, reply in COMMANDS:
            self.assertEqual(connection.call(*command.split()), reply, command)

    def assert_error(self, reply, beginning):
        self.assertIsInstance(reply, Error)
        self.assertTrue(reply.startswith(beginning), reply)

    def test_both_sites_serve_a_local_bucket_while_they_are_cut_apart(self):
        with Cluster(6, ("--partitions", "64", "--resp-cross-key"), resp=True, sites=2) as cluster:
            first = cluster["n1"]
            wait_joined(first)
            load(first, [("first", "v")])  # A cluster's first put needs a majority of the voters.
            for bucket in ("db1", "carts"):
                self.assertEqual(first.kvctl("bucket", "create", bucket, "--scope", "local").returncode, DONE)
            with Connection(first.resp_port) as one, Connection(cluster["n4"].resp_port) as other:
                cut_sites(cluster)
                self.check_commands(one)  # The nodes still take the other site to be up.
                for site in ("s1", "s2"):
                    cluster.wait_for({name: "up" if own == site else "down" for name, own in cluster.site_of.items()},
                                     cluster.site(site))
                for site, connection in (("s1", one), ("s2", other)):
                    self.check_commands(connection)
                    self.assertIn(f"ringkv_site:{site}\r\n".encode(), connection.call("INFO"))
                    self.assertEqual(connection.call("SELECT", 0), "OK")
                    self.assert_error(connection.call("SET", "global", 1), "UNAVAILABLE")
                    # Only a majority of the voters can say that a bucket doesn't exist.
                    self.assert_error(connection.call("SELECT", "missing"), "UNAVAILABLE")
                    self.assertEqual(connection.call("SELECT", "carts"), "OK")
                    self.assert_error(connection.call("WATCH", "visits"), "ERR unsupported command")
                    self.assertEqual(connection.call("INCRBY", "visits", 5), 5)
                    self.assertEqual(connection.call("SADD", "seen", site), 1)
                    self.assertEqual(connection.call("SET", "owner", site, "NX"), "OK")

                heal(first)
                wait_converged(first)
                for connection in (one, other):
                    self.assertEqual(connection.call("MGET", "visits", "owner"), [b"10", b"s2"])
                    self.assertEqual(sorted(connection.call("SMEMBERS", "seen")), [b"s1", b"s2"])


if __name__ == "__main__":
    unittest.main()
