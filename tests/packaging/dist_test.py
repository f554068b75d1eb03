"""The preset dist, from which all that people deploy is built, is optimised throughout and has no planted faults.

The preset simulator adds those faults, for the packaged kvsim.
"""
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from processes import BIN, DONE, LONG, ROOT, WRONG_USE, run

TREE = ROOT / "build/dist-tree"


class Options(unittest.TestCase):
    def configure(self, preset):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.check_output(["cmake", "--preset", preset, "-B", folder, "-DRINGKV_BUILD_TESTS=OFF"], cwd=ROOT)
        return pathlib.Path(folder)

    def options_of(self, preset):
        units = json.loads((self.configure(preset) / "compile_commands.json").read_text())
        return {tuple(re.findall(r" (-[Og]\S*|-DRINGKV_PLANTS)", unit["command"])) for unit in units}

    def test_each_unit_has_o2_and_debug_information_and_no_planted_faults(self):
        for preset in ("dist", "profiled"):
            with self.subTest(preset):
                self.assertEqual(self.options_of(preset), {("-O2", "-g1")})

    def test_the_simulator_is_as_optimised_and_has_planted_faults(self):
        self.assertEqual(self.options_of("simulator"), {("-DRINGKV_PLANTS", "-O2", "-g1")})

    def test_installing_a_slower_build_names_the_fast_one(self):
        for preset, is_slower in (("release", True), ("dist", False)):
            with self.subTest(preset):
                folder = self.configure(preset)
                # This component has only the licence, so it needs no build.
                answer = subprocess.run(["cmake", "--install", folder, "--prefix", folder / "prefix", "--component",
                                         "Unspecified"], capture_output=True, check=True)
                self.assertEqual(answer.stderr.count(b"tools/build --preset dist"), int(is_slower))


@unittest.skipUnless(LONG, "for --long")
class Programs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        subprocess.run([ROOT / "tools/build", "--preset", "dist", "kvnode", "kvctl", "kvsim", "ringkv_shared",
                        "request_trace"], check=True)

    def test_they_have_debug_information_and_no_planted_faults(self):
        for name in ("bin/kvnode", "bin/kvctl", "bin/kvsim", "lib/libringkv.so.0", "libringkv.a"):
            with self.subTest(name):
                self.assertIn(b".debug_line", subprocess.check_output(["readelf", "--sections", "--wide", TREE / name]))
                self.assertEqual([b"sown_plant" in (tree / name).read_bytes() for tree in (TREE, BIN.parent)],
                                 [False, True])

    def test_kvsim_says_that_it_cannot_plant_a_fault(self):
        answer = run(TREE / "bin/kvsim", "--plant", "skip-fsync")
        self.assertEqual(answer.returncode, WRONG_USE)
        self.assertIn(b"this build has no planted faults", answer.stderr)

    def test_a_seed_has_the_same_trace_as_in_the_tested_build(self):
        dist, tested = (run(folder / "kvsim", "--minutes", "0.5", "--atomic", "--ordered", "--updates")
                        for folder in (TREE / "bin", BIN))
        self.assertEqual((dist.returncode, dist.stdout), (DONE, tested.stdout))

    def test_requests_cost_no_more_than_the_kept_instructions(self):
        check = ROOT / "tests/bench/instructions/check_instructions.py"
        self.assertEqual(subprocess.call([sys.executable, check, TREE / "bin/request_trace"]), DONE)


if __name__ == "__main__":
    unittest.main()
