"""Runs commands and servers for the comparison."""
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from figures import ComparisonError

HOST = "127.0.0.1"
COMMAND_SECONDS_MAX = 600


def run(*command: object, standard_input: str = "") -> str:
    """Returns the command's standard output. Its standard error is shown only if it fails."""
    words = [str(word) for word in command]
    result = subprocess.run(words, input=standard_input, capture_output=True, text=True,
                            timeout=COMMAND_SECONDS_MAX, check=False)
    if result.returncode != 0:
        raise ComparisonError(f"`{' '.join(words)}` failed:\n{result.stderr}{result.stdout}")
    return result.stdout


def wait_until(description: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not holds():
        if time.monotonic() > deadline:
            raise ComparisonError(f"timed out after a minute of waiting until {description}")
        time.sleep(0.1)


def require_free(port: int) -> None:
    """Without this check, the load could overwrite keys in somebody else's server."""
    try:
        socket.create_server((HOST, port)).close()
    except OSError:
        raise ComparisonError(f"port {port} is in use; choose other ports with --base-port") from None


def start_server(cleanup: ExitStack, folder: Path, port: int, *command: object) -> subprocess.Popen[bytes]:
    """Starts a server in a new folder, and returns when it listens. `cleanup` kills it."""
    require_free(port)
    folder.mkdir()
    log = folder / "log"
    with log.open("wb") as file:
        server = subprocess.Popen([str(word) for word in command], cwd=folder, stdout=file, stderr=file)
    cleanup.callback(server.wait)
    cleanup.callback(server.kill)

    def listens() -> bool:
        if server.poll() is not None:
            raise ComparisonError(f"{command[0]} did not start:\n{log.read_text()[-2000:]}")
        with socket.socket() as probe:
            return probe.connect_ex((HOST, port)) == 0

    wait_until(f"{command[0]} listens on port {port}", listens)
    return server
