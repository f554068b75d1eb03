"""A lock whose lease a task renews."""
from __future__ import annotations

import asyncio
import contextlib
import functools
import math
import os
import socket
from typing import Any

from .._arguments import Duration, string_of
from .._attempts import invalid, seconds_of, timeout_of
from .._errors import Code, Error, FailedError, Reason
from .._lock import LockLostError
from ._lease import LATE, Lease, now
from ._queue import closed_error
from ._requests import Requests

_CLEANUP_WAIT_SECONDS = 1  # After this time, a failed acquisition leaves its release to the background.


class StoreLocks:
    """The locks that a store must release when it closes."""

    def __init__(self) -> None:
        self.active: set[Lock] = set()  # held, or being acquired or released
        self.is_closing = False


class Lock:
    """Works like ringkv.Lock, with `async with`. Each task that competes for the lock needs its own object.

    A task renews the lease, so an event loop that is blocked for half of the lease can lose the lock.
    """

    __module__ = "ringkv.aio"

    def __init__(self, store: Requests, locks: StoreLocks, name: bytes, *, bucket: str | None, lease: Duration | None,
                 wait: Duration | None, owner: str | None, timeout: Duration | None) -> None:
        """Use `Store.lock` to get a lock."""
        seconds = seconds_of("lease", lease, 20)
        holder = string_of("owner", owner or f"pid {os.getpid()} on {socket.gethostname()}")
        if not 1 <= seconds <= 3600:
            raise invalid("a lock's lease must be between 1 s and 1 h")
        if len(holder) > 256:
            raise invalid("a lock's owner must have at most 256 bytes")
        self._locks, self._wait = locks, seconds_of("wait", wait, math.inf)
        self._new_lease = functools.partial(Lease, store, name, bucket, seconds, holder, timeout_of(timeout))
        self._lease = self._new_lease()
        self._work: asyncio.Task[Any] | None = None  # It takes the lease, and a second one keeps it.
        self._release: asyncio.Task[None] | None = None
        self._is_acquiring = False
        self._why_not_held = "it has not been acquired"

    async def acquire(self, wait: Duration | None = None) -> int:
        """Takes the lock and returns its fencing token. Without `wait`, it uses the one given to `Store.lock`.

        It raises ConditionFailedError if another holder still has the lock when the wait ends.
        """
        seconds = seconds_of("wait", wait, self._wait)
        if self.held or self._is_acquiring:
            raise ValueError("this lock object is already in use; call Store.lock once for each holder")
        self._is_acquiring = True
        try:
            await self._release_quietly()  # A lost lease may still have the key.
            await self._take(seconds)
        except (Exception, asyncio.CancelledError):
            if release := self._start_release():
                await asyncio.wait([release], timeout=_CLEANUP_WAIT_SECONDS)
            raise
        finally:
            self._is_acquiring = False
        return self.token

    async def _take(self, wait: float) -> None:
        if self._locks.is_closing:
            raise closed_error()
        self._locks.active.add(self)
        self._lease, self._release = self._new_lease(), None
        self._work = asyncio.create_task(self._lease.take(wait))
        await asyncio.wait([self._work])
        if self._release or self._locks.is_closing:
            await self.release()  # The acquisition has failed only once its key is gone.
            raise self._interruption()
        self._work.result()
        self._why_not_held = ""
        self._work = asyncio.create_task(self._keep())

    def _interruption(self) -> Error:
        why = "it was released before it was acquired"
        if self._lease.has_unknown_write:
            return self._lease.blocked(why)
        if self._locks.is_closing:
            return closed_error()
        error = FailedError(Code.CANCELLED, f"{self._lease.subject}: {why}")
        error.reason = Reason.WAIT_CANCELLED
        return error

    async def _keep(self) -> None:
        self._why_not_held = await self._lease.keep()
        self._locks.active.discard(self)

    async def release(self) -> None:
        """Gives the lock up, even if this call is cancelled. After an error, others may have to wait for the lease."""
        if release := self._start_release():
            await asyncio.shield(release)

    def _start_release(self) -> asyncio.Task[None] | None:
        if self._work and not self._release:
            self._work.cancel()
            has_run_out = 0 < self._lease.held_until <= now()
            self._release = asyncio.create_task(self._give_back(self._work, patiently=not has_run_out))
            self._release.add_done_callback(lambda task: task.cancelled() or task.exception())  # It may go unawaited.
            self._why_not_held = self._why_not_held or "it has been released"
        return self._release

    async def _give_back(self, work: asyncio.Task[Any], *, patiently: bool) -> None:
        try:
            await asyncio.gather(work, return_exceptions=True)
            await self._lease.give_back(patiently=patiently)
        finally:
            self._locks.active.discard(self)

    async def _release_quietly(self) -> None:
        with contextlib.suppress(Error):
            await self.release()

    @property
    def token(self) -> int:
        """The fencing token, which is higher than that of every earlier holder. It is 0 before the acquisition."""
        return self._lease.token

    @property
    def remaining(self) -> float:
        """The seconds for which the lock stays held without another renewal. It is 0 if the lock is not held."""
        return 0 if self._why_not_held else max(self._lease.held_until - now(), 0)

    @property
    def held(self) -> bool:
        """Whether the lock is held now. A lost lock is not held again until it is acquired again."""
        return self.remaining > 0

    def check(self) -> None:
        """Raises LockLostError, with the reason, unless the lock is held."""
        if not self.held:
            raise LockLostError(Code.CONDITION_FAILED, f"{self._lease.subject}: {self._why_not_held or LATE}")

    async def wait_lost(self, wait: Duration | None = None) -> bool:
        """Returns True as soon as the lock is not held, and False if it still is after `wait`."""
        end = now() + seconds_of("wait", wait, math.inf)
        while self._work and self.held and now() < end:
            await asyncio.wait([self._work], timeout=min(self.remaining, end - now()))
        return not self.held

    async def __aenter__(self) -> Lock:
        await self.acquire()
        return self

    async def __aexit__(self, kind: object, *_: object) -> None:
        try:
            if kind is None:
                self.check()
        finally:
            await self._release_quietly()
