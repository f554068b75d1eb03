"""Clients of a consistent bucket that run while a test changes the cluster, and the checks of what they were told."""
import contextlib
import dataclasses
import http.client
import itertools
import json

from clients import Load
from processes import WAIT_S, wait_until

BUCKET = "exact"
OK, FAILED, UNKNOWN = "ok", "failed", "unknown"


@dataclasses.dataclass
class Reply:
    status: int  # 0: there was no answer
    outcome: str
    body: bytes = b""
    revision: int = 0


def request(node, method, path, body=None, headers=(), timeout="1s"):
    with contextlib.closing(http.client.HTTPConnection(node.http, timeout=WAIT_S)) as connection:
        try:
            connection.connect()
        except OSError:
            return Reply(0, FAILED)
        try:
            connection.request(method, f"/v1/{path}?bucket={BUCKET}&timeout={timeout}", body,
                               {"Content-Type": "application/json", **dict(headers)})
            answer = connection.getresponse()
            text = answer.read()
        except (OSError, http.client.HTTPException):
            return Reply(0, UNKNOWN)
    outcome = OK if answer.status == 200 else json.loads(text)["error"]["outcome"]
    return Reply(answer.status, outcome, text, int(answer.getheader("ETag", "0").strip('"')))


def read(node, key):
    """Asks until the node has an answer."""
    replies = []

    def is_answered():
        replies.append(request(node, "GET", f"kv/{key}"))
        return replies[-1].status in (200, 404)

    wait_until(is_answered, f"{node.name} to read {key}")
    return replies[-1]


class Chain:
    """A key whose value is a list of names. Each write appends a new name, on the condition that the key is as read."""

    def __init__(self, key):
        self.key = key
        self.names = itertools.count()
        self.acknowledged = {}  # name -> the revision of its write
        self.refused = set()
        self.seen = set()  # each is a revision and the names that it has

    def turn(self, node):
        """Returns what was wrong, if anything."""
        floor = max(list(self.acknowledged.values()) + [revision for revision, _ in list(self.seen)], default=0)
        got = request(node, "GET", f"kv/{self.key}")
        if got.status not in (200, 404):
            return None
        if got.revision < floor:
            return f"{self.key}: {node.name} read revision {got.revision} after {floor}"
        names = tuple(got.body.decode().split()) if got.status == 200 else ()
        self.seen.add((got.revision, names))
        name = str(next(self.names))
        condition = {"If-Match": f'"{got.revision}"'} if names else {"If-None-Match": "*"}
        put = request(node, "PUT", f"kv/{self.key}", " ".join((*names, name)), condition)
        if put.outcome == OK:
            self.seen.add((put.revision, (*names, name)))
            self.acknowledged[name] = put.revision
        elif put.outcome == FAILED:
            self.refused.add(name)
        return None

    def check(self, last):
        """All states that anybody has seen must lie on one line, which ends in the last one."""
        names = tuple(last.body.decode().split())
        assert self.refused.isdisjoint(names), (self.key, "a refused write was applied", self.refused & set(names))
        states = sorted(self.seen | {(last.revision, names)})
        assert states[-1][1] == names, (self.key, "the key has gone back", states[-1], names)
        for earlier, later in itertools.pairwise(states):
            assert earlier[0] < later[0] and later[1][:-1][:len(earlier[1])] == earlier[1], (self.key, earlier, later)


class Counter:
    """A key that is incremented. No two increments may return the same number."""

    def __init__(self, key):
        self.key = key
        self.acknowledged = []
        self.unknown = []

    def turn(self, node):
        floor = max(self.acknowledged, default=0)
        reply = request(node, "POST", "update", json.dumps({"key": self.key, "ops": [{"op": "incr"}]}))
        if reply.outcome == UNKNOWN:
            self.unknown.append(reply)
        if reply.outcome != OK:
            return None
        number = int(json.loads(reply.body)["results"][0])
        self.acknowledged.append(number)
        return None if number > floor else f"{self.key}: {node.name} counted {number} after {floor}"

    def check(self, last):
        numbers = self.acknowledged
        assert len(set(numbers)) == len(numbers), (self.key, "a number was given twice", sorted(numbers))
        assert max(numbers) <= int(last.body) <= len(numbers) + len(self.unknown), (self.key, last, sorted(numbers))


class Registers(Load):
    """Three clients that share chains and counters, and send each request to some running node of the cluster."""

    def __init__(self, cluster):
        super().__init__([cluster] * 3, pause=0.02)
        self.registers = [kind(f"{kind.__name__}:{i}") for kind in (Chain, Counter) for i in range(4)]

    def turn(self, number, client, turns):
        nodes = [node for node in list(client.nodes.values()) if node.process and node.process.poll() is None]
        if nodes and (wrong := turns.choice(self.registers).turn(turns.choice(nodes))):
            self.wrong.append(wrong)

    def wait_for_writes(self):
        """Waits until every key has taken another write."""
        for register, before in [(one, len(one.acknowledged)) for one in self.registers]:
            wait_until(lambda: self.check() or len(register.acknowledged) > before, f"a write of {register.key}")

    def finish(self, nodes):
        """Stops the clients, and checks each key's history against what each of these nodes reads."""
        self.end()
        self.check()
        for register, node in itertools.product(self.registers, nodes):
            register.check(read(node, register.key))
