"""The calls that a peer and a client have in common."""
from __future__ import annotations

import ctypes
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, NoReturn, Optional, TypeVar, Union, overload

from . import _inheritance
from ._arguments import (Bytes, Conflict, Durability, Duration, Key, Moment, Path, RestoreMode, Scope, arrays_of,
                         bytes_of, key_of, options_of, shared_options, signed_of, string_of)
from ._atomic import Entry, atomic_of, atomic_results_of
from ._backups import Backup, Restore, create_backup, excluding, restore_backup
from ._dict import Dict
from ._errors import Error
from ._feeds import Feed, KeyFeed, RangeFeed
from ._gets import exists, get
from ._indexes import IndexValue, add_indexes
from ._interruptible import wait_for
from ._library import Handle, call, call_for, exception_of, lib, text_of
from ._lifetime import Lifetime
from ._lock import Lock
from ._mirror import Mirror
from ._modify import Modifier, modify
from ._operations import Operation, operations_of
from ._results import (GetResult, Receipt, ScanEntry, UpdateResult, WatchResult, get_result_of, receipt_of, results_of,
                       scan_entry_of, update_result_of)
from ._scans import ScanRequest, bound_of, count_keys, entries_in
from ._sites import Site, list_sites
from ._tokens import NewToken, create_join_token, create_token, revoke_token
from ._transact import Transaction, transact

T = TypeVar("T")
PutItem = Union[tuple[Key, Bytes], tuple[Key, Bytes, Optional[bytes]]]  # a key, a value and perhaps a context


def _request(**values: object) -> Handle:
    return options_of("request_options", **values)


def keys_of(keys: Iterable[Key]) -> list[bytes]:
    if isinstance(keys, (str, bytes, bytearray, memoryview)):
        raise TypeError("get_many takes several keys; use get for a single one")
    return [key_of(key) for key in keys]


def put_items_of(items: Mapping[Any, Bytes] | Iterable[PutItem]) -> Iterator[tuple[bytes, bytes, bytes | None]]:
    for item in items.items() if isinstance(items, Mapping) else items:
        if not isinstance(item, (tuple, list)) or len(item) not in (2, 3):
            raise TypeError("an item of put_many must be (key, value) or (key, value, context)")
        given_key, given_value, given_context = (*item, None)[:3]
        key, value = key_of(given_key), bytes_of("a value", given_value)
        context = None if given_context is None else bytes_of("a context", given_context)
        yield key, value, context


def _batch_of(items: Mapping[Any, Bytes] | Iterable[PutItem]) -> Handle:
    batch = Handle.create("batch")
    for key, value, context in put_items_of(items):
        lib.ringkv_batch_put(batch, key, len(key), value, len(value), context, len(context or b""))
    return batch


class Addresses:
    """The name and the addresses of a store."""

    _handle: Handle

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


class Store(Addresses):
    """A peer from `ringkv.open` or a client from `ringkv.connect`. Any number of threads may use it.

    A key is bytes, or a str that is stored as UTF-8. A value is bytes. A duration is a number of seconds or a
    timedelta. An option that is None has its default, and these options mean the same in every call:

    bucket: the name of the bucket.
    r, w: how many replicas must answer a read, or acknowledge a write. The default is the bucket's.
    scope: with "local", r and w count only the owners in the caller's site. With "global" they count all owners. The
        default is the bucket's scope, which a watch always has.
    durability: "synced" waits for the disk. "buffered" survives a crash of the process, but not a power cut.
    primary: only acknowledgements of the key's owners count, not those of fallback nodes.
    ttl: the value expires after this duration, which must be longer than 0.
    if_revision: in a consistent bucket, write only if the key has this revision, or else raise ConditionFailedError.
        0 means that the key must be absent.
    timeout: the limit for one key, or for one page of a scan or a count. The default is 5 seconds.
    """

    __module__ = "ringkv"

    def __init__(self, lifetime: Lifetime) -> None:
        """Use `ringkv.open` or `ringkv.connect` to get a store."""
        self._lifetime = lifetime
        self._handle = lifetime.handle
        if lifetime.reopen:
            _inheritance.add(self)

    if not TYPE_CHECKING:  # A type checker would otherwise accept any attribute.
        def __getattr__(self, name):
            """Only a shared store in the child of a fork lacks its handle."""
            if name != "_handle":
                raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")
            return _inheritance.reopen(self)

    def get(self, key: Key, *, bucket: str | None = None, r: int | None = None, scope: Scope | None = None,
            timeout: Duration | None = None, entries: Iterable[Key] | None = None) -> GetResult:
        """Reads a key. If it does not exist, the result has no values.

        `entries` names up to 1,000 fields of a hash or members of a set. The result then has only those of them that
        exist. A key of another type raises FailedError with Reason.WRONG_TYPE.
        """
        key = key_of(key)
        if entries is None:
            return get(self._handle, shared_options("bucket r scope timeout", bucket, r, scope, timeout), key)
        return get(self._handle, _request(bucket=bucket, r=r, scope=scope, timeout=timeout, entries=entries), key)

    def exists(self, key: Key, *, bucket: str | None = None, r: int | None = None, scope: Scope | None = None,
               timeout: Duration | None = None) -> bool:
        """Tells whether a key exists, without fetching its values."""
        key = key_of(key)
        return exists(self._handle, shared_options("bucket r scope timeout", bucket, r, scope, timeout), key)

    def put(self, key: Key, value: Bytes, *, bucket: str | None = None, context: bytes | None = None,
            read_first: bool = False, w: int | None = None, durability: Durability | None = None, primary: bool = False,
            ttl: Duration | None = None, operation_id: str | None = None, if_revision: int | None = None,
            scope: Scope | None = None, timeout: Duration | None = None) -> Receipt:
        """Writes a value in place of the values that `context` covers. An empty context replaces nothing.

        Without a context, the put replaces what its coordinator holds, or with `read_first` what a get would return.
        `operation_id` repeats the write of an UnknownOutcomeError. In a consistent bucket, a context is a condition: it
        stands for the revision that was read.
        """
        key, value = key_of(key), bytes_of("a value", value)
        if context is None and operation_id is None and if_revision is None:
            options = shared_options("bucket read_first w durability primary ttl scope timeout",
                                     bucket, read_first, w, durability, primary, ttl, scope, timeout)
        else:
            options = _request(bucket=bucket, context=context, read_first=read_first, w=w, durability=durability,
                               primary=primary, ttl=ttl, operation_id=operation_id, if_revision=if_revision,
                               scope=scope, timeout=timeout)
        return receipt_of(call_for("receipt", lib.ringkv_put, self._handle, options, key, len(key), value, len(value)))

    def delete(self, key: Key, *, bucket: str | None = None, context: bytes | None = None, w: int | None = None,
               durability: Durability | None = None, primary: bool = False, operation_id: str | None = None,
               if_revision: int | None = None, scope: Scope | None = None, timeout: Duration | None = None) -> Receipt:
        """Deletes the values that `context` covers, or without one those that a get would return."""
        key = key_of(key)
        options = _request(bucket=bucket, context=context, w=w, durability=durability, primary=primary,
                           operation_id=operation_id, if_revision=if_revision, scope=scope, timeout=timeout)
        return receipt_of(call_for("receipt", lib.ringkv_delete, self._handle, options, key, len(key)))

    def modify(self, key: Key, function: Modifier, *, bucket: str | None = None, r: int | None = None,
               w: int | None = None, durability: Durability | None = None, primary: bool = False,
               ttl: Duration | None = None, attempts: int | None = None, scope: Scope | None = None,
               timeout: Duration | None = None) -> Receipt:
        """Reads a key, calls `function` with the list of its values, and writes the result in place of those values.

        The function returns bytes, DELETE or KEEP. It runs on this thread. If it raises an exception, nothing is
        written and the exception passes through. A write whose outcome is unknown is repeated until the timeout, and
        is applied at most once. The new value gets `ttl`, or the bucket's. Without either, it keeps the latest expiry
        of the values, and has none if one of them has none.

        In a consistent bucket, the write fails if another one has come after the read. modify then makes a random pause
        and runs the function again. It raises ConditionFailedError at the timeout, or after `attempts` runs if you set
        that. In a bucket with siblings, that happens only after an update, and a concurrent put stays as a sibling.
        """
        options = _request(bucket=bucket, r=r, w=w, durability=durability, primary=primary, ttl=ttl, attempts=attempts,
                           scope=scope, timeout=timeout)
        return modify(self._handle, options, key_of(key), function)

    def update(self, key: Key, operations: Iterable[Operation], *, bucket: str | None = None, keep_going: bool = False,
               w: int | None = None, durability: Durability | None = None, primary: bool = False,
               operation_id: str | None = None, if_revision: int | None = None, scope: Scope | None = None,
               timeout: Duration | None = None) -> UpdateResult:
        """Applies operations to one counter, hash, set or string, in order and in one step.

        Concurrent updates merge by themselves. If an operation has a fault, the update fails and writes nothing. With
        `keep_going` that operation is skipped instead, and its result names the fault.
        """
        key = key_of(key)
        options = _request(bucket=bucket, keep_going=keep_going, w=w, durability=durability, primary=primary,
                           operation_id=operation_id, if_revision=if_revision, scope=scope, timeout=timeout)
        return update_result_of(call_for("update_result", lib.ringkv_update, self._handle, options, key, len(key),
                                         operations_of(operations)))

    def increment(self, key: Key, amount: int = 1, *, bucket: str | None = None, w: int | None = None,
                  durability: Durability | None = None, primary: bool = False, operation_id: str | None = None,
                  if_revision: int | None = None, scope: Scope | None = None, timeout: Duration | None = None) -> int:
        """Adds to a counter, and returns its new value. A key that does not exist counts as 0."""
        key = key_of(key)
        options = _request(bucket=bucket, w=w, durability=durability, primary=primary, operation_id=operation_id,
                           if_revision=if_revision, scope=scope, timeout=timeout)
        value = ctypes.c_int64()
        call(lib.ringkv_increment, self._handle, options, key, len(key), signed_of("amount", amount),
             ctypes.byref(value))
        return value.value

    def atomic(self, entries: Iterable[Entry], *, bucket: str | None = None, operation_id: str | None = None,
               timeout: Duration | None = None) -> list[Any]:
        """Applies up to 100 entries to keys of consistent buckets together, or changes nothing.

        An entry is a Put, Delete, Update, Get or Check, and a key may appear only once. `bucket` applies to the entries
        that name none. An error's `index` is the position of the entry that has failed.

        The list has a result for each entry, and each result has the key's `revision` afterwards. The list is empty
        if a repetition with `operation_id` shows that the write was made, but the node no longer has its results.
        """
        options = _request(bucket=bucket, operation_id=operation_id, timeout=timeout)
        results = call_for("results", lib.ringkv_atomic_write, self._handle, options, atomic_of(entries))
        return atomic_results_of(results)

    def transact(self, function: Callable[[Transaction], T], *, bucket: str | None = None,
                 timeout: Duration | None = None) -> T:
        """Calls `function` with a Transaction, makes its changes in one atomic write, and returns its result.

        If a key that it has read has changed meanwhile, the function runs again after a random pause. So it should
        have no other effects. When `timeout` leaves no time for another run, transact raises ConditionFailedError.

        The function can see values that never existed together. Its Exception therefore passes through only if none of
        the keys that it has read has changed. Nothing is written then.

        A write whose outcome is unknown is repeated until the timeout, and the function never runs again after it.
        """
        return transact(self._handle, _request(bucket=bucket, timeout=timeout), function)

    def get_many(self, keys: Iterable[Key], *, bucket: str | None = None, r: int | None = None,
                 scope: Scope | None = None, timeout: Duration | None = None,
                 entries: Iterable[Key] | None = None) -> list[GetResult | Error]:
        """Reads many keys with many requests in flight. Returns a result or an exception for each key, in order."""
        options = _request(bucket=bucket, r=r, scope=scope, timeout=timeout, entries=entries)
        results = call_for("results", lib.ringkv_get_many, self._handle, options, *arrays_of(keys_of(keys)))
        return results_of(results, lib.ringkv_results_entry, get_result_of)

    def put_many(self, items: Mapping[str, Bytes] | Mapping[bytes, Bytes] | Iterable[PutItem], *,
                 bucket: str | None = None, read_first: bool = False, w: int | None = None,
                 durability: Durability | None = None, primary: bool = False, ttl: Duration | None = None,
                 scope: Scope | None = None, timeout: Duration | None = None) -> list[Receipt | Error]:
        """Writes a mapping, or tuples (key, value) or (key, value, context), with many requests in flight.

        This is not atomic. It returns a receipt or an exception for each item, in order, so check the result.
        In a consistent bucket, an item with the empty context is written only if its key is absent.
        """
        options = _request(bucket=bucket, read_first=read_first, w=w, durability=durability, primary=primary, ttl=ttl,
                           scope=scope, timeout=timeout)
        results = call_for("results", lib.ringkv_put_many, self._handle, options, _batch_of(items))
        return results_of(results, lib.ringkv_results_receipt, receipt_of)

    @overload
    def scan(self, prefix: Key, *, follow: Literal[True], wait: Duration | None = None, bucket: str | None = None,
             start: Key | None = None, until: Key | None = None, keys_only: bool = False, page_size: int | None = None,
             scope: Scope | None = None, timeout: Duration | None = None) -> Feed[ScanEntry]: ...

    @overload
    def scan(self, prefix: Key = b"", *, bucket: str | None = None, start: IndexValue | None = None,
             until: IndexValue | None = None, reverse: bool = False, follow: bool = False, wait: Duration | None = None,
             keys_only: bool = False, page_size: int | None = None, scope: Scope | None = None,
             timeout: Duration | None = None, index: str | None = None, equal: Sequence[IndexValue] = (),
             after: str | None = None) -> Iterator[ScanEntry]: ...

    def scan(self, prefix: Key = b"", *, bucket: str | None = None, start: IndexValue | None = None,
             until: IndexValue | None = None, reverse: bool = False, follow: bool = False, wait: Duration | None = None,
             keys_only: bool = False, page_size: int | None = None, scope: Scope | None = None,
             timeout: Duration | None = None, index: str | None = None, equal: Sequence[IndexValue] = (),
             after: str | None = None) -> Iterator[ScanEntry]:
        """Iterates over the keys that have this prefix. The timeout applies to each page.

        `page_size` is the number of keys fetched at a time, and not a limit. Use itertools.islice to stop early.
        `after` is the `cursor` of an entry. With the same other arguments, the scan continues behind that entry.

        If the bucket is ordered and the prefix contains its separator, the keys come in byte order. Otherwise they
        come in hash order, and these options are refused:

        start, until: whole keys that bound the range. `start` is included and `until` is excluded, also in reverse.
        reverse: the highest key comes first.
        follow: at the end of the range, the iterator waits for further keys. It is then a Feed. It does not return a
            key that is written below the last one that it has returned.
        wait: with `follow`, the iteration ends when no key has come for this long, which is at most 10 minutes.

        With `index`, the scan reads that index of the bucket, in the order of its fields. It takes no prefix and no
        `follow`. A value or a bound is a str, bytes, an int, a float or a bool.

        equal: a list with the values of the leading fields. `start` and `until` bound the next field.
        """
        request = ScanRequest(key_of(prefix, "the prefix"), bound_of("start", start, index),
                              bound_of("until", until, index), reverse=reverse, bucket=bucket, keys_only=keys_only,
                              page_size=page_size, scope=scope, timeout=timeout, index=index, equal=equal, after=after)
        request.check(follow, wait)
        if follow:
            return RangeFeed(self, self._handle, request, wait)
        return self._entries_of(request.begin(self._handle, request.options()), scan_entry_of)

    def count(self, prefix: Key = b"", *, bucket: str | None = None, scope: Scope | None = None,
              timeout: Duration | None = None) -> int:
        """Returns the number of keys that have this prefix. Like a scan, it is not a snapshot.

        The nodes know the number for a whole bucket without reading its keys. With a prefix, they scan for them.
        """
        wanted, options = key_of(prefix, "the prefix"), _request(bucket=bucket, scope=scope, timeout=timeout)
        try:
            return wait_for(lambda: count_keys(self._handle, options, wanted))
        finally:
            lib.ringkv_request_options_cancel(options)  # After Ctrl-C, the count must not go on in the background.

    def watch(self, key: Key, *, bucket: str | None = None, after: str | None = None, wait: Duration | None = None,
              timeout: Duration | None = None) -> Feed[WatchResult]:
        """Iterates over the states of a key: first the present one, and then each new one as it appears.

        Quick writes may be merged into one state. A key that does not exist has no values.

        after: the cursor of an earlier state. The iterator then begins with the first state that differs from it.
        wait: the iteration ends when the key has not changed for this long, which is at most 10 minutes.
        """
        return KeyFeed(self, self._handle, key_of(key), after=b"" if after is None else string_of("after", after),
                       wait=wait, bucket=bucket, timeout=timeout)

    def mirror(self, prefix: Key, *, bucket: str | None = None, timeout: Duration | None = None) -> Mirror:
        """Keeps the keys under a prefix in this process, and returns once it has them all.

        The bucket must be ordered, and the prefix must contain its separator. Closing the store closes the mirror.
        """
        return Mirror(self, self._handle, key_of(prefix, "a prefix"), bucket=bucket, timeout=timeout)

    def as_dict(self, bucket: str, *, timeout: Duration | None = None) -> Dict:
        """Returns a consistent bucket as a mapping from str to JSON values. `timeout` limits each of its calls."""
        return Dict(self, bucket, timeout=timeout)

    def lock(self, name: Key, *, bucket: str | None = None, lease: Duration | None = None,
             wait: Duration | None = None, owner: str | None = None, timeout: Duration | None = None) -> Lock:
        """Returns the lock of this name in a consistent bucket, not yet acquired. Closing the store releases it.

        lease: how long the lock stays taken after its holder has died, from 1 second to 1 hour. The default is 20 s.
        wait: how long an acquisition may wait, up to 365 days. The default is for ever.
        owner: tells people who holds the lock, in at most 256 bytes. The default is the process id and the host.
        """
        return Lock(self, self._handle, key_of(name, "a name"), bucket=bucket, lease=lease, wait=wait, owner=owner,
                    timeout=timeout)

    def create_bucket(self, name: str, *, separator: Key | None = None, conflict: Conflict | None = None,
                      r: int | None = None, w: int | None = None, ttl: Duration | None = None, exist_ok: bool = False,
                      change_existing: bool = False, scope: Scope | None = None, max_bytes: int | None = None,
                      indexes: Mapping[str, Sequence[str]] | None = None, force: bool = False,
                      timeout: Duration | None = None) -> None:
        """Creates a bucket. A separator of one byte, such as "/", makes it ordered. A change needs the role admin.

        `conflict` is "siblings", "lww" or "consistent". Only a consistent bucket has revisions and conditions. It
        can't have the scope "local". `max_bytes` is a soft limit for one copy of the keys and values.

        `indexes` maps each name to one to three fields, as in {"by-age": ["status", "created:number"]}.

        With `exist_ok`, the call also succeeds if the bucket exists with this separator and this conflict rule. It
        then adds the indexes that the bucket lacks, and leaves its other settings as they are. `change_existing` works
        like `exist_ok`, but applies the settings that are not None.

        A dropped name is refused with Reason.DROP_UNCONFIRMED while a member may not know of the drop. `force` creates
        the bucket anyway, and that member may then acknowledge writes that are lost.

        The call returns once every member serves the bucket.
        """
        options = options_of("bucket_options", separator=separator, conflict=conflict, r=r, w=w, ttl=ttl,
                             exist_ok=exist_ok, change_existing=change_existing, scope=scope, max_bytes=max_bytes,
                             force=force, timeout=timeout)
        add_indexes(options, indexes)
        call(lib.ringkv_create_bucket, self._handle, string_of("name", name), options)

    def change_bucket(self, name: str, *, r: int | None = None, w: int | None = None, ttl: Duration | None = None,
                      scope: Scope | None = None, max_bytes: int | None = None,
                      indexes: Mapping[str, Sequence[str] | None] | None = None,
                      timeout: Duration | None = None) -> None:
        """Changes the settings that are not None, and 0 restores a default. A client needs the role admin.

        `indexes` adds the indexes that it maps to fields, and drops those that it maps to None. Others stay. The
        members build a new index in the background, and its scans fail with Reason.INDEX_BUILDING meanwhile.
        """
        options = options_of("bucket_options", r=r, w=w, ttl=ttl, scope=scope, max_bytes=max_bytes, timeout=timeout)
        add_indexes(options, indexes)
        call(lib.ringkv_change_bucket, self._handle, string_of("name", name), options)

    def drop_bucket(self, name: str, *, timeout: Duration | None = None) -> None:
        """Removes a bucket with all its keys. A new bucket of that name is empty. A client needs the role admin."""
        options = options_of("bucket_options", timeout=timeout)
        call(lib.ringkv_drop_bucket, self._handle, string_of("name", name), options)

    def sites(self) -> list[Site]:
        """Lists the sites in order of name, as one node sees them. A client needs the role monitor."""
        return list_sites(self._handle)

    def rename_site(self, name: str, new_name: str) -> None:
        """Renames a site. Peers that are opened with `site` need the new name. A client needs the role admin."""
        call(lib.ringkv_rename_site, self._handle, string_of("name", name), string_of("new_name", new_name))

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

    def leave(self, *, timeout: Duration = 600) -> None:
        """Hands this peer's data to the other members, and takes it out of the cluster for good.

        Later calls raise FailedError with Reason.NODE_LEFT. It raises FORBIDDEN if fewer members than copies of a key
        would remain. After the timeout it raises UNAVAILABLE, but a leave that has begun goes on.
        """
        self._wait(lib.ringkv_leave, timeout=timeout)

    def create_backup(self, directory: Path, *, bucket: str | None = None, full: bool = False, strict: bool = False,
                      moment: Moment = "prefer", keep: int | None = None,
                      bytes_per_second: int | None = None, exclude_buckets: Iterable[str] = ()) -> Backup:
        """Backs up all buckets, or one, into a local directory while the store serves (docs/backup.md).

        The backup is incremental if the directory has an earlier one. With `keep`, older backups are pruned.
        """
        options = options_of("backup_options", bucket=bucket, full=full, strict=strict, moment=moment, keep=keep,
                             bytes_per_second=bytes_per_second)
        return create_backup(self._handle, excluding(exclude_buckets, options), directory)

    def restore_backup(self, directory: Path, *, id: str | None = None, mode: RestoreMode = "empty",
                       bucket: str | None = None, into: str | None = None, prefix: Key | None = None,
                       shift_expiry: bool = False, dry_run: bool = False,
                       bytes_per_second: int | None = None, exclude_buckets: Iterable[str] = ()) -> Restore:
        """Restores the newest backup of the directory, or the one with this `id`.

        By default the store must be empty. A restore is not atomic, so one that raises an error may have written keys.
        """
        options = options_of("restore_options", id=id, mode=mode, bucket=bucket, into=into, prefix=prefix,
                             shift_expiry=shift_expiry, dry_run=dry_run, bytes_per_second=bytes_per_second)
        return restore_backup(self._handle, excluding(exclude_buckets, options), directory)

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

        Requests of other threads that were accepted still finish. Waits and later calls raise FailedError with CLOSED.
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

    def _put_all(self, items: Iterable[PutItem], options: Handle) -> list[Error]:
        """Like put_many, but it returns only the errors."""
        results = call_for("results", lib.ringkv_put_many, self._handle, options, _batch_of(items))
        errors = (lib.ringkv_results_error(results, index) for index in range(lib.ringkv_results_count(results)))
        return [exception_of(error) for error in errors if error]

    def _delete_many(self, keys: Sequence[bytes], *, bucket: str, timeout: Duration | None) -> None:
        call(lib.ringkv_delete_many, self._handle, _request(bucket=bucket, timeout=timeout), *arrays_of(keys))

    def _entries_of(self, scan: Handle, convert: Callable[[int], T]) -> Iterator[T]:
        """As a method, this generator keeps the store alive."""
        yield from entries_in(scan, convert)

    def _wait(self, function: Callable[..., int], **values: object) -> None:
        options = options_of("wait_options", **values)
        try:
            wait_for(lambda: call(function, self._handle, options))
        finally:
            lib.ringkv_wait_options_cancel(options)
