"""The module under the monkey patching of gevent and eventlet. The scripts run in Debian's Python, which has both."""
import textwrap
import unittest

from support import TestCase

PATCHES = {"gevent": "import gevent.monkey; gevent.monkey.patch_all()",
           "eventlet": "import eventlet; eventlet.monkey_patch()"}


class GreenThreads(TestCase):
    def assert_prints_when_patched(self, script, expected):
        for name, patch in PATCHES.items():
            with self.subTest(name):
                answer = self.run_program("/usr/bin/python3", "-W", "ignore::DeprecationWarning", "-c",
                                          f"{patch}\nDIRECTORY = {name!r}\n{textwrap.dedent(script)}")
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
