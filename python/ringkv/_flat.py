"""The memory into which the library copies a whole result. One call through ctypes costs half as much as a get."""
from __future__ import annotations

import collections
import ctypes
import struct
from typing import Any

from ._library import Handle

# These mirror ringkv_flat_t and its constants in ringkv/c.h.
HEAD = struct.Struct("@PPQQ5I")  # the entry, the error, the revision, the expiry, unconfirmed and four ends
BYTES_MAX = 65536
NO_VALUE, UNFIT, FAILED = -1, -2, -3

_Memory = ctypes.c_uint64 * ((HEAD.size + BYTES_MAX + 7) // 8)


class Flat:
    """A ringkv_flat_t. It owns the entry or the error that a call leaves in it."""

    __slots__ = ("memory", "address", "bytes", "entry", "error", "error_address", "found", "found_address")

    def __init__(self) -> None:
        self.memory = _Memory()
        self.address = ctypes.addressof(self.memory)
        self.bytes: Any = (ctypes.c_char * BYTES_MAX).from_buffer(self.memory, HEAD.size)
        self.entry = Handle.from_buffer(self.memory)
        self.error = Handle.from_buffer(self.memory, ctypes.sizeof(Handle))
        self.entry.kind, self.error.kind = "entry", "error"
        self.error_address = ctypes.addressof(self.error)
        self.found = ctypes.c_int()  # for ringkv_exists
        self.found_address = ctypes.addressof(self.found)


# A Flat for each thread would not do, because a signal handler or a finalizer can make a call between two steps of
# another. A call that raises an exception doesn't give its Flat back, so the handles in it are freed.
_spare: collections.deque[Flat] = collections.deque(maxlen=32)
give_back = _spare.append


def borrow() -> Flat:
    try:
        return _spare.pop()
    except IndexError:
        return Flat()
