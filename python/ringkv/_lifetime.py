"""Closes each store at the latest when the interpreter exits, before the library's own exit handlers run."""
from __future__ import annotations

import atexit
import contextlib
import os

from ._errors import Error
from ._library import Handle, call, lib
from ._log import LogForwarder

_open: set[Lifetime] = set()


class Lifetime:
    """What must be closed of one store. It takes no lock, so a finalizer or a signal handler can close it too."""

    def __init__(self, handle: Handle, log: LogForwarder | None = None) -> None:
        self.handle = handle
        self._log = log
        self._process = os.getpid()
        _open.add(self)

    def close(self, *, flush_log: bool = True) -> None:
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


@atexit.register
def _close_all() -> None:
    for lifetime in list(_open):
        lifetime.close_if_open(flush_log=True)
