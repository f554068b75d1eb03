"""Runs the function of Store.modify inside ringkv_modify."""
from __future__ import annotations

import enum
from collections.abc import Callable
from typing import Final, Union

from ._arguments import Bytes, bytes_of
from ._callbacks import with_callback
from ._library import Handle, call_for, lib
from ._results import Receipt, receipt_of, values_of


class Action(enum.Enum):
    """What the function of Store.modify can return instead of a new value."""

    DELETE = "delete"
    KEEP = "keep"  # writes nothing


DELETE: Final = Action.DELETE
KEEP: Final = Action.KEEP
Modifier = Callable[[list[bytes]], Union[Bytes, Action]]


def new_value_of(decision: object) -> bytes:
    return bytes_of("the result of modify's function", decision, "bytes, ringkv.DELETE or ringkv.KEEP")


def _decide(function: Modifier, modification: int) -> None:
    decision = function(values_of(lib.ringkv_modification_current(modification)))
    if decision is DELETE:
        lib.ringkv_modification_delete(modification)
    elif decision is KEEP:
        lib.ringkv_modification_keep(modification)
    else:
        value = new_value_of(decision)
        lib.ringkv_modification_put(modification, value, len(value))


def modify(store: Handle, options: Handle, key: bytes, function: Modifier) -> Receipt:
    return receipt_of(with_callback(
        lambda modification: _decide(function, modification),
        lambda callback: call_for("receipt", lib.ringkv_modify, store, options, key, len(key), callback, None)))
