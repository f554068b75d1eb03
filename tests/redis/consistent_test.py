"""Consistent buckets behind the Redis port. comparison_test.py checks the replies that Redis gives too."""
import collections
import concurrent.futures
import os
import sys
import unittest

import redis

from connections import Connection, Error, encode, plain
from processes import DONE, LONG, Cluster, cut_off, heal, wait_joined, wait_until

NOTHING_WRITTEN = ("UNAVAILABLE ", "OVERLOADED ")
HUNDRED_KEYS = " ".join(map(str, range(100)))


class ClusterTest(unittest.TestCase):
    """The databases 3 and 4 are consistent. The nodes' default durability must not get in their way."""

    @classmethod
    def setUpClass(cls):
        flags = ("--partitions", "64", "--resp-cross-key", "--durability", "buffered")
        cls.cluster = cls.enterClassContext(Cluster(3, flags=flags, resp=True))
        wait_joined(cls.cluster["n1"])
        for name in "db3", "db4":
            answer = cls.cluster["n1"].kvctl("bucket", "create", name, "--conflict", "consistent")
            assert answer.returncode == DONE, answer.stderr

    def connect(self, name="n1", bucket="db3"):
        connection = self.enterContext(Connection(self.cluster[name].resp_port))
        self.assertEqual(connection.call("SELECT", bucket), "OK")
        return connection


class Watch(ClusterTest):
    def run_all(self, commands, bucket="db3"):
        return self.connect(bucket=bucket).pipeline(command.split() for command in commands.split(";"))

    def test_a_write_through_another_node_makes_exec_answer_null(self):
        watcher, other = self.connect("n1"), self.connect("n2")
        self.assertEqual(watcher.call("WATCH", "shared"), "OK")
        self.assertEqual(other.call("SET", "shared", "theirs"), "OK")
        self.assertEqual(watcher.pipeline([["MULTI"], ["SET", "shared", "mine"], ["EXEC"], ["GET", "shared"]]),
                         ["OK", "QUEUED", None, b"theirs"])

    def test_adding_a_present_member_counts_as_a_write(self):
        self.assertIsNone(self.run_all("SADD tags a; WATCH tags; SADD tags a; MULTI; SCARD tags; EXEC")[-1])

    def test_a_key_that_has_expired_has_changed(self):
        connection = self.connect()

        def watches_a_live_key():
            commands = [["UNWATCH"], ["SET", "brief", "v", "PX", 300], ["WATCH", "brief"], ["EXISTS", "brief"]]
            return connection.pipeline(commands)[-1] == 1

        wait_until(watches_a_live_key, "a WATCH before the expiry")
        wait_until(lambda: connection.call("EXISTS", "brief") == 0, "the expiry")
        self.assertEqual(connection.pipeline([["MULTI"], ["SET", "brief", "w"], ["EXEC"]]), ["OK", "QUEUED", None])

    def test_key_101_is_refused_and_the_transaction_does_not_run_without_it(self):
        for watches in f"WATCH a {HUNDRED_KEYS}", f"WATCH a; WATCH {HUNDRED_KEYS}":
            with self.subTest(watches):
                replies = self.run_all(f"{watches}; MULTI; SET a 1; EXEC; GET a; MULTI; PING; EXEC")
                errors = [reply for reply in replies if isinstance(reply, Error)]
                self.assertEqual(len(errors), 2, replies)
                self.assertRegex(errors[0], "^ERR unsupported command 'WATCH': .* at most 100 keys")
                self.assertEqual(replies[-5:], ["EXECABORT Transaction discarded because a WATCH has failed.",
                                                None, "OK", "QUEUED", ["PONG"]])

    def test_a_client_can_start_over_after_a_failed_watch(self):
        self.assertEqual(self.run_all(f"WATCH c {HUNDRED_KEYS}; UNWATCH; MULTI; INCR c; EXEC")[-1], [1])
        replies = self.run_all("WATCH b; SELECT 0; WATCH c d; SELECT 3; WATCH c d; MULTI; INCR c; EXEC")
        self.assertEqual([type(replies[2]), replies[-1]], [Error, [2]])

    def test_a_watch_of_another_key_does_not_undo_a_failed_one(self):
        *_, aborted = self.run_all(f"WATCH j {HUNDRED_KEYS}; WATCH j; MULTI; SET j 1; EXEC")
        self.assertEqual(aborted, "EXECABORT Transaction discarded because a WATCH has failed.")

    def test_a_transaction_that_cannot_be_atomic_is_refused_even_with_cross_key(self):
        for commands in (f"MULTI; SET f 1; DEL {HUNDRED_KEYS}",
                         "SELECT 0; MULTI; SET e 1", "MULTI; SET e 1; SELECT 4", "MULTI; SET e 1; FLUSHDB"):
            with self.subTest(commands):
                *_, refusal, aborted = self.run_all(f"WATCH e; {commands}; EXEC")
                self.assertRegex(refusal, "^ERR unsupported command .* only one watched key, or up to 100 keys")
                self.assertRegex(aborted, "^EXECABORT ")
        for bucket in "0", "db3", "db4":
            self.assertEqual(self.run_all("EXISTS e f", bucket), [0])

    def test_other_buckets_refuse_watch_and_the_transaction_that_depends_on_it(self):
        unwatch, watch, _, _, aborted, *rest = self.run_all(
            "UNWATCH; WATCH g; MULTI; INCR g; EXEC; MULTI; INCR g; EXEC", bucket="0")
        self.assertRegex(unwatch, "^ERR unsupported command 'UNWATCH': ")
        self.assertRegex(watch, "^ERR unsupported command 'WATCH': .* --conflict consistent")
        self.assertRegex(str(aborted), "^EXECABORT .* without WATCH")
        self.assertEqual(rest, ["OK", "QUEUED", [1]])
        self.assertEqual(self.run_all("WATCH g; UNWATCH; MULTI; INCR g; EXEC", bucket="0")[1:],
                         ["OK", "OK", "QUEUED", [2]])

    def test_a_watch_without_a_bucket_fails_the_transaction(self):
        *_, aborted, value = self.run_all("SELECT 16; WATCH lost; SELECT 3; MULTI; INCR lost; EXEC; GET lost")
        self.assertEqual([aborted, value], ["EXECABORT Transaction discarded because a WATCH has failed.", None])

    def test_the_optimistic_locking_of_redis_py_loses_no_update(self):
        def add_one(pipeline):
            value = int(pipeline.get("stock") or 0) + 1
            pipeline.multi()
            pipeline.set("stock", value)
            return value

        def run(node):
            with redis.Redis(port=node.resp_port, host="127.0.0.1", db=3) as client:
                return [client.transaction(add_one, "stock", value_from_callable=True) for _ in range(20)]

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            written = [value for values in pool.map(run, self.cluster.live() * 2) for value in values]
        self.assertEqual(sorted(written), list(range(1, 121)))
        self.assertEqual(self.connect().call("GET", "stock"), b"120")


class Minority(ClusterTest):
    def test_a_node_without_a_majority_neither_reads_nor_writes(self):
        alone, watcher = self.connect("n1"), self.connect("n1")
        self.assertEqual(watcher.pipeline([["SET", "k", "old"], ["WATCH", "k"]]), ["OK", "OK"])
        cut_off(self.cluster, "n1")
        wait_until(lambda: list(self.cluster.states(self.cluster["n1"]).values()).count("up") == 1, "n1 to be alone")
        replies = alone.pipeline([["GET", "k"], ["EXISTS", "k"], ["SET", "k", "new", "NX"], ["INCR", "n"],
                                  ["WATCH", "k"], ["MULTI"], ["DEL", "k"], ["EXEC"]])
        replies += watcher.pipeline([["MULTI"], ["DEL", "k"], ["EXEC"]])
        self.assertEqual([str(reply).split()[0] for reply in replies],
                         ["UNAVAILABLE"] * 5 + ["OK", "QUEUED", "EXECABORT", "OK", "QUEUED", "UNAVAILABLE"], replies)


class CutLink(ClusterTest):
    """n1 and n2 can't reach each other. Each then proposes for some keys itself, with the help of n3."""

    RACES = int(os.environ.get("RACES", 1000 if LONG else 100))

    def setUp(self):
        self.racers = [self.connect("n1"), self.connect("n2")]
        self.judge = self.connect("n3")
        self.assertEqual(self.cluster["n3"].kvctl("fault", "drop", "n1", "n2").returncode, DONE)
        self.addCleanup(heal, self.cluster["n3"])
        for name in "n1", "n2":
            wait_until(lambda: any(member["cut_off"] for member in self.cluster[name].json("status")["members"]),
                       f"{name} to notice the cut")

    def race(self, commands):
        for racer, command in zip(self.racers, commands):
            racer.send(encode(*command))
        return [plain(racer.read()) for racer in self.racers]

    def outcome_of(self, reply):
        if not isinstance(reply, Error):
            return "lost" if reply is None else "won"
        self.assertTrue(reply.startswith(("UNKNOWN ", *NOTHING_WRITTEN)), reply)
        return "unknown" if reply.startswith("UNKNOWN ") else "refused"

    def settled_value(self, key):
        replies = []
        wait_until(lambda: replies.append(self.judge.call("GET", key)) or not isinstance(replies[-1], Error), "a get")
        return replies[-1]

    def test_set_nx_never_has_two_winners(self):
        counts = collections.Counter()
        for number in range(self.RACES):
            key, values = f"name:{number}", (b"first", b"second")
            outcomes = list(map(self.outcome_of, self.race([["SET", key, value, "NX"] for value in values])))
            counts.update(outcomes)
            self.assertLessEqual(outcomes.count("won"), 1, key)
            held = self.settled_value(key)
            for value, outcome in zip(values, outcomes):
                if outcome != "unknown":
                    self.assertEqual(held == value, outcome == "won", (key, outcomes, held))
            if "lost" in outcomes:
                self.assertIsNotNone(held, (key, outcomes))
        print(f"\n{self.RACES} races of SET NX: {dict(counts)}", file=sys.stderr)
        self.assertGreater(counts["won"], self.RACES / 2)

    def test_incr_never_gives_a_number_twice(self):
        for key in (f"ids:{number}" for number in range(10)):
            replies = [reply for _ in range(self.RACES // 20) for reply in self.race([["INCR", key]] * 2)]
            counts = collections.Counter(map(self.outcome_of, replies))
            numbers = {reply for reply in replies if not isinstance(reply, Error)}
            self.assertEqual(len(numbers), counts["won"], replies)
            self.assertTrue(max(numbers) <= int(self.settled_value(key)) <= counts["won"] + counts["unknown"], replies)


if __name__ == "__main__":
    unittest.main()
