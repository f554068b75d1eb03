"""Ordered buckets through kvctl, on one node and after the faults and changes of a cluster."""
import base64
import hashlib
import json
import re
import shutil
import signal
import unittest

from following import done, fill
from processes import (HINTS_OFF, ROUNDS_OFF, WRONG_USE, Cluster, Node, change, wait_converged, wait_hints_drained,
                       wait_joined)


def scan(node, bucket, *flags):
    return done(node, "--bucket", bucket, "scan", *flags).splitlines()


class OneNode(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node())
        done(cls.node, "bucket", "create", "mail", "--separator", "/")
        done(cls.node, "bucket", "create", "plain")

    def assert_refused(self, command, *words):
        answer = self.node.kvctl(*command.split(" "))
        self.assertEqual((answer.returncode, answer.stdout), (WRONG_USE, b""), (command, answer.stderr))
        for word in words:
            self.assertIn(word, answer.stderr.decode(), command)

    def test_the_latest_key_and_a_range_of_dates(self):
        done(self.node, "--bucket", "mail", "put", "ada/2027-01-03", "hello")
        done(self.node, "--bucket", "mail", "put", "ada/2027-02-11", "again")
        self.assertEqual(scan(self.node, "mail", "--prefix", "ada/", "--reverse", "--limit", "1"), ["ada/2027-02-11"])
        self.assertEqual(scan(self.node, "mail", "--prefix", "ada/", "--from", "ada/2027-01", "--until", "ada/2027-02"),
                         ["ada/2027-01-03"])

    def test_from_is_included_and_until_is_excluded_in_both_directions(self):
        keys = ["b/", "b/1", "b/10", "b/2", "b/2/x", "b/3"]
        fill(self.node, "mail", [*keys, "b", "bb/1", "a/9", "c/0"])
        for prefix in ("b/", "b/2"):
            for low in ("", "b/", "b/10", "b/11", "b/z"):
                for high in ("", "b/", "b/2/x", "b0"):
                    expected = [key for key in keys if key.startswith(prefix) and low <= key < (high or "~")]
                    flags = ("--prefix", prefix, "--from", low, "--until", high)
                    self.assertEqual(scan(self.node, "mail", *flags), expected, flags)
                    self.assertEqual(scan(self.node, "mail", *flags, "--reverse"), expected[::-1], flags)

    def test_a_cursor_continues_a_range(self):
        keys = [f"pages/{i}" for i in range(7)]
        fill(self.node, "mail", keys)
        for direction, expected in (((), keys[1:6]), (("--reverse",), keys[5:0:-1])):
            flags = ("--prefix", "pages/", "--from", keys[1], "--until", keys[6], *direction)
            first = self.node.kvctl("--bucket", "mail", "scan", *flags, "--limit", "2")
            cursor = re.search(r"--after (\S+)", first.stderr.decode())[1]
            rest = scan(self.node, "mail", *flags, "--after", cursor)
            self.assertEqual(first.stdout.decode().split() + rest, expected)

    def test_options_that_do_not_fit_say_what_would(self):
        for option in ("--from a/1", "--until a/1", "--reverse", "--follow"):
            self.assert_refused(f"scan --prefix a/ {option}", "--separator")
            self.assert_refused(f"--bucket plain scan --prefix a/ {option}", "--separator")
            self.assert_refused(f"--bucket mail scan --prefix a {option}", "prefix", "'/'")
        self.assert_refused("--bucket mail scan --prefix a/ --follow --reverse", "--from")
        self.assert_refused("--bucket mail scan --prefix a/ --follow --after AAAA", "--from")
        self.assert_refused(f"--bucket mail put a/{'k' * 1023} v", "TOO_LARGE", "1024")

    def test_a_separator_is_any_one_byte(self):
        for wrong in ("", "::", "é"):
            self.assert_refused(f"bucket create wrong --separator {wrong}", "exactly one")
        for typed, byte, shown in ((r"\x00", b"\0", r"\x00"), (" ", b" ", r"\x20"), ("-", b"-", "-"),
                                   (r"\xff", b"\xff", r"\xff"), ("\\", b"\\", r"\x5c")):
            name = f"byte-{byte.hex()}"
            done(self.node, "bucket", "create", name, "--separator", typed)
            listed = next(bucket for bucket in self.node.json("bucket", "list") if bucket["name"] == name)
            self.assertEqual(base64.b64decode(listed["separator_b64"]), byte)
            self.assertRegex(done(self.node, "bucket", "list"), rf"\n{name} .* {re.escape(shown)}\n")
        self.assertRegex(done(self.node, "bucket", "list"), r"SEPARATOR\n(.*\n)*mail .* /\nplain .* none\n")

    def test_every_verb_shows_the_token_of_the_group(self):
        token = hashlib.sha1(b"mail\0token").hexdigest()[:16]
        done(self.node, "--bucket", "mail", "put", "token/1", "v")
        for key in ("token/1", "token/absent", "token"):
            for verb in (("get", key), ("explain", key), ("watch", key, "--once")):
                self.assertEqual(self.node.json("--bucket", "mail", *verb)["token"], token, verb)
            self.assertIn(f"token {token},", done(self.node, "--bucket", "mail", "explain", key))


class AfterFaults(unittest.TestCase):
    GROUPS = [f"g{number}/" for number in range(12)]

    def start(self, *flags):
        self.cluster = self.enterContext(Cluster(3, flags=("--partitions", "16", *flags)))
        self.n1 = self.cluster["n1"]
        wait_joined(self.n1)
        done(self.n1, "bucket", "create", "mail", "--separator", "/")
        self.keys = set()
        self.add(range(0, 100, 2))

    def add(self, numbers):
        keys = [f"{group}{number:03}" for group in self.GROUPS for number in numbers]
        fill(self.n1, "mail", keys)
        self.keys.update(keys)

    def delete(self, prefix):
        done(self.n1, "--bucket", "mail", "del", "--prefix", prefix, "--yes")
        self.keys = {key for key in self.keys if not key.startswith(prefix)}

    def kill(self, name):
        self.cluster[name].end(signal.SIGKILL)
        self.cluster.wait_for({other: "up" if node in self.cluster.live() else "down"
                               for other, node in self.cluster.nodes.items()})

    def check_ranges(self, node):
        for group in self.GROUPS:
            expected = sorted(key for key in self.keys if key.startswith(group))
            self.assertEqual(scan(node, "mail", "--prefix", group), expected)
            until = group + "050"
            self.assertEqual(scan(node, "mail", "--prefix", group, "--reverse", "--until", until, "--limit", "20"),
                             [key for key in expected if key < until][::-1][:20])

    def check_ranges_of_n3_alone(self):
        done(self.n1, "bucket", "set", "mail", "--r", "1")
        self.kill("n1")
        self.kill("n2")
        self.check_ranges(self.cluster["n3"])

    def test_hints_bring_a_node_that_was_down_its_ranges(self):
        self.start(*ROUNDS_OFF)
        self.kill("n3")
        self.add(range(1, 100, 2))
        self.delete("g1/04")
        self.check_ranges(self.n1)
        self.cluster["n3"].start()
        self.check_ranges(self.cluster["n3"])
        self.cluster.wait_all_up()
        wait_hints_drained(self.n1)
        self.check_ranges_of_n3_alone()

    def test_anti_entropy_brings_a_wiped_node_its_ranges(self):
        self.start(*HINTS_OFF, "--anti-entropy-interval", "2s")
        self.delete("g1/04")
        self.kill("n3")
        shutil.rmtree(self.cluster["n3"].data)
        self.cluster["n3"].start()
        self.cluster.wait_all_up()
        self.check_ranges(self.cluster["n3"])
        wait_converged(self.n1)
        self.check_ranges_of_n3_alone()

    def test_ranges_and_cursors_survive_a_join(self):
        self.start()
        first = done(self.n1, "--json", "--bucket", "mail", "scan", "--prefix", "g1/", "--reverse", "--limit", "3")
        n4 = self.cluster.launch_waiting(4)
        change(self.n1, "join n4")
        self.add(range(1, 20, 2))
        self.check_ranges(self.n1)
        wait_joined(self.n1)
        n4.wait_ready()
        self.assertGreater(n4.json("stats")["store.keys"], 0)
        self.kill("n1")
        self.check_ranges(n4)
        cursor = json.loads(first.splitlines()[-1])["after"]
        self.assertEqual(scan(n4, "mail", "--prefix", "g1/", "--reverse", "--after", cursor)[:2], ["g1/092", "g1/090"])


if __name__ == "__main__":
    unittest.main()
