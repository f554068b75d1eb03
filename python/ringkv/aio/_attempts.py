"""The rules by which modify and transact try again. They are those of client/api/keys/write_attempts.cc."""
from __future__ import annotations

import asyncio
import inspect
import random
import time
from collections.abc import Awaitable, Callable
from typing import TypeVar, cast

from .._arguments import Duration, milliseconds_of
from .._errors import Code, Error, FailedError, UnknownOutcomeError

T = TypeVar("T")
TRANSIENT = (Code.UNAVAILABLE, Code.OVERLOADED, Code.STALE_EPOCH)
_TIMEOUT_SECONDS = 5
_REPEAT_PAUSE_SECONDS = 0.05
_TRY_SECONDS_MIN = 0.1
_CONTENTION_PAUSE_SECONDS_MAX = 0.2


def invalid(message: str) -> FailedError:
    return FailedError(Code.INVALID_ARGUMENT, message)


def seconds_of(name: str, duration: Duration | None, default: float) -> float:
    return default if duration is None else milliseconds_of(name, duration) / 1000


def timeout_of(timeout: Duration | None) -> float:
    seconds = seconds_of("timeout", timeout, _TIMEOUT_SECONDS)
    if not seconds:
        raise invalid("the timeout must be longer than 0")
    return seconds


async def resolved(result: Awaitable[T] | T) -> T:
    return cast(T, await result if inspect.isawaitable(result) else result)


class Attempts:
    """The time that one modify or transact has for all its requests and pauses."""

    def __init__(self, timeout: Duration | None) -> None:
        self._timeout = timeout_of(timeout)
        self.deadline = time.monotonic() + self._timeout
        self.lost = 0

    def left(self) -> float:
        return self.deadline - time.monotonic()

    def request_timeout(self) -> float:
        if (left := self.left()) <= 0:
            raise FailedError(Code.UNAVAILABLE, f"the timeout of {self._timeout:g} s has passed; nothing was written")
        return left

    def _time_for_try(self) -> float:
        """Most unknown outcomes are time-outs, so a try must leave some time for a repetition."""
        left = self.left()
        return max(left * 2 / 3, min(left, _TRY_SECONDS_MIN), 0.001)

    async def settle(self, write: Callable[..., Awaitable[T]]) -> T:
        """Calls `write` with `operation_id` and `timeout`. After an unknown outcome, it never raises FailedError."""
        while True:
            left, allowed = self.request_timeout(), self._time_for_try()
            try:
                return await write(operation_id=None, timeout=allowed)
            except UnknownOutcomeError as unknown:
                return await self._repeat(write, unknown)
            except FailedError as error:
                # A try that wrote nothing after most of its time has probably timed out.
                if error.code not in TRANSIENT or not _TRY_SECONDS_MIN < self.left() <= left - allowed / 2:
                    raise

    async def _repeat(self, write: Callable[..., Awaitable[T]], unknown: UnknownOutcomeError) -> T:
        while unknown.operation_id and self.left() > _REPEAT_PAUSE_SECONDS:
            await asyncio.sleep(_REPEAT_PAUSE_SECONDS)
            try:
                return await write(operation_id=unknown.operation_id, timeout=self._time_for_try())
            except Error as error:
                if error.code not in (Code.UNKNOWN_OUTCOME, *TRANSIENT):
                    break
        raise unknown

    async def pause_after_conflict(self, left_before: float) -> bool:
        """Returns False if another attempt could run out of time, and so end with an unknown outcome."""
        self.lost += 1
        left = self.left()
        took = max(left_before - left, 0.001)
        if left <= max(2 * took, min(_TRY_SECONDS_MIN, self._timeout / 2)):
            return False
        longest = min(took * 2 ** min(self.lost, 6), _CONTENTION_PAUSE_SECONDS_MAX, left / 16)
        await asyncio.sleep(random.uniform(0, longest))
        return True
