"""Converts the definitions of indexes, and the values that a scan compares with their fields."""
from __future__ import annotations

import ctypes
import math
import operator
from collections.abc import Mapping, Sequence
from typing import Any, Union

from ._arguments import Key, bytes_of, string_of
from ._library import Handle, lib

IndexValue = Union[Key, int, float, bool]


def index_value_of(name: str, value: Any) -> bytes:
    """Spells a number or a boolean as json.dumps does."""
    if isinstance(value, str):
        return value.encode()
    if isinstance(value, bool):
        return b"true" if value else b"false"
    if hasattr(value, "__index__"):
        return b"%d" % operator.index(value)
    if not isinstance(value, float):
        return bytes_of(name, value, "str, bytes, int, float or bool")
    if not math.isfinite(value):
        raise ValueError(f"{name} must be finite, not {value}")
    return float.__repr__(value).encode()


def list_of(name: str, values: object) -> Sequence[object]:
    """Other iterables are refused, because a str would count as its characters and a set has no order."""
    if not isinstance(values, (list, tuple)):
        raise TypeError(f"{name} must be a list or a tuple, not {type(values).__name__}")
    return values


def add_indexes(options: Handle, indexes: Mapping[str, Sequence[str] | None] | None) -> None:
    if indexes is not None and not isinstance(indexes, Mapping):
        raise TypeError(f"indexes must map names to lists of fields, but is a {type(indexes).__name__}")
    for name, fields in (indexes or {}).items():
        given = () if fields is None else list_of(f"the fields of index {name!r}", fields)
        if fields is not None and not given:
            raise ValueError(f"index {name!r} has no fields; in change_bucket, None drops an index")
        texts = (ctypes.c_char_p * len(given))(*(string_of(f"a field of index {name!r}", field) for field in given))
        lib.ringkv_bucket_options_add_index(options, string_of("the name of an index", name), len(texts), texts)
