"""The files in the container image."""
import re
from pathlib import Path

from .architectures import Architecture, native
from .archive import Entries, File, Folder, Link, below
from .commands import ROOT, ReleaseError, output_of
from .contents import Contents
from .licenses import Package, unpacked

CONTAINER = ROOT / "packaging/container"
# The id is fixed, so that every later image can open the same volume.
USER = 7400


def debian_root(architecture: Architecture) -> Path:
    if not architecture.image_packages.exists():
        purpose = "arm64" if architecture.sysroot else "image"
        raise ReleaseError(f"{architecture.image_packages} is missing; run tools/install-packages {purpose}")
    return architecture.image_packages


def image_packages(architecture: Architecture) -> list[Package]:
    root = debian_root(architecture)
    return [unpacked(root, path.stem) for path in root.glob("packages/*.version")]


def executable(path: Path) -> File:
    return File(path.read_bytes(), 0o755)


def busybox(root: Path) -> Path:
    return next(path for path in (root / "bin/busybox", root / "usr/bin/busybox") if path.exists())


def shell(root: Path) -> Entries:
    # Only this machine's BusyBox can run here. Debian gives it the same applets on each architecture.
    applets: Entries = {name: Link("busybox") for name in output_of(busybox(debian_root(native())), "--list").split()}
    return applets | {"busybox": executable(busybox(root))}


def restic(root: Path, machine: str) -> Entries:
    """Debian's restic is linked dynamically, so it comes with its loader and its libraries."""
    program = root / "usr/bin/restic"
    headers = output_of("env", "LC_ALL=C", "readelf", "--program-headers", "--dynamic", program)
    folder = f"lib/{machine}-linux-gnu"
    needed = re.findall(r"program interpreter: /(.+)\]", headers)
    needed += [f"{folder}/{name}" for name in re.findall(r"Shared library: \[(.+)\]", headers)]
    return {"usr/local/bin/restic": executable(program),
            **{name: executable(root / folder / Path(name).name) for name in needed}}


def certificate_authorities(root: Path) -> File:
    """This machine's own bundle won't do, because it may include private authorities."""
    paths = sorted(root.glob("usr/share/ca-certificates/mozilla/*.crt"))
    return File(b"".join(path.read_bytes().rstrip() + b"\n" for path in paths))


def root_files(contents: Contents) -> Entries:
    root = debian_root(contents.architecture)
    licenses = contents.licenses(*image_packages(contents.architecture))
    scripts = {name: executable(CONTAINER / name) for name in ("start-node", "check-node")}
    programs = contents.stripped_programs() | scripts
    users = f"root:x:0:0::/:/bin/sh\nringkv:x:{USER}:{USER}::/var/lib/ringkv:/bin/nologin\n"
    return below("bin", shell(root)) | below("usr/local/bin", programs) | below("usr/share/doc/ringkv", licenses) | {
        **restic(root, contents.architecture.machine),
        "etc/ssl/certs/ca-certificates.crt": certificate_authorities(root),
        "usr/lib/ssl/cert.pem": Link("/etc/ssl/certs/ca-certificates.crt"),  # OpenSSL looks here.
        "etc/passwd": File(users.encode()),
        "etc/group": File(f"root:x:0:\nringkv:x:{USER}:\n".encode()),
        "tmp": Folder(0o1777),
        # Docker gives a new volume the owner and the mode of this folder.
        "var/lib/ringkv": Folder(0o700, USER)}
