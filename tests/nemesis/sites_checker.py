"""Judges a local bucket, whose guarantees hold within each site. Between sites, it promises only convergence."""
import collections
from typing import Iterable

from history import Call, Fields, Violation
from values_checker import has_written

LOCAL_TYPES = ("plain", "counter", "set")  # These calls go to local buckets.


def as_seen_in(site: str, events: Iterable[Fields]) -> list[Fields]:
    """Returns a history of one site for check_history.cc, which knows nothing of sites.

    Until the cluster has healed, a call of another site neither owes nor is owed anything. Such a write therefore loses
    `primary`. Such a get is unconfirmed, and begins before all writes. The calls are numbered again.
    """
    early: list[Fields] = []
    rest: list[Fields] = []
    foreign = set()
    is_healed = False
    for event in map(dict, events):
        is_healed = is_healed or event["event"] == "healed"
        if event["event"] == "call" and event["type"] in LOCAL_TYPES and event["site"] != site and not is_healed:
            foreign.add(event["id"])
            if event["verb"] == "get":
                early.append(event)
                continue
            event["primary"] = False
        elif event["event"] == "answer" and event["id"] in foreign and "unconfirmed" in event:
            event["unconfirmed"] = True
        rest.append(event)
    seen = early + rest
    ids = {call["id"]: number for number, call in enumerate(event for event in seen if event["event"] == "call")}
    for event in seen:
        if event["event"] == "call" and event["type"] == "plain" and "after" in event:
            event["after"] = ids[event["after"]]
        if "id" in event:
            event["id"] = ids[event["id"]]
    return seen


def check_sites_agree(calls: list[Call]) -> None:
    """After the cluster has healed, every site must show the same values."""
    first: dict[str, Call] = {}
    for get in (call for call in calls if call.is_after_healing and call.is_ok):
        other = first.setdefault(get.asked["key"], get)
        if sorted(get.answer["values"]) != sorted(other.answer["values"]):
            raise Violation(f"sites differ: {get.asked['key']}: {other} shows {other.answer['values']} in "
                            f"{other.asked['site']}, and {get} shows {get.answer['values']} in {get.asked['site']}")


def writes_during(periods: list[tuple[float, float]], calls: list[Call]) -> collections.Counter[str]:
    """Counts for each site the writes that began and were acknowledged within one of the periods."""
    return collections.Counter(
        call.asked["site"] for call in filter(has_written, calls)
        if any(begun <= call.asked["time"] and call.answer["time"] <= ended for begun, ended in periods))
