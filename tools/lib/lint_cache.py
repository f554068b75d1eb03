"""Remembers which checks were clean, in the user's cache directory. All checkouts and branches share it.

An entry is a file named KEY-INPUTS. KEY is a digest of what is known before the check runs. The file lists the inputs
that the check has read, and INPUTS is a digest of their names and contents. One key can have many entries.

The name of an entry verifies its contents. A half-written or damaged entry matches nothing, so runs need no lock.
"""
import contextlib
import hashlib
import os
import re
import zlib
from collections.abc import Callable, Sequence
from pathlib import Path

BYTES_MAX = 64 << 20
BLOCK_BYTES = 4096
ENTRY_NAME = re.compile(r"([0-9a-f]{64})-[0-9a-f]{64}")


def user_cache_folder() -> Path:
    configured = os.environ.get("XDG_CACHE_HOME", "")
    return Path(configured if os.path.isabs(configured) else os.path.expanduser("~/.cache"), "ringkv/clang-tidy")


def digest_of(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


class LintCache:
    def __init__(self, folder: Path, state_of: Callable[[str], str], bytes_max: int = BYTES_MAX) -> None:
        """`state_of` describes the present contents of an input. It raises OSError if the input is missing."""
        self._folder = folder
        self._state_of = state_of
        self._bytes_max = bytes_max
        self.write_error: OSError | None = None  # A cache that can't be written only costs time.
        self._entries: dict[str, list[Path]] = {}
        for entry, _ in self._newest_first():
            self._entries.setdefault(entry.name.partition("-")[0], []).append(entry)

    def is_clean(self, key: str) -> bool:
        for entry in self._entries.get(digest_of(key), ()):
            with contextlib.suppress(OSError, ValueError, zlib.error):
                if entry == self._entry_of(key, zlib.decompress(entry.read_bytes()).decode().splitlines()):
                    with contextlib.suppress(OSError):
                        os.utime(entry)
                    return True
        return False

    def remember_clean(self, key: str, inputs: Sequence[str]) -> None:
        try:
            self._folder.mkdir(parents=True, exist_ok=True)
            self._entry_of(key, inputs).write_bytes(zlib.compress("\n".join(inputs).encode()))
        except OSError as error:
            self.write_error = error

    def trim(self) -> None:
        """Removes the entries that were used longest ago, until the rest fits the bound."""
        total = 0
        for entry, status in self._newest_first():
            total += max(1, -(-status.st_size // BLOCK_BYTES)) * BLOCK_BYTES
            if total > self._bytes_max:
                with contextlib.suppress(OSError):
                    entry.unlink()

    def _entry_of(self, key: str, inputs: Sequence[str]) -> Path:
        states = "".join(f"{name} {self._state_of(name)}\n" for name in inputs)
        return self._folder / f"{digest_of(key)}-{digest_of(states)}"

    def _newest_first(self) -> list[tuple[Path, os.stat_result]]:
        entries = []
        with contextlib.suppress(OSError):
            for entry in self._folder.iterdir():
                with contextlib.suppress(FileNotFoundError):  # Another run has just removed it.
                    if ENTRY_NAME.fullmatch(entry.name):
                        entries.append((entry, entry.stat()))
        return sorted(entries, key=lambda entry: entry[1].st_mtime_ns, reverse=True)
