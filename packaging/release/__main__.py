"""Packs one part of a release from static programs that are already built. tools/release runs this."""
import argparse
import sys
from pathlib import Path

from .architectures import CROSS_ARM64, native
from .commands import ReleaseError
from .contents import Contents, release_time
from .image import image_archive, image_of, multiarch_archive
from .sources import sources
from .tarball import tarball


def packed(part: str, builds: list[Contents]) -> dict[str, bytes]:
    """Returns the files by the ends of their names."""
    if part == "tarball":
        return {f"linux-{build.architecture.machine}.tar.gz": tarball(build) for build in builds}
    if part == "image":
        images = [image_of(build) for build in builds]
        files = {f"image-{image.contents.architecture.name}.tar": image_archive(image) for image in images}
        if len(images) > 1:
            files["multiarch.oci.tar"] = multiarch_archive(images)
        return files
    return {"sources.tar": sources(builds)}


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m release", description=__doc__)
    parser.add_argument("part", choices=("tarball", "image", "sources"))
    parser.add_argument("version", help="the output of packaging/version")
    parser.add_argument("folder", type=Path, help="where the files are written")
    parser.add_argument("programs", type=Path, nargs="+", help="each with the linker's NAME.inputs beside it")
    parser.add_argument("--arm64", type=Path, nargs="+", metavar="PROGRAM", help="the programs of the cross build")
    arguments = parser.parse_args()
    # A plus sign would need escaping in a URL.
    version = arguments.version.replace("+", "-")
    try:
        builds = [Contents(version, release_time(), architecture, [program.resolve() for program in programs])
                  for architecture, programs in ((native(), arguments.programs), (CROSS_ARM64, arguments.arm64))
                  if programs]
        for ending, content in packed(arguments.part, builds).items():
            (arguments.folder / f"ringkv-{version}-{ending}").write_bytes(content)
    except (ReleaseError, OSError) as error:
        sys.exit(f"tools/release: {arguments.part}: {error}")


if __name__ == "__main__":
    main()
