"""Tar archives whose bytes depend only on the entries and one time stamp."""
import dataclasses
import gzip
import io
import tarfile
from collections.abc import Mapping
from pathlib import Path, PurePosixPath


@dataclasses.dataclass(frozen=True)
class File:
    content: bytes
    mode: int = 0o644


@dataclasses.dataclass(frozen=True)
class Folder:
    mode: int = 0o755
    owner: int = 0  # also the group


@dataclasses.dataclass(frozen=True)
class Link:
    target: str


Entry = File | Folder | Link
Entries = dict[str, Entry]  # by path in the archive


def below(folder: str, entries: Mapping[str, Entry]) -> Entries:
    return {f"{folder}/{name}": entry for name, entry in entries.items()}


def files_in(folder: Path) -> Entries:
    return {str(path.relative_to(folder)): File(path.read_bytes()) for path in folder.rglob("*") if path.is_file()}


def tar(entries: Mapping[str, Entry], time: int) -> bytes:
    """Adds the parent folders that `entries` leaves out."""
    parents: Entries = {str(parent): Folder() for name in entries for parent in PurePosixPath(name).parents[:-1]}
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, entry in sorted({**parents, **entries}.items()):
            header = tarfile.TarInfo(name)
            header.mtime = time
            content = b""
            if isinstance(entry, File):
                content = entry.content
                header.mode, header.size = entry.mode, len(content)
            elif isinstance(entry, Folder):
                header.type, header.mode = tarfile.DIRTYPE, entry.mode
                header.uid = header.gid = entry.owner
            else:
                header.type, header.mode, header.linkname = tarfile.SYMTYPE, 0o777, entry.target
            archive.addfile(header, io.BytesIO(content))
    return out.getvalue()


def compressed(content: bytes) -> bytes:
    return gzip.compress(content, compresslevel=6, mtime=0)
