"""Puts a node's data directory on a modelled volume (tools/volume/volume_model.h), and reads its counts."""
import mmap
import struct
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SETTINGS = ("cache", "iops", "rate", "read_us", "write_us", "burst_us", "queue", "readahead", "drops",
            "holds_compaction")
COLUMNS = ("calls", "reads", "read_bytes", "writes", "written_bytes", "syncs", "waited_us", "longest_us")
NAME_BYTES = 48
ROW = struct.Struct(f"{NAME_BYTES}s{len(COLUMNS)}Q")
ROWS = range(8 * len(SETTINGS), 8 * len(SETTINGS) + 128 * ROW.size, ROW.size)
# Zero means no limit and no delay.
UNLIMITED = {"iops": 0, "rate": 0, "read_us": 0, "write_us": 0}
CLOUD = {"iops": 3000, "rate": 125_000_000, "read_us": 1000, "write_us": 600}


def build_library(folder: Path) -> Path:
    library = folder / "slow_volume.so"
    subprocess.run(["c++", "-std=c++23", "-O1", "-shared", "-fPIC", "-I", ROOT, ROOT / "tools/volume/preload.cc",
                    "-o", library, "-ldl"], check=True)
    return library


class Volume:
    """A new volume counts the requests and delays none. One process at a time may use it."""

    def __init__(self, library: Path, data: Path, cache_bytes: int = 4 << 20) -> None:
        state = data.with_name(f"{data.name}.volume")
        # A node must be started with these.
        self.variables = {"LD_PRELOAD": str(library), "SLOW_VOLUME_DIR": f"{data}/", "SLOW_VOLUME_STATE": str(state)}
        with state.open("w+b") as file:
            file.truncate(ROWS.stop)
            self._state = mmap.mmap(file.fileno(), ROWS.stop)
        self._drops = 0
        self.set(cache=cache_bytes, queue=32, readahead=128 << 10)

    def set(self, **settings: int) -> None:
        for name, value in settings.items():
            struct.pack_into("Q", self._state, 8 * SETTINGS.index(name), value)

    def begin_cold(self) -> None:
        """Empties the page cache, and resets the counts."""
        self._drops += 1
        self.set(drops=self._drops)
        self.reset()

    def reset(self) -> None:
        for at in ROWS:
            self._state[at + NAME_BYTES:at + ROW.size] = bytes(ROW.size - NAME_BYTES)

    def count(self, column: str, rows: str = "") -> int:
        """Adds up the rows whose name contains `rows`. A name is a kind of file and a thread, as in "sst n-read"."""
        found = (ROW.unpack_from(self._state, at) for at in ROWS)
        return sum(counts[COLUMNS.index(column)] for name, *counts in found if rows.encode() in name)
