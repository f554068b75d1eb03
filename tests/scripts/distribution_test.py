"""On a system where it can't install packages, tools/quickstart says what to install."""
import os
import pathlib
import re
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
    def with_programs(self, programs, *command):
        """Runs the command on a Debian without packages, in which these shell scripts stand in for programs."""
        folder = self.enterContext(tempfile.TemporaryDirectory())
        for name, script in {"dpkg-query": "exit 1", "apt-get": 'echo "$@"', "sudo": 'exec "$@"', **programs}.items():
            pathlib.Path(folder, name).write_text(f"#!/bin/sh\n{script}\n")
            pathlib.Path(folder, name).chmod(0o755)
        return on_system('ID=debian\nVERSION_ID="13"\n', "env", f"PATH={folder}:{os.environ['PATH']}", *command)

    def test_a_system_that_can_not_work_is_refused_at_once(self):
        for programs, cause in (({"uname": "echo Darwin"}, "only on Linux, and this is Darwin"),
                                ({"getconf": "exit 1"}, "GNU C library")):
            for command in (("tools/quickstart", "--no-install"), ("tools/install-packages",)):
                with self.subTest(cause=cause, command=command):
                    answer = self.with_programs(programs, *command)
                    self.assertEqual((answer.returncode, answer.stdout), (1, ""))
                    self.assertIn(cause, answer.stderr)

    def test_old_packages_are_named_before_anything_is_installed(self):
        policy = """case $2 in librocksdb-dev) v=6.11.4-3 ;; libssl-dev) v=1:1.1.1-1 ;; *) v=99 ;; esac
                    echo "  Candidate: $v" """
        answer = self.with_programs({"apt-cache": policy}, "tools/install-packages")
        self.assertEqual(answer.returncode, 1)
        self.assertEqual(re.findall(r"(\S+) is too old on this system. apt offers (\S+),", answer.stderr),
                         [("librocksdb-dev", "6.11.4-3"), ("libssl-dev", "1.1.1-1")])
        self.assertNotRegex(answer.stderr, r"(?m)^install ")

    def test_an_old_or_missing_toolchain_is_named_before_anything_is_installed(self):
        for programs, cause in (({"g++": "echo 12"}, "GCC 16 or later, and `g++` has version 12."),
                                ({"cmake": "echo cmake version 4.3.9"}, "4.4 or later, and `cmake` has version 4.3.9."),
                                ({"node": "exit 127"}, "Node.js 26 or later, and `node` was not found.")):
            with self.subTest(cause):
                answer = self.with_programs(programs, "env", "-u", "CXX", "tools/install-packages", "tests")
                self.assertEqual(answer.returncode, 1)
                self.assertIn(cause, answer.stderr)
                self.assertNotRegex(answer.stderr, r"(?m)^install ")

    def test_the_quickstart_stops_with_advice(self):
        for os_release, advice in (
                ('ID=fedora\nPRETTY_NAME="Fedora 42"\n',
                 r"(?s)on Fedora 42\..*dnf install .*rocksdb-devel.*compat-lua.*gflags-devel snappy-devel"),
                ("ID=manjaro\nID_LIKE=arch\n", r"pacman -S .* rocksdb.* lua51"),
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

    def test_a_new_system_gets_make_for_the_default_generator_of_cmake_and_no_test_library(self):
        answer = self.with_programs({}, "tools/install-packages")
        self.assertRegex(answer.stderr, r"(?m)^install .* make ")
        self.assertNotRegex(answer.stderr, "gtest|benchmark")

    def test_the_plain_tests_add_only_a_few_packages(self):
        def installed_for(*group):
            answer = self.with_programs({}, "tools/install-packages", *group)
            self.assertEqual(answer.returncode, 0, answer.stderr)
            return set(re.search(r"(?m)^install (.*)", answer.stderr)[1].split())

        self.assertEqual(installed_for("plain-tests") - installed_for(),
                         {"libgtest-dev", "libgmock-dev", "curl", "gnuplot-nox", "jq", "python3", "restic", "xz-utils",
                          "zstd"})


class Configuration(unittest.TestCase):
    def test_the_quickstart_needs_no_test_library_and_no_cmake_package_of_rocksdb(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("GTest", "benchmark", "RocksDB")]
        answer = subprocess.run(["cmake", "--preset", "release", "-B", folder, *hidden], cwd=ROOT, capture_output=True,
                                env={**os.environ, "KV_WERROR": ""}, text=True, timeout=300)
        self.assertEqual(answer.returncode, 0, answer.stderr)
        self.assertIn("GoogleTest was not found", answer.stdout)
        rules = (folder / "build.ninja").read_text()
        self.assertIn("librocksdb.so", rules)
        self.assertNotIn("-Werror", rules)


if __name__ == "__main__":
    unittest.main()
