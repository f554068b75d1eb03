"""Clients that fill one group of an ordered bucket after the other, and read ranges of them.

Each key is put once, at a random place in its group. A delete has the context that a scan has returned for the key.
"""
import random
import threading
from typing import Any

from clients import Load
from history import Fields, History
from ports import HttpPort, Port
from workload import PAUSE_S

ORDERED_BUCKET = "ordered"
KEYS_OF_GROUP = 30


def key_of(group: int, place: int) -> str:
    return f"ranged:{group}/{place:02}"


class RangeWorkload(Load):
    def __init__(self, ports: list[Port], history: History, seed: int) -> None:
        super().__init__(ports, PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} ranges {number}") for number in range(len(ports))]
        self._lock = threading.Lock()  # guards the two below
        self._group = -1
        self._free_places: list[int] = []

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        chance = self._chances[number]
        if chance.random() < 0.4 or self._group < 0:
            self._put(port, chance)
            return
        group = chance.randint(0, self._group) if chance.random() < 0.2 else self._group
        low, high = sorted(chance.sample(range(KEYS_OF_GROUP), 2))
        seen = self.scan(port, group, {
            "from": key_of(group, low) if chance.random() < 0.5 else None,
            "until": key_of(group, high) if chance.random() < 0.5 else None,
            "reverse": (reverse := chance.random() < 0.5), "page_size": chance.choice((1, 3, 3, 10)),
            "limit": chance.choice((1, 5, KEYS_OF_GROUP + 1)),
            "waits": isinstance(port, HttpPort) and not reverse and chance.random() < 0.2})
        if seen.get("entries") and chance.random() < 0.3:
            entry = chance.choice(seen["entries"])
            self._write(port, chance, verb="delete", key=entry["key"], context=entry["context"])

    def groups(self) -> range:
        return range(self._group + 1)

    def scan(self, port: Port, group: int, options: Fields) -> Fields:
        """Without options, it reads the whole group."""
        whole = {"from": None, "until": None, "reverse": False, "page_size": KEYS_OF_GROUP, "limit": KEYS_OF_GROUP + 1,
                 "waits": False}
        return self._history.call(port, type="ranged", verb="scan", bucket=ORDERED_BUCKET, key=f"ranged:{group}/",
                                  **whole | options)

    def _put(self, port: Port, chance: random.Random) -> None:
        with self._lock:
            if not self._free_places:
                self._group += 1
                self._free_places = chance.sample(range(KEYS_OF_GROUP), KEYS_OF_GROUP)
            key = key_of(self._group, self._free_places.pop())
        self._write(port, chance, verb="put", key=key, value=f"value of {key}", context="")

    def _write(self, port: Port, chance: random.Random, **fields: Any) -> None:
        self._history.call(port, type="ranged", bucket=ORDERED_BUCKET, primary=chance.random() < 0.7, **fields)
