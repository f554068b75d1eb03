"""The port answers as Debian's redis-server does. The only exceptions are in the table of docs/redis.md."""
import contextlib
import os
import pathlib
import re
import shlex
import socket
import time
import unittest

from comparison import Comparison
from connections import Connection, RedisServer, encode, plain
from processes import DONE, LONG, Node
from random_commands import RandomCommands

servers = contextlib.ExitStack()
node = redis = None
CONSISTENT = 3  # This database is a consistent bucket.


def setUpModule():
    global node, redis
    unittest.addModuleCleanup(servers.close)
    node = servers.enter_context(Node("--resp-cross-key", "--durability", "buffered", resp=True))
    redis = servers.enter_context(RedisServer())
    for database in CONSISTENT, 4:
        assert node.kvctl("bucket", "create", f"db{database}", "--conflict", "consistent").returncode == DONE


def parse(line):
    """The commands of a line of edge_cases.txt."""
    def unescape(word):
        return re.sub(rb"\\x(..)", lambda match: bytes([int(match[1], 16)]), word.encode())

    return [[unescape(word) for word in shlex.split(command.replace("\\", "\\\\"))] for command in line.split(";")]


def lines_of(name):
    return [line for line in pathlib.Path(__file__).with_name(name).read_text().splitlines()
            if line and not line.startswith("#")]


class Comparing(unittest.TestCase):
    def expect_same(self, comparison, commands):
        if differences := comparison.differences(commands):
            self.fail("\n".join(differences[:5]))


class Random(Comparing):
    # Each byte takes a round trip, so only tools/demo asks for many of these.
    SPLIT = int(os.environ.get("SPLIT_COMMANDS", 5000 if LONG else 100))

    def compare(self, seed, count, **how):
        with Comparison(node, redis, **how) as comparison:
            for batch in RandomCommands(seed).batches(count):
                self.expect_same(comparison, batch)

    def test_resp2(self):
        self.compare(1, 100_000 if LONG else 3000, protocol=2)

    def test_resp3(self):
        self.compare(2, 100_000 if LONG else 3000, protocol=3)

    def test_a_consistent_bucket(self):
        with Comparison(node, redis, database=CONSISTENT) as comparison:
            for batch in RandomCommands(5, consistent=True).batches(30_000 if LONG else 2000):
                self.expect_same(comparison, [["SELECT", CONSISTENT] if one == ["SELECT", 0] else one for one in batch])

    def test_resp2_split_at_every_byte(self):
        self.compare(3, self.SPLIT, protocol=2, split=True)

    def test_resp3_split_at_every_byte(self):
        self.compare(4, self.SPLIT, protocol=3, split=True)


class EdgeCases(Comparing):
    LINES = lines_of("edge_cases.txt")
    CONSISTENT_LINES = lines_of("watch_cases.txt") + lines_of("atomic_cases.txt")
    BEFORE = parse("SET s hello; INCRBY n 41; HSET h f v; HINCRBY h i 5; SADD t a b")
    AFTER = [[name, key] for key in "snhtx" for name in ("TYPE", "GET", "HGETALL", "SMEMBERS", "PTTL")]

    def test_the_table(self):
        for protocol in 2, 3:
            for line in self.LINES:
                with self.subTest(line, protocol=protocol), Comparison(node, redis, protocol) as comparison:
                    self.expect_same(comparison, self.BEFORE + parse(line) + self.AFTER)

    def test_the_tables_in_a_consistent_bucket(self):
        for protocol, lines in (2, self.LINES + self.CONSISTENT_LINES), (3, self.CONSISTENT_LINES):
            for line in lines:
                with self.subTest(line, protocol=protocol):
                    with Comparison(node, redis, protocol, database=CONSISTENT) as comparison:
                        self.expect_same(comparison, self.BEFORE + parse(line) + self.AFTER)

    def test_the_table_and_the_random_commands_leave_out_no_command(self):
        with Connection(node.resp_port) as connection:
            offered = {entry[0].upper() for entry in connection.call("COMMAND")}
        offered -= {b"EVAL", b"EVAL_RO", b"EVALSHA", b"EVALSHA_RO", b"SCRIPT"}  # See script_comparison_test.py.
        # See sentinel_test.py.
        offered -= {b"SENTINEL", b"ROLE", b"SUBSCRIBE", b"PSUBSCRIBE", b"UNSUBSCRIBE", b"PUNSUBSCRIBE"}
        in_table = {command[0] for line in self.LINES + self.CONSISTENT_LINES for command in parse(line)}
        batches = RandomCommands(1, consistent=True).batches(3000)
        at_random = {command[0].upper().encode() for batch in batches for command in batch}
        self.assertEqual(offered - in_table, {b"QUIT", b"TIME"})
        self.assertEqual(offered - at_random,
                         {b"QUIT", b"TIME", b"RESET", b"HELLO", b"AUTH", b"COMMAND", b"INFO", b"WATCH", b"UNWATCH",
                          b"SLOWLOG"})

    def test_every_command_has_the_arity_and_the_key_positions_of_redis(self):
        with Comparison(node, redis) as comparison:
            for name, arity, _, *keys in (entry[:6] for entry in comparison.ours.call("COMMAND")):
                if name == b"sentinel":  # Redis has it only in Sentinel mode.
                    continue
                with self.subTest(name):
                    theirs = comparison.theirs.call("COMMAND", "INFO", name)[0]
                    self.assertEqual([arity, *keys], [theirs[1], *theirs[3:6]])
                    wrong_counts = [*range(1, abs(arity)), *([arity + 1] if arity > 0 else [])]
                    self.expect_same(comparison, [[name, *"1" * (count - 1)] for count in wrong_counts])

    def test_absolute_times_are_kept_and_rounded_exactly(self):
        commands = [command for ms in (0, 499, 500, 999) for command in
                    (["SET", "k", "v", "PXAT", 4_000_000_000_000 + ms], ["PEXPIRETIME", "k"], ["EXPIRETIME", "k"])]
        with Comparison(node, redis) as comparison:
            self.assertEqual(comparison.ours.exchange(commands), comparison.theirs.exchange(commands))

    def test_time_is_the_wall_clock(self):
        with Connection(node.resp_port) as connection:
            before = time.time()
            seconds, microseconds = map(int, connection.call("TIME"))
            self.assertTrue(before - 1 <= seconds + microseconds / 1e6 <= time.time() + 1, (seconds, microseconds))

    def test_hello_has_the_fields_of_redis(self):
        for protocol in 2, 3:
            with Comparison(node, redis) as comparison:
                ours, theirs = (one.exchange([["HELLO", protocol, "SETNAME", "me"]])[0]
                                for one in (comparison.ours, comparison.theirs))
                for field in b"version", b"id":
                    place = theirs.value.index(("$", field)) + 1
                    theirs.value[place] = theirs.value[place]._replace(value=ours.value[place].value)
                self.assertEqual(ours, theirs)
                self.expect_same(comparison, parse("CLIENT GETNAME; GET nothing"))


class RawInput(unittest.TestCase):
    MALFORMED = [b"*x\r\n", b"*\r\n", b"*+1\r\n", b"*01\r\n", b"*1 \r\n", b"*99999999999999999999\r\n",
                 b"*1\r\nPING\r\n", b"*1\r\n:1\r\n", b"*1\r\n*1\r\n", b"*1\r\n$x\r\n", b"*1\r\n$\r\n",
                 b"*1\r\n$-1\r\n", b"*1\r\n$04\r\nPING\r\n", b"*1\r\n$9999999999\r\n", b'ECHO "open\r\n',
                 b"ECHO 'open\r\n", b'ECHO "a"b\r\n', b"ECHO 'a'b\r\n", b"a" * 65_540, b"*" + b"1" * 65_540,
                 b"*1\r\n$" + b"1" * 65_540]
    UNUSUAL = [b"\r\n", b"\n", b"  \t \r\n", b"*0\r\n", b"*-1\r\n", b"*-5\r\n", b"PING\n", b"  ping   a  \r\n",
               b'ECHO "a b\\x41\\n\\t\\"\\q\\xZ"\r\n', b"ECHO 'it\\'s \\n'\r\n", b'ECHO ""\r\n', b'ECHO a"b c"\r\n',
               b"ECHO\ta\r\n", b"ECHO \xff\xfe\r\n", b"$4\r\nPING\r\n", b"+PING\r\n", b"ECHO %s\r\n" % (b"a" * 60_000),
               encode("NOSUCH" * 50, "a" * 100, "b" * 100, "c"), encode("QUIT", "now"), b"MULTI\r\nQUIT\r\n"]

    def replies(self, server, data):
        with Connection(server.resp_port) as connection:
            connection.send(data)
            return connection.read_until_closed()

    def test_malformed_input_gets_the_same_error_and_ends_the_connection(self):
        for data in self.MALFORMED:
            with self.subTest(data[:40]):
                ours, theirs = (self.replies(server, encode("GET", "nothing") + data) for server in (node, redis))
                self.assertRegex(plain(theirs[1]), "^ERR Protocol error")
                self.assertEqual(ours, theirs)

    def test_inline_and_empty_commands_are_read_alike(self):
        for data in self.UNUSUAL:
            with self.subTest(data[:40]):
                self.assertEqual(*(self.replies(server, data + b"QUIT\r\nPING\r\n") for server in (node, redis)))

    def test_a_command_that_is_cut_short_does_nothing(self):
        command = encode("SET", "cut", "value")
        for length in range(1, len(command)):
            with Connection(node.resp_port) as connection:
                connection.send(command[:length])
                connection.socket.shutdown(socket.SHUT_WR)
                self.assertEqual(connection.read_until_closed(), [])
        with Connection(node.resp_port) as connection:
            self.assertIsNone(connection.call("GET", "cut"))


if __name__ == "__main__":
    unittest.main()
