"""Talks to the drivers, as README.md describes, and runs a test with all clients at the same time."""
import concurrent.futures
import contextlib
import functools
import itertools
import json
import os
import signal
import subprocess
import threading
import unittest

from projects import CLIENTS, ENVIRONMENT, program_in
from processes import DONE, WAIT_S, Cluster

HTTP_CLIENTS = [client for client in CLIENTS if client != "aio"]
PATIENT_MS = 1000 * WAIT_S // 2  # the timeout of a call that must succeed


class CallError(Exception):
    def __init__(self, fields):
        super().__init__(fields)
        self.fields, self.code, self.outcome = fields, fields["code"], fields.get("outcome")


def encoded(value, name=""):
    if isinstance(value, dict):
        return {name: encoded(each, name) for name, each in value.items() if each is not None}
    if isinstance(value, list):
        return [encoded(each) for each in value]
    if isinstance(value, bytes):
        return value.hex()
    return str(value) if name in ("amount", "if_revision") else value


def bytes_in(texts):
    return [bytes.fromhex(text) for text in texts or ()]


def values_of(entry):
    return bytes_in(entry.get("values"))


def items_of(entries):
    return [(bytes.fromhex(entry["key"]), *values_of(entry)) for entry in entries or ()]


def done(node, *words):
    answer = node.kvctl(*words, "--timeout", f"{PATIENT_MS}ms")
    assert answer.returncode == DONE, (words, answer.stderr)
    return answer.stdout


def waits_at(nodes):
    return sum(node.json("stats")["watch.waiting"] for node in nodes)


class Driver:
    """One driver process. Its calls go to the consistent, ordered bucket with its client's name by default."""

    def __init__(self, client, command=None, environment=ENVIRONMENT):
        """`command` runs another driver than today's."""
        self.client = client
        self.process = subprocess.Popen(command or program_in(client, "drivers", "driver"), env=environment, text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self._connected = False
        self._ids = itertools.count(1)
        self._pending = {}
        self._writing = threading.Lock()
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self):
        for answer in map(json.loads, self.process.stdout):
            future = self._pending.pop(answer["id"])
            if answer.get("error"):
                future.set_exception(CallError(answer["error"]))
            else:
                future.set_result(answer.get("result"))
        for future in list(self._pending.values()):
            future.set_exception(AssertionError(f"the driver of {self.client} has ended"))

    def start(self, call, **arguments):
        """Returns a future with the request's `id`. An argument that is None is left out."""
        future = concurrent.futures.Future()
        with self._writing:
            future.id = next(self._ids)
            self._pending[future.id] = future
            request = {"id": future.id, "call": call, "bucket": self.client, "timeout_ms": PATIENT_MS, **arguments}
            print(json.dumps(encoded(request)), file=self.process.stdin, flush=True)
        return future

    def __call__(self, call, **arguments):
        return self.start(call, **arguments).result(WAIT_S)

    def connect(self, nodes, **options):
        addresses = [node.address if self.client == "aio" else node.url for node in nodes]
        self("connect", **{"addresses": addresses, "bucket": None, "timeout_ms": None, **options})
        self._connected = True
        return self

    def values(self, key, **options):
        return values_of(self("get", key=key, **options))

    def count(self, what):
        """Counts the process's descriptors ("fd") or threads ("task")."""
        return len(os.listdir(f"/proc/{self.process.pid}/{what}"))

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        with self.process:
            try:
                if not failure:
                    if self._connected:
                        self("close", bucket=None, timeout_ms=None)
                    self.process.stdin.close()
                    assert self.process.wait(WAIT_S) == 0, f"the driver of {self.client} has failed"
            finally:
                self.process.kill()
                self._reader.join(WAIT_S)


def with_each(clients):
    """Decorates a test that takes a connected driver."""
    def decorate(test):
        @functools.wraps(test)
        def run_all(self):
            def run(client):
                with Driver(client) as db:
                    test(self, self.connect(db))
            self.at_once(run, clients)
        return run_all
    return decorate


class TestCase(unittest.TestCase):
    """The tests of a class share a cluster. Each client has the buckets NAME and NAME-siblings in it."""

    @staticmethod
    def new_cluster():
        return Cluster(3, ("--partitions", "16"), spare=0, http=True)

    @classmethod
    def setUpClass(cls):
        for client in CLIENTS:
            program_in(client, "drivers", "driver")
        cls.cluster = cls.enterClassContext(cls.new_cluster())
        cls.nodes = cls.cluster.live()
        for client in CLIENTS:
            done(cls.nodes[-1], "bucket", "create", client, "--conflict", "consistent", "--separator", "/")
            done(cls.nodes[-1], "bucket", "create", f"{client}-siblings")

    def connect(self, db, **options):
        login = {"token": self.cluster.token, "ca_file": str(self.cluster.ca_file)} if self.cluster.token else {}
        return db.connect(self.nodes, **{**login, **options})

    def drivers(self, **options):
        return [self.connect(self.enterContext(Driver(client)), **options) for client in CLIENTS]

    def at_once(self, function, clients):
        """Calls the function with each client or driver on its own thread, and reports each failure separately."""
        with concurrent.futures.ThreadPoolExecutor(len(CLIENTS)) as pool:
            futures = [pool.submit(function, client) for client in clients]
        for client, future in zip(clients, futures):
            with self.subTest(getattr(client, "client", client)):
                future.result()

    @contextlib.contextmanager
    def frozen(self, node):
        node.freeze()
        try:
            yield
        finally:
            node.process.send_signal(signal.SIGCONT)
            self.cluster.wait_all_up()

    @contextlib.contextmanager
    def assert_error(self, *codes, **fields):
        with self.assertRaises(CallError) as caught:
            yield caught
        error = caught.exception
        self.assertIn(error.code, codes, error)
        self.assertEqual({name: error.fields.get(name) for name in fields}, fields, error)
