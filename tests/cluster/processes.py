"""Real kvnode and kvctl processes for tests: own ports, own directories, every wait bounded."""
import atexit
import base64
import collections
import contextlib
import hashlib
import http.client
import itertools
import json
import os
import pathlib
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import unittest
import urllib.parse

ROOT = pathlib.Path(__file__).parents[2]
# `tools/test --packaged` sets the first variable, because ctest sets the second.
BIN = pathlib.Path(os.environ.get("TEST_PACKAGED_BIN") or os.environ.get("RINGKV_BIN", ROOT / "build/release/bin"))
NODE_MODULES = ROOT / "build/javascript/node_modules"  # NODE_PATH for the npm packages of tools/javascript
WAIT_S = 60  # for anything; a sanitizer's build on a busy machine is slow
LONG = bool(os.environ.get("RINGKV_LONG"))
ONCE = bool(os.environ.get("TEST_ONCE"))  # tools/test runs without --all
DONE, NOT_FOUND, WRONG_USE, FAILED, UNKNOWN, FORBIDDEN = range(6)  # exit codes
DROPPED_AT_ONCE = ("--drop-grace", "0s")
ROUNDS_OFF = ("--anti-entropy-interval", "0s")
HINTS_OFF = ("--hint-budget", "0")
# For a kvctl that must not wait for its timeout. If it does, it outlasts WAIT_S and the test fails.
LONG_TIMEOUT = ("--timeout", "10m")


def need_preloading():
    """Skips the test if kvnode is the tarball's static program, which ignores LD_PRELOAD."""
    if b"INTERP" not in subprocess.run(["readelf", "--segments", BIN / "kvnode"], capture_output=True, check=True).stdout:
        raise unittest.SkipTest("a static kvnode can't preload a library")


def wait_until(condition, what, seconds=WAIT_S):
    """Most conditions start a process, so a long wait asks less often. A pause adds at most 2 % to such a wait."""
    begun = time.monotonic()
    while not condition():
        waited = time.monotonic() - begun
        if waited > seconds:
            raise AssertionError(f"waited {seconds} s for {what}")
        time.sleep(max(0.02, waited / 50))


# Browsers refuse the port 10080. The kernel picks ports for outgoing connections and for port 0 from 32768 on.
PORTS = range(10_100, 30_000)
PORTS_PER_BLOCK = 10
port_reservations = []  # kept open until this process ends


def reserve_ports(first, count):
    """Keeps other tests off these ports while this process lives. Returns False if one of them is reserved or in use.

    A process reserves a block of ports by binding an abstract Unix socket with the block's name. Only one process can
    hold that name, and the kernel releases it however the process ends.
    """
    assert first % PORTS_PER_BLOCK == 0
    try:
        with contextlib.ExitStack() as reservation:
            for block in range(first, first + count, PORTS_PER_BLOCK):
                reservation.enter_context(socket.socket(socket.AF_UNIX)).bind(f"\0ringkv-test-ports-{block}")
            for port in range(first, first + count):
                with socket.socket() as probe:
                    probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                    probe.bind(("127.0.0.1", port))
            port_reservations.append(reservation.pop_all())
        return True
    except OSError:
        return False


def free_ports(count):
    """Returns consecutive ports that nothing else will take, so a node that restarts finds its own ports free."""
    for _ in range(10_000):
        first = random.randrange(PORTS.start, PORTS.stop - count, PORTS_PER_BLOCK)
        if reserve_ports(first, count):
            return list(range(first, first + count))
    raise AssertionError(f"found no {count} consecutive free ports in {PORTS}")


atexit.register(lambda: [reservation.close() for reservation in port_reservations])


class Node:
    """One kvnode; a context manager that ends it and removes its directory.

    `http` is True for any free HTTP port, or the number of one. `resp` is the same for the Redis port, which is then
    at `resp_address` and `resp_port`. If `credentials` names a file, kvctl uses it, and `url` begins with https.
    """

    def __init__(self, *flags, name="n1", origin=("--bootstrap", "--replicas", "1"), peer=0, client=0, http=False,
                 credentials=None, resp=False):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="ringkv-test-"))
        self.program = BIN / "kvnode"
        self.name = name
        self.flags = flags
        self.origin = origin  # how it comes to a ring at its first start
        self.peer = f"127.0.0.1:{peer}"
        self.client = f"127.0.0.1:{client}"
        self.http = f"127.0.0.1:{0 if http is True else http}" if http else None
        self.resp = f"127.0.0.1:{0 if resp is True else resp}" if resp else None
        self.resp_address = self.resp if resp is not True else None
        self.credentials = credentials
        self.url = self.url_of(self.http) if http and http is not True else None  # With port 0, `ready` tells it.
        # No other cluster knows a test's ports. This is a variable, so that a test's flag can override it.
        self.variables = {"RINGKV_BOOTSTRAP_WAIT": "0s"}
        self.process = None
        self.address = None  # of its clients
        self.peer_address = None

    @property
    def resp_port(self):
        return int(self.resp_address.rpartition(":")[2])

    def url_of(self, address):
        return f"{'https' if self.credentials else 'http'}://{address}"

    def command(self, *flags):
        return [self.program, "--data", self.directory / "data", "--name", self.name, "--peer", self.peer,
                "--client", self.client, *(("--http", self.http) if self.http else ()),
                *(("--resp", self.resp) if self.resp else ()), *self.origin, *self.flags, *flags]

    def launch(self, *flags):
        """Starts it and waits for nothing."""
        with open(self.directory / "out", "wb") as out, open(self.directory / "err", "ab") as err:
            self.process = subprocess.Popen(self.command(*flags), stdin=subprocess.DEVNULL, stdout=out, stderr=err,
                                            env={**os.environ, **self.variables})
        return self

    def wait_ready(self):
        wait_until(lambda: b"\n" in self.out() or self.process.poll() is not None, "the ready line")
        ready = re.fullmatch(rb"ready name=(\S+) peer=(\S*) client=(\S+) epoch=(\d+)(?: http=(\S+))?(?: resp=(\S+))?\n",
                             self.out())
        if not ready:
            raise AssertionError(f"not ready: {self.out()!r}, {self.err()}")
        self.peer_address, self.address = ready[2].decode(), ready[3].decode()
        self.url = self.url_of(ready[5].decode()) if ready[5] else None
        self.resp_address = ready[6].decode() if ready[6] else None
        return self

    def start(self, *flags):
        return self.launch(*flags).wait_ready()

    def refused(self, *flags, seconds=WAIT_S):
        """Starts it, waits until it has ended; exit code and what it said since then."""
        before = len(self.err()) if (self.directory / "err").exists() else 0
        self.launch(*flags)
        code = self.process.wait(seconds)
        return code, self.err()[before:]

    @property
    def data(self):
        return self.directory / "data"

    def identity(self):
        return dict(line.split(" ", 1) for line in (self.data / "IDENTITY").read_text().splitlines())

    def out(self):
        return (self.directory / "out").read_bytes()

    def err(self):
        return (self.directory / "err").read_text(errors="replace")

    def freeze(self):
        """Stops the process with SIGSTOP. Its threads can go on for a moment, so this waits for them."""
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def end(self, how=signal.SIGTERM):
        """The exit code; negative: the signal."""
        self.process.send_signal(how)
        return self.process.wait(WAIT_S)

    def kvctl(self, *words, stdin=b"", timeout=WAIT_S):
        login = ("--credentials", self.credentials) if self.credentials else ()
        return kvctl("--node", self.address, *login, *words, stdin=stdin, timeout=timeout)

    def json(self, *words):
        # kvctl sends nothing to a node that has not greeted it within a second, which a busy node may take.
        deadline = time.monotonic() + WAIT_S
        answer = self.kvctl("--json", *words)
        while re.search(rb"no node answers .*no answer within", answer.stderr) and time.monotonic() < deadline:
            answer = self.kvctl("--json", *words)
        assert answer.stdout, f"{words} at {self.name}: {answer.stderr!r}\nThe node's log ends:\n{self.err()[-3000:]}"
        return json.loads(answer.stdout)

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        if self.process and self.process.poll() is None:
            self.process.kill()
            self.process.wait(WAIT_S)
        shutil.rmtree(self.directory, ignore_errors=True)


class Cluster:
    """Nodes n1, n2, … of one ring, in racks a, b, c in turn, each with ports of its own that it keeps.

    A cluster of one node keeps one copy unless `flags` has --replicas, because it would serve no keys otherwise.

    With `tls`, the cluster requires TLS and tokens. Once it has started, `credentials` is an admin's credentials file,
    `token` is that admin's token, `ca_file` holds the CA bundle, and `join_token_file` holds the founder's join token.

    With `sites`, the nodes are divided evenly over the sites s1, s2, …, as in tools/cluster. `site_of` maps a node's
    name to its site. The links between sites have no delay until delay_sites() gives them one.
    """

    def __init__(self, nodes=5, flags=(), spare=2, http=False, tls=False, resp=False, sites=0):
        in_order = sorted(number % sites + 1 for number in range(nodes)) if sites else []
        self.site_of = {f"n{number}": f"s{site}" for number, site in enumerate(in_order, 1)}
        self.ports = free_ports(2 * (nodes + spare))
        self.http_ports = free_ports(nodes + spare) if http else None
        self.resp_ports = free_ports(nodes + spare) if resp else None
        self.flags = flags
        self.nodes = {}
        self.count = nodes
        self.secrets = pathlib.Path(tempfile.mkdtemp(prefix="ringkv-test-")) if tls else None
        self.credentials = self.secrets and self.secrets / "admin.json"
        self.ca_file = self.secrets and self.secrets / "ca.pem"
        self.join_token_file = self.secrets and self.secrets / "join.token"
        self.token = None

    def node(self, number, **settings):
        """A node that knows all the others; n1 founds. Not started."""
        peers = [f"127.0.0.1:{self.ports[2 * i]}" for i in range(self.count) if i + 1 != number]
        origin = ("--bootstrap",) if number == 1 else ("--join", ",".join(peers))
        if self.secrets:
            origin += ("--tls",) if number == 1 else ("--join-token-file", self.join_token_file)
        settings = {"name": f"n{number}", "origin": origin, "peer": self.ports[2 * number - 2],
                    "client": self.ports[2 * number - 1], "http": self.http_ports and self.http_ports[number - 1],
                    "resp": self.resp_ports and self.resp_ports[number - 1], "credentials": self.credentials,
                    **settings}
        site = ("--site", self.site_of[f"n{number}"]) if f"n{number}" in self.site_of else ()
        return Node("--rack", "abc"[(number - 1) % 3], *site, "--enable-faults", *self.flags, **settings)

    def add(self, number, site=None):
        if site:
            self.site_of[f"n{number}"] = site
        node = self.nodes[f"n{number}"] = self.node(number)
        return node

    def launch_waiting(self, number, site=None):
        """One more node, which waits for a plan."""
        node = self.add(number, site)
        node.flags += ("--plan-only",)
        node.launch()
        wait_until(lambda: node.name in plan(self.live()[0])["waiting"], f"{node.name} to wait")
        return node

    def forget(self, name):
        """It is a member no more, and its directory goes."""
        self.nodes.pop(name).__exit__()

    def peers(self):
        return ",".join(node.peer for node in self.nodes.values())

    def __getitem__(self, name):
        return self.nodes[name]

    def live(self):
        return [node for node in self.nodes.values() if node.process and node.process.poll() is None]

    def site(self, name):
        """Returns the nodes of one site."""
        return [node for node in self.nodes.values() if self.site_of.get(node.name) == name]

    def links_between_sites(self):
        """Returns the pairs of running nodes that are in different sites."""
        return [(one, other) for one, other in itertools.combinations(self.live(), 2)
                if self.site_of.get(one.name) != self.site_of.get(other.name)]

    def states(self, node):
        """name -> state, in the eyes of one node; nothing while it doesn't answer."""
        answer = node.kvctl("--json", "status")
        return {m["name"]: m["state"] for m in json.loads(answer.stdout)["members"]} if answer.returncode == 0 else {}

    def wait_for(self, states, nodes=None):
        """Until all these nodes (the live ones) see exactly these members in these states."""
        for node in nodes or self.live():
            try:
                wait_until(lambda: self.states(node) == states, f"{states} as seen by {node.name}", 30)
            except AssertionError as error:
                raise AssertionError(f"{error}; it now sees {self.states(node) or node.kvctl('status').stderr}") from None

    def wait_all_up(self):
        self.wait_for({name: "up" for name in self.nodes})

    def ring_digests(self):
        return {node.json("ring")["digest"] for node in self.live()}

    def collect_secrets(self, founder):
        """Copies the founder's join token, and makes the credentials of the token `admin`."""
        wait_until((founder.data / "join.token").exists, "the founder's join token")
        shutil.copy(founder.data / "join.token", self.join_token_file)
        answer = kvctl("--data", founder.data, "token", "create", "admin", "--role", "admin", "--out", self.credentials)
        assert answer.returncode == DONE, answer.stderr
        credentials = json.loads(self.credentials.read_text())
        self.token = credentials["token"]
        self.ca_file.write_text(credentials["ca"])

    def __enter__(self):
        try:
            for number in range(1, self.count + 1):
                node = self.add(number)
                if self.count == 1 and "--replicas" not in self.flags:
                    node.origin += ("--replicas", "1")
                node.start()
                if self.secrets and number == 1:
                    self.collect_secrets(node)
            self.wait_all_up()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for node in self.nodes.values():
            node.__exit__()
        if self.secrets:
            shutil.rmtree(self.secrets, ignore_errors=True)


def run(program, *words, stdin=b"", timeout=WAIT_S, env=None):
    return subprocess.run([BIN / program, *words], input=stdin, capture_output=True, timeout=timeout,
                          env={**clean_environment(), **(env or {})})


def kvctl(*words, stdin=b"", timeout=WAIT_S):
    return run("kvctl", *words, stdin=stdin, timeout=timeout)


# ---- What tests ask and tell a cluster through one of its nodes


def load(node, pairs):
    """Puts (key, value) pairs in bulk."""
    lines = "".join(json.dumps({"key_b64": base64.b64encode(key.encode()).decode(),
                                "value_b64": base64.b64encode(value.encode()).decode()}) + "\n" for key, value in pairs)
    answer = node.kvctl("load", "-", stdin=lines.encode(), timeout=600)
    assert answer.returncode == DONE, answer.stderr


def dump(node, *flags):
    """key -> the set of its values."""
    answer = node.kvctl("dump", *flags, "--timeout", "60s", timeout=600)
    assert answer.returncode == DONE, answer.stderr
    return parse_dump(answer.stdout)


def parse_dump(text):
    kept = {}
    for line in map(json.loads, text.splitlines()):
        values = line["siblings_b64"] if "siblings_b64" in line else [line["value_b64"]]
        kept[base64.b64decode(line["key_b64"]).decode()] = {base64.b64decode(value).decode() for value in values}
    return kept


def keys_seen(node, *flags):
    answer = node.kvctl("scan", "--timeout", "30s", *flags)
    assert answer.returncode == DONE, answer.stderr
    return len(set(answer.stdout.splitlines()))


def local_copies(asked, name, keys):
    """key -> what `kvctl --json local-get NAME KEY` shows. The HTTP port of `asked` saves a process for each key."""
    copies = {}
    with contextlib.closing(http.client.HTTPConnection(asked.http, timeout=WAIT_S)) as connection:
        for key in keys:
            connection.request("GET", f"/v1/local/{urllib.parse.quote(key)}?node={name}")
            answer = connection.getresponse()
            copies[key] = json.load(answer)
            assert answer.status == 200, (key, copies[key])
    return copies


def statistic(asked, node, name):
    return asked.json("stats", node.name)[name]


def keys_held(node):
    return {m["name"]: m["keys"] for m in node.json("status")["members"]}


def members(node):
    return {m["name"]: m["status"] for m in node.json("ring")["members"]}


def plan(node):
    return node.json("plan", "show")


def change(node, *steps):
    """Begins the steps, each as typed after `kvctl plan`."""
    for step in steps:
        answer = node.kvctl("plan", *step.split())
        assert answer.returncode == DONE, (step, answer.stderr)
    commit(node)


def commit(node):
    """As an operator does: again, in seconds, where somebody who is replaced isn't known to be down yet."""
    for _ in range(100):
        answer = node.kvctl("plan", "commit")
        if b"isn't known to be down yet" not in answer.stderr:
            break
        time.sleep(0.1)
    assert answer.returncode == DONE, answer.stderr


def wait_joined(node, seconds=WAIT_S):
    answer = node.kvctl("wait", "joined", "--timeout", f"{seconds}s", timeout=seconds + 30)
    assert answer.returncode == DONE, answer.stderr


def wait_converged(node, seconds=WAIT_S):
    answer = node.kvctl("wait", "converged", "--timeout", f"{seconds}s", timeout=seconds + 30)
    assert answer.returncode == DONE, answer.stderr


def wait_hints_drained(node, seconds=WAIT_S):
    answer = node.kvctl("wait", "hints-drained", "--timeout", f"{seconds}s", timeout=seconds + 30)
    assert answer.returncode == DONE, answer.stderr


def slow(cluster, *names, milliseconds=20):
    """What these members exchange with anyone takes so long that one can look at a move halfway."""
    pairs = {tuple(sorted((name, other.name))) for name in names for other in cluster.live() if other.name != name}
    for one, other in sorted(pairs):
        answer = cluster.live()[0].kvctl("fault", "delay", one, other, str(milliseconds))
        assert answer.returncode == DONE, answer.stderr


@contextlib.contextmanager
def transfers_held_back(node):
    """Throttles transfers almost to a halt, so a ring change cannot finish inside the block however slow the test is."""
    assert node.kvctl("throttle", "10KB").returncode == DONE
    yield
    assert node.kvctl("throttle", "auto").returncode == DONE


def cut_off(cluster, name):
    """Nothing gets through between this member and the others."""
    for other in cluster.live():
        if other.name != name:
            answer = other.kvctl("fault", "drop", other.name, name)
            assert answer.returncode == DONE, answer.stderr


def cut_sites(cluster):
    """Drops all traffic between different sites, until heal() or delay_sites()."""
    for one, other in cluster.links_between_sites():
        answer = one.kvctl("fault", "drop", one.name, other.name)
        assert answer.returncode == DONE, answer.stderr


def delay_sites(cluster, milliseconds):
    """Delays the traffic between different sites in each direction. This also ends a cut."""
    for one, other in cluster.links_between_sites():
        answer = one.kvctl("fault", "delay", one.name, other.name, str(milliseconds))
        assert answer.returncode == DONE, answer.stderr


def heal(node):
    answer = node.kvctl("fault", "heal")
    assert answer.returncode == DONE, answer.stderr


def wait_share(node, share, expected):
    """Until the joiner holds this share of what it is to hold."""
    wait_until(lambda: statistic(node, node, "store.keys") >= share * expected, f"{share:.0%} of {expected} keys")


class Placement:
    """Who owns what, worked out here from the table that a node shows: clockwise from the key's partition, in each
    round every rack once."""

    def __init__(self, node):
        ring = node.json("ring", "--owners")
        self.epoch = ring["epoch"]
        self.racks = {m["name"]: m["rack"] for m in ring["members"]}
        self.table = ring["owners"]
        self.copies = min(ring["replicas"], len(set(self.table)))
        self.shift = 64 - (len(self.table).bit_length() - 1)
        self.lists = {}

    def owners(self, key):
        first = int.from_bytes(hashlib.sha1(key.encode()).digest()[:8], "big") >> self.shift
        if first not in self.lists:
            self.lists[first] = self.walk(first)
        return self.lists[first]

    def walk(self, first):
        owners = []
        while len(owners) < self.copies:
            racks = set()  # of this round
            for owner in (*self.table[first:], *self.table[:first]):
                if len(owners) < self.copies and owner not in owners and self.racks[owner] not in racks:
                    owners.append(owner)
                    racks.add(self.racks[owner])
        return owners

    def copies_of(self, keys):
        """name -> how many of the keys it owns."""
        return collections.Counter(owner for key in keys for owner in self.owners(key))


def wait_placed(cluster, keys, seconds=WAIT_S):
    """Until each of the keys, which are all there are, lies on its owners and nowhere else; of nodes that let go of
    what they don't own any more at once (DROPPED_AT_ONCE)."""
    node = cluster.live()[0]
    expected = dict(Placement(node).copies_of(keys))
    held = {}

    def placed():
        held.clear()
        held.update({name: statistic(node, cluster[name], "store.keys") for name in members(node)})
        return held == expected

    wait_until(placed, f"{expected} keys at the nodes, there are {held}", seconds)


def wait_copies(node, keys, sample=100):
    """Until so many of the keys, from all over, lie on all their owners."""
    placement = Placement(node)
    missing = {}
    for key in list(keys)[::max(1, len(keys) // sample)]:
        def complete():
            replicas = [one for one in node.json("explain", key)["replicas"] if "hint_for" not in one]
            missing[key] = (placement.owners(key), replicas)
            return [one["node"] for one in replicas if one["versions"]] == placement.owners(key)

        wait_until(complete, f"{key} to be on its owners: {missing}", 30)


def clean_environment():
    return {name: value for name, value in os.environ.items() if not name.startswith("RINGKV_")}


class ClusterTool(unittest.TestCase):
    """tools/cluster in a directory of its own."""

    known_nodes = None  # `env` is slow, and only another verb can change what it prints.

    def setUp(self):
        self.scratch = tempfile.TemporaryDirectory()
        self.directory = pathlib.Path(self.scratch.name) / "cluster"
        self.base = free_ports(80)[0]

    def tearDown(self):
        self.tool("destroy", code=None)
        self.scratch.cleanup()

    # That it returns at all shows that nodes hold none of the caller's descriptors: the pipes would stay open.
    def tool(self, verb, *words, code=0):
        self.known_nodes = None
        answer = subprocess.run([ROOT / "tools/cluster", verb, "--dir", self.directory, *words], capture_output=True,
                                text=True, timeout=120, env={**clean_environment(), "RINGKV_BIN": str(BIN)})
        if code is not None:
            self.assertEqual(answer.returncode, code, (verb, words, answer.stdout, answer.stderr))
        return answer

    def up(self, *words):
        return self.tool("up", "--base-port", str(self.base), *words)

    def nodes(self):
        """HOST:PORT,… of all that serve clients, as `env` prints it."""
        if not self.known_nodes:
            self.known_nodes = self.tool("env").stdout.splitlines()[0].removeprefix("export RINGKV_NODE=")
        return self.known_nodes

    def ctl(self, *words, code=0):
        answer = kvctl("--node", self.nodes(), *words, timeout=120)
        self.assertEqual(answer.returncode, code, (words, answer.stderr))
        return answer.stdout
