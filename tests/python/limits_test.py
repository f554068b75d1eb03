"""What the process lacks gives an error, and never ends the program."""
import sys
import unittest

from sharing import Sharing, needs_root
from support import ringkv

LOAD = """
import resource, sys, ringkv
used = int(open("/proc/self/statm").read().split()[0]) * resource.getpagesize()
resource.setrlimit(resource.RLIMIT_AS, (used + (int(sys.argv[1]) << 20),) * 2)
try:
    with ringkv.open("data" + sys.argv[1], shared=True, partitions=16) as db:
        db.put_many({str(key): bytes(1000) for key in range(2000)})
    print("worked")
except ringkv.Error as error:
    print("Lower `memory_bytes`" in error.message or "thread" in error.message)
"""
# With so many heaps, glibc ignores a later limit on their number.
THREADS = """
import threading
ready = threading.Barrier(10)
def work(): kept = bytearray(10_000); ready.wait(); threading.Event().wait()
for _ in range(9): threading.Thread(target=work, daemon=True).start()
ready.wait()
"""
NO_PROVIDER = "openssl_conf = init\n[init]\nproviders = all\n[all]\nnull = null\n[null]\nactivate = 1\n"


class Limits(Sharing):
    def test_any_limit_on_the_address_space_gives_an_error_or_a_store(self):
        answers = [self.run_program(sys.executable, "-c", LOAD, str(mebibytes)) for mebibytes in range(48, 1200, 48)]
        self.assertEqual({(answer.returncode, answer.stdout) for answer in answers}, {(0, "True\n"), (0, "worked\n")})

    def test_a_program_with_many_threads_gets_an_error_or_a_store(self):
        for mebibytes in (550, 570, 1500):
            answer = self.run_program(sys.executable, "-c", THREADS + LOAD.replace("bytes(1000)", "bytes(50_000)"),
                                      str(mebibytes))
            self.assertIn((answer.returncode, answer.stdout), {(0, "True\n"), (0, "worked\n")}, answer.stderr)

    @needs_root
    def test_an_open_under_mlockall_takes_little_memory(self):
        self.assert_script_prints("""
            import ctypes, resource, ringkv
            if ctypes.CDLL(None).mlockall(3) == 0:  # MCL_CURRENT | MCL_FUTURE
                ringkv.open("data", bootstrap=True, replicas=1, memory_bytes=32 << 20).close()
            print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss < 700 << 10)
        """, "True\n")

    def test_more_memory_than_exists_is_refused_in_each_process(self):
        for _ in range(2):
            for memory_bytes in (1 << 50, 2**64 - 1):
                with self.assert_fails(ringkv.Code.UNAVAILABLE, "can't get .* Lower `memory_bytes`"):
                    self.open_shared(memory_bytes=memory_bytes)
            self.start_member()

    def test_a_takeover_without_memory_fails_until_there_is_some(self):
        holder, other = self.start_member(), self.start_member("    import resource\n")
        used = "int(open('/proc/self/statm').read().split()[0]) * resource.getpagesize()"
        self.ask(other, f"resource.setrlimit(resource.RLIMIT_AS, ({used} + (32 << 20), -1))")
        self.end(holder)
        self.assertIn("Lower `memory_bytes`", self.ask(other, "db.get('n', timeout=2)"))
        self.ask(other, "resource.setrlimit(resource.RLIMIT_AS, (-1, -1))")
        self.assertEqual(self.ask(other, "db.increment('n', timeout=30)"), "1")

    def test_an_openssl_without_algorithms_refuses_only_tls(self):
        (self.folder / "openssl.cnf").write_text(NO_PROVIDER)
        answer = self.run_program(sys.executable, "-c", """if True:
            import ringkv
            with ringkv.open_dict("data") as db:
                db["k"] = 1
                print(db.store.create_backup("backups").keys)
            try: ringkv.open("other", bootstrap=True, tls=True)
            except ringkv.Error as error: print("OPENSSL_CONF" in error.message)
        """, OPENSSL_CONF=str(self.folder / "openssl.cnf"))
        self.assertEqual((answer.returncode, answer.stdout), (0, "1\nTrue\n"), answer.stderr)


if __name__ == "__main__":
    unittest.main()
