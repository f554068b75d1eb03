"""Opens a shared store again in the child of a fork, when the child first uses it.

The child takes the handle from each such store. So a call in the parent has nothing to check.
"""
from __future__ import annotations

import os
import threading
import weakref
from typing import Protocol

from ._library import Handle
from ._lifetime import Lifetime


class _Shared(Protocol):
    _lifetime: Lifetime
    _handle: Handle


_stores: weakref.WeakSet[_Shared] = weakref.WeakSet()
_reopening = threading.RLock()


def add(store: _Shared) -> None:
    _stores.add(store)


def reopen(store: _Shared) -> Handle:
    """A store that has been closed gets the parent's handle back, whose calls fail."""
    with _reopening:
        if "_handle" not in vars(store):
            if store._lifetime.reopen:
                store._lifetime = store._lifetime.reopen()
            store._handle = store._lifetime.handle
        return store._handle


def _drop_handles() -> None:
    global _reopening
    _reopening = threading.RLock()  # Another thread of the parent may have held it.
    for store in _stores:
        vars(store).pop("_handle", None)


os.register_at_fork(after_in_child=_drop_handles)
