"""Runs every step of `tools/demo large cluster` with few keys. It needs --long."""
import re
import subprocess
import tempfile
import unittest

from processes import BIN, LONG, ROOT, clean_environment, free_ports

STEPS = ["load", "catch-up", "replace", "add", "full-backup", "incremental-backup", "restore", "scrub", "drop"]


@unittest.skipUnless(LONG, "for --long")
class WholeLife(unittest.TestCase):
    def steps_that_hold(self, *words):
        result = subprocess.run([ROOT / "tools/demo", "large", "cluster", "--keys", "20000", "--timeout", "120",
                                 "--base-port", str(free_ports(300)[0]), *words], capture_output=True, text=True,
                                env={**clean_environment(), "RINGKV_BIN": str(BIN)}, check=False)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return re.findall(r"^ok (\S+)", result.stdout, re.MULTILINE)

    def test_all_steps_hold(self):
        self.assertEqual(self.steps_that_hold(), STEPS)

    def test_a_step_runs_by_itself_on_a_kept_cluster(self):
        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual(self.steps_that_hold("--dir", folder, "--step", "scrub"), ["load", "scrub"])
            self.assertEqual(self.steps_that_hold("--dir", folder, "--step", "restore"), ["restore"])


if __name__ == "__main__":
    unittest.main()
