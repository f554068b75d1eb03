"""The store for asyncio, and the two ways to get one."""
from __future__ import annotations

import asyncio
import functools
import math
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, TypeVar, overload

from .. import _backups, _opening
from .._arguments import (Bytes, Durability, Duration, Key, Moment, Path, RestoreMode, Scope, entry_names_of, key_of,
                          options_of, signed_of)
from .._attempts import timeout_of
from .._backups import Backup, Restore
from .._errors import Error
from .._indexes import IndexValue
from .._library import Handle, call, lib
from .._results import GetResult, Receipt, ScanEntry
from .._scans import ScanRequest, bound_of, count_keys
from .._store import Addresses, PutItem, Store as BlockingStore, _request, keys_of, put_items_of
from ._attempts import Attempts
from ._batch import run_batch
from ._feeds import Feed, RangeFeed, walk
from ._lock import Lock, StoreLocks
from ._mirror import Mirror
from ._modify import Modifier, modify
from ._requests import Requests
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


class Store(Requests, Addresses):
    """Has the calls of ringkv.Store, whose help describes them. Any number of tasks of one event loop may use it.

    A cancelled wait is dropped at the node too. A cancelled write may still be applied.
    """

    __module__ = "ringkv.aio"

    def __init__(self, blocking: BlockingStore) -> None:
        """Use `ringkv.aio.open` or `ringkv.aio.connect` to get a store."""
        super().__init__(blocking)
        self._blocking = blocking
        self._locks = StoreLocks()
        self._closing: asyncio.Task[None] | None = None

    async def modify(self, key: Key, function: Modifier, *, bucket: str | None = None, r: int | None = None,
                     w: int | None = None, durability: Durability | None = None, primary: bool = False,
                     ttl: Duration | None = None, attempts: int | None = None, scope: Scope | None = None,
                     timeout: Duration | None = None) -> Receipt:
        """The function may be a coroutine function."""
        attempts_max = math.inf if attempts is None else signed_of("attempts", attempts)
        return await modify(self, key_of(key), function, Attempts(timeout), attempts_max, r=r,
                            ttl=ttl, bucket=bucket, w=w, durability=durability, primary=primary, scope=scope)

    async def transact(self, function: Callable[[Transaction], Awaitable[T]], *, bucket: str | None = None,
                       timeout: Duration | None = None) -> T:
        """The function is a coroutine function. It may run several times, but never after an unknown outcome."""
        return await transact(self, function, bucket, Attempts(timeout))

    async def get_many(self, keys: Iterable[Key], *, bucket: str | None = None, r: int | None = None,
                       scope: Scope | None = None, timeout: Duration | None = None,
                       entries: Iterable[Key] | None = None) -> list[GetResult | Error]:
        names, wanted = None if entries is None else entry_names_of(entries), keys_of(keys)
        get = functools.partial(self.get, bucket=bucket, r=r, scope=scope, timeout=timeout, entries=names)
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
    def scan(self, prefix: Key = b"", *, bucket: str | None = None, start: IndexValue | None = None,
             until: IndexValue | None = None, reverse: bool = False, follow: bool = False, wait: Duration | None = None,
             keys_only: bool = False, page_size: int | None = None, scope: Scope | None = None,
             timeout: Duration | None = None, index: str | None = None, equal: Sequence[IndexValue] = (),
             after: str | None = None) -> AsyncIterator[ScanEntry]: ...

    def scan(self, prefix: Key = b"", *, bucket: str | None = None, start: IndexValue | None = None,
             until: IndexValue | None = None, reverse: bool = False, follow: bool = False, wait: Duration | None = None,
             keys_only: bool = False, page_size: int | None = None, scope: Scope | None = None,
             timeout: Duration | None = None, index: str | None = None, equal: Sequence[IndexValue] = (),
             after: str | None = None) -> AsyncIterator[ScanEntry]:
        request = ScanRequest(key_of(prefix, "the prefix"), bound_of("start", start, index),
                              bound_of("until", until, index), reverse=reverse, bucket=bucket, keys_only=keys_only,
                              page_size=page_size, scope=scope, timeout=timeout, index=index, equal=equal, after=after)
        request.check(follow, wait)
        if follow:
            return RangeFeed(self._queue, self._handle, request, wait)
        return walk(self._queue, request.begin(self._handle, request.options()))

    async def count(self, prefix: Key = b"", *, bucket: str | None = None, scope: Scope | None = None,
                    timeout: Duration | None = None) -> int:
        prefix, options = key_of(prefix, "the prefix"), _request(bucket=bucket, scope=scope, timeout=timeout)
        try:
            return await asyncio.to_thread(count_keys, self._handle, options, prefix)
        finally:
            lib.ringkv_request_options_cancel(options)

    async def mirror(self, prefix: Key, *, bucket: str | None = None, timeout: Duration | None = None) -> Mirror:
        prefix, options = key_of(prefix, "a prefix"), _request(bucket=bucket, timeout=timeout)
        handle = await self._queue.call("mirror", lib.ringkv_start_mirror_open, options, prefix, len(prefix))
        return Mirror(self._queue, handle)

    def lock(self, name: Key, *, bucket: str | None = None, lease: Duration | None = None, wait: Duration | None = None,
             owner: str | None = None, timeout: Duration | None = None) -> Lock:
        return Lock(self, self._locks, key_of(name, "a name"), bucket=bucket, lease=lease, wait=wait, owner=owner,
                    timeout=timeout)

    create_bucket = _on_thread(BlockingStore.create_bucket)
    change_bucket = _on_thread(BlockingStore.change_bucket)
    drop_bucket = _on_thread(BlockingStore.drop_bucket)
    sites = _on_thread(BlockingStore.sites)
    rename_site = _on_thread(BlockingStore.rename_site)
    create_token = _on_thread(BlockingStore.create_token)
    revoke_token = _on_thread(BlockingStore.revoke_token)
    create_join_token = _on_thread(BlockingStore.create_join_token)
    reload_tls = _on_thread(BlockingStore.reload_tls)

    async def wait_until_joined(self, *, members: int | None = None, member: str | None = None,
                                timeout: Duration | None = None) -> None:
        await self._wait(lib.ringkv_wait_until_joined, members=members, member=member, timeout=timeout)

    async def wait_until_converged(self, *, members: int | None = None, timeout: Duration | None = None) -> None:
        await self._wait(lib.ringkv_wait_until_converged, members=members, timeout=timeout)

    async def wait_until_hints_drained(self, *, members: int | None = None, timeout: Duration | None = None) -> None:
        await self._wait(lib.ringkv_wait_until_hints_drained, members=members, timeout=timeout)

    async def leave(self, *, timeout: Duration = 600) -> None:
        await self._wait(lib.ringkv_leave, timeout=timeout)

    async def create_backup(self, directory: Path, *, bucket: str | None = None, full: bool = False,
                            strict: bool = False, moment: Moment = "prefer", keep: int | None = None,
                            bytes_per_second: int | None = None, exclude_buckets: Iterable[str] = ()) -> Backup:
        options = options_of("backup_options", bucket=bucket, full=full, strict=strict, moment=moment, keep=keep,
                             bytes_per_second=bytes_per_second)
        return await self._long_call(_backups.create_backup, _backups.excluding(exclude_buckets, options), directory)

    async def restore_backup(self, directory: Path, *, id: str | None = None, mode: RestoreMode = "empty",
                             bucket: str | None = None, into: str | None = None, prefix: Key | None = None,
                             shift_expiry: bool = False, dry_run: bool = False,
                             bytes_per_second: int | None = None, exclude_buckets: Iterable[str] = ()) -> Restore:
        options = options_of("restore_options", id=id, mode=mode, bucket=bucket, into=into, prefix=prefix,
                             shift_expiry=shift_expiry, dry_run=dry_run, bytes_per_second=bytes_per_second)
        return await self._long_call(_backups.restore_backup, _backups.excluding(exclude_buckets, options), directory)

    async def _long_call(self, function: Callable[[Handle, Handle, Path], T], options: Handle, directory: Path) -> T:
        try:
            return await asyncio.to_thread(function, self._handle, options, directory)
        finally:
            _backups.cancel(options)

    async def _wait(self, function: Callable[..., int], **values: object) -> None:
        options = options_of("wait_options", **values)
        try:
            await asyncio.to_thread(call, function, self._handle, options)
        finally:
            lib.ringkv_wait_options_cancel(options)

    async def close(self) -> None:
        """Releases the locks, lets the requests under way finish, and closes the store, even if this call is cancelled.

        Waits and later calls raise FailedError with CLOSED.
        """
        self._queue.check_loop()
        self._locks.is_closing = True
        self._closing = self._closing or asyncio.create_task(self._close())
        await asyncio.shield(self._closing)

    async def _close(self) -> None:
        await asyncio.gather(*(lock.release() for lock in self._locks.active), return_exceptions=True)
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
