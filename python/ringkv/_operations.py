"""The operations of Store.update, and how they are handed to the C API."""
from __future__ import annotations

import dataclasses
import enum
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any

from ._arguments import Bytes, Duration, Key, bytes_of, key_of, milliseconds_of, signed_of
from ._library import Handle, lib


# These three enumerations have the numbers of ringkv/c.h.
class Kind(enum.IntEnum):
    READ = 0
    SET = 1
    DELETE = 2
    INCREMENT = 3
    APPEND = 4
    EXPIRE = 5
    HASH_SET = 6
    HASH_DELETE = 7
    HASH_INCREMENT = 8
    SET_ADD = 9
    SET_REMOVE = 10
    AT_LEAST = 12
    AT_MOST = 13


class Expiry(enum.IntEnum):
    DEFAULT = 0
    KEEP = 1
    NEVER = 2
    AFTER = 3
    AT = 4


class Flag(enum.IntFlag):
    IF_ABSENT = 1
    IF_PRESENT = 2
    IF_LATER = 4
    IF_EARLIER = 8
    GET = 16


def _flags_of(**given: bool) -> Flag:
    for name, value in given.items():
        if value not in (True, False):
            raise TypeError(f"{name} must be bool, not {type(value).__name__}")
    return Flag(sum(Flag[name.upper()] for name, value in given.items() if value))


def _expiry_of(when: Duration | datetime) -> tuple[Expiry, int]:
    if not isinstance(when, datetime):
        return Expiry.AFTER, milliseconds_of("an expiry", when)
    if when.utcoffset() is None:
        raise ValueError("the datetime of an expiry must have a time zone")
    return Expiry.AT, round(when.timestamp() * 1000)


def _items_of(what: str, names: Iterable[Key]) -> tuple[tuple[bytes, bytes], ...]:
    return tuple((key_of(name, what), b"") for name in names)


@dataclasses.dataclass(frozen=True)
class Operation:
    """One step of Store.update. Create it with a class method, each of which says what number it results in.

    Fields and members are like keys: bytes, or a str that is stored as UTF-8. A condition such as `if_absent` is exact
    in a consistent bucket. Elsewhere it is exact only while one node handles the key's updates, so it is no lock. With
    `get`, the result also has the string that the key held before.
    """

    _kind: Kind
    _value: bytes = b""
    _items: tuple[tuple[bytes, bytes], ...] = ()
    _amount: int = 0
    _expiry: tuple[Expiry, int] = (Expiry.DEFAULT, 0)
    _flags: Flag = Flag(0)

    @classmethod
    def read(cls) -> Operation:
        """Returns what the key holds at this step. The number is 1 if it exists."""
        return cls(Kind.READ)

    @classmethod
    def set(cls, value: Bytes, *, ttl: Duration | None = None, keep_ttl: bool = False, if_absent: bool = False,
            if_present: bool = False, get: bool = False) -> Operation:
        """Replaces the key's value with a string. The number is 1 if it was set.

        A ttl of 0 means never, even in a bucket with a ttl. Store.put and Put refuse that ttl.
        """
        if keep_ttl and ttl is not None:
            raise ValueError("give either ttl or keep_ttl")
        expiry = (Expiry.KEEP if keep_ttl else Expiry.DEFAULT, 0)
        if ttl is not None:
            milliseconds = milliseconds_of("ttl", ttl)
            expiry = (Expiry.AFTER if milliseconds else Expiry.NEVER, milliseconds)
        return cls(Kind.SET, bytes_of("a value", value), _expiry=expiry,
                   _flags=_flags_of(if_absent=if_absent, if_present=if_present, get=get))

    @classmethod
    def delete(cls, *, get: bool = False) -> Operation:
        """Deletes the key. The number is 1 if it existed."""
        return cls(Kind.DELETE, _flags=_flags_of(get=get))

    @classmethod
    def increment(cls, amount: int = 1) -> Operation:
        """Adds to a counter. The number is its new value."""
        return cls(Kind.INCREMENT, _amount=signed_of("amount", amount))

    @classmethod
    def append(cls, value: Bytes) -> Operation:
        """Appends to a string. The number is its new length."""
        return cls(Kind.APPEND, bytes_of("a value", value))

    @classmethod
    def expire(cls, when: Duration | datetime, *, if_absent: bool = False, if_present: bool = False,
               if_later: bool = False, if_earlier: bool = False, get: bool = False) -> Operation:
        """Makes the key expire after a duration or at a time. A duration of 0, or a time in the past, deletes it.

        The conditions are about the present expiry. The number is 1 if the expiry was changed.
        """
        flags = _flags_of(if_absent=if_absent, if_present=if_present, if_later=if_later, if_earlier=if_earlier, get=get)
        return cls(Kind.EXPIRE, _expiry=_expiry_of(when), _flags=flags)

    @classmethod
    def persist(cls) -> Operation:
        """Removes the key's expiry. The number is 1 if it had one."""
        return cls(Kind.EXPIRE, _expiry=(Expiry.NEVER, 0))

    @classmethod
    def hash_set(cls, fields: Mapping[Any, Bytes], *, if_absent: bool = False) -> Operation:
        """Sets fields of a hash. The number says how many of them are new."""
        if not isinstance(fields, Mapping):
            raise TypeError(f"fields must be a mapping, not {type(fields).__name__}")
        items = tuple((key_of(name, "a field"), bytes_of("a value", value)) for name, value in fields.items())
        return cls(Kind.HASH_SET, _items=items, _flags=_flags_of(if_absent=if_absent))

    @classmethod
    def hash_delete(cls, *fields: Key) -> Operation:
        """Removes fields from a hash. The number says how many of them it had."""
        return cls(Kind.HASH_DELETE, _items=_items_of("a field", fields))

    @classmethod
    def hash_increment(cls, field: Key, amount: int = 1) -> Operation:
        """Adds to a field of a hash. The number is the field's new value."""
        return cls(Kind.HASH_INCREMENT, _items=_items_of("a field", [field]), _amount=signed_of("amount", amount))

    @classmethod
    def set_add(cls, *members: Key) -> Operation:
        """Adds members to a set. The number says how many of them are new."""
        return cls(Kind.SET_ADD, _items=_items_of("a member", members))

    @classmethod
    def set_remove(cls, *members: Key) -> Operation:
        """Removes members from a set. The number says how many of them it had."""
        return cls(Kind.SET_REMOVE, _items=_items_of("a member", members))

    @classmethod
    def at_least(cls, bound: int, field: Key | None = None) -> Operation:
        """Requires that the counter, or this field of a hash, is at least `bound`. The number is its value.

        A false bound raises ConditionFailedError with Reason.OUT_OF_BOUNDS, even with `keep_going`. An absent key or
        field counts as 0. A bound needs a consistent bucket.
        """
        return cls._bound(Kind.AT_LEAST, bound, field)

    @classmethod
    def at_most(cls, bound: int, field: Key | None = None) -> Operation:
        """Works like at_least, but requires that the value is at most `bound`."""
        return cls._bound(Kind.AT_MOST, bound, field)

    @classmethod
    def _bound(cls, kind: Kind, bound: int, field: Key | None) -> Operation:
        return cls(kind, _items=_items_of("a field", [] if field is None else [field]),
                   _amount=signed_of("bound", bound))


def operations_of(operations: Iterable[Operation]) -> Handle:
    """Returns a ringkv_operations_t. A setter that fails makes the update fail, so its result needs no check here."""
    handle = Handle.create("operations")
    for operation in operations:
        if not isinstance(operation, Operation):
            raise TypeError(f"an operation must be a ringkv.Operation, not {type(operation).__name__}")
        lib.ringkv_operations_add(handle, operation._kind)
        lib.ringkv_operations_set_value(handle, operation._value, len(operation._value))
        for name, value in operation._items:
            lib.ringkv_operations_add_item(handle, name, len(name), value, len(value))
        lib.ringkv_operations_set_amount(handle, operation._amount)
        lib.ringkv_operations_set_expiry(handle, *operation._expiry)
        lib.ringkv_operations_set_flags(handle, operation._flags)
    return handle
