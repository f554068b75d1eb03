"""Clients and loads for clusters whose nodes are restarted with another version."""
import base64
import collections
import contextlib
import itertools
import json
import threading

from clients import Answer, Load
from connections import Connection, Error
from old_release import program
from processes import DONE, NOT_FOUND, UNKNOWN, run, wait_until


class Kvctl:
    """A client for `Counting` that runs kvctl of this version, and with it that version's client library."""

    def __init__(self, version, nodes):
        login = ("--credentials", nodes[0].credentials) if nodes[0].credentials else ()
        self.command = (program("kvctl", version), "--json", "--node", ",".join(node.address for node in nodes), *login)

    def run(self, *words):
        return run(*self.command, *words)

    def put(self, key, value):
        answer = self.run("put", key, value)
        code = {DONE: "OK", UNKNOWN: "UNKNOWN_OUTCOME"}.get(answer.returncode, "FAILED")
        return Answer(code, message=answer.stderr.decode())

    def get(self, key):
        answer = self.run("get", key)
        if answer.returncode not in (DONE, NOT_FOUND):
            return Answer("FAILED", message=answer.stderr.decode())
        return Answer("OK", values=tuple(base64.b64decode(one).decode() for one in json.loads(answer.stdout)["values"]))


def kvctl_for_each_first_node(version, nodes):
    return [Kvctl(version, nodes[first:] + nodes[:first]) for first in range(len(nodes))]


class RedisClient:
    """A logged-in connection to one node. It never retries a command. It is a context manager."""

    def __init__(self, node, context, token):
        self.node, self.context, self.token = node, context, token
        self.in_use = threading.Lock()

    def __enter__(self):
        self.connection = Connection(self.node.resp_port, self.context)
        assert self.connection.call("AUTH", self.token) == "OK"
        return self

    def __exit__(self, *_):
        self.connection.__exit__()

    @contextlib.contextmanager
    def drained(self):
        """Holds the commands back while the node restarts, as a load balancer would."""
        with self.in_use:
            self.__exit__()
            yield
            self.__enter__()

    def call(self, *words):
        with self.in_use:
            return self.connection.call(*words)


class Updating(Load):
    """Redis clients update the same counters, hashes and sets. Each read must show all earlier acknowledged updates."""

    prefix = "typed"
    KEYS = [(kind, f"{kind}:{number}") for kind in ("counter", "hash", "set") for number in range(6)]

    def __init__(self, clients):
        super().__init__(clients, pause=0.005)
        self.guard = threading.Lock()
        self.numbers = itertools.count()
        self.sent = collections.defaultdict(set)  # key -> a name for each update, which is also its field or member
        self.acked = collections.defaultdict(set)

    def turn(self, number, client, turns):
        (self.read if turns.random() < 0.3 else self.update)(client, *turns.choice(self.KEYS))

    def failed(self, what, reply):
        if isinstance(reply, Error):
            code = "UNKNOWN_OUTCOME" if reply.startswith("UNKNOWN") else "FAILED"
            self.note_failure(what, Answer(code, message=reply))
        return isinstance(reply, Error)

    def update(self, client, kind, key):
        with self.guard:
            name = b"%d" % next(self.numbers)
            self.sent[key].add(name)
        command = {"counter": ("INCR", key), "hash": ("HSET", key, name, "value"), "set": ("SADD", key, name)}[kind]
        if not self.failed(command, client.call(*command)):
            with self.guard:
                self.acked[key].add(name)
                self.acknowledged += 1

    def read(self, client, kind, key):
        with self.guard:
            acked = set(self.acked[key])
        reply = client.call({"counter": "GET", "hash": "HKEYS", "set": "SMEMBERS"}[kind], key)
        if self.failed(f"read {key}", reply):
            return
        with self.guard:
            sent = self.sent[key]
            right = len(acked) <= int(reply or 0) <= len(sent) if kind == "counter" else acked <= set(reply) <= sent
        if not right:
            self.wrong.append(f"{key}: {len(acked)} updates were acknowledged before it read {reply}")

    def check_kept(self):
        for client, (kind, key) in itertools.product(self.clients, self.KEYS):
            self.read(client, kind, key)
        self.check()


def wait_for_more_writes(loads):
    for writes in loads:
        target = writes.acknowledged + (10 if isinstance(writes.clients[0], Kvctl) else 50)  # kvctl is much slower
        wait_until(lambda: writes.check() or writes.acknowledged >= target, f"more {writes.prefix} writes")


def check_failures(loads, stops):
    """No request may be refused. A write that was on its way to a node that stopped may have an unknown outcome."""
    for writes in loads:
        writes.check()
        assert not writes.refused, writes.refused[:5]
        assert len(writes.unknown) <= stops * len(writes.clients), writes.unknown[:5]
