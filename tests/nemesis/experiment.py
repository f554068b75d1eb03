"""One run: starts a cluster, works on it under faults, heals it, and judges the history."""
import contextlib
import pathlib
import random
import shutil
import subprocess
from typing import Optional

from disk_shim import build_shim
from faulty_cluster import SETTLE_S, FaultyCluster
from history import History, Violation
from ports import HttpPort, NativePort, Port, RedisPort
from processes import BIN, DONE, dump, load, wait_converged, wait_until
from ranges import ORDERED_BUCKET, RangeWorkload
from ranges_checker import check_ranges
from schedule import Episode, Schedule
from watches import WatchedWriters, Watchers
from watches_checker import check_watches
from workload import Workload

CLIENTS_OF_A_PORT = 4
RESTING = {f"resting:{number}": f"value {number} " * 20 for number in range(5000)}  # Joins and leaves move these.


class Experiment:
    def __init__(self, folder: pathlib.Path, seed: int) -> None:
        self.history = History(folder / "history.jsonl")
        self.episodes: list[Episode] = []
        self.problems: list[str] = []
        self.scans = 0  # that were answered with keys
        self.changes = 0  # that watchers were told of
        self._folder = folder
        self._seed = seed

    def run(self, nodes: int, faults: list[str], seconds: float, plant: Optional[str], tls: bool) -> None:
        """Raises AssertionError if the cluster does not start. The nodes' logs are left in the folder."""
        with FaultyCluster(nodes, build_shim(self._folder), plant, tls) as cluster:
            created = cluster["n1"].kvctl("bucket", "create", ORDERED_BUCKET, "--separator", "/")
            assert created.returncode == DONE, created.stderr
            load(cluster["n1"], RESTING.items())
            try:
                self._work(cluster, faults, seconds)
            except (AssertionError, subprocess.TimeoutExpired) as error:
                self.problems.append(f"the cluster did not recover: {error}")
            for node in cluster.nodes.values():
                shutil.copy(node.directory / "err", self._folder / f"{node.name}.log")
        self.history.close()
        self._judge()

    def _ports(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> list[Port]:
        ports: list[Port] = []
        for number in range(CLIENTS_OF_A_PORT):
            ports += [NativePort(cluster, route=number > 0),
                      HttpPort(cluster, random.Random(f"{self._seed} http {number}")),
                      RedisPort(cluster, random.Random(f"{self._seed} redis {number}"))]
        return [opened.enter_context(contextlib.closing(port)) for port in ports]

    def _pairs(self, cluster: FaultyCluster, opened: contextlib.ExitStack, role: str, count: int) -> list[Port]:
        """Returns `count` native clients, and then as many HTTP clients."""
        ports: list[Port] = [NativePort(cluster, route=number == 0) for number in range(count)]
        ports += [HttpPort(cluster, random.Random(f"{self._seed} {role} {number}")) for number in range(count)]
        return [opened.enter_context(contextlib.closing(port)) for port in ports]

    def _work(self, cluster: FaultyCluster, faults: list[str], seconds: float) -> None:
        schedule = Schedule(cluster, self.history, faults, self._seed)
        self.episodes = schedule.episodes
        with contextlib.ExitStack() as opened:
            watchers = opened.enter_context(Watchers(self._pairs(cluster, opened, "watch", 2), self.history))
            with (contextlib.ExitStack() as busy,
                  Workload(self._ports(cluster, busy), self.history, self._seed) as work,
                  RangeWorkload(self._pairs(cluster, busy, "range", 1), self.history, self._seed) as ranges,
                  WatchedWriters(self._pairs(cluster, busy, "write", 1), self.history, self._seed)):
                schedule.run(seconds)
            cluster.check_running()
            cluster.finish_change()
            wait_converged(cluster["n1"], SETTLE_S)
            self.history.mark_healed()
            port = opened.enter_context(contextlib.closing(NativePort(cluster)))
            for key in work.keys():
                wait_until(lambda: work.get(port, key)["outcome"] == "ok", f"the last get of {key}")
            for group in ranges.groups():
                wait_until(lambda: ranges.scan(port, group, {})["outcome"] == "ok", f"the last scan of group {group}")
            watchers.wait_for_final_states(port)
        kept = dump(cluster["n1"], "--prefix", "resting:")
        lost = [key for key, value in RESTING.items() if kept.get(key) != {value}]
        if lost:
            self.problems.append(f"I1: {len(lost)} resting keys have changed or are gone, such as {lost[0]}")

    def _judge(self) -> None:
        with self.history.path.open() as events:
            checked = subprocess.run([BIN / "check_history"], stdin=events, capture_output=True, text=True, check=False)
        if checked.returncode != 0:
            self.problems.insert(0, (checked.stdout + checked.stderr).strip() or "check_history has crashed")
        self._judge_ranges_and_watches()
        served = {sample.port for sample in self.history.samples if sample.is_write and sample.outcome == "ok"}
        for port in sorted({NativePort.name, HttpPort.name, RedisPort.name} - served):
            self.problems.append(f"no write through the {port} port was acknowledged, so the run shows nothing")

    def _judge_ranges_and_watches(self) -> None:
        ranged, watched = self.history.read_calls("ranged"), self.history.read_calls("watched")
        for check, calls in ((check_ranges, ranged), (check_watches, watched)):
            try:
                check(calls)
            except Violation as violation:
                self.problems.append(str(violation))
        self.scans = sum(bool(call.answer.get("entries")) for call in ranged if not call.is_after_healing)
        self.changes = sum(bool(call.answer.get("changed") and call.asked["after"]) for call in watched)
        if not self.scans or not self.changes:
            self.problems.append("no scan found a key or no watcher saw a change, so the run shows nothing about them")
