"""The library never ends the program that embeds it. The program is host/host.cc, with either library."""
import concurrent.futures
import itertools
import pathlib
import subprocess
import tempfile
import unittest

from processes import BIN, LONG, kvctl

STATIC, SHARED = "host_ringkv", "host_ringkv_shared"
RUNS_AT_ONCE = 8  # A run mostly waits for its store to reopen.


def run_host(program, *words, folder=None):
    with tempfile.TemporaryDirectory() as scratch:
        answer = subprocess.run([BIN.resolve() / program, *map(str, words)], cwd=folder or scratch, capture_output=True,
                                text=True, timeout=150, check=False)
    return answer.returncode, answer.stdout + answer.stderr


class Exit(unittest.TestCase):
    def test_globals_and_leaked_stores_are_closed(self):
        for program, kind, how in itertools.product((STATIC, SHARED), ("plain", "memory", "tls", "shared"),
                                                    ("globals", "thread", "leak")):
            with self.subTest(program=program, kind=kind, how=how), tempfile.TemporaryDirectory() as folder:
                self.assertEqual(run_host(program, "exit", kind, how, folder=folder), (0, ""))
                if kind != "memory":
                    data = pathlib.Path(folder) / "data"
                    self.assertEqual([log.stat().st_size for log in data.glob("db/*.log")], [0], "it has not flushed")
                    self.assertEqual(kvctl("--open", data, "get", "greeting").stdout, b"hello")

    def test_a_global_client_outlives_its_node(self):
        for program, kind in ((STATIC, "tls"), (SHARED, "plain")):
            with self.subTest(program=program, kind=kind):
                self.assertEqual(run_host(program, "exit", kind, "client"), (0, ""))

    def test_a_callback_may_exit(self):
        for program, kind, how in itertools.product((STATIC, SHARED), ("plain", "shared"), ("callback", "log")):
            with self.subTest(program=program, kind=kind, how=how):
                self.assertEqual(run_host(program, "exit", kind, how), (0, ""))

    def test_no_compaction_outlives_an_exit_in_a_callback(self):
        for program in STATIC, SHARED:
            with self.subTest(program=program):
                self.assertEqual(run_host(program, "exit", "plain", "late-jobs"), (0, "the globals were destroyed\n"))


class Shortage(unittest.TestCase):
    """The n-th creation fails, for each n, through open, flush, compaction, close and another open."""

    maxDiff = None

    def check_each(self, program, kind, what, lasting_ms, at_least):
        outcomes = []
        with concurrent.futures.ThreadPoolExecutor(RUNS_AT_ONCE) as pool:
            while (0, "untouched\n") not in outcomes and len(outcomes) < 1000:
                numbers = range(len(outcomes) + 1, len(outcomes) + RUNS_AT_ONCE + 1)
                outcomes += pool.map(lambda n: run_host(program, "short", kind, what, n, lasting_ms), numbers)
        wrong = {n: outcome for n, outcome in enumerate(outcomes, 1)
                 if outcome not in ((0, "survived\n"), (0, "untouched\n"))}
        self.assertEqual(wrong, {})
        self.assertGreater(outcomes.count((0, "survived\n")), at_least)

    def test_one_descriptor(self):
        self.check_each(STATIC, "plain", "files", 0, at_least=100)

    def test_all_descriptors_for_a_moment(self):
        self.check_each(SHARED, "shared", "files", 50, at_least=100)

    def test_threads(self):
        for program, kind, lasting_ms in ((STATIC, "tls", 0), (STATIC, "shared", 50), (SHARED, "plain", 50)):
            with self.subTest(program=program, kind=kind):
                self.check_each(program, kind, "threads", lasting_ms, at_least=6)

    @unittest.skipUnless(LONG, "for --long")
    def test_all_combinations(self):
        for case in itertools.product((STATIC, SHARED), ("tls", "shared"), ("files", "threads"), (0, 300)):
            with self.subTest(case=case):
                self.check_each(*case, at_least=6)


if __name__ == "__main__":
    unittest.main()
