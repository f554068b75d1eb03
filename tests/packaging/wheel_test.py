"""Builds the release wheel, and uses it in a fresh Debian system. It needs --long, and root for the system.

Set RINGKV_WHEEL to a file to test that wheel instead of building one.
"""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
import zipfile

from debian_root import AS_NOBODY, CACHE, DebianRoot, output_of
from processes import LONG, ROOT

BUILD_WHEEL = ROOT / "packaging/build-wheel"

# Uses both OpenSSLs and both Protobufs in one process, after importing the modules in the order of its arguments.
NEIGHBOURS = """
import importlib, pathlib, sys, tempfile
for name in sys.argv[1:]:
    importlib.import_module(name)
import ringkv, socket, ssl
from google.protobuf.timestamp_pb2 import Timestamp

with tempfile.TemporaryDirectory() as data:
    with ringkv.open(data, bootstrap=True, replicas=1, tls=True, peer_address="127.0.0.1:0",
                     http_address="127.0.0.1:0") as db:
        db.put("time", Timestamp(seconds=1234).SerializeToString())
        print(Timestamp.FromString(db.get("time").values[0]).seconds)
        host, port = db.http_address.rsplit(":", 1)
        context = ssl.create_default_context(cafile=f"{data}/tls/ca.crt")
        with context.wrap_socket(socket.create_connection((host, int(port))), server_hostname=host) as connection:
            print(connection.version())
loaded = {line.split()[-1] for line in pathlib.Path("/proc/self/maps").read_text().splitlines()}
print(*(sum(f"/{library}" in path for path in loaded) for library in ("libssl", "libprotobuf")))
"""


def setUpModule():
    global WHEEL
    if "RINGKV_WHEEL" in os.environ:
        WHEEL = pathlib.Path(os.environ["RINGKV_WHEEL"])
    elif LONG:
        if not (ROOT / "build/wheel-tools/bin/auditwheel").exists():
            raise unittest.SkipTest("needs micromamba, for packaging/build-wheel --install-tools")
        folder = unittest.enterModuleContext(tempfile.TemporaryDirectory())
        subprocess.run([ROOT / "tools/build", "--preset", "dist", "ringkv_shared"], check=True,
                       env=os.environ | {"KV_STATIC_RUNTIME": "ON"})
        WHEEL = pathlib.Path(output_of([BUILD_WHEEL, ROOT / "build/dist-tree/lib/libringkv.so.0", folder]).strip())


class Arguments(unittest.TestCase):
    def test_a_missing_library_is_named(self):
        done = subprocess.run([BUILD_WHEEL, "/no/such/library", "/no/such/folder"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 2)
        self.assertIn("/no/such/library is not a file", done.stderr)


@unittest.skipUnless(LONG, "needs --long")
class Contents(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        with zipfile.ZipFile(WHEEL) as archive:
            archive.extractall(self.folder)

    def test_the_manual_names_the_glibc_of_the_tag_and_no_library_needs_a_later_one(self):
        promised = int(re.search(r"-py3-none-manylinux_2_(\d+)_", WHEEL.name)[1])
        symbols = output_of(["objdump", "--dynamic-syms", *self.folder.rglob("*.so.*")])
        self.assertLessEqual(max(map(int, re.findall(r"GLIBC_2\.(\d+)", symbols))), promised)
        self.assertEqual(re.findall(r"wheel needs glibc 2\.(\d+)", (ROOT / "docs/install.md").read_text()),
                         [str(promised)])

    def test_a_process_that_has_loaded_gflags_can_use_the_wheel(self):
        script = ("import ctypes; ctypes.CDLL('libgflags.so.2.2', ctypes.RTLD_GLOBAL)\n"
                  "import ringkv; print(ringkv.open(in_memory=True).increment('n'))")
        done = subprocess.run(["python3", "-c", script], cwd=self.folder, env={"PATH": os.environ["PATH"]},
                              capture_output=True, text=True, check=False)
        self.assertEqual((done.stdout, done.stderr), ("1\n", ""))

    def test_the_library_is_stripped(self):
        self.assertNotRegex(output_of(["readelf", "--sections", self.folder / "ringkv/libringkv.so.0"]),
                            r"\.symtab|\.debug_")

    def test_each_bundled_library_has_its_licence(self):
        (licences,) = self.folder.glob("*.dist-info/licenses")
        bundled = {re.match(r"lib([a-z0-9]+)-", path.name)[1] for path in self.folder.glob("ringkv.libs/*")}
        self.assertLessEqual({"rocksdb", "protobuf", "ssl", "crypto"}, bundled)
        self.assertEqual((licences / "LICENSE").read_text(), (ROOT / "LICENSE").read_text())
        self.assertTrue((licences / "third-party/common-licenses/Apache-2.0").is_file())
        versions = (licences / "third-party/VERSIONS.txt").read_text()
        for name in bundled - {"crypto"} | {"boost", "lua", "nlohmann", "xxhash"}:  # libcrypto is in libssl3.
            source = re.search(rf"^(?:lib)?{name}.* (\S+)=", versions, re.MULTILINE)[1]
            self.assertIn("copyright", (licences / f"third-party/{source}.txt").read_text().lower())


@unittest.skipUnless(LONG and os.geteuid() == 0, "needs --long and root")
class FreshSystem(unittest.TestCase):
    def test_the_wheel_works_alone_and_beside_another_openssl_and_protobuf(self):
        CACHE.mkdir(parents=True, exist_ok=True)
        root = DebianRoot(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=CACHE))) / "root")
        root.apt("install", "python3-venv")
        self.assertNotRegex(root.run("dpkg-query", "--show"), r"(?m)^(gcc\s|lib(rocksdb|protobuf|spdlog|snappy))")
        for file in (WHEEL, ROOT / "examples/python/three_peers.py"):
            shutil.copy(file, root.path)
        root.run("python3", "-m", "venv", "--without-pip", "--system-site-packages", "/venv")
        pip = next(root.path.glob("usr/share/python-wheels/pip-*.whl")).relative_to(root.path)
        root.run("/venv/bin/python", f"/{pip}/pip", "install", "--no-index", f"/{WHEEL.name}")

        self.assertEqual(root.run(*AS_NOBODY, "/venv/bin/python", "/three_peers.py", "/tmp/peers"),
                         "read 100 of 100 keys without n1\n")

        root.apt("install", "python3-protobuf")
        modules = ["ringkv", "ssl", "google.protobuf.timestamp_pb2"]
        for order in (modules, modules[::-1]):
            with self.subTest(order=order):
                self.assertEqual(root.run(*AS_NOBODY, "/venv/bin/python", "-c", NEIGHBOURS, *order),
                                 "1234\nTLSv1.3\n2 2\n")


if __name__ == "__main__":
    unittest.main()
