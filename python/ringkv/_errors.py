"""The status codes, and one exception class for each outcome of a call that did not succeed."""
from __future__ import annotations

import enum


class Code(enum.IntEnum):
    """Why a call did not succeed. The numbers are those of ringkv/c.h."""

    NOT_FOUND = 1
    INVALID_ARGUMENT = 2
    TOO_LARGE = 3
    UNAVAILABLE = 4
    UNKNOWN_OUTCOME = 5
    OVERLOADED = 6
    TOO_MANY_SIBLINGS = 7
    STALE_EPOCH = 8
    FORBIDDEN = 9
    CORRUPTION = 10
    OUT_OF_SPACE = 11
    CONDITION_FAILED = 12
    CLOSED = 100
    CANCELLED = 101
    INTERNAL = 102

    @classmethod
    def _missing_(cls, value: object) -> Code:
        """A newer library may have codes that this module does not know."""
        return cls.INTERNAL


class Reason(enum.Enum):
    """A reason tells failures with the same code apart. StatusReason in ringkv/status.h describes each."""

    WRONG_TYPE = 1
    NO_SUCH_BUCKET = 2
    UPDATES_UNSUPPORTED = 3
    MEMBER_NOT_PROVED = 4
    JOIN_TOKEN = 5
    STORE_CLOSED = 6
    DIALED_PEER_PORT = 7
    DIALED_HTTP_PORT = 8
    HTTP_LISTEN_FAILED = 9
    RESP_LISTEN_FAILED = 10
    CONNECTION_FAILED = 11
    WAIT_CANCELLED = 12
    CANNOT_PROPOSE = 13
    OTHER_SITE = 14
    OTHER_CLUSTER = 15
    BUCKET_EXISTS = 16
    NODE_STOPPING = 17
    BUCKET_FULL = 18
    OUT_OF_BOUNDS = 19
    ATOMIC_UNSUPPORTED = 20
    ATOMIC_TOO_LARGE = 21
    CUT_LOST = 22
    CUTS_UNSUPPORTED = 23
    NO_SUCH_INDEX = 24
    INDEX_BUILDING = 25
    NEEDS_PEER_ADDRESS = 26
    CUT_BUSY = 27
    RECORD_TOO_LARGE = 28
    OUTCOME_LOST = 29
    NODE_LEFT = 30
    DROP_UNCONFIRMED = 31


class Error(Exception):
    """The base class of ringkv's exceptions.

    If one entry has made an atomic write fail, `index` is its position, counted from 0. Most errors have no `reason`.
    """

    __module__ = "ringkv"
    index: int | None = None
    reason: Reason | None = None

    def __init__(self, code: Code, message: str) -> None:
        super().__init__(code, message)
        self.code = Code(code)
        self.message = message

    def __str__(self) -> str:
        return f"{self.code.name}: {self.message}"


class FailedError(Error):
    """The call failed, and nothing was written."""

    __module__ = "ringkv"


class ConditionFailedError(FailedError):
    """A condition or a bound of the write was false. `revision` is the one that the key had, or 0 if absent."""

    __module__ = "ringkv"

    def __init__(self, code: Code, message: str, revision: int = 0) -> None:
        super().__init__(code, message)
        self.revision = revision


class SiblingsError(FailedError):
    """A result has no single `value`, because concurrent writes have left several. Its `values` has them all."""

    __module__ = "ringkv"


class UnknownOutcomeError(Error):
    """The write may have happened, or may yet happen. Repeat it with `operation_id` to apply it at most once.

    The repetition can raise this error again if the node that took the write has died. Get the key to see.
    """

    __module__ = "ringkv"

    def __init__(self, code: Code, message: str, operation_id: str = "") -> None:
        super().__init__(code, message)
        self.operation_id = operation_id
