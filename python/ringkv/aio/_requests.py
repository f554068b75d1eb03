"""The calls of a store that map to requests of the C API. Locks, modify and transact are built on them."""
from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from .._arguments import Bytes, Durability, Duration, Key, Scope, bytes_of, key_of, string_of
from .._atomic import Entry, atomic_of, atomic_results_of
from .._library import Handle, lib
from .._operations import Operation, operations_of
from .._results import GetResult, Receipt, UpdateResult, WatchResult, get_result_of, receipt_of, update_result_of
from .._store import Store as BlockingStore, _request
from ._feeds import Feed, KeyFeed
from ._queue import Queue


class Requests:
    def __init__(self, blocking: BlockingStore) -> None:
        self._handle = blocking._handle
        self._queue = Queue(blocking)

    async def get(self, key: Key, *, bucket: str | None = None, r: int | None = None, scope: Scope | None = None,
                  timeout: Duration | None = None, entries: Iterable[Key] | None = None) -> GetResult:
        entry = await self._get_entry(key, bucket=bucket, r=r, scope=scope, timeout=timeout, entries=entries)
        return get_result_of(entry)

    async def _get_entry(self, key: Key, **settings: object) -> Handle:
        options, key = _request(**settings), key_of(key)
        return await self._queue.call("entry", lib.ringkv_start_get, options, key, len(key))

    async def exists(self, key: Key, *, bucket: str | None = None, r: int | None = None, scope: Scope | None = None,
                     timeout: Duration | None = None) -> bool:
        """Unlike the blocking call, this one fetches the values."""
        return (await self.get(key, bucket=bucket, r=r, scope=scope, timeout=timeout)).found

    async def put(self, key: Key, value: Bytes, *, bucket: str | None = None, context: bytes | None = None,
                  read_first: bool = False, w: int | None = None, durability: Durability | None = None,
                  primary: bool = False, ttl: Duration | None = None, operation_id: str | None = None,
                  if_revision: int | None = None, scope: Scope | None = None,
                  timeout: Duration | None = None) -> Receipt:
        return await self._put(key, value, bucket=bucket, context=context, read_first=read_first, w=w,
                               durability=durability, primary=primary, ttl=ttl, operation_id=operation_id,
                               if_revision=if_revision, scope=scope, timeout=timeout)

    async def _put(self, key: Key, value: Bytes, **settings: object) -> Receipt:
        options = _request(**settings)
        key, value = key_of(key), bytes_of("a value", value)
        receipt = await self._queue.call("receipt", lib.ringkv_start_put, options, key, len(key), value, len(value))
        return receipt_of(receipt)

    async def delete(self, key: Key, *, bucket: str | None = None, context: bytes | None = None, w: int | None = None,
                     durability: Durability | None = None, primary: bool = False, operation_id: str | None = None,
                     if_revision: int | None = None, scope: Scope | None = None,
                     timeout: Duration | None = None) -> Receipt:
        options = _request(bucket=bucket, context=context, w=w, durability=durability, primary=primary,
                           operation_id=operation_id, if_revision=if_revision, scope=scope, timeout=timeout)
        key = key_of(key)
        return receipt_of(await self._queue.call("receipt", lib.ringkv_start_delete, options, key, len(key)))

    async def update(self, key: Key, operations: Iterable[Operation], *, bucket: str | None = None,
                     keep_going: bool = False, w: int | None = None, durability: Durability | None = None,
                     primary: bool = False, operation_id: str | None = None, if_revision: int | None = None,
                     scope: Scope | None = None, timeout: Duration | None = None) -> UpdateResult:
        options = _request(bucket=bucket, keep_going=keep_going, w=w, durability=durability, primary=primary,
                           operation_id=operation_id, if_revision=if_revision, scope=scope, timeout=timeout)
        key = key_of(key)
        return update_result_of(await self._queue.call("update_result", lib.ringkv_start_update, options, key, len(key),
                                                       operations_of(operations)))

    async def increment(self, key: Key, amount: int = 1, *, bucket: str | None = None, w: int | None = None,
                        durability: Durability | None = None, primary: bool = False, operation_id: str | None = None,
                        if_revision: int | None = None, scope: Scope | None = None,
                        timeout: Duration | None = None) -> int:
        updated = await self.update(key, [Operation.increment(amount)], bucket=bucket, w=w, durability=durability,
                                    primary=primary, operation_id=operation_id, if_revision=if_revision, scope=scope,
                                    timeout=timeout)
        return updated.numbers[0]

    async def atomic(self, entries: Iterable[Entry], *, bucket: str | None = None, operation_id: str | None = None,
                     timeout: Duration | None = None) -> list[Any]:
        options = _request(bucket=bucket, operation_id=operation_id, timeout=timeout)
        results = await self._queue.call("results", lib.ringkv_start_atomic_write, options, atomic_of(entries))
        return atomic_results_of(results)

    def watch(self, key: Key, *, bucket: str | None = None, after: str | None = None, wait: Duration | None = None,
              timeout: Duration | None = None) -> Feed[WatchResult]:
        cursor = b"" if after is None else string_of("after", after)
        return KeyFeed(self._queue, self._handle, key_of(key), after=cursor, wait=wait, bucket=bucket, timeout=timeout)
