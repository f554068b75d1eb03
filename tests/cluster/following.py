"""Helpers for tests of ordered buckets, and of the verbs of kvctl that wait for changes."""
import base64
import json
import select
import signal
import subprocess

from processes import BIN, DONE, WAIT_S, clean_environment, wait_until


def done(node, *words, stdin=b""):
    """Runs kvctl, which must succeed, and returns its output."""
    answer = node.kvctl(*words, stdin=stdin)
    assert answer.returncode == DONE, (words, answer.stderr)
    return answer.stdout.decode()


def fill(node, bucket, keys):
    """Puts each key with itself as its value."""
    lines = "".join(json.dumps({"key": key, "value": key}) + "\n" for key in keys)
    done(node, "--bucket", bucket, "load", "-", stdin=lines.encode())


def values_in(state):
    return sorted(base64.b64decode(value).decode() for value in state["values"])


def waits_at(node):
    return node.json("stats")["watch.waiting"]


def wait_for_waits(count, *nodes):
    wait_until(lambda: sum(map(waits_at, nodes)) == count, f"{count} waiting requests")


def obey_ctrl_c():
    """A shell starts its background jobs with SIGINT ignored, and their children inherit that."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)


class Follower:
    """A kvctl that runs in the background. It is a context manager."""

    def __init__(self, node, *words):
        self.process = subprocess.Popen([BIN / "kvctl", "--node", node.address, *words], stdin=subprocess.DEVNULL,
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0,
                                        env=clean_environment(), preexec_fn=obey_ctrl_c)

    @staticmethod
    def read_line(stream):
        assert select.select([stream], [], [], WAIT_S)[0], "kvctl printed nothing"
        return stream.readline().decode().removesuffix("\n")

    def line(self):
        return self.read_line(self.process.stdout)

    def complaint(self):
        return self.read_line(self.process.stderr)

    def state(self):
        return json.loads(self.line())

    def wait(self):
        """Returns the exit code and the rest of standard error."""
        return self.process.wait(WAIT_S), self.process.stderr.read().decode()

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self.process.kill()
        self.process.__exit__(*error)
