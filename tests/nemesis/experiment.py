"""One run: starts a cluster, works on it under faults, heals it, and judges the history."""
import contextlib
import json
import pathlib
import shutil
import subprocess

from disk_shim import build_shim
from faulty_cluster import SETTLE_S, FaultyCluster
from history import History, Violation
from parts import PARTS, Part, ServicePart
from processes import BIN, DONE, dump, load, wait_converged
from schedule import Episode, PlannedSchedule, Schedule, SickSchedule
from settings import Settings
from sites_checker import as_seen_in

RESTING = {f"resting:{number}": f"value {number} " * 20 for number in range(5000)}  # Joins and leaves move these.


class Experiment:
    def __init__(self, folder: pathlib.Path, settings: Settings) -> None:
        self.history = History(folder / "history.jsonl")
        self.episodes: list[Episode] = []
        self.problems: list[str] = []
        self.checked: list[str] = []  # what each workload has given the checkers
        self._folder = folder
        self._settings = settings
        self._parts: list[Part] = [PARTS[name](self.history, settings) for name in settings.workloads]
        if settings.has_sick_nodes:
            self._parts.append(ServicePart(self.history, settings))

    def run(self) -> None:
        """Raises AssertionError if the cluster does not start. The nodes' logs are left in the folder."""
        settings = self._settings
        shim = build_shim(self._folder)
        with FaultyCluster(settings.nodes, settings.sites, shim, settings.plant, settings.tls,
                           settings.old_node) as cluster:
            if cluster.sites:
                cluster.tell("bucket", "set", "", "--scope", "local")
            for name, flags in {name: flags for part in self._parts for name, flags in part.buckets().items()}.items():
                created = cluster["n1"].kvctl("bucket", "create", name, *flags)
                assert created.returncode == DONE, created.stderr
            load(cluster["n1"], RESTING.items())
            try:
                self._work(cluster)
            except (AssertionError, subprocess.TimeoutExpired) as error:
                self.problems.append(f"the cluster did not recover: {error}")
            for node in cluster.nodes.values():
                shutil.copy(node.directory / "err", self._folder / f"{node.name}.log")
        self.history.close()
        self._judge(cluster.sites)

    def _work(self, cluster: FaultyCluster) -> None:
        settings = self._settings
        kind = PlannedSchedule if settings.is_planned else SickSchedule if settings.has_sick_nodes else Schedule
        schedule = kind(cluster, self.history, settings.faults, settings.seed)
        self.episodes = schedule.episodes
        with contextlib.ExitStack() as opened:
            with contextlib.ExitStack() as busy:
                for part in self._parts:
                    part.start(cluster, busy, opened)
                schedule.run(settings.seconds)
            cluster.check_running()
            cluster.finish_change()
            wait_converged(cluster["n1"], SETTLE_S)
            self.history.mark_healed()
            for part in self._parts:
                part.finish(cluster, opened)
        kept = dump(cluster["n1"], "--prefix", "resting:")
        lost = [key for key, value in RESTING.items() if kept.get(key) != {value}]
        if lost:
            self.problems.append(f"I1: {len(lost)} resting keys have changed or are gone, such as {lost[0]}")

    def _check_history(self, path: pathlib.Path, remark: str = "") -> None:
        with path.open() as events:
            checked = subprocess.run([BIN / "check_history"], stdin=events, capture_output=True, text=True, check=False)
        if checked.returncode != 0:
            said = (checked.stdout + checked.stderr).strip() or "check_history has crashed"
            self.problems.insert(0, said + remark)

    def _judge(self, sites: list[str]) -> None:
        if not sites:
            self._check_history(self.history.path)
        for site in sites:
            path = self._folder / f"history-{site}.jsonl"
            with self.history.path.open() as lines, path.open("w") as seen:
                seen.writelines(json.dumps(event) + "\n" for event in as_seen_in(site, map(json.loads, lines)))
            self._check_history(path, f" (in {path.name})")
        for part in self._parts:
            try:
                self.checked.append(part.judge(self.episodes))
            except Violation as violation:
                self.problems.append(str(violation))
