"""Decides which faults happen when. Every fault comes once in each round, in a random order."""
import contextlib
import dataclasses
import random
import sys
import time

from faults import FAULTS, GROUPS
from faulty_cluster import SETTLE_S, FaultyCluster
from history import History
from planned_events import PLANNED_EVENTS
from processes import DONE, wait_until
from sicknesses import SICKNESSES, grace_of

HOLD_S = (1.0, 3.5)
LONG_HOLD_S = 12  # Nodes then call each other down, and hints pile up.
REST_S = (0.3, 1.5)
MOVE_AWAY_S = 3  # The HTTP and Redis clients finish their requests to a node that is about to fall sick.
JUDGED_S = 10
RESTARTS_IN_ROUND = 6


@dataclasses.dataclass
class Episode:
    fault: str
    details: str
    begun: float
    ended: float = 0
    ready: float = 0  # The fault was in full effect from this time until the next one.
    undone: float = 0


class Schedule:
    def __init__(self, cluster: FaultyCluster, history: History, faults: list[str], seed: int) -> None:
        self.episodes: list[Episode] = []
        self._cluster = cluster
        self._history = history
        self._faults = faults
        self._chance = random.Random(seed)

    def run(self, seconds: float) -> None:
        """The first round has one short fault at a time, so that a short run sees all of them."""
        end = self._history.now() + seconds
        waiting = self._chance.sample(self._faults, len(self._faults))
        waiting.sort(key=lambda fault: fault != "cut-sites")  # A slow machine may not finish the round.
        is_first_round = True
        while self._history.now() < end:
            time.sleep(self._chance.uniform(*REST_S))
            self._cluster.check_running()
            fault = next(filter(self._is_possible, waiting), None)
            if fault is None:
                waiting = self._chance.sample(self._faults, len(self._faults))
                is_first_round = False
                continue
            waiting.remove(fault)
            hold = self._chance.uniform(*HOLD_S)
            if is_first_round:
                self._inject([fault], hold)
            else:
                self._inject(self._with_second(fault), LONG_HOLD_S if self._chance.random() < 0.1 else hold)

    def _is_possible(self, fault: str) -> bool:
        return {"join": self._cluster.can_grow(), "leave": self._cluster.can_shrink()}.get(fault, True)

    def _wait_for_health(self) -> None:
        self._cluster.wait_all_up()
        wait_until(lambda: self._cluster["n1"].kvctl("health").returncode == DONE, "a healthy cluster", SETTLE_S)

    def _with_second(self, fault: str) -> list[str]:
        others = [other for group in GROUPS if fault not in group for other in group
                  if other in self._faults and self._is_possible(other)]
        if not others or self._chance.random() < 0.5:
            return [fault]
        return sorted((fault, self._chance.choice(others)), key=list(FAULTS).index)

    def _inject(self, faults: list[str], seconds: float) -> None:
        with contextlib.ExitStack() as injected:
            for fault in faults:
                episode = Episode(fault, "", self._history.now())
                injected.callback(self._end, episode)
                episode.details = injected.enter_context(FAULTS[fault](self._cluster, self._chance))
                episode.ready = self._history.now()
                injected.callback(self._undo, episode)
                self.episodes.append(episode)
                print(f"{episode.begun:7.1f} s  {fault} {episode.details}", file=sys.stderr)
            time.sleep(seconds)

    def _undo(self, episode: Episode) -> None:
        episode.undone = self._history.now()

    def _end(self, episode: Episode) -> None:
        episode.ended = self._history.now()


class SickSchedule(Schedule):
    """One node at a time is sick. An episode is `ready` when its grace has passed."""

    def run(self, seconds: float) -> None:
        """Runs whole rounds, and at least one."""
        end = self._history.now() + seconds
        while not self.episodes or self._history.now() < end:
            for sickness in self._chance.sample(self._faults, len(self._faults)):
                self._sicken(sickness)

    def _sicken(self, sickness: str) -> None:
        cluster = self._cluster
        self._wait_for_health()
        node = cluster.sick = self._chance.choice(cluster.staying())
        time.sleep(MOVE_AWAY_S)
        now = self._history.now()
        episode = Episode(sickness, node.name, now, ready=now + grace_of(sickness))
        print(f"{now:7.1f} s  {sickness} {node.name}", file=sys.stderr)
        with SICKNESSES[sickness](cluster, node):
            time.sleep(grace_of(sickness) + JUDGED_S)
            self._undo(episode)
        self._end(episode)
        self.episodes.append(episode)
        cluster.sick = None
        cluster.check_running()


class PlannedSchedule(Schedule):
    """One planned event at a time, each in a healthy cluster."""

    def run(self, seconds: float) -> None:
        """Runs whole rounds, and at least one."""
        end = self._history.now() + seconds
        events = [event for event in self._faults for _ in range(RESTARTS_IN_ROUND if event == "restart" else 1)]
        while True:
            for event in filter(self._is_possible, self._chance.sample(events, len(events))):
                self._carry_out(event)
            time.sleep(self._chance.uniform(*REST_S))
            if self._history.now() >= end:
                return

    def _carry_out(self, event: str) -> None:
        self._wait_for_health()
        begun = self._history.now()
        node = PLANNED_EVENTS[event](self._cluster, self._history, self._chance)
        ended = self._history.now()
        self.episodes.append(Episode(event, node.name, begun, ended=ended, ready=begun, undone=ended))
        print(f"{begun:7.1f} s  {event} {node.name}", file=sys.stderr)
        self._cluster.check_running()
