"""Lets the library call a Python function, and carries that function's exception across the C code."""
from __future__ import annotations

from collections.abc import Callable, Generator
from typing import TypeVar

from ._errors import Error
from ._library import CALLBACK

T = TypeVar("T")


def _callback(function: Callable[[int], None], raised: list[BaseException]) -> Generator[None, int, None]:
    """The library calls this generator's `send`, once for each attempt.

    ctypes discards an exception that leaves a callback. A Ctrl-C that arrived during the read is raised as soon as
    Python code runs again. In a plain function that would be before its `try`, but a generator resumes inside it.
    """
    try:
        while True:
            function((yield))
    except GeneratorExit:
        return
    except BaseException as exception:
        raised.append(exception)
    yield


def with_callback(function: Callable[[int], None], library_call: Callable[[object], T]) -> T:
    """Calls `library_call` with a C pointer to `function`. An exception of `function` replaces the call's error."""
    raised: list[BaseException] = []
    callback = _callback(function, raised)
    next(callback)
    try:
        result = library_call(CALLBACK(callback.send))
    except Error:
        if not raised:
            raise
    if raised:
        raise raised.pop()
    return result
