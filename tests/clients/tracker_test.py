"""The example in examples/tracker."""
import concurrent.futures
import contextlib
import functools
import json
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from collections.abc import Callable, Iterable
from typing import Any
from unittest import mock

from harness import done
from projects import CLIENTS, ENVIRONMENT, ROOT, output_of, project_of
from pages import commands
from processes import LONG, NODE_MODULES, WAIT_S, Cluster, Node, dump, wait_until

EXAMPLE = ROOT / "examples/tracker"
ISSUES, JOBS = "tracker-issues", "tracker-jobs"
OWNERS = ("ada", "bob")


@functools.cache
def program() -> pathlib.Path:
    """Checks the example's types against the installed package. Node.js only strips them."""
    project = project_of("typescript")
    shutil.copy(EXAMPLE / "tracker.ts", project)
    output_of(NODE_MODULES / ".bin/tsc", "--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext",
              "--typeRoots", NODE_MODULES / "@types", "--types", "node", "tracker.ts", cwd=project)
    return project / "tracker.ts"


def tracker(nodes: Iterable[Node], *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["node", program(), *words], capture_output=True, text=True, timeout=WAIT_S,
                          env={**ENVIRONMENT, "RINGKV_URL": ",".join(node.url for node in nodes)})


def lines_of(nodes: Iterable[Node], *words: str) -> list[str]:
    """Repeats the command while the cluster recovers or builds an index."""
    answers = []

    def succeeds() -> bool:
        answers.append(tracker(nodes, *words))
        return answers[-1].returncode == 0

    try:
        wait_until(succeeds, f"tracker {words}")
    except AssertionError as error:
        raise AssertionError(f"{error}: {answers[-1].stderr}") from None
    return answers[-1].stdout.splitlines()


def records(node: Node, bucket: str) -> dict[str, Any]:
    return {key: json.loads(value) for key, (value,) in dump(node, "--bucket", bucket).items()}


@unittest.skipUnless("typescript" in CLIENTS, "RINGKV_CLIENTS leaves it out")
class TrackerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.nodes: list[Node] = []

    def start(self, log: str, *words: str) -> subprocess.Popen[bytes]:
        """Appends the output to the file `log`, and the errors to the file `errors`."""
        environment = {**ENVIRONMENT, "RINGKV_URL": ",".join(node.url for node in self.nodes)}
        with (self.folder / log).open("a") as output, (self.folder / "errors").open("a") as errors:
            process = self.enterContext(subprocess.Popen(["node", program(), *words], stdout=output, stderr=errors,
                                                         env=environment, cwd=self.folder))
        self.addCleanup(process.kill)
        return process

    def lines(self, name: str) -> list[str]:
        with contextlib.suppress(FileNotFoundError):
            return (self.folder / name).read_text().split("\n")[:-1]
        return []

    def listed(self, nodes: list[Node], *words: str) -> list[str]:
        """Follows the cursors, and returns the names of all pages."""
        names: list[str] = []
        cursor: list[str] = []
        while True:
            page = lines_of(nodes, *words, *cursor)
            cursor = [page.pop().removeprefix("next: ")] if page and page[-1].startswith("next: ") else []
            self.assertIn(len(page), [20] if cursor else range(21))
            names += [line.split("\t")[0] for line in page]
            if not cursor:
                return names

    def checked_issues(self, nodes: list[Node]) -> dict[str, Any]:
        """Compares every list with the bucket. Nothing may be writing."""
        issues = records(nodes[0], ISSUES)
        for field, values in (("status", ("open", "closed")), ("owner", OWNERS)):
            for value in values:
                names = self.listed(nodes, field, value)
                self.assertCountEqual(names, [name for name, issue in issues.items() if issue[field] == value])
                times = [issues[name]["created"] for name in names]
                self.assertEqual(times, sorted(times, reverse=True))
        votes = sorted((issue["votes"] for issue in issues.values() if issue["status"] == "open"), reverse=True)
        self.assertEqual([int(line.split("\t")[3]) for line in lines_of(nodes, "top")], votes[:10])
        return issues


class OnOneNode(TrackerTest):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = [self.enterContext(Node("--partitions", "16", http=True))]

    def test_the_example_is_short_and_prints_what_its_readme_shows(self) -> None:
        self.assertLess(len((EXAMPLE / "tracker.ts").read_text().splitlines()), 150)
        steps = commands(EXAMPLE / "README.md")
        self.assertGreater(len(steps), 5)
        for command, shown in steps:
            self.assertEqual(lines_of(self.nodes, *command.split()[2:]), shown.splitlines(), command)
        self.assertEqual(lines_of(self.nodes, "add", "bob", "typo"), ["exists typo"])
        for words, cause in (("close other", "there is no issue other"), ("remind typo soon", "not soon"),
                             ("owner ada nonsense", "cursor"), ("owner", "use one of"), ("top 3", "use one of")):
            answer = tracker(self.nodes, *words.split())
            self.assertEqual((answer.returncode, answer.stdout), (1, ""), words)
            self.assertIn(cause, answer.stderr)

    def test_pages_and_the_top_ten_follow_the_changes(self) -> None:
        names = [f"issue-{number}" for number in range(45)]
        for words in (["init"], ["add", "ada", *names], ["assign", "bob", *names[:20]], ["close", *names[40:]],
                      ["vote", *names[30:], *[names[7]] * 10, *names[8:10] * 9]):
            lines_of(self.nodes, *words)
        self.assertCountEqual(self.checked_issues(self.nodes), names)
        self.assertEqual(lines_of(self.nodes, "top")[0], "issue-7\topen\tbob\t10")

    def test_a_job_waits_for_its_time_is_tried_again_and_is_given_up(self) -> None:
        for words in ("init", "add ada typo", "remind typo 86400"):
            lines_of(self.nodes, *words.split())
        spent = {"state": "waiting", "run_at": 0, "tries": 8, "mail": "hopeless"}
        done(self.nodes[0], "--bucket", JOBS, "put", "spent", json.dumps(spent))
        self.start("worker", "work", "missing/mail")
        wait_until(lambda: any("ENOENT" in line for line in self.lines("errors")), "the mail to fail")
        (self.folder / "missing").mkdir()

        def left() -> dict[str, tuple[str, int]]:
            return {job["mail"]: (job["state"], job["tries"]) for job in records(self.nodes[0], JOBS).values()}

        wait_until(lambda: left() == {"hopeless": ("failed", 8), "ada should look at typo": ("waiting", 0)},
                   "the worker to finish")
        self.assertRegex("\n".join(self.lines("missing/mail")), r"\A(ada has typo \(try [2-8]\)\n?)+\Z")
        self.assertEqual(lines_of(self.nodes, "failed"), ["hopeless"])


class UnderCrashes(TrackerTest):
    """Ada adds issues, and two other programs give each issue to Bob or close it. Two workers send the mail."""

    def setUp(self) -> None:
        super().setUp()
        self.cluster = self.enterContext(Cluster(3, ("--partitions", "16"), spare=0, http=True))
        self.nodes = self.cluster.live()
        self.writers: dict[str, subprocess.Popen[bytes]] = {}
        self.addCleanup(self.kill_writers)

    def confirmed(self, log: str) -> list[str]:
        return [line.split()[1] for line in self.lines(log)]

    def next_words(self, log: str) -> list[str]:
        """Each command begins with the first issue that it has not confirmed. An empty list means no work."""
        first = len(self.confirmed(log))
        if log == "add":
            return ["add", "ada", *(f"issue-{first + number}" for number in range(15))]
        names = self.confirmed("add")[{"assign": 0, "close": 1}[log]::3][first:]
        return [*{"assign": ["assign", "bob"], "close": ["close"]}[log], *names] if names else []

    def write_for_a_while(self) -> None:
        """Restarts the commands that have ended, and leaves them running."""
        before = {log: len(self.confirmed(log)) for log in ("add", "assign", "close")}

        def has_progress() -> bool:
            for log in before:
                if (log not in self.writers or self.writers[log].poll() is not None) and self.next_words(log):
                    self.writers[log] = self.start(log, *self.next_words(log))
            return all(len(self.confirmed(log)) > count for log, count in before.items())

        wait_until(has_progress, "every command to go on")

    def under_writes(self, step: Callable[[], Any]) -> Any:
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            self.write_for_a_while()
            result = pool.submit(step)
            while not result.done():
                self.write_for_a_while()
            return result.result()

    def kill_writers(self) -> None:
        for process in self.writers.values():
            process.kill()
            process.wait(WAIT_S)

    def crash(self, nodes: list[Node]) -> None:
        workers = [self.start("worker", "work", "mail") for _ in range(2)]
        mails = len(self.lines("mail"))
        self.write_for_a_while()
        wait_until(lambda: len(self.lines("mail")) > mails, "a worker to go on")
        self.write_for_a_while()
        for node in nodes:
            node.end(signal.SIGKILL)
        if len(nodes) == 1:
            self.write_for_a_while()
            self.assertTrue(lines_of(self.nodes, "status", "open"))
        self.kill_writers()
        for worker in workers:
            worker.kill()
            self.assertEqual(worker.wait(WAIT_S), -signal.SIGKILL, self.lines("errors"))
        for node in nodes:
            node.launch()
        for node in nodes:
            node.wait_ready()
        self.cluster.wait_all_up()

    def assert_has_writes(self, issues: dict[str, Any], confirmed: dict[str, list[str]]) -> None:
        self.assertLessEqual(set(confirmed["add"]), set(issues))
        self.assertEqual({issues[name]["owner"] for name in confirmed["assign"]}, {"bob"})
        self.assertEqual({issues[name]["status"] for name in confirmed["close"]}, {"closed"})

    def all_confirmed(self) -> dict[str, list[str]]:
        return {log: self.confirmed(log) for log in ("add", "assign", "close")}

    def settle(self) -> None:
        """Repeats the writes that were under way, so that none of them can take effect later."""
        self.kill_writers()
        for log in ("add", "assign", "close"):
            if words := self.next_words(log):
                lines_of(self.nodes, *words)

    def test_lists_and_mails_are_right_after_programs_and_nodes_were_killed(self) -> None:
        lines_of(self.nodes, "init")
        for _ in range(4 if LONG else 1):
            for victims in ([random.choice(self.nodes)], self.nodes):
                self.crash(victims)
        self.settle()
        issues = self.checked_issues(self.nodes)
        self.assert_has_writes(issues, self.all_confirmed())

        self.start("worker", "work", "mail")
        wait_until(lambda: not records(self.nodes[0], JOBS), "the queue to drain", 5 * WAIT_S)
        mails = self.lines("mail")
        self.assertEqual({re.fullmatch(r"ada has (\S+) \(try \d\)", mail)[1] for mail in mails}, set(issues))
        self.assertEqual(len(mails), len(set(mails)), "two workers have claimed the same try")

    def test_indexes_that_were_added_under_writes_are_right_and_come_back_with_a_backup(self) -> None:
        self.enterContext(mock.patch.dict(os.environ, XDG_STATE_HOME=str(self.folder)))
        for bucket in (ISSUES, JOBS):
            done(self.nodes[0], "bucket", "create", bucket, "--conflict", "consistent")
        self.write_for_a_while()
        self.assertIn("has no index 'by-status'", tracker(self.nodes, "status", "open").stderr)

        self.under_writes(lambda: [lines_of(self.nodes, command) for command in ("init", "top")])
        confirmed = self.all_confirmed()
        backup = self.under_writes(lambda: self.nodes[0].json("backup", "create", self.folder / "backups"))
        self.settle()
        self.assert_has_writes(self.checked_issues(self.nodes), self.all_confirmed())

        with Node("--partitions", "16", http=True) as spare:
            self.assertEqual(spare.json("restore", self.folder / "backups", backup["id"])["failed"], 0)
            issues = self.checked_issues([spare])
            self.assert_has_writes(issues, confirmed)
            self.nodes = [spare]
            self.start("worker", "work", "mail")
            wait_until(lambda: not records(spare, JOBS), "the restored queue to drain")
        self.assertEqual({mail.split()[2] for mail in self.lines("mail")}, set(issues))


if __name__ == "__main__":
    unittest.main()
