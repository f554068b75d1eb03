"""Clients that use every kind of bucket. Each turn takes a new key, so every node is the first owner of some."""
import itertools
import random
from typing import Sequence

from clients import Load
from history import Fields, History
from ports import Port, RedisPort, checked
from workload import PAUSE_S

SERVICE_BUCKETS: dict[str, Sequence[str]] = {
    f"{layout}-{conflict}": ("--conflict", conflict, *flags) for conflict in ("siblings", "lww", "consistent")
    for layout, flags in (("plain", ()), ("ordered", ("--separator", "/")))}


class SelectingRedisPort(RedisPort):
    def request(self, call: Fields) -> Fields:
        key = call["key"]
        command = {"get": ("GET", key), "put": ("SET", key, "v"), "add": ("INCR", key), "delete": ("DEL", key)}
        with self._connected() as connection:
            for reply in connection.pipeline([("SELECT", call["bucket"]), command[call["verb"]]]):
                checked(reply)
        return {}


class ServiceWorkload(Load):
    def __init__(self, ports: list[Port], history: History) -> None:
        super().__init__(ports, PAUSE_S)
        self._history = history
        self._buckets = [itertools.cycle(SERVICE_BUCKETS) for _ in ports]
        self._numbers = itertools.count()

    def turn(self, number: int, port: Port, chance: random.Random) -> None:
        key = {"type": "service", "bucket": next(self._buckets[number]), "key": f"{next(self._numbers)}/k"}
        if chance.random() < 0.3 and not key["bucket"].endswith("lww"):  # Such a bucket has no counters.
            self._history.call(port, verb="add", amount=1, primary=False, **key)
        else:
            self._history.call(port, verb="put", value="v", context="", primary=False, **key)
        seen = self._history.call(port, verb="get", **key)
        if seen["outcome"] == "ok" and chance.random() < 0.3:
            self._history.call(port, verb="delete", context=seen.get("context"), primary=False, **key)
