"""tools/release in a small checkout, in which stand-ins record the builds and provide tiny programs."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from processes import ROOT, WAIT_S, WRONG_USE

STATIC_PROGRAMS = """mkdir -p build/{0}/static
for name in {1}; do
  cp /bin/{2} build/{0}/static/$name
  printf '%s:\\n' "$(g++ -print-file-name=libz.a)" libringkv.a /tmp/gone.ltrans0.o >build/{0}/static/$name.inputs
done"""
STAND_INS = {
    "tools/install-packages": "",
    "tools/build": STATIC_PROGRAMS.format("dist-tree", "kvnode kvctl kvbench", "false"),
    "tools/lib/profiled_build.sh": "",
    "path/cmake": STATIC_PROGRAMS.format("profiled", "kvnode", "true"),
    "tools/package": "mkdir -p build/packages; echo deb >build/packages/libringkv0.deb",
    "packaging/build-wheel": '[ "$1" = --install-tools ] || echo wheel >"$2/ringkv.whl"',
    "packaging/build-npm": '[ "$1" = --install-tools ] || echo npm >"$1/ringkv.tgz"',
    "packaging/version": 'echo "$VERSION"'}


class Release(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.dist = self.root / "build/dist"
        for name in ("packaging", "tools/monitoring"):
            shutil.copytree(ROOT / name, self.root / name)
        for name in ("LICENSE", "tools/release"):
            shutil.copy(ROOT / name, self.root / name)
        for name, script in STAND_INS.items():
            self.stand_in(name, script)

    def stand_in(self, name, script):
        path = self.root / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(f'#!/bin/sh\necho "${{0##*/}}" "$@" >>calls\n{script}\n')
        path.chmod(0o755)

    def release(self, *words, code=0, **variables):
        """Returns standard error, and keeps the stand-ins' command lines in `calls`."""
        (self.root / "calls").write_text("")
        environment = os.environ | {"PATH": f"{self.root}/path:{os.environ['PATH']}", "VERSION": "1.2.3+git4",
                                    "SOURCE_DATE_EPOCH": "1700000000"} | variables
        done = subprocess.run([self.root / "tools/release", *words], env=environment, capture_output=True, text=True,
                              timeout=5 * WAIT_S)
        self.assertEqual(done.returncode, code, done.stderr)
        self.calls = (self.root / "calls").read_text().splitlines()
        return done.stderr

    def checked_files(self):
        lines = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=self.dist, text=True).splitlines()
        names = [line.removesuffix(": OK") for line in lines]
        self.assertCountEqual([*names, "SHA256SUMS"], os.listdir(self.dist))
        return names

    def test_files_of_one_version_add_up_and_another_version_replaces_them(self):
        self.release("--no-install", "--no-profile", "debs")
        self.assertEqual(self.calls, ["version", "package --no-install --no-profile"])
        self.release("--no-profile", "wheel")
        self.assertNotIn("profiled_build.sh", self.calls)
        self.assertIn("build-wheel --install-tools", self.calls)
        self.assertEqual(self.calls[-2:], ["build --preset dist ringkv_shared",
                                           "build-wheel build/dist-tree/lib/libringkv.so.0 build/releasing/files"])
        self.assertEqual(self.checked_files(), ["libringkv0.deb", "ringkv.whl"])

        self.release("wheel", VERSION="1.2.4")
        self.assertEqual(self.checked_files(), ["ringkv.whl"])

    def test_the_wheel_has_the_profiled_library(self) -> None:
        packing = "build-wheel build/profiled/lib/libringkv.so.0 build/releasing/files"
        self.release("--no-install", "wheel")
        self.assertEqual(self.calls, ["version", "build --preset dist kvctl kvbench", "profiled_build.sh", packing])
        self.release("--no-install", "wheel", "debs")
        self.assertEqual(self.calls, ["version", "package --no-install", packing])

    @unittest.skipUnless(shutil.which("make"), "needs make")
    def test_the_debian_package_has_the_profiled_library(self) -> None:
        for profiled, tree in (("/src/build/profiled", "/src/build/profiled"), ("", "/src/build/dist-tree")):
            commands = subprocess.check_output(
                ["make", "--dry-run", "--file", "packaging/debian/rules", "override_dh_auto_install"], cwd=self.root,
                env=os.environ | {"CHECKOUT": "/src", "PROFILED_TREE": profiled}, text=True)
            self.assertIn(f'DESTDIR=debian/libringkv0 cmake --install "{tree}" ', commands)

    @unittest.skipUnless(shutil.which("make"), "needs make")
    def test_the_debian_package_takes_only_kvsim_from_the_build_with_planted_faults(self) -> None:
        commands = subprocess.check_output(
            ["make", "--dry-run", "--file", "packaging/debian/rules", "override_dh_auto_install"], cwd=self.root,
            env=os.environ | {"CHECKOUT": "/src"}, text=True)
        self.assertRegex(commands, '(?s)--component programs.* "/src/build/simulator/bin/kvsim" debian/ringkv/usr/bin/')
        self.assertEqual(commands.count("build/simulator"), 1)

    def test_the_npm_package_needs_no_other_build(self):
        self.release("npm")
        self.assertEqual(self.calls, ["install-packages release", "build-npm --install-tools", "version",
                                      "build-npm build/releasing/files"])
        self.assertEqual(self.checked_files(), ["ringkv.tgz"])

    def test_a_failure_leaves_the_earlier_files(self):
        self.release("debs")
        self.stand_in("packaging/build-wheel", "exit 7")
        self.release("--no-install", "debs", "wheel", code=7, VERSION="1.2.4")
        self.assertEqual(self.checked_files(), ["libringkv0.deb"])

    def test_wrong_input_is_named(self):
        self.assertIn("unknown option or part rpm", self.release("rpm", code=WRONG_USE))
        self.assertEqual(self.calls, [])
        self.assertIn("--arm64 needs", self.release("--arm64", "debs", code=WRONG_USE))
        self.assertIn("SOURCE_DATE_EPOCH is 'today'", self.release("tarball", code=1, SOURCE_DATE_EPOCH="today"))

    @unittest.skipUnless(shutil.which("dpkg-query"), "needs Debian's packages")
    def test_the_tarball_has_the_profiled_kvnode_and_the_same_bytes_each_time(self):
        self.assertIn("tools/release sources", self.release("tarball"))
        self.assertEqual(self.calls.count("profiled_build.sh"), 1)
        self.assertIn("build --preset dist kvnode_static kvctl_static kvbench_static", self.calls)
        tarball, = self.dist.glob("ringkv-1.2.3-git4-linux-*.tar.gz")
        first = tarball.read_bytes()
        subprocess.run(["tar", "--extract", "--file", tarball], cwd=self.root, check=True)
        self.assertEqual([subprocess.call(self.root / "ringkv-1.2.3-git4/bin" / name) for name in ("kvnode", "kvctl")],
                         [0, 1])
        self.assertIn(" zlib=", (self.root / "ringkv-1.2.3-git4/licenses/VERSIONS.txt").read_text())

        (self.root / "LICENSE").chmod(0o600)
        os.utime(self.root / "LICENSE", (1, 1))
        self.release("tarball", "debs")
        self.assertNotIn("profiled_build.sh", self.calls, "tools/package runs it")
        self.assertEqual(tarball.read_bytes(), first)


if __name__ == "__main__":
    unittest.main()
