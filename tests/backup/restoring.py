"""What the tests of restores share: sample data, and ways to run and interrupt kvctl."""
import base64
import json
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("cluster", "redis")]
import processes  # noqa: E402
from backups import own_lines  # noqa: E402
from connections import Connection, plain  # noqa: E402
from processes import BIN, DONE, WAIT_S, clean_environment  # noqa: E402

BINARY_KEY = b"\x00\xff\n\"binary"


def b64(data):
    return base64.b64encode(data if isinstance(data, bytes) else data.encode()).decode()


def now_ms():
    return time.time_ns() // 1_000_000


def numbered(count, prefix="key", value="value"):
    return {f"{prefix}:{i}": f"{value} {i}" for i in range(count)}


def redis(node, *commands):
    with Connection(node.resp_port) as connection:
        return [plain(reply) for reply in connection.exchange(commands)]


def lines_of(backup):
    """The lines of a full backup by bucket and key, without the hashes, which differ between clusters."""
    lines = {}
    for line in own_lines(backup):
        del line["hash"]
        lines[line["bucket"], base64.b64decode(line["key_b64"])] = line
    return lines


def content_digest(backup):
    return json.loads((backup / "manifest.json").read_text())["content_digest"]


class RestoreCase(unittest.TestCase):
    """Each test has a backup directory and a state directory of its own."""

    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        self.backups = self.scratch / "backups"
        self.state = self.scratch / "state"
        self.variables = {}

    def start(self, node, *words):
        login = ("--credentials", node.credentials) if node.credentials else ()
        patience = () if "--timeout" in words else ("--timeout", "30s")
        process = subprocess.Popen([BIN / "kvctl", "--node", node.address, *patience, *login, *words],
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                   env={**clean_environment(), "XDG_STATE_HOME": str(self.state), **self.variables})
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def finish(self, process, code=DONE, stdin=None):
        out, err = process.communicate(stdin, timeout=10 * WAIT_S)
        self.assertEqual(process.returncode, code, (process.args, err[-2000:]))
        return subprocess.CompletedProcess(process.args, code, out, err.decode())

    def ctl(self, node, *words, code=DONE, stdin=None):
        return self.finish(self.start(node, *words), code, stdin)

    def fill(self, node, pairs, bucket=""):
        """A list as a value stands for siblings."""
        lines = [{"key_b64": b64(key), **({"siblings_b64": list(map(b64, value))} if isinstance(value, list)
                                          else {"value_b64": b64(value)})} for key, value in pairs.items()]
        self.ctl(node, "--bucket", bucket, "load", "-", stdin="\n".join(map(json.dumps, lines)).encode())

    def values(self, node, bucket=""):
        """The inverse of fill(), for text."""
        def text(encoded):
            return base64.b64decode(encoded).decode()

        lines = map(json.loads, self.ctl(node, "--bucket", bucket, "dump").stdout.splitlines())
        return {text(line["key_b64"]): list(map(text, line["siblings_b64"])) if "siblings_b64" in line
                else text(line["value_b64"]) for line in lines}

    def buckets(self, node):
        listed = json.loads(self.ctl(node, "--json", "bucket", "list").stdout)
        return {bucket["name"]: bucket for bucket in (listed["buckets"] if isinstance(listed, dict) else listed)}

    def back_up(self, node, *flags, into=None):
        """Returns the new backup's folder."""
        directory = into or self.backups
        return directory / json.loads(self.ctl(node, "--json", "backup", "create", directory, *flags).stdout)["id"]

    def restore(self, node, *words, code=DONE):
        """Returns the counts that are not zero."""
        report = json.loads(self.ctl(node, "--json", "restore", self.backups, *words, code=code).stdout)
        return {name: report[name] for name in ("written", "skipped", "expired", "deleted", "failed") if report[name]}

    def refusal(self, node, *words, code):
        return self.ctl(node, "restore", self.backups, *words, code=code).stderr

    def compare(self, node, *words, code=DONE):
        return self.ctl(node, "backup", "verify", self.backups, "--against-cluster", *words, code=code)

    def start_slow_restore(self, node, *words, rate="10KB", keys=20):
        """Returns once the node has that many keys. A scan without a limit could follow the restore to its end."""
        process = self.start(node, "--json", "restore", self.backups, "--rate", rate, *words)
        processes.wait_until(
            lambda: process.poll() is not None or processes.keys_seen(node, "--limit", str(keys)) >= keys,
            "the first keys")
        self.assertIsNone(process.poll())
        return process

    def progress_files(self):
        return list(self.state.glob("ringkv/*.json"))

    def edit_progress(self, **changes):
        [file] = self.progress_files()
        file.write_text(json.dumps({**json.loads(file.read_text()), **changes}))

    def fill_with_every_kind(self, node):
        """The node needs a Redis port. Returns the number of keys."""
        for words in (("carts", "--r", "1"), ("latest", "--conflict", "lww", "--ttl", "30d"), ("unused",)):
            self.ctl(node, "bucket", "create", *words)
        self.fill(node, {BINARY_KEY: bytes(range(256)), "empty-value": "", "large": "x" * 2_000_000})
        self.fill(node, {"ada": ["milk", "eggs", "bread"], "grace": "tea"}, "carts")
        self.fill(node, {"ada": "online"}, "latest")
        self.ctl(node, "put", "session", "open", "--ttl", "1d")
        self.assertEqual(redis(node, ("INCRBY", "visits", 40), ("HSET", "profile", "name", "Ada", b"\xff", b"\x00"),
                               ("SADD", "tags", "red", "green")), [40, 2, 2])
        self.assertEqual(redis(node, ("INCRBY", "visits", 2), ("EXPIRE", "tags", 86400)), [42, 1])
        return 10
