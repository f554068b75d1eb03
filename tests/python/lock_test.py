"""Store.lock, through a peer and through a client."""
import gc
import os
import signal
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import ROOT, WAIT_S, TestCase, code_blocks, ringkv, wait_until, waits_at

Code = ringkv.Code
LONGEST = 3600  # A test that sits out this lease fails.


class Locks:
    def set_up_peer(self):
        self.pool = self.resources.enter_context(ThreadPoolExecutor())
        self.peer = self.open_peer(client_address="127.0.0.1:0")
        self.peer.create_bucket("locks", conflict="consistent")
        self.address = self.peer.client_address

    def lock(self, **options):
        return self.db.lock("job", **{"bucket": "locks", "lease": LONGEST, **options})

    def stored(self):
        return self.peer.get("job", bucket="locks")

    def wait_for_waits(self, count):
        wait_until(lambda: waits_at(self.address) == count, f"the node to hold {count} waits")

    def test_with_holds_the_key_and_each_token_is_higher(self):
        lock = self.lock(owner="ada")
        self.assertEqual((lock.held, lock.token, lock.remaining), (False, 0, 0))
        with lock:
            first = lock.token
            self.assertEqual((self.stored().revision, lock.held, lock.wait_lost(0)), (first, True, False))
            self.assertLessEqual(lock.remaining, LONGEST * 3 / 4)
            with self.assertRaisesRegex(ringkv.ConditionFailedError, "held by [0-9a-f]{32} ada"):
                self.lock().acquire(wait=0.05)
            self.assertRaisesRegex(ValueError, "already in use", lock.acquire)
            lock.check()
        self.assertEqual((self.stored().found, lock.held), (False, False))
        self.assertGreater(lock.acquire(wait=0), first)

    def test_a_lock_stays_held_although_nothing_refers_to_it(self):
        token = self.lock().acquire()
        gc.collect()
        self.assertEqual(self.stored().revision, token)

    def test_contenders_take_turns(self):
        events = []

        def contend(_):
            for _ in range(5):
                with self.lock() as lock:
                    events.append(lock.token)
                    self.db.put("work", b"")
                    events.append(lock.token)

        list(self.pool.map(contend, range(4), timeout=WAIT_S))
        self.assertEqual((events, len(set(events))), (sorted(events), 20))

    def test_a_release_ends_the_wait_of_another_thread(self):
        with self.lock():
            waiter = self.lock()
            token = self.pool.submit(waiter.acquire)
            self.wait_for_waits(1)
            waiter.release()
            with self.assert_fails(Code.CANCELLED):
                token.result(WAIT_S)
            self.wait_for_waits(0)

    def test_a_holder_whose_key_was_replaced_is_told_and_leaves_the_key(self):
        with self.assertRaises(ringkv.LockLostError), self.lock(lease=2) as lock:
            self.peer.put("job", b"another", bucket="locks")
            self.assertTrue(lock.wait_lost(WAIT_S))
        self.assertEqual(self.stored().values, [b"another"])

    def test_an_exception_passes_through_and_releases_the_lock(self):
        with self.assertRaises(ZeroDivisionError), self.lock():
            raise ZeroDivisionError
        self.assertFalse(self.stored().found)

    def test_wrong_arguments_name_their_cause(self):
        for options, words in (({"bucket": None}, 'default bucket is not consistent.*conflict="consistent"'),
                               ({"bucket": "nowhere"}, r'create_bucket\("nowhere", conflict="consistent"\)'),
                               ({"lease": 0}, "between 1s and 1h"), ({"lease": 3601}, "between 1s and 1h"),
                               ({"wait": 366 * 86400}, "365d"), ({"owner": "x" * 257}, "256 bytes")):
            with self.subTest(options), self.assert_fails(Code.INVALID_ARGUMENT, words):
                self.lock(**options).acquire()
        with self.assert_fails(Code.INVALID_ARGUMENT, "key"):
            self.db.lock("", bucket="locks").acquire()
        self.assertRaises(TypeError, self.lock, lease="1s")


class Peer(Locks, TestCase):
    def setUp(self):
        super().setUp()
        self.set_up_peer()
        self.db = self.peer

    def test_a_renewal_keeps_the_token(self):
        with self.lock(lease=8) as lock:
            token = lock.token
            wait_until(lambda: self.stored().revision > token, "a renewal")
            self.assertEqual(lock.token, token)
            self.assertIn(b" token=%d pid %d on " % (token, os.getpid()), self.stored().values[0])


class Client(Locks, TestCase):
    def setUp(self):
        super().setUp()
        self.set_up_peer()
        self.db = self.resources.enter_context(ringkv.connect(self.address))

    def test_closing_the_store_releases_its_locks_and_ends_their_waits(self):
        lock = self.lock()
        lock.acquire()
        self.peer.put("busy", b"another", bucket="locks", ttl=3600)
        waiter = self.pool.submit(self.db.lock("busy", bucket="locks").acquire)
        self.wait_for_waits(1)
        self.db.close()
        self.assertEqual((lock.held, self.stored().found), (False, False))
        with self.assert_fails(Code.CLOSED):
            waiter.result(WAIT_S)

    def test_a_forked_child_does_not_hold_the_lock_and_the_exit_releases_it(self):
        self.assert_script_prints(f"""
            import os, sys, ringkv
            db = ringkv.connect("{self.address}")
            lock = db.lock("job", bucket="locks", lease={LONGEST})
            lock.acquire()
            if os.fork() == 0:
                print(lock.held, lock.wait_lost())
                lock.release()
                del lock
                sys.exit()
            os.wait()
            print(lock.held, db.exists("job", bucket="locks"))
            """, "False True\nTrue True\n")
        self.assertFalse(self.stored().found)

    def test_ctrl_c_ends_a_wait(self):
        def interrupt():
            self.wait_for_waits(1)
            os.kill(os.getpid(), signal.SIGINT)

        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        with self.lock():
            with self.assertRaises(KeyboardInterrupt):
                self.pool.submit(interrupt)
                self.lock().acquire()
            self.wait_for_waits(0)


class Faults(TestCase):
    def test_a_holder_that_gets_no_answers_gives_up_before_the_next_one_acquires(self):
        peer, relay, client = self.connect_through_relay()
        peer.create_bucket("locks", conflict="consistent")
        first = client.lock("job", bucket="locks", lease=2)
        first.acquire()
        relay.replies_pass.clear()
        with peer.lock("job", bucket="locks", wait=WAIT_S) as second:
            self.assertFalse(first.held)
            self.assertGreater(second.token, first.token)
            relay.replies_pass.set()
            self.assertRaises(ringkv.LockLostError, first.check)
            first.release()
            self.assertTrue(peer.exists("job", bucket="locks"))

    def test_the_example_of_the_manual_runs(self):
        answer = self.run_program(sys.executable, "-c", "\n".join(code_blocks(ROOT / "docs/locks.md", "python")))
        self.assertEqual((answer.returncode, answer.stderr), (0, ""))


if __name__ == "__main__":
    unittest.main()
