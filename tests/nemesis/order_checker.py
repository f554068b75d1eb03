"""Judges the calls of the type "order", which order.py makes. It excuses no failure and no anomaly.

A call has the "kind" of its key. A put or update has its "token". A put or delete with a "context" names the tokens
that its get "saw". A get answers with the tokens of its "siblings", and a call on a count with "values". A write has
"condition_failed" if its context was stale, or if it is an append that has met siblings. It has written nothing then.
"""
import collections
import itertools

from history import Call, Violation
from values_checker import check_counts, has_written, may_have_written


def replaces_all(call: Call) -> bool:
    return call.asked["verb"] in ("put", "delete") and "context" not in call.asked


def may_remove(remover: Call, write: Call) -> bool:
    """A delete with a context may remove only what it has seen. A put with a context writes that again."""
    if replaces_all(remover):
        return remover is not write and write.begun < remover.ended
    return remover.asked["verb"] == "delete" and write.asked["token"] in remover.asked["saw"]


def check_shown(key: str, get: Call, writes: dict[str, Call], replacers: list[Call]) -> None:
    siblings = get.answer["siblings"]
    for tokens in siblings:
        for token in tokens:
            if token not in writes or not may_have_written(writes[token], get) or tokens.count(token) > 1:
                raise Violation(f"false value: {key}: {get} shows {token} more often than it was written")
        if get.asked["kind"] in ("log", "text"):
            for first, second in itertools.combinations((writes[token] for token in tokens), 2):
                if second.ended < first.begun:
                    raise Violation(f"write order: {key}: {get} shows {first} before the earlier {second}")
    for write in (writes[token] for tokens in siblings for token in tokens):
        for replacer in replacers:
            are_siblings = len(siblings) > 1 and write.asked["verb"] == replacer.asked["verb"] == "put"
            if write.ended < replacer.begun and replacer.ended < get.begun and not are_siblings:
                raise Violation(f"undone write: {key}: {get} shows {write}, which {replacer} had replaced")


def check_missing(key: str, get: Call, writes: dict[str, Call], removers: list[Call]) -> None:
    shown = set(itertools.chain.from_iterable(get.answer["siblings"]))
    for token, write in writes.items():
        if token in shown or not has_written(write) or get.begun < write.ended:
            continue
        if not any(may_have_written(remover, get) and may_remove(remover, write) for remover in removers):
            raise Violation(f"lost write: {key}: {get} lacks the acknowledged {write.asked['verb']} of {write}")


def check_tokens(key: str, calls: list[Call]) -> None:
    writes = {call.asked["token"]: call for call in calls if "token" in call.asked}
    removers = [call for call in calls if call.asked["verb"] in ("put", "delete")]
    replacers = [call for call in removers if replaces_all(call) and has_written(call)]
    for get in (call for call in calls if call.asked["verb"] == "get" and call.is_ok):
        check_shown(key, get, writes, replacers)
        check_missing(key, get, writes, removers)


def check_order(calls: list[Call]) -> None:
    """A violation has one line for each promise that a kind of key has broken, so that no fault hides another."""
    found: dict[tuple[str, str], list[str]] = collections.defaultdict(list)
    by_key: dict[str, list[Call]] = collections.defaultdict(list)
    for call in calls:
        by_key[call.asked["key"]].append(call)
        if not call.is_ok:
            found["failed request", call.asked["port"]].append(
                f"failed request: {call.asked['key']}: {call} through the {call.asked['port']} port was "
                f"{call.answer['outcome']}: {call.answer.get('message', 'it got no answer')}")
    for key, own in by_key.items():
        kind = own[0].asked["kind"]
        try:
            (check_counts if kind == "count" else check_tokens)(key, own)
        except Violation as violation:
            found[str(violation).split(":")[0], kind].append(str(violation))
    if found:
        raise Violation("\n".join(first + (f" (and {len(others)} more)" if others else "")
                                  for first, *others in found.values()))
