"""A runner sends the loads of `tools/demo breadth` through one interface. A wrong answer raises DemoError."""
import json
import random
import subprocess
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from breadth_rows import Data, Load
from large_programs import DemoError, Programs, addresses_of, spent_by, spent_by_commands

FILL_BATCH = 500
WARM_UP_SHARE = 0.25  # of the length of a measurement
FIRST_WARM_UP_FACTOR = 6
KVBENCH_SECONDS_MIN = 0.1
KVBENCH_HTTP_WARM_UP_SECONDS = 1  # No flag changes it.


@dataclass(frozen=True)
class Timing:
    """The times are those of one key, or of one call that has no batch."""
    microseconds: float
    cpu_microseconds: float


@dataclass(frozen=True)
class Cluster:
    addresses: dict[str, str]  # of the first node
    pids: list[int]


def start_cluster(programs: Programs, folder: Path, nodes: int, base_port: int, cleanup: ExitStack,
                  *node_flags: str) -> Cluster:
    cleanup.callback(programs.cluster, folder, "destroy")
    programs.cluster(folder, "up", "--nodes", nodes, "--replicas", nodes, "--base-port", base_port, "--", *node_flags)
    return Cluster(addresses_of(folder / "n1"), [int(file.read_text()) for file in folder.glob("n*/pid")])


def value_of(size: int, seed: int = 0) -> str:
    """Returns a JSON object of about this size, without blanks."""
    return '{"kind":"a","note":"%s"}' % random.Random(seed).randbytes(max(1, (size - 22) // 2)).hex()


class Runner(ABC):
    def __init__(self, filler: "Driver | None", pids: Sequence[int]) -> None:
        self.filler = filler  # It stores the data that this runner's loads need.
        self.pids = list(pids)  # Their CPU time counts.

    @abstractmethod
    def measure(self, load: Load, seconds: float) -> Timing: ...

    def prepare(self, load: Load) -> None:
        if self.filler:
            self.filler.fill(load.data)

    def _timed(self, work: Callable[[], tuple[float, float]]) -> Timing:
        """`work` returns the keys that it has handled, and its seconds."""
        before = self._cpu_seconds()
        keys, seconds = work()
        return Timing(seconds / keys * 1e6, (self._cpu_seconds() - before) / keys * 1e6)

    def _cpu_seconds(self) -> float:
        return spent_by_commands().cpu_seconds + sum(spent_by(pid).cpu_seconds for pid in self.pids)


class Driver(Runner):
    """A program of tests/bench/breadth. Without another filler, it fills its store itself."""

    def __init__(self, command: Sequence[object], cleanup: ExitStack, *, filler: "Driver | None" = None,
                 servers: Sequence[int] = (), warm_up_share: float = WARM_UP_SHARE) -> None:
        self._process = subprocess.Popen(list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                         bufsize=0)
        cleanup.enter_context(self._process)
        cleanup.callback(self._process.kill)
        super().__init__(filler or self, [self._process.pid, *servers])
        self._warm_up_share = warm_up_share
        self._is_new = True
        self._filled: set[Data] = set()

    def fill(self, data: Data) -> None:
        if data in self._filled:
            return
        self._ask(Load("", "create", replace(data, keys=1)), 0)
        if data.fill:
            self._ask(Load("", data.fill, data, min(FILL_BATCH, data.keys) if data.fill == "put_many" else 1), 0)
        self._filled.add(data)

    def measure(self, load: Load, seconds: float) -> Timing:
        self._ask(load, seconds * self._warm_up_share * (FIRST_WARM_UP_FACTOR if self._is_new else 1))
        self._is_new = False
        return self._timed(lambda: self._ask(load, seconds))

    def _ask(self, load: Load, seconds: float) -> tuple[float, float]:
        assert self._process.stdin and self._process.stdout
        data = load.data
        words = (load.verb, data.bucket, data.keys, load.batch, load.callers, seconds, value_of(data.value_bytes))
        try:
            self._process.stdin.write(f"{' '.join(map(str, words))}\n".encode())
            calls, elapsed = map(float, self._process.stdout.readline().split())
        except (BrokenPipeError, ValueError):
            raise DemoError(f"the driver has failed at `{load.verb}` in the bucket {data.bucket}") from None
        return calls * load.batch, elapsed


class Kvbench(Runner):
    """kvbench has keys of its own, in the default bucket."""

    def __init__(self, programs: Programs, address: str, servers: Sequence[int], *, is_http: bool) -> None:
        super().__init__(None, servers)
        self._programs = programs
        self._warm_up_seconds = KVBENCH_HTTP_WARM_UP_SECONDS if is_http else KVBENCH_SECONDS_MIN
        self._flags = ("--http", address) if is_http else ("--node", address, "--warm-up", self._warm_up_seconds)
        self._filled: set[Data] = set()

    def prepare(self, load: Load) -> None:
        if load.data not in self._filled:
            self._run(replace(load, verb="get"), KVBENCH_SECONDS_MIN)
            self._filled.add(load.data)

    def measure(self, load: Load, seconds: float) -> Timing:
        return self._timed(lambda: self._run(load, max(seconds, KVBENCH_SECONDS_MIN), "--no-load"))

    def _run(self, load: Load, seconds: float, *flags: str) -> tuple[float, float]:
        """The result includes the warm-up, because the CPU time does too."""
        report = json.loads(self._programs.run([
            self._programs.folder / "kvbench", *self._flags, *flags, "--json", "--workload", load.verb,
            "--keys", load.data.keys, "--value-size", load.data.value_bytes, "--connections", load.callers,
            "--depth", 1, "--duration", seconds]))
        if report["errors"] or report["unknown"] or report["misses"]:
            raise DemoError(f"requests of kvbench have failed: {report}")
        if report["ops_per_s"] == 0:
            return self._run(load, 2 * seconds, "--no-load")  # The machine has stalled for the whole run.
        seconds += self._warm_up_seconds
        return report["ops_per_s"] * seconds, seconds


class Commands(Runner):
    """Starts a program for each call."""

    def __init__(self, programs: Programs, program: Sequence[object], filler: Driver, servers: Sequence[int]) -> None:
        super().__init__(filler, servers)
        self._programs = programs
        self._program = program

    def _run(self, *words: object) -> str:
        return self._programs.run([*self._program, *words])

    def _repeat(self, load: Load, seconds: float, is_right: Callable[[str], bool]) -> Timing:
        """`is_right` makes one call with the given key."""
        def work() -> tuple[float, float]:
            calls, start = 0, time.monotonic()
            while calls == 0 or time.monotonic() - start < seconds:
                if not is_right(f"{load.data.bucket}/{random.randrange(load.data.keys):010}"):
                    raise DemoError(f"{self._program[0]} gave a wrong answer to `{load.verb}`")
                calls += 1
            return calls * load.batch, time.monotonic() - start

        self._run("--version")  # The first start may have to read the program from disk.
        return self._timed(work)


class RedisCli(Commands):
    def measure(self, load: Load, seconds: float) -> Timing:
        value = value_of(load.data.value_bytes)
        calls: dict[str, Callable[[str], bool]] = {
            "get": lambda key: self._run("GET", key).strip() == value,
            "put": lambda key: self._run("SET", key, value).strip() == "OK",
        }
        return self._repeat(load, seconds, calls[load.verb])


class Kvctl(Commands):
    def measure(self, load: Load, seconds: float) -> Timing:
        value, bucket = value_of(load.data.value_bytes), ("--bucket", load.data.bucket)
        calls: dict[str, Callable[[str], bool]] = {
            "get": lambda key: self._run(*bucket, "get", key) == value,
            "put": lambda key: self._run(*bucket, "put", key, value) == "",
            "scan": lambda _: self._run(*bucket, "dump").count("\n") == load.data.keys,
        }
        return self._repeat(load, seconds, calls[load.verb])


class Import(Runner):
    """Each measurement fills a new cluster with kvctl's `verb`, which is load or restore. Both write the same rows."""

    def __init__(self, programs: Programs, verb: str, folder: Path, *, nodes: int, base_port: int) -> None:
        super().__init__(None, ())
        self._programs = programs
        self._verb = verb
        self._folder = folder
        self._nodes = nodes
        self._base_port = base_port
        self._sources = {"load": folder / "rows.jsonl", "restore": folder / "backups"}

    def prepare(self, load: Load) -> None:
        self._folder.mkdir()
        with self._sources["load"].open("w") as file:
            for row in range(load.batch):
                print(json.dumps({"key": f"row/{row:010}", "value": value_of(load.data.value_bytes, row)}), file=file)
        if self._verb == "restore":
            with self._new_cluster() as kvctl:
                kvctl("load", self._sources["load"])
                kvctl("backup", "create", self._sources["restore"])

    def measure(self, load: Load, seconds: float) -> Timing:
        def work(kvctl: Callable[..., str]) -> tuple[float, float]:
            start = time.monotonic()
            kvctl(self._verb, self._sources[self._verb])
            return load.batch, time.monotonic() - start

        with self._new_cluster() as kvctl:
            timing = self._timed(lambda: work(kvctl))
            if (keys := int(kvctl("count"))) != load.batch:
                raise DemoError(f"the cluster has {keys} keys instead of {load.batch}")
        return timing

    @contextmanager
    def _new_cluster(self) -> Iterator[Callable[..., str]]:
        """Yields a function that runs kvctl. The nodes have the default settings."""
        with ExitStack() as cleanup:
            cluster = start_cluster(self._programs, self._folder / "ring", self._nodes, self._base_port, cleanup)
            self.pids = cluster.pids
            yield lambda *words: self._programs.run(self._programs.kvctl_command(cluster.addresses["client"], *words))
        self.pids = []
