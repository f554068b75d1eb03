"""Cross-compiles for arm64, packs the release files, and runs their programs under qemu-user. It needs --long.

The emulator keeps the host's strong memory ordering, so these tests can't find a missing barrier.
Set RINGKV_DIST to test the files of `tools/release --arm64` in that folder, and the unit tests that are already built.
"""
import itertools
import json
import os
import pathlib
import platform
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import unittest

from debian_root import output_of
from processes import BIN, DONE, LONG, ROOT, WAIT_S, Cluster, Node, dump, load, wait_converged, wait_joined

PROGRAMS = ("kvnode", "kvctl", "kvbench")
UNIT_TESTS = ("base_test", "wire_test", "storage_test")
# qemu-user 7.2 keeps about 240 KiB of every thread that has ended, and each opening of RocksDB starts many threads.
# The unit tests therefore run in several processes, and without the repeats of --long.
SHARDS = 40
# This processor has only ARMv8.0.
EMULATOR = ("qemu-aarch64", "-cpu", "cortex-a53")
# Bytes above 127 would show a dependence on the sign of char.
PAIRS = {f"{start}-{number}": f"ÿ€{number}" * number for start in ("a", "é", "鍵") for number in range(1, 60)}
DUMPED = {key: {value} for key, value in PAIRS.items()}


def make_release_files(folder):
    """Leaves build/dist alone, because other suites use it at the same time."""
    targets = [f"{name}_static" for name in PROGRAMS]
    subprocess.run([ROOT / "tools/build", "--preset", "dist", *targets], check=True)
    subprocess.run([ROOT / "tools/build", "--preset", "arm64", *targets, *UNIT_TESTS], check=True)
    native, cross = ([ROOT / "build" / tree / "static" / name for name in PROGRAMS]
                     for tree in ("dist-tree", "arm64"))
    for part in ("tarball", "image"):
        output_of([sys.executable, "-B", "-m", "release", part, "1.2.3", folder, *native, "--arm64", *cross],
                  cwd=ROOT / "packaging")


@unittest.skipUnless(LONG and platform.machine() == "x86_64", "needs --long and x86-64")
class Arm64(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.dist = pathlib.Path(os.environ.get("RINGKV_DIST", cls.folder)).resolve()
        if "RINGKV_DIST" not in os.environ:
            make_release_files(cls.dist)
        tarball, = cls.dist.glob("*-linux-aarch64.tar.gz")
        output_of(["tar", "--extract", "--strip-components=1", "--file", tarball], cwd=cls.folder)

    def emulated(self, name, page_bytes=4096):
        """Returns a script that runs a program of the tarball."""
        script = self.folder / f"{name}-{page_bytes}"
        command = shlex.join([*EMULATOR, "-p", str(page_bytes), str(self.folder / "bin" / name)])
        script.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        script.chmod(0o755)
        return script

    def succeed(self, node, *words):
        answer = node.kvctl("--timeout", "30s", *words)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return answer.stdout.decode()

    def test_the_unit_tests_of_the_codecs_and_the_storage_pass(self):
        environment = {name: value for name, value in os.environ.items() if name != "RINGKV_LONG"}
        for name, shard in itertools.product(UNIT_TESTS, range(SHARDS)):
            with self.subTest(name, shard=shard):
                environment |= {"GTEST_TOTAL_SHARDS": str(SHARDS), "GTEST_SHARD_INDEX": str(shard)}
                done = subprocess.run([*EMULATOR, "-L", ROOT / "build/sysroot-arm64", ROOT / "build/arm64/bin" / name,
                                       "--gtest_brief=1"], capture_output=True, errors="replace", timeout=30 * WAIT_S,
                                      env=environment)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_programs_and_their_allocator_are_built_for_pages_of_64_kib(self):
        for name in PROGRAMS:
            headers = output_of(["readelf", "--wide", "--headers", "--dynamic", self.folder / "bin" / name])
            self.assertNotRegex(headers, r"INTERP|NEEDED|\.symtab")
            self.assertEqual(set(re.findall(r"LOAD .* (\w+)\n", headers)), {"0x10000"})
        for name in ("kvnode", "kvbench"):
            done = subprocess.run([self.emulated(name, 65536), "--version"], capture_output=True, text=True,
                                  env=os.environ | {"MALLOC_CONF": "stats_print:true"}, check=True, timeout=WAIT_S)
            self.assertIn("\nPage size: 65536\n", done.stderr)

    def test_the_c_library_is_debians_own_and_not_the_cross_compilers_old_copy(self):
        versions = (self.folder / "licenses/VERSIONS.txt").read_text()
        self.assertRegex(versions, r"\nlibc6-dev .* glibc=")
        self.assertNotIn("libc6-dev-arm64-cross", versions)

    def test_each_architecture_reads_the_tables_and_the_log_of_the_other(self):
        expected = {}
        with Node() as node:
            for turn, program in enumerate((self.emulated("kvnode", 65536), BIN / "kvnode")):
                for place in ("table", "log"):
                    load(node, [(f"{key}-{place}{turn}", value) for key, value in PAIRS.items()])
                    expected |= {f"{key}-{place}{turn}": values for key, values in DUMPED.items()}
                    if place == "table":
                        self.succeed(node, "compact")
                node.end(signal.SIGKILL)
                node.program = program
                node.start()
                self.assertEqual(dump(node), expected)
                # Unlike a dump, a get uses the Bloom filter.
                self.assertEqual(self.succeed(node, "get", f"鍵-1-table{turn}"), PAIRS["鍵-1"])

    def test_an_arm64_node_joins_two_x86_nodes_over_tls_and_makes_a_quorum_with_one(self):
        with Cluster(2, tls=True) as cluster:
            x86, arm = cluster["n1"], cluster.add(3)
            load(x86, PAIRS.items())
            arm.program = self.emulated("kvnode")
            arm.start("--weight", "1.3")
            cluster.wait_all_up()
            wait_joined(x86)
            wait_converged(arm)
            self.assertEqual(len(cluster.ring_digests()), 1)
            self.assertEqual(arm.json("stats", "n3")["store.keys"], len(PAIRS))
            self.succeed(arm, "bucket", "create", "registers", "--conflict", "consistent")
            self.succeed(arm, "--bucket", "registers", "put", "é", "first")

            self.assertEqual(cluster["n2"].end(), DONE)
            self.assertEqual(dump(arm), DUMPED)
            for writer, reader in ((arm, x86), (x86, arm)):
                self.succeed(writer, "--bucket", "registers", "put", f"é{writer.name}", writer.name)
                self.assertEqual(output_of([self.emulated("kvctl"), "--node", reader.address, "--timeout", "30s",
                                            "--credentials", cluster.credentials, "--bucket", "registers",
                                            "get", f"é{writer.name}"]), writer.name)
            self.assertEqual(arm.end(), DONE)

    def test_the_index_gives_each_architecture_the_image_of_its_own_archive(self):
        index, = self.dist.glob("*-multiarch.oci.tar")
        # A copy verifies the digest of every blob.
        output_of(["skopeo", "--insecure-policy", "copy", "--all", f"oci-archive:{index}:latest",
                   f"oci:{self.folder}/all:latest"])
        for architecture in ("amd64", "arm64"):
            archive, = self.dist.glob(f"*-image-{architecture}.tar")
            chosen, alone = (json.loads(output_of(["skopeo", "--override-arch", architecture, "inspect", "--config",
                                                   "--raw", image]))
                             for image in (f"oci:{self.folder}/all:latest", f"docker-archive:{archive}:ringkv:latest"))
            self.assertEqual(chosen["architecture"], architecture)
            self.assertEqual(chosen, alone)

    def test_the_programs_of_the_image_run(self):
        archive, = self.dist.glob("*-image-arm64.tar")
        output_of(["tar", "--extract", "--one-top-level=layout", "--file", archive], cwd=self.folder)
        output_of(["umoci", "unpack", "--rootless", "--image", "layout:latest", "bundle"], cwd=self.folder)
        root = self.folder / "bundle/rootfs"
        self.assertIn("linux/arm64", output_of([*EMULATOR, "-L", root, root / "usr/local/bin/restic", "version"]))
        self.assertEqual({"busybox", *output_of([*EMULATOR, root / "bin/busybox", "--list"]).split()},
                         set(os.listdir(root / "bin")))
        for name in PROGRAMS:
            output_of([*EMULATOR, root / "usr/local/bin" / name, "--version"])


if __name__ == "__main__":
    unittest.main()
