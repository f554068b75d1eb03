"""Checks Python arguments and converts them for the C API. ctypes alone would truncate integers and strings."""
from __future__ import annotations

import functools
import operator
import os
from collections.abc import Iterable, Sequence
from ctypes import c_char_p, c_double, c_int, c_size_t, c_uint32
from datetime import timedelta
from typing import Any, Literal, Union, get_args

from ._errors import Code
from ._library import SIGNATURES, Handle, lib

Bytes = Union[bytes, bytearray, memoryview]
Key = Union[str, Bytes]
Path = Union[str, bytes, "os.PathLike[str]", "os.PathLike[bytes]"]
Duration = Union[float, timedelta]  # a number counts seconds
# The names are in the order of their constants in ringkv/c.h.
Durability = Literal["synced", "buffered"]
Moment = Literal["prefer", "require", "off"]
RestoreMode = Literal["empty", "missing", "overwrite", "exact"]
Placer = Literal["balanced", "hashed"]
Scope = Literal["global", "local"]
Conflict = Literal["siblings", "lww", "consistent"]  # The C API takes these names as strings.

_CHOICES = {"durability": get_args(Durability), "placer": get_args(Placer), "scope": get_args(Scope),
            "moment": get_args(Moment), "mode": get_args(RestoreMode)}
_DURATIONS = {"timeout", "ttl", "connect_timeout", "wait"}
_PATHS = {"credentials_file", "data_directory"}
_DURATION_SECONDS_MAX = 100 * 366 * 24 * 3600


def _wrong_type(name: str, expected: str, value: object) -> TypeError:
    return TypeError(f"{name} must be {expected}, not {type(value).__name__}")


def bytes_of(name: str, value: object, expected: str = "bytes") -> bytes:
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise _wrong_type(name, expected, value)
    return bytes(value)


def key_of(key: object, name: str = "a key") -> bytes:
    return key.encode() if isinstance(key, str) else bytes_of(name, key, "str or bytes")


def arrays_of(strings: Sequence[bytes]) -> tuple[int, object, object]:
    """Returns the count, the pointers and the sizes. The array of pointers keeps the strings alive."""
    return len(strings), (c_char_p * len(strings))(*strings), (c_size_t * len(strings))(*map(len, strings))


def entry_names_of(entries: object) -> list[bytes]:
    """The C API takes an empty list for the whole value, which a caller with no names to look for doesn't want."""
    if isinstance(entries, (str, bytes, bytearray, memoryview)) or not isinstance(entries, Iterable):
        raise _wrong_type("entries", "a list of names", entries)
    if not (names := [key_of(name, "a name in entries") for name in entries]):
        raise ValueError("entries is empty; name at least one, or pass None to get the whole value")
    return names


def without_nul(name: str, string: bytes) -> bytes:
    if b"\0" in string:
        raise ValueError(f"{name} must not contain a NUL character")
    return string


def string_of(name: str, value: object) -> bytes:
    if not isinstance(value, str):
        raise _wrong_type(name, "str", value)
    return without_nul(name, value.encode())


def _integer_of(name: str, value: Any, least: int, most: int) -> int:
    if isinstance(value, bool) or not hasattr(value, "__index__"):
        raise _wrong_type(name, "int", value)
    number = operator.index(value)
    if not least <= number <= most:
        raise ValueError(f"{name} must be between {least} and {most}, not {number}")
    return number


def signed_of(name: str, value: object) -> int:
    return _integer_of(name, value, -2**63, 2**63 - 1)


def _number_of(name: str, value: object, expected: str = "a number") -> float:
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        raise _wrong_type(name, expected, value)
    return value


def milliseconds_of(name: str, value: object) -> int:
    seconds = value.total_seconds() if isinstance(value, timedelta) else _number_of(name, value, "seconds or timedelta")
    if not 0 <= seconds <= _DURATION_SECONDS_MAX:
        raise ValueError(f"{name} must be between 0 seconds and 100 years, not {value}")
    # Zero often means "never", so a short duration must not become zero.
    return max(round(seconds * 1000), 1) if seconds > 0 else 0


def option_of(name: str, value: object, c_type: type, annotation: str = "") -> object:
    if name in _DURATIONS or annotation == "Duration":
        return milliseconds_of(name, value)
    if name in _PATHS or annotation == "Path":
        if not isinstance(value, (str, bytes, os.PathLike)):
            raise _wrong_type(name, "a path", value)
        return without_nul(name, os.fsencode(value))
    if name in _CHOICES:
        if value not in _CHOICES[name]:
            raise ValueError(f"{name} must be {' or '.join(map(repr, _CHOICES[name]))}, not {value!r}")
        return _CHOICES[name].index(value)
    if c_type is c_char_p:
        return string_of(name, value)
    if c_type is c_double:
        return float(_number_of(name, value))
    if c_type is c_int:
        if value not in (True, False):
            raise _wrong_type(name, "bool", value)
        return bool(value)
    return _integer_of(name, value, 0, 2**32 - 1 if c_type is c_uint32 else 2**64 - 1)


def options_of(kind: str, **values: object) -> Handle:
    """Returns a ringkv_KIND_t with these values. None keeps the library's default."""
    return set_options(Handle.create(kind), **values)


@functools.lru_cache(maxsize=256, typed=True)
def _cached_request_options(names: str, *values: object) -> Handle:
    options = options_of("request_options", **dict(zip(names.split(), values)))
    # Every setter repeats an earlier failure. Options that have run out of memory must not stay in the cache.
    if lib.ringkv_request_options_set_keys_only(options, False) == Code.INTERNAL:
        raise MemoryError
    return options


def shared_options(names: str, *values: object) -> Handle:
    """Returns request options that other calls use too, so nobody may change or cancel them.

    `names` has a word for each value. Keywords would make the look-up slower.
    """
    try:
        return _cached_request_options(names, *values)
    except TypeError:  # A value may have no hash. If its type is wrong, the next line says so.
        pass
    return _cached_request_options.__wrapped__(names, *values)


def set_options(options: Handle, **values: object) -> Handle:
    """A setter that fails makes the call with these options fail, so its result needs no check here."""
    kind = options.kind
    for name, value in values.items():
        if value is None:
            continue
        setter = getattr(lib, f"ringkv_{kind}_set_{name}")
        if name == "context":
            context = bytes_of(name, value)
            setter(options, context, len(context))
        elif name == "entries":
            setter(options, *arrays_of(entry_names_of(value)))
        elif name in ("separator", "prefix"):
            key = key_of(value, name)
            setter(options, key, len(key))
        else:
            setter(options, option_of(name, value, SIGNATURES[f"{kind}_set_{name}"][-1]))
    return options


def strings_of(name: str, strings: str | Iterable[str]) -> list[bytes]:
    """A single string may list several, with commas between them, as the programs' flags do."""
    if isinstance(strings, str):
        strings = [string.strip() for string in strings.split(",") if string.strip()]
    return [string_of(name, string) for string in strings]


def addresses_of(name: str, addresses: str | Iterable[str]) -> list[bytes]:
    return strings_of(f"an address in {name}", addresses)
