"""Decides which faults happen when. Every fault comes once in each round, in a random order."""
import contextlib
import dataclasses
import random
import sys
import time

from faults import FAULTS, GROUPS
from faulty_cluster import FaultyCluster
from history import History

HOLD_S = (1.0, 3.5)
LONG_HOLD_S = 12  # Nodes then call each other down, and hints pile up.
REST_S = (0.3, 1.5)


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
