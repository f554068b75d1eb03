"""What the clients of a run asked and were answered, in order. check_history.cc reads it as JSON lines:

{"event": "call", "id", "time", "port", "type": "plain" | "counter" | "set", "verb": "get" | "put" | "delete" | "add",
 "key"}. A write also has "primary". A put or delete has the "context" of the get whose id is "after", and a put has
 its "value". An add to a set may name the member that it "removes" in the same step.
{"event": "answer", "id", "time", "outcome": "ok" | "refused" | "unknown"}. That of a get also has "values", and for a
 plain key "context" and "unconfirmed". "removed" tells whether the member to remove was there.
{"event": "healed"}: all faults have ended and all copies are equal.
"""
import dataclasses
import json
import pathlib
import threading
import time
from typing import Any, Callable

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


class History:
    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.samples: list[Sample] = []
        self.lock = threading.RLock()  # Who holds it decides the order of calls.
        self._file = path.open("w")
        self._start = time.monotonic()
        self._calls = 0

    def now(self) -> float:
        return time.monotonic() - self._start

    def begin(self, **call: Any) -> Fields:
        with self.lock:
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
            self.samples.append(Sample(call["time"], answer["time"] - call["time"], call["port"], call["verb"] != "get",
                                       answer["outcome"]))
        return answer

    def mark_healed(self) -> None:
        with self.lock:
            self._write(event="healed")

    def close(self) -> None:
        self._file.close()

    def _write(self, **event: Any) -> Fields:
        event["time"] = round(self.now(), 6)
        print(json.dumps(event), file=self._file)
        return event
