"""Runs the function of Store.transact inside ringkv_transact, and carries its result or exception across the C code."""
from __future__ import annotations

import abc
import threading
from collections.abc import Callable, Iterable
from typing import NoReturn, TypeVar, Union

from ._arguments import Bytes, Duration, Key, key_of, string_of
from ._atomic import Delete, Put, Update, add_entry
from ._callbacks import with_callback
from ._errors import Code, Error, UnknownOutcomeError
from ._library import Handle, call, call_for, lib
from ._operations import Operation
from ._results import GetResult, get_result_of

T = TypeVar("T")
Change = Union[Put, Delete, Update]
ENDED = "this transaction has ended; use it only inside the function of transact"


class Changes(abc.ABC):
    """The calls of a transaction that never wait."""

    def put(self, key: Key, value: Bytes, *, bucket: str | None = None, ttl: Duration | None = None,
            if_revision: int | None = None) -> None:
        self._add(Put(key, value, bucket, if_revision, ttl))

    def delete(self, key: Key, *, bucket: str | None = None, if_revision: int | None = None) -> None:
        self._add(Delete(key, bucket, if_revision))

    def update(self, key: Key, operations: Iterable[Operation], *, bucket: str | None = None, keep_going: bool = False,
               if_revision: int | None = None) -> None:
        self._add(Update(key, operations, bucket, if_revision, keep_going))

    def __reduce__(self) -> NoReturn:
        raise TypeError("a ringkv.Transaction cannot be copied or pickled")

    @abc.abstractmethod
    def _add(self, change: Change) -> None: ...


class Transaction(Changes):
    """The function of Store.transact gets this object. It is valid only until that function returns.

    The changes are kept until then. Several changes of one key apply in order, and `if_revision` always means the
    revision before the transaction.
    """

    __module__ = "ringkv"

    def __init__(self, pointer: int) -> None:
        self._pointer = pointer
        self._lock = threading.Lock()  # The C handle takes one thread at a time.

    def get(self, key: Key, *, bucket: str | None = None) -> GetResult:
        """Reads a key. It sees this transaction's puts and deletes, and is refused after an update of the key."""
        key, name = key_of(key), None if bucket is None else string_of("bucket", bucket)
        with self._lock:
            return get_result_of(call_for("entry", lib.ringkv_transaction_get, self._valid(), name, key, len(key)))

    def _add(self, change: Change) -> None:
        changes = Handle.create("atomic")
        add_entry(changes, change)
        with self._lock:
            lib.ringkv_transaction_add(self._valid(), changes)

    def _valid(self) -> int:
        if not self._pointer:
            raise ValueError(ENDED)
        return self._pointer

    def _run(self, function: Callable[[Transaction], T]) -> T:
        try:
            return function(self)
        finally:
            self._pointer = 0
            with self._lock:  # Another thread may still be in a call.
                pass


def transact(store: Handle, options: Handle, function: Callable[[Transaction], T]) -> T:
    returned: list[T] = []
    failed: list[Exception] = []

    def run(pointer: int) -> None:
        failed.clear()
        try:
            returned[:] = [Transaction(pointer)._run(function)]
        except UnknownOutcomeError:
            raise
        except Exception as exception:
            failed.append(exception)
            lib.ringkv_transaction_fail(pointer)
        else:
            lib.ringkv_transaction_commit(pointer)

    def run_all(callback: object) -> None:
        try:
            call(lib.ringkv_transact, store, options, callback, None)
        except Error as error:
            if not failed:
                raise
            if error.code is not Code.CANCELLED:  # The values that the function saw could not be confirmed.
                raise error from failed.pop()

    with_callback(run, run_all)
    if failed:
        raise failed.pop()
    return returned.pop()
