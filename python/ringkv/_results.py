"""What the calls return, and how it is copied out of the C handles."""
from __future__ import annotations

import ctypes
import dataclasses
import enum
from collections.abc import Callable
from datetime import datetime, timedelta, timezone
from typing import Literal, TypeVar, get_args

from ._errors import Code, Error, SiblingsError
from ._flat import HEAD, NO_VALUE, Flat, borrow, give_back
from ._library import Handle, exception_of, lib, text_of

T = TypeVar("T")
ValueType = Literal["string", "hash", "set"]  # in the order of their constants in ringkv/c.h
_NO_MEMBERS: frozenset[bytes] = frozenset()
_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_LATEST_MS = (datetime.max.replace(tzinfo=timezone.utc) - _EPOCH) // timedelta(milliseconds=1)


class _HasValues:
    values: list[bytes]

    @property
    def value(self) -> bytes | None:
        """The only one of `values`, or None if there is none. For siblings it raises SiblingsError."""
        if len(self.values) > 1:
            raise SiblingsError(Code.TOO_MANY_SIBLINGS, f"the key has {len(self.values)} concurrent values; merge them "
                                'with `modify`, or use a bucket with conflict="consistent" or "lww"')
        return self.values[0] if self.values else None


@dataclasses.dataclass(frozen=True)
class GetResult(_HasValues):
    """What a get found. It is true if the key exists."""

    values: list[bytes]  # empty if the key does not exist; more than one value are siblings
    context: bytes  # a write with this context replaces exactly these values
    expires_at: datetime | None  # when the first of the values expires
    unconfirmed: bool  # too few owners answered to be sure that no later read returns an older value
    type: ValueType = "string"  # A counter is a string. A hash or set has one value, which shows it as JSON.
    fields: dict[bytes, bytes] = dataclasses.field(default_factory=dict)  # of a hash
    members: frozenset[bytes] = frozenset()  # of a set
    revision: int = 0  # In a consistent bucket, each write gives the key a higher one. An absent key has 0.

    @property
    def found(self) -> bool:
        return bool(self.values)

    def __bool__(self) -> bool:
        return self.found


@dataclasses.dataclass(frozen=True)
class WatchResult(GetResult):
    """One state of a watched key. Pass its `cursor` as `after` to a later watch, at any node, to resume there."""

    cursor: str = ""  # A watch with after=cursor returns the next state that differs from this one.


@dataclasses.dataclass(frozen=True)
class ScanEntry(_HasValues):
    """One key of a scan or of a mirror."""

    key: bytes
    values: list[bytes]  # empty with keys_only, as are fields and members
    expires_at: datetime | None
    type: ValueType = "string"
    fields: dict[bytes, bytes] = dataclasses.field(default_factory=dict)
    members: frozenset[bytes] = frozenset()
    context: bytes = b""  # as in GetResult; empty unless the scan reads one group or an index with its values
    revision: int = 0  # as in GetResult; 0 if there is no context, unless the scan reads an index
    # A scan with after=cursor continues behind this entry. The entry of a mirror has none.
    cursor: str = dataclasses.field(default="", compare=False)


@dataclasses.dataclass(frozen=True)
class Receipt:
    """What a write left behind."""

    context: bytes  # for the next write; empty if siblings remain or if the write was a repeat
    operation_id: str
    acks: list[str]  # the names of the nodes that acknowledged the write
    revision: int = 0  # in a consistent bucket, the key's revision after the write; 0 after a delete


class Fault(enum.Enum):
    """Why an operation of an update changed nothing. The numbers are those of ringkv/c.h."""

    WRONG_TYPE = 1
    NOT_AN_INTEGER = 2
    OVERFLOW = 3
    TOO_LARGE = 4
    INVALID_EXPIRY = 5
    LAST_WRITER_WINS = 6


@dataclasses.dataclass(frozen=True)
class Value:
    """What a key held at one step of an update."""

    string: bytes  # empty for a hash or set
    expires_at: datetime | None
    type: ValueType
    fields: dict[bytes, bytes]
    members: frozenset[bytes]


@dataclasses.dataclass(frozen=True)
class OperationResult:
    """The result of one operation of an update."""

    number: int  # Each method of Operation says what it means.
    value: Value | None  # for Operation.read and with get=True, if the key existed
    fault: Fault | None  # only with keep_going


@dataclasses.dataclass(frozen=True)
class UpdateResult:
    """What an update did. `numbers` has the number of each operation, such as a counter's new value."""

    results: list[OperationResult]  # one for each operation
    written: bool  # false if the operations changed nothing
    receipt: Receipt

    @property
    def numbers(self) -> list[int]:
        return [result.number for result in self.results]

    @property
    def revision(self) -> int:
        return self.receipt.revision


def _copy(accessor: Callable[..., int], *arguments: object) -> bytes:
    size = ctypes.c_size_t()
    return ctypes.string_at(accessor(*arguments, ctypes.byref(size)), size.value)


def _time_of(milliseconds: int) -> datetime:
    # An earlier release may have stored an expiry beyond the year 9999, which a datetime cannot hold.
    return _EPOCH + timedelta(milliseconds=min(milliseconds, _LATEST_MS))


def _expiry_of(entry: Handle | int) -> datetime | None:
    milliseconds = lib.ringkv_entry_expires_at_ms(entry)
    return _time_of(milliseconds) if milliseconds else None


def values_of(entry: Handle | int) -> list[bytes]:
    return [_copy(lib.ringkv_entry_value, entry, index) for index in range(lib.ringkv_entry_value_count(entry))]


def _contents_of(entry: Handle | int) -> tuple[ValueType, dict[bytes, bytes], frozenset[bytes]]:
    """Returns the type, the fields and the members."""
    kind: ValueType = get_args(ValueType)[lib.ringkv_entry_type(entry)]
    if kind == "string":
        return kind, {}, frozenset()
    names = [_copy(lib.ringkv_entry_item_name, entry, index) for index in range(lib.ringkv_entry_item_count(entry))]
    if kind == "set":
        return kind, {}, frozenset(names)
    fields = {name: _copy(lib.ringkv_entry_item_value, entry, index) for index, name in enumerate(names)}
    return kind, fields, frozenset()


def flat_get_result_of(flat: Flat, outcome: int) -> GetResult:
    _, _, revision, expiry, unconfirmed, value_end, context_end, _, _ = HEAD.unpack_from(flat.memory)
    return GetResult([] if outcome == NO_VALUE else [flat.bytes[:value_end]], flat.bytes[value_end:context_end],
                     _time_of(expiry) if expiry else None, unconfirmed != 0, "string", {}, _NO_MEMBERS, revision)


def _flat_scan_entry_of(flat: Flat, outcome: int) -> ScanEntry:
    _, _, revision, expiry, _, value_end, context_end, key_end, cursor_end = HEAD.unpack_from(flat.memory)
    return ScanEntry(flat.bytes[context_end:key_end], [] if outcome == NO_VALUE else [flat.bytes[:value_end]],
                     _time_of(expiry) if expiry else None, "string", {}, _NO_MEMBERS,
                     flat.bytes[value_end:context_end], revision, text_of(flat.bytes[key_end:cursor_end]))


def _flat_key_and_value_of(flat: Flat, outcome: int) -> tuple[bytes, bytes | None]:
    _, _, _, _, _, value_end, context_end, key_end, _ = HEAD.unpack_from(flat.memory)
    return flat.bytes[context_end:key_end], None if outcome == NO_VALUE else flat.bytes[:value_end]


def _flat_receipt_of(flat: Flat, _: int) -> Receipt:
    _, _, revision, _, _, context_end, id_end, acks_end, _ = HEAD.unpack_from(flat.memory)
    return Receipt(flat.bytes[:context_end], text_of(flat.bytes[context_end:id_end]),
                   text_of(flat.bytes[id_end:acks_end]).split("\0")[:-1], revision)


def _in_one_call(flatten: Callable[..., int], handle: Handle | int, convert: Callable[[Flat, int], T]) -> T | None:
    """Returns None if the handle must be read through its accessors."""
    flat = borrow()
    outcome = flatten(handle, flat.address)
    result = convert(flat, outcome) if outcome >= NO_VALUE else None
    give_back(flat)
    return result


def get_result_of(entry: Handle | int) -> GetResult:
    if (result := _in_one_call(lib.ringkv_flat_entry, entry, flat_get_result_of)) is not None:
        return result
    return unfit_get_result_of(entry)


def unfit_get_result_of(entry: Handle | int) -> GetResult:
    return GetResult(values_of(entry), _copy(lib.ringkv_entry_context, entry), _expiry_of(entry),
                     bool(lib.ringkv_entry_unconfirmed(entry)), *_contents_of(entry), lib.ringkv_entry_revision(entry))


def watch_result_of(entry: Handle) -> WatchResult:
    return WatchResult(**vars(get_result_of(entry)), cursor=text_of(lib.ringkv_entry_cursor(entry)))


def entry_key_of(entry: Handle | int) -> bytes:
    return _copy(lib.ringkv_entry_key, entry)


def scan_entry_of(entry: Handle | int) -> ScanEntry:
    return _in_one_call(lib.ringkv_flat_entry, entry, _flat_scan_entry_of) or ScanEntry(
        entry_key_of(entry), values_of(entry), _expiry_of(entry), *_contents_of(entry),
        _copy(lib.ringkv_entry_context, entry), lib.ringkv_entry_revision(entry),
        text_of(lib.ringkv_entry_cursor(entry)))


def key_and_value_of(entry: Handle | int) -> tuple[bytes, bytes | None]:
    pair = _in_one_call(lib.ringkv_flat_entry, entry, _flat_key_and_value_of)
    return pair or (entry_key_of(entry), unfit_get_result_of(entry).value)


def receipt_of(receipt: Handle | int) -> Receipt:
    if result := _in_one_call(lib.ringkv_flat_receipt, receipt, _flat_receipt_of):
        return result
    acks = [text_of(lib.ringkv_receipt_ack_node(receipt, index))
            for index in range(lib.ringkv_receipt_ack_count(receipt))]
    return Receipt(_copy(lib.ringkv_receipt_context, receipt), text_of(lib.ringkv_receipt_operation_id(receipt)), acks,
                   lib.ringkv_receipt_revision(receipt))


def update_result_of(result: Handle | int) -> UpdateResult:
    def at(index: int) -> OperationResult:
        entry, fault = lib.ringkv_update_result_entry(result, index), lib.ringkv_update_result_fault(result, index)
        value = Value(b"".join(values_of(entry)), _expiry_of(entry), *_contents_of(entry)) if entry else None
        return OperationResult(lib.ringkv_update_result_number(result, index), value, Fault(fault) if fault else None)

    return UpdateResult([at(index) for index in range(lib.ringkv_update_result_count(result))],
                        bool(lib.ringkv_update_result_written(result)),
                        receipt_of(lib.ringkv_update_result_receipt(result)))


def entries_of(results: Handle, convert: Callable[[int], T]) -> list[T]:
    return [convert(lib.ringkv_results_entry(results, index)) for index in range(lib.ringkv_results_count(results))]


def results_of(results: Handle, accessor: Callable[[Handle, int], int], convert: Callable[[int], T]) -> list[T | Error]:
    def at(index: int) -> T | Error:
        error = lib.ringkv_results_error(results, index)
        return exception_of(error) if error else convert(accessor(results, index))

    return [at(index) for index in range(lib.ringkv_results_count(results))]
