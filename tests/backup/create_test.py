"""kvctl backup create against real nodes."""
import fcntl
import json
import os
import pty
import random
import re
import resource
import select
import signal
import subprocess
import time
import unittest
import unittest.mock

from backups import (BackupCase, as_state, b64, command, create, ctl, delete, fill, lines_in, manifest_of,
                     numbered, position_of, processes, state_of)
from connections import Connection
from processes import DONE, FAILED, FORBIDDEN, LONG, WAIT_S, WRONG_USE, Cluster, Node, wait_until

LIVE = ("--moment", "off")


class OneNode(BackupCase):
    def setUp(self):
        super().setUp()
        self.node = self.enterContext(Node(resp=True))

    def create(self, *flags):
        return create(self.node, self.backups, *flags)


class Contents(OneNode):
    def test_keeps_every_kind_of_key_and_every_bucket(self):
        ctl(self.node, "bucket", "create", "empty", "--conflict", "lww", "--ttl", "1h")
        ctl(self.node, "bucket", "create", "carts")
        ctl(self.node, "--bucket", "carts", "put", "k", "milk")
        ctl(self.node, "put", "--key-b64", b64(b"\0\xff\n"), "")
        ctl(self.node, "put", "deleted", "x")
        ctl(self.node, "del", "deleted")
        ctl(self.node, "incr", "counter", "7")
        for value in ("older", "newer"):
            ctl(self.node, "put", "both", value, "--context", "")
        with Connection(self.node.resp_port) as redis:
            redis.exchange([("HSET", "hash", "f", "1"), ("SADD", "set", "m"), ("SET", "k", "v"),
                            ("PEXPIREAT", "k", "4000000000000")])

        report = self.create()

        self.check(report, {
            ("carts", b"k"): {"value_b64": b64("milk")},
            ("", b"\0\xff\n"): {"value_b64": ""},
            ("", b"counter"): {"value_b64": b64("7")},
            ("", b"both"): {"siblings_b64": [b64("older"), b64("newer")]},
            ("", b"hash"): {"type": "hash", "fields_b64": {b64("f"): b64("1")}},
            ("", b"set"): {"type": "set", "members_b64": [b64("m")]},
            ("", b"k"): {"value_b64": b64("v"), "expires_at_ms": 4_000_000_000_000}})
        self.assertEqual([(one["name"], one["conflict"], one["ttl_ms"])
                          for one in manifest_of(self.backups / report["id"])["buckets"]],
                         [("", "siblings", 0), ("carts", "siblings", 0), ("empty", "lww", 3_600_000)])
        self.assertEqual([report[name] for name in ("parent", "keys_written", "keys_gone", "degraded", "warnings")],
                         [None, 7, 0, False, []])

    def test_files_are_private_sorted_and_readable_with_ordinary_tools(self):
        for bucket in ("", "a", "b"):
            if bucket:
                ctl(self.node, "bucket", "create", bucket)
            fill(self.node, numbered(300), bucket)

        report = self.create()

        folder = self.backups / report["id"]
        self.assertRegex(report["id"], r"^\d{8}T\d{6}Z$")
        self.assertEqual(report["bytes_written"], sum(file.stat().st_size for file in folder.iterdir()
                                                      if file.name != "manifest.sha256"))
        for path in (self.backups, *self.backups.rglob("*")):
            self.assertEqual(path.stat().st_mode & 0o777, 0o700 if path.is_dir() else 0o600, path)
        for file in folder.glob("*.jsonl.zst"):
            positions = list(map(position_of, lines_in(file)))
            self.assertEqual(positions, sorted(positions))
            self.assertEqual({f"{token[0] >> 2:02x}.jsonl.zst" for token, _, _ in positions}, {file.name})
        subprocess.run(["sha256sum", "--quiet", "--check", "manifest.sha256"], cwd=folder, check=True)

    def test_only_a_backup_of_all_buckets_is_noted_in_the_status(self):
        self.create("--bucket", "")
        self.assertFalse([name for name, value in self.node.json("status").items() if "backup" in name and value])
        self.create()
        self.assertTrue([name for name, value in self.node.json("status").items() if "backup" in name and value])

    @unittest.skipUnless(LONG, "it stores 384 MiB")
    def test_memory_stays_bounded_with_large_values_in_many_buckets(self):
        # All keys lie in the three slices that are read first, so their values are under way together.
        value = self.scratch / "value"
        value.write_bytes(b"v" * (16 << 20))
        buckets = [f"b{i}" for i in range(24)]
        for i, bucket in enumerate(buckets):
            key = next(key for key in map(str, range(10_000))
                       if position_of({"bucket": bucket, "key_b64": b64(key)})[0][0] >> 2 == i % 3)
            ctl(self.node, "bucket", "create", bucket)
            ctl(self.node, "--bucket", bucket, "put", key, "--file", value)

        process = self.start(self.node, "--json", "backup", "create", self.backups, "--rate", "2GB")
        _, status, usage = os.wait4(process.pid, 0)

        self.assertEqual(status, 0, process.stderr.read())
        self.assertEqual(self.offline("verify")["keys"], len(buckets))
        if not re.search("[at]san", str(processes.BIN)):
            self.assertLess(usage.ru_maxrss, 256 << 10)


class Increments(OneNode):
    def purge(self) -> None:
        wait_until(lambda: ctl(self.node, "purge") and self.node.json("stats")["transient.records"] == 0, "the purge")

    def test_cost_follows_the_changes(self):
        chance = random.Random(1)
        pairs = {f"key:{i}": chance.randbytes(500).hex() for i in range(6000)}
        fill(self.node, pairs)
        full = self.create()

        unchanged = self.create()
        self.assertEqual((unchanged["parent"], unchanged["keys_read"]), (full["id"], 0))
        self.assertEqual(unchanged["content_digest"], full["content_digest"])
        self.assertEqual(sorted(os.listdir(self.backups / unchanged["id"])), ["manifest.json", "manifest.sha256"])

        chosen = chance.sample(sorted(pairs), 60)
        changes = {key: chance.randbytes(500).hex() for key in chosen[:40]}
        fill(self.node, changes)
        delete(self.node, chosen[40:])
        changed = self.create()
        self.assertEqual((changed["keys_written"], changed["keys_gone"]), (40, 20))
        self.assertLessEqual(changed["bytes_written"], 0.03 * full["bytes_written"])
        self.assertLess(changed["bytes_read"], 0.1 * full["bytes_read"])
        self.check(changed, as_state({key: value for key, value in {**pairs, **changes}.items()
                                      if key not in chosen[40:]}))
        self.assertEqual(self.create()["keys_read"], 0)
        self.assertEqual(self.create("--full")["content_digest"], changed["content_digest"])

    def test_without_a_moment_no_unchanged_key_is_read_either(self) -> None:
        fill(self.node, numbered(100))
        self.assertEqual([self.create(*LIVE)["keys_read"] for _ in range(2)], [100, 0])

    def test_siblings_that_expire_one_by_one_are_read_again_but_written_only_when_they_change(self) -> None:
        for value, flags in (("lasting", ()), ("brief", ("--ttl", "1h"))):
            ctl(self.node, "put", "k", value, "--context", "", *flags)
        self.create(*LIVE)
        report = self.create(*LIVE)
        self.assertEqual((report["keys_read"], report["keys_written"]), (1, 0))

    def test_a_backup_of_one_bucket_finds_its_changes_among_other_buckets(self) -> None:
        ctl(self.node, "bucket", "create", "a")
        fill(self.node, numbered(3000))
        fill(self.node, numbered(300), "a")
        self.create("--bucket", "a", *LIVE)
        fill(self.node, numbered(50, "changed"))
        fill(self.node, numbered(5, "changed"), "a")
        delete(self.node, ["key:299"], "a")

        report = self.create("--bucket", "a", *LIVE)

        self.assertEqual((report["keys_read"], report["keys_written"], report["keys_gone"]), (5, 5, 1))
        self.check(report, as_state({**numbered(299), **numbered(5, "changed")}, "a"))

    def test_a_key_that_lived_only_during_a_backup_is_not_in_the_next_one(self) -> None:
        def pause_at(pattern: str) -> None:
            wait_until(lambda: list(self.backups.glob(pattern)), pattern)
            process.send_signal(signal.SIGSTOP)

        kept, brief = numbered(2000), {f"brief:{i}": "x" for i in range(100)}
        fill(self.node, kept)
        process = self.start(self.node, "backup", "create", self.backups, "--rate", "60KB", *LIVE)
        pause_at("*/00.jsonl.zst")
        fill(self.node, brief)
        process.send_signal(signal.SIGCONT)
        pause_at("*/20.jsonl.zst")
        delete(self.node, brief)
        self.purge()
        process.send_signal(signal.SIGCONT)
        self.assertEqual(process.wait(5 * WAIT_S), DONE)

        self.check(self.create(*LIVE), as_state(kept))

    def test_random_changes_add_up_with_few_and_many_partitions(self):
        for partitions in (8, 1024):
            with self.subTest(partitions), Node("--partitions", str(partitions)) as node:
                self.backups = self.scratch / str(partitions)
                chance = random.Random(partitions)
                ctl(node, "bucket", "create", "b")
                model = {"": numbered(2000), "b": numbered(2000)}
                for bucket, pairs in model.items():
                    fill(node, pairs, bucket)
                parent = create(node, self.backups)["id"]
                for count in (1, 30, 5, 800):
                    for bucket, pairs in model.items():
                        changes = {f"key:{chance.randrange(2500)}": str(chance.random()) for _ in range(count)}
                        pairs.update(changes)
                        fill(node, changes, bucket)
                        gone = chance.sample(sorted(pairs), count // 2 + 1)
                        delete(node, gone, bucket)
                        model[bucket] = {key: value for key, value in pairs.items() if key not in gone}
                    report = create(node, self.backups)
                    self.assertEqual(report["parent"], parent)
                    self.check(report, {**as_state(model[""]), **as_state(model["b"], "b")})
                    parent = report["id"]

    def test_keys_of_a_dropped_bucket_and_expired_keys_are_gone(self):
        fill(self.node, numbered(200))
        ctl(self.node, "bucket", "create", "b")
        fill(self.node, numbered(20), "b")
        self.create()
        ctl(self.node, "bucket", "drop", "b", "--yes")
        ctl(self.node, "bucket", "create", "b")
        fill(self.node, {"key:1": "again"}, "b")
        state = {**as_state(numbered(200)), **as_state({"key:1": "again"}, "b")}
        report = self.create()
        self.assertEqual((report["keys_written"], report["keys_gone"]), (1, 19))
        self.check(report, state)

        ctl(self.node, "put", "brief", "v", "--ttl", "2s")
        self.create()
        wait_until(lambda: self.node.kvctl("exists", "brief").returncode == 1, "the key to expire")
        self.check(self.create(), state)

    def test_a_full_backup_follows_30_increments(self):
        fill(self.node, numbered(3))
        kinds = [self.create(*LIVE)["kind"] for _ in range(31)]
        self.assertEqual(len(self.offline("verify")["chain"]), 31)
        self.assertEqual([*kinds, self.create()["kind"]], ["full", *["incremental"] * 30, "full"])

    def test_a_full_backup_follows_increments_that_outgrow_it(self):
        fill(self.node, numbered(3))
        self.create()
        fill(self.node, numbered(100))
        self.assertEqual([self.create()["kind"] for _ in range(2)], ["incremental", "full"])

    def test_a_full_backup_follows_damage(self):
        fill(self.node, numbered(50))
        first = self.create()
        self.create()
        file = next((self.backups / first["id"]).glob("*.zst"))
        file.write_bytes(file.read_bytes()[:-1])

        report = self.create()

        self.assertIsNone(report["parent"])
        self.assertIn(f"{first['id']}/{file.name}", report["warnings"][0])
        self.check(report, as_state(numbered(50)))

    def test_each_choice_of_buckets_has_its_own_chain_and_count(self):
        ctl(self.node, "bucket", "create", "a")
        fill(self.node, numbered(5))
        fill(self.node, numbered(3), "a")
        everything, first = self.create(), self.create("--bucket", "a")
        self.check(first, as_state(numbered(3), "a"))
        self.assertIsNone(first["parent"])

        second = self.create("--bucket", "a", "--full", "--keep", "1")

        self.assertEqual(second["pruned"]["removed"], [first["id"]])
        self.assertEqual(self.ids(), [everything["id"], second["id"]])
        self.assertEqual(self.create()["parent"], everything["id"])


class Interruptions(OneNode):
    PAIRS = numbered(2000)

    def setUp(self):
        super().setUp()
        fill(self.node, self.PAIRS)

    def start_slowly(self, *flags):
        """Returns the process and its folder, once a checkpoint has a file."""
        process = self.start(self.node, "backup", "create", self.backups, "--rate", "10KB", *flags)
        wait_until(lambda: list(self.backups.glob("*.partial/checkpoint")), "a checkpoint")
        return process, next(self.backups.glob("*.partial"))

    def interrupt(self, *flags):
        process, partial = self.start_slowly(*flags)
        process.kill()
        process.wait(WAIT_S)
        return partial

    def test_goes_on_and_adds_a_moment_with_what_changed_meanwhile(self):
        partial = self.interrupt()
        self.assertEqual(self.ids(), [])
        changes = numbered(500, "changed")
        fill(self.node, changes)

        report = self.create()

        self.assertEqual((report["completes"], report["resumed"], report["one_moment"]), (partial.stem, True, True))
        self.assertEqual(self.ids(), [partial.stem, report["id"]])
        self.check(report, as_state({**self.PAIRS, **changes}))

    def test_goes_on_without_a_moment_and_the_next_backup_has_what_changed_meanwhile(self) -> None:
        partial = self.interrupt()
        changes = numbered(500, "changed")
        fill(self.node, changes)

        report = self.create(*LIVE)

        self.assertEqual((report["id"], report["resumed"], report["keys"]), (partial.stem, True, 2000))
        self.assertLess(report["keys_read"], 2000)
        self.assertFalse(report["one_moment"])
        self.check(self.create(*LIVE), as_state({**self.PAIRS, **changes}))

    def test_trusts_no_file_of_the_interrupted_run(self):
        partial = self.interrupt()
        for file in partial.glob("*.zst"):
            file.write_bytes(bytes(file.stat().st_size))
        self.check(self.create(*LIVE), as_state(self.PAIRS))

    def test_starts_anew_if_the_checkpoint_is_damaged(self):
        checkpoint = self.interrupt() / "checkpoint"
        checkpoint.write_text(checkpoint.read_text().replace('"keys":', '"keys":1', 1))
        report = self.create()
        self.assertFalse(report["resumed"])
        self.check(report, as_state(self.PAIRS))
        self.assertEqual(list(self.backups.glob("*.partial")), [])

    def test_fails_if_a_bucket_is_dropped_meanwhile(self):
        ctl(self.node, "bucket", "create", "b")
        process, _ = self.start_slowly(*LIVE)
        process.send_signal(signal.SIGSTOP)
        ctl(self.node, "bucket", "drop", "b", "--yes")
        process.send_signal(signal.SIGCONT)
        self.assertEqual(process.wait(WAIT_S), FAILED)
        self.assertIn(b"'b'", process.stderr.read())
        self.assertEqual(self.ids(), [])
        self.assertFalse(self.create()["resumed"])

    def test_kills_at_random_points_spoil_nothing(self):
        chance = random.Random(2)
        started = time.monotonic()
        self.create()
        seconds = time.monotonic() - started
        for i in range(60 if LONG else 8):
            fill(self.node, numbered(100, f"round {i}"))
            # With a moment, most kills would hit the second that kvctl must wait after the last cut.
            process = self.start(self.node, "backup", "create", self.backups, "--keep", "2", *LIVE, *["--full"][:i % 2])
            time.sleep(chance.uniform(0, 1.2 * seconds))
            process.kill()
            process.wait(WAIT_S)
            for backup in self.ids():
                self.offline("verify", backup)
        self.create()
        self.check(self.create(), as_state({**self.PAIRS, **numbered(100, f"round {i}")}))
        self.assertEqual(sorted(os.listdir(self.backups)), sorted([*self.ids(), "FORMAT", "LOCK"]))

    def test_a_full_disk_spoils_nothing(self):
        first = self.create()
        for size in (100, 5000):  # too small for a slice, and too small for a manifest
            answer = ctl(self.node, "backup", "create", self.backups, "--full", code=FAILED, restore_signals=False,
                         preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (size, size)))
            self.assertIn(b"OUT_OF_SPACE: can't write " + bytes(self.backups), answer.stderr)
            self.assertEqual(self.ids(), [first["id"]])
        self.check(self.create(), as_state(self.PAIRS))

    def test_shows_its_rate_and_the_time_left(self):
        terminal, stderr = pty.openpty()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, stderr)
        self.start(self.node, "backup", "create", self.backups, "--rate", "10KB", stderr=stderr)
        shown = bytearray()

        def has_shown():
            shown.extend(os.read(terminal, 4096) if select.select([terminal], [], [], 0)[0] else b"")
            return re.search(rb"backing up: \d+ keys, .*/s \(\d+ % done, \d+ (s|min) left\)", shown)

        wait_until(has_shown, "the progress")

    def test_the_backup_of_the_timer_runs_at_nice_10(self):
        unit = (processes.ROOT / "packaging/ringkv-backup.service").read_text()
        of_unit = sum(map(int, re.findall(r"(?m)^Nice=(.*)", unit)))
        process, _ = self.start_slowly()

        inherited = os.getpriority(os.PRIO_PROCESS, 0)
        self.assertEqual(os.getpriority(os.PRIO_PROCESS, process.pid), min(inherited + 10, 19))
        self.assertEqual(of_unit, 0, "kvctl's step would add to the unit's")

    def test_keeps_to_the_rate(self):
        started = time.monotonic()
        report = self.create("--rate", "100KB")
        self.assertGreater(time.monotonic() - started, report["bytes_read"] / 100_000 - 0.2)


class Refusals(OneNode):
    def refusal(self, directory, *flags, code=WRONG_USE):
        return ctl(self.node, "backup", "create", directory, *flags, code=code).stderr.decode()

    def test_wrong_uses_leave_nothing_behind(self):
        for flags, cause in ((("--bucket", "nope"), "nope"), (("--keep", "0"), "at least 1"),
                             (("--keep", "-1"), "at least 1"), (("--rate", "50"), "50MB"),
                             (("--moment", "on"), "prefer, require and off")):
            self.assertIn(cause, self.refusal(self.backups, *flags))
        self.assertFalse(self.backups.exists())
        (self.scratch / "notes").write_text("mine")
        self.assertIn("holds other files", self.refusal(self.scratch))
        self.assertIn("isn't a directory", self.refusal(self.scratch / "notes"))
        self.assertEqual(os.listdir(self.scratch), ["notes"])

    def test_another_cluster_needs_full(self):
        with Node() as other:
            theirs = create(other, self.backups)
        self.assertRegex(self.refusal(self.backups), f"{theirs['cluster_id']}.*--full")
        ours = self.create("--full", "--keep", "1")
        self.assertEqual(self.ids(), [theirs["id"], ours["id"]])
        self.assertEqual(self.create()["parent"], ours["id"])

    def test_a_reader_keeps_it_out(self):
        self.create()
        with open(self.backups / "LOCK") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH)
            self.assertIn("is in use", self.refusal(self.backups, code=FAILED))
            self.offline("verify")


class Roles(BackupCase):
    def test_needs_the_right_to_read_what_it_copies(self):
        cluster = self.enterContext(Cluster(nodes=2, spare=0, tls=True))
        node = cluster["n1"]
        ctl(node, "bucket", "create", "a")
        fill(node, numbered(20), "a")
        for name, role in (("all", "read:*"), ("one", "read:a"), ("monitor", "monitor")):
            ctl(node, "token", "create", name, "--role", role, "--out", self.scratch / name)
        processes.wait_converged(node)

        for name, flags in (("one", ()), ("one", ("--bucket", "")), ("monitor", ()), ("monitor", ("--bucket", "a"))):
            node.credentials = self.scratch / name
            self.assertIn(b"read", ctl(node, "backup", "create", self.backups, *flags, code=FORBIDDEN).stderr)
        self.assertFalse(self.backups.exists())
        for name, flags in (("all", ()), ("one", ("--bucket", "a"))):
            node.credentials = self.scratch / name
            report = create(node, self.backups, "--strict", *flags)
            self.assertEqual((report["one_moment"], len(report["warnings"])), (False, 1) if flags else (True, 0))
            self.check(report, as_state(numbered(20), "a"))


class WithoutFingerprints(BackupCase):
    """A token for one bucket may not read fingerprints, so its backups have the earlier formats."""

    def setUp(self):
        super().setUp()
        self.node = self.enterContext(Cluster(1, flags=("--replicas", "1"), spare=0, tls=True))["n1"]
        ctl(self.node, "token", "create", "one", "--role", "read:b", "--out", self.scratch / "one")

    def create(self):
        with unittest.mock.patch.object(self.node, "credentials", self.scratch / "one"):
            return create(self.node, self.backups, "--bucket", "b", *LIVE)

    def format_of(self, report):
        return manifest_of(self.backups / report["id"])["format"], (self.backups / "FORMAT").read_text().split()[-1]

    def test_an_increment_lists_a_group_once_and_fetches_few_changes_or_reads_many(self):
        ctl(self.node, "bucket", "create", "b", "--separator", ":")
        fill(self.node, numbered(1000), "b")
        self.assertEqual(self.format_of(self.create()), (2, "2"))

        fill(self.node, {"key:9": "new"}, "b")
        delete(self.node, ["key:999"], "b")
        few = self.create()
        self.assertEqual((few["keys_read"], few["keys_written"], few["keys_gone"]), (1000, 1, 1))
        self.check(few, as_state({**numbered(999), "key:9": "new"}, "b"))

        fill(self.node, numbered(1000, "new"), "b")
        many = self.create()
        self.assertEqual(many["keys_written"], 1000)
        self.assertLess(many["keys_read"], 1200)  # Listing each key and then fetching it would read 2,000.
        self.check(many, as_state(numbered(1000, "new"), "b"))

    def test_a_chain_has_one_kind_of_hash_and_both_kinds_have_the_same_content_digest(self):
        ctl(self.node, "bucket", "create", "b")
        fill(self.node, numbered(100), "b")

        reports = [self.create(), create(self.node, self.backups, "--bucket", "b"), self.create()]

        self.assertEqual([manifest_of(self.backups / one["id"])["format"] for one in reports], [1, 3, 1])
        self.assertEqual(self.format_of(reports[-1]), (1, "3"))
        self.assertEqual({(one["kind"], one["content_digest"]) for one in reports},
                         {("full", reports[0]["content_digest"])})


class Degraded(BackupCase):
    def test_members_that_are_down(self):
        cluster = self.enterContext(Cluster(nodes=3, spare=0))
        node = cluster["n1"]
        processes.wait_joined(node)
        ctl(node, "bucket", "create", "fast", "--w", "1")
        fill(node, numbered(500))
        processes.wait_converged(node)
        first = create(node, self.backups, "--strict")
        self.assertEqual(create(node, self.backups, "--strict")["keys_read"], 0)

        # The node that kvctl was given dies during the backup.
        process = self.start(cluster["n3"], "--json", "backup", "create", self.backups, "--full", "--rate", "10KB",
                             *LIVE)
        wait_until(lambda: list(self.backups.glob("*.partial/*.zst")), "the backup to begin")
        cluster["n3"].end(signal.SIGKILL)
        out, err = process.communicate(timeout=5 * WAIT_S)
        self.assertEqual(process.returncode, DONE, err)
        self.assertEqual(json.loads(out)["content_digest"], first["content_digest"])
        self.assertRegex(json.loads(out)["warnings"][0], r"read from 2 owners, and 3 are needed")

        fill(node, numbered(10, "changed"))
        before = self.ids()
        self.assertIn(b"n3 was down", ctl(node, "backup", "create", self.backups, "--strict", code=FAILED).stderr)
        self.assertEqual(self.ids(), before)
        report = create(node, self.backups)
        self.assertTrue(report["degraded"])
        self.assertIn("n3 was down", report["warnings"][0])
        self.check(report, as_state({**numbered(500), **numbered(10, "changed")}))
        self.assertRegex(ctl(None, "backup", "list", self.backups).stdout.decode(), f"{report['id']} .* degraded\n")

        cluster["n2"].end(signal.SIGKILL)
        answer = ctl(node, "--timeout", "1s", "backup", "create", self.backups, code=FAILED)
        self.assertRegex(answer.stderr, rb"partition \d+: .* owners")
        self.assertEqual(self.ids(), [*before, report["id"]])

    def test_has_a_write_that_only_one_owner_holds(self):
        cluster = self.enterContext(Cluster(nodes=3, spare=0, flags=(*processes.ROUNDS_OFF, *processes.HINTS_OFF)))
        node = cluster["n1"]
        processes.wait_joined(node)
        ctl(node, "bucket", "create", "fast", "--w", "1", "--r", "1")
        fill(node, {"first": "v"})
        processes.wait_converged(node)
        create(node, self.backups)
        processes.cut_off(cluster, "n3")
        ctl(cluster["n3"], "--bucket", "fast", "put", "k", "v")
        cluster["n3"].end()
        processes.heal(node)
        cluster["n3"].start()
        cluster.wait_all_up()
        wait_until(lambda: subprocess.run(command(node, "backup", "create", self.backups, "--strict"),
                                          capture_output=True).returncode == DONE, "a backup that isn't degraded")
        self.assertEqual(state_of(self.backups / self.ids()[-1]),
                         {**as_state({"first": "v"}), **as_state({"k": "v"}, "fast")})


if __name__ == "__main__":
    unittest.main()
