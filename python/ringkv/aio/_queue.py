"""Turns the tags of a ringkv_queue_t into the futures of an event loop."""
from __future__ import annotations

import asyncio
import ctypes
import dataclasses
import itertools
from collections.abc import Callable

from .._errors import Code, FailedError, Reason
from .._library import Handle, call, exception_of, lib
from .._store import Store


@dataclasses.dataclass
class Call:
    tag: int
    kind: str  # of the result's handle
    arguments: tuple[object, ...]  # A scan must not be freed before its tag comes out.
    future: asyncio.Future[Handle]


class Queue:
    """The calls of one store. The loop refers to this object, which keeps the store open until close()."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._handle = Handle.create("queue")
        self._calls: dict[int, Call] = {}
        self._tags = itertools.count()
        self._progress = asyncio.Event()
        self._is_closing = False
        self._closed = asyncio.Event()
        self._loop = asyncio.get_running_loop()
        self._loop.add_reader(lib.ringkv_queue_fd(self._handle), self._take_finished)

    def check_loop(self) -> None:
        if asyncio.get_running_loop() is not self._loop:
            raise RuntimeError("a ringkv.aio store works only in the event loop that has opened it")

    def start(self, kind: str, function: Callable[..., int], *arguments: object) -> Call:
        self.check_loop()
        started = Call(next(self._tags), kind, arguments, self._loop.create_future())
        call(function, self._handle, started.tag, *arguments)
        self._calls[started.tag] = started
        if self._is_closing:  # A closed mirror still answers through the queue, and the reader may be gone.
            self._take_finished()
        return started

    def cancel(self, started: Call) -> None:
        lib.ringkv_queue_cancel(self._handle, started.tag)

    async def finish(self, started: Call) -> Handle:
        try:
            return await started.future
        except asyncio.CancelledError:
            self.cancel(started)
            raise

    async def call(self, kind: str, function: Callable[..., int], *arguments: object) -> Handle:
        """Runs a ringkv_start function that takes the store."""
        if self._is_closing:  # A write that began now would end as unknown. The closed store refuses it instead.
            await self._closed.wait()
        return await self.finish(self.start(kind, function, self._store._handle, *arguments))

    def _take_finished(self) -> None:
        tag = ctypes.c_uint64()
        while self._calls:
            result, error = Handle(""), Handle("error")
            if not lib.ringkv_queue_next(self._handle, *map(ctypes.byref, (tag, result, error))):
                break
            finished = self._calls.pop(tag.value)
            result.kind = finished.kind
            if finished.future.cancelled():
                continue
            if not error:
                finished.future.set_result(result)
                continue
            failure = exception_of(error)
            if self._is_closing and failure.code is Code.CANCELLED:
                failure = closed_error()
            finished.future.set_exception(failure)
        self._progress.set()

    async def _end_present_calls(self) -> None:
        present = list(self._calls.values())
        for each in present:
            self.cancel(each)
        for each in present:
            while each.tag in self._calls:
                self._progress.clear()
                await self._progress.wait()

    async def close(self) -> None:
        self._is_closing = True
        await self._end_present_calls()  # Closing would leave the outcome of their writes unknown.
        try:
            await asyncio.to_thread(self._store.close)
        finally:
            self._closed.set()
            await self._end_present_calls()
            self._loop.remove_reader(lib.ringkv_queue_fd(self._handle))


def closed_error() -> FailedError:
    error = FailedError(Code.CLOSED, "the store is closed")
    error.reason = Reason.STORE_CLOSED
    return error
