"""The blocking reads of one key. Each makes one call of the library, unless its entry is large or not a string."""
from __future__ import annotations

from ._flat import FAILED, UNFIT, Flat, borrow, give_back
from ._library import Handle, exception_of, lib
from ._results import GetResult, flat_get_result_of, unfit_get_result_of

# These functions pass addresses, which ctypes converts faster than handles. Their parameters keep the handles alive.


def _taken(owner: Handle) -> Handle:
    """Moves a handle out of a Flat, so that the next call finds it empty."""
    handle = Handle(owner.kind)
    owner.value, handle.value = None, owner.value
    return handle


def _result_of(flat: Flat, outcome: int) -> GetResult:
    if outcome == FAILED:
        raise exception_of(flat.error)
    return unfit_get_result_of(_taken(flat.entry)) if outcome == UNFIT else flat_get_result_of(flat, outcome)


def get(store: Handle, options: Handle, key: bytes) -> GetResult:
    flat = borrow()
    result = _result_of(flat, lib.ringkv_flat_get(store.value, options.value, key, len(key), flat.address))
    give_back(flat)
    return result


def get_value(store: Handle, options: Handle, key: bytes) -> bytes | None:
    """Returns get(...).value."""
    flat = borrow()
    outcome = lib.ringkv_flat_get(store.value, options.value, key, len(key), flat.address)
    value: bytes | None = flat.bytes[:outcome] if outcome >= 0 else _result_of(flat, outcome).value
    give_back(flat)
    return value


def exists(store: Handle, options: Handle, key: bytes) -> bool:
    flat = borrow()
    if lib.ringkv_exists(store.value, options.value, key, len(key), flat.found_address, flat.error_address):
        raise exception_of(flat.error)
    found = flat.found.value != 0
    give_back(flat)
    return found
