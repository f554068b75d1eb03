"""Tests tools/reference, and that the pages which it generates are current."""
import os
import pathlib
import re
import subprocess
import tempfile
import tomllib
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BIN = pathlib.Path(os.environ.get("RINGKV_BIN", ROOT / "build/release/bin"))


def run(*command: str | pathlib.Path, programs: pathlib.Path = BIN) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, capture_output=True, encoding="utf-8", timeout=300,
                          env={"PATH": os.environ["PATH"], "RINGKV_BIN": str(programs)})


class Reference(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_pages_are_current(self) -> None:
        checked = run(ROOT / "tools/reference", "--check")
        self.assertEqual(checked.returncode, 0, checked.stderr)

    def test_a_page_that_differs_is_reported_and_left_alone(self) -> None:
        page = self.folder / "kvctl.md"
        page.write_text("stale\n")
        checked = run(ROOT / "tools/reference", "--check", "--docs", self.folder)
        self.assertEqual(checked.returncode, 1)
        self.assertIn("kvctl.md is out of date", checked.stderr)
        self.assertEqual(page.read_text(), "stale\n")

    def test_a_help_without_entries_is_an_error(self) -> None:
        program = self.folder / "kvnode"
        program.write_text("#!/bin/sh\necho 'Usage: kvnode'; echo 'Example: kvnode'\n")
        program.chmod(0o755)
        done = run(ROOT / "tools/reference", "--docs", self.folder, programs=self.folder)
        self.assertEqual(done.returncode, 2)
        self.assertIn("no groups of entries", done.stderr)
        self.assertEqual(list(self.folder.glob("*.md")), [])

    def test_kvnode_accepts_the_example_file_and_each_of_its_settings_has_a_row(self) -> None:
        page = (ROOT / "docs/configuration.md").read_text(encoding="utf-8")
        file = self.folder / "node.toml"
        file.write_text(page.split("```toml\n")[1].split("```")[0])
        printed = run(BIN / "kvnode", "--config", file, "--print-config")
        self.assertEqual(printed.returncode, 0, printed.stderr)
        for name in [*tomllib.loads(printed.stdout), *re.findall(r"^# (\S+): not given", printed.stdout, re.MULTILINE)]:
            self.assertRegex(page, rf"\| `--{name}[ `].* \| `RINGKV_{name.upper().replace('-', '_')}` \|")


if __name__ == "__main__":
    unittest.main()
