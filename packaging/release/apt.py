"""Downloads from this machine's Debian mirrors. The machine's own packages, lists and settings stay as they are."""
import getpass
from pathlib import Path

from .commands import ReleaseError, output_of


class PrivateApt:
    """An apt that has nothing installed, and keeps its state in `scratch`. `kind` is deb or deb-src."""

    def __init__(self, scratch: Path, kind: str, architecture: str) -> None:
        self.downloads = scratch / "archives"
        self.settings = scratch / "settings"
        mirrors = output_of("apt-get", "indextargets", "--format", f"{kind} $(REPO_URI) $(RELEASE) $(COMPONENT)",
                            "Origin: Debian", "Created-By: Packages")
        if not mirrors:
            raise ReleaseError("apt knows no Debian mirror; use Debian, and run apt-get update")
        for folder in ("lists/partial", "archives/partial", "parts"):
            (scratch / folder).mkdir(parents=True)
        (scratch / "status").touch()
        (scratch / "sources.list").write_text("\n".join(sorted(set(mirrors.splitlines()))) + "\n")
        # The hooks in APT::Update would clean the machine's cache and notify its services.
        self.settings.write_text(f"""#clear APT::Update;
APT {{ Architecture "{architecture}"; Architectures "{architecture}"; Sandbox::User "{getpass.getuser()}"; }};
Dir {{ State "{scratch}"; State::status "{scratch}/status"; Cache "{scratch}"; Log "{scratch}"; }};
Dir::Etc {{ SourceList "{scratch}/sources.list"; SourceParts "{scratch}/parts"; }};
""")
        self.get("update", "--error-on=any")

    def get(self, *words: str) -> None:
        output_of("apt-get", "-qq", "-c", self.settings, *words, folder=self.downloads)

    def smallest_packages(self) -> dict[str, str]:
        """Maps each source package to the smallest package that is built from it."""
        rows = []
        for stanza in output_of("apt-cache", "-c", self.settings, "dumpavail").strip().split("\n\n"):
            fields = dict(line.split()[:2] for line in stanza.split("\n")
                          if line.startswith(("Package:", "Source:", "Size:")))
            rows.append((int(fields["Size:"]), fields.get("Source:", fields["Package:"]), fields["Package:"]))
        return {source: name for _, source, name in sorted(rows, reverse=True)}
