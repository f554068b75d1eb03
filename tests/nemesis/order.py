"""Clients that write the same few keys at once, in a run with only planned events. order_checker.py judges them.

Each put and update writes a token of its own, and a get answers with the tokens of each sibling. The kinds of keys are:

count    Increments.
log      Appends.
text     Appends, puts and deletes.
session  A hash. Its updates add fields, and its deletes remove all of them.
cart     Appends, and writes with a context. A put or `modify` writes all tokens that it has read, and its own.
"""
import collections
import functools
import itertools
import random
from typing import Any, Iterable

import ringkv
from clients import Load
from history import Fields, History, Refused, Unknown
from ports import NativePort, RedisPort, checked

VERBS = {"count": ("add", "add", "add", "get"), "log": ("append", "append", "append", "get"),
         "text": ("append", "append", "put", "delete", "get", "get"),
         "session": ("set-field", "set-field", "delete", "get"),
         "cart": ("append", "append", "modify", "modify", "put", "delete", "get")}
SLOTS = 16  # Each kind has so many keys in use, so that nearly every node is the first owner of some.
CART_SLOTS = 2  # Only the library writes them, one at a time.
CALLS_OF_KEY_MAX = 60
PAUSE_S = 0.004
TIMEOUT_S = 30  # A write may wait for a handover, but it must not fail.


def tokens_in(value: bytes) -> list[str]:
    return value.decode().split()


def value_of(tokens: Iterable[str]) -> bytes:
    return "".join(f"{token} " for token in tokens).encode()


def union_of(siblings: Iterable[list[str]]) -> list[str]:
    return list(dict.fromkeys(itertools.chain.from_iterable(siblings)))


class NativeOrderPort(NativePort):
    kinds = ("count", "log", "text", "session", "cart", "cart", "cart")

    def request(self, call: Fields) -> Fields:
        try:
            return self._read(call) if call["verb"] == "get" else self._change(call)
        except ringkv.UnknownOutcomeError as error:
            raise Unknown(error) from None
        except ringkv.Error as error:
            is_stale = "context" in call and isinstance(error, ringkv.ConditionFailedError)
            meets_siblings = call["verb"] == "append" and error.code == ringkv.Code.TOO_MANY_SIBLINGS
            if is_stale or meets_siblings:
                return {"condition_failed": True}
            raise Refused(error) from None

    def _read(self, call: Fields) -> Fields:
        found = self._store.get(call["key"], timeout=TIMEOUT_S)
        if call["kind"] == "count":
            return {"values": [value.decode() for value in found.values]}
        values = [b" ".join(found.fields)] if found.type == "hash" else found.values
        return {"siblings": [tokens_in(value) for value in values], "context": found.context.hex()}

    def _change(self, call: Fields) -> Fields:
        key, verb, token = call["key"], call["verb"], call.get("token", "")
        context = bytes.fromhex(call["context"]) if "context" in call else None
        if verb == "add":
            return {"values": [str(self._store.increment(key, timeout=TIMEOUT_S))]}
        if verb == "put":
            self._store.put(key, value_of([*call.get("saw", ()), token]), context=context, timeout=TIMEOUT_S)
        elif verb == "delete":
            self._store.delete(key, context=context, timeout=TIMEOUT_S)
        elif verb == "modify":
            self._store.modify(key, lambda values: value_of([*union_of(map(tokens_in, values)), token]),
                               timeout=TIMEOUT_S)
        elif verb == "append":
            self._store.update(key, [ringkv.Operation.append(value_of([token]))], timeout=TIMEOUT_S)
        else:
            self._store.update(key, [ringkv.Operation.hash_set({token: b""})], timeout=TIMEOUT_S)
        return {}


class RedisOrderPort(RedisPort):
    """It leaves the carts alone, because a Redis write replaces all siblings."""

    kinds = ("count", "log", "text", "session")
    socket_timeout_s = TIMEOUT_S

    def pipeline(self, calls: list[Fields]) -> list[Any]:
        """Returns a reply for each call. If the connection fails, each reply is that exception."""
        try:
            with self._connected() as connection:
                return list(connection.pipeline([self._command_of(call) for call in calls]))
        except (Refused, Unknown) as error:
            return [error] * len(calls)

    @staticmethod
    def _command_of(call: Fields) -> tuple[Any, ...]:
        key, token = call["key"], call.get("token", "")
        return {"get": ("HKEYS" if call["kind"] == "session" else "GET", key), "add": ("INCR", key),
                "append": ("APPEND", key, value_of([token])), "put": ("SET", key, value_of([token])),
                "set-field": ("HSET", key, token, ""), "delete": ("DEL", key)}[call["verb"]]

    @staticmethod
    def answer_of(call: Fields, reply: Any) -> Fields:
        if isinstance(reply, (Refused, Unknown)):
            raise reply
        checked(reply)
        if call["kind"] == "count":
            return {"values": [] if reply is None else [str(int(reply))]}
        if call["verb"] != "get":
            return {}
        return {"siblings": [tokens_in(b" ".join(reply) if call["kind"] == "session" else reply or b"")]}


class OrderWorkload(Load):
    def __init__(self, ports: list[NativeOrderPort | RedisOrderPort], history: History, seed: int) -> None:
        super().__init__(ports, PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} order {number}") for number in range(len(ports))]
        self._tokens = itertools.count()
        # Both are guarded by the history's lock.
        self._calls: collections.Counter[tuple[str, int]] = collections.Counter()
        self.kinds: dict[str, str] = {}  # of each key that has been used

    def turn(self, number: int, port: NativeOrderPort | RedisOrderPort, _: random.Random) -> None:
        chance = self._chances[number]
        if isinstance(port, RedisOrderPort):
            calls = [self._begin(port, self._key(kind, slot), chance.choice(VERBS[kind]))
                     for slot in range(SLOTS) for kind in port.kinds]
            for call, reply in zip(calls, port.pipeline(calls)):
                self._history.perform(call, functools.partial(port.answer_of, call, reply))
            return
        kind = chance.choice(port.kinds)
        key = self._key(kind, chance.randrange(CART_SLOTS if kind == "cart" else SLOTS))
        verb = chance.choice(VERBS[kind])
        if kind == "cart" and verb in ("put", "delete"):
            self._write_with_context(port, key, verb, chance)
        else:
            self.call(port, key, verb)

    def call(self, port: NativeOrderPort, key: str, verb: str, **fields: Any) -> Fields:
        call = self._begin(port, key, verb, **fields)
        return self._history.perform(call, lambda: port.request(call))

    def _write_with_context(self, port: NativeOrderPort, key: str, verb: str, chance: random.Random) -> None:
        seen = self.call(port, key, "get")
        if chance.random() < 0.3:
            self.call(port, key, "append")  # The context is now stale.
        if seen["outcome"] == "ok":
            self.call(port, key, verb, context=seen["context"], saw=union_of(seen["siblings"]))

    def _key(self, kind: str, slot: int) -> str:
        with self._history.lock:
            key = f"{kind}:{slot}:{self._calls[kind, slot] // CALLS_OF_KEY_MAX}"
            self._calls[kind, slot] += 1
            self.kinds[key] = kind
            return key

    def _begin(self, port: NativeOrderPort | RedisOrderPort, key: str, verb: str, **fields: Any) -> Fields:
        if verb not in ("get", "add", "delete"):
            fields["token"] = f"t{next(self._tokens)}"
        return self._history.begin(port=port.name, site=port.site, type="order", kind=self.kinds[key], key=key,
                                   verb=verb, **fields)
