"""What one run does."""
import dataclasses
import pathlib
from typing import Optional

from sicknesses import SICKNESSES

WORKLOADS = ("values", "ranges", "watches", "registers", "locks", "transfers", "mirrors", "indexes")


@dataclasses.dataclass(frozen=True)
class Settings:
    nodes: int
    sites: int  # With more than one, the default bucket is local.
    faults: list[str]
    workloads: list[str]
    seconds: float
    seed: int
    slowdown: float  # The clients' pauses are multiplied by it.
    conflict: str  # of the bucket of the registers
    plant: Optional[str]
    tls: bool
    old_node: Optional[pathlib.Path] = None
    is_planned: bool = False  # `faults` then names planned events.

    @property
    def has_sick_nodes(self) -> bool:
        return not self.is_planned and any(fault in SICKNESSES for fault in self.faults)
