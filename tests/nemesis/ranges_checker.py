"""Judges the calls of the type "ranged".

A key is put at most once. A delete has a context that covers that put. The "key" of a scan is the prefix of its group,
and the scan also has "from", "until" and "reverse". Its answer has the "entries" of all its pages, each with "key" and
"values", and "complete" if it has reached the end of its range.
"""
import collections

from history import Call, Violation


def is_owed(write: Call, scan: Call) -> bool:
    """A write without `primary` may be only a hint until the cluster has healed."""
    return write.is_ok and write.ended < scan.begun and (write.asked["primary"] or scan.is_after_healing)


def is_within_bounds(key: str, scan: Call) -> bool:
    low, high = scan.asked["from"], scan.asked["until"]
    return key.startswith(scan.asked["key"]) and (not low or low <= key) and (not high or key < high)


def comes_before(key: str, other: str, scan: Call) -> bool:
    return key > other if scan.asked["reverse"] else key < other


class Group:
    def __init__(self) -> None:
        self.puts: dict[str, Call] = {}
        self.deletes: dict[str, list[Call]] = collections.defaultdict(list)

    def check_shown(self, scan: Call, key: str, values: list[str]) -> None:
        put = self.puts.get(key)
        if put is None or put.begun > scan.ended or values != [put.asked["value"]]:
            raise Violation(f"I6: {scan} shows {key} with {values}, which nobody had written")
        if put.is_refused:
            raise Violation(f"I5: {scan} shows {key}, whose put was refused in {put}")
        for delete in self.deletes[key]:
            if is_owed(delete, scan):
                raise Violation(f"I2: {scan} shows {key}, which {delete} had deleted")

    def check_absent(self, scan: Call, key: str) -> None:
        if is_owed(self.puts[key], scan) and not any(delete.may_precede(scan) for delete in self.deletes[key]):
            raise Violation(f"I1: {scan} lacks {key}, which {self.puts[key]} had put")

    def check(self, scan: Call) -> None:
        keys = [entry["key"] for entry in scan.answer["entries"]]
        for key, following in zip(keys, keys[1:]):
            if not comes_before(key, following, scan):
                raise Violation(f"range order: {scan} shows {following} after {key}")
        for entry in scan.answer["entries"]:
            if not is_within_bounds(entry["key"], scan):
                raise Violation(f"range bounds: {scan} shows {entry['key']}, which is outside of its range")
            self.check_shown(scan, entry["key"], entry["values"])
        for key in sorted(self.puts.keys() - keys):
            was_passed = scan.answer["complete"] or (keys and comes_before(key, keys[-1], scan))
            if was_passed and is_within_bounds(key, scan):
                self.check_absent(scan, key)


def check_ranges(calls: list[Call]) -> None:
    """Raises a Violation for the first scan that is wrong."""
    groups: dict[str, Group] = collections.defaultdict(Group)
    for call in calls:
        key = call.asked["key"]
        if call.asked["verb"] == "put":
            groups[key.partition("/")[0]].puts[key] = call
        elif call.asked["verb"] == "delete":
            groups[key.partition("/")[0]].deletes[key].append(call)
    for call in calls:
        if call.asked["verb"] == "scan" and call.is_ok:
            groups[call.asked["key"].partition("/")[0]].check(call)
