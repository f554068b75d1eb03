"""Clients that race for a few keys of a consistent bucket with gets, puts, compare-and-set, deletes and increments.

All clients begin their turns on the ticks of one clock, and most of them then take the same key. They therefore
collide even at a low rate. The keys are replaced by new ones from time to time, and now and then an old one is used.
"""
import itertools
import random

from clients import Load
from history import Fields, History
from ports import Port
from register_ports import RedisRegisterPort
from workload import PAUSE_S

KINDS = ("value", "value2", "expiring", "count")
REDIS_KINDS = ("claim", "swap", "tally")  # They use SET NX, WATCH and INCR.
TICKS_OF_GENERATION = 300


class RegisterWorkload(Load):
    """A bucket that is not consistent has no conditions. The clients then use contexts, which come closest."""

    def __init__(self, ports: list[Port], history: History, seed: int, is_consistent: bool) -> None:
        super().__init__(ports, 1.5 * PAUSE_S)
        self._history = history
        self._is_consistent = is_consistent
        self._chances = [random.Random(f"{seed} registers {number}") for number in range(len(ports))]
        self._numbers = itertools.count()
        self._keys: set[str] = set()

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        chance = self._chances[number]
        tick = int(self._history.now() / self.pause) + 1
        self.ending.wait(tick * self.pause - self._history.now())
        if chance.random() < 0.1:
            tick = chance.randint(0, tick)
        is_redis = isinstance(port, RedisRegisterPort)
        kinds = REDIS_KINDS if is_redis else KINDS
        kind = kinds[tick % len(kinds)]
        key = f"{kind}:{tick if kind == 'claim' else tick // TICKS_OF_GENERATION}"
        self._keys.add(key)
        if chance.random() < 0.2:
            self.get(port, key)
        elif is_redis:
            self._write_by_redis(port, kind, key)
        else:
            self._write(port, kind, key, chance)

    def keys(self) -> list[str]:
        return sorted(self._keys)

    def get(self, port: Port, key: str) -> Fields:
        return self._call(port, key, verb="get")

    def _call(self, port: Port, key: str, **fields: object) -> Fields:
        has_revisions = self._is_consistent and key.split(":")[0] in KINDS
        return self._history.call(port, type="register" if has_revisions else "valued", key=key, **fields)

    def _put(self) -> Fields:
        return {"verb": "put", "value": f"v{next(self._numbers)}"}

    def _write_by_redis(self, port: Port, kind: str, key: str) -> None:
        write = {"verb": "add"} if kind == "tally" else self._put()
        self._call(port, key, **write, **({"saw": []} if kind == "claim" else {}))

    def _write(self, port: Port, kind: str, key: str, chance: random.Random) -> None:
        if chance.random() < (0.7 if kind == "count" else 0.2):
            self._call(port, key, **self._change(kind, chance))
            return
        seen = self.get(port, key)
        if seen["outcome"] != "ok":
            return
        # The second write has the same condition as the first, so at most one of them may succeed.
        for _ in range(2 if chance.random() < 0.3 else 1):
            change = self._change(kind, chance)
            self._call(port, key, **change, **self._condition(seen, change["verb"], chance))

    def _change(self, kind: str, chance: random.Random) -> Fields:
        if chance.random() < (0.05 if kind == "count" else 0.15):
            change: Fields = {"verb": "delete"}
        elif kind == "count":
            change = {"verb": "add"}
        else:
            change = self._put()
            if kind == "expiring" and chance.random() < 0.5:
                change["ttl_ms"] = chance.choice((5, 100, 1000))
        return {"repeats": chance.random() < 0.5, **change}

    def _condition(self, seen: Fields, verb: str, chance: random.Random) -> Fields:
        by_context = {"saw": seen["values"], "context": seen["context"]}
        if not self._is_consistent:
            return {} if verb == "add" else by_context
        by_revision = {"saw": seen["values"], "if_revision": seen["revision"]}
        return by_revision | by_context if verb != "add" and chance.random() < 0.3 else by_revision
