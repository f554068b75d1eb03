"""A script is one atomic write of its key in every kind of bucket, and has the roles of its caller."""
import json
import ssl
import unittest

from connections import Connection, Error, encode, plain
from following import done
from processes import LONG, Cluster, Placement, load, wait_joined

# Unlike INCR, this loses an update unless the script runs alone on the latest value.
ADD_ONE = "local n = (redis.call('GET', KEYS[1]) or 0) + 1 redis.call('SET', KEYS[1], n) return n"
FLAGS = ("--partitions", "64")


class ClusterTest(unittest.TestCase):
    def connect(self, node, bucket):
        connection = self.enterContext(Connection(node.resp_port))
        self.assertEqual(connection.call("SELECT", bucket), "OK")
        return connection

    def expect_no_lost_update(self, nodes, bucket, key):
        connections = [self.connect(node, bucket) for node in nodes * 2]
        count = 200 if LONG else 15
        for connection in connections:
            connection.send(encode("EVAL", ADD_ONE, 1, key) * count)
        replies = [plain(connection.read()) for connection in connections for _ in range(count)]
        self.assertCountEqual(replies, range(1, len(replies) + 1))
        self.assertEqual({connection.call("GET", key) for connection in connections}, {b"%d" % len(replies)})


class OneSite(ClusterTest):
    """Of the four nodes, n4 has no Redis port. With three copies, each key has a node that is not its owner."""
    BUCKETS = {"plain": (), "lww": ("--conflict", "lww"), "ordered": ("--separator", ":"),
               "consistent": ("--conflict", "consistent")}

    @classmethod
    def setUpClass(cls):
        cluster = Cluster(4, FLAGS, resp=True)
        cluster.resp_ports[3] = None
        cls.enterClassContext(cluster)
        cls.nodes = cluster.live()[:3]
        wait_joined(cls.nodes[0])
        for name, flags in cls.BUCKETS.items():
            done(cls.nodes[0], "bucket", "create", name, *flags)

    def key_of(self, owner, bucket, prefix):
        """Returns a key with that first owner."""
        return next(key for key in (f"{prefix}{i}:key" for i in range(200))
                    if self.nodes[0].json("--bucket", bucket, "explain", key)["replicas"][0]["node"] == owner)

    def test_concurrent_scripts_lose_no_update(self):
        for bucket in self.BUCKETS:
            for owner in "n1", "n4":
                with self.subTest(bucket, first_owner=owner):
                    self.expect_no_lost_update(self.nodes, bucket, self.key_of(owner, bucket, "count"))

    def test_a_script_that_fails_writes_nothing(self):
        for bucket in self.BUCKETS:
            connections = [self.connect(node, bucket) for node in self.nodes]
            key = self.key_of("n4", bucket, "kept")
            self.assertEqual(connections[0].call("SET", key, "old"), "OK")
            for connection, write in zip(connections, ("'SET', KEYS[1], 1", "'DEL', KEYS[1]", "'EXPIRE', KEYS[1], 99")):
                with self.subTest(bucket, write=write):
                    reply = connection.call("EVAL", f"redis.call({write}) error('late')", 1, key)
                    self.assertRegex(reply, "^ERR .*late")
                    self.assertEqual(connection.pipeline([["GET", key], ["TTL", key]]), [b"old", -1])

    def test_a_script_is_loaded_only_at_the_node_that_the_client_uses(self):
        loaded, other = (self.connect(node, 0) for node in self.nodes[:2])
        placement = Placement(self.nodes[0])
        key = next(key for key in map(str, range(1000)) if placement.owners(key)[0] == "n4")
        script = ADD_ONE + " -- no other test sends this text"
        digest = loaded.call("SCRIPT", "LOAD", script)
        self.assertEqual(loaded.call("EVALSHA", digest, 1, key), 1)
        self.assertRegex(other.call("EVALSHA", digest, 1, key), "^NOSCRIPT ")
        self.assertEqual(other.pipeline([["EVAL", script, 1, key], ["EVALSHA", digest, 1, key]]), [2, 3])


@unittest.skipUnless(LONG, "for --long")
class TwoSites(ClusterTest):
    def test_concurrent_scripts_lose_no_update_within_one_site_of_a_local_bucket(self):
        with Cluster(6, FLAGS, resp=True, sites=2) as cluster:
            wait_joined(cluster["n1"])
            load(cluster["n1"], [("first", "v")])
            done(cluster["n1"], "bucket", "create", "local", "--scope", "local")
            for site in "s1", "s2":
                self.expect_no_lost_update(cluster.site(site), "local", site)
            self.expect_no_lost_update(cluster.live(), 0, "global")


class Roles(unittest.TestCase):
    READ = "return redis.call('GET', KEYS[1])"

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(2, FLAGS, resp=True, tls=True))
        wait_joined(cls.cluster["n1"])
        done(cls.cluster["n1"], "bucket", "create", "db3", "--conflict", "consistent")
        done(cls.cluster["n1"], "bucket", "create", "db4")
        done(cls.cluster["n1"], "bucket", "create", "db5")

    def connect(self, roles, database):
        file = self.cluster.secrets / f"{roles.replace(':', '-').replace(' ', '-').replace('*', 'all')}.json"
        if not file.exists():
            flags = (word for role in roles.split() for word in ("--role", role))
            done(self.cluster["n1"], "token", "create", file.stem, *flags, "--out", file)
        tls = ssl.create_default_context(cafile=self.cluster.ca_file)
        connection = self.enterContext(Connection(self.cluster["n1"].resp_port, tls))
        self.assertEqual(connection.call("AUTH", json.loads(file.read_text())["token"]), "OK")
        connection.call("SELECT", database)
        return connection

    def places(self):
        """Yields a database and a key with the value 7. Each node is the first owner of some of the keys."""
        for database in 0, 3:
            writer = self.connect("write:*", database)
            for key in "abcdef":
                self.assertEqual(writer.call("SET", key, 7), "OK")
                yield database, key
                self.assertEqual(writer.pipeline([["GET", key], ["TTL", key]]), [b"7", -1])

    def expect_error(self, code, reply):
        self.assertIsInstance(reply, Error)
        self.assertRegex(reply, f"^{code}")

    def test_a_reader_runs_scripts_that_only_read(self):
        for database, key in self.places():
            reader = self.connect("read:*", database)
            digest = reader.call("SCRIPT", "LOAD", self.READ)
            for name, script in ("EVAL_RO", self.READ), ("EVAL", self.READ), ("EVALSHA", digest):
                self.assertEqual(reader.call(name, script, 1, key), b"7")
            self.assertEqual(reader.pipeline([["MULTI"], ["EVAL", self.READ, 1, key], ["GET", key], ["EXEC"]])[-1],
                             [b"7", b"7"])

    def test_a_reader_cannot_write_through_a_script(self):
        for database, key in self.places():
            reader = self.connect("read:*", database)
            for script in (ADD_ONE, "return redis.pcall('DEL', KEYS[1])", "redis.call('GETEX', KEYS[1], 'EX', 9)",
                           "return redis.call('SETRANGE', KEYS[1], 0, 'x')"):
                self.expect_error("NOPERM", reader.call("EVAL", script, 1, key))
                self.expect_error("NOPERM|ERR Write commands are not allowed", reader.call("EVAL_RO", script, 1, key))
            self.assertIn("NOPERM", str(reader.pipeline([["MULTI"], ["EVAL", ADD_ONE, 1, key], ["EXEC"]])))
            self.assertIn("NOPERM", str(reader.pipeline([["MULTI"], ["EVAL_RO", self.READ, 1, key], ["DEL", key],
                                                         ["EXEC"]])))

    def test_a_token_of_another_bucket_can_neither_read_nor_write(self):
        for database, key in self.places():
            # For a token of only one bucket, database 0 would be that bucket.
            for roles in "write:db4 write:db5", "monitor":
                stranger = self.connect(roles, database)
                for name, script in ("EVAL_RO", self.READ), ("EVAL", self.READ), ("EVAL", ADD_ONE):
                    self.expect_error("NOPERM", stranger.call(name, script, 1, key))
        self.assertEqual(self.connect("write:db4", 4).call("EVAL", ADD_ONE, 1, "own"), 1)

    def test_no_script_runs_before_auth(self):
        with Connection(self.cluster["n1"].resp_port, ssl.create_default_context(cafile=self.cluster.ca_file)) as one:
            for reply in one.pipeline([["EVAL", "return 1", 0], ["SCRIPT", "LOAD", "return 1"], ["SCRIPT", "FLUSH"]]):
                self.expect_error("NOAUTH", reply)


if __name__ == "__main__":
    unittest.main()
