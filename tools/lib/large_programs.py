"""Builds, runs and meters the programs for the demos `large`, `sessions` and `breadth`."""
import argparse
import fcntl
import os
import resource
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ("kvnode", "kvctl", "kvbench")
# One of these statistics is above 0 while a node has work in the background.
BACKGROUND_WORK = ("engine.compactions_running", "engine.compaction_pending", "engine.flushes_running",
                   "indexes.checking", "bucket_drop.partitions_left", "former.partitions")


class DemoError(Exception):
    """A command or a request has failed, or has timed out."""


@dataclass(frozen=True)
class Finding:
    holds: bool
    text: str


def counted(found: float | None, wanted: int, what: str) -> Finding:
    text = f"no count of {what}" if found is None else f"{found:,.0f} {what}"
    return Finding(found == wanted, text if found == wanted else f"{text} instead of {wanted:,}")


@dataclass(frozen=True)
class Cost:
    cpu_seconds: float
    bytes_read: int
    seconds: float

    def __sub__(self, earlier: "Cost") -> "Cost":
        return Cost(self.cpu_seconds - earlier.cpu_seconds, self.bytes_read - earlier.bytes_read,
                    self.seconds - earlier.seconds)


def spent_by(pid: int) -> Cost:
    io = dict(line.split(": ") for line in Path(f"/proc/{pid}/io").read_text().splitlines())
    # Linux's clock_getcpuclockid() returns this number. /proc/PID/stat would count only in steps of 10 ms.
    cpu_clock = ~pid << 3 | 2
    return Cost(time.clock_gettime(cpu_clock), int(io["rchar"]), time.monotonic())


def spent_by_commands() -> Cost:
    """Returns the CPU time of the programs that have ended. It counts no bytes."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return Cost(usage.ru_utime + usage.ru_stime, 0, time.monotonic())


@dataclass(frozen=True)
class Programs:
    folder: Path
    timeout_seconds: int

    def kvctl_command(self, node: str, *words: object) -> list[str]:
        return [str(self.folder / "kvctl"), "--node", node, *map(str, words)]

    def cluster(self, folder: Path, verb: str, *words: object) -> None:
        self.run([ROOT / "tools/cluster", verb, "--dir", folder, *words], is_limited=False)

    def run(self, command: Sequence[object], *, standard_input: str = "", is_limited: bool = True) -> str:
        # kvctl's own limit comes first, because its message says more.
        seconds = self.timeout_seconds + 5 if is_limited else None
        name = Path(str(command[0])).name
        try:
            result = subprocess.run(list(map(str, command)), input=standard_input, capture_output=True, text=True,
                                    env={**os.environ, "RINGKV_BIN": str(self.folder)}, timeout=seconds, check=False)
        except subprocess.TimeoutExpired:
            raise DemoError(f"{name} timed out after {seconds} s") from None
        if result.returncode != 0:
            last_lines = " ".join((result.stderr or result.stdout).strip().splitlines()[-5:])
            raise DemoError(f"{name} exited with {result.returncode}: {last_lines}")
        return result.stdout

    def wait_until(self, description: str, holds: Callable[[], bool], pause_seconds: float = 0.1) -> None:
        deadline = time.monotonic() + self.timeout_seconds
        while not holds():
            if time.monotonic() > deadline:
                raise DemoError(f"timed out after {self.timeout_seconds} s of waiting until {description}")
            time.sleep(pause_seconds)


def prepare_programs(timeout_seconds: int, *more_targets: str) -> Programs:
    if given := os.environ.get("RINGKV_BIN"):
        if missing := [name for name in PROGRAMS if not os.access(Path(given, name), os.X_OK)]:
            raise DemoError(f"RINGKV_BIN names {given}, which lacks {', '.join(missing)}")
        return Programs(Path(given).resolve(), timeout_seconds)
    subprocess.run([ROOT / "tools/build", "--preset", "dist", *PROGRAMS, *more_targets], stdout=sys.stderr,
                   check=True)
    return Programs(ROOT / "build/dist-tree/bin", timeout_seconds)


def addresses_of(node_folder: Path) -> dict[str, str]:
    """Returns the ports that a node has named when it was ready, such as "client" and "http"."""
    return dict(word.split("=", 1) for word in (node_folder / "out").read_text().split() if "=" in word)


def number_in(lowest: int, highest: int) -> Callable[[str], int]:
    def parse(text: str) -> int:
        if not text.isdecimal() or not lowest <= int(text) <= highest:
            raise argparse.ArgumentTypeError(f"'{text}' is not a whole number from {lowest} to {highest}")
        return int(text)
    return parse


def add_place_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--dir", type=Path,
                        help="keep the stores in this folder, and reuse those that it has, also with other programs. "
                        "Those keep their ports. A relative path begins at the checkout (default: a temporary folder)")
    add_port_argument(parser)


def add_port_argument(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--base-port", type=number_in(1024, 32_400), metavar="PORT",
                        default=os.environ.get("RINGKV_DEMO_PORT") or "27600",
                        help="the first of 300 loopback ports (default: $RINGKV_DEMO_PORT, or 27600)")


def reserve_folder(kept: Path | None, cleanup: ExitStack) -> Path:
    """Locks a kept folder, because two runs would stop each other's nodes."""
    if kept is None:
        return Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    try:
        kept.mkdir(parents=True, exist_ok=True)
        fcntl.flock(cleanup.enter_context((kept / "lock").open("a")), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise DemoError(f"another run is using {kept}; wait for it, or choose another --dir") from None
    except OSError as error:
        raise DemoError(f"--dir {kept} can't hold the stores: {error.strerror}") from None
    return kept.resolve()


def say(text: str) -> None:
    print(f"tools/demo: {text}", file=sys.stderr, flush=True)


def markdown_table(head: list[str], *rows: list[str]) -> str:
    """Returns Markdown that is aligned for a terminal too. The first column has names, and the others figures."""
    widths = [max(map(len, column)) for column in zip(head, *rows)]
    rule = ["-" * widths[0], *("-" * (width - 1) + ":" for width in widths[1:])]
    return "\n".join("| " + " | ".join([name.ljust(widths[0]), *map(str.rjust, figures, widths[1:])]) + " |"
                     for name, *figures in (head, rule, *rows))


def run_demo(main: Callable[[], int]) -> NoReturn:
    # The nodes are detached, so these signals must unwind the stack to stop them. nohup's choice stays.
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, lambda received, _: sys.exit(128 + received))
    try:
        sys.exit(main())
    except (DemoError, subprocess.CalledProcessError) as failure:
        say(str(failure))
        sys.exit(2)
    except KeyboardInterrupt:
        sys.exit(130)
