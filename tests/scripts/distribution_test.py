"""On a system where it can't install packages, tools/quickstart says what to install."""
import os
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def on_system(os_release, *command):
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(os_release)
        file.flush()
        return subprocess.run(command, cwd=ROOT, env={**os.environ, "RINGKV_OS_RELEASE": file.name},
                              capture_output=True, text=True, timeout=60)


class Distributions(unittest.TestCase):
    def test_the_quickstart_stops_with_advice(self):
        for os_release, advice in (
                ('ID=fedora\nPRETTY_NAME="Fedora 42"\n',
                 r"(?s)on Fedora 42\..*dnf install .*rocksdb-devel.*compat-lua"),
                ("ID=manjaro\nID_LIKE=arch\n", r"pacman -S .* rocksdb.* lua51"),
                ('ID=ubuntu\nVERSION_ID="22.04"\nPRETTY_NAME="Ubuntu 22.04"\n', "Ubuntu 22.04 is too old"),
                ("", r"(?s)on this system\..*RocksDB 7\.8.*Lua 5\.1.*conda-forge")):
            with self.subTest(os_release):
                answer = on_system(os_release, "tools/quickstart")
                self.assertEqual(answer.returncode, 1)
                self.assertRegex(answer.stderr, advice)
                self.assertIn("--no-install", answer.stderr)
                self.assertNotIn("Build kvnode", answer.stdout)

    def test_newer_descendants_of_debian_use_apt(self):
        for os_release in ('ID=debian\nVERSION_ID="13"\n', "ID=debian\n", 'ID=ubuntu\nVERSION_ID="24.04"\n',
                           'ID=linuxmint\nID_LIKE="ubuntu debian"\nVERSION_ID="22"\n'):
            with self.subTest(os_release):
                answer = on_system(os_release, "bash", "-ec",
                                   ". tools/lib/distribution.sh; require_debian_family; is_debian_12 || echo newer")
                self.assertEqual((answer.stdout, answer.stderr), ("newer\n", ""))

    def test_a_new_system_gets_make_for_the_default_generator_of_cmake(self):
        with tempfile.TemporaryDirectory() as folder:
            for name, script in (("dpkg-query", "exit 1"), ("apt-get", 'echo "$@"'), ("sudo", 'exec "$@"')):
                pathlib.Path(folder, name).write_text(f"#!/bin/sh\n{script}\n")
                pathlib.Path(folder, name).chmod(0o755)
            answer = on_system('ID=debian\nVERSION_ID="13"\n', "env", f"PATH={folder}:{os.environ['PATH']}",
                               "tools/install-packages")
        self.assertRegex(answer.stderr, r"(?m)^install .* make ")


if __name__ == "__main__":
    unittest.main()
