"""Tests how `tools/demo large` checks its arguments, judges its measurements and prints them. No node runs."""
import os
import pathlib
import subprocess
import sys
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).parents[2]
sys.path.insert(0, str(ROOT / "tools/lib"))

from large_demo import Outcome, measure, table  # noqa: E402
from large_rows import Row, counted  # noqa: E402
from large_store import Cost, DemoError  # noqa: E402


def outcome_of(*, keys=1000, bytes_read=0, error=None, **settings):
    def run(store):
        store.cost = Cost(0.5, bytes_read, 2)
        if error:
            raise error
        return counted(keys, 1000, "keys")

    return measure(Row("list", run, **settings), mock.Mock())


def demo(*arguments, **environment):
    return subprocess.run([ROOT / "tools/demo", "large", *arguments], capture_output=True, text=True, check=False,
                          env={**os.environ, "RINGKV_BIN": str(ROOT / "docs"), **environment})


class LargeDemo(unittest.TestCase):
    def test_a_claim_needs_the_right_count_and_few_bytes(self):
        self.assertTrue(outcome_of(bytes_read=20_000_000).holds)
        self.assertFalse(outcome_of(bytes_read=20_000_001).holds)
        self.assertTrue(outcome_of(bytes_read=20_000_001, bytes_read_max=None).holds)
        self.assertFalse(outcome_of(keys=999).holds)
        self.assertFalse(outcome_of(keys=None).holds)

    def test_an_operation_that_fails_is_a_failed_claim(self):
        for error in (DemoError("timed out"), TimeoutError("timed out")):
            outcome = outcome_of(error=error)
            self.assertEqual((outcome.holds, outcome.text), (False, "timed out"))

    def test_the_table_marks_costs_that_are_partial_or_unknown(self):
        outcomes = {1: [outcome_of(bytes_read=1_500_000)], 10: [outcome_of(error=DemoError())],
                    100: [Outcome(False, "")]}
        last_line = table([Row("list", mock.Mock())], outcomes).splitlines()[-1]
        self.assertEqual([cell.strip() for cell in last_line.strip("|").split("|")],
                         ["list", "0.500", "1.5", "2.00", "> 0.500", "> 0.0", "> 2.00", "-", "-", "-"])

    def test_bad_arguments_are_named(self):
        for result, message in ((demo("--keys", "5"), "'5' is not a whole number"),
                                (demo(RINGKV_DEMO_KEYS="many"), "'many' is not a whole number"),
                                (demo("--only", "nothing"), "no operation has 'nothing'"),
                                (demo("--dir", "README.md"), "can't hold the stores"),
                                (demo(), "lacks kvnode, kvctl, kvbench")):
            self.assertEqual(result.returncode, 2)
            self.assertIn(message, result.stderr)

    def test_help_succeeds(self):
        result = demo("--help")
        self.assertEqual(result.returncode, 0)
        self.assertIn("--dir DIR", result.stdout)


if __name__ == "__main__":
    unittest.main()
