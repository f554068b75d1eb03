"""Nodes stop, die and freeze under all clients at the same time."""
import collections
import concurrent.futures
import contextlib
import resource
import signal
import threading
import time
import unittest

from harness import HTTP_CLIENTS, CallError, Driver, TestCase, done, items_of, values_of, waits_at
from processes import DONE, LONG, WAIT_S, wait_until


class Counting:
    """Increments one key again and again, with the client's default timeout."""

    def __init__(self, db, key, bucket):
        self.db, self.where = db, {"key": key, "bucket": bucket}
        self.outcomes = collections.Counter()

    def run(self, over):
        while not over.wait(0.002):
            error = self.db.start("increment", amount=1, timeout_ms=None, **self.where).exception(WAIT_S)
            self.outcomes[error.outcome if error else "done"] += 1


def wait_for_progress(loads, seconds=WAIT_S):
    goals = {load: load.outcomes["done"] + 3 for load in loads}
    deadline = time.monotonic() + seconds
    for load, goal in goals.items():
        wait_until(lambda: load.outcomes["done"] >= goal, f"increments of {load.where}", deadline - time.monotonic())


class Faults(TestCase):
    @classmethod
    def setUpClass(cls):
        # A node gives a quarter of its descriptors to waits.
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        super().setUpClass()

    def victims(self):
        """Without routing, every client begins at the first node."""
        return self.nodes if LONG else self.nodes[:1]

    @contextlib.contextmanager
    def ended(self, node, how=signal.SIGKILL):
        self.assertIn(node.end(how), (DONE, -signal.SIGKILL))
        try:
            yield
        finally:
            node.start()
            self.cluster.wait_all_up()

    def test_a_name_that_a_member_may_still_serve_is_reused_only_by_force(self):
        def reuse(db):
            bucket = {"name": f"{db.client}-again", "bucket": None}
            db("create_bucket", **bucket)
            db("drop_bucket", **bucket)
            with self.assert_error("FORBIDDEN", outcome="failed", reason="DROP_UNCONFIRMED"):
                db("create_bucket", exist_ok=True, **bucket)
            db("create_bucket", exist_ok=True, force=True, **bucket)
            db("put", key=b"k", value=b"v", bucket=bucket["name"])

        with self.ended(self.nodes[-1], signal.SIGTERM):
            self.at_once(reuse, self.drivers())

    @contextlib.contextmanager
    def counting(self):
        loads = [Counting(db, self.id().encode(), bucket) for db in self.drivers(route=False)
                 for bucket in (db.client, f"{db.client}-siblings")]
        over = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(loads)) as pool:
            running = [pool.submit(load.run, over) for load in loads]
            try:
                wait_for_progress(loads)
                yield loads
            finally:
                over.set()
        for load, thread in zip(loads, running):
            with self.subTest(load.where["bucket"], outcomes=load.outcomes):
                thread.result()
                self.assertLessEqual(set(load.outcomes), {"done", "failed", "unknown"})
                count = int(*load.db.values(**load.where))
                self.assertGreaterEqual(count, load.outcomes["done"])
                self.assertLessEqual(count, load.outcomes["done"] + load.outcomes["unknown"])

    def following(self, prefix):
        """Opens a watch and a mirror in each client. Returns a function that changes their keys and checks them."""
        drivers, waits, rounds = self.drivers(route=False), {}, collections.Counter()
        for db in drivers:
            db("put", key=prefix + b"0", value=b"")
            db("put", key=prefix + b"round", value=b"0")
            db("mirror", handle="m", prefix=prefix, timeout_ms=None)
            db("watch", handle="w", key=prefix + b"round", timeout_ms=None)
            db("next", handle="w")
            waits[db] = db.start("next", handle="w", timeout_ms=None)
        wait_until(lambda: waits_at(self.nodes) >= len(drivers), "the waits")

        def check(db, node):
            old, new = b"%d" % rounds[db], b"%d" % (rounds[db] + 1)
            rounds[db] += 1
            # kvctl writes, so that the feeds must notice the fault by themselves.
            for words in (("del", prefix + old), ("put", prefix + new, ""), ("put", prefix + b"round", new)):
                wait_until(lambda: node.kvctl("--bucket", db.client, *words).returncode == DONE, words)
            while values_of(state := waits[db].result(WAIT_S)) != [new]:
                self.assertEqual(values_of(state), [old])  # kvctl may have written it twice.
                waits[db] = db.start("next", handle="w", timeout_ms=None)
            waits[db] = db.start("next", handle="w", timeout_ms=None)
            while (held := dict(items_of(db("entries", handle="m")))) != {prefix + new: b"", prefix + b"round": new}:
                self.assertIn(held[prefix + b"round"], (old, new))
                self.assertLessEqual(set(held), {prefix + old, prefix + new, prefix + b"round"})
                db("changes", handle="m")

        return lambda victim: self.at_once(lambda db: check(db, self.nodes[self.nodes.index(victim) - 1]), drivers)

    def test_a_node_is_down_at_the_start(self):
        with self.ended(self.nodes[0], signal.SIGTERM):
            self.at_once(lambda db: self.assertEqual(db("increment", key=b"first", amount=1), "1"), self.drivers())

    def test_nodes_restart_in_turn(self):
        with self.counting() as loads:
            for node in self.nodes:
                with self.ended(node, signal.SIGTERM):
                    wait_for_progress(loads, 5 if LONG else WAIT_S)

    def test_a_node_is_killed_under_increments_watches_and_mirrors(self):
        check_feeds = self.following(b"killed/")
        with self.counting() as loads:
            for node in self.victims():
                with self.ended(node):
                    check_feeds(node)
                    wait_for_progress(loads)

    def test_feeds_outlast_an_outage(self):
        feeds, waits = {"watch": {"key": b"outage/2"}, "follow": {"prefix": b"outage/"}}, []

        def opens(db, call):
            db(call, handle=call, timeout_ms=None, **feeds[call])
            return not db.start("next", handle=call).exception(WAIT_S)

        for client in HTTP_CLIENTS:
            db = self.enterContext(Driver(client)).connect(self.nodes[:1], timeout_ms=500)
            db("put", key=b"outage/1", value=b"old")
            for call in feeds:
                wait_until(lambda: opens(db, call), "the first answer")
                waits.append(db.start("next", handle=call))
        with self.ended(self.nodes[0], signal.SIGTERM):
            time.sleep(12 if LONG else 1)  # Go gives a poll 9 seconds more than its timeout.
        for client in HTTP_CLIENTS:
            done(self.nodes[1], "--bucket", client, "put", "outage/2", "new")
        for wait in waits:
            self.assertEqual(values_of(wait.result(WAIT_S)), [b"new"])

    def test_calls_leave_a_frozen_node(self):
        with self.counting() as loads:
            for node in self.victims():
                with self.frozen(node):
                    thaw = time.monotonic() + (20 if LONG else 0)
                    wait_for_progress(loads, 15 if LONG else WAIT_S)
                    time.sleep(max(0, thaw - time.monotonic()))
                wait_for_progress(loads)

    @unittest.skipUnless(LONG, "a long poll must time out")
    def test_watches_and_mirrors_leave_a_frozen_node(self):
        check_feeds = self.following(b"frozen/")
        for node in self.nodes:
            with self.frozen(node):
                check_feeds(node)

    @unittest.skipUnless(LONG, "it outlasts a lease")
    def test_a_lock_outlasts_a_frozen_node(self):
        drivers = self.drivers(route=False)
        for db in drivers:
            db("lock", handle="l", name="kept", timeout_ms=None)
        with self.frozen(self.nodes[0]):
            time.sleep(22)
            self.at_once(lambda db: self.assertTrue(db("held", handle="l")), drivers)

    def test_a_thousand_waits_are_cancelled(self):
        for db in self.drivers():
            with self.subTest(db.client):
                self.check_waits(db)

    def check_waits(self, db):
        count = 1200  # At any moment, some of them may be between two long polls.
        db("put", key=b"other", value=b"0")
        db("watch", handle="first", key=b"idle")
        cursor = db("next", handle="first")["cursor"]
        tasks, threads, descriptors = int(db("tasks")), db.count("task"), db.count("fd")
        for call in [db.start("watch", handle=str(n), key=b"idle", after=cursor) for n in range(count)]:
            call.result(WAIT_S)
        waits = [db.start("next", handle=str(n)) for n in range(count)]
        wait_until(lambda: waits_at(self.nodes) >= 1000, "the waits")
        self.assertEqual(db("increment", key=b"other", amount=1), "1")
        self.assertLess(db.count("task"), threads + count // 5)
        for call in [db.start("cancel", request=wait.id) for wait in waits]:
            call.result(WAIT_S)
        for wait in waits:
            self.assertIsInstance(wait.exception(WAIT_S), CallError)
            self.assertEqual(wait.exception().code, "CANCELLED")
        wait_until(lambda: waits_at(self.nodes) == 0, "the end of the waits at the nodes")
        wait_until(lambda: db.count("fd") <= descriptors + 10 and int(db("tasks")) <= tasks + 10,
                   "the end of the client's connections and tasks")
        self.assertEqual(db("increment", key=b"other", amount=1), "2")


if __name__ == "__main__":
    unittest.main()
