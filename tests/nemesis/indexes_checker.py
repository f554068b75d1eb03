"""Judges the calls of the type "indexed".

Each put has a unique JSON value, whose "batch" is the same for all puts of a key. A put or delete lists in "saw" the
values of the get whose context it has. A scan has "equal", "from", "until" and "reverse". Its answer has the "entries"
of all its pages, each with "key" and "values", and "complete" if it has reached the end of its range.
"""
import collections
import functools
import json
from typing import Any, Iterable, Optional

from history import Call, Fields, Violation
from ranges_checker import is_owed

INDEX = "by-rank"
FIELDS = ("batch:number", "state", "rank:number")

Position = tuple[Any, ...]  # the values of the fields


@functools.cache
def position_of(value: str) -> Optional[Position]:
    """Returns None if the index skips the value."""
    fields = json.loads(value)
    position = tuple(fields.get(field.partition(":")[0]) for field in FIELDS)
    return None if None in position else position


def positions_of(values: Iterable[str]) -> set[Position]:
    return {position for value in values if (position := position_of(value))}


def position_after(write: Call) -> Optional[Position]:
    return position_of(write.asked["value"]) if write.asked["verb"] == "put" else None


def matches(position: Position, scan: Call) -> bool:
    equal, low, high = tuple(scan.asked["equal"]), scan.asked["from"], scan.asked["until"]
    return (position[:len(equal)] == equal and (low is None or low <= position[len(equal)])
            and (high is None or position[len(equal)] < high))


def comes_before(position: Position, other: Position, scan: Call) -> bool:
    return position > other if scan.asked["reverse"] else position < other


def last_position(scan: Call) -> Optional[Position]:
    """Checks the order of the rows. A row with siblings takes the earliest of their positions that is left."""
    last: Optional[Position] = None
    taken: set[tuple[str, Position]] = set()
    for entry in scan.answer["entries"]:
        key = entry["key"]
        matching = [position for position in positions_of(entry["values"]) if matches(position, scan)]
        if not matching:
            raise Violation(f"index match: {scan} shows {key} with {entry['values']}, which it did not ask for")
        left = [position for position in matching
                if (key, position) not in taken and not (last and comes_before(position, last, scan))]
        if not left:
            raise Violation(f"index order: {scan} shows {key} with {entry['values']} twice, or too late after {last}")
        last = max(left) if scan.asked["reverse"] else min(left)
        taken.add((key, last))
    return last


class Bucket:
    def __init__(self) -> None:
        self._writes: dict[str, list[Call]] = collections.defaultdict(list)  # of each key
        self._batches: dict[int, list[Call]] = collections.defaultdict(list)  # the puts that the index can list

    def add(self, write: Call) -> None:
        self._writes[write.asked["key"]].append(write)
        if position := position_after(write):
            self._batches[position[0]].append(write)

    def check(self, scan: Call) -> None:
        shown = set()
        for entry in scan.answer["entries"]:
            for value in entry["values"]:
                self._check_shown(scan, entry["key"], value)
                shown.add((entry["key"], position_of(value)))
        last = last_position(scan)
        for batch in scan.asked["equal"][:1] or list(self._batches):
            for put in self._batches[batch]:
                key, position = put.asked["key"], position_after(put)
                if not position or (key, position) in shown or not matches(position, scan):
                    continue
                # The order of keys with the same fields is unknown, so the last position may be unfinished.
                was_passed = scan.answer["complete"] or (last and comes_before(position, last, scan))
                if was_passed and is_owed(put, scan) and not self._may_have_moved(put, scan):
                    raise Violation(f"index missing: {scan} lacks {key} at {position}, where {put} had put it")

    def _check_shown(self, scan: Call, key: str, value: str) -> None:
        put = next((write for write in self._writes[key] if write.asked.get("value") == value), None)
        if put is None or put.begun > scan.ended:
            raise Violation(f"I6: {scan} shows {key} with {value}, which nobody had written")
        if put.is_refused:
            raise Violation(f"I5: {scan} shows {key} with {value}, whose put was refused in {put}")
        for write in self._writes[key]:
            if value in write.asked["saw"] and is_owed(write, scan):
                raise Violation(f"I2: {scan} shows {key} with {value}, which {write} had replaced or deleted")

    def _may_have_moved(self, put: Call, scan: Call) -> bool:
        """A write of unknown outcome counts as later, even if it has ended before the put began."""
        return any(write.may_precede(scan) and not (write.is_ok and write.ended < put.begun)
                   and position_after(write) != position_after(put) for write in self._writes[put.asked["key"]])


def check_indexes(calls: list[Call]) -> None:
    """Raises a Violation for the first scan that is wrong."""
    buckets: dict[str, Bucket] = collections.defaultdict(Bucket)
    for call in calls:
        if call.asked["verb"] in ("put", "delete"):
            buckets[call.asked["bucket"]].add(call)
    for call in calls:
        if call.asked["verb"] == "scan" and call.is_ok:
            buckets[call.asked["bucket"]].check(call)


def check_index_end(name: str, bucket: dict[str, set[str]], entries: list[Fields]) -> None:
    """The whole index must have one row for each position of each key, and each row must have all siblings."""
    expected = collections.Counter({(key, *sorted(values)): len(positions_of(values))
                                    for key, values in bucket.items()})
    rows = collections.Counter((entry["key"], *sorted(entry["values"])) for entry in entries)
    for row in sorted(expected | rows):
        if rows[row] != expected[row]:
            raise Violation(f"index end: the index of {name} has {rows[row]} rows of {row[0]} with {list(row[1:])}, "
                            f"but the bucket has {sorted(bucket.get(row[0], ()))}, which makes {expected[row]}")


def check_index_scrub(before: dict[str, int], after: dict[str, int]) -> None:
    """Takes each member's count of corrections before and after a scrub."""
    for member in sorted(before):
        if after[member] != before[member]:
            raise Violation(f"index scrub: {member} has corrected {after[member] - before[member]} entries, although "
                            "its checks had ended")
