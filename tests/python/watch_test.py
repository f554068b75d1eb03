"""Watches and scans that follow, through a peer and through a client, and each way to end their waits."""
import signal
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import WAIT_S, TestCase, ringkv, wait_until, waits_at

Code = ringkv.Code
LONGEST = 600  # A test that sits out this wait fails.


class Feeds:
    def set_up_peer(self):
        self.pool = self.resources.enter_context(ThreadPoolExecutor())
        self.peer = self.open_peer(client_address="127.0.0.1:0")
        self.peer.create_bucket("log", separator="/")
        self.address = self.peer.client_address

    def wait_for_waits(self, count):
        wait_until(lambda: waits_at(self.address) == count, f"the node to hold {count} waits")

    def idle_feeds(self):
        """Yields a feed of each kind that has nothing to return, and a function that gives it the value b"news"."""
        watch = self.db.watch("k", wait=LONGEST)
        next(watch)
        yield watch, lambda: self.peer.put("k", b"news")
        yield (self.db.scan("idle/", bucket="log", follow=True, wait=LONGEST),
               lambda: self.peer.put("idle/1", b"news", bucket="log"))

    def test_a_waiting_feed_returns_a_write(self):
        for feed, write in self.idle_feeds():
            item = self.pool.submit(next, feed)
            self.wait_for_waits(1)
            self.assertRaisesRegex(ValueError, "another thread", next, feed)
            write()
            self.assertEqual(item.result(WAIT_S).values, [b"news"])

    def test_a_watch_returns_the_present_state_and_then_each_new_one(self):
        watch = self.db.watch("k")
        self.assertFalse(next(watch).found)
        self.peer.put("k", b"merged away")
        self.peer.put("k", b"one")
        state = next(watch)
        self.assertEqual(state.values, [b"one"])
        self.peer.put("k", b"two", context=state.context)
        self.assertEqual(next(watch).values, [b"two"])
        self.peer.delete("k")
        self.assertFalse(next(watch).found)
        self.peer.update("k", [ringkv.Operation.hash_increment("milk", 2)])
        self.assertEqual(next(watch).fields, {b"milk": b"2"})

    def test_a_cursor_resumes_a_watch_and_wait_ends_it(self):
        (state,) = self.db.watch("k", wait=0.01)
        self.assertEqual(list(self.db.watch("k", after=state.cursor, wait=0)), [])
        self.peer.put("k", b"v")
        self.assertEqual([each.values for each in self.db.watch("k", after=state.cursor, wait=0.01)], [[b"v"]])

    def test_a_scan_follows_over_pages_and_leaves_out_keys_below_its_place(self):
        keys = [b"a/%d" % number for number in range(1, 8)]
        self.peer.put_many({key: b"" for key in keys}, bucket="log")
        feed = self.db.scan("a/", bucket="log", start="a/2", until="a/9", follow=True, wait=0.01, page_size=2)
        self.assertEqual([next(feed).key for _ in keys[1:]], keys[1:])
        self.peer.put_many({key: b"" for key in (b"a/65", b"a/7\0", b"a/8", b"a/9")}, bucket="log")
        self.assertEqual([entry.key for entry in feed], [b"a/7\0", b"a/8"])

    def test_a_feed_goes_on_after_an_error(self):
        feeds = self.db.watch("a/1", bucket="later"), self.db.scan("a/", bucket="later", follow=True)
        for feed in feeds:
            with self.assert_fails(Code.INVALID_ARGUMENT, "no bucket"):
                next(feed)
        self.peer.create_bucket("later", separator="/")
        self.peer.put("a/1", b"v", bucket="later")
        self.assertEqual([next(feed).values for feed in feeds], [[b"v"], [b"v"]])

    def test_bad_arguments_are_refused(self):
        with self.assert_fails(Code.INVALID_ARGUMENT, "cursor"):
            next(self.db.watch("k", after="nonsense"))
        with self.assert_fails(Code.INVALID_ARGUMENT, "wait"):
            next(self.db.watch("k", wait=LONGEST + 1))
        self.assertRaisesRegex(TypeError, "after must be str", self.db.watch, "k", after=b"00")
        self.assertRaisesRegex(ValueError, "wait must be", self.db.watch, "k", wait=-1)

    def test_closing_a_feed_ends_its_wait_at_the_node(self):
        for feed, _ in self.idle_feeds():
            with feed:
                items = self.pool.submit(list, feed)
                self.wait_for_waits(1)
            self.assertEqual(items.result(WAIT_S), [])
            self.wait_for_waits(0)

    def test_closing_the_store_ends_its_waits(self):
        items = [self.pool.submit(next, feed) for feed, _ in self.idle_feeds()]
        self.wait_for_waits(2)
        self.db.close()
        self.assertEqual([item.exception(WAIT_S).code for item in items], [Code.CLOSED, Code.CLOSED])
        if self.db is not self.peer:
            self.wait_for_waits(0)

    def test_ctrl_c_ends_a_wait_at_the_node_and_the_feed_can_go_on(self):
        def press_ctrl_c():
            self.wait_for_waits(1)
            signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)

        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        for feed, write in self.idle_feeds():
            with self.assertRaises(KeyboardInterrupt):
                self.pool.submit(press_ctrl_c)
                next(feed)
            self.wait_for_waits(0)
            write()
            self.assertEqual(next(feed).values, [b"news"])


class OfPeer(Feeds, TestCase):
    def setUp(self):
        super().setUp()
        self.set_up_peer()
        self.db = self.peer


class OfClient(Feeds, TestCase):
    def setUp(self):
        super().setUp()
        self.set_up_peer()
        self.db = self.resources.enter_context(ringkv.connect(self.address))


class Process(TestCase):
    def test_a_feed_keeps_its_store_open_and_the_interpreter_exits_while_threads_wait(self):
        self.assert_script_prints("""
            import contextlib, threading, ringkv
            db = ringkv.open("data", bootstrap=True, replicas=1, partitions=16, client_address="127.0.0.1:0")
            watching = threading.Barrier(3)
            def work(feed):
                next(feed)
                watching.wait()
                with contextlib.suppress(ringkv.Error):
                    next(feed)
            for feed in (db.watch("k", wait=600), ringkv.connect(db.client_address).watch("k", wait=600)):
                threading.Thread(target=work, args=(feed,), daemon=True).start()
            watching.wait()
            print(db.exists("k"))
            """, "False\n")


if __name__ == "__main__":
    unittest.main()
