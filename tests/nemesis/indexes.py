"""Clients that change JSON values in two indexed buckets, and scan the indexes. indexes_checker.py has the calls.

The clients race for the keys of one batch, and then go on to the next. A write of unknown outcome excuses its key from
later scans, so new keys keep the check strict.
"""
import itertools
import json
import random
from typing import Any

from clients import Load
from history import Fields, History
from ports import Port
from workload import PAUSE_S

INDEXED_BUCKETS = {"indexed": "siblings", "indexed-consistent": "consistent"}
STATES = ("done", "new", "open")
RANKS = range(-2, 12)  # As text, they would sort differently.
KEYS_OF_BATCH = 16  # in each bucket
WRITES_OF_BATCH = 100


class IndexWorkload(Load):
    def __init__(self, ports: list[Port], history: History, seed: int) -> None:
        super().__init__(ports, 2 * PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} indexes {number}") for number in range(len(ports))]
        self._numbers = itertools.count()
        self._batch = 0

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        chance = self._chances[number]
        bucket = chance.choice(list(INDEXED_BUCKETS))
        if chance.random() < 0.6:
            self._write(port, bucket, chance)
            return
        batch = chance.randint(0, self._batch) if chance.random() < 0.3 else self._batch
        equal: list[Any] = [batch, chance.choice(STATES)] if chance.random() < 0.5 else [batch]
        low, high = sorted(chance.sample(STATES if len(equal) == 1 else RANKS, 2))
        self.scan(port, bucket, {
            "equal": equal, "from": low if chance.random() < 0.3 else None,
            "until": high if chance.random() < 0.3 else None, "reverse": chance.random() < 0.5,
            "page_size": chance.choice((1, 3, 20, 20)), "limit": chance.choice((5, None, None))})

    def scan(self, port: Port, bucket: str, options: Fields) -> Fields:
        """Without options, it reads the whole index."""
        whole: Fields = {"equal": [], "from": None, "until": None, "reverse": False, "page_size": 100, "limit": None}
        return self._history.call(port, type="indexed", verb="scan", bucket=bucket, key="", **whole | options)

    def _write(self, port: Port, bucket: str, chance: random.Random) -> None:
        number = next(self._numbers)
        batch = self._batch = number // WRITES_OF_BATCH
        place = {"type": "indexed", "bucket": bucket, "key": f"indexed:{batch}:{chance.randrange(KEYS_OF_BATCH)}"}
        if INDEXED_BUCKETS[bucket] == "siblings" and chance.random() < 0.25:
            seen: Fields = {"outcome": "ok", "values": [], "context": ""}  # The put then adds a sibling.
        else:
            seen = self._history.call(port, verb="get", **place)
        if seen["outcome"] != "ok":
            return
        fields: Fields = {"batch": batch, "state": chance.choice(STATES), "rank": chance.choice(RANKS)}
        if seen["values"] and chance.random() < 0.3:
            fields = json.loads(seen["values"][0])  # The key keeps its position.
        elif chance.random() < 0.1:
            fields["rank"] = None  # The index skips the key.
        deletes = seen["values"] and chance.random() < 0.2
        write = {"verb": "delete"} if deletes else {"verb": "put", "value": json.dumps({**fields, "id": number})}
        self._history.call(port, context=seen["context"], saw=seen["values"],
                           primary=INDEXED_BUCKETS[bucket] == "consistent" or chance.random() < 0.8, **write, **place)
