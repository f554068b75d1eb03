"""Stores in the workers of multiprocessing."""
import sys
import textwrap
import unittest

from support import TestCase

METHODS = ("fork", "forkserver", "spawn")


class Pools(TestCase):
    def assert_program_prints(self, source, expected, *words):
        (self.folder / "program.py").write_text(textwrap.dedent(source))
        answer = self.run_program(sys.executable, "-W", "ignore::DeprecationWarning", "program.py", *words)
        self.assertEqual((answer.returncode, answer.stdout, answer.stderr), (0, expected, ""))

    def test_a_worker_closes_its_store_after_its_threads_and_exit_handlers(self):
        for method in METHODS:
            with self.subTest(method):
                self.assert_program_prints("""
                    import atexit, multiprocessing, os, sys, threading, time, ringkv
                    kept = []

                    def work(method):
                        db = ringkv.open(method, shared=True, partitions=16)
                        kept.append(db)
                        threading.Thread(target=lambda: (time.sleep(0.2), db.increment("n"))).start()
                        if method == "spawn": atexit.register(db.increment, "n", 0)

                    if __name__ == "__main__":
                        worker = multiprocessing.get_context(sys.argv[1]).Process(target=work, args=sys.argv[1:])
                        worker.start()
                        worker.join()
                        print(os.path.exists(sys.argv[1] + "/SOCKET"), ringkv.open(sys.argv[1]).get("n").value)
                """, "False b'1'\n", method)

    def test_workers_use_a_dict_that_was_opened_at_import(self):
        for method in METHODS:
            with self.subTest(method):
                self.assert_program_prints("""
                    import multiprocessing, os, sys, ringkv

                    # The fork server imports the module once, and has its own arguments.
                    db = ringkv.open_dict(os.environ.setdefault("DATA", sys.argv[-1]), timeout=30)

                    def count(word):
                        db.modify(word, lambda n: n + 1, default=0)

                    if __name__ == "__main__":
                        os.environ["PYTHONPATH"] += os.pathsep + os.getcwd()
                        import program
                        context = multiprocessing.get_context(sys.argv[1])
                        context.set_forkserver_preload(["program"])
                        with context.Pool(2) as pool:
                            pool.map(program.count, "to be or not to be".split())
                            pool.close()
                            pool.join()
                        print(sum(db.values()))
                """, "6\n", method)

    def test_no_write_is_unknown_while_workers_come_and_go(self):
        self.assert_program_prints("""
            import functools, multiprocessing, ringkv

            @functools.cache
            def store(): return ringkv.open("data", shared=True, partitions=16)

            def count(number):
                for _ in range(10 + number * 7 % 20): store().increment("n", timeout=30)
                return 10 + number * 7 % 20

            pool = multiprocessing.get_context("fork").Pool(4, maxtasksperchild=1)
            calls = sum(pool.map(count, range(20), 1))
            pool.close()
            pool.join()
            print(calls, int(store().get("n").value))
        """, "390 390\n")

    def test_no_thread_outlasts_the_last_store(self):
        self.assert_script_prints("""
            import os, time, ringkv
            for options in ({"in_memory": True}, {"directory": "a", "shared": True},
                            {"directory": "b", "bootstrap": True, "tls": True, "peer_address": "localhost:0"}):
                with ringkv.open(replicas=1, partitions=16, **options) as db:
                    db.put("k", b"v")
                for _ in range(500):  # Linux lists a thread for a moment after it was joined.
                    if len(os.listdir("/proc/self/task")) > 1: time.sleep(0.01)
                print(len(os.listdir("/proc/self/task")))
        """, "1\n" * 3)

    def test_workers_run_the_node_that_their_parent_has_closed(self):
        self.assert_program_prints("""
            import multiprocessing, ringkv

            def fill(number):
                with ringkv.open("data", shared=True, memory_bytes=32 << 20) as db:
                    for key in range(12): db.put(f"{number}/{key}", bytes(1 << 20), timeout=30)  # It must flush.
                    return db.increment("n", timeout=30)

            for _ in range(2):
                with ringkv.open("data", shared=True, partitions=16) as db: db.increment("n")
                with multiprocessing.get_context("fork").Pool(2) as pool: print(sorted(pool.map(fill, range(3))))
        """, "[2, 3, 4]\n[6, 7, 8]\n")

    def test_the_child_of_a_closed_store_runs_its_exit_handlers(self):
        self.assert_script_prints("""
            import ctypes, os, ringkv
            libc = ctypes.CDLL(None)
            words = ctypes.create_string_buffer(b"handler")
            getattr(libc, "__cxa_atexit")(libc.puts, words, None)
            ringkv.open(in_memory=True).close()
            if os.fork() == 0: libc.exit(0)
            os._exit(os.wait()[1])
        """, "handler\n")


if __name__ == "__main__":
    unittest.main()
