"""Provides kvnode and kvctl of the previous release, which today's programs must stay compatible with.

The first use of a release builds it from the git history into build/. RINGKV_OLD_BIN may name folders that already have
the programs of a release, separated by colons.
"""
import contextlib
import functools
import os
import pathlib
import shutil
import subprocess
import tempfile

from processes import BIN, DONE, ROOT, Cluster, run

V0_8, NEW = "0.8.0", "new"
COMMITS = {V0_8: "64a7ea1fa2de350b7590626ea91d5aded6ed9ff4"}
PROGRAMS = ("kvnode", "kvctl")


def build(release, folder):
    """Leaves the programs in folder/bin, which appears only when it is complete. The library goes to folder/lib."""
    if subprocess.run(["git", "-C", ROOT, "cat-file", "-e", COMMITS[release]], capture_output=True).returncode != 0:
        raise RuntimeError(f"The git history of {ROOT} does not contain the release {release}. In a shallow "
                           "clone, run `git fetch --unshallow`. Alternatively, add a folder with kvnode and kvctl of "
                           "that release to RINGKV_OLD_BIN.")
    source = folder / "source"
    shutil.rmtree(source, ignore_errors=True)
    # The build takes the commit for --version from git, so it needs a checkout and not only the files.
    for command in (["git", "clone", "--quiet", "--shared", "--no-checkout", ROOT, source],
                    ["git", "-C", source, "checkout", "--quiet", "--detach", COMMITS[release]],
                    ["cmake", "-S", source, "--preset", "release", "-DRINGKV_BUILD_TESTS=OFF"],
                    ["cmake", "--build", source / "build/release", "--target", *PROGRAMS, "ringkv_shared"]):
        subprocess.run(command, check=True)
    shutil.copytree(source / "build/release/lib", folder / "lib", dirs_exist_ok=True)
    (source / "build/release/bin").rename(folder / "bin")
    shutil.rmtree(source)


def release_in(folder):
    versions = [run(folder / name, "--version").stdout.decode() for name in PROGRAMS]
    for release, commit in COMMITS.items():
        if all(f"({commit[:12]})" in version for version in versions):
            return release
    raise RuntimeError(f"The programs in {folder} are not those of a release: they report {versions}")


@functools.cache
def programs_of(release):
    given = [pathlib.Path(folder).resolve() for folder in os.environ.get("RINGKV_OLD_BIN", "").split(":") if folder]
    for folder in given:
        if release_in(folder) == release:
            return folder
    folder = ROOT.resolve() / f"build/release-{release}/bin"
    if not folder.exists():
        build(release, folder.parent)
    assert release_in(folder) == release, f"{folder} has another release"
    return folder


def program(name, version):
    """Returns the path of kvnode or kvctl. `version` is a release, or NEW for today's program."""
    path = (BIN.resolve() if version == NEW else programs_of(version)) / name
    assert path.exists(), f"{path} is missing; delete build/release-{version}, or complete RINGKV_OLD_BIN"
    return path


def library_of(version):
    """Returns the path of the shared library. `version` is a release, or NEW for today's library."""
    path = (BIN.resolve() if version == NEW else programs_of(version)).parent / "lib/libringkv.so.0"
    assert path.exists(), f"{path} is missing; delete build/release-{version}, or complete RINGKV_OLD_BIN"
    return path


@contextlib.contextmanager
def old_python_environment(release):
    """In this environment, Python imports the module and loads the shared library of a release."""
    library = library_of(release)
    with tempfile.TemporaryDirectory() as folder:
        module = pathlib.Path(folder) / "module.zip"
        subprocess.run(["git", "-C", ROOT, "archive", "--output", module, f"{COMMITS[release]}:python"], check=True)
        yield {**os.environ, "PYTHONPATH": str(module), "RINGKV_LIBRARY": str(library)}


class VersionedCluster(Cluster):
    """A cluster in which node i runs versions[i - 1]."""

    def __init__(self, versions, **settings):
        super().__init__(len(versions), **settings)
        self.versions = versions

    def add(self, number, version=None):
        node = super().add(number)
        node.program = program("kvnode", version or self.versions[number - 1])
        return node

    def restart(self, node, version, meanwhile=lambda: None):
        """Stops the node, calls `meanwhile`, and starts that version on the node's directory."""
        assert node.end() == DONE, node.err()
        meanwhile()
        node.program = program("kvnode", version)
        node.start()
        self.wait_all_up()
