"""Makes and restores backups."""
from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from ._arguments import Path, string_of, without_nul
from ._interruptible import wait_for
from ._library import Handle, call_for, lib, text_of


@dataclass(frozen=True)
class Backup:
    """A backup that has been made."""

    __module__ = "ringkv"

    id: str
    parent: str | None  # the backup that this one adds to; None for a full backup
    keys: int  # that a restore finds, including those of the parents
    keys_written: int
    bytes_written: int
    one_moment: bool  # All keys are as they were at one moment.
    degraded: bool  # Acknowledged writes may be missing. The warnings say why.
    warnings: list[str]


@dataclass(frozen=True)
class Restore:
    """The keys that a restore has written, skipped because the store had them, left out as expired, and deleted."""

    __module__ = "ringkv"

    id: str  # of the backup
    written: int
    skipped: int
    expired: int
    deleted: int
    warnings: list[str]


def _fields_of(kind: type, function: Callable[..., int], store: Handle, options: Handle,
               directory: Path) -> dict[str, Any]:
    path = without_nul("the directory", os.fsencode(directory))
    try:
        report = wait_for(lambda: call_for("report", function, store, options, path))
    finally:
        cancel(options)  # After Ctrl-C, the call must not go on in the background.
    document = json.loads(lib.ringkv_report_json(report))
    document["warnings"] = [text_of(lib.ringkv_report_warning(report, index))
                            for index in range(lib.ringkv_report_warning_count(report))]
    return {name: document[name] for name in kind.__annotations__}


def excluding(buckets: Iterable[str], options: Handle) -> Handle:
    """Returns the options of a backup or restore, which then leave these buckets out."""
    for bucket in [buckets] if isinstance(buckets, str) else buckets:
        getattr(lib, f"ringkv_{options.kind}_exclude_bucket")(options, string_of("exclude_buckets", bucket))
    return options


def cancel(options: Handle) -> None:
    getattr(lib, f"ringkv_{options.kind}_cancel")(options)


def create_backup(store: Handle, options: Handle, directory: Path) -> Backup:
    return Backup(**_fields_of(Backup, lib.ringkv_create_backup, store, options, directory))


def restore_backup(store: Handle, options: Handle, directory: Path) -> Restore:
    return Restore(**_fields_of(Restore, lib.ringkv_restore_backup, store, options, directory))
