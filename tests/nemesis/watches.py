"""Clients that keep changing two keys, and clients that watch those keys from the start of a run to its end."""
import contextlib
import itertools
import random

from clients import Load
from history import Fields, History
from ports import NativePort, Port
from processes import wait_until
from ranges import ORDERED_BUCKET
from workload import PAUSE_S

WATCHED = ({"key": "watched:plain"}, {"key": "watched:group/key", "bucket": ORDERED_BUCKET})
FINAL_STATE_WITHIN_S = 60  # A node reads a watched key again every 10 s, even if no notice arrives.


class WatchedWriters(Load):
    """Client n writes key n of WATCHED. Each put has a value of its own, and each write has the context of a get."""

    def __init__(self, ports: list[Port], history: History, seed: int) -> None:
        super().__init__(ports, 2 * PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} watched {number}") for number in range(len(ports))]
        self._numbers = itertools.count()

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        chance = self._chances[number]
        seen = self._history.call(port, type="watched", verb="get", **WATCHED[number])
        if seen["outcome"] != "ok":
            return
        write = {"verb": "delete"} if chance.random() < 0.15 else {"verb": "put", "value": f"v{next(self._numbers)}"}
        self._history.call(port, type="watched", context=seen["context"], saw=seen["values"],
                           primary=chance.random() < 0.5, **write, **WATCHED[number])


class Watchers(Load):
    """The clients take the keys of WATCHED in turn. Each one passes the cursor of its last answer to its next watch."""

    def __init__(self, ports: list[Port], history: History) -> None:
        super().__init__(ports, PAUSE_S / 2)
        self._history = history
        self._answers: list[Fields] = [{"after": "", "values": None} for _ in ports]

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        answer = self._history.call(port, type="watched", verb="watch", watcher=number,
                                    after=self._answers[number]["after"], **WATCHED[number % len(WATCHED)])
        if answer["outcome"] == "ok" and answer["changed"]:
            self._answers[number] = answer

    def wait_for_final_states(self, port: Port) -> None:
        """Gets each key of a healed cluster, and gives its watchers time to show the same. The checker judges them."""
        got: Fields = {}

        def get(watched: dict[str, str]) -> bool:
            got.update(self._history.call(port, type="watched", verb="get", **watched))
            return bool(got["outcome"] == "ok")

        for number, watched in enumerate(WATCHED):
            wait_until(lambda: get(watched), f"the last get of {watched['key']}")
            final = sorted(got["values"])
            with contextlib.suppress(AssertionError):
                wait_until(lambda: all(answer["values"] is not None and sorted(answer["values"]) == final
                                       for answer in self._answers[number::len(WATCHED)]),
                           "the final state", FINAL_STATE_WITHIN_S)

    def end(self) -> None:
        """A watch of the client library waits until its store is closed."""
        self.ending.set()
        for port in self.clients:
            if isinstance(port, NativePort):
                port.close()
        super().end()
