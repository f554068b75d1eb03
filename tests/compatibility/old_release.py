"""Provides kvnode and kvctl of the release that today's programs must stay compatible with.

The first use builds them from the git history into build/. RINGKV_OLD_BIN may name a folder that already has them.
"""
import functools
import os
import pathlib
import shutil
import subprocess

from processes import BIN, ROOT, Cluster, run

COMMIT = "aace8e9b6c47732fbfab7b72ffbd678e2f6a8ded"
SHORT_COMMIT = COMMIT[:7]
PROGRAMS = ("kvnode", "kvctl")
OLD, NEW = "old", "new"


def build(folder):
    """Leaves the programs in folder/bin, which appears only when it is complete."""
    if subprocess.run(["git", "-C", ROOT, "cat-file", "-e", COMMIT], capture_output=True).returncode != 0:
        raise RuntimeError(f"The git history of {ROOT} does not contain the release {SHORT_COMMIT}. In a shallow "
                           "clone, run `git fetch --unshallow`. Alternatively, set RINGKV_OLD_BIN to a folder with "
                           "kvnode and kvctl of that release.")
    source = folder / "source"
    shutil.rmtree(source, ignore_errors=True)
    # The build takes the commit for --version from git, so it needs a checkout and not only the files.
    for command in (["git", "clone", "--quiet", "--shared", "--no-checkout", ROOT, source],
                    ["git", "-C", source, "checkout", "--quiet", "--detach", COMMIT],
                    ["cmake", "-S", source, "--preset", "release", "-DRINGKV_BUILD_TESTS=OFF"],
                    ["cmake", "--build", source / "build/release", "--target", *PROGRAMS]):
        subprocess.run(command, check=True)
    (source / "build/release/bin").rename(folder / "bin")
    shutil.rmtree(source)


@functools.cache
def old_programs():
    if os.environ.get("RINGKV_OLD_BIN"):
        programs = pathlib.Path(os.environ["RINGKV_OLD_BIN"]).resolve()
    else:
        programs = ROOT.resolve() / f"build/release-{SHORT_COMMIT}/bin"
        if not programs.exists():
            build(programs.parent)
    for name in PROGRAMS:
        version = run(programs / name, "--version").stdout.decode()
        if f"({COMMIT[:12]})" not in version:
            raise RuntimeError(f"{programs / name} is not from the release {SHORT_COMMIT}: it reports {version}")
    return programs


def program(name, version):
    """Returns the path of the OLD or the NEW kvnode or kvctl."""
    return (old_programs() if version == OLD else BIN.resolve()) / name


class VersionedCluster(Cluster):
    """A cluster in which node i runs versions[i - 1]."""

    def __init__(self, versions, **settings):
        super().__init__(len(versions), **settings)
        self.versions = versions

    def add(self, number, version=None):
        node = super().add(number)
        node.program = program("kvnode", version or self.versions[number - 1])
        return node
