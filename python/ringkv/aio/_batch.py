"""Store.get_many and Store.put_many, by the rules of client/api/keys/batch.cc."""
from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import TypeVar

from .._errors import Code, Error, FailedError, UnknownOutcomeError

T = TypeVar("T")
_REQUESTS_MAX = 32
_OVERLOAD_PAUSE_SECONDS = 0.05
_NOT_SENT = "not sent, because an earlier write of this key has an unknown outcome"


async def run_batch(keys: list[bytes], request: Callable[[int], Awaitable[T]], timeout: float) -> list[T | Error]:
    """Calls `request` with each index. The requests of one key run one at a time, so a retry keeps their order."""
    indexes_of: dict[bytes, list[int]] = {}
    for index, key in enumerate(keys):
        indexes_of.setdefault(key, []).append(index)
    results: dict[int, T | Error] = {}
    remaining, last_served = iter(indexes_of.values()), time.monotonic()

    async def send(index: int) -> T | Error:
        nonlocal last_served
        while True:
            result: T | Error
            try:
                result = await request(index)
            except Error as error:
                result = error
            if not isinstance(result, Error) or result.code is not Code.OVERLOADED:
                last_served = time.monotonic()
                return result
            if time.monotonic() - last_served >= timeout:
                return result
            await asyncio.sleep(_OVERLOAD_PAUSE_SECONDS)

    async def work() -> None:
        for indexes in remaining:
            is_unknown = False  # Such a write may still be applied, and would then replace a later one.
            for index in indexes:
                results[index] = FailedError(Code.UNAVAILABLE, _NOT_SENT) if is_unknown else await send(index)
                is_unknown = is_unknown or isinstance(results[index], UnknownOutcomeError)

    await asyncio.gather(*(work() for _ in range(min(len(indexes_of), _REQUESTS_MAX))))
    return [results[index] for index in range(len(keys))]
