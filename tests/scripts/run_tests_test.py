"""Tests tools/lib/run_tests.py with the real ctest on made-up suites."""
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).parents[2]

GOOGLETEST_OUTPUT = """\
[ RUN      ] Ring.Wraps
[  FAILED  ] Ring.Wraps (0 ms)
[==========] 7 tests from 2 test suites ran. (1 ms total)
[  PASSED  ] 4 tests.
[  SKIPPED ] 1 test, listed below:
[  SKIPPED ] Ring.IsLarge
[  FAILED  ] 2 tests, listed below:
[  FAILED  ] Ring.Wraps
[  FAILED  ] Sizes/Ring.Grows/1, where GetParam() = 3

 2 FAILED TESTS
"""

UNITTEST_SUITE = """\
import unittest

class Cases(unittest.TestCase):
    def test_passes(self):
        pass

    def test_fails_in_three_subtests(self):
        for number in range(3):
            with self.subTest(number=number):
                self.fail("It quotes another program:\\n[  PASSED  ] 50 tests.\\n")

    @unittest.skip("for --long")
    def test_is_skipped(self):
        pass

class Broken(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        raise OSError()

    def test_never_runs(self):
        pass

unittest.main()
"""


class RunTests(unittest.TestCase):
    def setUp(self):
        self.build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def add_suite(self, name, program, timeout=300, plain=True):
        script = self.build / f"{name}.py"
        script.write_text(program)
        self.add_command(name, f'"{sys.executable}" "{script}" -v', timeout, plain)

    def add_to_plain_run(self, name):
        with open(self.build / "plain_suites.txt", "a") as file:
            print(name, file=file)

    def add_command(self, name, command, timeout=300, plain=True):
        if plain:
            self.add_to_plain_run(name)
        with open(self.build / "CTestTestfile.cmake", "a") as file:
            file.write(f"add_test({name} {command})\nset_tests_properties({name} PROPERTIES TIMEOUT {timeout})\n")

    def run_tests(self, *words):
        return subprocess.run([sys.executable, ROOT / "tools/lib/run_tests.py", self.build, *words],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=500)

    def assert_ends_with(self, last_line, *words):
        run = self.run_tests(*words)
        self.assertEqual(run.stdout.splitlines()[-1], last_line, run.stdout)
        self.assertEqual(run.returncode, 0 if last_line.endswith(" 0 failed") else 1)
        return run.stdout

    def test_googletest_cases_are_counted(self):
        self.add_suite("base", f"print({GOOGLETEST_OUTPUT!r}); exit(1)")
        self.assertIn("failed: base: Sizes/Ring.Grows/1\n1 skipped\n", self.assert_ends_with("4 passed, 2 failed"))

    def test_a_suite_beyond_the_plain_run_needs_all_or_its_name(self):
        self.add_suite("cluster.one", "print('ok')")
        self.add_suite("cluster.soak", "print('[  PASSED  ] 10 tests.')", plain=False)
        for names in ([], ["cluster"]):
            self.assertIn("Suites left to it: 1\n1 passed", self.assert_ends_with("1 passed, 0 failed", *names))
        self.assertNotIn("left to it", self.assert_ends_with("11 passed, 0 failed", "--all"))
        self.assert_ends_with("11 passed, 0 failed", "cluster", "cluster.soak")
        self.assert_ends_with("10 passed, 0 failed", "cluster.so")

    def test_the_chosen_suites_are_listed_without_being_run(self):
        self.add_suite("cluster.one", "exit(1)")
        self.add_suite("cluster.soak", "exit(1)", plain=False)
        for words, listed in (((), "cluster.one\n"), (("cluster.soak",), "cluster.soak\n"),
                              (("--all",), "cluster.one\ncluster.soak\n")):
            run = self.run_tests("--list", *words)
            self.assertEqual((run.returncode, run.stdout), (0, listed))

    def test_a_missing_suite_of_the_plain_run_fails_every_run(self):
        self.add_suite("base", "print('ok')")
        self.add_to_plain_run("cluster.renamed")
        for words in ((), ("--all",), ("base",)):
            run = self.run_tests(*words)
            self.assertEqual(run.returncode, 2)
            self.assertIn("PlainRun.cmake names suites that don't exist: cluster.renamed", run.stdout)

    def test_the_ten_slowest_suites_are_listed(self):
        for number in range(12):
            self.add_suite(f"cluster.s{number}", f"import time; time.sleep({number % 3 / 10}); print('ok')")
        ended, slowest = self.assert_ends_with("12 passed, 0 failed", "--all").split("The slowest suites:\n")
        seconds = {name: float(time) for name, time in re.findall(r"^(\S+) \.+ +Passed +([\d.]+) sec", ended, re.M)}
        listed = re.findall(r"^ +\d+ s  (\S+)$", slowest, re.M)
        self.assertEqual([seconds[name] for name in listed], sorted(seconds.values(), reverse=True)[:10])

    def test_a_sanitizer_leaves_out_slow_suites_and_names_them(self):
        self.add_suite("cluster.one", "print('ok')")
        self.add_suite("cluster.converge", "print('[  PASSED  ] 10 tests.')")
        self.add_suite("gossip", "print('[  PASSED  ] 100 tests.')")
        self.assertIn("only by name: cluster.converge\n",
                      self.assert_ends_with("101 passed, 0 failed", "--all", "--sanitizer", "address"))
        self.assertIn("only by name: cluster.converge gossip\n",
                      self.assert_ends_with("1 passed, 0 failed", "--sanitizer", "thread"))
        self.assert_ends_with("110 passed, 0 failed", "--sanitizer", "thread", "cluster.converge", "gossip")

    def test_a_sanitizers_report_fails_the_run_although_its_suite_passes(self):
        for sanitizer, flags, code, says in (
                ("address", "address,undefined", "return (new int[1])[count];", "heap-buffer-overflow"),
                ("address", "address,undefined", "return 2147483647 + count;", "undefined-behavior"),
                ("thread", "thread", "std::thread other([&] { ++count; }); ++count; other.join();", "data race")):
            with self.subTest(says):
                program = self.build / "faulty"
                source = f"#include <thread>\nint main(int count, char**) {{ {code} }}"
                subprocess.run(["g++", f"-fsanitize={flags}", "-fno-sanitize-recover=all", "-o", program, "-xc++", "-"],
                               input=source, text=True, check=True)
                (self.build / "CTestTestfile.cmake").unlink(missing_ok=True)
                self.add_suite("cluster.one", f"import os; os.system('{program} 2>/dev/null'); print('ok')")
                self.assertIn(says, self.assert_ends_with("1 passed, 1 failed", "--sanitizer", sanitizer))

    def test_a_suite_learns_whether_to_repeat(self):
        self.add_suite("base", "import os; print('[  PASSED  ]', 2 if os.environ['TEST_ONCE'] else 30, 'tests.')")
        self.assert_ends_with("2 passed, 0 failed")
        self.assert_ends_with("30 passed, 0 failed", "--all")

    def test_unittest_cases_are_counted(self):
        self.add_suite("cluster.one", UNITTEST_SUITE)
        output = self.assert_ends_with("1 passed, 2 failed")
        self.assertIn("failed: cluster.one: Cases.test_fails_in_three_subtests\n", output)
        self.assertIn("It quotes another program", output)

    def test_both_groups_add_up_and_a_suite_without_cases_counts_as_one(self):
        self.add_suite("base", "print('[       OK ] A.B\\n' * 20_000 + '[  PASSED  ] 20000 tests.')")
        self.add_suite("embedding", "print('ok')")
        self.assert_ends_with("20001 passed, 0 failed")
        self.assert_ends_with("20001 passed, 0 failed", "--serial")

    def test_a_suite_that_crashes_times_out_or_is_missing_counts_as_failed(self):
        self.add_suite("crashes", "import os; os.kill(os.getpid(), 9)")
        self.add_suite("hangs", "import time; time.sleep(60)", timeout=1)
        self.add_command("missing", self.build / "missing")
        self.assert_ends_with("0 passed, 3 failed")

    def test_a_suite_that_fails_after_its_cases_have_passed_counts_as_failed(self):
        self.add_suite("leaks", "print('[  PASSED  ] 3 tests.'); exit(23)")
        self.assert_ends_with("3 passed, 1 failed")

    def test_a_suite_that_runs_no_test_fails(self):
        self.add_suite("base", "print('[  PASSED  ] 0 tests.')")
        self.add_suite("empty", "import unittest; unittest.main()")
        self.add_suite("silent", "import unittest")
        self.assertIn("failed: silent: it ran no test\n", self.assert_ends_with("0 passed, 3 failed"))

    def test_skipped_suites_are_listed_with_their_reasons(self):
        self.add_suite("soak", "import unittest\n@unittest.skip('needs --long')\nclass A(unittest.TestCase):\n"
                               "    def test_a(self): pass\n    def test_b(self): pass\nunittest.main()")
        self.add_suite("chart", "import unittest\nclass A(unittest.TestCase):\n    def test_a(self): pass\n"
                                "def setUpModule(): raise unittest.SkipTest('needs helm')\nunittest.main()")
        self.assertIn("skipped: chart: needs helm\nskipped: soak: needs --long\n3 skipped\n",
                      self.assert_ends_with("0 passed, 0 failed"))

    def test_names_select_suites_by_prefix(self):
        for name in ("cluster.one", "cluster.two", "base"):
            self.add_suite(name, "print('ok')")
        self.assert_ends_with("2 passed, 0 failed", "cluster")
        self.assert_ends_with("2 passed, 0 failed", "cluster.one", "base")
        misspelled = self.run_tests("base", "clutser")
        self.assertEqual(misspelled.returncode, 2)
        self.assertIn("clutser", misspelled.stdout)

    def test_the_groups_overlap(self):
        for name, other in (("base", "cluster.one"), ("cluster.one", "cluster.two"), ("cluster.two", "base")):
            self.add_suite(name, f"import os, time\nprint('ok')\nopen('{name}.began', 'w')\n"
                                 f"while not os.path.exists('{other}.began'): time.sleep(0.02)")
        self.assert_ends_with("3 passed, 0 failed")


if __name__ == "__main__":
    unittest.main()
