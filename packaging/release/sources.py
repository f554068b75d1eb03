"""The source code that the LGPL and the GPL require beside the tarball and the image."""
import getpass
import tempfile
from collections.abc import Iterable
from pathlib import Path

from .archive import Entries, File, below, files_in, tar
from .commands import ROOT, ReleaseError, output_of
from .contents import Contents
from .image import busybox_package

COPYLEFT_SOURCES = {"glibc", "libcsv"}


def debian_sources(wanted: Iterable[str]) -> Entries:
    """Downloads NAME=VERSION from this machine's mirrors. It leaves the machine's own apt settings and lists alone."""
    mirrors = output_of("apt-get", "indextargets", "--format", "deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)",
                        "Origin: Debian", "Created-By: Packages")
    with tempfile.TemporaryDirectory() as name:
        scratch = Path(name)
        for folder in ("lists/partial", "cache", "parts", "downloads"):
            (scratch / folder).mkdir(parents=True)
        (scratch / "sources.list").write_text("\n".join(sorted(set(mirrors.splitlines()))) + "\n")
        apt = ("apt-get", "-qq", f"-oDir::Etc::SourceList={scratch}/sources.list",
               f"-oDir::Etc::SourceParts={scratch}/parts", f"-oDir::State::Lists={scratch}/lists",
               f"-oDir::Cache={scratch}/cache", f"-oAPT::Sandbox::User={getpass.getuser()}")
        output_of(*apt, "update")
        try:
            output_of(*apt, "source", "--download-only", "--only-source", *wanted, folder=scratch / "downloads")
        except ReleaseError as error:
            raise ReleaseError(f"{error}\nMirrors drop old versions. Upgrade these packages, remove "
                               "build/busybox-static and build/*/static, and make the release again.") from None
        return files_in(scratch / "downloads")


def own_source() -> Entries:
    paths = [ROOT / name for name in output_of("git", "ls-files", "-z").split("\0")]
    return {str(path.relative_to(ROOT)): File(path.read_bytes(), 0o755 if path.stat().st_mode & 0o100 else 0o644)
            for path in paths if path.is_file()}


def sources(contents: Contents) -> bytes:
    packages = [package for package in contents.packages() if package.source in COPYLEFT_SOURCES]
    busybox = busybox_package()
    wanted = {f"{package.source}={package.source_version}" for package in (*packages, busybox)}
    entries = below("ringkv", own_source()) | below("debian", debian_sources(sorted(wanted)))
    return tar(below(f"ringkv-{contents.version}-sources", entries), contents.time)
