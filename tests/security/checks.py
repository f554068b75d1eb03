"""Assertions and small steps for the tests of who may be a member."""
import contextlib
import json
import pathlib
import re
import unittest

from processes import BIN, DONE, FORBIDDEN, kvctl, wait_until
from support import Connection

# Without this, a member that is down stays for ten minutes after `plan leave --force`.
REMOVED_SOON = ("--auto-remove-after", "1s")
# A sanitizer keeps freed memory.
UNDER_SANITIZER = bool(re.search(rb"__[at]san_init", (BIN / "kvnode").read_bytes()))


def succeed(answer):
    """Returns what kvctl has printed."""
    assert answer.returncode == DONE, (answer.args, answer.stderr)
    return answer.stdout.decode()


def local(node, *words):
    """Runs `kvctl --data` on the node's directory."""
    return kvctl("--data", node.data, *words)


def tls_status(node):
    return json.loads(succeed(local(node, "--json", "tls", "status")))


def wait_for_ca_keys(node):
    wait_until(lambda: all(member["has_ca_keys"] for member in tls_status(node)["members"]), "the CA's key to spread")


def resident_mib(node):
    return int(re.search(r"VmRSS:\s+(\d+) kB", pathlib.Path(f"/proc/{node.process.pid}/status").read_text())[1]) / 1024


def stop(node):
    assert node.end() == DONE, node.err()


def peer_refusal(node, identity, certificate, **greeting):
    """Returns why the node refuses this greeting over TLS, or None if it welcomes it."""
    with Connection(node.peer_address, tls=True, certificate=certificate) as connection:
        return connection.greet_as_peer(identity, node.identity(), **greeting)


class SecurityCase(unittest.TestCase):
    def assert_refused(self, answer, pattern, code=FORBIDDEN):
        self.assertEqual(answer.returncode, code, answer.stderr)
        self.assertRegex(answer.stderr.decode(), pattern)

    def assert_start_refused(self, node, pattern, *flags, code=FORBIDDEN):
        """Returns the node's last message."""
        exit_code, said = node.refused(*flags, seconds=30)
        self.assertEqual(exit_code, code, said)
        self.assertRegex(said.splitlines()[-1], pattern)
        return said.splitlines()[-1]

    @contextlib.contextmanager
    def assert_grows_less(self, node, mib):
        before = resident_mib(node)
        yield
        if not UNDER_SANITIZER:
            self.assertLess(resident_mib(node) - before, mib)

    def assert_logged(self, node, pattern):
        wait_until(lambda: re.search(pattern, node.err()), f"the log of {node.name} to match {pattern}", 10)

    def assert_audited(self, node, *words):
        def found():
            lines = (node.data / "audit.log").read_text().splitlines()
            return any(all(word in line for word in words) for line in lines)

        wait_until(found, f"a line with {words} in the audit log of {node.name}", 10)
