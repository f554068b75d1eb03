"""Starts the servers and drivers of `tools/demo breadth`, each when the first row needs it."""
import shutil
import socket
import subprocess
import time
from contextlib import ExitStack
from functools import cached_property
from pathlib import Path

from breadth_rows import KVROCKS, Side
from breadth_runners import Cluster, Driver, Import, Kvbench, Kvctl, RedisCli, Runner, start_cluster
from large_programs import ROOT, DemoError, Programs, spent_by

DRIVERS = ROOT / "tests/bench/breadth"
KVROCKS_PROGRAM = ROOT / "build/kvrocks/bin/kvrocks"
PYTHON = "/usr/bin/python3"  # Another Python doesn't see Debian's diskcache.
HOST = "127.0.0.1"
SERVER_MEMORY_MIB = 2048
IMPORT_PORT_OFFSET = 100
IDLE_WINDOW_SECONDS = 0.02
IDLE_CORES_MAX = 0.2
SETTLE_SECONDS_MAX = 5
JIT_WARM_UP_SHARE = 1.5  # Node.js optimises a function only after many calls.

# The arguments of the C++ driver, behind its folder.
CPP_STORES = {
    "embedded C++": ("ringkv", "buffered"),
    "embedded C++, synced": ("ringkv", "synced"),
    "embedded C++, inline_writes": ("inline_writes", "buffered"),
    "embedded C++, inline_writes, synced": ("inline_writes", "synced"),
    "RocksDB": ("RocksDB", "buffered"),
    "RocksDB, synced": ("RocksDB", "synced"),
}
PYTHON_STORES = {"embedded Python": "embedded", "Python dict": "dict", "diskcache, synced": "diskcache"}
IMPORT_VERBS = {"kvctl load": "load", "kvctl restore": "restore"}


class Bench:
    """`cleanup` ends all processes."""

    def __init__(self, programs: Programs, python_package: Path, base_port: int, scratch: Path,
                 cleanup: ExitStack) -> None:
        self._programs = programs
        self._python_package = python_package
        self._base_port = base_port
        self._scratch = scratch
        self._cleanup = cleanup
        self._clusters: dict[int, Cluster] = {}
        self._runners: dict[Side, Runner] = {}

    def runner(self, side: Side) -> Runner:
        if side not in self._runners:
            self._runners[side] = self._start_client(side) if side.nodes else self._start_store(side.interface)
        return self._runners[side]

    def settle(self) -> None:
        """Waits for flushes and compactions, which would slow down whatever is measured next."""
        pids = {pid for runner in self._runners.values() for pid in runner.pids}
        deadline = time.monotonic() + SETTLE_SECONDS_MAX
        while time.monotonic() < deadline:
            before = sum(spent_by(pid).cpu_seconds for pid in pids)
            time.sleep(IDLE_WINDOW_SECONDS)
            if sum(spent_by(pid).cpu_seconds for pid in pids) - before < IDLE_CORES_MAX * IDLE_WINDOW_SECONDS:
                return

    def _driver(self, side: Side) -> Driver:
        runner = self.runner(side)
        assert isinstance(runner, Driver)
        return runner

    def _start_store(self, interface: str) -> Runner:
        folder = self._scratch / interface
        if interface in CPP_STORES:
            return Driver([self._programs.folder / "breadth_driver", folder, *CPP_STORES[interface]], self._cleanup)
        if interface in PYTHON_STORES:
            return Driver(self._python_driver(PYTHON_STORES[interface], folder), self._cleanup)
        if interface == "Python dict, another process":
            # This driver opens the store at its first load, so the holder has opened it before.
            holder = self._driver(Side("Python dict"))
            return Driver(self._python_driver("dict", self._scratch / "Python dict"), self._cleanup, filler=holder,
                          servers=holder.pids)
        port, pid = self._kvrocks
        if interface == "redis-cli":
            return RedisCli(self._programs, ["redis-cli", "-h", HOST, "-p", port], self._driver(KVROCKS), [pid])
        return Driver([self._go_driver, "kvrocks", f"{HOST}:{port}"], self._cleanup, servers=[pid])

    def _start_client(self, side: Side) -> Runner:
        if side.interface in IMPORT_VERBS:
            verb = IMPORT_VERBS[side.interface]
            return Import(self._programs, verb, self._scratch / f"{verb}-{side.nodes}", nodes=side.nodes,
                          base_port=self._base_port + IMPORT_PORT_OFFSET)
        cluster = self._cluster(side.nodes)
        node, http = cluster.addresses["client"], cluster.addresses["http"]
        if side.interface == "native client":
            return Driver([self._programs.folder / "breadth_driver", node, "client", "buffered"], self._cleanup,
                          servers=cluster.pids)
        filler = self._driver(Side("native client", side.nodes))
        command: list[object]
        match side.interface:
            case "kvbench":
                return Kvbench(self._programs, node, cluster.pids, is_http=False)
            case "kvbench over HTTP":
                return Kvbench(self._programs, http, cluster.pids, is_http=True)
            case "kvctl":
                return Kvctl(self._programs, self._programs.kvctl_command(node), filler, cluster.pids)
            case "Python client":
                command = self._python_driver("client", node)
            case "asyncio":
                command = self._python_driver("asyncio", node)
            case "TypeScript":
                return Driver(["node", self._typescript_driver, http], self._cleanup, filler=filler,
                              servers=cluster.pids, warm_up_share=JIT_WARM_UP_SHARE)
            case "Redis":
                command = [self._go_driver, "redis", cluster.addresses["resp"]]
            case _:
                command = [self._go_driver, side.interface.lower(), http]
        return Driver(command, self._cleanup, filler=filler, servers=cluster.pids)

    def _cluster(self, nodes: int) -> Cluster:
        if nodes not in self._clusters:
            self._clusters[nodes] = start_cluster(
                self._programs, self._scratch / f"cluster-{nodes}", nodes, self._base_port + 20 * nodes, self._cleanup,
                "--durability", "buffered", "--memory", f"{SERVER_MEMORY_MIB}Mi")
        return self._clusters[nodes]

    @cached_property
    def _kvrocks(self) -> tuple[int, int]:
        """Returns its port and process id. It has one worker, as a node has one loop."""
        port = self._base_port
        try:
            socket.create_server((HOST, port)).close()
        except OSError:
            raise DemoError(f"port {port} is in use; choose other ports with --base-port") from None
        command = [KVROCKS_PROGRAM, "--bind", HOST, "--port", port, "--dir", self._scratch / "kvrocks-data",
                   "--workers", 1, "--rocksdb.block_cache_size", SERVER_MEMORY_MIB]
        server = self._cleanup.enter_context(subprocess.Popen(list(map(str, command)), stdout=subprocess.DEVNULL))
        self._cleanup.callback(server.kill)

        def listens() -> bool:
            if server.poll() is not None:
                raise DemoError(f"Kvrocks has exited with {server.returncode}")
            with socket.socket() as probe:
                return probe.connect_ex((HOST, port)) == 0

        self._programs.wait_until("Kvrocks listens", listens)
        return port, server.pid

    def _python_driver(self, *words: object) -> list[object]:
        library = self._programs.folder.parent / "lib/libringkv.so.0"
        return ["env", f"PYTHONPATH={self._python_package}", f"RINGKV_LIBRARY={library}", PYTHON, "-B",
                DRIVERS / "driver.py", *words]

    @cached_property
    def _go_driver(self) -> Path:
        gopath = self._scratch / "go"
        shutil.copytree(ROOT / "clients/go", gopath / "src/ringkv")
        self._programs.run(["env", "GO111MODULE=off", "CGO_ENABLED=0", f"GOPATH=/usr/share/gocode:{gopath}", "go",
                            "build", "-trimpath", "-o", gopath / "driver", *sorted(DRIVERS.glob("*.go"))])
        return gopath / "driver"

    @cached_property
    def _typescript_driver(self) -> Path:
        project = self._scratch / "typescript"
        package = project / "node_modules/ringkv"
        package.mkdir(parents=True)
        self._programs.run([ROOT / "packaging/build-npm", "--install-tools"], is_limited=False)
        archive = self._programs.run([ROOT / "packaging/build-npm", project]).strip()
        self._programs.run(["tar", "--extract", "--strip-components=1", "--file", archive, "--directory", package])
        return Path(shutil.copy(DRIVERS / "driver.mjs", project))
