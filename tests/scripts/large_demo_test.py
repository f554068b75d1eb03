"""Tests how `tools/demo large` checks its arguments, judges its measurements and prints them. No node runs."""
import json
import os
import pathlib
import subprocess
import sys
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).parents[2]
sys.path.insert(0, str(ROOT / "tools/lib"))

from large_cluster import VALUE_BYTES, lines_of  # noqa: E402
from large_demo import Outcome, measure, table  # noqa: E402
from large_load import SteadyLoad  # noqa: E402
from large_programs import Cost, DemoError, counted  # noqa: E402
from large_rows import Row  # noqa: E402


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
                                (demo("cluster", "--step", "nothing"), "invalid choice: 'nothing'"),
                                (demo("--dir", "README.md"), "can't hold the stores"),
                                (demo(), "lacks kvnode, kvctl, kvbench")):
            self.assertEqual(result.returncode, 2)
            self.assertIn(message, result.stderr)

    def test_help_succeeds(self):
        result = demo("--help")
        self.assertEqual(result.returncode, 0)
        self.assertIn("--dir DIR", result.stdout)


class FakeConnection:
    """Stores puts, and answers with the status that `status_of(method, number of the put)` chooses."""

    def __init__(self, status_of, keeps):
        self.status_of, self.keeps, self.values, self.puts = status_of, keeps, {}, 0

    def request(self, method, target, body):
        self.puts += method == "PUT"
        if method == "PUT" and self.keeps(self.puts):
            self.values[target] = body
        self.status = self.status_of(method, self.puts) if target in self.values or method == "PUT" else 404
        self.body = self.values.get(target, "")

    def getresponse(self):
        return mock.Mock(status=self.status, read=self.body.encode)

    def close(self):
        pass


def verdict_of(*, status_of=lambda method, put: 200, keeps=lambda put: True, large_keys=0):
    """Writes each of ten keys twice, in rounds that take no time."""
    load = SteadyLoad("127.0.0.1:1", large_keys)
    load._connection = FakeConnection(status_of, keeps)
    load._is_ending = mock.Mock(wait=mock.Mock(side_effect=[False] * 20 + [True]))
    load._run()
    return load.verdict()


@mock.patch("large_load.STEADY_KEYS", 10)
class SteadyLoadTest(unittest.TestCase):
    def test_it_holds_if_all_writes_stay(self):
        verdict = verdict_of()
        self.assertTrue(verdict.holds)
        self.assertIn("20 writes acknowledged, 0 requests failed", verdict.text)

    def test_it_finds_a_lost_write_whether_or_not_that_is_overwritten(self):
        for lost in (3, 13):
            verdict = verdict_of(keeps=lambda put: put != lost)
            self.assertFalse(verdict.holds)
            self.assertIn("1 wrong answers, such as steady:2", verdict.text)

    def test_a_write_that_has_failed_may_stay_or_not(self):
        for stays in (True, False):
            verdict = verdict_of(status_of=lambda method, put: 503 if (method, put) == ("PUT", 13) else 200,
                                 keeps=lambda put: put != 13 or stays)
            self.assertTrue(verdict.holds)
            self.assertIn("19 writes acknowledged, 1 requests failed", verdict.text)

    def test_a_write_that_cant_be_read_is_not_proven(self):
        self.assertFalse(verdict_of(status_of=lambda method, put: 503 if method == "GET" else 200).holds)

    def test_it_finds_a_missing_key_of_the_large_bucket(self):
        self.assertIn("user:000000000 is {}", verdict_of(large_keys=1).text)


class LargeBucket(unittest.TestCase):
    def test_the_values_are_json_of_one_size_and_a_tenth_expires(self):
        rows = [json.loads(line) for line in lines_of(range(99_950, 100_050)).splitlines()]
        self.assertEqual({len(row["value"]) for row in rows}, {VALUE_BYTES})
        self.assertEqual([json.loads(row["value"])["id"] for row in rows], list(range(99_950, 100_050)))
        self.assertEqual(sum("ttl" in row for row in rows), 10)


if __name__ == "__main__":
    unittest.main()
