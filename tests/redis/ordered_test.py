"""In an ordered bucket, every command but SCAN works."""
import unittest

from connections import Connection
from following import done
from processes import Node


class OrderedBucket(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node(resp=True))
        done(self.node, "bucket", "create", "db1", "--separator", ":")
        self.connection = self.enterContext(Connection(self.node.resp_port))
        self.assertEqual(self.run_all("SELECT 1; SET u:2 b; INCR u:1; HSET u:3 f v; SADD v:1 m; SET u a"),
                         ["OK", "OK", 1, 1, 1, "OK"])

    def run_all(self, commands):
        return self.connection.pipeline(command.split() for command in commands.split(";"))

    def test_commands_on_keys_work(self):
        self.assertEqual(self.run_all("GET u:2; INCR u:1; HGET u:3 f; SSCAN v:1 0; EXPIRE u:2 100; DEL u; EXISTS u"),
                         [b"b", 2, b"v", [b"0", [b"m"]], 1, 1, 0])
        self.assertRegex(self.run_all(f"SET u:{'k' * 1023} v")[0], "at most 1024")

    def test_keys_lists_a_group_in_order_and_the_other_walks_see_the_whole_bucket(self):
        group, everything, size = self.run_all("KEYS u:*; KEYS *; DBSIZE")
        self.assertEqual((group, sorted(everything), size), ([b"u:1", b"u:2", b"u:3"], [b"u", *group, b"v:1"], 5))
        self.assertEqual(self.run_all("FLUSHDB; KEYS *"), ["OK", []])

    def test_scan_is_refused_with_the_alternatives(self):
        for reply in self.run_all("SCAN 0; SCAN 0 MATCH u:*; SCAN 12345"):
            self.assertRegex(reply, "^ERR .*ordered bucket 'db1'.*use KEYS.*kvctl bucket create")
        self.assertEqual(self.run_all("SELECT 0; SCAN 0"), ["OK", [b"0", []]])


if __name__ == "__main__":
    unittest.main()
