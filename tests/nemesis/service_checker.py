"""Checks that no request fails, and no lock is lost, once the cluster has had time to notice a sick node."""
import collections
import math
from typing import Iterable

from history import Call, Violation

Window = tuple[str, float, float]  # the sickness, and the times between which every request must succeed


def calls_within(window: Window, calls: list[Call]) -> list[Call]:
    _, start, end = window
    return [call for call in calls if start <= call.asked["time"] and call.answer.get("time", math.inf) <= end]


def failures_of(calls: list[Call]) -> list[Call]:
    """An acquisition may fail because the lock is taken. A lock counts only if one of these calls has acquired it."""
    ids = {call.asked["id"] for call in calls}

    def has_failed(call: Call) -> bool:
        if call.asked["verb"] == "use":
            return call.asked["acquisition"] in ids and not call.answer["held"]
        return call.asked["verb"] != "acquire" and not call.is_ok

    return list(filter(has_failed, calls))


def check_service(calls: list[Call], windows: Iterable[Window]) -> int:
    """Returns how many calls were judged. A violation has one line for each window with failures."""
    lines, judged = [], 0
    for window in windows:
        within = calls_within(window, calls)
        judged += len(within)
        if failed := failures_of(within):
            kinds = collections.Counter(f"{call.asked['port']} {call.asked.get('bucket') or call.asked['type']}"
                                        for call in failed)
            counts = ", ".join(f"{count} {kind}" for kind, count in kinds.most_common())
            lines.append(f"sick node: {window[0]}: {len(failed)} of {len(within)} calls failed ({counts}), such as "
                         f"{failed[0]}: {failed[0].answer.get('message', 'the lock was lost')}")
        elif not within:
            lines.append(f"sick node: {window[0]}: no call was answered")
    if lines:
        raise Violation("\n".join(lines))
    return judged
