"""Builds ringkv with the current GCC, RocksDB, Protobuf and Boost of conda-forge, and tests that build.

The environment and the build stay in build/current-libraries. Delete that folder to get newer libraries.
"""
import shutil
import signal
import unittest

from processes import BIN, DONE, LONG, ROOT, Node, dump, load, run
from projects import output_of

FOLDER = ROOT.resolve() / "build/current-libraries"
ENVIRONMENT, BUILD = FOLDER / "environment", FOLDER / "build"
# This jemalloc lacks aligned_alloc, so the build must leave it out.
PACKAGES = ("gxx=16", "cmake>=4.4", "ninja", "rocksdb>=11", "libprotobuf>=6", "libboost-devel", "spdlog",
            "nlohmann_json", "openssl", "xxhash", "cli11", "tomlplusplus", "jemalloc", "zlib", "zstd", "lua=5.1", "icu",
            "gtest", "benchmark")


def in_environment(*command):
    return output_of("micromamba", "run", "--prefix", ENVIRONMENT, *command)


@unittest.skipUnless(LONG, "for --long")
@unittest.skipUnless(shutil.which("micromamba"), "needs micromamba on the PATH")
class CurrentLibraries(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if not all((ENVIRONMENT / "bin" / program).exists() for program in ("g++", "lua")):
            output_of("micromamba", "create", "--yes", "--prefix", ENVIRONMENT, "--override-channels", "--channel",
                      "conda-forge", *PACKAGES)
        in_environment("cmake", "-S", ROOT, "-B", BUILD, "--preset", "dist",
                       "-DCMAKE_CXX_COMPILER=g++", f"-DCMAKE_PREFIX_PATH={ENVIRONMENT}",
                       "-DRINGKV_STATIC_DEPENDENCIES=OFF")
        in_environment("cmake", "--build", BUILD, "--target", "ringkv_shared", "kvnode", "kvctl", "storage_test",
                       "wire_test", "--", "-k", "0")

    def test_the_build_uses_those_libraries(self):
        libraries = output_of("ldd", BUILD / "bin/kvnode")
        for name in ("librocksdb.so", "libprotobuf.so", "libabsl_", "liblua.so"):
            self.assertIn(f"{ENVIRONMENT}/lib/{name}", libraries)

    def test_kvctl_works_without_libcsv(self):
        check = (BUILD / "bin/kvctl", "load", "-", "--dry-run")
        self.assertEqual(run(*check, stdin=b'{"key": "a", "value": 1}').stdout, b'{"key":"a","value":"1"}\n')
        self.assertIn(b"built without libcsv", run(*check, stdin=b"key,value\na,1\n").stderr)

    def test_the_storage_tests_pass(self):
        self.assertIn("[  PASSED  ]", output_of(BUILD / "bin/storage_test", "--gtest_brief=1"))

    def test_the_protocol_tests_pass(self):
        self.assertIn("[  PASSED  ]", output_of(BUILD / "bin/wire_test", "--gtest_brief=1"))

    def test_a_data_directory_moves_between_the_builds(self):
        """Each build leaves table files of its own, and records that are only in the log."""
        expected = {}
        with Node() as node:
            for turn, folder in enumerate((BUILD / "bin", BIN, BUILD / "bin", BIN)):
                node.end(signal.SIGKILL)
                node.program = folder / "kvnode"
                node.start()
                self.assertEqual(dump(node), expected)
                self.assertEqual(list(node.data.rglob("damaged")), [])
                for place in ("table", "log"):
                    pairs = [(f"{place}:{turn}:{i}", f"value {i} " * 10) for i in range(2000)]
                    load(node, pairs)
                    expected.update((key, {value}) for key, value in pairs)
                    if place == "table":
                        self.assertEqual(node.kvctl("compact").returncode, DONE)


if __name__ == "__main__":
    unittest.main()
