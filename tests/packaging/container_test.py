"""The container's scripts, run directly with the settings of the Compose files. No container engine is used."""
import http.client
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import tempfile
import tomllib
import unittest

from processes import BIN, FORBIDDEN, ROOT, WAIT_S, WRONG_USE, Node, free_ports, wait_until

sys.path.append(str(ROOT / "tests/redis"))
from connections import Connection  # noqa: E402

CONTAINER = ROOT / "packaging/container"
START = CONTAINER / "start-node"
NODES = ("n1", "n2", "n3")
PATH = {"PATH": f"{BIN}:{CONTAINER}:{os.environ['PATH']}"}
HEALTH_CHECK = json.loads((CONTAINER / "image.json").read_text())["Healthcheck"]["Test"][1:]


def compose_services(file="compose.yaml"):
    # python3-yaml belongs to the system's Python, which need not be the one that runs this test.
    convert = "import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin), sys.stdout)"
    return json.loads(subprocess.check_output(["/usr/bin/python3", "-c", convert],
                                              input=(CONTAINER / file).read_bytes()))["services"]


def environment_of(service, **shell):
    """`shell` has the variables that Compose puts in for ${NAME-DEFAULT}."""
    return {key: re.sub(r"\$\{(\w+)-(.*)\}", lambda found: shell.get(found[1], found[2]), value)
            for key, value in service["environment"].items()}


def start_node(*words, **variables):
    return subprocess.run([START, *words], env=PATH | variables, capture_output=True, text=True, timeout=WAIT_S)


def passes_health_check(process, variables):
    """`process` stands for the container's first process."""
    return start_node(*HEALTH_CHECK, str(process.pid), **variables).returncode == 0


class Settings(unittest.TestCase):
    def settings(self, *flags, **variables):
        done = start_node(*flags, "--print-config", **variables)
        self.assertEqual(done.returncode, 0, done.stderr)
        return tomllib.loads(done.stdout)

    def test_each_service_is_reachable_as_the_others_and_the_host_expect(self):
        for file in ("compose.yaml", "compose.tls.yaml"):
            with self.subTest(file=file):
                self.check_services(compose_services(file))

    def check_services(self, services):
        for name in NODES:
            service = services[name]
            self.assertEqual((service["hostname"], service["environment"]), (name, services["n1"]["environment"]))
            settings = self.settings(HOSTNAME=service["hostname"], **environment_of(service))
            self.assertEqual([settings[key] for key in ("peer", "client", "advertise-peer", "advertise-client")],
                             ["0.0.0.0:7400", "0.0.0.0:7401", f"{name}:7400", f"{name}:7401"])
            self.assertEqual(settings["join"].split(","), [f"{other}:7400" for other in NODES])
            self.assertEqual(service["volumes"][0], f"{name}:{pathlib.Path(settings['data']).parent}")
            self.assertRegex(",".join(service["ports"]),
                             r"^127\.0\.0\.1:\d+:7401,127\.0\.0\.1:\d+:7402,127\.0\.0\.1:\d+:7403$")
            self.assertEqual([settings["resp"], settings["http"]], ["0.0.0.0:7402", "0.0.0.0:7403"])
            self.assertEqual(settings["advertise-resp"], "")  # It follows the advertised client address.

    def test_http_and_the_redis_port_are_off_unless_they_are_given(self):
        settings = self.settings()
        self.assertEqual([settings["http"], settings["resp"]], ["", ""])

    def test_the_advertised_port_follows_the_listening_one(self):
        settings = self.settings("--bootstrap", "--insecure-network", HOSTNAME="box", RINGKV_PEER="[::]:7500",
                                 RINGKV_CLIENT="[::]")
        self.assertEqual([settings["advertise-peer"], settings["advertise-client"]], ["box:7500", "box:7401"])

    def test_a_configuration_file_is_not_overridden(self):
        with tempfile.NamedTemporaryFile("w") as file:
            print('data = "/elsewhere"', file=file, flush=True)
            self.assertEqual(self.settings("--config", file.name)["data"], "/elsewhere")
            self.assertEqual(self.settings(RINGKV_CONFIG=file.name)["data"], "/elsewhere")

    def test_the_operator_must_confirm_that_the_network_is_trusted(self):
        with tempfile.TemporaryDirectory() as folder:
            done = start_node("--bootstrap", RINGKV_DATA=folder, HOSTNAME="127.0.0.1")
        self.assertEqual(done.returncode, WRONG_USE)
        self.assertIn("--insecure-network", done.stderr)

    def test_another_program_is_run_as_it_is(self):
        self.assertRegex(start_node("kvctl", "--version").stdout, "^kvctl ")


class HealthCheck(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = str(self.folder / "the data")
        peer, client = (f"127.0.0.1:{port}" for port in free_ports(2))
        self.variables = {"HOSTNAME": "127.0.0.1", "RINGKV_NAME": "n1", "RINGKV_CLIENT": client, "RINGKV_NODE": client,
                          "RINGKV_LOG": "error"}
        self.with_tls = ("--tls", "--bootstrap", "--replicas", "1", "--peer", peer, "--advertise-peer", peer)

    def configuration(self, text):
        (self.folder / "kvnode.toml").write_text(text)
        return str(self.folder / "kvnode.toml")

    def check(self, *command, **variables):
        variables = self.variables | variables
        with subprocess.Popen(command, env=PATH | variables, stdout=subprocess.DEVNULL) as node:
            try:
                wait_until(lambda: passes_health_check(node, variables), "the health check to pass")
            finally:
                node.terminate()
            os.waitid(os.P_PID, node.pid, os.WEXITED | os.WNOWAIT)  # The process keeps its id.
            self.assertFalse(passes_health_check(node, variables))

    def test_it_needs_no_token_with_tls(self):
        self.check(START, *self.with_tls, RINGKV_DATA=self.data)

    def test_it_finds_the_directory_of_a_flag(self):
        self.check(START, *self.with_tls, "--data", self.data)

    def test_it_finds_the_directory_of_a_configuration_file(self):
        self.check(START, "--config", self.configuration(f'data = "{self.data}"'), *self.with_tls)

    def test_it_finds_the_flags_behind_an_init_process(self):
        self.check("timeout", "--foreground", "600", START, f"--data={self.data}", *self.with_tls)

    def test_it_reaches_a_node_in_memory(self):
        self.check(START, "--config", self.configuration(""), "--dev", "--in-memory")


class ThreeNodes(unittest.TestCase):
    """Loopback ports stand for the containers' addresses, and folders for their volumes."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.services = compose_services()
        self.started = {}
        containers = [f"{name}:{port}" for name in NODES for port in (7400, 7401, 7402, 7403)]
        self.address = {inside: f"127.0.0.1:{port}" for inside, port in zip(containers, free_ports(len(containers)))}

    def outside(self, name, word):
        """Turns a path in a volume of this service into the path of its folder. Other words stay as they are."""
        for volume, inside, *_ in (mount.split(":") for mount in self.services[name]["volumes"]):
            (self.folder / volume).mkdir(exist_ok=True)
            word = word.replace(f"{inside}/", f"{self.folder / volume}/")
        return word

    def start(self, name, *flags, host="127.0.0.1", **shell):
        variables = {key: self.outside(name, value)
                     for key, value in environment_of(self.services[name], **shell).items()}
        variables |= {
            "HOSTNAME": host, "RINGKV_NAME": self.services[name]["hostname"],
            "RINGKV_DATA": self.outside(name, "/var/lib/ringkv/data"), "RINGKV_BOOTSTRAP_WAIT": "0s",
            "RINGKV_PEER": self.address[f"{name}:7400"], "RINGKV_CLIENT": self.address[f"{name}:7401"],
            "RINGKV_JOIN": ",".join(self.address[peer] for peer in variables["RINGKV_JOIN"].split(",")),
            "RINGKV_HTTP": self.address[f"{name}:7403"], "RINGKV_RESP": self.address[f"{name}:7402"],
            "RINGKV_LOG": "error", "RINGKV_NODE": self.address[f"{name}:7401"]}
        node = subprocess.Popen([START, *flags], stdout=subprocess.DEVNULL, env=PATH | variables)
        self.started[name] = (node, variables)
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)
        return node

    def run_in(self, name, *command):
        return start_node(*(self.outside(name, word) for word in command),
                          RINGKV_NODE=self.address.get(f"{name}:7401", ""))

    def is_healthy(self, name):
        self.assertNotIn("healthcheck", self.services[name])
        return passes_health_check(*self.started[name])

    def test_they_form_a_cluster_and_keep_its_data_when_they_are_recreated(self):
        nodes = [self.start("n1")]
        self.assertFalse(self.is_healthy("n1"))
        nodes += [self.start(name) for name in ("n2", "n3")]
        wait_until(lambda: all(map(self.is_healthy, NODES)), "three healthy nodes")
        self.assertEqual(self.run_in("n1", "kvctl", "wait", "joined").returncode, 0)
        self.assertEqual(self.run_in("n1", "kvctl", "put", "greeting", "hello", "--w", "3").returncode, 0)

        for node in nodes:
            node.terminate()
        self.assertEqual([node.wait(WAIT_S) for node in nodes], [0, 0, 0])
        for name in ("n2", "n3"):
            self.start(name)

        wait_until(lambda: self.is_healthy("n3"), "two of the three nodes to serve")
        self.assertEqual(self.run_in("n3", "kvctl", "get", "greeting").stdout, "hello")
        connection = http.client.HTTPConnection(self.address["n3:7403"], timeout=WAIT_S)
        self.addCleanup(connection.close)
        connection.request("GET", "/v1/kv/greeting")
        self.assertEqual(connection.getresponse().read(), b"hello")

    def test_with_tls_they_found_a_cluster_from_the_secret_and_refill_a_lost_volume(self):
        self.services = compose_services("compose.tls.yaml")
        secret = self.outside("n1", "/run/ringkv/kv-secret")
        admin = ("kvctl", "--ca", f"{secret}/ca.crt", "--token-file", f"{secret}/admin.token")
        self.assertEqual(self.start("n1").wait(WAIT_S), WRONG_USE)

        self.assertEqual(self.run_in("secret", *self.services["secret"]["entrypoint"]).returncode, 0)
        nodes = [self.start(name) for name in NODES]
        wait_until(lambda: all(map(self.is_healthy, NODES)), "three healthy nodes")
        self.assertEqual(self.run_in("n2", "kvctl", "put", "greeting", "hello").returncode, FORBIDDEN)
        self.assertEqual(self.run_in("n1", *admin, "put", "greeting", "hello").returncode, 0)
        self.assertEqual(self.run_in("n1", *admin, "wait", "joined").returncode, 0)

        nodes[0].terminate()
        nodes[0].wait(WAIT_S)
        shutil.rmtree(self.folder / "n1")
        self.start("n1")
        wait_until(lambda: "hello" in self.run_in("n1", *admin, "local-get", "n1", "greeting").stdout, "n1's copy")

    def test_sentinels_name_the_containers_host_which_its_certificate_has(self):
        self.services = compose_services("compose.tls.yaml")
        self.assertEqual(self.run_in("secret", *self.services["secret"]["entrypoint"]).returncode, 0)
        secret = pathlib.Path(self.outside("n1", "/run/ringkv/kv-secret"))
        ports = {name: int(self.address[f"{name}:7402"].split(":")[1]) for name in NODES}
        for name in NODES:
            self.start(name, "--resp", f"0.0.0.0:{ports[name]}", "--advertise-peer", self.address[f"{name}:7400"],
                       host=name)
        wait_until(lambda: all(map(self.is_healthy, NODES)), "three healthy nodes")

        def ask(name, host):
            with Connection(ports[name], ssl.create_default_context(cafile=secret / "ca.crt"), name=host) as sentinel:
                sentinel.call("AUTH", (secret / "admin.token").read_text().strip())
                return str(sentinel.call("SENTINEL", "SENTINELS", "ringkv"))

        wait_until(lambda: f"n3:{ports['n3']}" in ask("n1", "n1"), "the address of n3")
        wait_until(lambda: f"n1:{ports['n1']}" in ask("n2", "127.0.0.1"), "the address of n1")

    def test_with_tls_a_cluster_with_join_tokens_goes_on_without_the_secret(self):
        self.services = compose_services("compose.tls.yaml")
        with Node(origin=("--tls", "--bootstrap")) as founder:
            founder.end()
            shutil.copytree(founder.data, self.outside("n1", "/var/lib/ringkv/data"))

        self.start("n1", SECRET_FILE="")
        for name in ("n2", "n3"):
            self.start(name, SECRET_FILE="", JOIN_TOKEN=(self.folder / "n1/data/join.token").read_text().strip())

        wait_until(lambda: all(map(self.is_healthy, NODES)), "three healthy nodes")


if __name__ == "__main__":
    unittest.main()
