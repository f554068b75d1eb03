"""A test case with one node, which loads each file into an empty bucket."""
import base64
import itertools
import json
import unittest

from processes import DONE, WAIT_S, WRONG_USE, Node


def b64(data):
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def json_lines(*objects):
    return "".join(json.dumps(one) + "\n" for one in objects)


class FileCase(unittest.TestCase):
    node_flags: tuple[str, ...] = ()

    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node(*cls.node_flags))
        cls.bucket_numbers = itertools.count()

    def new_bucket(self, *settings):
        self.bucket = f"b{next(self.bucket_numbers)}"
        self.assertEqual(self.node.kvctl("bucket", "create", self.bucket, *settings).returncode, DONE)

    def kvctl(self, *words, code=DONE, stdin=b"", timeout=WAIT_S):
        """Returns standard output, and keeps standard error in `said`."""
        answer = self.node.kvctl("--bucket", self.bucket, *words, stdin=stdin, timeout=timeout)
        self.said = answer.stderr.decode()
        self.assertEqual(answer.returncode, code, self.said)
        return answer.stdout

    def write(self, name, content):
        path = self.node.directory / name
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        return path

    def dumped(self):
        answer = self.node.kvctl("--bucket", self.bucket, "dump", "--plain")
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return [json.loads(line) for line in answer.stdout.splitlines()]

    def stored(self):
        return {line["key"]: line["value"] if "value" in line else base64.b64decode(line["value_b64"])
                for line in self.dumped()}

    def load(self, name, content, *flags, code=DONE):
        """Returns the keys and values that the file has stored."""
        self.new_bucket()
        self.kvctl("load", self.write(name, content), *flags, code=code)
        return self.stored()

    def assert_said(self, *parts):
        for part in parts:
            self.assertIn(part, self.said)

    def assert_unreadable(self, name, content, cause, *flags):
        self.assertEqual(self.load(name, content, *flags, code=WRONG_USE), {})
        self.assertEqual(len(self.said.splitlines()), 1, self.said)
        self.assert_said(name, cause)
