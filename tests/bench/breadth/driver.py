"""Sends the loads of `tools/demo breadth` through the Python module, or to diskcache. README.md has the protocol.

Usage: driver.py embedded|dict|diskcache FOLDER, or driver.py client|asyncio ADDRESS
"""
import asyncio
import functools
import itertools
import json
import random
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import diskcache

import ringkv
import ringkv.aio

STRIDE = 1_000_003
BUCKET_SETTINGS = {
    "consistent": {"conflict": "consistent"},
    "ordered": {"separator": "/"},
    "indexed": {"indexes": {"by-kind": ["kind"]}},
}
# A call gets the number of a key. It returns something true if its answer was right.
Calls = dict[str, Callable[[int], Any]]


@functools.cache
def keys_of(bucket: str, count: int) -> list[str]:
    return [f"{bucket}/{number:010}" for number in range(count)]


class Load:
    def __init__(self, line: str) -> None:
        self.verb, self.bucket, keys, batch, callers, seconds, value = line.split()
        self.keys = keys_of(self.bucket, int(keys))
        self.batch = int(batch)
        self.callers = int(callers)
        self.seconds = float(seconds)
        self.value = value.encode()

    def batch_keys(self, first: int, count: int) -> list[str]:
        stride, keys = STRIDE if self.seconds else 1, len(self.keys)
        return [self.keys[number % keys] for number in range(first, first + count * stride, stride)]

    def numbers(self) -> Iterator[int]:
        """Yields the number of a key for each call."""
        keys = len(self.keys)
        if not self.seconds:
            yield from range(0, keys, self.batch)
            return
        end = time.perf_counter() + self.seconds
        while True:
            yield int(random.random() * keys)
            if time.perf_counter() >= end:
                return

    def fail(self) -> None:
        raise AssertionError(f"a wrong answer to {self.verb}")


def store_calls(db: ringkv.Store, load: Load) -> Calls:
    bucket, keys, value, batch = load.bucket, load.keys, load.value, load.batch

    def all_have_value(results: Iterable[Any]) -> bool:
        return sum(result.value == value for result in itertools.islice(results, batch)) == batch

    def put(n: int) -> bool:
        return isinstance(db.put(keys[n], value, bucket=bucket), ringkv.Receipt)

    def put_many(n: int) -> bool:
        results = db.put_many(dict.fromkeys(load.batch_keys(n, batch), value), bucket=bucket)
        return sum(isinstance(result, ringkv.Receipt) for result in results) == batch

    def rewrite(values: list[bytes]) -> bytes:
        if values != [value]:
            load.fail()
        return value

    def update(operation: ringkv.Operation) -> bool:
        return len(db.update(bucket, [operation], bucket=bucket).numbers) == 1

    return {
        "create": lambda _: db.create_bucket(bucket, **BUCKET_SETTINGS.get(bucket, {})) is None,
        "get": lambda n: db.get(keys[n], bucket=bucket).value == value,
        "exists": lambda n: db.exists(keys[n], bucket=bucket),
        "put": put,
        "put_delete": lambda n: put(n) and db.delete(keys[n], bucket=bucket),
        "get_many": lambda n: all_have_value(db.get_many(load.batch_keys(n, batch), bucket=bucket)),
        "put_many": put_many,
        "scan": lambda _: all_have_value(db.scan(bucket=bucket)),
        "first_rows": lambda _: all_have_value(db.scan(bucket=bucket)),
        "range": lambda n: all_have_value(
            db.scan(f"{bucket}/", bucket=bucket, start=keys[n % (len(keys) - batch)], page_size=batch)),
        "index": lambda _: all_have_value(db.scan(bucket=bucket, index="by-kind", page_size=batch)),
        "count": lambda _: db.count(bucket=bucket) == len(keys),
        "modify": lambda n: db.modify(keys[n], rewrite, bucket=bucket),
        "atomic": lambda n: db.atomic([ringkv.Put(key, value) for key in load.batch_keys(n, 2)], bucket=bucket),
        "increment": lambda n: db.increment(keys[n], bucket=bucket) > 0,
        "hash_set": lambda n: update(ringkv.Operation.hash_set({keys[n]: b"%d" % random.getrandbits(31)})),
        "hash_get": lambda n: len(db.get(bucket, bucket=bucket, entries=[keys[n]]).fields) == 1,
        "hash_read": lambda _: len(db.get(bucket, bucket=bucket).fields) == len(keys),
        "set_add": lambda n: update(ringkv.Operation.set_add(keys[n])),
        "set_has": lambda n: len(db.get(bucket, bucket=bucket, entries=[keys[n]]).members) == 1,
    }


class Diskcache(diskcache.Index):
    """Adds the calls of ringkv's dict, each in one transaction."""

    def update(self, items: Any = ()) -> None:
        with self.transact():
            super().update(items)

    def modify(self, key: str, function: Callable[[Any], Any]) -> Any:
        with self.transact():
            self[key] = value = function(self[key])
        return value


def dict_calls(db: Any, load: Load) -> Calls:
    keys, value = load.keys, json.loads(load.value)

    def put(n: int) -> bool:
        db[keys[n]] = value
        return True

    def put_delete(n: int) -> bool:
        db[keys[n]] = value
        del db[keys[n]]
        return True

    def count_visit(old: dict[str, Any]) -> dict[str, Any]:
        return {**old, "visits": old.get("visits", 0) + 1}

    return {
        "create": lambda _: True,
        "get": lambda n: db[keys[n]] == value,
        "exists": lambda n: keys[n] in db,
        "put": put,
        "put_delete": put_delete,
        "put_many": lambda n: db.update(dict.fromkeys(load.batch_keys(n, load.batch), value)) is None,
        "scan": lambda _: sum(found == value for _, found in db.items()) == len(keys),
        "count": lambda _: len(db) == len(keys),
        "modify": lambda n: db.modify(keys[n], count_visit)["note"] == value["note"],
    }


def serve(calls_for: Callable[[Load], Calls]) -> None:
    for load in map(Load, sys.stdin):
        call = calls_for(load)[load.verb]
        calls, start = 0, time.perf_counter()
        for number in load.numbers():
            if not call(number):
                load.fail()
            calls += 1
        print(calls, time.perf_counter() - start, flush=True)


async def serve_asyncio(address: str) -> None:
    async def repeat(load: Load) -> int:
        calls = 0
        for number in load.numbers():
            if load.verb == "put":
                await db.put(load.keys[number], load.value, bucket=load.bucket)
            elif (await db.get(load.keys[number], bucket=load.bucket)).value != load.value:
                load.fail()
            calls += 1
        return calls

    async with await ringkv.aio.connect(address) as db:
        for load in map(Load, sys.stdin):
            start = time.perf_counter()
            calls = await asyncio.gather(*(repeat(load) for _ in range(load.callers)))
            print(sum(calls), time.perf_counter() - start, flush=True)


def main(kind: str, place: str) -> None:
    @functools.cache
    def shared_store() -> ringkv.Dict:
        return ringkv.open_dict(place)

    @functools.cache
    def dict_of(bucket: str) -> Any:
        if kind == "diskcache":
            cache = diskcache.Cache(f"{place}/{bucket}", eviction_policy="none", sqlite_synchronous=2)
            return Diskcache.fromcache(cache)
        shared_store().store.create_bucket(bucket, conflict="consistent", exist_ok=True)
        return shared_store().store.as_dict(bucket)

    if kind == "asyncio":
        asyncio.run(serve_asyncio(place))
    elif kind in ("dict", "diskcache"):
        serve(lambda load: dict_calls(dict_of(load.bucket), load))
    elif kind == "client":
        serve(functools.partial(store_calls, ringkv.connect(place)))
    else:
        serve(functools.partial(store_calls, ringkv.open(place, bootstrap=True, replicas=1, durability="buffered")))


if __name__ == "__main__":
    main(*sys.argv[1:])
