"""The processors that a release is made for, and where their Debian packages are."""
import dataclasses
import platform
from pathlib import Path

from .commands import ROOT, output_of


@dataclasses.dataclass(frozen=True)
class Architecture:
    name: str  # for Debian and OCI
    machine: str  # for uname
    sysroot: Path | None = None  # None: the programs are linked with this machine's libraries.

    @property
    def image_packages(self) -> Path:
        return ROOT / f"build/image-{self.name}"


CROSS_ARM64 = Architecture("arm64", "aarch64", ROOT / "build/sysroot-arm64")


def native() -> Architecture:
    return Architecture(output_of("dpkg", "--print-architecture").strip(), platform.machine())
