"""Builds the Debian packages, and uses them in a fresh Debian system. It needs --long, and root for the system.

Set RINGKV_PACKAGES to a folder to test the packages in it instead of building them.
"""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from debian_root import AS_NOBODY, CACHE, ENVIRONMENT, DebianRoot, output_of
from processes import LONG, ROOT, WAIT_S, free_ports, wait_until

PACKAGES = pathlib.Path(os.environ.get("RINGKV_PACKAGES", ROOT / "build/packages"))
AS_SERVICE_USER = ("setpriv", "--reuid=ringkv", "--regid=ringkv", "--init-groups")


def setUpModule():
    if LONG and "RINGKV_PACKAGES" not in os.environ:
        output_of([ROOT / "tools/package", "--no-install"])


@unittest.skipUnless(LONG, "needs --long")
class Files(unittest.TestCase):
    def test_there_are_four_packages_without_a_lintian_error(self):
        files = sorted(PACKAGES.glob("*.deb"))
        self.assertEqual([file.name.split("_")[0] for file in files],
                         ["libringkv-dev", "libringkv0", "python3-ringkv", "ringkv"])
        output_of(["lintian", "--fail-on", "error", *files])

    def test_kvsim_finds_a_planted_fault(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        output_of(["dpkg-deb", "--extract", next(PACKAGES.glob("ringkv_*.deb")), folder])
        found = subprocess.run([folder / "usr/bin/kvsim", "--plant", "skip-fsync", "--seeds", "200", "--minutes", "5",
                                "--shrink", "0"], capture_output=True, text=True)
        self.assertEqual(found.returncode, 1, found.stderr)

    def test_compiled_in_libraries_have_their_licences(self):
        for package in ("ringkv", "libringkv0"):
            contents = output_of(["dpkg-deb", "--contents", next(PACKAGES.glob(f"{package}_*.deb"))])
            for library in ("liblua5.1-0", "libxxhash", "nlohmann-json3"):
                self.assertIn(f"/usr/share/doc/{package}/third-party/{library}", contents)


@unittest.skipUnless(LONG and os.geteuid() == 0, "needs --long and root")
class FreshSystem(unittest.TestCase):
    def setUp(self):
        CACHE.mkdir(parents=True, exist_ok=True)
        self.root = DebianRoot(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=CACHE))) / "root")
        shutil.copytree(PACKAGES, self.root.path / "packages")

    def install(self, *names):
        files = [f"/packages/{next(PACKAGES.glob(f'{name}_*.deb')).name}" for name in names]
        self.root.apt("install", "--reinstall", *files)

    def start_nodes(self, ports):
        """Starts three nodes with the installed configuration file, and waits until they serve."""
        peers, clients = ([f"127.0.0.1:{port}" for port in half] for half in (ports[:3], ports[3:]))
        nodes = []
        for number, (peer, client) in enumerate(zip(peers, clients), start=1):
            nodes.append(subprocess.Popen(self.root.command(
                *AS_SERVICE_USER, "kvnode", "--config", "/etc/ringkv/kvnode.toml", "--name", f"n{number}",
                "--data", f"/var/lib/ringkv/n{number}", "--peer", peer, "--client", client, "--log", "error",
                "--bootstrap-expect", "3", "--join", ",".join(peers), "--bootstrap-wait", "0s"),
                env=ENVIRONMENT, stdout=subprocess.DEVNULL))
            self.addCleanup(nodes[-1].wait)
            self.addCleanup(nodes[-1].kill)
        for client in clients:
            health = self.root.command("kvctl", "health", "--node", client)
            wait_until(lambda: subprocess.run(health, env=ENVIRONMENT, capture_output=True).returncode == 0, client)
        return nodes

    def data_files(self):
        return {path: (path.stat().st_uid, path.read_bytes())
                for path in (self.root.path / "var/lib/ringkv").rglob("*") if path.is_file()}

    def test_three_nodes_serve_and_their_data_outlasts_a_purge(self):
        ports = free_ports(6)
        self.install("ringkv")
        nodes = self.start_nodes(ports)
        self.root.run("kvctl", "--node", f"127.0.0.1:{ports[3]}", "put", "greeting", "hello")
        get = ("kvctl", "--node", f"127.0.0.1:{ports[5]}", "get", "greeting")
        self.assertEqual(self.root.run(*get), "hello")
        for node in nodes:
            node.terminate()
        self.assertEqual([node.wait(WAIT_S) for node in nodes], [0, 0, 0])
        data = self.data_files()
        self.assertIn(self.root.path / "var/lib/ringkv/n1/IDENTITY", data)

        for action, keeps_settings in (("remove", True), ("purge", False)):
            self.root.apt(action, "ringkv")
            self.assertFalse((self.root.path / "usr/bin/kvnode").exists())
            self.assertEqual((self.root.path / "etc/ringkv/kvnode.toml").exists(), keeps_settings)
            self.assertTrue(self.data_files() == data, f"apt-get {action} changed the data")

        self.install("ringkv")
        self.start_nodes(ports)
        self.assertEqual(self.root.run(*get), "hello")

    def test_the_unit_is_valid_and_only_a_removal_touches_the_service(self):
        self.root.apt("install", "systemd", "procps")  # procps now, because its own scripts talk to systemd
        # The package's scripts now believe that systemd runs, and their requests to it go to a log.
        (self.root.path / "run/systemd/system").mkdir(parents=True, exist_ok=True)
        self.root.run("sh", "-ec", """cd /usr/bin; printf '#!/bin/sh\\necho "$@" >>/requests\\n' >deb-systemd-invoke
                                      cp deb-systemd-invoke systemctl""")

        self.install("ringkv")
        self.install("ringkv")  # runs the same scripts as an upgrade

        requests = self.root.path / "requests"
        self.assertEqual(set(requests.read_text().splitlines()), {"--system daemon-reload"})
        self.assertEqual(list(self.root.path.glob("etc/systemd/system/*/kvnode.service")), [])
        for unit in ("kvnode.service", "kvnode@1.service"):
            self.assertEqual(self.root.run("sh", "-c", f"systemd-analyze verify --man=no {unit} 2>&1"), "")
        for path in ("man/man1/kvnode.1.gz", "bash-completion/completions/kvctl", "zsh/vendor-completions/_kvctl",
                     "ringkv/monitoring/alerts.yml", "ringkv/monitoring/grafana.json"):
            self.assertTrue((self.root.path / "usr/share" / path).is_file(), path)
        self.root.apt("remove", "ringkv")
        self.assertLessEqual({"stop kvnode.service", "stop kvnode@*.service"}, set(requests.read_text().splitlines()))

    def test_the_examples_run_against_the_installed_libraries(self):
        shutil.copytree(ROOT / "examples", self.root.path / "examples")
        # A program that uses the package may keep Debian's own compiler and CMake.
        project = self.root.path / "examples/CMakeLists.txt"
        project.write_text(project.read_text().replace("VERSION 4.4", "VERSION 3.25"))
        self.install("libringkv0", "python3-ringkv")
        self.root.run(*AS_NOBODY, "python3", "/examples/python/three_peers.py", "/tmp/python")

        self.install("libringkv-dev")
        self.root.apt("install", "g++", "cmake", "make", "pkgconf")
        # With /bin first on the PATH, CMake finds the package through the link from /lib to /usr/lib.
        self.root.run("env", "PATH=/bin:/usr/bin", "cmake", "-S", "/examples", "-B", "/build-through-link")
        self.root.run("sh", "-ec", """cmake -S /examples -B /build; cmake --build /build --parallel 2
                                      cc /examples/c/*.c $(pkg-config --cflags --libs ringkv) -o /c_example""")
        cart = next(path for path in self.root.path.glob("build/**/shopping_cart") if path.is_file())
        self.root.run(*AS_NOBODY, f"/{cart.relative_to(self.root.path)}", "/tmp/cart")
        self.root.run(*AS_NOBODY, "/c_example", "/tmp/c")


if __name__ == "__main__":
    unittest.main()
