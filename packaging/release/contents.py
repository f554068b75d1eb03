"""What the tarball and the image have in common: the version, the static programs and their licences."""
import dataclasses
import os
import re
import string
import tempfile
from collections.abc import Sequence
from pathlib import Path

from .architectures import Architecture
from .archive import Entries, File
from .commands import ROOT, ReleaseError, output_of
from .licenses import Package, notices, owners, unpacked_owners

# The linker doesn't see these libraries, because they are compiled from their headers.
HEADER_LIBRARIES = [Path("usr/include", header) for header in (
    "boost/version.hpp", "CLI/CLI.hpp", "fmt/core.h", "nlohmann/json.hpp", "spdlog/spdlog.h", "toml++/toml.h",
    "xxhash.h")]
# GCC need not come from Debian, and the licence of these files requires no notice.
GCC_RUNTIME = re.compile(r"lib(stdc\+\+|gcc|gcc_eh|atomic|atomic_asneeded)\.(a|so)|crt(begin|end)[ST]?\.o")


def release_time() -> int:
    given = os.environ.get("SOURCE_DATE_EPOCH")
    if not given:
        if (ROOT / ".git").exists():
            return int(output_of("git", "log", "-1", "--format=%ct"))
        return int((ROOT / "CMakeLists.txt").stat().st_mtime)
    # A tar header has 33 bits for the time.
    if not (given.isascii() and given.isdigit() and len(given) <= 10 and int(given) < 2**33):
        raise ReleaseError(f"SOURCE_DATE_EPOCH is '{given}', but must be the seconds since 1970")
    return int(given)


def linked_files(program: Path) -> set[Path]:
    """Reads the linker's list of inputs, which has an empty make rule for each."""
    lines = program.with_suffix(".inputs").read_text().splitlines()
    inputs = {Path(line.removesuffix(":")) for line in lines if line.endswith(":")}
    # Relative paths are our own files. Link-time optimisation adds temporary objects, which are gone by now.
    return {path.resolve() for path in inputs
            if path.is_absolute() and path.exists() and not GCC_RUNTIME.fullmatch(path.name)}


def stripped(program: Path, architecture: Architecture) -> File:
    strip = f"{architecture.machine}-linux-gnu-strip" if architecture.sysroot else "strip"
    with tempfile.TemporaryDirectory() as folder:
        output_of(strip, "--strip-all", "-o", Path(folder, "stripped"), program)
        return File(Path(folder, "stripped").read_bytes(), 0o755)


@dataclasses.dataclass(frozen=True)
class Contents:
    version: str  # as in the names of the files
    time: int
    architecture: Architecture
    programs: Sequence[Path]

    def stripped_programs(self) -> Entries:
        return {program.name: stripped(program, self.architecture) for program in self.programs}

    def packages(self) -> list[Package]:
        root = (self.architecture.sysroot or Path("/")).resolve()
        files = {root / header for header in HEADER_LIBRARIES}.union(*map(linked_files, self.programs))
        in_sysroot = {path for path in files if self.architecture.sysroot and path.is_relative_to(root)}
        installed = {path for path in files - in_sysroot if not path.is_relative_to(ROOT)}
        return owners(installed) + unpacked_owners(root, in_sysroot)

    def text(self, template: str) -> File:
        text = string.Template(Path(__file__).with_name(template).read_text())
        return File(text.substitute(version=self.version).encode())

    def licenses(self, *more_packages: Package) -> Entries:
        third_party = notices([*self.packages(), *more_packages])
        return {"LICENSE": File((ROOT / "LICENSE").read_bytes()), "licenses/NOTICE.txt": self.text("notice.txt.in"),
                **{f"licenses/{name}": File(text) for name, text in third_party.items()}}
