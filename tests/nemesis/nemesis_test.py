"""tools/nemesis passes on real nodes, and fails on nodes with a planted fault."""
import itertools
import json
import os
import pathlib
import subprocess
import tempfile
import unittest
from xml.etree import ElementTree

from history import Call, Violation, calls_of
from indexes_checker import check_index_end, check_index_scrub, check_indexes
from locks_checker import check_locks
from order_checker import check_order
from processes import BIN, LONG, ONCE, ROOT
from ranges_checker import check_ranges
from service_checker import check_service
from sites_checker import as_seen_in, check_sites_agree
from transfers_checker import ACCOUNTS, check_backup, check_progress, check_transfers
from values_checker import check_values
from watches_checker import check_watches

# What `kvctl --json get k` shows after one put. The checkers rely on a context covering the values beside it.
CONTEXT_OF_ONE_PUT = "AV0OOT2c1/sTlfg3/bRjBgABCOW3GvEAEfwh8iB/fxAhrgE7VGl2"


class Runs(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def nemesis(self, *words, programs=BIN):
        return subprocess.run([ROOT / "tools/nemesis", *words], capture_output=True, text=True, timeout=600,
                              env={**os.environ, "RINGKV_BIN": str(programs), "TMPDIR": str(self.folder)})

    def test_a_missing_checker_is_named_before_the_run(self):
        run = self.nemesis("--minutes", "30", programs=self.folder)
        self.assertEqual(run.returncode, 3, run.stdout + run.stderr)
        self.assertIn("lacks the program check_history", run.stderr)

    @unittest.skipIf(ONCE, "for --all")
    def test_a_minute_of_faults_breaks_no_promise(self):
        run = self.nemesis("--minutes", "1", "--seed", "1", "--plot", self.folder / "timeline.svg")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertEqual(run.stdout.splitlines()[-1], "ok: seed 1 kept every promise")
        texts = {element.text for element in ElementTree.parse(self.folder / "timeline.svg").iter()}
        self.assertLessEqual({run.stderr.split()[2], "refused", "p99"}, texts)
        self.assertEqual(os.listdir(self.folder), ["timeline.svg"])
        self.assertRegex(run.stdout, r"checked: \d+ registers with .*\nchecked: \d+ acquisitions of locks")
        self.assertRegex(run.stdout, r"checked: \d+ transfers and \d+ atomic reads.*; [1-9]\d* of \d+ backups had")
        self.assertRegex(run.stdout, r"checked: 4 mirrors after \d+ puts and [1-9]\d* deletes")
        self.assertRegex(run.stdout, r"checked: \d+ index scans with keys, [1-9]\d* rows at the end.* scrub of [5-8] ")

    @unittest.skipUnless(LONG, "for --long")
    def test_two_sites_keep_their_promises_and_serve_while_they_are_cut_apart(self):
        run = self.nemesis("--minutes", "1.5", "--sites", "2", "--seed", "1")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"\d+ in s1 while cut off, \d+ in s2 while cut off")

    @unittest.skipUnless(LONG, "for --long")
    def test_a_sick_node_soon_does_no_more_harm_than_a_dead_one(self):
        run = self.nemesis("--sick", "all", "--seed", "1", "--slowdown", "2")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"checked: \d+ calls beside a sick node")

    @unittest.skipUnless(LONG, "for --long")
    def test_planned_events_fail_no_request_and_undo_no_write(self):
        run = self.nemesis("--planned", "all", "--minutes", "0.1", "--no-tls", "--seed", "1")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertIn("faults: 1 join, 1 leave, 6 restart\n", run.stdout)
        self.assertRegex(run.stdout, r"checked: the order of [1-9]\d* writes")

    def test_registers_in_an_lww_bucket_are_rejected(self):
        """It needs no fault, because some clients write twice after one get, and such a bucket takes both writes."""
        run = self.nemesis("--minutes", "0.08", "--faults", "none", "--no-tls", "--seed", "1", "--workloads",
                           "registers", "--conflict", "lww", "--slowdown", "0.2")
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"(?m)^double winner: .* have both ")

    @unittest.skipIf(ONCE, "for --all")
    def test_nodes_that_forget_what_a_delete_has_seen_are_caught(self):
        run = self.nemesis("--minutes", "0.1", "--faults", "kill", "--no-tls", "--plant", "forget-tombstone-context")
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"(?m)^I[123]: .*plain:")

    @unittest.skipIf(ONCE, "for --all")
    def test_nodes_whose_index_scans_skip_keys_are_caught(self):
        run = self.nemesis("--minutes", "0.15", "--faults", "none", "--no-tls", "--seed", "1", "--workloads", "indexes",
                           "--plant", "cursor-without-key", "--slowdown", "0.2")
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"(?m)^index (missing|end): ")

    def test_a_wrong_use_is_named(self):
        for words, cause in ((("--faults", "kil"), "no fault 'kil'"), (("--minutes", "nan"), "'nan' is not a number"),
                             (("--plot", self.folder / "missing/a.svg"), "cannot write"),
                             (("--workloads", "lock"), "no workload 'lock'"),
                             (("--faults", "kill,cut-sites"), "'cut-sites' needs --sites 2"),
                             (("--sick", "kill"), "no sickness 'kill'"),
                             (("--sick", "all", "--faults", "kill"), "not allowed with"),
                             (("--planned", "kill"), "no planned event 'kill'"),
                             (("--planned", "all", "--workloads", "locks"), "its own workload"),
                             (("--sites", "2", "--nodes", "5"), "at least 6 nodes"),
                             (("--conflict", "lww"), "locks need a consistent bucket")):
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


def register(verb, revision, *values, outcome="ok", false=False, **fields):
    return ({"type": "register", "verb": verb, **fields},
            {"outcome": outcome, "revision": revision, "values": values, "condition_failed": false})


class Checker(unittest.TestCase):
    def verdict(self, *calls):
        events = [event for number, (call, answer) in enumerate(calls)
                  for event in ({"event": "call", "id": number, "key": "k", **call},
                                {"event": "answer", "id": number, **answer})]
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

    def test_registers_are_linearizable_and_their_revisions_rise(self):
        a, b = register("put", 5, value="a"), register("put", 7, value="b")
        for calls in ([a, b, register("get", 5, "a")],
                      [a, register("get", 0)],
                      [b, register("delete", 0), a],
                      [a, b, register("put", 9, value="c", if_revision=5)],
                      [a, register("put", 5, value="b", if_revision=5, false=True)],
                      [register("put", 0, value="a", outcome="refused"), register("get", 5, "a")],
                      [register("add", 5, "1"), register("add", 7, "1")]):
            run = self.verdict(*calls)
            self.assertEqual((run.returncode, run.stdout[:7]), (1, "I15: k:"), (calls, run))
        for calls in ([a, register("put", 5, value="c", if_revision=0, false=True), b, register("get", 7, "b")],
                      [register("put", 0, value="a", outcome="unknown"), register("get", 0), register("get", 5, "a")],
                      [register("put", 5, value="a", ttl_ms=5), register("get", 0)],
                      [register("add", 5, "1"), register("add", 7, "2"), register("get", 7, "2")]):
            run = self.verdict(*calls)
            self.assertEqual(run.returncode, 0, (calls, run))


HEALED = "healed"


def events_of(kind, steps):
    """A step is HEALED, or a call with its answer. A list of steps begins all its calls before any is answered."""
    numbers = itertools.count()
    for step in steps:
        if step == HEALED:
            yield {"event": "healed"}
            continue
        together = [(next(numbers), *each) for each in (step if isinstance(step, list) else [step])]
        yield from ({"event": "call", "id": number, "type": kind, **call} for number, call, _ in together)
        yield from ({"event": "answer", "id": number, **answer} for number, _, answer in together)


class PythonChecker(unittest.TestCase):
    def assert_verdicts(self, kind, check, wrong=(), right=()):
        for promise, steps in wrong:
            with self.subTest(steps=steps), self.assertRaisesRegex(Violation, f"^{promise}:"):
                check(calls_of([kind], events_of(kind, steps)))
        for steps in right:
            with self.subTest(steps=steps):
                check(calls_of([kind], events_of(kind, steps)))


def at(site, step):
    call, answer = step
    return {"key": "k", "site": site, **call}, answer


class SitesChecker(PythonChecker):
    def verdicts(self, *steps):
        """Returns the promise that check_history finds broken in each site."""
        events = list(events_of("plain", steps))
        runs = [subprocess.run([BIN / "check_history"], input="\n".join(map(json.dumps, as_seen_in(site, events))),
                               capture_output=True, text=True, timeout=60) for site in ("eu", "us")]
        return [(run.stdout + run.stderr).partition(":")[0] for run in runs]

    def test_a_write_is_owed_at_once_in_its_own_site_and_in_the_end_everywhere(self):
        for kind, written in (("plain", [at("eu", get("plain")), at("eu", put("ok"))]),
                              ("counter", [at("eu", write("counter"))])):
            with self.subTest(kind=kind):
                self.assertEqual(self.verdicts(*written, at("us", get(kind))), ["", ""])
                self.assertEqual(self.verdicts(*written, at("us", get(kind)), at("eu", get(kind))), ["I1", ""])
                self.assertEqual(self.verdicts(*written, HEALED, at("us", get(kind))), ["I1", "I1"])

    def test_a_deleted_value_may_be_shown_only_in_the_other_site_and_only_until_the_end(self):
        deleted = [at("eu", step) for step in (get("plain"), put("ok"), get("plain", "v"),
                                               write("plain", verb="delete", context=CONTEXT_OF_ONE_PUT, after=2))]
        self.assertEqual(self.verdicts(*deleted, at("us", get("plain", "v"))), ["", ""])
        self.assertEqual(self.verdicts(*deleted, at("eu", get("plain", "v"))), ["I2", ""])
        self.assertEqual(self.verdicts(*deleted, HEALED, at("us", get("plain", "v"))), ["I2", "I2"])

    def test_the_sites_must_end_with_the_same_values(self):
        self.assert_verdicts("plain", check_sites_agree, wrong=[
            ("sites differ", [HEALED, at("eu", get("plain", "a")), at("us", get("plain", "a", "b"))]),
        ], right=[
            [at("eu", get("plain")), HEALED, at("eu", get("plain", "b", "a")), at("us", get("plain", "a", "b"))]])


def stored(name, outcome="ok", primary=True):
    return {"verb": "put", "key": f"g/{name}", "value": "v", "primary": primary}, {"outcome": outcome}


def erased(name, outcome="ok", primary=True):
    return {"verb": "delete", "key": f"g/{name}", "primary": primary}, {"outcome": outcome}


def scan(names, low=None, until=None, reverse=False, complete=True, values=("v",), group="g"):
    """Each letter of `names` is a key that the scan shows."""
    entries = [{"key": f"g/{name}", "values": list(values)} for name in names]
    return ({"verb": "scan", "key": f"{group}/", "from": low and f"g/{low}", "until": until and f"g/{until}",
             "reverse": reverse}, {"outcome": "ok", "entries": entries, "complete": complete})


class RangesChecker(PythonChecker):
    ABC = [stored("a"), stored("b"), stored("c")]

    def test_each_kind_of_wrong_scan_is_rejected(self):
        self.assert_verdicts("ranged", check_ranges, wrong=[
            ("range order", [*self.ABC, scan("acb")]),
            ("range order", [*self.ABC, scan("abbc")]),
            ("range order", [*self.ABC, scan("abc", reverse=True)]),
            ("range bounds", [*self.ABC, scan("abc", low="b")]),
            ("range bounds", [*self.ABC, scan("cba", until="c", reverse=True)]),
            ("range bounds", [*self.ABC, scan("a", group="h")]),
            ("I1", [*self.ABC, scan("")]),
            ("I1", [*self.ABC, scan("ab")]),
            ("I1", [*self.ABC, scan("c", low="b")]),
            ("I1", [*self.ABC, scan("ac", complete=False)]),
            ("I1", [*self.ABC, scan("b", reverse=True, complete=False)]),
            ("I1", [*self.ABC, erased("b", "refused"), scan("ac")]),
            ("I1", [*self.ABC, scan("ac"), erased("b")]),
            ("I1", [stored("a", primary=False), HEALED, scan("")]),
            ("I2", [*self.ABC, erased("b"), scan("abc")]),
            ("I2", [*self.ABC, erased("b", primary=False), HEALED, scan("abc")]),
            ("I5", [stored("a", "refused"), scan("a")]),
            ("I6", [scan("a")]),
            ("I6", [scan("a"), stored("a")]),
            ("I6", [stored("a"), scan("a", values=["w"])]),
            ("I6", [stored("a"), scan("a", values=["v", "v"])])])

    def test_a_scan_owes_only_what_was_acknowledged_before_it_and_lies_in_its_range(self):
        self.assert_verdicts("ranged", check_ranges, right=[
            [*self.ABC, scan("abc"), scan("cba", reverse=True), scan("b", low="b", until="c")],
            [*self.ABC, scan("a", complete=False), scan("c", reverse=True, complete=False)],
            [[stored("a"), scan(""), scan("a")]],
            [stored("a"), [scan(""), scan("a"), erased("a")], scan("")],
            [stored("a", "unknown"), scan("a"), scan(""), HEALED, scan("a")],
            [stored("a"), erased("a", "unknown"), scan(""), scan("a")],
            [stored("a", primary=False), scan(""), scan("a"), erased("a", primary=False), scan("a")]])


def ranked(rank, state="open", batch=0, number=0):
    return json.dumps({"batch": batch, "state": state, "rank": rank, "id": number})


def indexed(key, value, *saw, outcome="ok", primary=True, bucket="b"):
    """A put of the value, or a delete if that is None."""
    write = {"verb": "put", "value": value} if value else {"verb": "delete"}
    return {**write, "bucket": bucket, "key": key, "saw": saw, "primary": primary}, {"outcome": outcome}


def rows_of(*rows):
    return [{"key": key, "values": values} for key, *values in rows]


def listed(*rows, equal=(0, "open"), low=None, until=None, reverse=False, complete=True):
    """Each row is a key and its values."""
    return ({"verb": "scan", "bucket": "b", "equal": equal, "from": low, "until": until, "reverse": reverse},
            {"outcome": "ok", "entries": rows_of(*rows), "complete": complete})


class IndexesChecker(PythonChecker):
    ZERO, TWO, TEN = ranked(0), ranked(2), ranked(10)
    A, B, C = ("a", ZERO), ("b", TWO), ("c", TEN)
    ABC = [indexed(*A), indexed(*B), indexed(*C)]
    SIBLINGS = ("a", ZERO, TEN)

    def test_each_kind_of_wrong_scan_is_rejected(self):
        a, b, c, abc = self.A, self.B, self.C, self.ABC
        self.assert_verdicts("indexed", check_indexes, wrong=[
            ("index order", [*abc, listed(a, c, b)]),
            ("index order", [*abc, listed(a, b, b, c)]),
            ("index order", [*abc, listed(a, b, c, reverse=True)]),
            ("index order", [[indexed(*a), indexed("a", self.TEN)], listed(*[self.SIBLINGS] * 3)]),
            ("index match", [*abc, listed(a, b, c, low=2)]),
            ("index match", [*abc, listed(a, until=0)]),
            ("index match", [*abc, listed(a, equal=(0, "done"))]),
            ("index match", [*abc, listed(a, equal=(0,), until="open")]),
            ("index match", [*abc, listed(("a",), b, c)]),
            ("index match", [indexed("a", ranked(None)), listed(("a", ranked(None)))]),
            ("index missing", [*abc, listed()]),
            ("index missing", [*abc, listed(a, b, equal=())]),
            ("index missing", [*abc, listed(c, low=2)]),
            ("index missing", [*abc, listed(a, c, complete=False)]),
            ("index missing", [*abc, listed(b, reverse=True, complete=False)]),
            ("index missing", [*abc, indexed("b", None, self.TWO, outcome="refused"), listed(a, c)]),
            ("index missing", [*abc, indexed("b", None, self.TWO, bucket="other"), listed(a, c)]),
            ("index missing", [*abc, listed(a, c), indexed("b", None, self.TWO)]),
            ("index missing", [indexed(*a), indexed("a", self.TEN, self.ZERO), listed()]),
            ("index missing", [indexed(*a), [indexed("a", ranked(0, number=1), self.ZERO), listed()]]),
            ("index missing", [indexed(*a, primary=False), HEALED, listed()]),
            ("I2", [indexed(*a), indexed("a", self.TEN, self.ZERO), listed(a)]),
            ("I2", [indexed(*a), indexed("a", None, self.ZERO, primary=False), HEALED, listed(a)]),
            ("I5", [indexed(*a, outcome="refused"), listed(a)]),
            ("I6", [listed(a), indexed(*a)]),
            ("I6", [*abc, listed(("a", self.TWO))])])

    def test_a_scan_owes_only_the_keys_that_stayed_in_the_range_that_it_has_passed(self):
        a, b, c, abc = self.A, self.B, self.C, self.ABC
        self.assert_verdicts("indexed", check_indexes, right=[
            [*abc, listed(a, b, c), listed(c, b, a, reverse=True), listed(b, low=2, until=10), listed(equal=(1,))],
            [*abc, listed(a, complete=False), listed(c, reverse=True, complete=False), listed(complete=False)],
            [indexed(*a), indexed("b", self.ZERO), listed(a, complete=False), listed(("b", self.ZERO), a)],
            [indexed("a", ranked(None)), listed(equal=())],
            [[indexed(*a), listed(), listed(a)]],
            [indexed(*a), [indexed("a", self.TEN, self.ZERO), listed(), listed(a), listed(a, ("a", self.TEN))]],
            [indexed("a", self.TEN, outcome="unknown"), indexed(*a), listed()],
            [indexed(*a, primary=False), listed(), indexed("a", None, self.ZERO, primary=False), listed(a)],
            [[indexed(*a), indexed("a", self.TEN)], indexed(*b), listed(self.SIBLINGS, b, self.SIBLINGS),
             listed(self.SIBLINGS, b, self.SIBLINGS, reverse=True), listed(self.SIBLINGS, until=2)]])

    def test_the_whole_index_must_equal_its_bucket(self):
        bucket = {"a": {self.ZERO, self.TEN}, "b": {self.TWO}, "skipped": {ranked(None)}}
        right = [self.SIBLINGS, self.B, self.SIBLINGS]
        check_index_end("b", bucket, rows_of(*right))
        for rows in (right[:2], right[::2], [*right, self.B], [*right, self.C], [*right, ("skipped", ranked(None))],
                     [self.A, self.B, self.SIBLINGS]):
            with self.subTest(rows=rows), self.assertRaisesRegex(Violation, "^index end:"):
                check_index_end("b", bucket, rows_of(*rows))

    def test_a_scrub_must_correct_nothing(self):
        check_index_scrub({"n1": 0, "n2": 7}, {"n1": 0, "n2": 7})
        with self.assertRaisesRegex(Violation, "^index scrub: n2 has corrected 1 "):
            check_index_scrub({"n1": 0, "n2": 7}, {"n1": 0, "n2": 8})


def changed(value, *saw, outcome="ok"):
    """A put of the value, or a delete if that is None."""
    return {"verb": "put" if value else "delete", "key": "k", "value": value, "saw": list(saw)}, {"outcome": outcome}


def heard(*values, watcher=0, is_change=True):
    return {"verb": "watch", "key": "k", "watcher": watcher}, {"outcome": "ok", "changed": is_change, "values": values}


def final(*values):
    return {"verb": "get", "key": "k"}, {"outcome": "ok", "values": values}


class WatchesChecker(PythonChecker):
    ABC = [changed("a"), changed("b", "a"), changed("c", "b")]

    def test_each_kind_of_wrong_answer_is_rejected(self):
        self.assert_verdicts("watched", check_watches, wrong=[
            ("watch order", [*self.ABC, heard("b"), heard("a")]),
            ("watch order", [*self.ABC, heard("c"), heard("a")]),
            ("watch order", [*self.ABC, heard("a", "b")]),
            ("watch order", [changed("a"), heard("a"), changed(None, "a"), heard(), heard("a")]),
            ("watch order", [changed("a"), heard("a"), heard()]),
            ("watch order", [changed("a"), heard("a"), heard(), changed(None, "a")]),
            ("watch order", [changed("a"), heard("a"), changed(None, "a", outcome="refused"), heard()]),
            ("watch repeat", [changed("a"), heard("a"), heard("a")]),
            ("watch end", [*self.ABC, heard("c"), heard("b", watcher=1), HEALED, final("c")]),
            ("watch end", [changed("a"), heard("a"), changed(None, "a"), HEALED, final()]),
            ("watch end", [heard(is_change=False), HEALED, final()]),
            ("I5", [changed("a", outcome="refused"), heard("a")]),
            ("I6", [heard("a")]),
            ("I6", [heard("a"), changed("a")])])

    def test_a_watch_may_skip_states_and_show_siblings(self):
        self.assert_verdicts("watched", check_watches, right=[
            [heard(), *self.ABC, heard("c"), heard("c", is_change=False), HEALED, final("c")],
            [*self.ABC, heard("c"), heard("b", watcher=1), HEALED, final("c"), heard("c", watcher=1)],
            [changed("a"), heard("a"), [heard(), changed(None, "a", outcome="unknown")], HEALED, final()],
            [changed("a"), changed("b", "a", outcome="unknown"), changed("c", "a"), heard("c"), heard("b", "c")],
            [changed("a"), heard("a"), changed("b"), heard("b")]])


def swapped(value, *saw, outcome="ok", false=False):
    """A compare-and-set, or a conditional delete if the value is None."""
    call, answer = changed(value, *saw, outcome=outcome)
    return call, {"condition_failed": false, **answer}


def counted(count, outcome="ok"):
    return {"verb": "add", "key": "k"}, {"outcome": outcome, "values": [str(count)]}


class ValuesChecker(PythonChecker):
    def test_each_kind_of_wrong_history_is_rejected(self):
        self.assert_verdicts("valued", check_values, wrong=[
            ("double winner", [[swapped("a"), swapped("b")]]),
            ("double winner", [swapped("a"), [swapped("b", "a"), swapped(None, "a")]]),
            ("double winner", [[counted(1), counted(1)]]),
            ("stale get", [swapped("a"), final()]),
            ("stale get", [swapped("a"), swapped("b", "a"), final("a")]),
            ("stale count", [counted(1), counted(2), final("1")]),
            ("stale count", [counted(0, "unknown"), final("1"), counted(1)]),
            ("false value", [final("a"), swapped("a")]),
            ("false value", [swapped("a", false=True), final("a")]),
            ("false value", [swapped("a", outcome="refused"), final("a")]),
            ("false value", [counted(0, "refused"), counted(2)])])

    def test_linearizable_histories_pass(self):
        self.assert_verdicts("valued", check_values, right=[
            [[swapped("a"), swapped("b", false=True), swapped("c", outcome="unknown"), final()], final("a")],
            [swapped("a"), swapped(None, "a"), final(), swapped("b"), final("b")],
            [swapped("a", outcome="unknown"), final(), final("a")],
            [final(), [counted(2), counted(1), final("1")], counted(0, "unknown"), counted(4)]])


def acquired(token, time=0):
    return {"verb": "acquire", "key": "k", "time": time}, {"outcome": "ok", "token": token}


def used(acquisition, time=0, held=True):
    return {"verb": "use", "key": "k", "acquisition": acquisition, "time": time}, {"outcome": "ok", "held": held}


class LocksChecker(PythonChecker):
    def test_tokens_rise_and_holders_exclude_each_other(self):
        self.assert_verdicts("lock", check_locks, wrong=[
            ("lock token", [[acquired(5), acquired(5)]]),
            ("lock token", [acquired(7), acquired(5)]),
            ("lock exclusion", [acquired(5), acquired(7), used(0)]),
            ("lock exclusion", [[acquired(7), acquired(5)], used(1)]),
        ], right=[
            [acquired(5), used(0), acquired(7), used(2), used(0, held=False)],
            [[acquired(7), acquired(5)], used(0), used(1, held=False)]])

    def test_a_wrong_clock_excuses_only_the_overlaps_of_its_time(self):
        self.assert_verdicts("lock", lambda calls: self.assertEqual(check_locks(calls, [(10, 20)]), 1), wrong=[
            ("lock token", [acquired(7, 11), acquired(5, 12)]),
            ("lock exclusion", [acquired(5, 1), acquired(7, 2), used(0, 9)]),
            ("lock exclusion", [acquired(5, 21), acquired(7, 22), used(0, 23)]),
        ], right=[
            [acquired(5, 9), acquired(7, 11), used(0, 12), used(0, 13)],
            [acquired(5, 19), acquired(7, 21), used(0, 22)]])


def moved(key, outcome="ok", false=False, revision=None, port="native"):
    """Moves 10 from the first account to the second."""
    return ({"verb": "move", "key": key, "source": ACCOUNTS[0], "target": ACCOUNTS[1], "amount": 10, "port": port},
            {"outcome": outcome, "condition_failed": false, "revisions": {ACCOUNTS[0]: revision} if revision else {}})


def balances(first, second, revision=None):
    return ({"verb": "get", "port": "native"},
            {"outcome": "ok", "balances": dict.fromkeys(ACCOUNTS, 100) | dict(zip(ACCOUNTS, (first, second))),
             "revisions": {ACCOUNTS[0]: revision} if revision else {}})


def audited(first, second, **ledger):
    return {"verb": "audit"}, {**balances(first, second)[1], "ledger": ledger}


class TransfersChecker(PythonChecker):
    def test_each_kind_of_wrong_history_is_rejected(self):
        self.assert_verdicts("transfer", check_transfers, wrong=[
            ("transfer sum", [[moved("a"), balances(90, 100)], audited(90, 110, a=1)]),
            ("transfer sum", [moved("a", "unknown"), audited(100, 110, a=1)]),
            ("transfer bound", [balances(-10, 210), audited(100, 100)]),
            ("transfer order", [moved("a", revision=7), balances(100, 100, 5), audited(90, 110, a=1)]),
            ("transfer order", [[balances(90, 110, 7), balances(100, 100, 5)], balances(100, 100, 5)]),
            ("transfer order", [balances(90, 110, 7), moved("a", revision=7), audited(90, 110, a=1)]),
            ("transfer ledger", [moved("a"), audited(100, 100)]),
            ("transfer ledger", [moved("a"), audited(80, 120, a=2)]),
            ("transfer ledger", [moved("a"), audited(80, 120, a=1)]),
            ("transfer ledger", [moved("a", "unknown"), audited(80, 120, a=2)]),
            ("transfer ledger", [moved("a", "unknown"), audited(90, 110)]),
            ("transfer ledger", [moved("a", "unknown"), audited(100, 100, a=1)]),
            ("transfer ledger", [moved("a", "refused"), audited(90, 110, a=1)]),
            ("transfer ledger", [moved("a", false=True), audited(90, 110, a=1)]),
            ("transfer ledger", [moved("a"), balances(90, 110)])])

    def test_a_transfer_of_unknown_outcome_may_have_happened_or_not(self):
        self.assert_verdicts("transfer", check_transfers, right=[
            [[moved("a", revision=7), balances(100, 100, 5)], balances(90, 110, 7), audited(90, 110, a=1)],
            [moved("a", "unknown"), moved("b", "unknown"), balances(100, 100), audited(90, 110, b=1)],
            [moved("a", "refused"), moved("b", false=True), audited(100, 100)]])

    def test_a_backup_has_the_earlier_transfers_whole_and_no_later_one(self) -> None:
        def check(calls: list[Call]) -> None:
            backup, = (call for call in calls if call.asked["verb"] == "audit")
            check_backup([call for call in calls if call is not backup], backup, backup.answer)

        self.assert_verdicts("transfer", check, wrong=[
            ("backup sum", [[moved("a"), audited(90, 100, a=1)]]),
            ("backup ledger", [[moved("a"), audited(90, 110)]]),
            ("backup ledger", [moved("a"), audited(100, 100)]),
            ("backup ledger", [moved("a", "refused"), audited(90, 110, a=1)]),
            ("backup ledger", [audited(90, 110, a=1), moved("a")]),
        ], right=[
            [moved("a"), moved("b", "unknown"), audited(90, 110, a=1), moved("c")],
            [[moved("a", "refused"), moved("b"), audited(90, 110, a=1)]]])

    def test_too_few_successes_fail_the_run(self):
        read = balances(100, 100)
        self.assert_verdicts("transfer", lambda calls: check_progress(calls, ("native",), 2), wrong=[
            ("transfer progress", [moved("a"), moved("b"), read, (read[0], {"outcome": "refused"})]),
            ("transfer progress", [moved("a"), moved("b", false=True), moved("c", "unknown"), read, read]),
            ("transfer progress", [moved("a"), moved("b", port="http"), read, read]),
        ], right=[
            [moved("a"), moved("b"), read, read]])


def timed(begun, ended, step):
    call, answer = step
    return {**call, "port": "native", "time": begun}, {**answer, "time": ended}


class ServiceChecker(PythonChecker):
    def test_only_failures_within_the_window_count(self):
        served = timed(11, 12, stored("a"))
        self.assert_verdicts("service", lambda calls: check_service(calls, [("frozen n1", 10, 20)]), wrong=[
            ("sick node", [served, timed(13, 14, stored("b", "refused"))]),
            ("sick node", [served, timed(13, 15, stored("b", "unknown"))]),
            ("sick node", [timed(11, 12, acquired(5)), timed(15, 15, used(0, held=False))]),
            ("sick node", [timed(1, 2, stored("a"))]),
        ], right=[
            [timed(9, 11, stored("b", "unknown")), served, timed(19, 21, stored("c", "refused"))],
            [timed(8, 9, acquired(5)), served, timed(15, 15, used(0, held=False))]])


def wrote(verb, token=None, kind="text", outcome="ok", false=False, **fields):
    call = {"kind": kind, "key": "k", "port": "native", "verb": verb, **fields}
    return call | ({"token": token} if token else {}), {"outcome": outcome, "condition_failed": false}


def showed(*siblings, kind="text"):
    return wrote("get", kind=kind)[0], {"outcome": "ok", "siblings": [list(tokens) for tokens in siblings]}


class OrderChecker(PythonChecker):
    def test_writes_act_in_an_order_that_respects_real_time(self):
        a, b = wrote("append", "a"), wrote("append", "b")
        count = wrote("add", kind="count")[0], {"outcome": "ok", "values": ["1"]}
        self.assert_verdicts("order", check_order, wrong=[
            ("failed request", [wrote("append", "a", outcome="refused"), showed()]),
            ("failed request", [wrote("append", "a", outcome="unknown"), showed("a")]),
            ("lost write", [[a, b], showed("b")]),
            ("lost write", [wrote("delete"), a, showed()]),
            ("undone write", [a, [b, wrote("delete")], showed("ab")]),
            ("undone write", [a, wrote("put", "p"), showed("a", "p")]),
            ("undone write", [wrote("put", "p"), wrote("put", "q"), showed("p")]),
            ("write order", [a, b, showed("ba")]),
            ("false value", [a, showed("aa")]),
            ("false value", [wrote("append", "a", false=True), showed("a")]),
            ("double winner", [[count, count]]),
        ], right=[
            [[a, b], showed("ba")],
            [[a, wrote("delete")], showed()],
            [[a, wrote("delete")], showed("a")],
            [a, [wrote("put", "p"), showed("a")], b, showed("pb")],
            [wrote("put", "p"), wrote("put", "q"), showed("p", "q")]])

    def test_a_write_with_a_context_keeps_what_it_has_not_seen_or_writes_nothing(self):
        def stale(verb, token=None, **outcome):
            return [wrote("append", "a", "cart"), wrote("append", "b", "cart"),
                    wrote(verb, token, "cart", context="", saw=["a"], **outcome)]

        self.assert_verdicts("order", check_order, wrong=[
            ("lost write", [*stale("put", "p"), showed("ap", kind="cart")]),
            ("lost write", [*stale("put", "p"), showed("ab", kind="cart")]),
            ("lost write", [*stale("delete"), showed(kind="cart")]),
            ("lost write", [*stale("delete", false=True), showed("b", kind="cart")]),
            ("lost write", [[wrote("append", "a", "cart"), wrote("modify", "m", "cart")],
                            showed("m", kind="cart")]),
            ("false value", [*stale("put", "p", false=True), showed("ab", "ap", kind="cart")]),
        ], right=[
            [*stale("put", "p"), showed("ab", "ap", kind="cart")],
            [*stale("put", "p", false=True), showed("ab", kind="cart")],
            [*stale("delete"), showed("ab", kind="cart")]])


if __name__ == "__main__":
    unittest.main()
