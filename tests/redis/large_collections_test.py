"""Commands on a large hash or set cost what they touch."""
import pathlib
import unittest

from connections import Connection
from processes import Node

MEMBERS = [b"%032d" % number for number in range(9000)]


class LargeCollections(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node(resp=True))
        self.client = self.enterContext(Connection(self.node.resp_port))
        self.assertEqual(self.client.call("SADD", "set", *MEMBERS), len(MEMBERS))

    def bytes_written(self):
        lines = pathlib.Path(f"/proc/{self.node.process.pid}/io").read_text().splitlines()
        return int(dict(line.split(": ") for line in lines)["wchar"])

    def test_a_transaction_that_writes_can_test_many_members(self):
        commands = [["MULTI"], *(["SISMEMBER", "set", member] for member in MEMBERS[:100]), ["SADD", "set", "another"],
                    ["SCARD", "set"], ["EXEC"]]
        self.assertEqual(self.client.pipeline(commands)[-1], [1] * 101 + [9001])

    def test_a_script_can_alternate_between_writes_and_reads(self):
        script = """local found = 0
                    for i = 1, 1000 do
                      redis.call('SADD', KEYS[1], i)
                      found = found + redis.call('SISMEMBER', KEYS[1], i)
                    end
                    return found"""
        self.assertEqual(self.client.call("EVAL", script, 1, "set"), 1000)

    def test_a_transaction_cannot_make_the_node_sort_the_set_again_and_again(self):
        commands = [["MULTI"], *([["SADD", "set", "new"], ["SSCAN", "set", 0]] * 1000), ["EXEC"]]
        self.assertIn("alternates too often", str(self.client.pipeline(commands)[-1]))
        self.assertEqual(self.client.call("SISMEMBER", "set", "new"), 0)

    def test_a_scan_returns_pages_and_misses_nothing_while_they_are_removed(self):
        cursor, seen = None, []
        while cursor != b"0":
            cursor, page = self.client.call("SSCAN", "set", cursor or 0, "COUNT", 500)
            self.assertLess(len(page), 510)
            seen += page
            self.assertEqual(self.client.call("SREM", "set", *page), len(page))
        self.assertEqual(sorted(seen), MEMBERS)

    def test_a_pipeline_of_adds_does_not_write_the_set_for_each(self):
        before = self.bytes_written()
        self.assertEqual(self.client.pipeline([["SADD", "set", number] for number in range(2000)]), [1] * 2000)
        self.assertLess(self.bytes_written() - before, 200 * 32 * len(MEMBERS))

    def test_random_members_may_repeat_only_with_a_negative_count(self):
        self.assertEqual(len(set(self.client.call("SRANDMEMBER", "set", 5000))), 5000)
        drawn = self.client.call("SRANDMEMBER", "set", -9000)
        self.assertEqual(len(drawn), 9000)
        self.assertLessEqual(set(drawn), set(MEMBERS))
        # Independent draws find 63.2 % of the members, with a standard deviation of 30 members.
        self.assertAlmostEqual(len(set(drawn)), 5689, delta=300)


if __name__ == "__main__":
    unittest.main()
