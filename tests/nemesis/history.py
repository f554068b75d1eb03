"""What the clients of a run asked and were answered, in order. check_history.cc reads it as JSON lines:

{"event": "call", "id", "time", "port", "type": "plain" | "counter" | "set", "verb": "get" | "put" | "delete" | "add",
 "key"}. A write also has "primary". A put or delete has the "context" of the get whose id is "after", and a put has
 its "value". An add to a set may name the member that it "removes" in the same step.
{"event": "answer", "id", "time", "outcome": "ok" | "refused" | "unknown"}. That of a get also has "values", and for a
 plain key "context" and "unconfirmed". "removed" tells whether the member to remove was there.
{"event": "healed"}: all faults have ended and all copies are equal.

ranges_checker.py judges the calls of the type "ranged", and watches_checker.py those of the type "watched". They
describe the further fields of those calls. A call may name a "bucket". Its "site" is that of its client, or null.

A call of the type "register" goes to a consistent bucket. A conditional write has "if_revision" and the values that
its client "saw". With "context", it sends that in place of the revision. A put may have "ttl_ms". A write that
"repeats" is sent once more after an unknown outcome. An answer that is ok has the "revision", and may have
"condition_failed". That of an add has the new count in "values". The type "valued" is the same without revisions.
values_checker.py judges both types too, and locks_checker.py describes and judges the type "lock".
Of the type "service", only the outcome is judged, by service_checker.py.
The calls of the type "mirrored" only change and read the group of mirrors.py.
indexes_checker.py describes and judges the type "indexed".
transfers_checker.py describes and judges the types "transfer" and "backup".
order_checker.py describes and judges the type "order".
"""
import dataclasses
import json
import math
import pathlib
import threading
import time
from typing import Any, Callable, Collection, Iterable

Fields = dict[str, Any]


class Refused(Exception):
    """The request has written nothing."""


class Unknown(Exception):
    """The request may have written, or may yet write."""


@dataclasses.dataclass
class Sample:
    begun: float  # seconds since the start of the run
    seconds: float
    port: str
    is_write: bool
    outcome: str


@dataclasses.dataclass
class Call:
    """A call with its answer. `begun` and `ended` are the numbers of their events."""

    asked: Fields
    begun: int
    is_after_healing: bool
    answer: Fields = dataclasses.field(default_factory=lambda: {"outcome": "unknown"})
    ended: float = math.inf

    def __str__(self) -> str:
        return f"operation {self.asked['id']}"

    @property
    def is_ok(self) -> bool:
        return bool(self.answer["outcome"] == "ok")

    @property
    def is_refused(self) -> bool:
        return bool(self.answer["outcome"] == "refused")

    def may_precede(self, read: "Call") -> bool:
        """Tells whether the read can have seen this write."""
        return not self.is_refused and self.begun < read.ended


class Violation(Exception):
    """A promise is broken. The text begins with the promise's name."""


def calls_of(kinds: Collection[str], events: Iterable[Fields]) -> list[Call]:
    """Returns the calls of these types, in the order in which they began."""
    calls: dict[int, Call] = {}
    is_healed = False
    for number, event in enumerate(events):
        if event["event"] == "healed":
            is_healed = True
        elif event["event"] == "call" and event["type"] in kinds:
            calls[event["id"]] = Call(event, number, is_healed)
        elif event["event"] == "answer" and event["id"] in calls:
            calls[event["id"]].answer, calls[event["id"]].ended = event, number
    return list(calls.values())


class History:
    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.samples: list[Sample] = []
        self.lock = threading.RLock()  # Who holds it decides the order of calls.
        self._file = path.open("w")
        self._start = time.monotonic()
        self._calls = 0
        self._open_calls: set[int] = set()
        self._answered = threading.Condition(self.lock)

    def now(self) -> float:
        return time.monotonic() - self._start

    def begin(self, **call: Any) -> Fields:
        with self.lock:
            self._open_calls.add(self._calls)
            self._calls += 1
            return self._write(event="call", id=self._calls - 1, **call)

    def perform(self, call: Fields, request: Callable[[], Fields]) -> Fields:
        """Makes the request of a call that has begun, and returns the answer."""
        try:
            fields = {"outcome": "ok", **request()}
        except (Refused, Unknown) as error:
            fields = {"outcome": type(error).__name__.lower(), "message": str(error)}
        with self.lock:
            answer = self._write(event="answer", id=call["id"], **fields)
            self._open_calls.discard(call["id"])
            self._answered.notify_all()
            # The time of a wait is no latency.
            if call["verb"] != "watch" and call["type"] != "lock" and not call.get("waits"):
                self.samples.append(Sample(call["time"], answer["time"] - call["time"], call["port"],
                                           call["verb"] not in ("get", "scan"), answer["outcome"]))
        return answer

    def call(self, port: Any, **fields: Any) -> Fields:
        """Makes a call through one of the clients of ports.py, and returns the answer."""
        call = self.begin(port=port.name, site=port.site, **fields)
        return self.perform(call, lambda: port.request(call))

    def wait_for_open_calls(self, seconds: float) -> None:
        """Waits until the calls that have begun by now are answered."""
        with self.lock:
            awaited = set(self._open_calls)
            assert self._answered.wait_for(lambda: awaited.isdisjoint(self._open_calls), seconds), "a call hangs"

    def mark_healed(self) -> None:
        with self.lock:
            self._write(event="healed")

    def close(self) -> None:
        self._file.close()

    def read_calls(self, *kinds: str) -> list[Call]:
        """The history must be closed."""
        with self.path.open() as lines:
            return calls_of(kinds, map(json.loads, lines))

    def _write(self, **event: Any) -> Fields:
        event["time"] = round(self.now(), 6)
        print(json.dumps(event), file=self._file)
        return event
