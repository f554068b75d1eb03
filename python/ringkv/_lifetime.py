"""Closes each store at the latest when the interpreter or the worker ends, before the library's exit handlers run."""
from __future__ import annotations

import atexit
import contextlib
import os
import threading
from collections.abc import Callable, Iterator

from ._errors import Error
from ._library import Handle, call, lib
from ._log import LogForwarder
from ._workers import AtWorkerEnd

_open: set[Lifetime] = set()
_opening: dict[threading.Event, Handle] = {}  # the options of each open under way; the event is set when it ends
os.register_at_fork(after_in_child=_opening.clear)
_exiting = threading.Event()


class Lifetime:
    """What must be closed of one store. It takes no lock, so a finalizer or a signal handler can close it too."""

    def __init__(self, handle: Handle, log: LogForwarder | None = None) -> None:
        self.handle = handle
        self.reopen: Callable[[], Lifetime] | None = None  # It opens a shared store again, in the child of a fork.
        self._log = log
        self._process = os.getpid()
        _open.add(self)
        _at_worker_end.register()

    def close(self, *, flush_log: bool = True) -> None:
        self.reopen = None
        if os.getpid() != self._process:  # After a fork, the store belongs to the parent.
            return
        try:
            call(lib.ringkv_close, self.handle)
        finally:
            _open.discard(self)
            if self._log:
                self._log.stop()
                if flush_log:
                    self._log.wait_until_stopped()

    def close_if_open(self, *, flush_log: bool) -> None:
        """Nobody could handle an error here. Writes that were acknowledged as synced are on disk in any case."""
        if self in _open:
            with contextlib.suppress(Error):
                self.close(flush_log=flush_log)


@contextlib.contextmanager
def opening(options: Handle) -> Iterator[None]:
    """Surrounds the opening of a peer. The library must not be in the middle of that when the process exits."""
    ended = threading.Event()
    _opening[ended] = options
    try:
        if _exiting.is_set() and threading.current_thread() is not threading.main_thread():
            raise SystemExit  # It ends this thread quietly.
        yield
    finally:
        _opening.pop(ended, None)
        ended.set()


@atexit.register
def _close_all() -> None:
    _exiting.set()
    for ended, options in list(_opening.items()):
        lib.ringkv_options_cancel(options)
        ended.wait()
    for lifetime in list(_open):
        lifetime.close_if_open(flush_log=True)


_at_worker_end = AtWorkerEnd(_close_all)
