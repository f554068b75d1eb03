"""Real clients in Sentinel mode survive the loss of their node, with the settings of docs/redis.md.

A driver in clients/ takes the sentinels' ports as arguments, and for TLS the variables TOKEN and CA_FILE. It reads a
key from each line, calls INCR once, and prints a line with the count or the error. All drivers go through a fault
together. The tests print each client's longest pause, and don't assert it.
"""
import collections
import contextlib
import itertools
import json
import os
import select
import signal
import socket
import socketserver
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import unittest

from connections import Connection
from processes import DONE, LONG, NODE_MODULES, ROOT, WAIT_S, Cluster, Node, wait_until

DRIVERS = ROOT / "tests/redis/clients"
CONDA_PYTHON = ROOT / "build/redis-py/bin/python"  # It is missing without micromamba.
Library = collections.namedtuple("Library", "name command resends bucket has_tls", defaults=("names", True))
libraries = [
    Library("ioredis", ["node", DRIVERS / "sentinel.cjs", "ioredis"], resends=True),
    Library("node-redis", ["node", DRIVERS / "sentinel.cjs", "node-redis"], resends=True),
    Library("redis-py", [sys.executable, DRIVERS / "sentinel.py"], resends=False),
    Library("redis-rb", ["ruby", DRIVERS / "sentinel.rb"], resends=True),
]
only_long = unittest.skipUnless(LONG, "for --long")


def setUpModule():
    program = unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")) + "/sentinel"
    subprocess.run(["go", "build", "-o", program, DRIVERS / "sentinel.go"], check=True,
                   env=os.environ | {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode"})
    libraries.append(Library("go-redis", [program], resends=False, bucket="db3", has_tls=False))
    if CONDA_PYTHON.exists():
        libraries.append(Library("redis-py-7", [CONDA_PYTHON, DRIVERS / "sentinel.py"], resends=False))


def run_kvctl(node, *words):
    answer = node.kvctl(*words)
    assert answer.returncode == DONE, answer.stderr


def create_buckets(node):
    for bucket in "names", "db3":
        run_kvctl(node, "bucket", "create", bucket, "--conflict", "consistent")


class Client:
    """A driver that keeps calling INCR; a context manager. `key` is a format with the fields `name` and `call`."""

    def __init__(self, library, sentinels, variables, key="{name}"):
        self.library = library
        self.key = key
        self.calls = 0
        self.acknowledged = []  # the time of each successful call
        self.errors = []
        self.process = subprocess.Popen(
            [*library.command, *(str(node.resp_port) for node in sentinels)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0,
            env={"PATH": os.environ["PATH"], "NODE_PATH": str(NODE_MODULES), **variables})
        self.thread = threading.Thread(target=self.increment)
        self.thread.start()

    def increment(self):
        with contextlib.suppress(BrokenPipeError):
            while True:
                self.calls += 1
                self.process.stdin.write(self.key.format(name=self.library.name, call=self.calls).encode() + b"\n")
                answer = self.process.stdout.readline().strip()
                if not answer:
                    return
                if answer.isdigit():
                    self.acknowledged.append(time.monotonic())
                else:
                    self.errors.append(answer.decode())
                time.sleep(0.05)

    def wait_for_successes(self):
        """Waits for several, because the first may have been under way already."""
        wanted = len(self.acknowledged) + 3
        try:
            wait_until(lambda: len(self.acknowledged) >= wanted, self.library.name)
        except AssertionError as error:
            error.add_note(f"its last errors: {self.errors[-3:]}")
            raise

    def longest_pause(self):
        return max(after - before for before, after in itertools.pairwise(self.acknowledged))

    def stop(self):
        self.process.kill()
        self.thread.join()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with self.process:
            self.stop()


class Faults:
    """The scenarios that run with and without TLS."""

    def setUp(self):
        self.cluster = self.enterContext(Cluster(3, resp=True, tls=self.tls))
        create_buckets(self.cluster["n1"])
        self.variables = {}
        if self.tls:
            file = self.cluster.secrets / "app.json"
            # The role is for all buckets, so only the client name can choose one.
            run_kvctl(self.cluster["n1"], "token", "create", "app", "--role", "write:*", "--out", file)
            self.variables = {"TOKEN": json.loads(file.read_text())["token"], "CA_FILE": str(self.cluster.ca_file)}
        self.wait_for_sentinels()
        _, port = self.ask(self.cluster["n1"], "SENTINEL GET-MASTER-ADDR-BY-NAME ringkv")
        # In the worst case, the master is also the first sentinel.
        self.nodes = sorted(self.cluster.live(), key=lambda node: node.resp_port != int(port))
        self.master = self.nodes[0]

    def ask(self, node, *commands):
        """Returns the reply to the last command."""
        tls = self.tls and ssl.create_default_context(cafile=self.cluster.ca_file)
        with Connection(node.resp_port, tls) as connection:
            if tls:
                connection.call("AUTH", self.variables["TOKEN"])
            return connection.pipeline(command.split() for command in commands)[-1]

    def wait_for_sentinels(self):
        wait_until(lambda: all(len(self.ask(node, "SENTINEL SENTINELS ringkv")) == 2 for node in self.cluster.live()),
                   "the sentinels to know each other")

    def start_clients(self):
        self.clients = [self.enterContext(Client(library, self.nodes, self.variables))
                        for library in libraries if library.has_tls or not self.tls]
        self.wait_for_successes()

    def wait_for_successes(self):
        for client in self.clients:
            client.wait_for_successes()

    def count(self, bucket, key):
        def read():
            nonlocal reply
            reply = self.ask(self.nodes[-1], f"SELECT {bucket}", f"GET {key}")
            return not isinstance(reply, str)

        reply = None
        wait_until(read, f"a read of {key}")
        return int(reply or 0)

    def expect_all_to_go_on_in_their_bucket(self):
        self.wait_for_successes()
        for client in self.clients:
            client.stop()
            library = client.library
            with self.subTest(library.name):
                count = self.count(library.bucket, library.name)
                self.assertGreaterEqual(count, len(client.acknowledged))
                if not library.resends:
                    self.assertLessEqual(count, client.calls)
                self.assertEqual(self.count(0, library.name), 0)
        pauses = (f"{client.library.name} {client.longest_pause():.1f} s" for client in self.clients)
        print(f"longest pauses in {self.id()}:", ", ".join(pauses))

    def test_the_node_is_killed(self):
        self.start_clients()
        self.master.end(signal.SIGKILL)
        self.expect_all_to_go_on_in_their_bucket()

    @only_long
    def test_the_node_is_stopped(self):
        self.start_clients()
        self.assertEqual(self.master.end(), 0)
        self.expect_all_to_go_on_in_their_bucket()

    @only_long
    def test_the_node_freezes_for_20_seconds(self):
        self.start_clients()
        self.master.freeze()
        time.sleep(20)
        self.wait_for_successes()
        self.master.process.send_signal(signal.SIGCONT)
        self.wait_for_sentinels()
        self.expect_all_to_go_on_in_their_bucket()

    @only_long
    def test_the_node_freezes_while_another_is_the_sentinel(self):
        self.nodes[:2] = self.nodes[1], self.master
        self.start_clients()
        self.master.freeze()
        self.expect_all_to_go_on_in_their_bucket()

    @only_long
    def test_the_node_is_down_at_the_start(self):
        self.master.end(signal.SIGKILL)
        self.start_clients()
        self.expect_all_to_go_on_in_their_bucket()

    @only_long
    def test_the_nodes_restart_in_turn(self):
        self.start_clients()
        for node in self.nodes:
            self.assertEqual(node.end(), 0)
            self.wait_for_successes()
            node.start()
            self.wait_for_sentinels()
        self.expect_all_to_go_on_in_their_bucket()


@only_long
class WithoutTls(Faults, unittest.TestCase):
    tls = False


class WithTls(Faults, unittest.TestCase):
    tls = True

    @only_long
    def test_calls_fail_once_the_token_is_revoked(self):
        self.start_clients()
        run_kvctl(self.master, "token", "revoke", "app")
        wait_until(lambda: all(self.ask(node, "PING").startswith("NOAUTH") for node in self.nodes), "the revocation")
        before = [(client, len(client.errors), len(client.acknowledged)) for client in self.clients]
        for client, errors, successes in before:
            with self.subTest(client.library.name):
                wait_until(lambda: len(client.errors) > errors, "an error")
                self.assertLessEqual(len(client.acknowledged), successes + 1)  # One may have been under way.


class LoseFirstCount(socketserver.BaseRequestHandler):
    """Relays to the server's node, but closes the connection instead of passing on the count 1."""

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.server.node.resp_port)) as node:
            other = {node: self.request, self.request: node}
            while readable := select.select(list(other), [], [], WAIT_S)[0]:
                data = readable[0].recv(1 << 16)
                if not data or data.replace(b"+PONG\r\n", b"") == b":1\r\n":
                    return
                other[readable[0]].sendall(data)


class Resending(unittest.TestCase):
    def test_only_some_clients_count_twice_after_a_lost_reply(self):
        relay = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), LoseFirstCount))
        relay.node = self.enterContext(Node("--advertise-resp", "%s:%d" % relay.server_address, resp=True))
        create_buckets(relay.node)
        threading.Thread(target=relay.serve_forever).start()
        self.addCleanup(relay.shutdown)

        # Each call has a new key, so it can succeed only by counting twice.
        clients = [self.enterContext(Client(library, [relay.node], {}, "{name}:{call}")) for library in libraries]

        for client in clients:
            library = client.library
            with self.subTest(library.name), Connection(relay.node.resp_port) as connection:
                self.assertEqual(connection.call("SELECT", library.bucket), "OK")
                wait_until(lambda: len(connection.call("KEYS", f"{library.name}:*")) >= 3, "three calls")
                if library.resends:
                    wait_until(lambda: client.acknowledged, "a call that counts twice")
                else:
                    self.assertEqual(client.acknowledged, [])


if __name__ == "__main__":
    unittest.main()
