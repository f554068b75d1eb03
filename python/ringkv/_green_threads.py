"""Support for gevent and eventlet. Their monkey patching makes each `threading.Thread` a greenlet.

A greenlet that waits inside the library never yields, so it stops all other greenlets of its process.
"""
from __future__ import annotations

import collections
import importlib
import os
import posix
import sys
import threading
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

from ._errors import Code, FailedError

T = TypeVar("T")
_POLL_SECONDS = 0.05
_WAITING_ITEMS_MAX = 10_000


def _is_patched_by_gevent(*modules: str) -> bool:
    return "gevent.monkey" in sys.modules and any(map(sys.modules["gevent.monkey"].is_module_patched, modules))


def _find_originals(*others: str) -> Callable[[str, str], Any] | None:
    """Returns a function that looks up the unpatched attribute of a module.

    It returns None if neither threads nor any of the modules `others` are patched.
    """
    if _is_patched_by_gevent("threading", *others):
        return lambda module, name: sys.modules["gevent.monkey"].get_original(module, name)
    eventlet = sys.modules.get("eventlet.patcher")
    if eventlet is not None and any(map(eventlet.is_monkey_patched, ("thread", *others))):
        return lambda module, name: getattr(sys.modules["eventlet.patcher"].original(module), name)
    return None


def cooperative(items: Iterator[T]) -> Iterator[T]:
    """Returns the items of an iterator that blocks. If threads are greenlets, a real thread does the waiting."""
    original = _find_originals()
    if original is None:
        return items
    return _through_real_thread(items, original("_thread", "start_new_thread"), original("time", "sleep"))


def _through_real_thread(items: Iterator[T], start_thread: Callable[..., object],
                         sleep: Callable[[float], None]) -> Iterator[T]:
    # Both sides poll, because a patched lock must not be shared between real threads.
    waiting: collections.deque[T] = collections.deque()
    has_ended = False

    def fetch() -> None:
        nonlocal has_ended
        try:
            for item in items:
                waiting.append(item)
                while len(waiting) >= _WAITING_ITEMS_MAX:
                    sleep(_POLL_SECONDS)
        finally:
            has_ended = True

    start_thread(fetch, ())
    process, pause = os.getpid(), threading.Event()
    while not has_ended or waiting:
        if os.getpid() != process:
            # A greenlet survives a fork, but the items belong to the parent. If it ended, `threading` would print an
            # error, because it has forgotten the parent's threads.
            pause.wait()
        elif waiting:
            yield waiting.popleft()
        else:
            pause.wait(_POLL_SECONDS)


def call_cooperatively(function: Callable[[], T], otherwise: Callable[[Callable[[], T]], T]) -> T:
    """After monkey patching, a real thread calls `function` while greenlets run. Else returns otherwise(function).

    If this greenlet is killed or interrupted, the function goes on, and its result is dropped.
    """
    original = _find_originals("socket")  # patch_all(thread=False) leaves threads alone.
    if original is None:
        return otherwise(function)
    results: list[T] = []
    errors: list[BaseException] = []
    process, bell = os.getpid(), _Bell()

    def run() -> None:
        try:
            results.append(function())
        except BaseException as exception:
            errors.append(exception)
        finally:
            bell.ring()

    original("_thread", "start_new_thread")(run, ())
    bell.wait()
    if os.getpid() != process:
        raise FailedError(Code.FORBIDDEN, "this wait began before a fork, and its result belongs to the parent")
    if errors:
        raise errors.pop()
    return results.pop()


class _Bell:
    """A pipe through which a real thread wakes a greenlet. It stays open until both have let go of it.

    The patching leaves the module `posix` alone, so any thread can use its functions.
    """

    def __init__(self) -> None:
        self._ends: tuple[int, ...] = ()  # __del__ also runs if there is no descriptor left for the pipe.
        self._ends = posix.pipe()

    def ring(self) -> None:
        posix.write(self._ends[1], b"!")

    def wait(self) -> None:
        if _is_patched_by_gevent("threading", "socket"):
            importlib.import_module("gevent.socket").wait_read(self._ends[0])
        else:
            importlib.import_module("eventlet.hubs").trampoline(self._ends[0], read=True)

    def __del__(self, close: Callable[[int], None] = posix.close) -> None:
        for end in self._ends:
            close(end)
