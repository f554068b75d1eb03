"""`pip install .` into a fresh virtual environment, without a network. It works on a copy of the checkout."""
import os
import pathlib
import re
import shutil
import subprocess
import unittest

from support import LIBRARY, LONG, ROOT, TestCase, code_blocks

WHEELS = pathlib.Path("/usr/share/python-wheels")
VERSION = re.search(r"project\(ringkv VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
REPORT = """
import importlib.metadata, pathlib, ringkv.aio
installed = importlib.metadata.distribution("ringkv")
print(installed.version, ringkv.__version__, (pathlib.Path(ringkv.__file__).parent / "py.typed").exists())
print(ringkv._library.lib._name)
print(installed.read_text("WHEEL"))
"""


@unittest.skipUnless(any(WHEELS.glob("wheel-*.whl")), "needs Debian's python3-venv and python3-wheel-whl")
class PipInstall(TestCase):
    def output_of(self, *command, **variables):
        environment = {name: value for name, value in os.environ.items()
                       if not name.startswith(("RINGKV_", "PYTHON", "PIP_"))}
        answer = subprocess.run(command, cwd=self.folder, env={**environment, **variables}, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=3000)
        self.assertEqual(answer.returncode, 0, answer.stdout)
        return answer.stdout

    def check_installation(self, **variables):
        checkout = self.folder / "checkout"
        left_out = [".git", "build", "cluster", "ringkv-data"]
        shutil.copytree(ROOT, checkout, ignore=lambda folder, _: left_out if folder == str(ROOT) else [])
        files = set(checkout.rglob("*"))
        self.output_of("/usr/bin/python3", "-m", "venv", "--without-pip", "venv")
        self.output_of("venv/bin/python", next(WHEELS.glob("pip-*.whl")) / "pip", "install", "--no-index",
                       "--no-cache-dir", "--find-links", WHEELS, checkout, **variables)

        build = checkout / "build"
        self.assertEqual({path for path in checkout.rglob("*") if not path.is_relative_to(build)}, files)
        self.assertEqual(os.listdir(build), ["python"])
        shutil.rmtree(checkout)
        report = self.output_of("venv/bin/python", "-c", code_blocks(ROOT / "docs/python.md", "python")[0] + REPORT)
        self.assertIn(f"{VERSION} {VERSION} True\n", report)
        self.assertIn("/site-packages/ringkv/libringkv.so.0\n", report)
        self.assertIn("Root-Is-Purelib: false\nTag: py3-none-linux_", report)

    def test_with_a_ready_made_library(self):
        self.check_installation(RINGKV_LIBRARY=str(LIBRARY))

    @unittest.skipUnless(LONG, "compiles the library; run tools/test --long")
    def test_from_source(self):
        self.check_installation()


if __name__ == "__main__":
    unittest.main()
