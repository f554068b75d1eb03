"""Unpacks Debian's packages for the image and the cross build into build/. tools/install-packages runs this.

A folder that exists is kept, so remove it to get newer packages. In it, packages/NAME.version has a package's versions,
and packages/NAME.list has its files.
"""
import argparse
import os
import re
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from .apt import PrivateApt
from .architectures import CROSS_ARM64, Architecture, native
from .commands import ReleaseError, output_of
from .licenses import FIELDS, owner

IMAGE_PACKAGES = ("busybox-static", "ca-certificates", "libc6", "restic")
LIBRARIES = ("libc6-dev", "librocksdb-dev", "libprotobuf-dev", "libssl-dev", "libjemalloc-dev", "libspdlog-dev",
             "libfmt-dev", "libcli11-dev", "libtomlplusplus-dev", "nlohmann-json3-dev", "libxxhash-dev", "zlib1g-dev",
             "libzstd-dev", "liblua5.1-0-dev", "libcsv-dev", "libicu-dev", "libgtest-dev", "libgmock-dev",
             "libbenchmark-dev")


def extract_downloads(apt: PrivateApt, root: Path) -> None:
    for archive in apt.downloads.glob("*.deb"):
        versions = output_of("dpkg-deb", "--show", "--showformat", FIELDS, archive)
        name = versions.split()[0]
        (root / f"packages/{name}.version").write_text(versions)
        (root / f"packages/{name}.list").write_text(output_of("dpkg-deb", "--vextract", archive, root))
    if not (root / "lib").exists():
        (root / "lib").symlink_to("usr/lib")
    # An absolute link would lead to this machine's own file.
    for link in [path for path in root.rglob("*") if path.is_symlink() and path.readlink().is_absolute()]:
        target = os.path.relpath(f"{root}{link.readlink()}", link.parent)
        link.unlink()
        link.symlink_to(target)


def add_notices_of_go_libraries(apt: PrivateApt, root: Path) -> None:
    """restic contains these libraries, but its package has only its own copyright file."""
    restic, = apt.downloads.glob("restic_*.deb")
    versions = dict(re.findall(r"(\S+) \(= (\S+)\)", output_of("dpkg-deb", "--field", restic, "Built-Using",
                                                               "Static-Built-Using")))
    names = apt.smallest_packages()
    apt.get("download", *(names[source] for source in versions))
    for source, version in versions.items():
        name = names[source]
        archive, = apt.downloads.glob(f"{name}_*.deb")
        output_of("sh", "-c", 'dpkg-deb --fsys-tarfile "$0" | tar --extract --occurrence "$1"', archive,
                  f"./usr/share/doc/{name}/copyright", folder=root)
        (root / f"packages/{name}.version").write_text(f"{name} {version} {source} {version}")


def fill_image_packages(apt: PrivateApt, root: Path) -> None:
    apt.get("download", *IMAGE_PACKAGES)
    extract_downloads(apt, root)
    add_notices_of_go_libraries(apt, root)


def fill_sysroot(apt: PrivateApt, root: Path) -> None:
    boost = owner(Path("/usr/include/boost/version.hpp")).partition(":")[0]
    apt.get("install", "--download-only", "--no-install-recommends", boost, *LIBRARIES)
    extract_downloads(apt, root)
    # The CMake packages of RocksDB and Snappy name libraries by their absolute paths.
    for path in root.rglob("*.cmake"):
        path.write_bytes(re.sub(rb'([";])/usr', rb"\1${CMAKE_SYSROOT}/usr", path.read_bytes()))


def unpack(folder: Path, architecture: Architecture, fill: Callable[[PrivateApt, Path], None]) -> None:
    if folder.exists():
        return
    print(f"packages: unpacking Debian's packages into {folder}", file=sys.stderr)
    folder.parent.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder.parent) as scratch:
        root = Path(scratch, "root")
        (root / "packages").mkdir(parents=True)
        fill(PrivateApt(Path(scratch), "deb", architecture.name), root)
        root.rename(folder)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m release.unpack", description=__doc__)
    parser.add_argument("purpose", choices=("image", "arm64"))
    try:
        for architecture in [native(), CROSS_ARM64] if parser.parse_args().purpose == "arm64" else [native()]:
            unpack(architecture.image_packages, architecture, fill_image_packages)
            if architecture.sysroot:
                unpack(architecture.sysroot, architecture, fill_sysroot)
    except (ReleaseError, OSError) as error:
        sys.exit(f"packages: {error}")


if __name__ == "__main__":
    main()
