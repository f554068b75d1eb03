"""Where the port differs from Redis on purpose: refusals, buckets, limits, and the data that other ports see."""
import contextlib
import json
import re
import socket
import time
import unittest

from connections import Connection, Error, encode
from processes import DONE, LONG, ROOT, Node, wait_until

MIB = 1 << 20
servers = contextlib.ExitStack()
node = None


def setUpModule():
    global node
    unittest.addModuleCleanup(servers.close)
    node = servers.enter_context(Node(resp=True))
    for bucket in ("db3",), ("brief", "--ttl", "1h"), ("latest", "--conflict", "lww"):
        assert node.kvctl("bucket", "create", *bucket).returncode == DONE


def documented(heading):
    """The commands in the second column of the table under a heading of docs/redis.md."""
    section = (ROOT / "docs/redis.md").read_text().split(f"\n## {heading}\n")[1].split("\n#")[0]
    cells = re.findall(r"^\|[^|]*\|([^|]*)\|", section, re.MULTILINE)
    return {name for cell in cells for name in re.findall(r"`([A-Z_]+)[^`]*`", cell)}


class PortTest(unittest.TestCase):
    def setUp(self):
        self.connection = self.connect()
        self.call = self.connection.call
        self.assertEqual(self.call("FLUSHALL"), "OK")

    def connect(self):
        return self.enterContext(Connection(node.resp_port))

    def run_all(self, commands):
        return self.connection.pipeline(command.split() for command in commands.split(";"))

    def expect_error(self, pattern, reply):
        self.assertIsInstance(reply, Error)
        self.assertRegex(reply, pattern)


class Refusals(PortTest):
    def test_the_manual_lists_exactly_the_offered_commands(self):
        self.assertEqual(documented("Commands"), {entry[0].decode().upper() for entry in self.call("COMMAND")})

    def test_each_command_that_the_manual_refuses_is_refused_by_name_with_a_reason(self):
        names = documented("Refused commands") - {"CONFIG"}
        self.assertLessEqual({"FCALL", "PUBLISH", "LPUSH", "ZADD", "XADD"}, names)
        for name in names:
            with self.subTest(name):
                self.expect_error(rf"(?i)^ERR unsupported command '{name}': \w+ \w+", self.call(name, "k", 1))
        self.expect_error("^ERR unsupported command", self.call("CONFIG", "SET", "save", ""))
        self.assertEqual(self.call("DBSIZE"), 0)

    def test_a_refusal_in_a_transaction_aborts_it(self):
        replies = self.run_all("MULTI; SET k 1; LPUSH k a; EXEC; GET k")
        self.expect_error("^ERR unsupported command", replies[2])
        self.expect_error("^EXECABORT ", replies[3])
        self.assertIsNone(replies[4])

    def test_rename_and_transactions_over_several_keys_name_the_flag(self):
        replies = self.run_all("SET a 1; RENAME a b; MULTI; INCR a; INCR b; EXEC; MGET a b")
        self.expect_error("^ERR .*--resp-cross-key", replies[1])
        self.expect_error("^ERR .*--resp-cross-key", replies[4])
        self.expect_error("^EXECABORT ", replies[5])
        self.assertEqual(replies[6], [b"1", None])

    def test_a_browser_gets_no_answer_and_its_commands_do_not_run(self):
        for request in b"POST / HTTP/1.1\r\n", b"Host: 127.0.0.1\r\n":
            connection = self.connect()
            connection.send(request + b"\r\nSET k v\r\n")
            self.assertEqual(connection.read_until_closed(), [])
        self.assertIsNone(self.call("GET", "k"))


class Buckets(PortTest):
    def test_a_database_is_a_bucket(self):
        self.run_all("SET k zero; SELECT 3; SET k three; SELECT brief; SET k named")
        self.assertEqual([node.kvctl(*bucket, "get", "k").stdout
                          for bucket in ((), ("--bucket", "db3"), ("--bucket", "brief"))],
                         [b"zero", b"three", b"named"])

    def test_flushall_empties_the_numbered_databases_and_the_buckets_of_its_connection(self):
        for choice, kept in (("SELECT 3", b"v"), ("SELECT brief", None), ("CLIENT SETNAME bucket=brief", None),
                             ("CLIENT SETNAME bucket=brief; SELECT 3", None)):
            with self.subTest(choice):
                self.run_all("SELECT 0; SET k v; SELECT 3; SET k v; SELECT brief; SET k v")
                self.assertEqual(self.run_all(f"{choice}; FLUSHALL")[-1], "OK")
                self.assertEqual(self.run_all("RESET; GET k; SELECT 3; GET k; SELECT brief; GET k")[1::2],
                                 [None, None, kept])

    def test_the_ttl_of_a_bucket_applies_where_a_key_is_made_or_set_without_one(self):
        self.run_all("SELECT brief; FLUSHDB; SET s v; INCR n; HSET h f v; SADD t a; SET own v EX 9000")
        for key in "snht":
            self.assertAlmostEqual(self.call("TTL", key), 3600, delta=100)
        self.assertAlmostEqual(self.call("TTL", "own"), 9000, delta=100)
        self.assertEqual(self.run_all("PERSIST n; INCR n; TTL n"), [1, 2, -1])

    def test_a_last_writer_wins_bucket_takes_only_strings(self):
        self.assertEqual(self.run_all("SELECT latest; SET k 1; EXPIRE k 5000; GET k"), ["OK", "OK", 1, b"1"])
        for reply in self.run_all("INCR k; HSET h f v; SADD t a"):
            self.expect_error("^ERR .*(lww|last.writer)", reply)


class OtherPorts(PortTest):
    def test_kvctl_sees_the_same_data(self):
        self.run_all("INCRBY n 5; HSET h f v; SADD t b a")
        self.assertEqual([json.loads(node.kvctl("get", key).stdout) for key in "nht"], [5, {"f": "v"}, ["a", "b"]])
        for words in ("incr", "n", "2"), ("put", "h", "plain"), ("del", "t"):
            self.assertEqual(node.kvctl(*words).returncode, DONE)
        self.assertEqual(self.run_all("GET n; GET h; TYPE t"), [b"7", b"plain", "none"])

    def test_of_siblings_the_latest_is_shown_and_a_write_replaces_all(self):
        self.call("SET", "k", "first")
        context = node.json("get", "k")["context"]
        for value in "b", "c", "a":
            self.assertEqual(node.kvctl("put", "k", value, "--context", context).returncode, DONE)
        self.assertEqual(len(node.json("get", "k")["values"]), 3)
        self.assertEqual(self.run_all("GET k; APPEND k !"), [b"a", 2])
        self.assertEqual(node.kvctl("get", "k").stdout, b"a!")

    def test_keys_of_every_type_expire(self):
        self.run_all("SET s v; INCR n; HSET h f v; SADD t a")
        began = time.monotonic()
        self.assertEqual(self.connection.pipeline(["PEXPIRE", key, 200] for key in "snht"), [1] * 4)
        wait_until(lambda: self.call("EXISTS", *"snht") == 0, "the keys to expire")
        self.assertGreaterEqual(time.monotonic() - began, 0.19)
        self.assertEqual(self.run_all("DBSIZE; INCR n; TTL n; SADD t b; SMEMBERS t"), [0, 1, -1, 1, [b"b"]])


class Limits(PortTest):
    def test_a_key_has_1_to_65535_bytes(self):
        for key in b"", b"k" * 65_536:
            for command in ["GET", key], ["SET", key, "v"], ["MGET", "a", key], ["MSET", "a", "v", key, "v"]:
                self.expect_error("^ERR ", self.call(*command))
        self.assertEqual(self.call("DBSIZE"), 0)
        self.assertEqual([self.call("SET", b"k" * 65_535, "v"), self.call("GET", b"k" * 65_535)], ["OK", b"v"])

    def test_a_value_has_16_mib(self):
        self.assertEqual(self.call("SET", "k", b"v" * 16 * MIB), "OK")
        self.expect_error("^ERR ", self.call("APPEND", "k", "v"))
        self.expect_error("^ERR ", self.call("SET", "k", b"w" * (16 * MIB + 1)))
        self.assertTrue(self.call("GET", "k") == b"v" * 16 * MIB)

    def test_a_set_has_100000_members(self):
        for first in (0, 50_000):
            self.assertEqual(self.call("SADD", "t", *range(first, first + 50_000)), 50_000)
        self.expect_error("^ERR ", self.call("SADD", "t", "more"))
        self.assertEqual(self.run_all("SADD t 7; SREM t 7; SADD t more; SCARD t"), [0, 1, 1, 100_000])

    def test_a_hash_has_10_mib(self):
        self.assertEqual(self.call("HSET", "h", "f", b"v" * (10 * MIB - 1)), 1)
        self.expect_error("^ERR ", self.call("HSET", "h", "g", ""))
        self.assertEqual(self.run_all("HSET h f short; HSET h g v"), [0, 1])

    def test_lengths_are_refused_before_their_bytes_arrive(self):
        for start in b"*65537\r\n", b"*2\r\n$4\r\nECHO\r\n$%d\r\n" % (64 * MIB + 1):
            connection = self.connect()
            connection.send(start)
            [reply] = connection.read_until_closed()
            self.assertRegex(reply.value, b"^ERR Protocol error")

    def test_a_transaction_has_65536_arguments(self):
        half = ["HDEL", "h", *range(33_000)]
        replies = self.connection.pipeline([["MULTI"], ["HSET", "h", "f", "v"], half, half, ["EXEC"], ["EXISTS", "h"]])
        self.expect_error("^ERR ", replies[3])
        self.expect_error("^EXECABORT ", replies[4])
        self.assertEqual(replies[5], 0)

    def test_a_pattern_with_many_stars_does_not_stall_the_node(self):
        self.call("SET", "a" * 2000, "v")
        self.assertEqual(self.call("KEYS", "a*" * 100 + "b"), [])

    def test_increments_of_a_long_run_of_zeros_do_not_stall_the_node(self):
        self.assertEqual(self.call("SET", "k", b"0" * 4 * MIB), "OK")
        replies = self.connection.pipeline([["MULTI"], *[["INCR", "k"]] * 5000, ["EXEC"]])
        self.assertEqual(replies[-1], ["ERR value is not an integer or out of range"] * 5000)
        self.assertEqual(self.run_all("SET k -9223372036854775808; INCR k"), ["OK", -(2**63) + 1])

    def test_a_client_that_reads_late_gets_every_reply_and_holds_up_nobody(self):
        value = b"v" * MIB
        self.call("SET", "k", value)
        late = self.connect()
        late.send(encode("GET", "k") * 100)
        self.assertEqual(self.call("INCR", "n"), 1)
        self.assertEqual(sum(late.read().value == value for _ in range(100)), 100)

    def test_a_million_commands_may_be_sent_before_any_reply_is_read(self):
        client = self.connect()
        client.send(encode("ECHO", "x" * 30) * 1_000_000)
        replies = b"$30\r\n" + b"x" * 30 + b"\r\n"
        self.assertTrue(client.input.read(len(replies) * 1_000_000) == replies * 1_000_000)

    def test_a_long_pipeline_goes_on_while_its_few_replies_are_stuck(self):
        client = self.connect()
        client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        self.call("SET", "k", "v" * 100)
        client.send(encode("GET", "k") * 100_000 + encode("SET", "large", "x" * MIB) * 60)
        replies = [client.read().value for _ in range(100_060)]
        self.assertEqual(replies, [b"v" * 100] * 100_000 + [b"OK"] * 60)

    def test_a_pipeline_beyond_the_limit_ends_with_an_error(self):
        client = self.connect()
        client.socket.settimeout(120)
        client.send(encode("ECHO", "x" * MIB) * 200)
        replies = client.read_until_closed()
        self.assertRegex(replies[-1].value, b"128.* MiB of commands wait behind unread replies")
        self.assertLess(len(replies), 72)

    @unittest.skipUnless(LONG, "for --long")
    def test_keys_fails_above_100000_matches(self):
        for first in range(0, 100_000, 1000):
            self.assertEqual(self.call("MSET", *(word for i in range(first, first + 1000) for word in (i, ""))), "OK")
        self.assertEqual(len(self.call("KEYS", "*")), 100_000)
        self.call("SET", "more", "")
        self.expect_error("^ERR .*SCAN", self.call("KEYS", "*"))
        self.assertEqual(self.call("DBSIZE"), 100_001)


if __name__ == "__main__":
    unittest.main()
