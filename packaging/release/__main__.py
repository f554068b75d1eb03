"""Packs one file of a release from static programs that are already built. tools/release runs this."""
import argparse
import platform
import sys
from pathlib import Path

from .commands import ReleaseError, output_of
from .contents import Contents, release_time
from .image import image
from .sources import sources
from .tarball import tarball


def packed(part: str, contents: Contents) -> tuple[str, bytes]:
    """Returns the end of the file's name, and its bytes."""
    if part == "tarball":
        return f"linux-{platform.machine()}.tar.gz", tarball(contents)
    if part == "image":
        architecture = output_of("dpkg", "--print-architecture").strip()
        return f"image-{architecture}.tar", image(contents, architecture)
    return "sources.tar", sources(contents)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m release", description=__doc__)
    parser.add_argument("part", choices=("tarball", "image", "sources"))
    parser.add_argument("version", help="the output of packaging/version")
    parser.add_argument("folder", type=Path, help="where the file is written")
    parser.add_argument("programs", type=Path, nargs="+", help="each with the linker's NAME.inputs beside it")
    arguments = parser.parse_args()
    # A plus sign would need escaping in a URL.
    version = arguments.version.replace("+", "-")
    try:
        programs = [program.resolve() for program in arguments.programs]
        ending, content = packed(arguments.part, Contents(version, release_time(), programs))
        (arguments.folder / f"ringkv-{version}-{ending}").write_bytes(content)
    except (ReleaseError, OSError) as error:
        sys.exit(f"tools/release: {arguments.part}: {error}")


if __name__ == "__main__":
    main()
