"""Builds programs as a user would: in a project outside the checkout that depends on one client."""
import atexit
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path += [str(HERE.parent / folder) for folder in ("cluster", "manual")]
from processes import BIN, WAIT_S, clean_environment  # noqa: E402

SUFFIXES = {"typescript": ".mjs", "go": ".go", "aio": ".py"}
CLIENTS = (os.environ.get("RINGKV_CLIENTS") or ",".join(SUFFIXES)).split(",")
assert set(CLIENTS) <= set(SUFFIXES), f"RINGKV_CLIENTS may name only {', '.join(SUFFIXES)}"
ENVIRONMENT = {**clean_environment(), "no_proxy": "*", "GOPROXY": "off", "GOFLAGS": "-buildvcs=false",
               "CGO_ENABLED": "0", "PYTHONPATH": str(ROOT / "python"), "PYTHONDONTWRITEBYTECODE": "1",
               "RINGKV_LIBRARY": os.environ.get("RINGKV_LIBRARY", str(BIN.resolve().parent / "lib/libringkv.so.0"))}


def output_of(*command, cwd=None, **variables):
    answer = subprocess.run(command, cwd=cwd, env={**ENVIRONMENT, **variables}, stdin=subprocess.DEVNULL,
                            capture_output=True, text=True, timeout=5 * WAIT_S)
    assert answer.returncode == 0, f"{command} ended with {answer.returncode}:\n{answer.stdout}{answer.stderr}"
    return answer.stdout


@functools.cache
def project_of(client):
    """Returns a folder that lasts as long as this process. No registry is asked, so a dependency would be missing."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"ringkv-{client}-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    if client == "typescript":
        output_of(ROOT / "packaging/build-npm", folder)
        (folder / "package.json").write_text('{"private": true, "type": "module"}')
        output_of("npm", "install", "--offline", "--no-audit", "--no-fund", "--no-update-notifier",
                  "--cache", folder / "cache", *folder.glob("*.tgz"), cwd=folder)
    elif client == "go":
        module = re.search(r"^module (\S+)", (ROOT / "clients/go/go.mod").read_text(), re.MULTILINE)[1]
        output_of("go", "mod", "init", "shop", cwd=folder)
        output_of("go", "mod", "edit", f"-require={module}@v0.0.0", f"-replace={module}={ROOT}/clients/go", cwd=folder)
    return folder


@functools.cache
def program_of(client, name, source):
    """Returns the command that runs this source text."""
    file = project_of(client) / (name + SUFFIXES[client])
    file.write_text(source)
    if client == "go":
        output_of("go", "build", "-o", name, file.name, cwd=file.parent)
        return [file.with_suffix("")]
    return ["node" if client == "typescript" else sys.executable, file]


def program_in(client, folder, name):
    return program_of(client, name, (HERE / folder / (name + SUFFIXES[client])).read_text())
