"""Judges the calls of the types "register" and "valued" by their values alone, so it needs no revisions.

Every linearizable history passes. check_history.cc makes the complete check for the calls that have revisions.
"""
import collections
import math

from history import Call, Violation


def has_written(call: Call) -> bool:
    return call.is_ok and call.asked["verb"] != "get" and not call.answer.get("condition_failed")


def may_have_written(write: Call, read: Call) -> bool:
    return write.may_precede(read) and not write.answer.get("condition_failed")


def check_puts(key: str, calls: list[Call], may_vanish: bool) -> None:
    """Every put has a value of its own, so a key never returns to a value that was replaced."""
    puts = {call.asked["value"]: call for call in calls if call.asked["verb"] == "put"}
    replacers: dict[tuple[str, ...], Call] = {}
    for write in filter(has_written, calls):
        saw = write.asked.get("saw", write.answer.get("saw"))
        if saw is None or (not saw and may_vanish):
            continue
        first = replacers.setdefault(tuple(saw), write)
        if first is not write:
            raise Violation(f"double winner: {key}: {first} and {write} have both replaced {saw or 'the absent key'}")
    for get in (call for call in calls if call.asked["verb"] == "get" and call.is_ok):
        values = get.answer["values"]
        for value in values:
            if value not in puts or not may_have_written(puts[value], get):
                raise Violation(f"false value: {key}: {get} shows {value}, which no put can have written")
        replacer = replacers.get(tuple(values))
        if replacer and replacer.ended < get.begun:
            raise Violation(f"stale get: {key}: {get} shows {values or 'nothing'}, which {replacer} had replaced")


def check_counts(key: str, calls: list[Call]) -> None:
    """Every increment adds 1, and nothing deletes the key."""
    adds = [call for call in calls if call.asked["verb"] == "add"]
    counts = [(int((call.answer["values"] or [0])[0]), call) for call in calls
              if has_written(call) or (call.is_ok and call.asked["verb"] == "get")]
    winners: dict[int, Call] = {}
    for count, call in counts:
        is_add = call.asked["verb"] == "add"
        if is_add and winners.setdefault(count, call) is not call:
            raise Violation(f"double winner: {key}: {winners[count]} and {call} have both counted to {count}")
        earlier = max((number for number, other in counts if other.ended < call.begun), default=-math.inf)
        if count < earlier + is_add:
            raise Violation(f"stale count: {key}: {call} shows {count} after the count had reached {earlier}")
        if count > sum(may_have_written(add, call) for add in adds):
            raise Violation(f"false value: {key}: {call} shows {count}, which is more than all increments")


def check_values(calls: list[Call]) -> None:
    """Raises a Violation for the first key whose history is wrong."""
    by_key: dict[str, list[Call]] = collections.defaultdict(list)
    for call in calls:
        by_key[call.asked["key"]].append(call)
    for key, own in by_key.items():
        may_vanish = any(call.asked["verb"] == "delete" or "ttl_ms" in call.asked for call in own)
        if all(call.asked["verb"] != "add" for call in own):
            check_puts(key, own, may_vanish)
        elif not may_vanish:
            check_counts(key, own)
