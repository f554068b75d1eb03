"""SETRANGE, the float sums and the random choices, in what comparison_test.py can't compare with Redis."""
import collections
import concurrent.futures
import unittest

import consistent_test
from connections import Connection, pairs
from processes import DONE, LONG

MIB = 1 << 20
CALLS = 500 if LONG else 40  # by each of the four callers of a race


class SmallCommands(consistent_test.ClusterTest):
    def race(self, command_of):
        """Four callers send commands through two nodes at once. Returns all of their replies."""
        def run(caller):
            with Connection(self.cluster[("n1", "n2")[caller % 2]].resp_port) as connection:
                self.assertEqual(connection.call("SELECT", 3), "OK")
                return [connection.call(*command_of(caller * CALLS + number)) for number in range(CALLS)]

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            return [reply for replies in pool.map(run, range(4)) for reply in replies]

    def test_concurrent_float_sums_lose_nothing(self):
        for add, get in (["INCRBYFLOAT", "sum"], "GET"), (["HINCRBYFLOAT", "sums", "f"], "HGET"):
            with self.subTest(add[0]):
                replies = self.race(lambda _: [*add, 0.25])
                self.assertEqual(sorted(map(float, replies)), [number / 4 for number in range(1, 4 * CALLS + 1)])
                self.assertEqual(self.connect("n3").call(get, *add[1:]), b"%d" % CALLS)

    def test_concurrent_spops_give_each_member_once(self):
        members = [b"%d" % number for number in range(6 * CALLS)]
        judge = self.connect("n3")
        self.assertEqual(judge.call("SADD", "tickets", *members), len(members))
        replies = self.race(lambda number: ["SPOP", "tickets", *([2] if number % 2 else [])])
        taken = [member for reply in replies for member in (reply if isinstance(reply, list) else [reply])]
        self.assertCountEqual(taken, members)
        self.assertEqual(judge.call("EXISTS", "tickets"), 0)

    def test_concurrent_setranges_keep_each_others_bytes(self):
        self.race(lambda number: ["SETRANGE", "seats", number, "x"])
        self.assertEqual(self.connect("n3").call("GET", "seats"), b"x" * 4 * CALLS)

    def test_other_buckets_say_why_they_refuse_and_change_nothing(self):
        connection = self.connect(bucket="0")
        self.assertEqual(connection.call("SADD", "kept", "a"), 1)
        for command, reason in ((["INCRBYFLOAT", "none", 1], "lose a sum"), (["SPOP", "kept"], "the same member"),
                                (["HINCRBYFLOAT", "none", "f", 1], "lose a sum")):
            self.assertRegex(connection.call(*command), f"^ERR unsupported command '{command[0]}': .*two owners.*"
                                                        f"{reason}.*kvctl bucket create NAME --conflict consistent$")
        self.assertEqual(connection.pipeline([["SMEMBERS", "kept"], ["EXISTS", "none"]]), [[b"a"], 0])

    def test_setrange_works_in_an_lww_bucket_and_gives_a_new_key_the_buckets_ttl(self):
        made = self.cluster["n1"].kvctl("bucket", "create", "cache", "--conflict", "lww", "--ttl", "1h")
        self.assertEqual(made.returncode, DONE, made.stderr)
        *replies, ttl = self.connect(bucket="cache").pipeline(
            [["SETRANGE", "k", 1, "bc"], ["SETRANGE", "k", 0, "a"], ["GET", "k"], ["TTL", "k"]])
        self.assertEqual(replies, [3, 3, b"abc"])
        self.assertGreater(ttl, 0)

    def test_setrange_grows_a_string_to_16_mib_and_no_further(self):
        connection = self.connect(bucket="0")
        self.assertRegex(connection.call("SETRANGE", "long", 16 * MIB, "x"), "^ERR string exceeds maximum allowed size")
        self.assertEqual(connection.call("EXISTS", "long"), 0)
        self.assertEqual(connection.call("SETRANGE", "long", 16 * MIB - 1, "x"), 16 * MIB)
        self.assertEqual(connection.call("SETRANGE", "long", 0, "y"), 16 * MIB)

    def test_hincrbyfloat_adds_no_field_to_a_full_hash(self):
        connection = self.connect()
        for first in range(0, 100_000, 25_000):
            connection.call("HSET", "full", *(word for n in range(first, first + 25_000) for word in (n, 1)))
        self.assertEqual(connection.call("HINCRBYFLOAT", "full", "new", 1), connection.call("HSET", "full", "new", 1))
        self.assertEqual(connection.pipeline([["HINCRBYFLOAT", "full", 7, 0.5], ["HLEN", "full"]]), [b"1.5", 100_000])

    def test_spop_chooses_any_member_and_keeps_the_expiry(self):
        commands = [["MULTI"], ["SADD", "pot", *"abc"], ["EXPIRE", "pot", 1000, "NX"]]
        commands += [["SADD", "pot", *"abc"], ["SPOP", "pot"]] * 200 + [["TTL", "pot"], ["EXEC"]]
        *replies, ttl = self.connect().pipeline(commands)[-1]
        self.assertEqual(set(replies[3::2]), {b"a", b"b", b"c"})
        self.assertGreater(ttl, 0)

    def test_random_reads_choose_any_entry_and_repeat_one_only_for_a_negative_count(self):
        connection = self.connect(bucket="0")
        names = {b"a", b"b", b"c", b"d"}
        connection.pipeline([["SADD", "set", *names], ["HSET", "hash", *"aAbBcCdD"]])
        for command in ["SRANDMEMBER", "set"], ["HRANDFIELD", "hash"]:
            with self.subTest(command[0]):
                self.assertEqual(set(connection.pipeline([command] * 200)), names)
                self.assertEqual({tuple(two) for two in connection.pipeline([[*command, 2]] * 400)},
                                 {(one, other) for one in names for other in names - {one}})
                counts = collections.Counter(connection.call(*command, -100_000))
                self.assertEqual((set(counts), counts.total()), (names, 100_000))
                self.assertGreater(min(counts.values()), 23_000)  # 14 standard deviations below the mean
                self.assertRegex(connection.call(*command, -100_001), "^ERR value is out of range.* 100000 entries")
        self.assertEqual(set(pairs(connection.call("HRANDFIELD", "hash", -200, "WITHVALUES"))),
                         {(name, name.upper()) for name in names})

    def test_repeated_entries_cannot_exceed_the_limit_of_a_reply(self):
        connection = self.connect(bucket="0")
        self.assertEqual(connection.call("SADD", "wide", b"x" * (MIB // 2)), 1)
        self.assertRegex(connection.call("SRANDMEMBER", "wide", -100_000), "^ERR .*64 MiB")
        self.assertEqual(connection.call("SCARD", "wide"), 1)


if __name__ == "__main__":
    unittest.main()
