"""Judges the calls of the type "lock".

The answer to an "acquire" has the "token". A "use" names its "acquisition", and its answer says whether the holder
believed that it "held" the lock. No other event lies between a use and its answer.
"""
import bisect
import itertools
from typing import Sequence

from history import Call, Violation

Span = tuple[float, float]  # seconds since the start of the run


def token_of(acquisition: Call) -> int:
    return int(acquisition.answer["token"])


class Acquisitions:
    """The successful acquisitions of one lock."""

    def __init__(self, calls: list[Call]) -> None:
        self.by_id = {call.asked["id"]: call for call in calls if call.asked["verb"] == "acquire" and call.is_ok}
        answered = sorted(self.by_id.values(), key=lambda call: call.ended)
        self._ends = [call.ended for call in answered]
        self._highest = list(itertools.accumulate(answered, lambda one, other: max(one, other, key=token_of)))

    def higher_before(self, acquisition: Call, event: int) -> Call | None:
        """Returns an acquisition with a higher token that was answered before the event, if there is one."""
        count = bisect.bisect_left(self._ends, event)
        highest = self._highest[count - 1] if count else acquisition
        return highest if token_of(highest) > token_of(acquisition) else None


def check_tokens(name: str, acquisitions: Acquisitions) -> None:
    holders: dict[int, Call] = {}
    for call in acquisitions.by_id.values():
        first = holders.setdefault(token_of(call), call)
        if first is not call:
            raise Violation(f"lock token: {name}: {first} and {call} have the same token")
        if earlier := acquisitions.higher_before(call, call.begun):
            raise Violation(f"lock token: {name}: {call} has a lower token than the earlier {earlier}")


def check_locks(calls: list[Call], wrong_clocks: Sequence[Span] = ()) -> int:
    """Raises a Violation for the first call that is wrong.

    A wrong clock may end a lease early, so two holders may then overlap. This returns how many holders were overtaken
    in that way. Their tokens must be right all the same.
    """
    overtaken = set()
    for name in sorted({call.asked["key"] for call in calls}):
        own = [call for call in calls if call.asked["key"] == name]
        acquisitions = Acquisitions(own)
        check_tokens(name, acquisitions)
        for use in (call for call in own if call.asked["verb"] == "use" and call.answer["held"]):
            holder = acquisitions.by_id[use.asked["acquisition"]]
            other = acquisitions.higher_before(holder, use.begun)
            if other is None:
                continue
            if not any(begun <= use.asked["time"] and holder.asked["time"] <= ended for begun, ended in wrong_clocks):
                raise Violation(f"lock exclusion: {name}: in {use}, the holder of {holder} still held the lock that "
                                f"{other} had acquired")
            overtaken.add(holder.asked["id"])
    return len(overtaken)
