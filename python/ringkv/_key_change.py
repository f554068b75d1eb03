"""Changes one key of a consistent bucket with one read and one conditional write, by the rules of transact."""
from __future__ import annotations

import functools
import itertools
import time
from collections.abc import Callable
from typing import TYPE_CHECKING, TypeVar

from ._arguments import Duration, key_of, options_of
from ._atomic import Update
from ._attempts import AttemptRules, ends_repeats
from ._errors import ConditionFailedError, Error, FailedError, UnknownOutcomeError
from ._library import call, lib
from ._operations import Operation, operations_of
from ._results import GetResult

if TYPE_CHECKING:
    from ._store import Store

T = TypeVar("T")


def change_key(store: Store, bucket: str, key: bytes, decide: Callable[[GetResult], tuple[Operation | None, T]],
               timeout: Duration | None) -> T:
    """`decide` returns the operation to apply, or None, and the result of this function."""
    attempts = AttemptRules(timeout)
    while True:
        left = attempts.left()
        # The first read has the caller's own timeout, because those options are cached.
        found = store.get(key, bucket=bucket, timeout=attempts.request_timeout() if attempts.lost else timeout)
        operation, result = decide(found)
        if operation is None:
            return result
        try:
            _settle(store, Update(key, [operation], bucket, found.revision), attempts)
            return result
        except ConditionFailedError:
            if (pause := attempts.pause_for_conflict(left)) is None:
                raise
        time.sleep(pause)


def _update(store: Store, change: Update, *, timeout: float, operation_id: str | None = None) -> None:
    """Unlike Store.update, this copies no results."""
    options = options_of("request_options", bucket=change.bucket, if_revision=change.if_revision,
                         operation_id=operation_id, timeout=timeout)
    key = key_of(change.key)
    call(lib.ringkv_update, store._handle, options, key, len(key), operations_of(change.operations), None)


def _settle(store: Store, change: Update, attempts: AttemptRules) -> None:
    while True:
        left, allowed = attempts.request_timeout(), attempts.time_for_try()
        try:
            return _update(store, change, timeout=allowed)
        except UnknownOutcomeError as unknown:
            return _repeat(store, change, unknown, attempts)
        except FailedError as error:
            if not attempts.is_worth_another_try(error, left, allowed):
                raise


def _repeat(store: Store, change: Update, unknown: UnknownOutcomeError, attempts: AttemptRules) -> None:
    """Only the boot that took an update can confirm it, because no other has its results.

    Every second repetition is therefore the same change as an atomic write, for which any node looks into the key.
    """
    writes: list[Callable[..., object]] = [functools.partial(_update, store, change),
                                           functools.partial(store.atomic, [change])]
    for write in itertools.cycle(writes):
        if (pause := attempts.pause_for_repeat(unknown)) is None:
            break
        time.sleep(pause)
        try:
            write(operation_id=unknown.operation_id, timeout=attempts.time_for_try())
            return
        except Error as error:
            if ends_repeats(error):
                break
    raise unknown
