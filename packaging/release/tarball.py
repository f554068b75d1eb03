"""The tarball of the static programs."""
from .archive import Entries, File, below, compressed, files_in, tar
from .commands import ROOT
from .contents import Contents


def systemd_files() -> Entries:
    """/usr/bin belongs to the distribution's packages, so these units start the programs in /usr/local/bin."""
    return {path.name: File(path.read_bytes().replace(b"/usr/bin/kv", b"/usr/local/bin/kv"))
            for ending in ("service", "timer", "toml", "env") for path in ROOT.glob(f"packaging/*.{ending}")}


def tarball(contents: Contents) -> bytes:
    entries = (below("bin", contents.stripped_programs()) | below("systemd", systemd_files())
               | below("helm", files_in(ROOT / "packaging/helm"))
               | below("monitoring", files_in(ROOT / "tools/monitoring"))
               | contents.licenses() | {"README.md": contents.text("readme.md.in")})
    return compressed(tar(below(f"ringkv-{contents.version}", entries), contents.time))
