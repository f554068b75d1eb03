"""What the calls return, and how it is copied out of the C handles."""
from __future__ import annotations

import ctypes
import dataclasses
from collections.abc import Callable
from datetime import datetime, timedelta, timezone
from typing import TypeVar

from ._errors import Error
from ._library import Handle, exception_of, lib, text_of

T = TypeVar("T")
_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)


@dataclasses.dataclass(frozen=True)
class GetResult:
    """What a get found. It is true if the key exists."""

    values: list[bytes]  # empty if the key does not exist; more than one value are siblings
    context: bytes  # a write with this context replaces exactly these values
    expires_at: datetime | None  # when the first of the values expires
    unconfirmed: bool  # too few owners answered to be sure that no later read returns an older value

    @property
    def found(self) -> bool:
        return bool(self.values)

    def __bool__(self) -> bool:
        return self.found


@dataclasses.dataclass(frozen=True)
class ScanEntry:
    """One key of a scan."""

    key: bytes
    values: list[bytes]  # empty with keys_only
    expires_at: datetime | None


@dataclasses.dataclass(frozen=True)
class Receipt:
    """What a write left behind."""

    context: bytes  # for the next write; empty if siblings remain or if the write was a repeat
    operation_id: str
    acks: list[str]  # the names of the nodes that acknowledged the write


def _copy(accessor: Callable[..., int], *arguments: object) -> bytes:
    size = ctypes.c_size_t()
    return ctypes.string_at(accessor(*arguments, ctypes.byref(size)), size.value)


def _expiry_of(entry: Handle | int) -> datetime | None:
    milliseconds = lib.ringkv_entry_expires_at_ms(entry)
    return _EPOCH + timedelta(milliseconds=milliseconds) if milliseconds else None


def values_of(entry: Handle | int) -> list[bytes]:
    return [_copy(lib.ringkv_entry_value, entry, index) for index in range(lib.ringkv_entry_value_count(entry))]


def get_result_of(entry: Handle | int) -> GetResult:
    return GetResult(values_of(entry), _copy(lib.ringkv_entry_context, entry), _expiry_of(entry),
                     bool(lib.ringkv_entry_unconfirmed(entry)))


def scan_entry_of(entry: int) -> ScanEntry:
    return ScanEntry(_copy(lib.ringkv_entry_key, entry), values_of(entry), _expiry_of(entry))


def receipt_of(receipt: Handle | int) -> Receipt:
    acks = [text_of(lib.ringkv_receipt_ack_node(receipt, index))
            for index in range(lib.ringkv_receipt_ack_count(receipt))]
    return Receipt(_copy(lib.ringkv_receipt_context, receipt), text_of(lib.ringkv_receipt_operation_id(receipt)), acks)


def results_of(results: Handle, accessor: Callable[[Handle, int], int], convert: Callable[[int], T]) -> list[T | Error]:
    def at(index: int) -> T | Error:
        error = lib.ringkv_results_error(results, index)
        return exception_of(error) if error else convert(accessor(results, index))

    return [at(index) for index in range(lib.ringkv_results_count(results))]
