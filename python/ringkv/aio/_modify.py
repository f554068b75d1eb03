"""Store.modify, by the rules of client/api/keys/modify.cc."""
from __future__ import annotations

import asyncio
import contextlib
import functools
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any, Union

from .._arguments import Bytes, Duration
from .._attempts import invalid
from .._errors import ConditionFailedError
from .._library import lib
from .._modify import DELETE, KEEP, Action, new_value_of
from .._results import Receipt, get_result_of
from ._attempts import Attempts, resolved
from ._requests import Requests

Modifier = Callable[[list[bytes]], Union[Bytes, Action, Awaitable[Union[Bytes, Action]]]]
_last_in_line: dict[object, asyncio.Future[None]] = {}


@contextlib.asynccontextmanager
async def _turn(name: object, patience: float) -> AsyncIterator[None]:
    """Lets the tasks that compete for a key take turns. That only saves work, so the wait is bounded."""
    earlier = _last_in_line.get(name)
    own = _last_in_line[name] = asyncio.get_running_loop().create_future()
    try:
        if earlier:
            await asyncio.wait([earlier], timeout=patience)
        yield
    finally:
        own.set_result(None)
        if _last_in_line.get(name) is own:
            del _last_in_line[name]


async def modify(store: Requests, key: bytes, function: Modifier, attempts: Attempts, attempts_max: float, *,
                 r: int | None, ttl: Duration | None, **options: Any) -> Receipt:
    async def attempt() -> Receipt | ConditionFailedError:
        """Returns the conflict, so that it differs from an exception of the function."""
        entry = await store._get_entry(key, bucket=options["bucket"], r=r, scope=options["scope"],
                                       timeout=attempts.request_timeout())
        read, last_expiry_ms = get_result_of(entry), lib.ringkv_entry_last_expires_at_ms(entry)
        if read.type != "string":
            raise invalid(f"key {key!r} holds a {read.type}, which modify would turn into a string; "
                          "change it with an update")
        called_at = time.monotonic()
        decision: object = await resolved(function(list(read.values)))
        attempts.deadline += time.monotonic() - called_at
        if decision is KEEP or (decision is DELETE and not read):
            return Receipt(read.context, "", [], read.revision)
        write = (functools.partial(store.delete, key) if decision is DELETE
                 else functools.partial(store._put, key, new_value_of(decision), ttl=ttl,
                                        default_expires_at_ms=last_expiry_ms))
        try:
            return await attempts.settle(functools.partial(write, context=read.context, **options))
        except ConditionFailedError as conflict:
            return conflict

    if attempts_max < 1:
        raise invalid("modify needs at least 1 attempt")
    async with _turn((store, options["bucket"], key), attempts.left() / 2):
        while True:
            left = attempts.left()
            outcome = await attempt()
            if isinstance(outcome, Receipt):
                return outcome
            if attempts.lost + 1 >= attempts_max or not await attempts.pause_after_conflict(left):
                raise outcome
