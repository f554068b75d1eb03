"""Makes the tarball and the image, and uses them where nothing else is installed. It needs --long.

Set RINGKV_DIST to a folder to test the files in it instead of making them.
"""
import json
import os
import pathlib
import platform
import re
import shutil
import signal
import ssl
import subprocess
import tarfile
import tempfile
import unittest

from debian_root import output_of
from private_network import NAME_SERVER, PrivateNetwork
from processes import DONE, FORBIDDEN, LONG, ROOT, WAIT_S, WRONG_USE, wait_until

DIST = pathlib.Path(os.environ.get("RINGKV_DIST", ROOT / "build/dist")).resolve()
TARBALL = f"*-linux-{platform.machine()}.tar.gz"
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
HOSTS = {f"n{number}.kv.test": f"10.56.0.{number}" for number in (1, 2, 3)}
PROGRAMS = ("kvbench", "kvctl", "kvnode")
# It ends any process that loads it.
FATAL_MODULE = "__attribute__((constructor)) static void end(void) { __builtin_trap(); }"
OPENSSL_WITH_FIPS = """config_diagnostics = 1
openssl_conf = init
[init]
providers = providers
alg_section = algorithms
[providers]
fips = fips
[fips]
module = /usr/lib/libnss_fatal.so.2
activate = 1
[algorithms]
default_properties = fips=yes
"""


def setUpModule():
    if not LONG:
        raise unittest.SkipTest("needs --long")
    if "RINGKV_DIST" not in os.environ:
        output_of([ROOT / "tools/release", "--no-install", "--no-profile", "tarball", "image"])


def dist_file(pattern):
    file, = DIST.glob(pattern)
    return file


def run(command):
    return subprocess.run(command, env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=2 * WAIT_S)


class ReleaseCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start(self, command):
        process = subprocess.Popen(command, env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def succeed(self, command):
        done = run(command)
        self.assertEqual(done.returncode, DONE, done.stderr)
        return done.stdout


class TarballCase(ReleaseCase):
    def setUp(self):
        super().setUp()
        output_of(["tar", "--extract", "--strip-components=1", "--file", dist_file(TARBALL)], cwd=self.folder)


class TarballFiles(TarballCase):
    def test_the_programs_are_static_stripped_and_position_independent(self):
        self.assertEqual(tuple(sorted(os.listdir(self.folder / "bin"))), PROGRAMS)
        for name in PROGRAMS:
            headers = output_of(["readelf", "--wide", "--headers", "--dynamic", self.folder / "bin" / name])
            self.assertNotRegex(headers, r"INTERP|NEEDED|\.symtab|\.debug_")
            self.assertRegex(headers, r"Type: +DYN")
            self.assertRegex(headers, r"GNU_STACK .* RW ")

    def test_every_library_has_its_licence_and_the_texts_that_it_refers_to(self):
        licenses = self.folder / "licenses"
        versions = (licenses / "VERSIONS.txt").read_text()
        for source in ("glibc", "libcsv", "openssl", "rocksdb", "protobuf", "jemalloc", "snappy", "lz4", "libzstd",
                       "bzip2", "zlib", "gflags", "spdlog", "fmtlib", "cli11", "xxhash", "lua5.1", "icu"):
            self.assertIn(f" {source}=", versions)
            self.assertIn("copyright", (licenses / f"{source}.txt").read_text().lower())
        self.assertIn("Version 2.1, February 1999", (licenses / "common-licenses/LGPL-2.1").read_text())
        self.assertIn("Version 2.0, January 2004", (licenses / "common-licenses/Apache-2.0").read_text())
        self.assertEqual((self.folder / "LICENSE").read_text(), (ROOT / "LICENSE").read_text())

    def test_the_units_start_the_program_where_the_readme_installs_it(self):
        self.assertIn("install bin/* /usr/local/bin/", (self.folder / "README.md").read_text())
        for unit in ("kvnode.service", "kvnode@.service"):
            self.assertIn("\nExecStart=/usr/local/bin/kvnode ", (self.folder / "systemd" / unit).read_text())
        self.assertIn("=/usr/local/bin/kvctl ", (self.folder / "systemd/ringkv-backup.service").read_text())
        self.assertLessEqual({"ringkv-backup.timer", "backup.env"}, set(os.listdir(self.folder / "systemd")))

    def test_the_chart_is_complete(self):
        output_of(["diff", "--recursive", ROOT / "packaging/helm", self.folder / "helm"])

    @unittest.skipUnless(platform.machine() == "x86_64", "needs x86-64")
    def test_a_node_runs_on_the_first_x86_64_processor(self):
        """The emulator refuses SSE3, SSSE3, SSE4, POPCNT, AES-NI, BMI and AVX."""
        emulator = ("qemu-x86_64", "-cpu", "qemu64,-sse3,-cx16,-lahf-lm")
        data = self.folder / "data"
        kvctl = (*emulator, self.folder / "bin/kvctl")
        self.succeed([*kvctl, "secret", "create", "--out", self.folder / "secret"])
        network = self.enterContext(PrivateNetwork({}))
        command = network.command(*emulator, self.folder / "bin/kvnode", "--data", data, "--log", "error",
                                  "--bootstrap", "--replicas", "1",
                                  "--cluster-secret-file", self.folder / "secret/cluster.secret")
        admin = network.command(*kvctl, "--data", data)
        value = "compressible " * 5000

        for words in (["put", "key", value], ["compact"]):
            node = self.start(command)
            wait_until(lambda: run([*admin, "health"]).returncode == DONE, "a healthy node")
            self.succeed([*admin, *words])
            self.assertEqual(self.succeed([*admin, "get", "key"]), value)
            node.terminate()
            self.assertEqual(node.wait(WAIT_S), DONE)
        self.assertTrue(list(data.rglob("*.sst")))


class BareRoot(TarballCase):
    """The root has only the tarball's files: no library, no shell, no /proc and no /dev."""

    def setUp(self):
        super().setUp()
        self.network = self.enterContext(PrivateNetwork(HOSTS))

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def inside(self, program, *words):
        return self.network.command("chroot", self.folder, f"/bin/{program}", *words)

    def as_admin(self, host, *words, program="kvctl"):
        return self.inside(program, "--node", host, "--ca", "/secret/ca.crt", "--token-file", "/secret/admin.token",
                           *words)

    def start_node(self, host):
        name = host.partition(".")[0]
        return self.start(self.inside(
            "kvnode", "--name", name, "--data", f"/{name}", "--peer", f"{host}:7400", "--client", f"{host}:7401",
            "--cluster-secret-file", "/secret/cluster.secret", "--bootstrap-expect", "3",
            "--join", ",".join(self.hosts), "--log", "error"))

    def check_founding_and_a_wiped_volume(self, hosts):
        self.hosts = first, second, third = hosts
        self.succeed(self.inside("kvctl", "secret", "create", "--out", "/secret"))
        nodes = [self.start_node(host) for host in hosts]
        for host in hosts:
            wait_until(lambda: run(self.as_admin(host, "health")).returncode == DONE, f"{host} to be healthy")
        self.succeed(self.as_admin(first, "wait", "joined", "--members", "3"))
        self.succeed(self.as_admin(second, "put", "greeting", "hello", "--w", "3"))
        self.assertEqual(run(self.inside("kvctl", "--node", first, "get", "greeting")).returncode, FORBIDDEN)

        nodes[0].kill()
        nodes[0].wait()
        shutil.rmtree(self.folder / "n1")
        self.assertEqual(self.succeed(self.as_admin(third, "get", "greeting")), "hello")
        nodes[0] = self.start_node(first)

        wait_until(lambda: "hello" in run(self.as_admin(first, "local-get", "n1", "greeting")).stdout,
                   "the wiped node to have its copy again", 2 * WAIT_S)
        self.succeed(self.as_admin(first, "wait", "converged"))
        load = json.loads(self.succeed(self.as_admin(first, "--json", "--workload", "put", "--rate", "50", "--duration",
                                                     "1", "--keys", "100", "--connections", "2", program="kvbench")))
        self.assertEqual(load["errors"], 0)
        for node in nodes:
            node.terminate()
        self.assertEqual([node.wait(WAIT_S) for node in nodes], [DONE] * 3)

    def test_three_nodes_named_in_etc_hosts_found_a_tls_cluster_and_survive_a_wiped_volume(self):
        hosts = {name.replace(".kv.", ".not-in-dns."): address for name, address in HOSTS.items()}
        self.write("etc/hosts", "".join(f"{address} {name}\n" for name, address in hosts.items()))
        self.check_founding_and_a_wiped_volume(list(hosts))

    def test_they_do_so_with_names_from_dns_and_load_none_of_the_machines_modules(self):
        self.write("etc/resolv.conf", f"nameserver {NAME_SERVER}\n")
        self.write("etc/nsswitch.conf", "".join(f"{name}: fatal\n" for name in ("hosts", "passwd", "services")))
        self.write("usr/lib/ssl/openssl.cnf", OPENSSL_WITH_FIPS)
        subprocess.run(["gcc", "-xc", "-shared", "-nostdlib", "-o", self.folder / "usr/lib/libnss_fatal.so.2", "-"],
                       input=FATAL_MODULE, text=True, check=True)
        self.check_founding_and_a_wiped_volume(list(HOSTS))

        unknown = run(self.inside("kvnode", "--data", "/n4", "--bootstrap", "--peer", "n4.kv.test:7400"))
        self.assertEqual(unknown.returncode, WRONG_USE)
        self.assertIn("'n4.kv.test' can't be looked up", unknown.stderr)

    def test_kvctl_loads_other_encodings_and_runs_a_command_under_a_lock(self):
        self.start(self.inside("kvnode", "--data", "/data", "--name", "n1", "--bootstrap", "--replicas", "1",
                               "--log", "error"))
        wait_until(lambda: run(self.inside("kvctl", "health")).returncode == DONE, "a healthy node")
        for encoding in ("utf-16", "windows-1252", "gb18030"):
            (self.folder / "sheet.csv").write_text(f"key,value\n{encoding},5 €\n", encoding=encoding)
            self.succeed(self.inside("kvctl", "load", "/sheet.csv", "--encoding", encoding))
            self.assertEqual(self.succeed(self.inside("kvctl", "get", encoding)), "5 €")

        self.succeed(self.inside("kvctl", "bucket", "create", "locks", "--conflict", "consistent"))
        self.assertEqual(self.succeed(self.inside("kvctl", "--bucket", "locks", "lock", "job", "--",
                                                  "/bin/kvctl", "get", "utf-16")), "5 €")


class Image(ReleaseCase):
    def setUp(self):
        super().setUp()
        architecture = output_of(["dpkg", "--print-architecture"]).strip()
        self.archive = dist_file(f"*-image-{architecture}.tar")

    def configuration(self, image):
        return json.loads(output_of(["skopeo", "inspect", "--config", "--raw", image]))

    def test_skopeo_reads_the_same_image_in_both_formats(self):
        """A copy verifies the digest of every blob."""
        version = re.match(r"ringkv-([\d.]+)", self.archive.name)[1]
        images = [f"{kind}:{self.archive}:{name}{tag}" for tag in (version, "latest")
                  for kind, name in (("oci-archive", ""), ("docker-archive", "ringkv:"))]
        for number, image in enumerate(images):
            output_of(["skopeo", "--insecure-policy", "copy", image, f"dir:{self.folder}/{number}"])
            self.assertEqual(self.configuration(f"dir:{self.folder}/{number}"), self.configuration(images[0]))

    def test_it_is_small(self):
        self.assertLess(self.archive.stat().st_size, 40_000_000)

    def test_its_user_owns_only_the_volume(self):
        with tarfile.open(self.archive) as archive:
            layer, = json.load(archive.extractfile("manifest.json"))[0]["Layers"]
            with tarfile.open(fileobj=archive.extractfile(layer)) as files:
                entries = files.getmembers()
        self.assertEqual([(entry.name, entry.uid, entry.gid) for entry in entries if entry.uid or entry.gid],
                         [("var/lib/ringkv", 7400, 7400)])
        self.assertEqual([entry.name for entry in entries if entry.mode & 0o6022 and not entry.issym()], ["tmp"])
        for source in ("busybox", "restic", "golang-github-minio-minio-go-v7", "ca-certificates"):
            self.assertIn(f"usr/share/doc/ringkv/licenses/{source}.txt", [entry.name for entry in entries])

    def test_a_node_its_health_check_and_restic_run_in_it_without_root(self):
        for name in ("layout", "volume"):
            (self.folder / name).mkdir()
        output_of(["tar", "--extract", "--file", self.archive], cwd=self.folder / "layout")
        output_of(["umoci", "unpack", "--rootless", "--image", "layout:latest", "bundle"], cwd=self.folder)
        root = self.folder / "bundle/rootfs"
        # A container engine provides these.
        (root / "etc/resolv.conf").write_text(f"nameserver {NAME_SERVER}\n")
        for name in ("proc", "dev"):
            (root / name).mkdir()
        settings = self.configuration(f"oci-archive:{self.archive}:latest")["config"]
        user, group = settings["User"].split(":")
        volume, = settings["Volumes"]
        network = self.enterContext(PrivateNetwork(HOSTS))

        def container(*words):
            variables = [word for variable in settings["Env"] for word in ("--setenv", *variable.split("=", 1))]
            return network.command(
                "bwrap", "--unshare-user", "--uid", user, "--gid", group, "--cap-drop", "ALL", "--unshare-pid",
                "--as-pid-1", "--die-with-parent", "--unshare-uts", "--hostname", "n1.kv.test", "--ro-bind", root, "/",
                "--proc", "/proc", "--dev", "/dev", "--bind", self.folder / "volume", volume,
                "--chdir", settings["WorkingDir"], "--clearenv", *variables, *words)

        def is_healthy():
            return run(container(*settings["Healthcheck"]["Test"][1:])).returncode == DONE

        def start_node():
            engine = self.start(container(*settings["Entrypoint"], "--bootstrap", "--replicas", "1",
                                          "--insecure-network", "--log", "error"))
            wait_until(is_healthy, "the health check to pass")
            return engine

        self.assertRegex(self.succeed(container(*settings["Entrypoint"], "id")), r"^uid=7400\(ringkv\) gid=7400")
        self.assertFalse(is_healthy())
        engine = start_node()
        self.succeed(container("kvctl", "--node", "n1.kv.test", "put", "greeting", "hello"))

        # An engine stops a container by a signal to its first process.
        os.kill(int(output_of(["pgrep", "--parent", str(engine.pid)])), signal.SIGTERM)
        self.assertEqual(engine.wait(WAIT_S), DONE)
        start_node()
        self.assertEqual(self.succeed(container("kvctl", "get", "greeting")), "hello")

        self.succeed(container("env", "RESTIC_PASSWORD=secret", "restic", "init", "--repo", f"{volume}/repository"))
        trusted = ssl.create_default_context(cafile=root / "etc/ssl/certs/ca-certificates.crt")
        self.assertIn("Amazon Root CA 1", str(trusted.get_ca_certs()))


if __name__ == "__main__":
    unittest.main()
