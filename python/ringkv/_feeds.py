"""The iterators that wait for changes: the watch of a key, and a scan that follows its range."""
from __future__ import annotations

import abc
import threading
from collections.abc import Iterator
from typing import TypeVar

from ._arguments import Duration, milliseconds_of, options_of
from ._errors import Code, FailedError
from ._interruptible import wait_for
from ._library import Handle, call_for, lib
from ._results import ScanEntry, WatchResult, watch_result_of
from ._scans import ScanRequest, next_entry_of

T = TypeVar("T")
F = TypeVar("F")
_REQUEST_WAIT_SECONDS = 30  # A feed without a `wait` of its own repeats requests of this length.


def request_wait_of(wait: Duration | None) -> float:
    return _REQUEST_WAIT_SECONDS if wait is None else milliseconds_of("wait", wait) / 1000


class Feed(Iterator[T]):
    """An iterator that waits for its next item. One thread at a time may iterate, and any thread may close it.

    Unlike a generator, it survives an exception. The next call goes on after the last item that it returned.
    """

    __module__ = "ringkv"

    def __init__(self, owner: object, wait: Duration | None) -> None:
        """Use `Store.watch` or `Store.scan` to get a feed."""
        self._owner = owner  # Garbage collection must not close the store while its feed is in use.
        self._is_endless = wait is None
        self._wait = request_wait_of(wait)
        self._is_closed = False
        self._in_use = threading.Lock()
        self._options = self._renew()

    @abc.abstractmethod
    def _renew(self) -> Handle:
        """Prepares the requests for what follows the last item, and returns their options."""

    @abc.abstractmethod
    def _poll(self) -> T | None:
        """Returns the next item, or None if the wait of one request has passed."""

    def __next__(self) -> T:
        if not self._in_use.acquire(blocking=False):
            raise ValueError("another thread is already waiting for this feed")
        try:
            return self._next_item()
        finally:
            self._in_use.release()

    def _next_item(self) -> T:
        while not self._is_closed:
            try:
                item = self._poll()
            except BaseException as exception:
                # After Ctrl-C the request is still under way on another thread. Its options can't be used again.
                lib.ringkv_request_options_cancel(self._options)
                if self._is_closed and isinstance(exception, FailedError) and exception.code is Code.CANCELLED:
                    break
                self._options = self._renew()
                raise
            if item is not None:
                return item
            self._is_closed = self._is_closed or not self._is_endless
        raise StopIteration

    def close(self) -> None:
        """Ends the iteration, also for a thread that is waiting in it. The store stays open."""
        self._is_closed = True
        lib.ringkv_request_options_cancel(self._options)

    def __enter__(self: F) -> F:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


class KeyFeed(Feed[WatchResult]):
    """The states of one key."""

    def __init__(self, owner: object, store: Handle, key: bytes, *, after: bytes, wait: Duration | None,
                 bucket: str | None, timeout: Duration | None) -> None:
        self._store, self._key, self._after = store, key, after
        self._bucket, self._timeout = bucket, timeout
        super().__init__(owner, wait)

    def _renew(self) -> Handle:
        return options_of("request_options", bucket=self._bucket, timeout=self._timeout, wait=self._wait)

    def _poll(self) -> WatchResult | None:
        arguments = (self._store, self._options, self._key, len(self._key), self._after)
        entry = wait_for(lambda: call_for("entry", lib.ringkv_watch, *arguments))
        if not entry:
            return None
        state = watch_result_of(entry)
        self._after = state.cursor.encode()
        return state


class RangeFeed(Feed[ScanEntry]):
    """The keys of a range, and then each key that appears above the last one."""

    def __init__(self, owner: object, store: Handle, request: ScanRequest, wait: Duration | None) -> None:
        self._store, self._request = store, request
        self._scan: Handle | None = None
        super().__init__(owner, wait)

    def _renew(self) -> Handle:
        self._scan = None
        return self._request.options(wait=self._wait)

    def _poll(self) -> ScanEntry | None:
        scan = self._scan = self._scan or self._request.begin(self._store, self._options)
        entry = next_entry_of(scan) if lib.ringkv_scan_buffered_count(scan) else wait_for(lambda: next_entry_of(scan))
        if entry is not None:
            self._request.start = entry.key + b"\0"
        return entry
