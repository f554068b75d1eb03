"""The store for asyncio, and the two ways to get one."""
from __future__ import annotations

import asyncio
import functools
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterable, Mapping
from typing import TYPE_CHECKING, Any, Literal, TypeVar, overload

from .. import _opening
from .._arguments import Bytes, Durability, Duration, Key, Scope, bytes_of, key_of, signed_of, string_of
from .._atomic import Entry, atomic_of, atomic_results_of
from .._errors import Error
from .._library import lib
from .._operations import Operation, operations_of
from .._results import (GetResult, Receipt, ScanEntry, UpdateResult, WatchResult, get_result_of, receipt_of,
                        update_result_of)
from .._scans import ScanRequest
from .._store import Addresses, PutItem, Store as BlockingStore, _request, keys_of, put_items_of
from ._attempts import Attempts, timeout_of
from ._batch import run_batch
from ._feeds import Feed, KeyFeed, RangeFeed, walk
from ._lock import Lock
from ._mirror import Mirror
from ._modify import Modifier, modify
from ._queue import Queue
from ._transact import Transaction, transact

if TYPE_CHECKING:
    from typing_extensions import Concatenate, ParamSpec
    P = ParamSpec("P")

T = TypeVar("T")


def _on_thread(method: Callable[Concatenate[BlockingStore, P], T]
               ) -> Callable[Concatenate[Store, P], Coroutine[Any, Any, T]]:
    @functools.wraps(method)
    async def run(self: Store, /, *arguments: P.args, **options: P.kwargs) -> T:
        return await asyncio.to_thread(lambda: method(self._blocking, *arguments, **options))
    return run


class Store(Addresses):
    """Has the calls of ringkv.Store, whose help describes them. Any number of tasks of one event loop may use it.

    A cancelled wait is dropped at the node too. A cancelled write may still be applied.
    """

    __module__ = "ringkv.aio"

    def __init__(self, blocking: BlockingStore) -> None:
        """Use `ringkv.aio.open` or `ringkv.aio.connect` to get a store."""
        self._blocking, self._handle = blocking, blocking._handle
        self._queue = Queue(blocking)
        self._locks: set[Lock] = set()  # held, or being acquired or released
        self._closing: asyncio.Task[None] | None = None

    async def get(self, key: Key, *, bucket: str | None = None, r: int | None = None, scope: Scope | None = None,
                  timeout: Duration | None = None) -> GetResult:
        options = _request(bucket=bucket, r=r, scope=scope, timeout=timeout)
        key = key_of(key)
        return get_result_of(await self._queue.call("entry", lib.ringkv_start_get, options, key, len(key)))

    async def exists(self, key: Key, *, bucket: str | None = None, r: int | None = None, scope: Scope | None = None,
                     timeout: Duration | None = None) -> bool:
        """Unlike the blocking call, this one fetches the values."""
        return (await self.get(key, bucket=bucket, r=r, scope=scope, timeout=timeout)).found

    async def put(self, key: Key, value: Bytes, *, bucket: str | None = None, context: bytes | None = None,
                  read_first: bool = False, w: int | None = None, durability: Durability | None = None,
                  primary: bool = False, ttl: Duration | None = None, operation_id: str | None = None,
                  if_revision: int | None = None, scope: Scope | None = None,
                  timeout: Duration | None = None) -> Receipt:
        options = _request(bucket=bucket, context=context, read_first=read_first, w=w, durability=durability,
                           primary=primary, ttl=ttl, operation_id=operation_id, if_revision=if_revision, scope=scope,
                           timeout=timeout)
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

    async def modify(self, key: Key, function: Modifier, *, bucket: str | None = None, r: int | None = None,
                     w: int | None = None, durability: Durability | None = None, primary: bool = False,
                     ttl: Duration | None = None, attempts: int = 1, scope: Scope | None = None,
                     timeout: Duration | None = None) -> Receipt:
        """The function may be a coroutine function."""
        return await modify(self, key_of(key), function, Attempts(timeout), signed_of("attempts", attempts), r=r,
                            ttl=ttl, bucket=bucket, w=w, durability=durability, primary=primary, scope=scope)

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

    async def transact(self, function: Callable[[Transaction], Awaitable[T]], *, bucket: str | None = None,
                       timeout: Duration | None = None) -> T:
        """The function is a coroutine function. It may run several times, but never after an unknown outcome."""
        return await transact(self, function, bucket, Attempts(timeout))

    async def get_many(self, keys: Iterable[Key], *, bucket: str | None = None, r: int | None = None,
                       scope: Scope | None = None, timeout: Duration | None = None) -> list[GetResult | Error]:
        get, wanted = functools.partial(self.get, bucket=bucket, r=r, scope=scope, timeout=timeout), keys_of(keys)
        return await run_batch(wanted, lambda index: get(wanted[index]), timeout_of(timeout))

    async def put_many(self, items: Mapping[str, Bytes] | Mapping[bytes, Bytes] | Iterable[PutItem], *,
                       bucket: str | None = None, read_first: bool = False, w: int | None = None,
                       durability: Durability | None = None, primary: bool = False, ttl: Duration | None = None,
                       scope: Scope | None = None, timeout: Duration | None = None) -> list[Receipt | Error]:
        async def put(index: int) -> Receipt:
            key, value, context = given[index]
            return await self.put(key, value, context=context, bucket=bucket, read_first=read_first, w=w,
                                  durability=durability, primary=primary, ttl=ttl, scope=scope, timeout=timeout)

        given = list(put_items_of(items))
        return await run_batch([key for key, _, _ in given], put, timeout_of(timeout))

    @overload
    def scan(self, prefix: Key, *, follow: Literal[True], wait: Duration | None = None, bucket: str | None = None,
             start: Key | None = None, until: Key | None = None, keys_only: bool = False, page_size: int | None = None,
             scope: Scope | None = None, timeout: Duration | None = None) -> Feed[ScanEntry]: ...

    @overload
    def scan(self, prefix: Key = b"", *, bucket: str | None = None, start: Key | None = None, until: Key | None = None,
             reverse: bool = False, follow: bool = False, wait: Duration | None = None, keys_only: bool = False,
             page_size: int | None = None, scope: Scope | None = None,
             timeout: Duration | None = None) -> AsyncIterator[ScanEntry]: ...

    def scan(self, prefix: Key = b"", *, bucket: str | None = None, start: Key | None = None, until: Key | None = None,
             reverse: bool = False, follow: bool = False, wait: Duration | None = None, keys_only: bool = False,
             page_size: int | None = None, scope: Scope | None = None,
             timeout: Duration | None = None) -> AsyncIterator[ScanEntry]:
        request = ScanRequest(key_of(prefix, "the prefix"), b"" if start is None else key_of(start, "start"),
                              b"" if until is None else key_of(until, "until"), reverse=reverse, bucket=bucket,
                              keys_only=keys_only, page_size=page_size, scope=scope, timeout=timeout)
        request.check(follow, wait)
        if follow:
            return RangeFeed(self._queue, self._handle, request, wait)
        return walk(self._queue, request.begin(self._handle, request.options()))

    def watch(self, key: Key, *, bucket: str | None = None, after: str | None = None, wait: Duration | None = None,
              timeout: Duration | None = None) -> Feed[WatchResult]:
        cursor = b"" if after is None else string_of("after", after)
        return KeyFeed(self._queue, self._handle, key_of(key), after=cursor, wait=wait, bucket=bucket, timeout=timeout)

    async def mirror(self, prefix: Key, *, bucket: str | None = None, timeout: Duration | None = None) -> Mirror:
        prefix, options = key_of(prefix, "a prefix"), _request(bucket=bucket, timeout=timeout)
        handle = await self._queue.call("mirror", lib.ringkv_start_mirror_open, options, prefix, len(prefix))
        return Mirror(self._queue, handle)

    def lock(self, name: Key, *, bucket: str | None = None, lease: Duration | None = None, wait: Duration | None = None,
             owner: str | None = None, timeout: Duration | None = None) -> Lock:
        return Lock(self, key_of(name, "a name"), bucket=bucket, lease=lease, wait=wait, owner=owner, timeout=timeout)

    create_bucket = _on_thread(BlockingStore.create_bucket)
    sites = _on_thread(BlockingStore.sites)
    rename_site = _on_thread(BlockingStore.rename_site)
    wait_until_joined = _on_thread(BlockingStore.wait_until_joined)
    wait_until_converged = _on_thread(BlockingStore.wait_until_converged)
    wait_until_hints_drained = _on_thread(BlockingStore.wait_until_hints_drained)
    create_token = _on_thread(BlockingStore.create_token)
    revoke_token = _on_thread(BlockingStore.revoke_token)
    create_join_token = _on_thread(BlockingStore.create_join_token)
    reload_tls = _on_thread(BlockingStore.reload_tls)

    async def close(self) -> None:
        """Releases the locks, lets the requests under way finish, and closes the store, even if this call is cancelled.

        Waits and later calls raise FailedError with CLOSED.
        """
        self._queue.check_loop()
        self._closing = self._closing or asyncio.create_task(self._close())
        await asyncio.shield(self._closing)

    async def _close(self) -> None:
        await asyncio.gather(*(lock.release() for lock in self._locks), return_exceptions=True)
        await self._queue.close()

    async def __aenter__(self) -> Store:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()


def _opener(function: Callable[P, BlockingStore]) -> Callable[P, Coroutine[Any, Any, Store]]:
    @functools.wraps(function)
    async def run(*arguments: P.args, **options: P.kwargs) -> Store:
        return Store(await asyncio.to_thread(function, *arguments, **options))
    return run


open = _opener(_opening.open)
connect = _opener(_opening.connect)
