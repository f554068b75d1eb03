"""The asynchronous iterators: the watch of a key, and a scan."""
from __future__ import annotations

import abc
import collections
from collections.abc import AsyncIterator, Callable
from typing import TypeVar

from .._arguments import Duration, options_of
from .._errors import Code, FailedError
from .._feeds import request_wait_of
from .._library import Handle, lib
from .._results import ScanEntry, WatchResult, entries_of, scan_entry_of, watch_result_of
from .._scans import ScanRequest
from ._queue import Call, Queue

T = TypeVar("T")
F = TypeVar("F")


class Feed(AsyncIterator[T]):
    """An iterator that waits for its next item. One task at a time may iterate, and any task may close it.

    After an exception or a cancellation, the next call goes on behind the last item. A feed has a request under way
    only while a task waits in it, so it needs no closing.
    """

    __module__ = "ringkv.aio"

    def __init__(self, queue: Queue, wait: Duration | None) -> None:
        """Use `Store.watch` or `Store.scan` to get a feed."""
        self._queue = queue
        self._is_endless = wait is None
        self._wait = request_wait_of(wait)
        self._is_closed = False
        self._call: Call | None = None

    @abc.abstractmethod
    async def _poll(self) -> T | None:
        """Returns the next item, or None if the wait of one request has passed."""

    async def _ask(self, kind: str, function: Callable[..., int], *arguments: object) -> Handle:
        self._call = self._queue.start(kind, function, *arguments)
        try:
            return await self._queue.finish(self._call)
        finally:
            self._call = None

    async def __anext__(self) -> T:
        if self._call:
            raise ValueError("another task is already waiting for this feed")
        while not self._is_closed:
            try:
                if (item := await self._poll()) is not None:
                    return item
            except FailedError as error:
                if not self._is_closed or error.code is not Code.CANCELLED:
                    raise
            self._is_closed = self._is_closed or not self._is_endless
        raise StopAsyncIteration

    async def close(self) -> None:
        """Ends the iteration, also for a task that is waiting in it. The store stays open."""
        self._queue.check_loop()
        self._is_closed = True
        if self._call:
            self._queue.cancel(self._call)

    async def __aenter__(self: F) -> F:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()


class KeyFeed(Feed[WatchResult]):
    """The states of one key."""

    def __init__(self, queue: Queue, store: Handle, key: bytes, *, after: bytes, wait: Duration | None,
                 bucket: str | None, timeout: Duration | None) -> None:
        super().__init__(queue, wait)
        options = options_of("request_options", bucket=bucket, timeout=timeout, wait=self._wait)
        self._arguments, self._after = (store, options, key, len(key)), after

    async def _poll(self) -> WatchResult | None:
        entry = await self._ask("entry", lib.ringkv_start_watch, *self._arguments, self._after)
        if not entry:
            return None
        state = watch_result_of(entry)
        self._after = state.cursor.encode()
        return state


class RangeFeed(Feed[ScanEntry]):
    """The keys of a range, and then each key that appears above the last one."""

    def __init__(self, queue: Queue, store: Handle, request: ScanRequest, wait: Duration | None) -> None:
        super().__init__(queue, wait)
        self._store, self._request = store, request
        self._page: collections.deque[ScanEntry] = collections.deque()

    async def _poll(self) -> ScanEntry | None:
        if not self._page:
            # A cancelled request may have moved its scan, so each page gets a new one.
            scan = self._request.begin(self._store, self._request.options(wait=self._wait))
            while not self._page:
                if self._is_closed or not (page := await self._ask("results", lib.ringkv_start_scan, scan)):
                    return None
                self._page.extend(entries_of(page, scan_entry_of))
            self._request.start = self._page[-1].key + b"\0"
        return self._page.popleft()


async def walk(queue: Queue, scan: Handle) -> AsyncIterator[ScanEntry]:
    while page := await queue.finish(queue.start("results", lib.ringkv_start_scan, scan)):
        for entry in entries_of(page, scan_entry_of):
            yield entry
