"""Judges the calls of the type "watched".

Each put has a unique value. A put or delete lists in "saw" the values of the get whose context it has. A watch names
its "watcher", whose calls follow each other, and passes that watcher's last cursor. Its answer has "changed" and
"values". The last get after the healing shows a key's final state.
"""
import bisect
import collections
from typing import Optional

from history import Call, Violation


class Writes:
    """The puts and deletes of one key."""

    def __init__(self, calls: list[Call]) -> None:
        writes = [call for call in calls if call.asked["verb"] in ("put", "delete")]
        self.puts = {write.asked["value"]: write for write in writes if write.asked["verb"] == "put"}
        self._blind = [write for write in writes if not write.is_refused and not write.asked["saw"]]
        self._replacers: dict[str, list[Call]] = collections.defaultdict(list)
        for write in writes:
            for value in write.asked["saw"]:
                self._replacers[value].append(write)

    def may_be_replaced(self, value: str, watch: Call) -> bool:
        """A write that saw no value can replace one too, because the client library adds what it remembers."""
        first = bisect.bisect_right(self._blind, self.puts[value].begun, key=lambda write: write.begun)
        return any(write.may_precede(watch) for write in self._replacers[value] + self._blind[first:first + 1])


class Watcher:
    """What one client knows from the answers that it has had."""

    def __init__(self, writes: Writes) -> None:
        self.last: Optional[Call] = None
        self._writes = writes
        self._past: set[str] = set()  # values that this client knows to be replaced or deleted

    def values(self) -> set[str]:
        return set(self.last.answer["values"]) if self.last else set()

    def take(self, watch: Call) -> None:
        before, shown = self.values(), set(watch.answer["values"])
        for value in sorted(shown):
            self._check_written(watch, value)
            self._add_to_past(self._writes.puts[value].asked["saw"])
        if back := shown & self._past:
            raise Violation(f"watch order: {watch} goes back to {min(back)}, which was replaced or deleted")
        for value in sorted(before - shown):
            if not self._writes.may_be_replaced(value, watch):
                raise Violation(f"watch order: {watch} goes back to a state without {value}, which nothing replaced")
            self._add_to_past([value])
        if self.last and shown == before:
            raise Violation(f"watch repeat: {watch} reports a change, and shows the same as {self.last}")
        self.last = watch

    def _check_written(self, watch: Call, value: str) -> None:
        put = self._writes.puts.get(value)
        if put is None or put.begun > watch.ended:
            raise Violation(f"I6: {watch} shows {value}, which nobody had written")
        if put.is_refused:
            raise Violation(f"I5: {watch} shows {value}, whose put was refused in {put}")

    def _add_to_past(self, values: list[str]) -> None:
        """Adds these values, and all that their puts have replaced."""
        waiting = list(values)
        while waiting:
            value = waiting.pop()
            if value not in self._past and value in self._writes.puts:
                self._past.add(value)
                waiting += self._writes.puts[value].asked["saw"]


def check_key(key: str, calls: list[Call]) -> None:
    writes = Writes(calls)
    watchers: dict[int, Watcher] = collections.defaultdict(lambda: Watcher(writes))
    for call in calls:
        if call.asked["verb"] == "watch":
            watcher = watchers[call.asked["watcher"]]
            if call.is_ok and call.answer["changed"]:
                watcher.take(call)
    finals = [call for call in calls if call.asked["verb"] == "get" and call.is_after_healing and call.is_ok]
    for number, watcher in watchers.items():
        if finals and (not watcher.last or watcher.values() != set(finals[-1].answer["values"])):
            raise Violation(f"watch end: the last answer of watcher {number} ({watcher.last or 'there is none'}) "
                            f"differs from the final state of {key}, which {finals[-1]} shows")


def check_watches(calls: list[Call]) -> None:
    """Raises a Violation for the first answer that is wrong."""
    for key in sorted({call.asked["key"] for call in calls}):
        check_key(key, [call for call in calls if call.asked["key"] == key])
