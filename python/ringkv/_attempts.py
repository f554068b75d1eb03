"""The rules by which modify and transact try again. They are those of client/api/keys/write_attempts.cc."""
from __future__ import annotations

import random
import time

from ._arguments import Duration, milliseconds_of
from ._errors import Code, Error, FailedError, UnknownOutcomeError

TRANSIENT = (Code.UNAVAILABLE, Code.OVERLOADED, Code.STALE_EPOCH)
_TIMEOUT_SECONDS = 5
_REPEAT_PAUSE_SECONDS = 0.05
_TRY_SECONDS_MIN = 0.1
_CONTENTION_PAUSE_SECONDS_MAX = 0.2
_RANDOM = random.SystemRandom()  # The program's own sequence of random numbers stays as it is.


def invalid(message: str) -> FailedError:
    return FailedError(Code.INVALID_ARGUMENT, message)


def seconds_of(name: str, duration: Duration | None, default: float) -> float:
    return default if duration is None else milliseconds_of(name, duration) / 1000


def timeout_of(timeout: Duration | None) -> float:
    seconds = seconds_of("timeout", timeout, _TIMEOUT_SECONDS)
    if not seconds:
        raise invalid("the timeout must be longer than 0")
    return seconds


def ends_repeats(error: Error) -> bool:
    return error.code not in (Code.UNKNOWN_OUTCOME, *TRANSIENT)


class AttemptRules:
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

    def time_for_try(self) -> float:
        """Most unknown outcomes are time-outs, so a try must leave some time for a repetition."""
        left = self.left()
        return max(left * 2 / 3, min(left, _TRY_SECONDS_MIN), 0.001)

    def is_worth_another_try(self, error: FailedError, left_before: float, allowed: float) -> bool:
        """A try that wrote nothing after most of its time has probably timed out."""
        return error.code in TRANSIENT and _TRY_SECONDS_MIN < self.left() <= left_before - allowed / 2

    def pause_for_repeat(self, unknown: UnknownOutcomeError) -> float | None:
        """Returns None if the write can't be repeated."""
        return _REPEAT_PAUSE_SECONDS if unknown.operation_id and self.left() > _REPEAT_PAUSE_SECONDS else None

    def pause_for_conflict(self, left_before: float) -> float | None:
        """Returns None if another attempt could run out of time, and so end with an unknown outcome."""
        self.lost += 1
        left = self.left()
        took = max(left_before - left, 0.001)
        if left <= max(2 * took, min(_TRY_SECONDS_MIN, self._timeout / 2)):
            return None
        longest: float = min(took * 2 ** min(self.lost, 6), _CONTENTION_PAUSE_SECONDS_MAX, left / 16)
        return longest * _RANDOM.random()
