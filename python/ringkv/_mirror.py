"""A copy of a group's keys in this process. The library keeps it current on a thread that needs no GIL."""
from __future__ import annotations

import collections
import contextlib
from collections.abc import Callable, ItemsView, Iterator, Mapping, ValuesView
from typing import NoReturn, TypeVar

from ._arguments import Duration, Key, key_of, options_of
from ._errors import Error
from ._interruptible import wait_for
from ._library import Handle, call, call_for, lib
from ._results import ScanEntry, entries_of, entry_key_of, scan_entry_of

T = TypeVar("T")


def _wait_with_options(function: Callable[[Handle], T], **values: object) -> T:
    options = options_of("request_options", **values)
    try:
        return wait_for(lambda: function(options))
    finally:
        lib.ringkv_request_options_cancel(options)  # After Ctrl-C the call is still under way on another thread.


class MirrorView(Mapping[bytes, ScanEntry]):
    """The calls of a mirror that never wait."""

    _handle: Handle

    def __getitem__(self, key: Key) -> ScanEntry:
        wanted = key_of(key)
        entry = call_for("entry", lib.ringkv_mirror_get, self._handle, wanted, len(wanted))
        if not lib.ringkv_entry_value_count(entry):
            raise KeyError(key)
        return scan_entry_of(entry)

    def __len__(self) -> int:
        return int(lib.ringkv_mirror_size(self._handle))

    def __iter__(self) -> Iterator[bytes]:
        return iter(self._all(entry_key_of))

    def items(self) -> ItemsView[bytes, ScanEntry]:
        """Returns the present items. Later changes don't show in the result."""
        return {entry.key: entry for entry in self._all(scan_entry_of)}.items()

    def values(self) -> ValuesView[ScanEntry]:
        """Returns the present entries. Later changes don't show in the result."""
        return dict(self.items()).values()

    def _all(self, convert: Callable[[int], T]) -> list[T]:
        return entries_of(call_for("results", lib.ringkv_mirror_entries, self._handle), convert)

    def age(self) -> float:
        """Returns the seconds since the last complete answer. They reach about 10 while no key changes."""
        return int(lib.ringkv_mirror_age_ms(self._handle)) / 1000

    def error(self) -> Error | None:
        """Returns why the last request has failed, or that the mirror is closed. An open one retries every second."""
        try:
            call(lib.ringkv_mirror_error, self._handle)
        except Error as error:
            return error.with_traceback(None)
        return None

    def __reduce__(self) -> NoReturn:
        raise TypeError("a ringkv.Mirror cannot be copied or pickled; use dict(mirror.items())")


class Mirror(MirrorView):
    """A read-only mapping from whole keys to their entries, in key order. Any number of threads may use it.

    Reads use no network. After an error, after close() and in the child of a fork, they show the last keys. A key can
    vanish between two reads, so copy a mirror with dict(mirror.items()).
    """

    __module__ = "ringkv"

    def __init__(self, keeper: object, store: Handle, prefix: bytes, *, bucket: str | None,
                 timeout: Duration | None) -> None:
        """Use `Store.mirror` to get a mirror."""
        self._keeper = keeper  # Garbage collection must not close the store while its mirror is in use.
        self._fetched: collections.deque[set[bytes]] = collections.deque()  # Ctrl-C must not lose changes.
        self._handle = _wait_with_options(
            lambda options: call_for("mirror", lib.ringkv_mirror_open, store, options, prefix, len(prefix)),
            bucket=bucket, timeout=timeout)

    def changes(self, wait: Duration | None = None) -> set[bytes]:
        """Waits for the keys that have changed or gone since the last call, or since the opening.

        The set is empty if `wait`, of at most 10 minutes, has passed. The default is to wait for ever. The call
        outlasts an outage, but raises FailedError with Code.CLOSED once the mirror or its store is closed.
        """
        while True:
            if not self._fetched:
                _wait_with_options(self._fetch_changes, wait=wait)
            with contextlib.suppress(IndexError):
                return self._fetched.popleft()
            if wait is not None:
                return set()

    def _fetch_changes(self, options: Handle) -> None:
        if keys := entries_of(call_for("results", lib.ringkv_mirror_changes, self._handle, options), entry_key_of):
            self._fetched.append(set(keys))

    def close(self) -> None:
        """Ends the updates, and the waits of other threads in changes(). The store stays open."""
        lib.ringkv_mirror_close(self._handle)

    def __enter__(self) -> Mirror:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()
