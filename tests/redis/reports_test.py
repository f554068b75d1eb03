"""An operator can see the commands that the Redis port refuses, and the number of keys."""
import re
import unittest

from connections import Connection
from processes import DONE, Node


class Reports(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node("--slow-after", "1h", resp=True))
        self.assertEqual(self.node.kvctl("bucket", "create", "db1", "--conflict", "consistent").returncode, DONE)
        self.connection = self.enterContext(Connection(self.node.resp_port))

    def send(self, commands):
        return self.connection.pipeline(command.split() for command in commands.split(";"))

    def counts(self, prefix):
        return {name.removeprefix(prefix): count for name, count in self.node.json("stats").items()
                if name.startswith(prefix)}

    def test_refused_commands_are_counted_by_name_and_listed_as_failed(self):
        self.send("LPUSH k v; lpush k v; WATCH k; SUBSCRIBE news; ONE secret; CLIENT X y; SET k v")
        self.assertEqual(self.counts("resp.refused."), {"lpush": 2, "watch": 1, "subscribe": 1, "(unknown)": 2})
        entries = self.node.json("slow", "--failed")["requests"]
        self.assertEqual([(entry["operation"], entry.get("key", "")) for entry in reversed(entries)],
                         [("lpush", ""), ("lpush", ""), ("watch", ""), ("subscribe", "news"), ("(unknown)", "ONE"),
                          ("(unknown)", "CLIENT X")])

    def test_a_failed_command_is_listed_with_its_own_reason(self):
        self.send("GET")
        entry, = self.node.json("slow", "--failed")["requests"]
        self.assertIn("wrong number of arguments", entry["reason"])

    def test_only_a_consistent_bucket_counts_commands_that_are_too_large_to_be_atomic(self):
        fitting, large = (" ".join(map(str, range(2 * keys))) for keys in (100, 101))
        self.send(f"MSET {large}; SELECT 1; MSET {fitting}; MSET k 1 k 2; MGET {large}; MSET {large}; DEL {large}")
        self.assertEqual(self.counts("resp.non_atomic."), {"del": 1})

    def test_cross_key_lets_a_large_mset_run_key_by_key(self):
        self.node.end()
        self.node.start("--resp-cross-key")
        with Connection(self.node.resp_port) as connection:
            self.assertEqual(connection.pipeline([["SELECT", 1], ["MSET", *range(202)], ["DBSIZE"]]), ["OK", "OK", 101])
        self.assertEqual(self.counts("resp.non_atomic."), {"mset": 1})

    def test_the_run_id_changes_only_with_a_restart(self):
        def run_id():
            with Connection(self.node.resp_port) as connection:
                return re.search(rb"\nrun_id:([0-9a-f]{40})\r", connection.call("INFO", "server"))[1]

        first = run_id()
        self.assertEqual(run_id(), first)
        self.node.end()
        self.node.start()
        self.assertNotEqual(run_id(), first)

    def test_info_counts_the_keys_of_each_database(self):
        self.send("MSET a 1 b 2; SETEX c 1000 3; SELECT 1; SET a 1")
        expected = b"# Keyspace\r\ndb0:keys=3,expires=1,avg_ttl=0\r\ndb1:keys=1,expires=0,avg_ttl=0\r\n"
        self.assertEqual(self.connection.call("INFO", "keyspace"), expected)
        self.assertIn(expected, self.connection.call("INFO"))


if __name__ == "__main__":
    unittest.main()
