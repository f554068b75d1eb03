"""Runs other programs."""
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class ReleaseError(Exception):
    """A failure whose message says all that the user needs."""


def output_of(*command: str | Path, folder: Path = ROOT) -> str:
    try:
        done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    except FileNotFoundError:
        raise ReleaseError(f"{command[0]} is missing; run tools/install-packages release") from None
    if done.returncode != 0:
        raise ReleaseError(f"{command[0]} exited with {done.returncode}: {done.stderr.strip()}")
    return done.stdout
