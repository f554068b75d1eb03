"""A mirror whose changes can be awaited."""
from __future__ import annotations

import asyncio

from .._arguments import Duration, options_of
from .._library import Handle, lib
from .._mirror import MirrorView
from .._results import entries_of, entry_key_of
from ._queue import Queue


class Mirror(MirrorView):
    """Works like ringkv.Mirror. Reads use no network, so they need no `await`."""

    __module__ = "ringkv.aio"

    def __init__(self, queue: Queue, handle: Handle) -> None:
        """Use `Store.mirror` to get a mirror."""
        self._queue, self._handle = queue, handle
        self._fetched: set[bytes] = set()  # by calls that were cancelled

    async def changes(self, wait: Duration | None = None) -> set[bytes]:
        """Works like ringkv.Mirror.changes. If it is cancelled, the next call gets its keys."""
        while True:
            await self._fetch(0 if self._fetched else wait)
            if self._fetched or wait is not None:
                keys, self._fetched = self._fetched, set()
                return keys

    async def _fetch(self, wait: Duration | None) -> None:
        options = options_of("request_options", wait=wait)
        call = self._queue.start("results", lib.ringkv_start_mirror_changes, self._handle, options)
        call.future.add_done_callback(self._keep)
        try:
            await asyncio.wait([call.future])
        except asyncio.CancelledError:
            self._queue.cancel(call)
            await asyncio.wait([call.future])  # The answer needs no network, and may have keys.
            raise
        call.future.result()

    def _keep(self, answer: asyncio.Future[Handle]) -> None:
        if not answer.exception():
            self._fetched.update(entries_of(answer.result(), entry_key_of))

    async def close(self) -> None:
        """Ends the updates, and the waits of other tasks in changes(). The store stays open."""
        lib.ringkv_mirror_close(self._handle)

    async def __aenter__(self) -> Mirror:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()
