"""The entries of Store.atomic, and how they and their results pass through the C API."""
from __future__ import annotations

import dataclasses
from collections.abc import Iterable
from typing import Union, get_args

from ._arguments import Bytes, Duration, Key, bytes_of, key_of, set_options
from ._library import Handle, lib
from ._operations import Operation, operations_of
from ._results import GetResult, Receipt, UpdateResult, get_result_of, receipt_of, update_result_of


@dataclasses.dataclass(frozen=True)
class Put:
    """This entry of Store.atomic writes a value. Its result is a Receipt."""

    key: Key
    value: Bytes
    bucket: str | None = None
    if_revision: int | None = None
    ttl: Duration | None = None


@dataclasses.dataclass(frozen=True)
class Delete:
    """This entry of Store.atomic deletes a key. Its result is a Receipt."""

    key: Key
    bucket: str | None = None
    if_revision: int | None = None


@dataclasses.dataclass(frozen=True)
class Update:
    """This entry of Store.atomic applies operations, as Store.update does. Its result is an UpdateResult."""

    key: Key
    operations: Iterable[Operation]
    bucket: str | None = None
    if_revision: int | None = None
    keep_going: bool = False

    def __post_init__(self) -> None:
        # An iterator would be empty when the write is repeated.
        object.__setattr__(self, "operations", tuple(self.operations))


@dataclasses.dataclass(frozen=True)
class Get:
    """This entry of Store.atomic reads a key. Its result is a GetResult."""

    key: Key
    bucket: str | None = None
    if_revision: int | None = None


@dataclasses.dataclass(frozen=True)
class Check:
    """This entry of Store.atomic only tests a key's revision. Its result is a Receipt."""

    key: Key
    if_revision: int
    bucket: str | None = None


Entry = Union[Put, Delete, Update, Get, Check]  # in the order of their constants in ringkv/c.h


def add_entry(atomic: Handle, entry: Entry) -> None:
    """A setter that fails makes the write fail, so its result needs no check here."""
    kind = next((number for number, each in enumerate(get_args(Entry)) if isinstance(entry, each)), None)
    if kind is None:
        raise TypeError(f"an entry must be a ringkv.Put, Delete, Update, Get or Check, not {type(entry).__name__}")
    key = key_of(entry.key)
    lib.ringkv_atomic_add(atomic, kind, key, len(key))
    set_options(atomic, bucket=entry.bucket, if_revision=entry.if_revision)
    if isinstance(entry, Put):
        value = bytes_of("a value", entry.value)
        lib.ringkv_atomic_set_value(atomic, value, len(value))
        set_options(atomic, ttl=entry.ttl)
    elif isinstance(entry, Update):
        lib.ringkv_atomic_set_operations(atomic, operations_of(entry.operations))
        set_options(atomic, keep_going=entry.keep_going)


def atomic_of(entries: Iterable[Entry]) -> Handle:
    atomic = Handle.create("atomic")
    for index, entry in enumerate(entries):
        try:
            add_entry(atomic, entry)
        except TypeError as error:
            raise TypeError(f"entry {index}: {error}") from None
        except ValueError as error:
            raise ValueError(f"entry {index}: {error}") from None
    return atomic


def atomic_results_of(results: Handle) -> list[Receipt | UpdateResult | GetResult]:
    def at(index: int) -> Receipt | UpdateResult | GetResult:
        if entry := lib.ringkv_results_entry(results, index):
            return get_result_of(entry)
        if update := lib.ringkv_results_update(results, index):
            return update_result_of(update)
        return receipt_of(lib.ringkv_results_receipt(results, index))

    return [at(index) for index in range(lib.ringkv_results_count(results))]
