"""Lets Ctrl-C interrupt a long call. Python handles signals only while its main thread runs Python code."""
from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import Future, wait
from typing import TypeVar

from ._green_threads import call_cooperatively

T = TypeVar("T")
_POLL_SECONDS = 0.1  # A signal that another thread receives does not wake the main thread.


def _complete(future: Future[T], function: Callable[[], T]) -> None:
    try:
        future.set_result(function())
    except BaseException as exception:
        future.set_exception(exception)


def interruptible(function: Callable[[], T]) -> T:
    """Returns function(). After an interrupt the function goes on in the background, and its result is dropped."""
    main = threading.main_thread()
    # The main thread counts as ended while atexit handlers run, and no thread can be started then.
    if threading.current_thread() is not main or not main.is_alive():
        return function()
    future: Future[T] = Future()
    thread = threading.Thread(target=_complete, args=(future, function), name="ringkv-call", daemon=True)
    thread.start()
    while not future.done():
        wait([future], _POLL_SECONDS)
    thread.join()  # Until it ends, it holds a reference to the result.
    return future.result()


def wait_for(function: Callable[[], T]) -> T:
    """Like interruptible(), but other greenlets also run meanwhile. The function must not start a greenlet."""
    return call_cooperatively(function, otherwise=interruptible)
