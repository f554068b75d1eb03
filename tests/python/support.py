"""Imports the module of the checkout, and has the fixtures of its tests."""
import contextlib
import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import textwrap
import threading
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[1:1] = [str(TESTS.parent / "python"), str(TESTS / "cluster"), str(TESTS / "manual")]
from pages import code_blocks  # noqa: E402
from processes import BIN, LONG, WAIT_S, Cluster, Node, free_ports, kvctl, wait_until  # noqa: E402

ROOT = TESTS.parent
LIBRARY = pathlib.Path(os.environ.setdefault("RINGKV_LIBRARY", str(BIN.resolve().parent / "lib/libringkv.so.0")))
import ringkv  # noqa: E402

__all__ = ["BIN", "LIBRARY", "LONG", "ROOT", "WAIT_S", "Cluster", "Node", "Relay", "TestCase", "code_blocks",
           "free_ports", "kvctl", "ringkv", "wait_until", "waits_at"]


def waits_at(address):
    """How many watches and waiting scans the node with this client address holds."""
    return json.loads(kvctl("--node", address, "--json", "stats").stdout)["watch.waiting"]


class TestCase(unittest.TestCase):
    def setUp(self):
        self.resources = contextlib.ExitStack()
        self.addCleanup(self.resources.close)
        self.folder = pathlib.Path(self.resources.enter_context(tempfile.TemporaryDirectory(prefix="ringkv-python-")))

    def open_peer(self, **options):
        options = {"bootstrap": True, "replicas": 1, "partitions": 16, "name": "n1", **options}
        return self.resources.enter_context(ringkv.open(self.folder / "data", **options))

    def connect_through_relay(self):
        """Returns a peer, a relay in front of it, and a client of that relay."""
        peer = self.open_peer(client_address="127.0.0.1:0")
        relay = self.resources.enter_context(Relay(peer.client_address))
        return peer, relay, self.resources.enter_context(ringkv.connect(relay.address, route=False))

    def run_program(self, *command, **variables):
        """Runs a program in the test's folder."""
        environment = {**os.environ, "PYTHONPATH": str(ROOT / "python"), **variables}
        return subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=WAIT_S)

    def start_script(self, script, *words, **options):
        """Starts a Python program in the test's folder, with pipes. It is killed when the test ends."""
        process = self.resources.enter_context(subprocess.Popen(
            [sys.executable, "-u", "-W", "ignore::DeprecationWarning", "-c", textwrap.dedent(script), *words],
            cwd=self.folder, env={**os.environ, "PYTHONPATH": str(ROOT / "python")}, stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True, **options))
        self.resources.callback(process.kill)
        return process

    def assert_script_prints(self, script, expected):
        answer = self.run_program(sys.executable, "-W", "ignore::DeprecationWarning", "-c", textwrap.dedent(script))
        self.assertEqual((answer.returncode, answer.stdout, answer.stderr), (0, expected, ""))

    @contextlib.contextmanager
    def assert_fails(self, code, words=""):
        with self.assertRaisesRegex(ringkv.FailedError, words) as caught:
            yield
        self.assertIs(caught.exception.code, code)


class Relay:
    """Carries connections to a node in Python threads, so nothing passes while another thread keeps the GIL."""

    def __init__(self, target):
        self.replies_pass = threading.Event()  # While it is clear, replies are held back.
        self.replies_pass.set()
        self.before_reply = lambda: None
        host, port = target.rsplit(":", 1)
        self._target = (host, int(port))
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._sockets = [self._listener]
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"

    def __enter__(self):
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.replies_pass.set()
        for each in self._sockets:
            with each, contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    def hang_up(self):
        """Ends the present connections. New ones are carried as before."""
        for each in self._sockets[1:]:
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                node = socket.create_connection(self._target)
                self._sockets += [client, node]
                for direction in ((client, node, False), (node, client, True)):
                    threading.Thread(target=self._carry, args=direction, daemon=True).start()

    def _carry(self, source, sink, is_reply):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                if is_reply:
                    self.before_reply()
                    self.replies_pass.wait(WAIT_S)
                sink.sendall(data)
