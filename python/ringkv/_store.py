"""The calls that a peer and a client have in common."""
from __future__ import annotations

import ctypes
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, NoReturn, Optional, Union

from ._arguments import Bytes, Durability, Duration, Key, bytes_of, key_of, options_of, signed_of
from ._errors import Error
from ._interruptible import interruptible
from ._library import Handle, call, call_for, lib, text_of
from ._lifetime import Lifetime
from ._modify import Modifier, modify
from ._operations import Operation, operations_of
from ._results import (GetResult, Receipt, ScanEntry, UpdateResult, get_result_of, receipt_of, results_of,
                       scan_entry_of, update_result_of)
from ._tokens import NewToken, create_join_token, create_token, revoke_token

PutItem = Union[tuple[Key, Bytes], tuple[Key, Bytes, Optional[bytes]]]  # a key, a value and perhaps a context


def _request(**values: object) -> Handle:
    return options_of("request_options", **values)


def _batch_of(items: Mapping[Any, Bytes] | Iterable[PutItem]) -> Handle:
    batch = Handle.create("batch")
    for item in items.items() if isinstance(items, Mapping) else items:
        if not isinstance(item, (tuple, list)) or len(item) not in (2, 3):
            raise TypeError("an item of put_many must be (key, value) or (key, value, context)")
        given_key, given_value, given_context = (*item, None)[:3]
        key, value = key_of(given_key), bytes_of("a value", given_value)
        context = None if given_context is None else bytes_of("a context", given_context)
        lib.ringkv_batch_put(batch, key, len(key), value, len(value), context, len(context or b""))
    return batch


class Store:
    """A peer from `ringkv.open` or a client from `ringkv.connect`. Any number of threads may use it.

    A key is bytes, or a str that is stored as UTF-8. A value is bytes. A duration is a number of seconds or a
    timedelta. An option that is None has its default, and these options mean the same in every call:

    bucket: the name of the bucket.
    r, w: how many replicas must answer a read, or acknowledge a write. The default is the bucket's.
    durability: "synced" waits for the disk. "buffered" survives a crash of the process, but not a power cut.
    primary: only acknowledgements of the key's owners count, not those of fallback nodes.
    ttl: the value expires after this duration.
    timeout: the limit for one key, or for one page of a scan. The default is 5 seconds.
    """

    __module__ = "ringkv"

    def __init__(self, lifetime: Lifetime) -> None:
        """Use `ringkv.open` or `ringkv.connect` to get a store."""
        self._lifetime = lifetime
        self._handle = lifetime.handle

    @property
    def name(self) -> str:
        """The name of a peer. It is empty for a client."""
        return text_of(lib.ringkv_store_name(self._handle))

    @property
    def peer_address(self) -> str:
        """The HOST:PORT through which other peers can join. It is empty for a client, or without that listener."""
        return text_of(lib.ringkv_store_peer_address(self._handle))

    @property
    def client_address(self) -> str:
        """The HOST:PORT to which clients can connect. It is empty for a client, or without that listener."""
        return text_of(lib.ringkv_store_client_address(self._handle))

    @property
    def http_address(self) -> str:
        """The HOST:PORT at which HTTP is served. It is empty for a client, or without that listener."""
        return text_of(lib.ringkv_store_http_address(self._handle))

    @property
    def resp_address(self) -> str:
        """The HOST:PORT to which Redis clients can connect. It is empty for a client, or without that listener."""
        return text_of(lib.ringkv_store_resp_address(self._handle))

    def get(self, key: Key, *, bucket: str | None = None, r: int | None = None,
            timeout: Duration | None = None) -> GetResult:
        """Reads a key. If it does not exist, the result has no values."""
        key = key_of(key)
        options = _request(bucket=bucket, r=r, timeout=timeout)
        return get_result_of(call_for("entry", lib.ringkv_get, self._handle, options, key, len(key)))

    def exists(self, key: Key, *, bucket: str | None = None, r: int | None = None,
               timeout: Duration | None = None) -> bool:
        """Tells whether a key exists, without fetching its values."""
        key = key_of(key)
        options = _request(bucket=bucket, r=r, timeout=timeout)
        found = ctypes.c_int()
        call(lib.ringkv_exists, self._handle, options, key, len(key), ctypes.byref(found))
        return bool(found.value)

    def put(self, key: Key, value: Bytes, *, bucket: str | None = None, context: bytes | None = None,
            read_first: bool = False, w: int | None = None, durability: Durability | None = None,
            primary: bool = False, ttl: Duration | None = None, operation_id: str | None = None,
            timeout: Duration | None = None) -> Receipt:
        """Writes a value in place of the values that `context` covers. An empty context replaces nothing.

        Without a context, the put replaces what its coordinator holds, or with `read_first` what a get would return.
        `operation_id` repeats the write of an UnknownOutcomeError.
        """
        key, value = key_of(key), bytes_of("a value", value)
        options = _request(bucket=bucket, context=context, read_first=read_first, w=w, durability=durability,
                           primary=primary, ttl=ttl, operation_id=operation_id, timeout=timeout)
        return receipt_of(call_for("receipt", lib.ringkv_put, self._handle, options, key, len(key), value, len(value)))

    def delete(self, key: Key, *, bucket: str | None = None, context: bytes | None = None, w: int | None = None,
               durability: Durability | None = None, primary: bool = False, operation_id: str | None = None,
               timeout: Duration | None = None) -> Receipt:
        """Deletes the values that `context` covers, or without one those that a get would return."""
        key = key_of(key)
        options = _request(bucket=bucket, context=context, w=w, durability=durability, primary=primary,
                           operation_id=operation_id, timeout=timeout)
        return receipt_of(call_for("receipt", lib.ringkv_delete, self._handle, options, key, len(key)))

    def modify(self, key: Key, function: Modifier, *, bucket: str | None = None, r: int | None = None,
               w: int | None = None, durability: Durability | None = None, primary: bool = False,
               ttl: Duration | None = None, timeout: Duration | None = None) -> Receipt:
        """Reads a key, calls `function` with the list of its values, and writes the result in place of those values.

        The function returns bytes, DELETE or KEEP. It runs at most once, on this thread. If it raises an exception,
        nothing is written and the exception passes through. This is not a transaction: a concurrent write stays as a
        sibling. A write whose outcome is unknown is repeated until the timeout, and is applied at most once.
        """
        options = _request(bucket=bucket, r=r, w=w, durability=durability, primary=primary, ttl=ttl, timeout=timeout)
        return modify(self._handle, options, key_of(key), function)

    def update(self, key: Key, operations: Iterable[Operation], *, bucket: str | None = None, keep_going: bool = False,
               w: int | None = None, durability: Durability | None = None, primary: bool = False,
               operation_id: str | None = None, timeout: Duration | None = None) -> UpdateResult:
        """Applies operations to one counter, hash, set or string, in order and in one step.

        Concurrent updates merge by themselves. If an operation has a fault, the update fails and writes nothing. With
        `keep_going` that operation is skipped instead, and its result names the fault.
        """
        key = key_of(key)
        options = _request(bucket=bucket, keep_going=keep_going, w=w, durability=durability, primary=primary,
                           operation_id=operation_id, timeout=timeout)
        return update_result_of(call_for("update_result", lib.ringkv_update, self._handle, options, key, len(key),
                                         operations_of(operations)))

    def increment(self, key: Key, amount: int = 1, *, bucket: str | None = None, w: int | None = None,
                  durability: Durability | None = None, primary: bool = False, operation_id: str | None = None,
                  timeout: Duration | None = None) -> int:
        """Adds to a counter, and returns its new value. A key that does not exist counts as 0."""
        key = key_of(key)
        options = _request(bucket=bucket, w=w, durability=durability, primary=primary, operation_id=operation_id,
                           timeout=timeout)
        value = ctypes.c_int64()
        call(lib.ringkv_increment, self._handle, options, key, len(key), signed_of("amount", amount),
             ctypes.byref(value))
        return value.value

    def get_many(self, keys: Iterable[Key], *, bucket: str | None = None, r: int | None = None,
                 timeout: Duration | None = None) -> list[GetResult | Error]:
        """Reads many keys with many requests in flight. Returns a result or an exception for each key, in order."""
        if isinstance(keys, (str, bytes, bytearray, memoryview)):
            raise TypeError("get_many takes several keys; use get for a single one")
        wanted = [key_of(key) for key in keys]
        pointers = (ctypes.c_char_p * len(wanted))(*wanted)
        sizes = (ctypes.c_size_t * len(wanted))(*map(len, wanted))
        options = _request(bucket=bucket, r=r, timeout=timeout)
        results = call_for("results", lib.ringkv_get_many, self._handle, options, len(wanted), pointers, sizes)
        return results_of(results, lib.ringkv_results_entry, get_result_of)

    def put_many(self, items: Mapping[str, Bytes] | Mapping[bytes, Bytes] | Iterable[PutItem], *,
                 bucket: str | None = None, read_first: bool = False, w: int | None = None,
                 durability: Durability | None = None, primary: bool = False, ttl: Duration | None = None,
                 timeout: Duration | None = None) -> list[Receipt | Error]:
        """Writes a mapping, or tuples (key, value) or (key, value, context), with many requests in flight.

        This is not atomic. It returns a receipt or an exception for each item, in order, so check the result.
        """
        options = _request(bucket=bucket, read_first=read_first, w=w, durability=durability, primary=primary, ttl=ttl,
                           timeout=timeout)
        results = call_for("results", lib.ringkv_put_many, self._handle, options, _batch_of(items))
        return results_of(results, lib.ringkv_results_receipt, receipt_of)

    def scan(self, prefix: Key = b"", *, bucket: str | None = None, keys_only: bool = False,
             page_size: int | None = None, timeout: Duration | None = None) -> Iterator[ScanEntry]:
        """Iterates over the keys that have this prefix, in hash order. The timeout applies to each page."""
        prefix = key_of(prefix, "the prefix")
        options = _request(bucket=bucket, keys_only=keys_only, page_size=page_size, timeout=timeout)
        return self._entries_of(call_for("scan", lib.ringkv_scan, self._handle, options, prefix, len(prefix)))

    def wait_until_joined(self, *, members: int | None = None, member: str | None = None,
                          timeout: Duration | None = None) -> None:
        """Waits until no member is joining or leaving and there are at least `members`, or until `member` has joined.

        Each wait raises FailedError with UNAVAILABLE after its timeout, which is 60 seconds by default.
        """
        self._wait(lib.ringkv_wait_until_joined, members=members, member=member, timeout=timeout)

    def wait_until_converged(self, *, members: int | None = None, timeout: Duration | None = None) -> None:
        """Waits until all members are up and all copies are equal. It makes the members compare their copies."""
        self._wait(lib.ringkv_wait_until_converged, members=members, timeout=timeout)

    def wait_until_hints_drained(self, *, members: int | None = None, timeout: Duration | None = None) -> None:
        """Waits until every member answers and holds no hints."""
        self._wait(lib.ringkv_wait_until_hints_drained, members=members, timeout=timeout)

    def create_token(self, name: str, roles: str | Iterable[str], *, ttl: Duration | None = None) -> NewToken:
        """Creates an API token with roles such as "read", "write:BUCKET", "write:*", "monitor" and "admin"."""
        return create_token(self._handle, name, roles, ttl)

    def revoke_token(self, name: str) -> int:
        """Revokes an API token. Returns the number of members that have not confirmed it and may still accept it."""
        return revoke_token(self._handle, name)

    def create_join_token(self, *, ttl: Duration = 3600) -> str:
        """Returns a token that admits any number of new peers until it expires."""
        return create_join_token(self._handle, ttl)

    def reload_tls(self) -> None:
        """Makes a peer read tls_cert, tls_key and tls_ca again, and reopen its audit log.

        After an error, the old files stay in use.
        """
        call(lib.ringkv_reload_tls, self._handle)

    def close(self) -> None:
        """Stops a peer and flushes its data, or disconnects a client.

        Requests of other threads that were accepted still finish. Later calls raise FailedError with CLOSED.
        """
        self._lifetime.close()

    def __enter__(self) -> Store:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def __del__(self, is_finalizing: Callable[[], bool] = sys.is_finalizing) -> None:
        if not is_finalizing() and hasattr(self, "_lifetime"):
            self._lifetime.close_if_open(flush_log=False)

    def __reduce__(self) -> NoReturn:
        raise TypeError("a ringkv.Store cannot be copied or pickled; call ringkv.connect in the other process")

    def _entries_of(self, scan: Handle) -> Iterator[ScanEntry]:
        """As a method, this generator keeps the store alive."""
        entry = ctypes.c_void_p()
        while True:
            call(lib.ringkv_scan_next, scan, ctypes.byref(entry))
            if entry.value is None:
                return
            yield scan_entry_of(entry.value)

    def _wait(self, function: Callable[..., int], **values: object) -> None:
        options = options_of("wait_options", **values)
        try:
            interruptible(lambda: call(function, self._handle, options))
        finally:
            lib.ringkv_wait_options_cancel(options)
