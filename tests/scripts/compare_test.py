"""Tests how `tools/demo compare` reads, orders and prints its measurements."""
import contextlib
import io
import itertools
import json
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "tools/compare"))

from figures import (ComparisonError, Row, dqlite_benchmark_rate, kvbench_rate, table,  # noqa: E402
                     valkey_benchmark_rate)
from main import measure  # noqa: E402

CSV_HEADER = '"test","rps","avg_latency_ms"\n'


class Compare(unittest.TestCase):
    def test_a_write_and_its_wait_count_as_one_operation(self):
        self.assertEqual(valkey_benchmark_rate(CSV_HEADER + '"INCR a","500.00","1.1"\n'), 500)
        self.assertEqual(valkey_benchmark_rate(CSV_HEADER + '"INCR a ; WAIT 1 0","500.00","1.1"\n'), 250)

    def test_a_report_without_a_result_is_refused(self):
        self.assertRaises(ComparisonError, valkey_benchmark_rate, CSV_HEADER)

    def test_a_run_with_a_failure_or_a_miss_is_refused(self):
        clean = {"ops_per_s": 12.5, "errors": 0, "unknown": 0, "misses": 0}
        self.assertEqual(kvbench_rate(json.dumps(clean)), 12.5)
        for name in ("errors", "unknown", "misses"):
            self.assertRaisesRegex(ComparisonError, f"2 {name}", kvbench_rate, json.dumps({**clean, name: 2}))

    def test_dqlite_counts_the_writes_after_the_warm_up_and_only_the_last_may_fail(self):
        starts = "".join(f"{half_seconds * 500_000_000} 0.75\n" for half_seconds in range(10, 16))
        report = f"n 6\nn_err 1\navg [ms] 0.75\nmeasurements [timestamp in ns] [ms]\n{starts}\nerrors\n"
        self.assertEqual(dqlite_benchmark_rate(report + "8000000000 context deadline exceeded\n\n", 1, 2), 2)
        self.assertRaisesRegex(ComparisonError, "1 errors, such as: 6000000000 not leader", dqlite_benchmark_rate,
                               report + "6000000000 not leader\n\n", 1, 2)
        self.assertRaisesRegex(ComparisonError, "made no write", dqlite_benchmark_rate, "", 1, 2)

    def test_the_table_has_medians_and_ranges_and_names_each_request_once(self):
        rows = [Row("put", "A", "synced", float, [99960, 1234, 12345]), Row("put", "B", "buffered", float, [87.2])]
        self.assertEqual(table(rows).splitlines()[2:],
                         ["| put | A | synced | 12,300 | 1,230 to 100,000 |", "|  | B | buffered | 87 | 87 to 87 |"])

    def test_every_second_round_runs_backwards(self):
        turns = itertools.count(1)
        rows = [Row("put", system, "synced", lambda: next(turns)) for system in "AB"]
        with contextlib.redirect_stderr(io.StringIO()):
            measure(rows, 3)
        self.assertEqual([row.rates for row in rows], [[1, 4, 5], [2, 3, 6]])


if __name__ == "__main__":
    unittest.main()
