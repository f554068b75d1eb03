"""Store.transact, by the rules of client/api/keys/transact.cc."""
from __future__ import annotations

import dataclasses
from collections.abc import Awaitable, Callable
from typing import Any, Optional, TypeVar

from .._arguments import Key, key_of, milliseconds_of
from .._atomic import Check, Delete, Entry, Put, Update, add_entry
from .._attempts import TRANSIENT, invalid
from .._errors import Code, ConditionFailedError, FailedError, Reason, UnknownOutcomeError
from .._library import Handle
from .._operations import Operation
from .._results import GetResult
from .._transact import ENDED, Change, Changes
from ._attempts import Attempts, resolved
from ._requests import Requests

T = TypeVar("T")
_Name = tuple[Optional[str], bytes]  # a bucket and a key


def _operations_of(change: Change) -> list[Operation]:
    if isinstance(change, Update):
        return list(change.operations)
    return [Operation.delete() if isinstance(change, Delete) else Operation.set(change.value, ttl=change.ttl)]


def _merged(earlier: Change, later: Change) -> Change:
    """An update is never dropped, because it may have a bound."""
    conditions = {earlier.if_revision, later.if_revision} - {None}
    keep_going = {change.keep_going for change in (earlier, later) if isinstance(change, Update)}
    if len(conditions) > 1 or len(keep_going) > 1:
        raise invalid(f"key {later.key!r}: its changes in one transaction must agree on if_revision and keep_going")
    condition = next(iter(conditions), None)
    if not keep_going:
        return dataclasses.replace(later, if_revision=condition)
    return Update(later.key, _operations_of(earlier) + _operations_of(later), later.bucket, condition, keep_going.pop())


class Transaction(Changes):
    """Works like ringkv.Transaction. Only `get` is a coroutine, and several may run at once."""

    __module__ = "ringkv.aio"

    def __init__(self, store: Requests, bucket: str | None, attempts: Attempts) -> None:
        self._store, self._bucket, self._attempts = store, bucket, attempts
        self._reads: dict[_Name, GetResult] = {}
        self._changes: dict[_Name, Change] = {}
        self._has_ended = False
        self._is_stale = False  # A key has changed since it was read.

    async def get(self, key: Key, *, bucket: str | None = None) -> GetResult:
        """Reads a key. It sees this transaction's puts and deletes, and is refused after an update of the key."""
        name = self._name_of(key, bucket)
        if change := self._changes.get(name):
            if isinstance(change, Update):
                raise invalid(f"key {key!r}: a transaction can't get a key after updating it; get the key first")
            return GetResult([bytes(change.value)] if isinstance(change, Put) else [], b"", None, False)
        if name not in self._reads:
            read = await self._store.get(key, bucket=name[0], timeout=self._attempts.request_timeout())
            self._reads.setdefault(self._name_of(key, bucket), read)
        return self._reads[name]

    def _name_of(self, key: Key, bucket: str | None) -> _Name:
        if self._has_ended:
            raise ValueError(ENDED)
        return bucket or self._bucket, key_of(key)

    def _add(self, change: Change) -> None:
        add_entry(Handle.create("atomic"), change)  # This checks the arguments.
        name = self._name_of(change.key, change.bucket)
        change = dataclasses.replace(change, bucket=name[0], key=name[1])
        if isinstance(change, Put):
            if change.ttl is not None and not milliseconds_of("ttl", change.ttl):
                raise invalid(f"key {change.key!r}: a ttl must be longer than 0")
            change = dataclasses.replace(change, value=bytes(change.value))
        self._changes[name] = _merged(self._changes[name], change) if name in self._changes else change

    async def _run(self, function: Callable[[Transaction], Awaitable[T] | T]) -> T:
        try:
            try:
                result: T = await resolved(function(self))
            finally:
                self._has_ended = True
            entries = self._entries(self._changes)
        except UnknownOutcomeError:
            raise
        except Exception:
            await self._send(self._entries({}))  # The function may have seen values that never existed together.
            raise
        try:
            await self._send(entries)
        except FailedError as error:
            if not self._is_stale and error.code not in TRANSIENT:
                await self._send(self._entries({}))
            raise
        return result

    def _entries(self, changes: dict[_Name, Change]) -> list[Entry]:
        """The keys that were read come first, and have their revisions as conditions."""
        entries: list[Entry] = []
        for (bucket, key), read in self._reads.items():
            entry: Entry = changes.get((bucket, key)) or Check(key, read.revision, bucket)
            if entry.if_revision not in (None, read.revision):
                message = f"key {key!r} has revision {read.revision}, not {entry.if_revision}"
                error = ConditionFailedError(Code.CONDITION_FAILED, message, read.revision)
                error.index = len(entries)
                raise error
            entries.append(dataclasses.replace(entry, if_revision=read.revision))
        return [*entries, *(change for name, change in changes.items() if name not in self._reads)]

    async def _send(self, entries: list[Entry]) -> None:
        async def write(**options: Any) -> None:
            try:
                await self._store.atomic(entries, **options)
            except UnknownOutcomeError:
                if not all(isinstance(entry, Check) for entry in entries):
                    raise
                raise FailedError(Code.UNAVAILABLE, "the check of the transaction's reads got no answer") from None

        try:
            if entries:
                await self._attempts.settle(write)
        except ConditionFailedError as error:
            self._is_stale = error.reason is not Reason.OUT_OF_BOUNDS and error.index in range(len(self._reads))
            raise


async def transact(store: Requests, function: Callable[[Transaction], Awaitable[T] | T], bucket: str | None,
                   attempts: Attempts) -> T:
    while True:
        transaction, left = Transaction(store, bucket, attempts), attempts.left()
        try:
            return await transaction._run(function)
        except ConditionFailedError:
            if not transaction._is_stale or not await attempts.pause_after_conflict(left):
                raise
