"""Makes the disk, the kernel and the initrd of guest.py's Debian system. That needs root and a Debian mirror."""
import hashlib
import pathlib
import shutil
import tempfile

from debian_root import CACHE, DebianRoot, base_system, output_of

AGENT = pathlib.Path(__file__).with_name("guest_agent.py")
PACKAGES = ("linux-image-cloud-amd64", "systemd-sysv", "systemd-container", "udev", "dbus", "iproute2", "apparmor",
            "docker.io", "restic", "sudo", "curl", "jq", "python3-redis")
AGENT_UNIT = r"""[Unit]
Requires=dev-virtio\x2dports-agent.device
After=dev-virtio\x2dports-agent.device
[Service]
User=root
WorkingDirectory=/root
ExecStart=/usr/bin/python3 /usr/local/lib/guest_agent.py
"""
FILES = {
    "usr/sbin/policy-rc.d": "#!/bin/sh\nexit 101\n",  # No package may start its service on the host.
    "usr/local/lib/guest_agent.py": AGENT.read_text(),
    "etc/systemd/system/agent.service": AGENT_UNIT,
    "etc/systemd/system.conf.d/slow.conf": "[Manager]\nDefaultTimeoutStartSec=900\nDefaultDeviceTimeoutSec=900\n",
    "etc/initramfs-tools/conf.d/small": "MODULES=list\nRESUME=none\n",
    "usr/share/initramfs-tools/modules.d/disk": "virtio_pci\nvirtio_blk\n"}
FINISH = """rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/* /etc/systemd/system/timers.target.wants
truncate --size 0 /etc/apt/sources.list /etc/resolv.conf /etc/machine-id
rm -f /etc/hostname /var/lib/dbus/machine-id
echo '127.0.0.1 localhost' >/etc/hosts
"""


def guest_files(dependencies: list[str]) -> pathlib.Path:
    """Returns a cached folder with `disk`, `vmlinuz` and `initrd.img`. `dependencies` are for `apt-get satisfy`."""
    recipe = repr((base_system().name, PACKAGES, FILES, FINISH, dependencies))
    folder = CACHE / "guest" / hashlib.sha256(recipe.encode()).hexdigest()[:12]
    if folder.exists():
        return folder
    shutil.rmtree(folder.parent, ignore_errors=True)
    folder.parent.mkdir()
    with tempfile.TemporaryDirectory(dir=folder.parent) as work:
        root = DebianRoot(pathlib.Path(work, "root"))
        for name, text in FILES.items():
            (root.path / name).parent.mkdir(parents=True, exist_ok=True)
            (root.path / name).write_text(text)
        root.run("chmod", "+x", "/usr/sbin/policy-rc.d")
        root.apt("satisfy", *PACKAGES, *dependencies)
        root.run("sh", "-ec", FINISH)
        made = pathlib.Path(work, "made")
        made.mkdir()
        for name in ("vmlinuz", "initrd.img"):
            shutil.copyfile(root.path / name, made / name)
        output_of(["mke2fs", "-t", "ext4", "-d", root.path, made / "disk", "16G"])
        made.rename(folder)
    return folder
