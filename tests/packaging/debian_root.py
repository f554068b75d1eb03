"""A fresh minimal Debian system in a folder, made by debootstrap. Using it needs root.

Each command runs in a mount namespace of its own, so no mount outlives it.
"""
import os
import pathlib
import platform
import shutil
import subprocess

CACHE = pathlib.Path(__file__).resolve().parents[2] / "build/debian-root"
ENTER = """root=$1 archives=$2; shift 2
mount -t proc proc "$root/proc"
mount --bind "$archives" "$root/var/cache/apt/archives"
exec chroot "$root" "$@"
"""
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}
AS_NOBODY = ("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups")


def output_of(command, **options):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=3000, **options)
    if done.returncode != 0:
        raise AssertionError(f"{command} exited with {done.returncode}:\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
    return done.stdout


def apt_sources():
    """Returns (mirror, suite) for each of Debian's own archives that this machine uses."""
    lines = output_of(["apt-get", "indextargets", "--format", "$(REPO_URI) $(CODENAME)", "Origin: Debian"])
    return sorted({tuple(line.split()) for line in lines.splitlines()})


def proxy_variables():
    variables = {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}
    for scheme in ("http", "https"):
        if proxy := output_of(["apt-config", "dump", "--format", "%v", f"Acquire::{scheme}::Proxy"]).strip():
            variables[f"{scheme}_proxy"] = proxy
    return variables


def base_system():
    """Returns the folder of a system with this machine's release. The first call downloads it."""
    release = platform.freedesktop_os_release()["VERSION_CODENAME"]
    base = CACHE / release
    if not base.exists():
        mirrors = [mirror for mirror, suite in apt_sources() if suite == release]
        if not mirrors:
            raise AssertionError(f"apt knows no Debian mirror for {release}; run apt-get update")
        unfinished = CACHE / "unfinished"
        shutil.rmtree(unfinished, ignore_errors=True)
        unfinished.mkdir(parents=True)
        output_of(["nice", "unshare", "--mount", "debootstrap", "--variant=minbase", release, unfinished, mirrors[0]],
                  env=ENVIRONMENT | proxy_variables())
        for package in unfinished.glob("var/cache/apt/archives/*.deb"):
            package.unlink()
        unfinished.rename(base)
    return base


class DebianRoot:
    """A copy of the base system at `path`, which installs from the same archives as this machine."""

    def __init__(self, path):
        self.path = path
        output_of(["cp", "-a", base_system(), path])
        (CACHE / "archives").mkdir(exist_ok=True)
        for name in ("etc/hosts", "etc/resolv.conf"):
            shutil.copyfile(f"/{name}", path / name)
        (path / "etc/apt/sources.list").write_text("".join(f"deb {uri} {suite} main\n" for uri, suite in apt_sources()))
        (path / "etc/apt/apt.conf.d/host").write_text(
            output_of(["apt-config", "dump", "Acquire::Check-Date", "Acquire::Check-Valid-Until"]))
        (path / "etc/dpkg/dpkg.cfg.d/no-sync").write_text("force-unsafe-io\n")
        self.apt("update")

    def command(self, *words):
        """Returns a command line that runs `words` in the system. Its process id becomes that of the program."""
        return ["unshare", "--mount", "sh", "-ec", ENTER, "sh", self.path, CACHE / "archives", *words]

    def run(self, *words):
        return output_of(self.command(*words), env=ENVIRONMENT)

    def apt(self, *words):
        output_of(self.command("apt-get", "--yes", "--no-install-recommends", *words),
                  env=ENVIRONMENT | proxy_variables())
