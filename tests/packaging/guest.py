"""A Debian system in qemu, under software emulation. It has no network device, and shares no folder with the host."""
import contextlib
import json
import os
import pathlib
import socket
import subprocess
import tempfile
from collections.abc import Iterator

TIMEOUT_S = 300  # for one script, by the guest's clock
HOST_TIMEOUT_S = 3600


class Guest:
    """Talks to guest_agent.py through a virtual serial port."""

    def __init__(self, port: socket.socket, console: pathlib.Path) -> None:
        port.settimeout(HOST_TIMEOUT_S)
        self._port, self._answers, self._console = port, port.makefile(), console
        self._read_line()

    def run(self, script: str, given: bytes = b"") -> str:
        """Runs a bash script as root in /root, and returns its output. Each of its commands must succeed."""
        self._send(script, given)
        code, output, errors = json.loads(self._read_line())
        if code != 0:
            raise AssertionError(f"this script exited with {code}:\n{script}\n{output[-4000:]}{errors[-4000:]}")
        return output

    def wait_until(self, command: str) -> str:
        """Repeats the command until it succeeds, and returns its last output."""
        return self.run(f'until output=$({command}); do sleep 2; done; printf %s "$output"')

    def copy(self, file: pathlib.Path, folder: str) -> None:
        self.run(f"install -D /dev/stdin {folder}/{file.name}", file.read_bytes())

    def reboot(self) -> None:
        self._send("systemctl reboot", b"")
        while self._read_line() != "\n":  # The agent may or may not answer before it is stopped.
            pass

    def _send(self, script: str, given: bytes) -> None:
        request = {"script": script, "input_bytes": len(given), "timeout_s": TIMEOUT_S}
        self._port.sendall(json.dumps(request).encode() + b"\n" + given)

    def _read_line(self) -> str:
        with contextlib.suppress(OSError):
            if line := self._answers.readline():
                return line
        raise AssertionError(f"the guest does not answer:\n{self._console.read_text(errors='replace')[-4000:]}")


@contextlib.contextmanager
def booted(files: pathlib.Path) -> Iterator[Guest]:
    """Boots the files of guest_disk.py. What the guest writes to its disk is discarded at the end."""
    ours, theirs = socket.socketpair()
    with ours, tempfile.NamedTemporaryFile() as console:
        with theirs:
            # With -icount, the guest's clock counts instructions, so a busy host makes no request time out.
            qemu = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", "qemu-system-x86_64", "-accel", "tcg", "-icount", "shift=1",
                 "-m", "4G", "-nodefaults", "-nic", "none", "-display", "none", "-serial", "stdio",
                 "-drive", "file=disk,format=raw,if=virtio,snapshot=on", "-kernel", "vmlinuz", "-initrd", "initrd.img",
                 "-append", "root=/dev/vda rw console=ttyS0 quiet cryptomgr.notests mitigations=off "
                            "systemd.hostname=guest systemd.wants=agent.service",
                 "-device", "virtio-rng", "-device", "virtio-serial",
                 "-chardev", f"socket,id=agent,fd={theirs.fileno()}",
                 "-device", "virtserialport,chardev=agent,name=agent"],
                cwd=files, env=os.environ | {"TMPDIR": str(files)}, pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL, stdout=console, stderr=console)
        try:
            yield Guest(ours, pathlib.Path(console.name))
        finally:
            qemu.kill()
            qemu.wait()
