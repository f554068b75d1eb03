"""Forwards a peer's log to `logging`, and its audit log to a function.

The peer puts its lines into a bounded queue in the library, and a Python thread takes them out. The peer's own threads
therefore never wait for the GIL or for a handler.
"""
from __future__ import annotations

import ctypes
import logging
import sys
import threading
from collections.abc import Callable, Iterator

from ._green_threads import cooperative
from ._library import Handle, lib, message_of, text_of

_LEVELS = (logging.DEBUG, logging.INFO, logging.WARNING, logging.ERROR)  # by the severities of ringkv/c.h
_AUDIT_MODULE = b"audit.entry"  # see ringkv_options_set_audit_queue
_OPTIONS_MODULE = b"options"  # It warns of ignored options, which nobody should miss.
_FLUSH_SECONDS_MAX = 1.0  # The thread that closes may hold a lock that a handler needs.

_logger = logging.getLogger("ringkv")
_logger.addHandler(logging.NullHandler())


def _is_logging_configured() -> bool:
    return bool(logging.root.handlers or _logger.getChild("options").handlers) or not _logger.propagate or any(
        not isinstance(handler, logging.NullHandler) for handler in _logger.handlers)


class LogForwarder:
    def __init__(self, options: Handle, peer: str, *, log: bool, audit: Callable[[str], object] | None) -> None:
        """Makes a peer with these options log here. Each message begins with `peer`."""
        self._peer = peer
        self._audit = audit
        self._queue = Handle.create("log_queue")
        if log:
            lib.ringkv_options_set_log_queue(options, self._queue)
            lib.ringkv_options_set_log_severity(options, 0 if _logger.isEnabledFor(logging.DEBUG) else 1)
        if audit is not None:
            lib.ringkv_options_set_audit_queue(options, self._queue)
        self._thread = threading.Thread(target=self._forward, name="ringkv-log", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """The thread ends once it has forwarded the lines that are in the queue."""
        lib.ringkv_log_queue_close(self._queue)

    def wait_until_stopped(self) -> None:
        if threading.current_thread() is not self._thread:
            self._thread.join(_FLUSH_SECONDS_MAX)

    def _lines(self) -> Iterator[tuple[int, bytes, str]]:
        """Yields the severity, the module and the message of each line. It blocks while the queue is empty."""
        severity, module, message = ctypes.c_int(), ctypes.c_char_p(), ctypes.c_char_p()
        while lib.ringkv_log_queue_next(self._queue, *map(ctypes.byref, (severity, module, message))):
            decode = text_of if module.value == _AUDIT_MODULE else message_of
            yield severity.value, module.value or b"node", decode(message.value or b"")

    def _forward(self) -> None:
        for severity, module, message in cooperative(self._lines()):
            if self._audit is not None and module == _AUDIT_MODULE:
                try:
                    self._audit(message)
                except Exception:
                    _logger.exception("%s: the audit function failed", self._peer)
                continue
            _logger.getChild(text_of(module)).log(_LEVELS[severity], "%s: %s", self._peer, message)
            if module == _OPTIONS_MODULE and not _is_logging_configured():
                print(f"ringkv: {self._peer}: {message}", file=sys.stderr)
