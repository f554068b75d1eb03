"""tools/nemesis passes on real nodes, and fails on nodes with a planted fault."""
import json
import os
import pathlib
import subprocess
import tempfile
import unittest
from xml.etree import ElementTree

from processes import BIN, ROOT

# What `kvctl --json get k` shows after one put. The checkers rely on a context covering the values beside it.
CONTEXT_OF_ONE_PUT = "AV0OOT2c1/sTlfg3/bRjBgABCOW3GvEAEfwh8iB/fxAhrgE7VGl2"


class Runs(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def nemesis(self, *words):
        return subprocess.run([ROOT / "tools/nemesis", *words], capture_output=True, text=True, timeout=600,
                              env={**os.environ, "RINGKV_BIN": str(BIN), "TMPDIR": str(self.folder)})

    def test_a_minute_of_faults_breaks_no_promise(self):
        run = self.nemesis("--minutes", "1", "--seed", "1", "--plot", self.folder / "timeline.svg")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertEqual(run.stdout.splitlines()[-1], "ok: seed 1 kept every promise")
        texts = {element.text for element in ElementTree.parse(self.folder / "timeline.svg").iter()}
        self.assertLessEqual({run.stderr.split()[2], "refused", "p99"}, texts)
        self.assertEqual(os.listdir(self.folder), ["timeline.svg"])

    def test_nodes_that_forget_what_a_delete_has_seen_are_caught(self):
        run = self.nemesis("--minutes", "0.1", "--faults", "kill", "--no-tls", "--plant", "forget-tombstone-context")
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"(?m)^I[123]: .*plain:")

    def test_a_wrong_use_is_named(self):
        for words, cause in ((("--faults", "kil"), "no fault 'kil'"), (("--minutes", "nan"), "'nan' is not a number"),
                             (("--plot", self.folder / "missing/a.svg"), "cannot write")):
            run = self.nemesis(*words)
            self.assertEqual(run.returncode, 2)
            self.assertIn(cause, run.stderr)


def write(kind, outcome="ok", **fields):
    return {"type": kind, "verb": "add", "primary": True, **fields}, {"outcome": outcome}


def get(kind, *values):
    context = CONTEXT_OF_ONE_PUT if values else ""
    return {"type": kind, "verb": "get"}, {"outcome": "ok", "values": values, "context": context, "unconfirmed": False}


def put(outcome):
    return write("plain", outcome, verb="put", value="v", context="", after=0)


class Checker(unittest.TestCase):
    def verdict(self, *calls):
        events = [event for number, (call, answer) in enumerate(calls)
                  for event in ({"event": "call", "key": "k", **call}, {"event": "answer", "id": number, **answer})]
        return subprocess.run([BIN / "check_history"], input="\n".join(map(json.dumps, events)), capture_output=True,
                              text=True, timeout=60)

    def test_each_promise_can_be_broken(self):
        delete = write("plain", verb="delete", context=CONTEXT_OF_ONE_PUT, after=2)
        for invariant, calls in (
                ("I1", [get("plain"), put("ok"), get("plain")]),
                ("I2", [get("plain"), put("ok"), get("plain", "v"), delete, get("plain", "v")]),
                ("I5", [get("plain"), put("refused"), get("plain", "v")]),
                ("I1", [write("counter"), write("counter"), get("counter", "4")]),
                ("I5", [write("counter"), get("counter", "2")]),
                ("I5", [write("set", "refused"), get("set", "0")])):
            run = self.verdict(*calls)
            self.assertEqual((run.returncode, run.stdout[:2]), (1, invariant), (calls, run))

    def test_a_write_of_unknown_outcome_may_be_there_or_not(self):
        for calls in ([get("plain"), put("unknown"), get("plain"), get("plain", "v")],
                      [write("counter"), write("counter", "unknown"), get("counter", "1"), get("counter", "5")]):
            run = self.verdict(*calls)
            self.assertEqual(run.returncode, 0, (calls, run))


if __name__ == "__main__":
    unittest.main()
