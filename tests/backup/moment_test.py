"""Backups and dumps of one moment, under atomic writes and faults."""
import base64
import json
import random
import signal
import subprocess
import time
import unittest
from typing import Any

from backups import BackupCase, as_state, create, ctl, fill, numbered, processes, state_of
from clients import Load
from connections import Connection, plain
from processes import DONE, FAILED, FORBIDDEN, LONG, WAIT_S, WRONG_USE, Cluster, Node, wait_until

ACCOUNTS = dict.fromkeys(numbered(40), "100")
TOTAL = 4000
PAIRS = numbered(1000)
CHANGES = numbered(200, "changed")
LEASE_S = 60
Report = dict[str, Any]


def wait_for_no_pins(*nodes: Node, seconds: float = LEASE_S / 2) -> None:
    """By default, it fails before a lease could have ended them."""
    for node in nodes:
        wait_until(lambda: pins_and_holds(node) == (0, 0), f"{node.name} to drop its pins", seconds)


def pins_and_holds(node: Node) -> tuple[int, int]:
    statistics = node.json("stats", node.name)
    return statistics["cuts.pins"], statistics["cuts.holding"]


class Transfers(Load):
    def turn(self, number: int, connection: Connection, chance: random.Random) -> None:
        source, target = chance.sample(list(ACCOUNTS), 2)
        amount = chance.randint(1, 1000)
        replies = connection.exchange([("SELECT", "bank"), ("MULTI",), ("DECRBY", source, amount),
                                       ("INCRBY", target, amount), ("EXEC",)])
        self.acknowledged += isinstance(plain(replies[-1]), list)

    def wait_for_more(self) -> None:
        wanted = self.acknowledged + 20
        wait_until(lambda: self.acknowledged >= wanted, "more transfers")


class MomentCase(BackupCase):
    def start_slowly(self, node: Node, *flags: str) -> subprocess.Popen[bytes]:
        """Returns a backup of PAIRS that was stopped with SIGSTOP after its first checkpoint."""
        process = self.start(node, "--json", "backup", "create", self.backups, "--rate", "30KB", *flags)
        wait_until(lambda: list(self.backups.glob("*.partial/checkpoint")), "a checkpoint")
        process.send_signal(signal.SIGSTOP)
        return process

    def finish(self, process: subprocess.Popen[bytes], code: int = DONE) -> Report:
        process.send_signal(signal.SIGCONT)
        out, err = process.communicate(timeout=5 * WAIT_S)
        self.assertEqual(process.returncode, code, err)
        return json.loads(out) if code == DONE else {"error": err.decode()}

    def moments(self) -> list[bool]:
        return [backup["one_moment"] for backup in self.offline("list")["backups"]]


class ThreeNodes(MomentCase):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = self.enterContext(Cluster(3, flags=("--partitions", "16"), spare=0, resp=True))
        self.node = self.cluster["n1"]
        processes.wait_joined(self.node)

    def start_transfers(self) -> Transfers:
        ctl(self.node, "bucket", "create", "bank", "--conflict", "consistent")
        fill(self.node, ACCOUNTS, "bank")
        connections = [self.enterContext(Connection(node.resp_port)) for node in self.cluster.live()[:2] * 2]
        transfers = self.enterContext(Transfers(connections, 0.005))
        transfers.wait_for_more()
        return transfers

    def check_sum(self, *flags: str) -> Report:
        report = create(self.node, self.backups, "--rate", "10KB", *flags)
        balances = [int(base64.b64decode(line["value_b64"])) for line in state_of(self.backups / report["id"]).values()]
        self.assertEqual((sum(balances), len(balances)), (TOTAL, len(ACCOUNTS)), report)
        self.assertTrue(report["one_moment"], report)
        return report

    def check_dumped_sum(self) -> None:
        balances = processes.dump(self.node, "--bucket", "bank").values()
        self.assertEqual(sum(int(value) for value, in balances), TOTAL)

    def test_backups_and_dumps_under_transfers_have_the_right_sum_also_with_a_dead_node(self) -> None:
        transfers = self.start_transfers()
        full = self.check_sum()
        transfers.wait_for_more()
        increment = self.check_sum()
        self.assertEqual(increment["parent"], full["id"])
        self.assertNotEqual(increment["content_digest"], full["content_digest"])
        self.check_dumped_sum()
        for _ in range(10 if LONG else 0):
            self.check_sum("--bucket", "bank")

        self.cluster["n3"].end(signal.SIGKILL)
        transfers.wait_for_more()
        self.assertTrue(self.check_sum()["degraded"])
        self.check_dumped_sum()
        wait_for_no_pins(*self.cluster.live())

    def test_a_member_that_hangs_stops_no_writes_and_keeps_no_pin(self) -> None:
        transfers = self.start_transfers()
        self.cluster["n3"].freeze()
        self.check_dumped_sum()  # A dump asks for its cut at once, before the others have noticed.
        transfers.wait_for_more()
        self.assertTrue(self.check_sum("--timeout", "5s")["degraded"])

        self.cluster["n3"].process.send_signal(signal.SIGCONT)
        self.cluster.wait_all_up()
        wait_until(lambda: self.node.kvctl("put", "k", "v", "--w", "3").returncode == DONE, "all members to commit")
        wait_for_no_pins(*self.cluster.live())

    def test_a_backup_gets_a_moment_after_its_keeper_has_died(self) -> None:
        ctl(self.node, "bucket", "create", "fast", "--w", "1")
        fill(self.node, PAIRS)
        process = self.start_slowly(self.node, "--timeout", "2s")
        keeper, = (node for node in self.cluster.live() if node.json("stats", node.name)["cuts.kept"])
        fill(self.node, CHANGES)
        keeper.end(signal.SIGKILL)

        self.check(self.finish(process), as_state({**PAIRS, **CHANGES}))
        self.assertEqual(self.moments(), [False, True])
        self.assertRegex(ctl(self.cluster.live()[0], "--bucket", "fast", "dump", "--moment", code=FAILED).stderr,
                         rb"(?s)missed the moment.*read from 2 owners")

    def test_a_disk_that_fills_loses_its_pin_and_the_others_keep_the_moment(self) -> None:
        fill(self.node, PAIRS)
        process = self.start_slowly(self.node)
        fill(self.node, CHANGES)
        processes.wait_converged(self.node)
        full = next(node for node in self.cluster.live() if not node.json("stats", node.name)["cuts.kept"])
        self.assertEqual(pins_and_holds(full), (1, 0))

        ctl(self.node, "fault", "disk-full", full.name, "on")
        wait_for_no_pins(full)

        self.check(self.finish(process), as_state(PAIRS))
        self.assertEqual(self.moments(), [True])
        # A cut without that member would be degraded, and live reads are not.
        strict = create(self.node, self.backups, "--strict")
        self.assertEqual((strict["one_moment"], strict["degraded"]), (False, False))
        self.assertRegex(" ".join(strict["warnings"]),
                         f"--strict has given up .*{full.name} missed the moment.*--moment require")
        wait_for_no_pins(*self.cluster.live())


class OneNode(MomentCase):
    def setUp(self) -> None:
        super().setUp()
        peer, client = processes.free_ports(2)
        self.node = self.enterContext(Node("--enable-faults", "--partitions", "16", peer=peer, client=client))
        fill(self.node, PAIRS)

    def lose_cut(self) -> None:
        self.node.end(signal.SIGKILL)
        self.node.start()

    def test_writes_and_drops_after_the_moment_are_not_in_the_backup(self) -> None:
        ctl(self.node, "bucket", "create", "b")
        fill(self.node, numbered(50), "b")
        process = self.start_slowly(self.node)
        fill(self.node, CHANGES)
        ctl(self.node, "bucket", "drop", "b", "--yes")

        self.check(self.finish(process), {**as_state(PAIRS), **as_state(numbered(50), "b")})
        self.check(create(self.node, self.backups), as_state({**PAIRS, **CHANGES}))

    def test_off_pauses_nothing_and_says_so_and_a_restore_warns_of_it(self) -> None:
        for _ in range(2):
            answer = ctl(self.node, "backup", "create", self.backups, "--moment", "off")
            self.assertTrue(answer.stdout.endswith(b" written (no moment)\n"), answer.stdout)
        self.assertEqual(self.node.json("stats")["cuts.holds"], 0)

        self.assertEqual([create(self.node, self.backups)["keys_read"] for _ in range(2)], [0, 0])
        rows = ctl(None, "backup", "list", self.backups).stdout.decode().splitlines()[1:]
        self.assertEqual([row.split("  ")[-1] for row in rows], ["complete (no moment)"] * 2 + ["complete"] * 2)

        without, *_, newest = self.ids()
        restore = ("restore", self.backups, "--mode", "missing", "--dry-run")
        self.assertRegex(ctl(self.node, *restore, without).stderr.decode(),
                         f"warning: backup {without} has no moment.*the newest backup with a moment is {newest}")
        self.assertNotIn(b"moment", ctl(self.node, *restore).stderr)

    def test_the_cluster_learns_of_attempts_and_of_moments(self) -> None:
        def noted() -> list[bool]:
            statistics = self.node.json("stats")
            kinds = ("attempt", "started", "moment", "missed_moment")
            return [statistics[f"backup.last_{kind}_s"] > 0 for kind in kinds]

        ctl(self.node, "backup", "create", self.node.data / "FORMAT", code=WRONG_USE)
        self.assertEqual(noted(), [True, False, False, False])
        create(self.node, self.backups, "--moment", "off")
        self.assertEqual(noted(), [True, True, False, False])
        create(self.node, self.backups)
        self.assertEqual(noted(), [True, True, True, False])

    def test_jobs_that_start_together_wait_their_turn(self) -> None:
        jobs = [self.start(self.node, "--json", "backup", "create", self.scratch / str(number)) for number in range(6)]
        self.assertEqual([(report["one_moment"], report["warnings"]) for report in map(self.finish, jobs)],
                         [(True, [])] * len(jobs))

    def test_a_moment_is_added_once_one_is_possible(self) -> None:
        ctl(self.node, "fault", "disk-full", "n1", "on")
        wait_until(lambda: self.node.kvctl("put", "key:0", PAIRS["key:0"]).returncode != DONE, "the full disk")
        process = self.start(self.node, "--json", "backup", "create", self.backups)
        wait_until(lambda: list(self.backups.glob("*Z/manifest.json")), "a backup without a moment")
        ctl(self.node, "fault", "disk-full", "n1", "off")

        self.check(self.finish(process), as_state(PAIRS))
        self.assertEqual(self.moments(), [False, True])

    def test_a_lost_cut_gives_two_backups_that_count_as_one(self) -> None:
        oldest, older = (create(self.node, self.backups, "--full", "--moment", "off")["id"] for _ in range(2))
        process = self.start_slowly(self.node, "--full", "--keep", "2")
        fill(self.node, CHANGES)
        self.lose_cut()

        report = self.finish(process)

        self.check(report, as_state({**PAIRS, **CHANGES}))
        self.assertEqual((report["pruned"]["removed"], report["parent"]), ([oldest], report["completes"]))
        self.assertEqual(self.ids(), [older, report["completes"], report["id"]])
        self.assertEqual(self.moments(), [False, False, True])
        self.assertRegex(report["warnings"][0], f"{report['completes']}: .*not of one moment")
        self.assertEqual(self.offline("prune", "--keep", "2")["removed"], [])

    def test_a_lost_cut_without_a_new_one_gives_one_backup_and_says_why(self) -> None:
        process = self.start_slowly(self.node)
        ctl(self.node, "fault", "disk-full", "n1", "on")
        wait_for_no_pins(self.node)

        report = self.finish(process)

        self.check(report, as_state(PAIRS))
        self.assertEqual(self.moments(), [False])
        self.assertRegex(" ".join(report["warnings"]), "not of one moment.*second backup.*failed.*--moment require")
        self.assertGreater(self.node.json("stats")["backup.last_missed_moment_s"], 0)

    def test_a_lost_cut_fails_a_backup_that_requires_it_and_a_dump(self) -> None:
        ctl(self.node, "bucket", "create", "large")
        fill(self.node, numbered(40, "x" * 100_000), "large")
        dump = self.start(self.node, "--bucket", "large", "dump", "--moment")
        dump.stdout.read(1)  # The rest of its first page doesn't fit into the pipe.
        backup = self.start_slowly(self.node, "--bucket", "", "--moment", "require")
        self.lose_cut()

        for process in (dump, backup):
            self.assertRegex(self.finish(process, FAILED)["error"], "cut|moment")
        self.assertEqual(list(self.backups.glob("2*")), [])

    def test_a_dump_of_a_consistent_bucket_goes_on_with_a_warning_after_a_lost_cut(self) -> None:
        large = numbered(40, "x" * 100_000)
        ctl(self.node, "bucket", "create", "large", "--conflict", "consistent")
        fill(self.node, large, "large")
        dump = self.start(self.node, "--bucket", "large", "dump")
        first_byte = dump.stdout.raw.read(1)
        ctl(self.node, "fault", "disk-full", "n1", "on")
        wait_for_no_pins(self.node)

        out, err = dump.communicate(timeout=WAIT_S)

        self.assertEqual(dump.returncode, DONE, err)
        self.assertIn(b"warning: this dump is not of one moment", err)
        self.assertEqual(len(out.splitlines()), len(large))
        self.assertEqual(processes.parse_dump(first_byte + out).keys(), large.keys())

    def test_a_dead_kvctl_stops_no_writes_and_require_starts_anew_once_it_has_a_cut(self) -> None:
        process = self.start_slowly(self.node)
        process.kill()
        process.wait(WAIT_S)
        fill(self.node, CHANGES)
        ctl(self.node, "fault", "disk-full", "n1", "on")
        wait_for_no_pins(self.node)
        ctl(self.node, "backup", "create", self.backups, "--moment", "require", code=FAILED)
        self.assertTrue(list(self.backups.glob("*.partial/checkpoint")))
        ctl(self.node, "fault", "disk-full", "n1", "off")
        wait_until(lambda: self.node.kvctl("put", "key:0", CHANGES["key:0"]).returncode == DONE, "free space")

        report = create(self.node, self.backups, "--moment", "require")

        self.assertEqual((report["resumed"], self.moments()), (False, [True]))
        self.check(report, as_state({**PAIRS, **CHANGES}))

    @unittest.skipUnless(LONG, "it waits for the lease")
    def test_the_pin_of_a_dead_kvctl_goes_and_that_of_a_blocked_one_stays(self) -> None:
        large = numbered(40, "x" * 100_000)
        ctl(self.node, "bucket", "create", "large")
        fill(self.node, large, "large")
        dump = self.start(self.node, "--bucket", "large", "dump", "--moment")
        wait_until(lambda: pins_and_holds(self.node) == (1, 0), "the dump's pin")
        self.start_slowly(self.node, "--bucket", "").kill()
        self.assertEqual(pins_and_holds(self.node), (2, 0))
        fill(self.node, numbered(40), "large")

        time.sleep(LEASE_S)
        wait_until(lambda: pins_and_holds(self.node) == (1, 0), "the lease to end")

        dumped = processes.parse_dump(dump.communicate(timeout=WAIT_S)[0])
        self.assertTrue(dumped == {key: {value} for key, value in large.items()})
        wait_for_no_pins(self.node)


class Roles(MomentCase):
    def test_a_moment_needs_the_right_to_read_all_buckets(self) -> None:
        node = self.enterContext(Cluster(1, flags=("--replicas", "1"), spare=0, tls=True))["n1"]
        ctl(node, "bucket", "create", "bank", "--conflict", "consistent")
        ctl(node, "token", "create", "one", "--role", "read", "--role", "read:bank", "--out", self.scratch / "one")
        node.credentials = self.scratch / "one"
        backup = ("--bucket", "", "backup", "create", self.backups)

        self.assertIn(b"read:*", ctl(node, "dump", "--moment", code=FORBIDDEN).stderr)
        self.assertRegex(ctl(node, "--bucket", "bank", "dump").stderr, rb"warning: .*not of one moment.*read:\*")
        self.assertIn(b"read:*", ctl(node, *backup, "--moment", "require", code=FAILED).stderr)
        self.assertRegex(ctl(node, *backup).stderr, rb"warning: this backup is not of one moment: .*read:\*")
        self.assertEqual(self.moments(), [False])


if __name__ == "__main__":
    unittest.main()
