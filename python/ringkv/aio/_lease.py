"""The steps of one acquisition of a lock. The key's bytes and the timing are those of client/api/lock/lease.cc."""
from __future__ import annotations

import asyncio
import secrets
import time

from .._attempts import invalid
from .._errors import Code, ConditionFailedError, Error, FailedError, UnknownOutcomeError
from .._library import text_of
from .._results import GetResult
from ._requests import Requests

LATE = "the lease was not renewed in time, because the cluster did not answer or the event loop was blocked"
_PERMANENT = (Code.INVALID_ARGUMENT, Code.TOO_LARGE, Code.FORBIDDEN, Code.NOT_FOUND, Code.CLOSED)
_WATCH_SECONDS_MAX = 30


def now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)  # It also runs while the machine is suspended.


class Lease:
    def __init__(self, store: Requests, name: bytes, bucket: str | None, seconds: float, owner: bytes,
                 timeout: float) -> None:
        self._store, self._name, self._bucket = store, name, bucket
        self._seconds, self._owner, self._timeout = seconds, owner, timeout
        self._id = secrets.token_hex(16).encode()
        self.subject = f"lock {text_of(name)!r}"
        self.token = 0
        self.held_until = 0.0
        self._written_at = 0.0  # when the last successful write was sent
        self._revision = 0  # after this holder's last write, or 0 if only a get can tell
        self._may_own_key = False
        self.has_unknown_write = False  # Such a write may still be applied after give_back() has read the key.
        self._writing: asyncio.Task[None] | None = None

    async def take(self, wait: float) -> None:
        end = now() + wait
        while True:
            try:
                return await self._try_to_take(end)
            except Error as error:
                if error.code in _PERMANENT or now() >= end + (self._timeout if self._may_own_key else 0):
                    if self._may_own_key or self.has_unknown_write:
                        raise self.blocked(f"it was not acquired ({error.message})") from None
                    raise
                await self._pause_after(error)

    async def _try_to_take(self, end: float) -> None:
        state, cursor = await self._read(), None
        while state and not self._is_mine(state):
            self._may_own_key = False
            if not state.revision:  # If the key is absent, the node refuses the write's condition instead.
                raise invalid(f"{self.subject}: its bucket is not consistent, so it can't hold locks")
            if state.expires_at is None:
                raise invalid(f"{self.subject}: its key never expires, so it is not a lock; delete the key, or give "
                              "the lock another name or bucket")
            if (left := end - now()) <= 0:
                raise self._refusal(f"it is held by {text_of(state.values[0][:512])}", state.revision)
            async for found in self._store.watch(self._name, bucket=self._bucket, after=cursor,
                                                 wait=min(left, _WATCH_SECONDS_MAX), timeout=self._request_timeout()):
                state, cursor = found, found.cursor
                break
        await self._write(b"%s %s" % (self._id, self._owner), state.revision)
        if now() - self._written_at > self._seconds / 2:
            raise FailedError(Code.UNAVAILABLE, f"{self.subject}: the answer to its write came after half of the lease")
        self.token = self._revision
        self._extend()

    def _extend(self) -> None:
        """The last quarter of the lease is the margin for the nodes' clocks and for the holder's reaction."""
        self.held_until = self._written_at + self._seconds * 3 / 4

    async def keep(self) -> str:
        """Renews the lease until it is lost, and returns the cause."""
        while True:
            await asyncio.sleep(self._written_at + self._seconds / 4 - now())
            if now() >= self.held_until:
                return LATE
            try:
                if not await self._try_to_renew():
                    return "its key has expired, was deleted or has another holder"
                if now() >= self.held_until:
                    return LATE
                self._extend()
            except Error as error:
                if error.code in _PERMANENT:
                    return f"the lease can't be renewed: {error}"
                await self._pause_after(error)

    async def _try_to_renew(self) -> bool:
        renewed, revision = b"%s token=%d %s" % (self._id, self.token, self._owner), self._revision
        if not revision:
            state = await self._read()
            # The id alone is no proof. A delayed try of the acquisition may have come after another holder's turn.
            if state.revision != self.token and state.values != [renewed]:
                self._may_own_key = False
                return False
            revision = state.revision
        await self._write(renewed, revision)
        return True

    async def give_back(self, *, patiently: bool) -> None:
        deadline = now() + (self._timeout if patiently else 0)
        if self._writing:
            await asyncio.gather(self._writing, return_exceptions=True)
        while self._may_own_key:
            try:
                revision, self._revision = self._revision, 0
                if not revision and self._is_mine(state := await self._read()):
                    revision = state.revision
                if revision:
                    await self._store.delete(self._name, bucket=self._bucket, if_revision=revision,
                                             timeout=self._request_timeout())
                self._may_own_key = False
            except Error as error:
                extra = self._timeout if error.code is Code.CONDITION_FAILED else 0
                if error.code in _PERMANENT or now() >= deadline + extra:
                    raise self.blocked(f"its release was not confirmed ({error.code.name})") from None
                await self._pause_after(error)

    async def _read(self) -> GetResult:
        return await self._store.get(self._name, bucket=self._bucket, timeout=self._request_timeout())

    async def _write(self, value: bytes, if_revision: int) -> None:
        """The write outlasts a cancellation, so that give_back() knows its outcome."""
        async def put() -> None:
            sent_at, self._revision = now(), 0
            try:
                receipt = await self._store.put(self._name, value, bucket=self._bucket, ttl=self._seconds,
                                                if_revision=if_revision, timeout=self._request_timeout())
                if not receipt.revision:
                    raise self.blocked("the write's receipt has no revision")
            except (UnknownOutcomeError, asyncio.CancelledError):
                self._may_own_key = self.has_unknown_write = True
                raise
            self._may_own_key, self._revision, self._written_at = True, receipt.revision, sent_at

        self._writing = asyncio.create_task(put())
        await asyncio.shield(self._writing)

    def _is_mine(self, state: GetResult) -> bool:
        return state.found and state.values[0].startswith(self._id)

    def _request_timeout(self) -> float:
        return min(self._timeout, max(self._seconds / (10 if self.token else 4), 0.5))

    async def _pause_after(self, error: Error) -> None:
        if error.code is not Code.CONDITION_FAILED:
            await asyncio.sleep(min(self._seconds / 40, 0.25))

    def _refusal(self, why: str, revision: int) -> Error:
        return ConditionFailedError(Code.CONDITION_FAILED, f"{self.subject}: {why}", revision)

    def blocked(self, why: str) -> Error:
        return UnknownOutcomeError(Code.UNKNOWN_OUTCOME,
                                   f"{self.subject}: {why}, and it may be blocked for {self._seconds:g} s")
