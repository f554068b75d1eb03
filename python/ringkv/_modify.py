"""Runs the function of Store.modify inside ringkv_modify, and carries its exceptions across the C code."""
from __future__ import annotations

import enum
from collections.abc import Callable, Generator
from typing import Final, Union

from ._arguments import Bytes, bytes_of
from ._errors import Error
from ._library import MODIFY_FUNCTION, Handle, call_for, lib
from ._results import Receipt, receipt_of, values_of


class Action(enum.Enum):
    """What the function of Store.modify can return instead of a new value."""

    DELETE = "delete"
    KEEP = "keep"  # writes nothing


DELETE: Final = Action.DELETE
KEEP: Final = Action.KEEP
Modifier = Callable[[list[bytes]], Union[Bytes, Action]]


def _decide(function: Modifier, modification: int) -> None:
    decision = function(values_of(lib.ringkv_modification_current(modification)))
    if decision is DELETE:
        lib.ringkv_modification_delete(modification)
    elif decision is KEEP:
        lib.ringkv_modification_keep(modification)
    else:
        value = bytes_of("the result of modify's function", decision, "bytes, ringkv.DELETE or ringkv.KEEP")
        lib.ringkv_modification_put(modification, value, len(value))


def _callback(function: Modifier, raised: list[BaseException]) -> Generator[None, int, None]:
    """The library calls this generator's `send`, once for each attempt.

    ctypes discards an exception that leaves a callback. A Ctrl-C that arrived during the read is raised as soon as
    Python code runs again. In a plain function that would be before its `try`, but a generator resumes inside it.
    """
    try:
        while True:
            _decide(function, (yield))
    except GeneratorExit:
        return
    except BaseException as exception:
        raised.append(exception)
    yield


def modify(store: Handle, options: Handle, key: bytes, function: Modifier) -> Receipt:
    raised: list[BaseException] = []
    callback = _callback(function, raised)
    next(callback)
    try:
        receipt = call_for("receipt", lib.ringkv_modify, store, options, key, len(key),
                           MODIFY_FUNCTION(callback.send), None)
    except Error:
        if not raised:
            raise
    if raised:
        raise raised.pop()
    return receipt_of(receipt)
