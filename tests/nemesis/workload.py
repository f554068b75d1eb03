"""Clients that share a few keys at a time, and write so that the checkers can recognise every write.

A plain key gets unique values, and each put or delete has the context of a get. Update n of a counter adds 4^n, and
that of a set adds the member n. A key is retired after 30 writes, which is all that a counter has room for.
"""
import collections
import random

from clients import Load
from history import Fields, History
from ports import Port, RedisPort

WRITES_OF_KEY_MAX = 30
KEYS_IN_USE = 3  # of each type
PAUSE_S = 0.04
PLAIN_BUCKET = "plain"  # It takes no updates, so any owner stamps its writes.


def bucket_of(key: str) -> Fields:
    """The plain keys of slot 0 share the default bucket with the counters and sets."""
    kind, slot, _ = key.split(":")
    return {"bucket": PLAIN_BUCKET} if kind == "plain" and slot != "0" else {}


class Workload(Load):
    def __init__(self, ports: list[Port], history: History, seed: int) -> None:
        super().__init__(ports, PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} {number}") for number in range(len(ports))]
        # Both are guarded by the history's lock.
        self._writes: collections.Counter[str] = collections.Counter()
        self._generations: collections.Counter[tuple[str, int]] = collections.Counter()

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        chance = self._chances[number]
        kind = chance.choice(port.types)
        slot = chance.randrange(KEYS_IN_USE)
        if chance.random() < 0.05:
            self.get(port, f"{kind}:{slot}:{chance.randint(0, self._generations[kind, slot])}")
        elif kind == "plain":
            self._replace(port, slot, chance)
        elif chance.random() < 0.5:
            self.get(port, f"{kind}:{slot}:{self._generations[kind, slot]}")
        else:
            self._add(port, kind, slot, chance)

    def keys(self) -> list[str]:
        return list(self._writes)

    def get(self, port: Port, key: str) -> Fields:
        return self._history.call(port, type=key.split(":")[0], verb="get", key=key, **bucket_of(key))

    def _reserve_write(self, kind: str, slot: int) -> tuple[str, int]:
        """Returns the slot's key and the number of the write."""
        with self._history.lock:
            key = f"{kind}:{slot}:{self._generations[kind, slot]}"
            self._writes[key] += 1
            if self._writes[key] == WRITES_OF_KEY_MAX:
                self._generations[kind, slot] += 1
            return key, self._writes[key] - 1

    def _replace(self, port: Port, slot: int, chance: random.Random) -> None:
        key, number = self._reserve_write("plain", slot)
        seen = self.get(port, key)
        if seen["outcome"] != "ok":
            return
        write = {"verb": "delete"} if chance.random() < 0.25 else {"verb": "put", "value": f"{key}.{number}"}
        self._history.call(port, type="plain", key=key, context=seen["context"], after=seen["id"],
                           primary=chance.random() < 0.5, **write, **bucket_of(key))

    def _add(self, port: Port, kind: str, slot: int, chance: random.Random) -> None:
        primary = not isinstance(port, RedisPort) and chance.random() < 0.5
        # The checker numbers the updates of a key by the order of their calls.
        with self._history.lock:
            key, number = self._reserve_write(kind, slot)
            write = {"member": number} if kind == "set" else {"amount": 4 ** number}
            if kind == "set" and number > 0 and chance.random() < 0.3:
                write["removes"] = chance.randrange(number)
            call = self._history.begin(port=port.name, site=port.site, type=kind, verb="add", key=key,
                                       primary=primary, **write)
        self._history.perform(call, lambda: port.request(call))
