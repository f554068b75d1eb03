"""The source code that the LGPL, the GPL and the MPL require beside the tarball and the image."""
import tempfile
from collections.abc import Iterable, Sequence
from pathlib import Path

from .apt import PrivateApt
from .architectures import native
from .archive import Entries, File, below, files_in, tar
from .commands import ROOT, ReleaseError, output_of
from .contents import Contents
from .image_files import image_packages

COPYLEFT_SOURCES = {"glibc", "libcsv", "busybox", "ca-certificates", "golang-github-hashicorp-golang-lru",
                    "golang-github-juju-ratelimit"}


def debian_sources(wanted: Iterable[str]) -> Entries:
    """Downloads each NAME=VERSION."""
    with tempfile.TemporaryDirectory() as scratch:
        apt = PrivateApt(Path(scratch), "deb-src", native().name)
        try:
            apt.get("source", "--download-only", "--only-source", *wanted)
        except ReleaseError as error:
            raise ReleaseError(f"{error}\nMirrors drop old versions. Upgrade these packages, remove build/image-*, "
                               "build/*arm64 and build/*/static, and make the release again.") from None
        return files_in(apt.downloads)


def own_source() -> Entries:
    paths = [ROOT / name for name in output_of("git", "ls-files", "-z").split("\0")]
    return {str(path.relative_to(ROOT)): File(path.read_bytes(), 0o755 if path.stat().st_mode & 0o100 else 0o644)
            for path in paths if path.is_file()}


def sources(builds: Sequence[Contents]) -> bytes:
    packages = [package for build in builds for package in (*build.packages(), *image_packages(build.architecture))]
    wanted = {f"{package.source}={package.source_version}" for package in packages
              if package.source in COPYLEFT_SOURCES}
    entries = below("ringkv", own_source()) | below("debian", debian_sources(sorted(wanted)))
    return tar(below(f"ringkv-{builds[0].version}-sources", entries), builds[0].time)
