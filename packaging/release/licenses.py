"""The licences of other people's code in a release, taken from the Debian packages that it came from."""
import dataclasses
import re
from collections.abc import Iterable
from pathlib import Path

from .commands import ReleaseError, output_of

COMMON_LICENSES = Path("/usr/share/common-licenses")
# Debian's copyright file of libcsv names the LGPL, but refers only to the text of the GPL.
NAMED_LICENSE = re.compile(r"(?:/usr/share/common-licenses/|^License: )([A-Za-z]+(?:-\d(?:\.\d)?)?)", re.MULTILINE)
FIELDS = "${Package} ${Version} ${source:Package} ${source:Version}"


@dataclasses.dataclass(frozen=True, order=True)
class Package:
    name: str
    version: str
    source: str
    source_version: str
    copyright_file: Path


def package_of(fields: str, root: Path) -> Package:
    name, version, source, source_version = fields.split()
    return Package(name, version, source, source_version, root / "usr/share/doc" / name / "copyright")


def owner(path: Path) -> str:
    # dpkg knows some files of /usr/lib by their older name in /lib.
    resolved = str(path.resolve())
    for name in (resolved, resolved.removeprefix("/usr")):
        try:
            return output_of("dpkg-query", "--search", name).splitlines()[-1].partition(": ")[0].split(", ")[0]
        except ReleaseError:
            continue
    raise ReleaseError(f"{path} belongs to no Debian package, so its licence is unknown")


def owners(paths: Iterable[Path | str]) -> list[Package]:
    """Returns the installed packages that contain these files."""
    names = {owner(path) for path in {Path(path).resolve() for path in paths}}
    return sorted(package_of(output_of("dpkg-query", "--show", "--showformat", FIELDS, name), Path("/"))
                  for name in names)


def unpacked(root: Path, name: str) -> Package:
    """Returns a package that unpack.py has put into `root`."""
    return package_of((root / f"packages/{name}.version").read_text(), root)


def unpacked_owners(root: Path, paths: Iterable[Path]) -> list[Package]:
    """Returns the packages in `root` that contain these files."""
    names = {line: files.stem for files in root.glob("packages/*.list") for line in files.read_text().splitlines()}
    try:
        return sorted({unpacked(root, names[f"./{path.relative_to(root)}"]) for path in paths})
    except KeyError as error:
        raise ReleaseError(f"{error} in {root} belongs to no Debian package, so its licence is unknown") from None


def notices(packages: Iterable[Package]) -> dict[str, bytes]:
    """Returns each package's copyright file, the licence texts that those name, and a table of the versions."""
    files = {}
    table = f"{'Debian package':24}{'version':32}source package\n"
    for package in sorted(packages):
        text = package.copyright_file.read_bytes()
        files[f"{package.source}.txt"] = text
        table += f"{package.name:23} {package.version:31} {package.source}={package.source_version}\n"
        for name in NAMED_LICENSE.findall(text.decode(errors="replace")):
            if (COMMON_LICENSES / name).is_file():
                files[f"common-licenses/{name}"] = (COMMON_LICENSES / name).read_bytes()
    return files | {"VERSIONS.txt": table.encode()}
