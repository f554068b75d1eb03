"""Lets modify and transact try again, with pauses in which other tasks run."""
from __future__ import annotations

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from typing import TypeVar, cast

from .._attempts import AttemptRules, ends_repeats
from .._errors import Error, FailedError, UnknownOutcomeError

T = TypeVar("T")


async def resolved(result: Awaitable[T] | T) -> T:
    return cast(T, await result if inspect.isawaitable(result) else result)


class Attempts(AttemptRules):
    async def settle(self, write: Callable[..., Awaitable[T]]) -> T:
        """Calls `write` with `operation_id` and `timeout`. After an unknown outcome, it never raises FailedError."""
        while True:
            left, allowed = self.request_timeout(), self.time_for_try()
            try:
                return await write(operation_id=None, timeout=allowed)
            except UnknownOutcomeError as unknown:
                return await self._repeat(write, unknown)
            except FailedError as error:
                if not self.is_worth_another_try(error, left, allowed):
                    raise

    async def _repeat(self, write: Callable[..., Awaitable[T]], unknown: UnknownOutcomeError) -> T:
        while (pause := self.pause_for_repeat(unknown)) is not None:
            await asyncio.sleep(pause)
            try:
                return await write(operation_id=unknown.operation_id, timeout=self.time_for_try())
            except Error as error:
                if ends_repeats(error):
                    break
        raise unknown

    async def pause_after_conflict(self, left_before: float) -> bool:
        """Returns False if no time is left for another attempt."""
        if (pause := self.pause_for_conflict(left_before)) is None:
            return False
        await asyncio.sleep(pause)
        return True
