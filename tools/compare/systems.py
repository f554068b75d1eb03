"""The compared systems. Each constructor starts servers and stores all keys. Measurements return a rate per second."""
import re
import signal
import tempfile
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from figures import ComparisonError, dqlite_benchmark_rate, kvbench_rate, valkey_benchmark_rate
from processes import HOST, require_free, run, start_server, wait_until

ROOT = Path(__file__).resolve().parents[2]
PEER_PROGRAMS = ROOT / "build/compare/bin"
DRIVER = PEER_PROGRAMS / "driver"
CLIENTS = 48
VALUE_BYTES = 100
# valkey-benchmark fills in 12 digits, which gives the names of `kvbench --groups 1`.
RANDOM_KEY = "bench:0/0__rand_int__"
SET = f"SET {RANDOM_KEY} __data__"
GET = f"GET {RANDOM_KEY}"
INCREMENT = "INCR counter"
# Without a timeout, these answer only when one replica has the write. An error ends valkey-benchmark.
WAIT_FOR_MEMORY = "WAIT 1 0"
WAIT_FOR_DISKS = "WAITAOF 1 1 0"
# The Redis port selects the bucket db1 as database 1.
CONSISTENT_DATABASE = 1
CONSISTENT_BUCKET = f"db{CONSISTENT_DATABASE}"


@dataclass(frozen=True)
class Bench:
    """The settings and load generators that the systems share. `cleanup` ends the servers."""
    programs: Path
    keys: int
    seconds: int
    scratch: Path
    cleanup: ExitStack

    def valkey_benchmark(self, port: int, *arguments: object) -> str:
        return run(PEER_PROGRAMS / "valkey-benchmark", "-h", HOST, "-p", port, "--csv", "-c", CLIENTS,
                   "-r", self.keys, "-d", VALUE_BYTES, *arguments)

    def command_rate(self, port: int, *commands: str, database: int = 0) -> float:
        return valkey_benchmark_rate(self.valkey_benchmark(
            port, "--dbnum", database, "--warmup", 1, "--duration", self.seconds,
            "--", *" ; ".join(commands).split()))

    def driver(self, workload: str, ports: list[int], *flags: object) -> str:
        return run(DRIVER, "-workload", workload, "-endpoints", ",".join(f"{HOST}:{port}" for port in ports),
                   "-clients", CLIENTS, "-keys", self.keys, "-value-size", VALUE_BYTES,
                   "-duration", f"{self.seconds}s", *flags)


def version_of(program: Path) -> str:
    found = re.search(r"\d+\.\d+\.\d+( \(\w+\))?", run(program, "--version"))
    return found[0] if found else "(unknown version)"


def newest_etcd() -> Path:
    return max(PEER_PROGRAMS / "etcd", ROOT / "build/etcd-server/usr/bin/etcd",
               key=lambda program: [int(number) for number in re.findall(r"\d+", version_of(program))])


class Ringkv:
    """Three nodes with the default quorums, on ports up to `base_port` + 33."""

    def __init__(self, bench: Bench, base_port: int, kvnode: Path, build: str) -> None:
        self.name = f"ringkv, {build}"
        self.version = version_of(kvnode)
        self._bench = bench
        self._node = f"{HOST}:{base_port + 11}"
        self._redis_port = base_port + 12
        folder = bench.scratch / build
        folder.mkdir()
        (folder / "kvnode").symlink_to(kvnode)
        (folder / "kvctl").symlink_to(bench.programs / "kvctl")
        cluster = ("env", f"RINGKV_BIN={folder}", ROOT / "tools/cluster")
        bench.cleanup.callback(run, *cluster, "destroy", "--dir", folder / "ring")
        run(*cluster, "up", "--dir", folder / "ring", "--nodes", 3, "--base-port", base_port)
        self._fill()

    def add_consistent_bucket(self) -> None:
        self._kvctl("bucket", "create", CONSISTENT_BUCKET, "--conflict", "consistent")
        self._fill("--bucket", CONSISTENT_BUCKET)

    def rate(self, workload: str, *flags: str) -> float:
        return self._measure(workload, "--no-load", "--keys", self._bench.keys, "--groups", 1, *flags)

    def one_writer(self) -> float:
        return self._measure("put", "--no-load", "--keys", self._bench.keys, "--groups", 1,
                             "--bucket", CONSISTENT_BUCKET, clients=1)

    def compare_and_set(self) -> float:
        return self._measure("contended", "--bucket", CONSISTENT_BUCKET)

    def increment(self) -> float:
        """kvbench has no increments, so valkey-benchmark sends them to the first node's Redis port."""
        rate = self._bench.command_rate(self._redis_port, INCREMENT, database=CONSISTENT_DATABASE)
        self._settle()
        return rate

    def _fill(self, *flags: str) -> None:
        self._kvbench("get", "--keys", self._bench.keys, "--groups", 1, "--warm-up", 0.1, "--duration", 0.1, *flags)

    def _measure(self, workload: str, *flags: object, clients: int = CLIENTS) -> float:
        return self._kvbench(workload, "--depth", 1, "--duration", self._bench.seconds, *flags, clients=clients)

    def _kvbench(self, workload: str, *flags: object, clients: int = CLIENTS) -> float:
        output = run(self._bench.programs / "kvbench", "--node", self._node, "--json", "--workload", workload,
                     "--connections", clients, "--value-size", VALUE_BYTES, *flags)
        self._settle()
        return kvbench_rate(output)

    def _kvctl(self, *words: str) -> str:
        return run(self._bench.programs / "kvctl", "--node", self._node, "--json", *words)

    def _settle(self) -> None:
        """Background work would slow down the system that is measured next."""
        busy = re.compile(r'"engine.(compactions_running|flushes_running|compaction_pending)": *[1-9]')
        wait_until("ringkv has finished its compactions",
                   lambda: not any(busy.search(self._kvctl("stats", node)) for node in ("n1", "n2", "n3")))


class Etcd:
    """Three members with the default settings, on six ports from `base_port` on."""

    def __init__(self, bench: Bench, base_port: int, program: Path) -> None:
        self.name = f"etcd {version_of(program)}"
        self._bench = bench
        self._ports = [base_port, base_port + 2, base_port + 4]
        members = ",".join(f"etcd-{port}=http://{HOST}:{port + 1}" for port in self._ports)
        for port in self._ports:
            name, client, peer = f"etcd-{port}", f"http://{HOST}:{port}", f"http://{HOST}:{port + 1}"
            start_server(bench.cleanup, bench.scratch / name, port, program, "--name", name,
                         "--listen-client-urls", client, "--advertise-client-urls", client,
                         "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                         "--initial-cluster", members, "--logger", "zap", "--log-level", "error")
        bench.driver("etcd-fill", self._ports)

    def rate(self, workload: str) -> float:
        return float(self._bench.driver(f"etcd-{workload}", self._ports))


class Dqlite:
    """Three nodes of dqlite-benchmark, on three ports from `base_port` on. Each measurement makes a new cluster."""

    def __init__(self, bench: Bench, base_port: int) -> None:
        self.name = f"dqlite {run('dpkg-query', '-W', '-f', '${source:Upstream-Version}', 'libdqlite0')}"
        self._bench = bench
        self._ports = [base_port, base_port + 1, base_port + 2]
        self._leader = f"{HOST}:{base_port}"

    def one_writer(self) -> float:
        """dqlite-benchmark doesn't wait until three nodes vote, so the last node joins, and then restarts to write."""
        with ExitStack() as cleanup:
            folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(dir=self._bench.scratch)))
            for joined, port in enumerate(self._ports, 1):
                server = start_server(cleanup, folder / str(port), port, *self._command(folder, port))
                wait_until("a dqlite node has joined", lambda: len(self._roles()) == joined)
            wait_until("all three dqlite nodes vote", self._all_vote)
            server.kill()
            server.wait()
            require_free(self._ports[-1])
            run(*self._command(folder, self._ports[-1]), "--driver", "--workers", 1,
                "--cluster", ",".join(f"{HOST}:{port}" for port in self._ports),
                "--duration", 1 + self._bench.seconds, "--key-size", len(RANDOM_KEY), "--value-size", VALUE_BYTES)
            if not self._all_vote():
                raise ComparisonError("a dqlite node lost its vote during the measurement")
            report = "".join(path.read_text() for path in folder.glob("*/results/0-exec-*"))
        return dqlite_benchmark_rate(report, 1, self._bench.seconds)

    def _command(self, folder: Path, port: int) -> list[object]:
        joining = ["--join", self._leader] if port != self._ports[0] else []
        return ["dqlite-benchmark", "--dir", folder, "--db", f"{HOST}:{port}", *joining]

    def _roles(self) -> list[str]:
        return [line.rpartition("|")[2] for line in run("dqlite", "-s", self._leader, "roles", ".cluster").split()]

    def _all_vote(self) -> bool:
        return self._roles() == ["voter"] * 3


class Valkey:
    """A primary on `port`, and its replicas on the next ports. Snapshots are off."""

    def __init__(self, bench: Bench, port: int, *, replicas: int, synced: bool) -> None:
        program = PEER_PROGRAMS / "valkey-server"
        self.name = f"Valkey {version_of(program)}"
        self._bench = bench
        self._port = port
        self._ports = range(port, port + 1 + replicas)
        self._servers = [
            start_server(bench.cleanup, bench.scratch / f"valkey-{own}", own, program, "--bind", HOST, "--port", own,
                         "--save", "", "--appendonly", "yes" if synced else "no", "--appendfsync", "always",
                         "--repl-diskless-sync-delay", 0, *(("--replicaof", HOST, port) if own != port else ()))
            for own in self._ports]
        wait_until("Valkey's replicas are online", lambda: self._ask(port, "INFO").count("state=online") == replicas)
        bench.valkey_benchmark(port, "--sequential", "-n", bench.keys, "--", *SET.split())
        wait_until("each Valkey server has all keys",
                   lambda: all(self._ask(own, "DBSIZE").strip() == str(bench.keys) for own in self._ports))
        self._settle()
        if synced:
            self._check_waitaof()

    def rate(self, *commands: str) -> float:
        rate = self._bench.command_rate(self._port, *commands)
        self._settle()
        return rate

    def get(self) -> float:
        rate = self.rate(GET)
        if "keyspace_misses:0" not in self._ask(self._port, "INFO").split():
            raise ComparisonError("some of Valkey's gets found no key")
        return rate

    def compare_and_set(self) -> float:
        rate = float(self._bench.driver("valkey-contended", [self._port]))
        self._settle()
        return rate

    def _check_waitaof(self) -> None:
        """valkey-benchmark ignores WAITAOF's counts, so this checks that they depend on the replicas."""
        replicas = self._servers[1:]
        for replica in replicas:
            replica.send_signal(signal.SIGSTOP)
        frozen = self._ask(self._port, INCREMENT, "WAITAOF 1 1 500").split()[1:]
        for replica in replicas:
            replica.send_signal(signal.SIGCONT)
        running = self._ask(self._port, INCREMENT, f"WAITAOF 1 {len(replicas)} 30000").split()[1:]
        if frozen != ["1", "0"] or running != ["1", str(len(replicas))]:
            raise ComparisonError(f"WAITAOF answered {frozen} with frozen replicas, and {running} with running ones")

    def _ask(self, port: int, *commands: str) -> str:
        return run(PEER_PROGRAMS / "valkey-cli", "-h", HOST, "-p", port, standard_input="\n".join(commands) + "\n")

    def _settle(self) -> None:
        wait_until("Valkey has rewritten its logs",
                   lambda: all("aof_rewrite_in_progress:0" in self._ask(port, "INFO") for port in self._ports))
