"""What the tests of `kvctl backup` share. It has a reader of backups that uses none of ringkv's code."""
import base64
import gzip
import hashlib
import json
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import unittest

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("cluster", "redis")]
import processes  # noqa: E402
from processes import BIN, DONE, WAIT_S, clean_environment  # noqa: E402


def b64(data):
    return base64.b64encode(data if isinstance(data, bytes) else data.encode()).decode()


def manifest_of(folder):
    return json.loads((folder / "manifest.json").read_text())


def zstd(*words, data=b""):
    return subprocess.run(["zstd", "--stdout", *words], input=data, capture_output=True, check=True).stdout


def lines_in(*files):
    """The files must all have the same compression."""
    if files and files[0].suffix == ".zst":
        text = zstd("--decompress", *files)
    else:
        text = b"".join(gzip.decompress(file.read_bytes()) for file in files)
    return [json.loads(line) for line in text.splitlines()]


def own_lines(folder):
    return lines_in(*folder.glob("*.jsonl.*"))


def position_of(line, separator=None):
    bucket, key = line["bucket"].encode(), base64.b64decode(line["key_b64"])
    group = key.partition(separator)[0] if separator else key
    return hashlib.sha1(bucket + b"\0" + group if bucket else group).digest()[:8], bucket, key


def state_of(folder):
    """(bucket, key) -> the other fields of its line, for all that the backup's chain adds up to."""
    parent = manifest_of(folder).get("parent")
    state = state_of(folder.parent / parent) if parent else {}
    for line in own_lines(folder):
        name = line.pop("bucket"), base64.b64decode(line.pop("key_b64"))
        if line.get("gone"):
            del state[name]
        else:
            del line["hash"]
            state[name] = line
    return state


def as_state(pairs, bucket=""):
    return {(bucket, key.encode()): {"value_b64": b64(value)} for key, value in pairs.items()}


def numbered(count, value="value"):
    return {f"key:{i}": f"{value} {i}" for i in range(count)}


def command(node, *words):
    """Without a node, kvctl gets an address that no test listens on."""
    login = ("--credentials", node.credentials) if node and node.credentials else ()
    return [BIN / "kvctl", "--node", node.address if node else f"127.0.0.1:{processes.free_ports(1)[0]}",
            *(() if "--timeout" in words else ("--timeout", "30s")), *login, *words]


def ctl(node, *words, code=DONE, stdin=b"", **popen):
    answer = subprocess.run(command(node, *words), input=stdin, capture_output=True, timeout=5 * WAIT_S,
                            env=clean_environment(), **popen)
    assert answer.returncode == code, (words, answer.returncode, answer.stderr)
    return answer


def fill(node, pairs, bucket=""):
    lines = "".join(json.dumps({"key_b64": b64(key), "value_b64": b64(value)}) + "\n" for key, value in pairs.items())
    ctl(node, "--bucket", bucket, "load", "-", stdin=lines.encode())


def delete(node, keys, bucket=""):
    ctl(node, "--bucket", bucket, "del", "--stdin", stdin="".join(key + "\n" for key in keys).encode())


def create(node, directory, *flags):
    return json.loads(ctl(node, "--json", "backup", "create", directory, *flags).stdout)


class BackupCase(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        self.backups = self.scratch / "backups"

    def start(self, node, *words, stderr=subprocess.PIPE):
        process = self.enterContext(subprocess.Popen(command(node, *words), stdout=subprocess.PIPE, stderr=stderr,
                                                     env=clean_environment()))
        self.addCleanup(process.kill)
        return process

    def offline(self, verb, *words, code=DONE):
        return json.loads(ctl(None, "--json", "backup", verb, self.backups, *words, code=code).stdout)

    def ids(self, code=DONE):
        return [backup["id"] for backup in self.offline("list", code=code)["backups"]]

    def check(self, report, state):
        """The backup holds exactly this state, and ringkv finds it intact."""
        self.assertEqual(state_of(self.backups / report["id"]), state)
        self.assertEqual(report["keys"], len(state))
        self.assertTrue(self.offline("verify", report["id"])["intact"])


class FixtureChecks:
    """The tests of a BackupCase whose ARCHIVE has a full backup and an increment.

    COUNTS has the keys, the written keys and the gone keys of each. STATE and CONTENT_DIGEST describe the increment.
    """

    def setUp(self):
        super().setUp()
        with tarfile.open(pathlib.Path(__file__).with_name(self.ARCHIVE)) as archive:
            archive.extractall(self.scratch)

    def test_is_listed_and_verified(self):
        full, increment = self.offline("list")["backups"]
        self.assertEqual((full["parent"], increment["parent"]), (None, full["id"]))
        self.assertEqual([(one["keys"], one["keys_written"], one["keys_gone"]) for one in (full, increment)],
                         self.COUNTS)
        self.assertEqual(increment["content_digest"], self.CONTENT_DIGEST)
        self.check(increment, self.STATE)

    def test_is_restored(self):
        with processes.Node() as node:
            ctl(node, "restore", self.backups)
            again = create(node, self.scratch / "again")
        self.assertEqual(state_of(self.scratch / "again" / again["id"]), self.STATE)
        self.assertEqual(again["content_digest"], self.CONTENT_DIGEST)
