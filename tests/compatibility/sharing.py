"""Python processes of any version that open one store with shared=True."""
import ast
import contextlib
import pathlib
import subprocess
import sys
from collections.abc import Iterator, Sequence
from typing import Any

from old_release import NEW, library_of, old_python_environment
from processes import DONE, ROOT, WAIT_S, clean_environment

# It answers each line with the value of that expression, and ends with its input.
SCRIPT = """
import sys, ringkv

with ringkv.open("data", shared=True, partitions=16) as db:
    print("open", flush=True)
    for line in sys.stdin:
        print(repr(eval(line)), flush=True)
"""


class Sharer:
    """A process that has the store open as `db`."""

    def __init__(self, process: "subprocess.Popen[str]", data: pathlib.Path) -> None:
        assert process.stdin and process.stdout
        self.process, self.data = process, data
        self.input, self.output = process.stdin, process.stdout
        assert self.output.readline() == "open\n", "the process could not open the store"

    def ask(self, expression: str) -> Any:
        """The value of the expression must be one that Python can write as a literal."""
        print(expression, file=self.input, flush=True)
        answer = self.output.readline()
        assert answer, f"the process ended at {expression}"
        return ast.literal_eval(answer)

    def is_holder(self) -> bool:
        return (self.data / "LOCK").read_text().strip() == str(self.process.pid)

    def close(self) -> None:
        self.input.close()
        assert self.process.wait(WAIT_S) == DONE

    def kill(self) -> None:
        self.process.kill()
        self.process.wait(WAIT_S)


@contextlib.contextmanager
def sharer(version: str, folder: pathlib.Path, wrapper: Sequence[str] = ()) -> Iterator[Sharer]:
    """Opens folder/data with the module and the library of this version. `wrapper` is a command that runs Python."""
    with contextlib.ExitStack() as stack:
        if version == NEW:
            environment = {**clean_environment(), "PYTHONPATH": str(ROOT / "python"),
                           "RINGKV_LIBRARY": str(library_of(NEW))}
        else:
            environment = stack.enter_context(old_python_environment(version))
        process = stack.enter_context(subprocess.Popen(
            [*wrapper, sys.executable, "-c", SCRIPT], cwd=folder, env=environment, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        stack.callback(process.kill)
        yield Sharer(process, folder / "data")
