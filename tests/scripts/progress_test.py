"""Tests tools/lib/progress.sh, which shows the progress of the quickstart's build."""
import os
import pathlib
import pty
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).parents[2]
BUILD_OUTPUT = b"-- Configuring done\n[0/2] Re-checking globbed directories...\n[1/2] Building a.o\n[2/2] Linking a\n"
SCRIPT = "set -euo pipefail; . tools/lib/progress.sh; show_build_progress {}"


def show(interval, stdout=subprocess.PIPE):
    with tempfile.TemporaryFile() as output:  # Unlike a pipe, a file never makes its reader wait.
        os.pwrite(output.fileno(), BUILD_OUTPUT, 0)
        return subprocess.run(["bash", "-c", SCRIPT.format(interval)], cwd=ROOT, stdin=output, stdout=stdout,
                              check=True).stdout


class Progress(unittest.TestCase):
    def test_a_pipe_gets_one_plain_line_in_each_interval(self):
        self.assertRegex(show(0), rb"^   1 of 2 steps after \d+ s\n   2 of 2 steps after \d+ s\n$")
        self.assertEqual(show(3600), b"")

    def test_the_clock_goes_on_during_a_long_step(self):
        with subprocess.Popen(["timeout", "60", "bash", "-c", SCRIPT.format(0)], cwd=ROOT, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, bufsize=0) as shown:
            shown.stdin.write(b"[1/2] Building a.o\n")
            for _ in range(2):
                self.assertRegex(shown.stdout.readline(), rb"^   1 of 2 steps after \d+ s\n$")

    def test_a_terminal_gets_one_line_that_is_overwritten_and_finally_erased(self):
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        show(3600, terminal)
        os.write(terminal, b"$")
        shown = b""
        while not shown.endswith(b"$"):
            shown += os.read(screen, 1000)
        self.assertRegex(shown, rb"^(\r   \d of 2 steps after \d+ s\x1b\[K){2}\r\x1b\[K\$$")


if __name__ == "__main__":
    unittest.main()
