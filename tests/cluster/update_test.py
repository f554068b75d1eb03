"""Counters, hashes and sets through kvctl, and what happens to increments while nodes fail."""
import base64
import concurrent.futures
import json
import re
import signal
import threading
import unittest

from processes import (DONE, FAILED, LONG, NOT_FOUND, UNKNOWN, WRONG_USE, Cluster, Node, Placement, cut_off, heal,
                       kvctl, wait_converged, wait_joined, wait_until)


def b64(data):
    return base64.b64encode(data).decode()


def lines_of(*documents):
    return "".join(json.dumps(document) + "\n" for document in documents).encode()


HASH = {"key_b64": b64(b"hash"), "type": "hash", "fields_b64": {b64(b"name"): b64(b"Ada"), b64(b"\xff"): b64(b"\0")}}
SET = {"key_b64": b64(b"set"), "type": "set", "members_b64": [b64(b""), b64(b"red"), b64(b"\xfe")]}


class Kvctl(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node("--partitions", "16"))

    def ok(self, *words, stdin=b""):
        answer = self.node.kvctl(*words, stdin=stdin)
        self.assertEqual(answer.returncode, DONE, (words, answer.stderr))
        return answer.stdout.decode()

    def assert_refused(self, message, *words, stdin=b""):
        answer = self.node.kvctl(*words, stdin=stdin)
        self.assertEqual((answer.returncode, answer.stdout), (WRONG_USE, b""), (words, answer.stderr))
        self.assertIn(message, answer.stderr.decode())

    def test_a_counter_is_a_string_that_begins_at_zero(self):
        self.assertEqual([self.ok("incr", "visits", *amount) for amount in ((), ("10",), ("-20",))],
                         ["1\n", "11\n", "-9\n"])
        self.assertEqual(self.ok("get", "visits"), "-9")
        self.assertNotIn("type", self.node.json("get", "visits"))
        self.ok("put", "visits", "5")
        self.assertEqual(self.ok("incr", "visits"), "6\n")
        self.ok("del", "visits")
        self.assertEqual(self.ok("incr", "visits"), "1\n")

    def test_an_increment_that_cannot_work_changes_nothing(self):
        self.ok("put", "word", "five")
        self.assert_refused("not an integer", "incr", "word")
        self.assertEqual(self.ok("incr", "big", str(2**63 - 1)), f"{2**63 - 1}\n")
        self.assert_refused("64 bits", "incr", "big")
        for amount in ("1.5", "", "ten", str(2**63)):
            self.assert_refused("whole number", "incr", "big", amount)
        self.assertEqual((self.ok("get", "word"), self.ok("get", "big")), ("five", str(2**63 - 1)))

    def test_a_repeated_increment_counts_once_and_gives_the_first_result(self):
        first = self.node.json("incr", "once", "7")
        self.assertEqual((first["results"], first["written"]), (["7"], True))
        self.ok("incr", "once")
        self.assertEqual(self.ok("incr", "once", "7", "--op-id", first["operation_id"]), "7\n")
        self.assertEqual(self.ok("get", "once"), "8")

    def test_a_last_writer_wins_bucket_has_no_counters_or_sets(self):
        self.ok("bucket", "create", "cache", "--conflict", "lww")
        self.assert_refused("last-writer-wins", "--bucket", "cache", "incr", "k")
        answer = self.node.kvctl("--bucket", "cache", "load", "-", stdin=lines_of(SET))
        self.assertNotEqual(answer.returncode, DONE)
        self.assertIn(b"last-writer-wins", answer.stderr)
        self.assertEqual(self.ok("--bucket", "cache", "scan"), "")

    def test_get_scan_and_explain_show_types(self):
        self.ok("bucket", "create", "shown")
        bucket = ("--bucket", "shown")
        self.ok(*bucket, "load", "-", stdin=lines_of(HASH, SET))
        self.ok(*bucket, "incr", "counter", "3")
        for key in ("hash", "set"):
            answer = self.node.kvctl(*bucket, "get", key)
            self.assertEqual((answer.returncode, answer.stdout), (WRONG_USE, b""))
            self.assertIn(f"is a {key} with bytes that are not UTF-8; kvctl get --json".encode(), answer.stderr)
        self.assertLessEqual(HASH.items(), self.node.json(*bucket, "get", "hash").items())
        listed = map(json.loads, self.ok(*bucket, "--json", "scan").splitlines())
        self.assertEqual({entry["key"]: entry.get("type") for entry in listed if "key" in entry},
                         {"hash": "hash", "set": "set", "counter": None})
        self.assertRegex(self.ok(*bucket, "explain", "counter"), r"type cell\n +share \S+ adds 3\n")
        self.ok(*bucket, "load", "-", stdin=lines_of({"key": "text", "type": "set", "members_b64": ["w6k="]}))
        self.assertEqual(json.loads(self.ok(*bucket, "get", "text")), ["\u00e9"])
        self.assertIn("member 'red' added by", self.ok(*bucket, "explain", "set"))
        self.assert_refused("another type", *bucket, "incr", "set")

    def test_dump_and_load_keep_types_and_bytes(self):
        for bucket in ("source", "copy"):
            self.ok("bucket", "create", bucket)
        self.ok("--bucket", "source", "load", "-", stdin=lines_of(HASH, SET))
        self.ok("--bucket", "source", "incr", "counter", "3")
        dumped = self.ok("--bucket", "source", "dump")
        self.assertCountEqual(map(json.loads, dumped.splitlines()),
                              [HASH, SET, {"key_b64": b64(b"counter"), "value_b64": b64(b"3")}])
        self.ok("--bucket", "copy", "load", "-", stdin=lines_of({**SET, "members_b64": [b64(b"replaced")]}))
        for _ in range(2):
            self.ok("--bucket", "copy", "load", "-", stdin=dumped.encode())
            self.assertCountEqual(self.ok("--bucket", "copy", "dump").splitlines(), dumped.splitlines())
        self.assertEqual(self.ok("--bucket", "copy", "incr", "counter"), "4\n")

    def test_load_names_a_wrong_hash_or_set(self):
        for fields, message in (({"type": "hash"}, "needs fields_b64"), ({"members_b64": ["YQ=="]}, "the type set"),
                                ({"type": "set", "members_b64": []}, "at least one member"),
                                ({"type": "set", "members_b64": [1]}, "a member in members_b64")):
            with self.subTest(message):
                answer = self.node.kvctl("load", "-", stdin=lines_of({"key_b64": b64(b"wrong"), **fields}))
                self.assertNotEqual(answer.returncode, DONE)
                self.assertIn(message, answer.stderr.decode())
                self.assertEqual(self.node.kvctl("get", "wrong").returncode, NOT_FOUND)

    def test_load_takes_a_set_that_has_outgrown_the_limit_of_writes(self):
        members = [b64(b"%d" % number) for number in range(100_001)]
        line = {"key_b64": b64(b"outgrown"), "type": "set", "members_b64": members}
        self.ok("bucket", "create", "merged")
        answer = self.node.kvctl("--bucket", "merged", "load", "-", stdin=lines_of(line))
        self.assertEqual(answer.returncode, DONE)
        self.assertIn("split it over several keys", answer.stderr.decode())
        self.assertEqual(set(json.loads(self.ok("--bucket", "merged", "dump"))["members_b64"]), set(members))


class Increments:
    """Threads that increment one key with kvctl, and count each kind of answer."""

    def __init__(self, nodes, key, threads=3):
        self.command = ("--node", ",".join(node.address for node in nodes), "incr", key)
        self.codes = []
        self.ended = threading.Event()
        self.pool = concurrent.futures.ThreadPoolExecutor(threads)
        self.running = [self.pool.submit(self.run) for _ in range(threads)]

    def run(self):
        while not self.ended.is_set():
            self.codes.append(kvctl(*self.command).returncode)

    def wait_for_more(self):
        target = self.codes.count(DONE) + 10
        wait_until(lambda: self.codes.count(DONE) >= target, "more acknowledged increments")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.ended.set()
        for thread in self.running:
            thread.result()
        self.pool.shutdown()


class Failures(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, ("--partitions", "16")))
        wait_joined(cls.cluster["n1"])

    def owners(self, key):
        return [self.cluster[name] for name in Placement(self.cluster["n1"]).owners(key)]

    def shares_of(self, key):
        return set(re.findall(r"share (\S+) adds", self.cluster["n1"].kvctl("explain", key).stdout.decode()))

    def test_no_acknowledged_increment_is_lost_or_doubled_when_owners_are_killed(self):
        owners = self.owners("hits")
        with Increments(owners, "hits") as increments:
            for node in owners * 3 if LONG else owners[:1]:
                increments.wait_for_more()
                node.end(signal.SIGKILL)
                increments.wait_for_more()
                node.start()
                self.cluster.wait_all_up()
            increments.wait_for_more()
        codes = increments.codes
        self.assertLessEqual(set(codes), {DONE, FAILED, UNKNOWN})
        for node in owners:
            node.end(signal.SIGKILL)
        for node in owners:
            node.start()
        self.cluster.wait_all_up()
        value = int(owners[0].kvctl("get", "hits").stdout)
        self.assertTrue(codes.count(DONE) <= value <= codes.count(DONE) + codes.count(UNKNOWN), (value, codes))
        self.assertGreater(len(self.shares_of("hits")), 1)

    def test_a_repetition_after_a_restart_is_not_applied_again(self):
        node = self.owners("orders")[0]
        operation_id = node.json("incr", "orders")["operation_id"]
        node.end(signal.SIGKILL)
        node.start()
        self.cluster.wait_all_up()
        self.assertEqual(node.kvctl("incr", "orders", "--op-id", operation_id).returncode, UNKNOWN)
        self.assertEqual(node.kvctl("get", "orders").stdout, b"1")

    def test_increments_on_both_sides_of_a_cut_add_up(self):
        self.assertEqual(self.cluster["n1"].kvctl("incr", "unrelated").returncode, DONE)  # The first needs a majority.
        self.assertEqual(self.cluster["n1"].kvctl("bucket", "create", "loose", "--r", "1", "--w", "1").returncode, DONE)
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        n1, n3 = self.cluster["n1"], self.cluster["n3"]
        cut_off(self.cluster, "n3")
        self.cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [n1])
        self.cluster.wait_for({"n1": "down", "n2": "down", "n3": "up"}, [n3])
        for node, amount in ((n1, b"10"), (n3, b"5")):
            answer = node.kvctl("--bucket", "loose", "incr", "split", amount)
            self.assertEqual(answer.stdout, amount + b"\n", answer.stderr)
        for node in (n1, n3):
            heal(node)
        self.cluster.wait_all_up()
        wait_converged(n1)
        self.assertEqual({node.kvctl("--bucket", "loose", "get", "split").stdout for node in self.cluster.live()},
                         {b"15"})


if __name__ == "__main__":
    unittest.main()
