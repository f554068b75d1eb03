"""Backups, restores and loads while the clock of kvctl's machine or of the cluster is wrong."""
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from restoring import RestoreCase, b64, lines_of, now_ms
from processes import WRONG_USE, Node, wait_until

DAY_MS = 86_400_000
SHIM = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec* time) {
  const int result = syscall(SYS_clock_gettime, clock, time);
  if (clock == CLOCK_REALTIME) time->tv_sec += atol(getenv("WRONG_BY_DAYS")) * 86400;
  return result;
}
"""


def setUpModule():
    global LIBRARY
    LIBRARY = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="ringkv-test-"))) / "shim.so"
    subprocess.run(["gcc", "-shared", "-fPIC", "-x", "c", "-o", LIBRARY, "-"], input=SHIM, text=True, check=True)


def started_at_ms(backup):
    return json.loads((backup / "manifest.json").read_text())["started_at_ms"]


class WrongClocks(RestoreCase):
    def setUp(self):
        super().setUp()
        self.node = self.enterContext(Node("--enable-faults"))
        self.ctl(self.node, "put", "session", "open", "--ttl", "5d")

    def set_kvctl_clock(self, days):
        self.variables = {"LD_PRELOAD": str(LIBRARY), "WRONG_BY_DAYS": str(days)}

    def set_cluster_clock(self, days):
        self.ctl(self.node, "fault", "clock", "n1", f"+{days * 86400}")

        def has_taken_effect():
            started = started_at_ms(self.back_up(self.node, into=self.scratch / "probes"))
            return round((started - now_ms()) / DAY_MS) == days

        wait_until(has_taken_effect, "the node to use its new time")

    def days_left(self, node):
        lines = map(json.loads, self.ctl(node, "dump", "--plain").stdout.splitlines())
        return {line["key"]: round((line["expires_at_ms"] - now_ms()) / DAY_MS) for line in lines}

    def test_a_backup_has_the_time_of_the_cluster_and_names_the_difference(self):
        for days in (400, -400):
            self.set_kvctl_clock(days)
            before = now_ms()
            answer = self.ctl(self.node, "--json", "backup", "create", self.backups, "--full", "--keep", "1")
            backup = self.backups / json.loads(answer.stdout)["id"]
            self.assertEqual(round((started_at_ms(backup) - before) / DAY_MS), 0)
            self.assertIn("warning: this machine's clock says", answer.stderr)
            self.assertEqual(list(self.backups.glob("2*")), [backup])

    def test_one_clock_that_is_ahead_does_not_push_later_ids_into_the_future(self):
        self.set_kvctl_clock(400)
        first = self.back_up(self.node)
        self.set_kvctl_clock(0)
        self.set_cluster_clock(400)
        second = self.back_up(self.node)
        self.set_cluster_clock(0)
        reference = self.back_up(self.node, into=self.scratch / "other")
        self.assertLessEqual(max(first.name[:16], second.name[:16]), reference.name)

    def test_a_restore_and_a_comparison_judge_expiry_by_the_cluster(self):
        self.back_up(self.node)
        self.set_kvctl_clock(400)
        self.assertEqual(self.restore(self.node, "--mode", "exact", "--yes"), {"written": 1})
        self.assertEqual(json.loads(self.compare(self.node, "--json").stdout)["cluster"]["equal"], 1)
        self.restore(self.node, "--mode", "overwrite", "--shift-expiry")
        self.assertEqual(self.days_left(self.node), {"session": 5})

    def test_a_load_judges_and_computes_expiry_by_the_cluster(self):
        lines = [{"key": "time", "value": "v", "expires_at_ms": now_ms() + 2 * DAY_MS},
                 {"key": "set", "type": "set", "members_b64": [b64("m")], "ttl": "3d"},
                 {"key": "session", "value": "expired", "expires_at_ms": now_ms() - DAY_MS}]
        for days in (400, -400):
            with self.subTest(days=days):
                self.set_kvctl_clock(days)
                self.ctl(self.node, "load", "-", stdin="\n".join(map(json.dumps, lines)).encode())
                self.assertEqual(self.days_left(self.node), {"session": 5, "time": 2, "set": 3})

    def test_an_increment_reads_what_a_backup_from_the_future_took_for_expired(self):
        self.ctl(self.node, "put", "brief", "v", "--ttl", "1d")
        self.ctl(self.node, "put", "brief", "lasting", "--context", "")  # This sibling keeps the record from a sweep.
        self.set_cluster_clock(2)
        self.back_up(self.node)
        self.set_cluster_clock(0)
        report = json.loads(self.ctl(self.node, "--json", "backup", "create", self.backups).stdout)
        self.assertEqual((report["kind"], report["keys_written"]), ("incremental", 1))

    def test_a_copied_backup_from_the_future_neither_pushes_out_newer_ones_nor_is_taken_for_the_newest(self):
        self.set_kvctl_clock(2)
        self.set_cluster_clock(2)
        future = self.back_up(self.node, into=self.scratch / "other")
        self.set_kvctl_clock(0)
        self.set_cluster_clock(0)
        self.fill(self.node, {"later": "1"})
        newest = self.back_up(self.node)
        shutil.copytree(future, self.backups / future.name)

        self.assertIn("lies in the future", self.ctl(self.node, "backup", "prune", self.backups, "--keep", "1").stderr)
        self.assertIn(("", b"later"), lines_of(newest))
        self.assertRegex(self.refusal(self.node, "--mode", "exact", "--yes", code=WRONG_USE),
                         f"(?s)in the future.*{future.name} .*{newest.name} ")

        last = self.back_up(self.node, "--full", "--keep", "1")
        self.assertEqual(list(self.backups.glob("2*")), [last])


if __name__ == "__main__":
    unittest.main()
