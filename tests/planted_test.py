"""Each planted fault that the simulator's seeds don't find makes the tests fail that base/plant_table.inc names for it.
Their own suites show that these tests pass without the fault.

Run by hand: RINGKV_BIN=build/release/bin tests/planted_test.py
"""
import os
import pathlib
import re
import subprocess
import unittest

SOURCE = pathlib.Path(__file__).parents[1]
BIN = pathlib.Path(os.environ.get("RINGKV_BIN", SOURCE / "build/release/bin"))
PREFIX = os.environ.get("RINGKV_CAUGHT_BY", "")  # chooses the faults whose tests have names that begin with this
TABLE = (SOURCE / "base/plant_table.inc").read_text()
ROW = re.compile(r'^RINGKV_PLANT\(\w+,\s+"([^"]+)",\s+"[^"]+",((?:\s+"[^"]+")+)\)$', re.MULTILINE)
CAUGHT_BY = {plant: tests.replace('"', "").split() for plant, tests in ROW.findall(TABLE)}


def run(room, test, plant):
    return subprocess.run([BIN / f"{room}_planted", "--plant", plant, f"--gtest_filter={test}"], capture_output=True,
                          text=True, check=False, timeout=300, env={**os.environ, "TEST_ONCE": ""})


class Planted(unittest.TestCase):
    def test_each_is_caught(self):
        cases = [(plant, *test.split(":")) for plant, tests in CAUGHT_BY.items() if tests != ["seeds"] for test in tests]
        chosen = [(plant, room, test) for plant, room, test in cases if test.startswith(PREFIX)]
        self.assertTrue(chosen)
        for plant, room, test in chosen:
            with self.subTest(plant=plant, test=test):
                planted = run("simulation" if room == "history" else room, test, plant).stdout
                self.assertIn("[  FAILED  ] 1 test", planted)
                if room == "history":
                    self.assertEqual(planted.count(": Failure"), 1, planted)
                    self.assertIn("ring.violation()", planted)

    def test_none_is_caught_by_nothing(self):
        self.assertEqual(len([plant for plant, tests in CAUGHT_BY.items() if tests]), TABLE.count("\nRINGKV_PLANT("))


if __name__ == "__main__":
    unittest.main()
