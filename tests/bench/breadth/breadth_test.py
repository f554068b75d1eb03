"""Runs `tools/demo breadth` with small sizes. No test judges a time."""
import contextlib
import dataclasses
import pathlib
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path += [str(ROOT / "tools/lib"), str(ROOT / "tests/cluster")]

from breadth_bench import KVROCKS_PROGRAM, Bench  # noqa: E402
from breadth_demo import Result, table  # noqa: E402
from breadth_rows import KVROCKS, REDIS_CLI, Data, Load, Row, Side, all_rows, sizes_of  # noqa: E402
from breadth_runners import Timing  # noqa: E402
from large_programs import DemoError, Programs, reserve_folder  # noqa: E402
from processes import BIN, WAIT_S, clean_environment, free_ports  # noqa: E402

SMALL = {"keys": 60, "batch": 5, "large_batch": 20, "page": 3, "callers": 2, "large_entries": 20, "large_bytes": 9000}


def demo(*words):
    variables = {"RINGKV_BIN": str(BIN), "RINGKV_DEMO_PORT": str(free_ports(140)[0])}
    return subprocess.run([ROOT / "tools/demo", "breadth", "--no-install", *words], capture_output=True, text=True,
                          check=False, env=clean_environment() | variables)


def cells_of(output):
    """Returns the rows of the table, without its head."""
    lines = [line for line in output.splitlines() if line.startswith("|")]
    return [[cell.strip() for cell in line.strip("|").split("|")] for line in lines[2:]]


def can_run(side):
    return KVROCKS_PROGRAM.exists() or side not in (KVROCKS, REDIS_CLI)


class Breadth(unittest.TestCase):
    def test_every_row_is_measured(self):
        sizes = [f"--size={name}={number}" for name, number in SMALL.items()]
        answer = demo("--seed", "7", "--rounds", "1", "--seconds", "0.01", *sizes)

        self.assertEqual(answer.returncode, 0, answer.stderr[-3000:])
        self.assertIn("--seed 7: keys=60", answer.stdout)
        wanted = [row.name for row in all_rows(sizes_of(7) | SMALL) if can_run(row.peer)]
        self.assertCountEqual([cells[0] for cells in cells_of(answer.stdout)], wanted)

    def test_no_interface_times_a_wrong_value(self):
        """kvbench has keys of its own, and counts its misses."""
        stored = Load("get", "get", Data("small", 10, 100))
        expected = dataclasses.replace(stored, data=Data("small", 10, 200))
        sides = {side: None for row in all_rows(sizes_of(1)) for side in (row.peer, row.side)
                 if row.load.verb == "get" and side.nodes < 3 and "kvbench" not in side.interface and can_run(side)}
        self.assertGreater(len(sides), 12)
        with contextlib.ExitStack() as cleanup:
            bench = Bench(Programs(BIN.resolve(), 5 * WAIT_S), ROOT / "python", free_ports(100)[0],
                          reserve_folder(None, cleanup), cleanup)
            for side in sides:
                bench.runner(side).prepare(stored)
                self.assertGreater(bench.runner(side).measure(stored, 0.01).microseconds, 0)
            # A driver exits at a wrong answer, so those that others depend on come last.
            for side in reversed(sides):
                with self.subTest(side.interface):
                    self.assertRaisesRegex(DemoError, "`get`", bench.runner(side).measure, expected, 0.01)

    def test_the_table_begins_with_the_worst_median_ratio(self):
        def result(title, ours, *, compares_cpu=False):
            row = Row(Load(title, "get", Data("small", 1, 1)), Side("Go", 3), KVROCKS, compares_cpu)
            return Result(row, [Timing(time, 500) for time in ours], [Timing(2, 100)] * 3)

        results = [result("a", [1, 1, 90]), result("b", [18, 20, 22]), result("c", [2, 2, 2], compares_cpu=True)]

        self.assertEqual(cells_of(table(results)), [["Go, 3 nodes: b", "20.0", "500", "Kvrocks", "2.00", "10.0"],
                                                    ["Go, 3 nodes: c", "2.00", "500", "Kvrocks", "100", "5.00"],
                                                    ["Go, 3 nodes: a", "1.00", "500", "Kvrocks", "2.00", "0.500"]])

    def test_a_seed_chooses_the_sizes(self):
        first, again, other = (demo("--list", "--only", "MGET", "--seed", seed).stdout for seed in "112")

        self.assertRegex(first, r"\A(Redis, . nodes?: MGET of \d+, 8 callers\n){2}\Z")
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_a_wrong_argument_is_named(self):
        for words, cause in ((["--only", "("], "no regular expression"), (["--only", "zzz"], "no row matches"),
                             (["--size", "colour=1"], "no size 'colour'"), (["--size", "keys=5"], "can't be larger"),
                             (["--seconds", "0"], "from 0.01"), (["--python-package", "docs"], "no package ringkv")):
            with self.subTest(words):
                answer = demo(*words)
                self.assertEqual(answer.returncode, 2)
                self.assertIn(cause, answer.stderr)


if __name__ == "__main__":
    unittest.main()
