"""Begins a scan, and reads or counts its entries."""
from __future__ import annotations

import ctypes
import dataclasses
from collections.abc import Callable, Iterator, Sequence
from typing import TypeVar

from ._arguments import Duration, Scope, key_of, options_of
from ._indexes import IndexValue, index_value_of, list_of
from ._library import Handle, call, call_for, exception_of, lib
from ._results import ScanEntry, scan_entry_of

T = TypeVar("T")


def bound_of(name: str, bound: IndexValue | None, index: str | None) -> bytes:
    if bound is None:
        return b""
    return key_of(bound, name) if index is None else index_value_of(name, bound)


@dataclasses.dataclass
class ScanRequest:
    """The arguments of Store.scan. An empty bound is no bound."""

    prefix: bytes
    start: bytes = b""
    until: bytes = b""
    reverse: bool = False
    bucket: str | None = None
    scope: Scope | None = None
    keys_only: bool = False
    page_size: int | None = None
    timeout: Duration | None = None
    index: str | None = None
    equal: Sequence[IndexValue] = ()
    after: str | None = None

    def check(self, follow: bool, wait: Duration | None) -> None:
        if follow and self.reverse:
            raise ValueError("follow waits for higher keys, so it can't be combined with reverse")
        if wait is not None and not follow:
            raise ValueError("wait needs follow=True")
        if self.index is None and list_of("equal", self.equal):
            raise ValueError("the values of equal need an index")
        if follow and self.after is not None:
            raise ValueError("follow takes no cursor; give it a start instead")
        if self.index is not None and follow:
            raise ValueError("the scan of an index can't follow; poll it instead")

    def options(self, wait: Duration | None = None) -> Handle:
        options = options_of("request_options", bucket=self.bucket, keys_only=self.keys_only, page_size=self.page_size,
                             timeout=self.timeout, reverse=self.reverse, wait=wait, scope=self.scope, index=self.index,
                             after=self.after)
        for value in list_of("equal", self.equal):
            text = index_value_of("a value of equal", value)
            lib.ringkv_request_options_add_equal(options, text, len(text))
        lib.ringkv_request_options_set_range(options, self.start, len(self.start), self.until, len(self.until))
        return options

    def begin(self, store: Handle, options: Handle) -> Handle:
        return call_for("scan", lib.ringkv_scan, store, options, self.prefix, len(self.prefix))


def entries_in(scan: Handle, convert: Callable[[int], T]) -> Iterator[T]:
    entry, error = ctypes.c_void_p(), Handle("error")
    arguments = scan.value, ctypes.addressof(entry), ctypes.addressof(error)
    while not lib.ringkv_scan_next(*arguments):
        if entry.value is None:
            return
        yield convert(entry.value)
    raise exception_of(error)


def next_entry_of(scan: Handle) -> ScanEntry | None:
    return next(entries_in(scan, scan_entry_of), None)


def count_keys(store: Handle, options: Handle, prefix: bytes) -> int:
    count = ctypes.c_uint64()
    call(lib.ringkv_count, store, options, prefix, len(prefix), ctypes.byref(count))
    return count.value
