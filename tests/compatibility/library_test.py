"""Today's libringkv.so.0 takes the place of that of release 0.8.0, under programs that are not rebuilt.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/compatibility/library_test.py
"""
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from old_release import NEW, V0_8, library_of, old_python_environment
from processes import DONE, LONG, ROOT, WAIT_S

SYMBOL_VERSION = "RINGKV_CXX_0.8"  # of the release

# It declares the function itself, because today's headers are not those of the release.
CXX_PROGRAM = """
#include <cstdio>
namespace ringkv { const char* version(); }
int main() { std::puts(ringkv::version()); }
"""
PYTHON_PROGRAM = """
import ringkv

with ringkv.open("data", partitions=16, bootstrap=True, replicas=1) as db, ringkv.open(in_memory=True) as copy:
    db.put("key", b"value")
    db.create_backup("backups")
    print(copy.restore_backup("backups").written, copy.get("key").values)
"""


def c_functions_of(version: str) -> set[str]:
    """Each name ends with its symbol version."""
    symbols = subprocess.run(["nm", "--dynamic", "--defined-only", "--just-symbols", library_of(version)],
                             capture_output=True, text=True, check=True).stdout.split()
    return {symbol for symbol in symbols if symbol.startswith("ringkv_")}


@unittest.skipUnless(LONG, "for --long")
class PreviousLibrary(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))

    def run_program(self, *command: str, environment: dict[str, str]) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=WAIT_S)

    def test_every_c_function_is_still_there(self) -> None:
        released = c_functions_of(V0_8)
        self.assertIn("ringkv_open@@RINGKV_C", released)
        self.assertEqual(released - c_functions_of(NEW), set())

    def test_the_old_python_module_makes_and_restores_a_backup(self) -> None:
        with old_python_environment(V0_8) as environment:
            answer = self.run_program(sys.executable, "-c", PYTHON_PROGRAM,
                                      environment={**environment, "RINGKV_LIBRARY": str(library_of(NEW))})
        self.assertEqual((answer.returncode, answer.stdout), (DONE, "1 [b'value']\n"), answer.stderr)

    def test_an_old_cpp_program_runs_unless_the_symbol_version_has_changed(self) -> None:
        """cmake/exported_symbols.map gets a new symbol version when the layout of a public struct changes."""
        (self.folder / "program.cc").write_text(CXX_PROGRAM)
        subprocess.run(["g++", "-o", "program", "program.cc", library_of(V0_8)], cwd=self.folder, check=True)

        old, new = (self.run_program("./program",
                                     environment={**os.environ, "LD_LIBRARY_PATH": str(library_of(version).parent)})
                    for version in (V0_8, NEW))

        self.assertEqual((old.returncode, old.stdout), (DONE, "0.8.0\n"), old.stderr)
        if SYMBOL_VERSION in (ROOT / "cmake/exported_symbols.map").read_text():
            self.assertEqual(new.returncode, DONE, new.stderr)
            self.assertNotEqual(new.stdout, old.stdout)
        else:
            self.assertNotEqual(new.returncode, DONE)
            self.assertIn(f"version `{SYMBOL_VERSION}' not found", new.stderr)


if __name__ == "__main__":
    unittest.main()
