"""The module under the monkey patching of gevent and eventlet. The scripts run in Debian's Python, which has both."""
import textwrap
import unittest

from support import TestCase

PATCHES = {"gevent": "import gevent.monkey; gevent.monkey.patch_all({})",
           "eventlet": "import eventlet; eventlet.monkey_patch({})"}


class GreenThreads(TestCase):
    def assert_prints_when_patched(self, script, expected, how=""):
        for name, patch in PATCHES.items():
            with self.subTest(name):
                answer = self.run_program("/usr/bin/python3", "-W", "ignore::DeprecationWarning", "-c",
                                          f"{patch.format(how)}\nDIRECTORY = {name!r}\n{textwrap.dedent(script)}")
                self.assertEqual((answer.returncode, answer.stdout, answer.stderr), (0, expected, ""))

    def test_a_peer_opens_and_its_lines_arrive_in_a_greenlet(self):
        self.assert_prints_when_patched("""
            import logging, os, threading, time, ringkv
            threads, entries = set(), []
            class Handler(logging.Handler):
                def emit(self, record):
                    threads.add(os.readlink("/proc/thread-self"))
            logging.basicConfig(level=logging.INFO, handlers=[Handler()])
            with ringkv.open(DIRECTORY, bootstrap=True, replicas=1, tls=True, audit=entries.append) as db:
                db.put("k", b"v")
                while not threads:
                    time.sleep(0.01)
                db.create_token("shop", ["write"])
                print(db.get("k").values)
            while any(thread.name == "ringkv-log" for thread in threading.enumerate()):
                time.sleep(0.01)
            print(threads == {os.readlink("/proc/thread-self")}, any("shop" in entry for entry in entries))
            """, "[b'v']\nTrue True\n")

    def test_other_greenlets_run_during_a_wait_and_can_end_it(self):
        self.assert_prints_when_patched("""
            import threading, time, ringkv
            def soon(function):
                threading.Timer(0.05, function).start()
            peer = ringkv.open(DIRECTORY, bootstrap=True, replicas=1, partitions=16, client_address="127.0.0.1:0")
            client = ringkv.connect(peer.client_address)
            try:
                soon(lambda: print("meanwhile") or client.close())
                client.wait_until_joined(members=2, timeout=600)
            except ringkv.FailedError as error:
                print(error.code.name)
            peer.create_bucket("log", separator="/")
            for name, db in (("a/", ringkv.connect(peer.client_address)), ("b/", peer)):
                watch, scan = db.watch(name, bucket="log"), db.scan(name, bucket="log", follow=True)
                next(watch)
                soon(lambda: db.put(name, b"v", bucket="log"))
                print(next(scan).values, next(watch).values)
                soon(scan.close)
                print(list(scan))
                soon(db.close)
                try:
                    next(watch)
                except ringkv.FailedError as error:
                    print(error.code.name)
            """, "meanwhile\nCLOSED\n" + "[b'v'] [b'v']\n[]\nCLOSED\n" * 2)

    def test_ctrl_c_and_a_timeout_end_a_wait_and_leave_no_thread_or_descriptor(self):
        self.assert_prints_when_patched("""
            import gc, os, signal, sys, time, ringkv
            db = ringkv.open(DIRECTORY, bootstrap=True, replicas=1, partitions=16, log=False)
            watch = db.watch("k", wait=600)
            next(watch)
            descriptors = len(os.listdir("/proc/self/fd"))
            Timeout = sys.modules[DIRECTORY].Timeout
            try:
                with Timeout(0.05):
                    next(watch)
            except Timeout:
                print("timeout")
            if DIRECTORY == "gevent":
                gevent.get_hub().exception_stream = None  # The hub would print the KeyboardInterrupt that it passes on.
            signal.signal(signal.SIGALRM, signal.default_int_handler)
            try:
                signal.setitimer(signal.ITIMER_REAL, 0.05)
                next(watch)
            except KeyboardInterrupt:
                print("interrupted")
            while len(sys._current_frames()) > 1 or len(os.listdir("/proc/self/fd")) > descriptors:
                gc.collect()
                time.sleep(0.01)
            db.put("k", b"v")
            print(next(watch).values)
            """, "timeout\ninterrupted\n[b'v']\n")

    def test_greenlets_also_run_during_a_wait_if_threads_are_not_patched(self):
        self.assert_prints_when_patched("""
            import sys, ringkv
            with ringkv.open(DIRECTORY, bootstrap=True, replicas=1, partitions=16) as db:
                watch = db.watch("k")
                next(watch)
                sys.modules[DIRECTORY].spawn(db.put, "k", b"v")
                print(next(watch).values)
            """, "[b'v']\n", how="thread=False")

    def test_a_failed_open_raises_and_the_process_exits_with_an_open_peer(self):
        self.assert_prints_when_patched("""
            import ringkv
            db = ringkv.open(DIRECTORY, bootstrap=True, replicas=1, partitions=16)
            try:
                ringkv.open(DIRECTORY)
            except ringkv.FailedError:
                print("refused")
            """, "refused\n")


if __name__ == "__main__":
    unittest.main()
