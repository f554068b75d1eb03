"""Loads libringkv and declares the functions of ringkv/c.h. ctypes releases the GIL during each of them."""
from __future__ import annotations

import ctypes
import os
import sys
from collections.abc import Callable
from ctypes import c_char_p, c_int, c_int64, c_size_t, c_uint32, c_uint64, c_void_p
from pathlib import Path
from typing import Any

from ._errors import Code, ConditionFailedError, Error, FailedError, Reason, UnknownOutcomeError

SONAME = "libringkv.so.0"
OUTCOME_UNKNOWN = 2
CALLBACK = ctypes.CFUNCTYPE(None, c_void_p)

_BYTES = (c_char_p, c_size_t)
_REQUEST = (c_void_p, c_void_p)  # the store and the options
_START = (c_void_p, c_uint64)  # the queue and the tag
_OUTPUTS = (c_void_p, c_void_p)  # the result and the error

# The setters of each kind of options, by the type of their value.
_SETTERS: dict[str, dict[type, str]] = {
    "options": {c_int: "set_log_severity", c_void_p: "set_log_queue set_audit_queue"},  # and see declare_setter
    "client_options": {
        c_int: "set_route",
        c_uint32: "set_requests_max set_connections set_pipeline_depth",
        c_uint64: "set_connect_timeout",
        c_char_p: "add_node set_credentials_file set_ca_pem set_token set_data_directory set_site",
    },
    "request_options": {
        c_int: "set_durability set_primary set_read_first set_keys_only set_keep_going set_reverse set_scope",
        c_uint32: "set_r set_w set_page_size set_attempts",
        c_uint64: "set_timeout set_ttl set_wait set_if_revision set_default_expires_at_ms",
        c_char_p: "set_bucket set_operation_id set_index set_after",
    },
    "wait_options": {c_uint32: "set_members", c_uint64: "set_timeout", c_char_p: "set_member"},
    "bucket_options": {c_int: "set_exist_ok set_change_existing set_force set_scope", c_uint32: "set_r set_w",
                       c_uint64: "set_ttl set_max_bytes set_timeout",
                       c_char_p: "set_conflict"},
    "backup_options": {c_int: "set_full set_strict set_moment", c_uint32: "set_keep", c_uint64: "set_bytes_per_second",
                       c_char_p: "set_bucket exclude_bucket"},
    "restore_options": {c_int: "set_mode set_shift_expiry set_dry_run", c_uint64: "set_bytes_per_second",
                        c_char_p: "set_id set_bucket set_into exclude_bucket"},
    "atomic": {c_int: "set_keep_going", c_uint64: "set_ttl set_if_revision", c_char_p: "set_bucket",
               c_void_p: "set_operations"},
}

# Each function's result type, followed by the types of its parameters. The names lack the prefix "ringkv_".
SIGNATURES: dict[str, tuple[Any, ...]] = {
    **{f"{kind}_{name}": (c_int, c_void_p, value)
       for kind, setters in _SETTERS.items() for value, names in setters.items() for name in names.split()},
    **{f"{kind}_create": (c_void_p,) for kind in (*_SETTERS, "batch", "log_queue", "operations", "queue")},
    **{f"{kind}_free": (None, c_void_p)
       for kind in (*_SETTERS, "batch", "log_queue", "error", "store", "entry", "receipt", "results", "scan",
                    "token", "operations", "update_result", "lock", "sites", "mirror", "queue", "report")},
    "version": (c_char_p,),
    "error_code": (c_int, c_void_p),
    "error_outcome": (c_int, c_void_p),
    "error_message": (c_char_p, c_void_p),
    "error_operation_id": (c_char_p, c_void_p),
    "error_revision": (c_uint64, c_void_p),
    "error_index": (c_int64, c_void_p),
    "error_reason": (c_int, c_void_p),
    "message_for_python": (c_size_t, c_char_p, c_void_p, c_size_t),
    "log_queue_next": (c_int, c_void_p, c_void_p, c_void_p, c_void_p),
    "log_queue_close": (None, c_void_p),
    "request_options_set_context": (c_int, c_void_p, *_BYTES),
    "request_options_set_range": (c_int, c_void_p, *_BYTES, *_BYTES),
    "request_options_add_equal": (c_int, c_void_p, *_BYTES),
    "request_options_set_entries": (c_int, c_void_p, c_size_t, c_void_p, c_void_p),
    "request_options_cancel": (None, c_void_p),
    "bucket_options_set_separator": (c_int, c_void_p, *_BYTES),
    "bucket_options_add_index": (c_int, c_void_p, c_char_p, c_size_t, c_void_p),
    "options_cancel": (None, c_void_p),
    "wait_options_cancel": (None, c_void_p),
    "open": (c_int, c_char_p, c_void_p, *_OUTPUTS),
    "connect": (c_int, c_void_p, *_OUTPUTS),
    "close": (c_int, c_void_p, c_void_p),
    "store_name": (c_char_p, c_void_p),
    "store_peer_address": (c_char_p, c_void_p),
    "store_client_address": (c_char_p, c_void_p),
    "store_http_address": (c_char_p, c_void_p),
    "store_resp_address": (c_char_p, c_void_p),
    "get": (c_int, *_REQUEST, *_BYTES, *_OUTPUTS),
    "exists": (c_int, *_REQUEST, *_BYTES, *_OUTPUTS),
    "flat_get": (c_int, *_REQUEST, *_BYTES, c_void_p),
    "flat_entry": (c_int, c_void_p, c_void_p),
    "flat_receipt": (c_int, c_void_p, c_void_p),
    "watch": (c_int, *_REQUEST, *_BYTES, c_char_p, *_OUTPUTS),
    "entry_key": (c_void_p, c_void_p, c_void_p),
    "entry_value_count": (c_size_t, c_void_p),
    "entry_value": (c_void_p, c_void_p, c_size_t, c_void_p),
    "entry_context": (c_void_p, c_void_p, c_void_p),
    "entry_revision": (c_uint64, c_void_p),
    "entry_cursor": (c_char_p, c_void_p),
    "entry_expires_at_ms": (c_uint64, c_void_p),
    "entry_last_expires_at_ms": (c_uint64, c_void_p),
    "entry_unconfirmed": (c_int, c_void_p),
    "entry_type": (c_int, c_void_p),
    "entry_item_count": (c_size_t, c_void_p),
    "entry_item_name": (c_void_p, c_void_p, c_size_t, c_void_p),
    "entry_item_value": (c_void_p, c_void_p, c_size_t, c_void_p),
    "put": (c_int, *_REQUEST, *_BYTES, *_BYTES, *_OUTPUTS),
    "delete": (c_int, *_REQUEST, *_BYTES, *_OUTPUTS),
    "receipt_context": (c_void_p, c_void_p, c_void_p),
    "receipt_operation_id": (c_char_p, c_void_p),
    "receipt_revision": (c_uint64, c_void_p),
    "receipt_ack_count": (c_size_t, c_void_p),
    "receipt_ack_node": (c_char_p, c_void_p, c_size_t),
    "modify": (c_int, *_REQUEST, *_BYTES, CALLBACK, c_void_p, *_OUTPUTS),
    "modification_current": (c_void_p, c_void_p),
    "modification_put": (c_int, c_void_p, *_BYTES),
    "modification_delete": (c_int, c_void_p),
    "modification_keep": (c_int, c_void_p),
    "operations_add": (c_int, c_void_p, c_int),
    "operations_set_value": (c_int, c_void_p, *_BYTES),
    "operations_add_item": (c_int, c_void_p, *_BYTES, *_BYTES),
    "operations_set_amount": (c_int, c_void_p, c_int64),
    "operations_set_expiry": (c_int, c_void_p, c_int, c_int64),
    "operations_set_flags": (c_int, c_void_p, c_int),
    "update": (c_int, *_REQUEST, *_BYTES, c_void_p, *_OUTPUTS),
    "increment": (c_int, *_REQUEST, *_BYTES, c_int64, *_OUTPUTS),
    "update_result_count": (c_size_t, c_void_p),
    "update_result_number": (c_int64, c_void_p, c_size_t),
    "update_result_fault": (c_int, c_void_p, c_size_t),
    "update_result_entry": (c_void_p, c_void_p, c_size_t),
    "update_result_written": (c_int, c_void_p),
    "update_result_receipt": (c_void_p, c_void_p),
    "get_many": (c_int, *_REQUEST, c_size_t, c_void_p, c_void_p, *_OUTPUTS),
    "delete_many": (c_int, *_REQUEST, c_size_t, c_void_p, c_void_p, c_void_p),
    "put_many": (c_int, *_REQUEST, c_void_p, *_OUTPUTS),
    "batch_put": (c_int, c_void_p, *_BYTES, *_BYTES, *_BYTES),
    "results_count": (c_size_t, c_void_p),
    "results_error": (c_void_p, c_void_p, c_size_t),
    "results_entry": (c_void_p, c_void_p, c_size_t),
    "results_receipt": (c_void_p, c_void_p, c_size_t),
    "results_update": (c_void_p, c_void_p, c_size_t),
    "atomic_add": (c_int, c_void_p, c_int, *_BYTES),
    "atomic_set_value": (c_int, c_void_p, *_BYTES),
    "atomic_write": (c_int, *_REQUEST, c_void_p, *_OUTPUTS),
    "transact": (c_int, *_REQUEST, CALLBACK, c_void_p, c_void_p),
    "transaction_get": (c_int, c_void_p, c_char_p, *_BYTES, *_OUTPUTS),
    "transaction_add": (c_int, c_void_p, c_void_p),
    "transaction_commit": (c_int, c_void_p),
    "transaction_fail": (c_int, c_void_p),
    "scan": (c_int, *_REQUEST, *_BYTES, *_OUTPUTS),
    "scan_next": (c_int, c_void_p, *_OUTPUTS),
    "scan_buffered_count": (c_size_t, c_void_p),
    "count": (c_int, *_REQUEST, *_BYTES, *_OUTPUTS),
    "mirror_open": (c_int, *_REQUEST, *_BYTES, *_OUTPUTS),
    "mirror_get": (c_int, c_void_p, *_BYTES, *_OUTPUTS),
    "mirror_entries": (c_int, c_void_p, *_OUTPUTS),
    "mirror_changes": (c_int, c_void_p, c_void_p, *_OUTPUTS),
    "mirror_size": (c_size_t, c_void_p),
    "mirror_age_ms": (c_uint64, c_void_p),
    "mirror_error": (c_int, c_void_p, c_void_p),
    "mirror_close": (None, c_void_p),
    "lock": (c_int, *_REQUEST, *_BYTES, c_uint64, c_char_p, *_OUTPUTS),
    "lock_acquire": (c_int, c_void_p, c_uint64, c_void_p),
    "lock_token": (c_uint64, c_void_p),
    "lock_remaining_ms": (c_uint64, c_void_p),
    "lock_check": (c_int, c_void_p, c_void_p),
    "lock_wait_lost": (c_int, c_void_p, c_uint64),
    "lock_release": (c_int, c_void_p, c_void_p),
    "queue_fd": (c_int, c_void_p),
    "queue_next": (c_int, c_void_p, c_void_p, *_OUTPUTS),
    "queue_cancel": (None, *_START),
    "start_get": (c_int, *_START, *_REQUEST, *_BYTES, c_void_p),
    "start_put": (c_int, *_START, *_REQUEST, *_BYTES, *_BYTES, c_void_p),
    "start_delete": (c_int, *_START, *_REQUEST, *_BYTES, c_void_p),
    "start_update": (c_int, *_START, *_REQUEST, *_BYTES, c_void_p, c_void_p),
    "start_atomic_write": (c_int, *_START, *_REQUEST, c_void_p, c_void_p),
    "start_watch": (c_int, *_START, *_REQUEST, *_BYTES, c_char_p, c_void_p),
    "start_mirror_open": (c_int, *_START, *_REQUEST, *_BYTES, c_void_p),
    "start_mirror_changes": (c_int, *_START, c_void_p, c_void_p, c_void_p),
    "start_scan": (c_int, *_START, c_void_p, c_void_p),
    "create_bucket": (c_int, c_void_p, c_char_p, c_void_p, c_void_p),
    "change_bucket": (c_int, c_void_p, c_char_p, c_void_p, c_void_p),
    "drop_bucket": (c_int, c_void_p, c_char_p, c_void_p, c_void_p),
    "list_sites": (c_int, c_void_p, *_OUTPUTS),
    "rename_site": (c_int, c_void_p, c_char_p, c_char_p, c_void_p),
    "sites_count": (c_size_t, c_void_p),
    "sites_name": (c_char_p, c_void_p, c_size_t),
    "sites_state": (c_char_p, c_void_p, c_size_t),
    "sites_is_own": (c_int, c_void_p, c_size_t),
    "sites_replicas": (c_uint32, c_void_p, c_size_t),
    "sites_nodes": (c_uint32, c_void_p, c_size_t),
    "sites_nodes_up": (c_uint32, c_void_p, c_size_t),
    "sites_voters": (c_uint32, c_void_p, c_size_t),
    "sites_round_trip": (c_int, c_void_p, c_size_t, c_void_p),
    "sites_lag": (c_int, c_void_p, c_size_t, c_void_p),
    "reload_tls": (c_int, c_void_p, c_void_p),
    "create_token": (c_int, c_void_p, c_char_p, c_size_t, c_void_p, c_uint64, *_OUTPUTS),
    "revoke_token": (c_int, c_void_p, c_char_p, *_OUTPUTS),
    "create_join_token": (c_int, c_void_p, c_uint64, *_OUTPUTS),
    "token_text": (c_char_p, c_void_p),
    "token_ca_pem": (c_char_p, c_void_p),
    "token_credentials": (c_char_p, c_void_p),
    "backup_options_cancel": (None, c_void_p),
    "restore_options_cancel": (None, c_void_p),
    "restore_options_set_prefix": (c_int, c_void_p, *_BYTES),
    "create_backup": (c_int, *_REQUEST, c_char_p, *_OUTPUTS),
    "restore_backup": (c_int, *_REQUEST, c_char_p, *_OUTPUTS),
    "report_id": (c_char_p, c_void_p),
    "report_json": (c_char_p, c_void_p),
    "report_warning_count": (c_size_t, c_void_p),
    "report_warning": (c_char_p, c_void_p, c_size_t),
    "leave": (c_int, *_REQUEST, c_void_p),
    "wait_until_joined": (c_int, *_REQUEST, c_void_p),
    "wait_until_converged": (c_int, *_REQUEST, c_void_p),
    "wait_until_hints_drained": (c_int, *_REQUEST, c_void_p),
}


def _load() -> ctypes.CDLL:
    bundled = Path(__file__).with_name(SONAME)
    path = os.environ.get("RINGKV_LIBRARY") or (str(bundled) if bundled.exists() else SONAME)
    try:
        library = ctypes.CDLL(path)
        for name, (result, *parameters) in SIGNATURES.items():
            function = getattr(library, f"ringkv_{name}")
            function.restype, function.argtypes = result, parameters
    except (OSError, AttributeError) as error:
        raise ImportError(f"ringkv cannot use its library {path}: {error}. Install the package python3-ringkv, run "
                          f"`pip install .` in a checkout of ringkv, or set RINGKV_LIBRARY to the path of a {SONAME} "
                          "of this release.", name="ringkv", path=path) from None
    return library


lib = _load()


def declare_setter(name: str, value: type) -> Callable[..., int]:
    """Returns a setter of the options of a peer. The signature of ringkv.open gives the types of their values."""
    SIGNATURES[name] = (c_int, c_void_p, value)
    setter = getattr(lib, f"ringkv_{name}")
    setter.restype, setter.argtypes = c_int, (c_void_p, value)
    return setter  # type: ignore[no-any-return]


class Handle(c_void_p):
    """Owns a ringkv_KIND_t, and frees it when the last reference is gone.

    A running call holds a reference to each of its arguments, so no thread can free a handle that another one uses.
    """

    def __init__(self, kind: str) -> None:
        """The handle is NULL until a call fills it in."""
        super().__init__()
        self.kind = kind

    @classmethod
    def create(cls, kind: str) -> Handle:
        handle = cls(kind)
        handle.value = getattr(lib, f"ringkv_{kind}_create")()
        if not handle:
            raise MemoryError
        return handle

    def __del__(self, is_finalizing: Callable[[], bool] = sys.is_finalizing) -> None:
        # While the interpreter ends, a daemon thread may still be in a call, and this module's globals may be gone.
        if self.value and not is_finalizing():
            pointer, self.value = self.value, None
            getattr(lib, f"ringkv_{self.kind}_free")(pointer)


def text_of(string: bytes) -> str:
    return string.decode(errors="backslashreplace")


def message_of(string: bytes) -> str:
    """The library's messages name C setters and commands of kvctl. This names keywords and calls instead."""
    text = ctypes.create_string_buffer(lib.ringkv_message_for_python(string, None, 0))
    is_reworded = lib.ringkv_message_for_python(string, text, len(text)) == len(text) > 0
    return text_of(text.raw if is_reworded else string)


def library_version() -> str:
    return text_of(lib.ringkv_version())


def exception_of(error: Handle | int) -> Error:
    code, message = Code(lib.ringkv_error_code(error)), message_of(lib.ringkv_error_message(error))
    if lib.ringkv_error_outcome(error) == OUTCOME_UNKNOWN:
        failure: Error = UnknownOutcomeError(code, message, text_of(lib.ringkv_error_operation_id(error)))
    elif code is Code.CONDITION_FAILED:
        failure = ConditionFailedError(code, message, lib.ringkv_error_revision(error))
    else:
        failure = FailedError(code, message)
    index, reason = lib.ringkv_error_index(error), lib.ringkv_error_reason(error)
    failure.index = None if index < 0 else index
    failure.reason = next((known for known in Reason if known.value == reason), None)
    return failure


def call(function: Callable[..., int], *arguments: object) -> None:
    """Calls a function whose last parameter is `error`, and raises that error."""
    error = Handle("error")
    if function(*arguments, ctypes.byref(error)):
        raise exception_of(error)


def call_for(kind: str, function: Callable[..., int], *arguments: object) -> Handle:
    """Calls a function that hands out a ringkv_KIND_t through its last parameter before `error`."""
    output = Handle(kind)
    call(function, *arguments, ctypes.byref(output))
    return output
