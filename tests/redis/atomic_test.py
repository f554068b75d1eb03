"""Commands on several keys of a consistent bucket are atomic. comparison_test.py compares their replies with Redis."""
import concurrent.futures
import json
import threading
import time
import unittest

from connections import Connection, Error
from processes import DONE, LONG, WAIT_S, Cluster, Node, wait_joined

ROUNDS = 100 if LONG else 10


class Atomic(unittest.TestCase):
    """The nodes run without --resp-cross-key."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--partitions", "64"), resp=True))
        wait_joined(cls.cluster["n1"])
        for words in ["db3"], ["brief", "--ttl", "1h"], ["grouped", "--separator", "/"]:
            answer = cls.cluster["n1"].kvctl("bucket", "create", *words, "--conflict", "consistent")
            assert answer.returncode == DONE, answer.stderr

    def setUp(self):
        self.clients = [self.enterContext(Connection(node.resp_port)) for node in self.cluster.live() * 2]
        for client in self.clients:
            self.assertEqual(client.call("SELECT", "db3"), "OK")
        self.client = self.clients[0]
        self.assertEqual(self.client.call("FLUSHDB"), "OK")

    def transact(self, client, *commands):
        return client.pipeline([["MULTI"], *commands, ["EXEC"]])[-1]

    def race(self, action):
        """Calls action(client, number) for all clients at once, and returns the results."""
        with concurrent.futures.ThreadPoolExecutor(len(self.clients)) as pool:
            return list(pool.map(action, self.clients, range(len(self.clients))))

    def test_one_key_that_does_not_fit_fails_the_whole_mset(self):
        self.assertEqual(self.client.call("SELECT", "grouped"), "OK")
        self.assertIsInstance(self.client.call("MSET", "a/1", "v", "b/" + 2000 * "x", "v"), Error)
        self.assertIsNone(self.client.call("GET", "a/1"))

    def test_nobody_sees_a_part_of_mset_or_del(self):
        def write_and_read(client, number):
            for turn in range(ROUNDS):
                if (turn + number) % 3 == 0:
                    self.assertIn(client.call("DEL" if turn % 2 else "UNLINK", *"abcd"), (0, 4))
                else:
                    self.assertEqual(client.call("MSET", *(word for key in "abcd" for word in (key, number))), "OK")
                values, = self.transact(client, ["MGET", *"abcd"])
                self.assertEqual(len(set(values)), 1, values)

        self.race(write_and_read)

    def test_mget_and_exists_see_no_part_of_an_atomic_write(self):
        keys = list("abcdefghij")
        self.assertEqual(self.client.call("MSET", *(word for key in keys for word in (key, "first"))), "OK")

        def write_or_read(client, number):
            for turn in range(5 * ROUNDS):
                if number == 0 and turn % 3 == 2:
                    self.assertEqual(client.call("DEL", *keys), len(keys))
                elif number == 0:
                    self.assertEqual(client.call("MSET", *(word for key in keys for word in (key, turn))), "OK")
                elif number == 1:
                    values = client.call("MGET", *keys)
                    self.assertEqual(len(set(values)), 1, values)
                elif number == 2:
                    self.assertIn(client.call("EXISTS", *keys), (0, len(keys)))

        self.race(write_or_read)

    def test_a_read_of_more_than_100_keys_is_refused(self):
        self.assertEqual(self.client.call("MGET", *range(100)), [None] * 100)
        for name in "MGET", "EXISTS", "TOUCH":
            self.assertRegex(str(self.client.call(name, *range(101))),
                             f"^ERR unsupported command '{name}': .*100 keys.*--resp-cross-key")

    def test_transfers_by_multi_watch_and_script_keep_the_sum_and_lose_nothing(self):
        script = """local a, b = redis.call('GET', KEYS[1]) - 1, redis.call('GET', KEYS[2]) + 1
                    redis.call('MSET', KEYS[1], a, KEYS[2], b) return {a, b}"""

        def by_watch(client):
            while True:
                _, (a, b) = client.pipeline([["WATCH", "a", "b"], ["MGET", "a", "b"]])
                if self.transact(client, ["SET", "a", int(a) - 1], ["SET", "b", int(b) + 1]):
                    return [int(a) - 1, int(b) + 1]

        ways = (by_watch, lambda client: self.transact(client, ["DECR", "a"], ["INCR", "b"]),
                lambda client: client.call("EVAL", script, 2, "a", "b"))
        self.assertEqual(self.client.call("MSET", "a", 0, "b", 0), "OK")
        seen = [pair for _ in range(ROUNDS) for pair in self.race(lambda client, number: ways[number // 2](client))]
        self.assertCountEqual(seen, [[-count, count] for count in range(1, 6 * ROUNDS + 1)])

    def test_msetnx_rename_and_renamenx_have_one_winner(self):
        own = range(6)
        for _ in range(ROUNDS // 2):
            won = self.race(lambda client, number: client.call("MSETNX", number, "v", "shared", "v"))
            self.assertCountEqual(won, [1] + [0] * 5)
            self.assertEqual(self.client.call("MGET", *own), [b"v" if one else None for one in won])
            self.assertCountEqual(self.race(lambda client, number: client.call("RENAME", "shared", number)),
                                  ["OK"] + ["ERR no such key"] * 5)
            self.client.pipeline(["SET", number, number] for number in own)
            won = self.race(lambda client, number: client.call("RENAMENX", number, "shared"))
            self.assertCountEqual(won, [1] + [0] * 5)
            self.assertEqual(self.client.pipeline([["GET", "shared"], ["DEL", "shared", *own]]),
                             [b"%d" % won.index(1), 6])

    def test_a_stream_of_writes_starves_no_command_that_reads_before_it_writes(self) -> None:
        script = "return redis.call('INCR', KEYS[1]) + 0 * (redis.call('GET', KEYS[2]) or 0)"
        done = threading.Event()

        def act(client: Connection, number: int) -> None:
            try:
                while number > 0 and not done.is_set():
                    self.assertIsInstance(client.call("INCR", "busy"), int)
                for turn in range(ROUNDS if number == 0 else 0):
                    self.assertEqual(client.call("EVAL", script, 2, "count", "busy"), turn + 1)
                    self.assertEqual(self.transact(client, ["MSETNX", turn, 1], ["EXISTS", "busy"]), [1, 1])
                    self.assertEqual(client.call("RENAME", turn, "busy"), "OK")
            finally:
                done.set()

        self.assertEqual(self.client.call("SET", "busy", 0), "OK")
        self.race(act)

    @unittest.skipUnless(LONG, "a busy machine may not serve 24 turns within the timeout")
    def test_scripts_of_24_clients_on_three_nodes_take_turns(self) -> None:
        script = "return redis.call('INCR', KEYS[1]) + (redis.call('GET', KEYS[2]) or 0)"
        self.clients = [self.enterContext(Connection(node.resp_port)) for node in self.cluster.live() * 8]
        self.race(lambda client, _: client.call("SELECT", "db3"))
        counts = self.race(lambda client, _: [client.call("EVAL", script, 2, "a", "b") for _ in range(10)])
        self.assertCountEqual(sum(counts, []), range(1, 241))

    def test_a_hash_that_is_too_large_is_named_as_the_cause(self) -> None:
        line = json.dumps({"key": "wide", "type": "hash", "fields": dict.fromkeys(range(100_001), "v")})
        self.assertEqual(self.cluster["n1"].kvctl("--bucket", "db3", "load", "-", stdin=line.encode()).returncode, DONE)
        for command in ["EVAL", "return 1", 2, "a", "wide"], ["RENAME", "wide", "a"], ["MSETNX", "a", 1, "wide", 1]:
            for reply in self.client.call(*command), self.transact(self.client, command):
                self.assertRegex(reply, "^ERR key .?wide.? is too large .*100,000 entries")

    def test_a_script_that_fails_writes_nothing_and_its_transaction_goes_on(self):
        for failure in "error('late')", "redis.call('GET', 'undeclared')":
            script = ["EVAL", f"redis.call('RENAME', KEYS[1], KEYS[2]) {failure}", 2, "a", "b"]
            _, failed, *rest = self.transact(self.client, ["SET", "a", 1], script, ["INCR", "a"], ["GET", "b"])
            self.assertEqual([type(failed), *rest], [Error, 2, None])
            self.assertRegex(self.client.call(*script), "^ERR .*(late|undeclared)")
            self.assertEqual(self.client.call("MGET", "a", "b"), [b"2", None])

    def test_an_empty_key_fails_only_its_command(self):
        for command in ["RENAME", "a", ""], ["MSET", "a", 5, "", 5], ["EVAL", "return 1", 2, "a", ""]:
            self.assertRegex(self.client.call(*command), "^ERR .*empty")
            first, failed, last = self.transact(self.client, ["SET", "a", 1], command, ["GET", "a"])
            self.assertEqual([first, type(failed), last], ["OK", Error, b"1"])

    def test_copies_get_the_ttl_of_the_bucket(self):
        self.assertEqual(self.client.call("SELECT", "brief"), "OK")
        self.assertEqual(self.transact(self.client, ["MSETNX", "a", 1, "b", 2], ["TTL", "a"], ["PERSIST", "b"],
                                       ["RENAME", "b", "c"]), [1, 3600, 1, "OK"])
        self.assertEqual([ttl > 0 for ttl in self.client.pipeline([["TTL", "a"], ["TTL", "c"]])], [True, False])

    def test_beyond_100_keys_a_command_runs_key_by_key_or_is_refused(self):
        def replies(count):
            keys, pairs = range(count), [word for key in range(count) for word in (key, 1)]
            return [*self.client.pipeline([["MSETNX", *pairs], ["EVAL", "return #KEYS", count, *keys],
                                           ["MSET", *pairs], ["DEL", *keys, *keys]]),
                    self.transact(self.client, ["EXISTS", *keys])]

        self.assertEqual(replies(100), [1, 100, "OK", 100, [0]])
        self.assertEqual([str(reply).split()[0] for reply in replies(101)], ["ERR", "ERR", "ERR", "0", "EXECABORT"])
        self.assertRegex(replies(101)[2], "^ERR unsupported command 'MSET': .*100 keys.*--resp-cross-key")

    def test_other_buckets_refuse_msetnx_and_renamenx(self):
        self.assertEqual(self.client.call("SELECT", 0), "OK")
        for name in "MSETNX", "RENAMENX":
            self.assertRegex(self.client.call(name, "a", "b"), f"^ERR unsupported command '{name}': .*consistent")


class LargeValues(unittest.TestCase):
    def last_reply(self, client, *commands):
        """An atomic write rewrites each large value twice, which a busy machine may not finish in time. The node then
        says that nothing was written, so the commands can be repeated."""
        deadline = time.monotonic() + WAIT_S
        while True:
            reply = client.pipeline(commands)[-1]
            if not str(reply).startswith("UNAVAILABLE") or time.monotonic() > deadline:
                return reply

    def test_beyond_16_mib_a_command_runs_key_by_key_or_is_refused(self):
        node = self.enterContext(Node(resp=True))
        self.assertEqual(node.kvctl("bucket", "create", "db3", "--conflict", "consistent").returncode, DONE)
        client, value = self.enterContext(Connection(node.resp_port)), b"v" * (9 << 20)
        refusal = self.last_reply(client, ["SELECT", 3], ["MSET", "a", value, "b", value])
        self.assertRegex(refusal, "^ERR unsupported command 'MSET'.*--resp-cross-key")
        self.assertEqual(client.pipeline([["SET", "a", value, "NX"], ["SET", "b", value, "NX"]]), ["OK", "OK"])
        refusal = self.last_reply(client, ["MULTI"], ["GET", "a"], ["GET", "b"], ["SET", "c", 1], ["EXEC"])
        self.assertRegex(refusal, "^ERR unsupported .*--resp-cross-key")
        lengths = self.last_reply(client, ["MULTI"], ["STRLEN", "a"], ["STRLEN", "b"], ["SET", "d", 1], ["EXEC"])
        self.assertEqual(lengths, [len(value), len(value), "OK"])
        self.assertEqual(self.last_reply(client, ["DEL", "a", "b", "c"]), 2)


if __name__ == "__main__":
    unittest.main()
