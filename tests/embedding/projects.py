"""Builds and runs other projects against ringkv, in a folder outside the checkout."""
import pathlib
import subprocess
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent


def output_of(*command, **settings):
    """Runs a command and returns its standard output. If it fails, the test fails with all that it printed."""
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, **settings)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(done.args)} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def configure(source, build, *options):
    return output_of("cmake", "-S", source, "-B", build, "-G", "Ninja", *options)


class InScratchFolder(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
