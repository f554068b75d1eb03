"""The simulator finds each fault of `kvsim --plant list` within 200 seeds.
The suite simulation_seeds runs the first 30 of these seeds without a fault.

Run by hand: RINGKV_BIN=build/release/bin tests/simulation/plants_test.py
"""
import os
import pathlib
import re
import subprocess
import unittest

BIN = pathlib.Path(os.environ.get("RINGKV_BIN", pathlib.Path(__file__).parents[2] / "build/release/bin"))
SEEDS = 200  # within which a plant must be found, from seed 1 on


def kvsim(*words):
    return subprocess.run([BIN / "kvsim", *words], capture_output=True, text=True, check=False, timeout=3000)


def plants():
    return [line.split()[0] for line in kvsim("--plant", "list").stdout.splitlines()]


class Plants(unittest.TestCase):
    def test_each_is_found(self):
        names = plants()
        self.assertGreaterEqual(len(names), 20)
        for name in names:
            with self.subTest(plant=name):
                run = kvsim("--plant", name, "--seeds", str(SEEDS), "--minutes", "5", "--shrink", "0")
                found = re.search(r"seed (\d+) breaks ([^:]+):", run.stderr)
                self.assertIsNotNone(found, run.stderr[-500:])
                self.assertEqual(run.returncode, 1)
                print(f"{name}: seed {found[1]}, {found[2]}", flush=True)

    def test_runs_with_sites_find_faults_of_placement_and_quorums(self):
        for name, invariant in [("ignore-host", "I8"), ("count-far-ack", "I11"), ("far-fallback", "I11")]:
            with self.subTest(plant=name):
                run = kvsim("--sites", "--plant", name, "--seeds", str(SEEDS), "--minutes", "1", "--shrink", "0")
                self.assertIn(f" breaks {invariant}:", run.stderr)

    def test_runs_with_backups_find_a_wrong_moment(self):
        for name in ["no-hold", "ignore-intent", "live-slot"]:
            with self.subTest(plant=name):
                run = kvsim("--backups", "--plant", name, "--seeds", "50", "--minutes", "0.3", "--faults", "delay")
                self.assertIn(" breaks I17:", run.stderr)

    def test_runs_with_restores_find_a_value_that_was_not_replaced(self):
        run = kvsim("--restores", "--plant", "run-counts-any-copy", "--seeds", "50", "--minutes", "1",
                    "--faults", "partition,cut,kill", "--shrink", "0")
        self.assertIn(" breaks I3:", run.stderr)


class Switch(unittest.TestCase):
    def test_runs_with_a_cluster_secret_find_a_key_that_is_shared(self):
        run = kvsim("--tls", "secret", "--plant", "store-ca-key", "--minutes", "1", "--shrink", "0")
        self.assertIn(" breaks secret:", run.stderr)

    def test_a_plant_that_is_unknown_is_refused(self):
        run = kvsim("--plant", "skip-fsink")
        self.assertEqual(run.returncode, 2)
        self.assertIn("did you mean skip-fsync", run.stderr)

    def test_kvnode_and_the_library_cannot_switch_one_on(self):
        words = [word.encode() for word in ("N6ringkv10simulation3sowE", *plants())]
        for name, expected in (("kvnode", []), ("../lib/libringkv.so.0", []), ("../libringkv.a", []), ("kvsim", words)):
            program = (BIN / name).read_bytes()
            self.assertEqual([word for word in words if word in program], expected, name)


if __name__ == "__main__":
    unittest.main()
