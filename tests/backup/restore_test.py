"""kvctl restore and kvctl backup verify --against-cluster, on single nodes."""
import hashlib
import json
import random
import shutil
import time
import unittest

from restoring import RestoreCase, content_digest, lines_of, now_ms, numbered, redis
from processes import FAILED, FORBIDDEN, LONG, WRONG_USE, Cluster, Node, keys_seen, wait_joined, wait_until

NOT_MET = 1


def token_of(key):
    return int.from_bytes(hashlib.sha1(key.encode()).digest()[:8], "big")


class TwoNodes(RestoreCase):
    def setUp(self):
        super().setUp()
        self.source = self.enterContext(Node(resp=True))
        self.target = self.enterContext(Node("--enable-faults", resp=True))


class Contents(TwoNodes):
    def test_every_kind_of_key_and_every_bucket_comes_back(self):
        keys = self.fill_with_every_kind(self.source)
        original = self.back_up(self.source)

        self.assertEqual(self.restore(self.target), {"written": keys})

        copy = self.back_up(self.target, into=self.scratch / "copy")
        self.assertEqual(lines_of(copy), lines_of(original))
        self.assertEqual(content_digest(copy), content_digest(original))
        self.assertEqual(self.buckets(self.target), self.buckets(self.source))
        self.compare(self.target)
        self.assertEqual(redis(self.target, ("INCR", "visits"), ("SADD", "tags", "red", "blue"), ("HLEN", "profile")),
                         [43, 1, 2])

    def test_a_restore_writes_to_all_quarters_of_the_ring_at_once_unless_all_members_own_all_keys(self):
        self.fill(self.source, numbered(2000, value="x" * 500))
        self.back_up(self.source)
        two_nodes = self.enterContext(Cluster(2, flags=("--replicas", "1"), spare=0))
        wait_joined(two_nodes["n1"])
        for target, quarters in ((self.target, {0}), (two_nodes["n1"], {0, 1, 2, 3})):
            self.start_slow_restore(target).kill()
            self.assertEqual({token_of(key) >> 62 for key in self.values(target)}, quarters)

    def test_the_newest_backup_is_restored_unless_an_id_is_given(self):
        self.fill(self.source, {"kept": "1", "changed": "old", "deleted": "3"})
        first = self.back_up(self.source)
        self.fill(self.source, {"changed": "new", "added": "4"})
        self.ctl(self.source, "del", "deleted")
        second = self.back_up(self.source)

        report = json.loads(self.ctl(self.target, "--json", "restore", self.backups).stdout)
        self.assertEqual(report, {"id": second.name, "written": 3, "skipped": 0, "expired": 0, "deleted": 0,
                                  "failed": 0})
        self.assertEqual(self.values(self.target), {"kept": "1", "changed": "new", "added": "4"})

        self.restore(self.target, first.name, "--mode", "exact", "--yes")
        self.assertEqual(self.values(self.target), {"kept": "1", "changed": "old", "deleted": "3"})

    def test_what_has_expired_is_skipped_unless_the_times_are_shifted(self):
        self.ctl(self.source, "put", "long", "1", "--ttl", "1h")
        self.ctl(self.source, "put", "forever", "1")
        for seconds in (2, 8, 32):  # A slow machine needs more time to back the key up while it lives.
            self.ctl(self.source, "put", "short", "1", "--ttl", f"{seconds}s")
            backup = self.back_up(self.source, "--full")
            if ("", b"short") in (lines := lines_of(backup)):
                break
        wait_until(lambda: now_ms() > lines["", b"short"]["expires_at_ms"], "the key to expire")

        self.assertEqual(self.restore(self.target), {"written": 2, "expired": 1})
        self.compare(self.target)

        before = now_ms()
        self.assertEqual(self.restore(self.target, "--mode", "overwrite", "--shift-expiry"), {"written": 3})
        after = now_ms()
        shifted = lines_of(self.back_up(self.target, into=self.scratch / "copy"))
        started = json.loads((backup / "manifest.json").read_text())["started_at_ms"]
        shift = shifted["", b"long"]["expires_at_ms"] - lines["", b"long"]["expires_at_ms"]
        self.assertTrue(before - started <= shift <= after - started, shift)
        self.assertEqual(shifted["", b"forever"], lines["", b"forever"])

    def test_siblings_that_need_several_requests_come_back(self):
        self.fill(self.source, {"big": [letter * 9_000_000 for letter in "ab"]})
        self.back_up(self.source)

        self.assertEqual(self.restore(self.target, "--mode", "missing"), {"written": 1})
        self.assertEqual(self.restore(self.target, "--mode", "missing"), {"skipped": 1})
        self.compare(self.target)

    def test_a_hash_and_a_set_that_merges_have_made_too_large_for_one_request_come_back(self):
        rows = [{"key": "heavy", "type": "hash", "fields": {name: name * 7_000_000 for name in "abc"}},
                {"key": "many", "type": "set", "members": [f"{number:040}" for number in range(300_000)]}]
        self.ctl(self.source, "load", "-", stdin="\n".join(map(json.dumps, rows)).encode())
        self.back_up(self.source)

        self.assertEqual(self.restore(self.target), {"written": 2})

        self.compare(self.target)
        self.assertEqual(redis(self.target, ("HLEN", "heavy"), ("HSTRLEN", "heavy", "c"), ("SCARD", "many")),
                         [3, 7_000_000, 300_000])
        self.assertTrue(json.loads(self.target.kvctl("get", "heavy").stdout) == rows[0]["fields"])


class Modes(TwoNodes):
    BACKED_UP = {"a:both": "backup", "a:backup": "backup", "b:backup": "backup"}
    THERE = {"a:both": ["one", "two"], "a:target": "target", "c:target": "target"}

    def setUp(self):
        super().setUp()
        self.fill(self.source, self.BACKED_UP)
        self.back_up(self.source)
        self.fill(self.target, self.THERE)

    def check(self, words, counts, values):
        """A dry run must count the same and change nothing."""
        self.assertEqual(self.restore(self.target, "--dry-run", *(word for word in words if word != "--yes")), counts)
        self.assertEqual(self.values(self.target), self.THERE)
        self.assertEqual(self.restore(self.target, *words), counts)
        self.assertEqual(self.values(self.target), values)

    def test_empty_refuses_a_bucket_with_keys_under_the_prefix(self):
        self.assertRegex(self.refusal(self.target, code=WRONG_USE), "(?s)default bucket.*missing.*overwrite.*exact")
        self.check(("--prefix", "b:"), {"written": 1}, {**self.THERE, "b:backup": "backup"})

    def test_missing_keeps_what_the_target_has(self):
        self.check(("--mode", "missing"), {"written": 2, "skipped": 1}, {**self.BACKED_UP, **self.THERE})

    def test_overwrite_replaces_all_siblings_and_keeps_other_keys(self):
        self.check(("--mode", "overwrite"), {"written": 3}, {**self.THERE, **self.BACKED_UP})

    def test_exact_needs_yes_and_deletes_other_keys_of_the_chosen_buckets(self):
        self.ctl(self.target, "bucket", "create", "other")
        self.fill(self.target, {"a:other": "1"}, "other")
        self.assertIn("--yes", self.refusal(self.target, "--mode", "exact", code=NOT_MET))
        self.check(("--mode", "exact", "--yes"), {"written": 3, "deleted": 2}, self.BACKED_UP)
        self.assertEqual(self.values(self.target, "other"), {"a:other": "1"})

    def test_exact_deletes_nothing_outside_the_prefix(self):
        self.check(("--mode", "exact", "--yes", "--prefix", "a:"), {"written": 2, "deleted": 1},
                   {"a:both": "backup", "a:backup": "backup", "c:target": "target"})

    def test_the_comparison_counts_and_names_what_differs(self):
        answer = self.compare(self.target, code=NOT_MET)
        for kind, key in (("missing", "a:backup"), ("missing", "b:backup"), ("different", "a:both"),
                          ("extra", "c:target")):
            self.assertRegex(answer.stdout.decode(), f"{kind} .*'{key}'")

        self.ctl(self.target, "bucket", "create", "other")
        self.fill(self.target, numbered(30), "other")
        report = json.loads(self.compare(self.target, "--json", code=NOT_MET).stdout)["cluster"]
        self.assertEqual([report[name] for name in ("equal", "missing", "different", "extra")], [0, 2, 1, 32])
        self.assertEqual(len(report["first"]), 20)

    def test_the_comparison_notices_another_expiry(self):
        self.compare(self.source)
        self.ctl(self.source, "put", "a:both", "backup", "--ttl", "1d")
        report = json.loads(self.compare(self.source, "--json", code=NOT_MET).stdout)["cluster"]
        self.assertEqual([report[name] for name in ("equal", "missing", "different", "extra")], [2, 0, 1, 0])


class Buckets(TwoNodes):
    def setUp(self):
        super().setUp()
        self.ctl(self.source, "bucket", "create", "carts")
        self.carts = numbered(100)
        self.fill(self.source, self.carts, "carts")
        self.fill(self.source, {"greeting": "hello"})
        self.back_up(self.source)

    def test_one_bucket_goes_into_another_in_every_mode(self):
        into = ("--bucket", "carts", "--into", "copy")
        self.assertEqual(self.restore(self.target, *into, "--dry-run", "--mode", "missing"), {"written": 100})
        self.assertEqual(set(self.buckets(self.target)), {""})

        self.assertEqual(self.restore(self.target, *into), {"written": 100})
        self.ctl(self.target, "--bucket", "copy", "del", "key:1")
        self.assertEqual(self.restore(self.target, *into, "--mode", "missing"), {"written": 1, "skipped": 99})
        self.fill(self.target, numbered(7, "extra"), "copy")
        self.assertEqual(self.restore(self.target, *into, "--mode", "exact", "--yes"), {"written": 100, "deleted": 7})

        self.assertEqual(set(self.buckets(self.target)), {"", "copy"})
        self.assertEqual((self.values(self.target, "copy"), self.values(self.target)), (self.carts, {}))

    def test_an_empty_name_chooses_the_default_bucket(self):
        self.assertEqual(self.restore(self.target, "--bucket", ""), {"written": 1})
        self.assertEqual(set(self.buckets(self.target)), {""})

    def test_another_conflict_rule_is_refused_before_anything_is_written(self):
        self.ctl(self.target, "bucket", "create", "carts", "--conflict", "lww")
        self.assertRegex(self.refusal(self.target, code=WRONG_USE), "'carts'.*lww.*siblings")
        self.assertEqual(self.values(self.target), {})

    def test_other_settings_stay_and_the_ttl_is_not_applied(self):
        self.ctl(self.target, "bucket", "create", "carts", "--ttl", "1h")
        before = self.buckets(self.target)
        self.assertRegex(self.ctl(self.target, "restore", self.backups).stderr, "'carts'.*ttl.*1h.*none")
        self.assertEqual(self.buckets(self.target), before)
        self.compare(self.target)

    def test_wrong_uses_are_named(self):
        for words, said in ((("--bucket", "cart"), "no bucket 'cart'"), (("--into", "copy"), "--bucket"),
                            (("--bucket", "carts", "--into", "a/b"), "a/b"), (("--mode", "merge"), "overwrite"),
                            (("--rate", "fast"), "fast")):
            with self.subTest(words=words):
                self.assertIn(said, self.refusal(self.target, *words, code=WRONG_USE))
        self.assertEqual((set(self.buckets(self.target)), self.values(self.target)), ({""}, {}))


class Damage(TwoNodes):
    def test_a_damaged_backup_is_named_and_nothing_is_written(self):
        self.ctl(self.source, "bucket", "create", "carts")
        self.fill(self.source, numbered(300))
        parent = self.back_up(self.source)
        self.fill(self.source, {"key:1": "new"})
        self.back_up(self.source)
        file = max(parent.glob("*.jsonl.zst"))
        whole = file.read_bytes()
        middle = len(whole) // 2

        def check(name):
            answer = self.ctl(self.target, "backup", "verify", self.backups, code=FAILED)
            self.assertIn(name, answer.stdout.decode() + answer.stderr)
            self.assertIn(name, self.refusal(self.target, code=FAILED))
            self.assertEqual((set(self.buckets(self.target)), self.values(self.target)), ({""}, {}))

        for damaged in (whole[:middle] + bytes([whole[middle] ^ 1]) + whole[middle + 1:], whole[:middle]):
            file.write_bytes(damaged)
            check(file.name)
        shutil.rmtree(parent)
        check(parent.name)


class Interruptions(TwoNodes):
    def setUp(self):
        super().setUp()
        self.keys = numbered(2000, value="x" * 500)
        self.fill(self.source, self.keys)
        self.back_up(self.source)

    def test_a_killed_restore_goes_on_in_mode_empty(self):
        self.start_slow_restore(self.target).kill()

        counts = self.restore(self.target)

        self.assertGreaterEqual(counts["skipped"], 20)
        self.assertEqual(counts["skipped"] + counts["written"], len(self.keys))
        self.assertEqual(self.values(self.target), self.keys)
        self.assertEqual(self.progress_files(), [])
        self.refusal(self.target, code=WRONG_USE)

    def test_a_killed_restore_in_mode_empty_names_what_clients_wrote_and_mode_missing_keeps_it(self):
        self.start_slow_restore(self.target).kill()
        changed = min(self.values(self.target))
        self.fill(self.target, {changed: "by a client"})

        self.assertRegex(self.refusal(self.target, code=WRONG_USE), f"'{changed}' is not from backup.*--mode missing")
        self.restore(self.target, "--mode", "missing")

        self.assertEqual(self.values(self.target), {**self.keys, changed: "by a client"})

    def interrupt_overwrite(self):
        process = self.start_slow_restore(self.target, "--mode", "overwrite")
        wait_until(lambda: json.loads(self.progress_files()[0].read_text())["keys_done"] > 0, "saved progress")
        process.kill()
        process.wait()
        return json.loads(self.progress_files()[0].read_text())["keys_done"]

    def test_a_killed_overwrite_does_not_write_the_same_keys_again(self):
        done = self.interrupt_overwrite()
        self.assertEqual(self.restore(self.target, "--mode", "overwrite"), {"skipped": done, "written": 2000 - done})
        self.assertEqual(self.values(self.target), self.keys)

    def test_keys_that_were_deleted_after_the_interruption_are_written_again(self):
        self.interrupt_overwrite()
        self.ctl(self.target, "del", "--prefix", "key:", "--yes")
        self.restore(self.target, "--mode", "overwrite")
        self.assertEqual(self.values(self.target), self.keys)

    def test_progress_counts_only_for_the_same_cluster_and_mode_and_for_a_day(self):
        self.start_slow_restore(self.target).kill()
        self.refusal(self.source, code=WRONG_USE)
        [file] = self.progress_files()
        saved = json.loads(file.read_text())
        for text in (json.dumps({**saved, "saved_at_ms": now_ms() - 25 * 3600_000}),
                     json.dumps({**saved, "saved_at_ms": now_ms() + 3600_000}),
                     json.dumps({**saved, "mode": "exact"}), json.dumps({**saved, "keys_done": "many"}), "{", "[]"):
            file.write_text(text)
            self.assertIn("missing", self.refusal(self.target, code=WRONG_USE))

    def test_a_restore_works_without_a_place_for_its_progress(self):
        self.state.touch()
        self.assertIn("can't be resumed", self.ctl(self.target, "restore", self.backups).stderr)
        self.assertEqual(self.values(self.target), self.keys)

    def test_the_backup_directory_may_be_read_only(self):
        def change_times():  # Permissions don't stop root.
            return {path: path.stat().st_mtime_ns for path in [self.backups, *self.backups.rglob("*")]}

        before = change_times()
        for path in before:
            self.addCleanup(path.chmod, 0o700)
            path.chmod(0o500)
        self.assertEqual(self.restore(self.target), {"written": 2000})
        self.assertEqual(change_times(), before)

    def test_keys_that_fail_are_named_and_the_next_run_writes_them(self):
        self.ctl(self.target, "fault", "disk-full", "n1", "on")
        answer = self.ctl(self.target, "--json", "restore", self.backups, code=FAILED)
        self.assertGreater(json.loads(answer.stdout)["failed"], 0)
        self.assertRegex(answer.stderr, r"'key:\d+'.*OUT_OF_SPACE")

        self.ctl(self.target, "fault", "disk-full", "n1", "off")
        self.assertEqual(self.restore(self.target), {"written": 2000})

    def test_the_rate_is_kept(self):
        begun = time.monotonic()
        self.restore(self.target, "--rate", "1MB")
        self.assertGreater(time.monotonic() - begun, 0.8)

    def test_kills_at_random_points_spoil_nothing(self):
        for _ in range(20 if LONG else 4):
            process = self.start(self.target, "restore", self.backups, "--rate", "200KB")
            time.sleep(random.uniform(0, 0.2))
            process.kill()
            process.wait()
            self.assertIn(process.returncode, (-9, 0))
            if keys_seen(self.target) == len(self.keys):
                break
        else:
            self.restore(self.target)
        self.assertEqual(self.values(self.target), self.keys)


class WritesBetweenTwoRuns(TwoNodes):
    """The journal of an interrupted restore says that all keys are done, but the cluster has changed since."""
    KEYS = {**numbered(60, value="monday" * 100), "siblings": ["a", "b"]}

    def setUp(self):
        super().setUp()
        self.fill(self.source, self.KEYS)
        self.monday = self.back_up(self.source).name

    def interrupt(self, *words, **journal):
        process = self.start_slow_restore(self.target, self.monday, *words, rate="1KiB", keys=1)
        process.kill()
        process.wait()
        self.edit_progress(keys_done=len(self.KEYS), **journal)

    def restore_tuesday_from_another_machine(self):
        tuesday = {**dict.fromkeys(self.KEYS, "tuesday"), "added": "tuesday"}
        self.fill(self.source, tuesday)
        self.variables = {"XDG_STATE_HOME": str(self.scratch / "other-state")}
        self.restore(self.target, self.back_up(self.source).name, "--mode", "exact", "--yes")
        self.variables = {}
        return tuesday

    def test_exact_leaves_nothing_of_another_backup(self):
        self.interrupt("--mode", "exact", "--yes")
        self.restore_tuesday_from_another_machine()
        self.assertEqual(self.restore(self.target, self.monday, "--mode", "exact", "--yes"),
                         {"written": len(self.KEYS), "deleted": 1})
        self.assertEqual(self.values(self.target), self.KEYS)

    def test_empty_refuses_to_go_on_after_another_backup(self):
        self.interrupt()
        tuesday = self.restore_tuesday_from_another_machine()
        self.assertIn("has been written to since", self.refusal(self.target, self.monday, code=WRONG_USE))
        self.assertEqual(self.values(self.target), tuesday)

    def test_empty_refuses_to_go_on_beside_a_key_that_the_backup_lacks(self):
        self.interrupt()
        self.fill(self.target, {"added": "by a client"})
        self.assertIn("'added' is not from backup", self.refusal(self.target, code=WRONG_USE))

    def test_overwrite_replaces_another_value_expiry_or_order_of_siblings_and_skips_the_rest(self):
        self.interrupt("--mode", "overwrite")
        self.fill(self.target, {**self.KEYS, "key:1": "changed", "siblings": ["b", "a"]})
        self.ctl(self.target, "put", "key:2", self.KEYS["key:2"], "--ttl", "1d")
        self.assertEqual(self.restore(self.target, "--mode", "overwrite"),
                         {"written": 3, "skipped": len(self.KEYS) - 3})
        self.compare(self.target)

    def test_missing_completes_a_half_written_key_but_keeps_a_later_write(self):
        self.interrupt(mode="missing", partial=[token_of(key) for key in ("siblings", "key:1")])
        self.fill(self.target, {"siblings": "a", "key:1": "by a client"})
        self.restore(self.target, "--mode", "missing")
        self.assertEqual(self.values(self.target), {**self.KEYS, "key:1": "by a client"})

    def test_empty_fails_on_a_half_written_key_that_a_client_has_replaced(self):
        self.interrupt(partial=[token_of("siblings")])
        self.fill(self.target, {"siblings": "by a client"})
        self.assertRegex(self.refusal(self.target, code=FAILED), "'siblings' failed.*not from this backup")
        self.assertEqual(self.values(self.target)["siblings"], "by a client")


class SeveralSeries(TwoNodes):
    def setUp(self):
        super().setUp()
        self.ctl(self.source, "bucket", "create", "carts")
        self.fill(self.source, {"ada": "milk"}, "carts")
        self.fill(self.source, {"order": "1"})
        self.everything = self.back_up(self.source).name

    def test_a_newer_backup_of_one_bucket_is_not_taken_for_all_buckets(self):
        carts = self.back_up(self.source, "--bucket", "carts").name
        named = f"(?s)holds only bucket 'carts'.*{carts} \\(bucket 'carts'.*{self.everything} \\(all buckets"
        self.assertRegex(self.refusal(self.target, code=WRONG_USE), named)
        self.assertRegex(self.compare(self.source, code=WRONG_USE).stderr, named)
        self.assertRegex(self.ctl(self.source, "backup", "verify", self.backups).stderr,
                         f"warning: the backup {self.everything} .* not verified")
        self.assertEqual(self.ctl(self.source, "backup", "verify", self.backups, carts).stderr, "")

        self.back_up(self.source)
        self.assertEqual(self.restore(self.target), {"written": 2})

    def test_a_bucket_comes_from_the_newest_backup_that_has_it(self):
        self.fill(self.source, {"ada": "tea"}, "carts")
        self.back_up(self.source, "--bucket", "carts")
        for bucket, values in (("carts", {"ada": "tea"}), ("", {"order": "1"})):
            self.restore(self.target, "--bucket", bucket)
            self.assertEqual(self.values(self.target, bucket), values)
            self.compare(self.target, "--bucket", bucket)

    def test_a_consistent_bucket_needs_an_id_if_only_an_older_backup_has_a_moment(self):
        self.ctl(self.source, "bucket", "create", "bank", "--conflict", "consistent")
        older = self.back_up(self.source).name
        newest = self.back_up(self.source, "--moment", "off").name

        for words in ((), ("--bucket", "bank")):
            self.assertRegex(self.refusal(self.target, *words, code=WRONG_USE),
                             f"(?s)half of an atomic write.*\n  {newest} .*\n  {older} ")
        self.assertEqual(self.restore(self.target, "--bucket", "carts"), {"written": 1})
        self.assertEqual(self.restore(self.target, newest, "--mode", "missing"), {"written": 1, "skipped": 1})

    def test_backups_of_two_clusters_need_an_id(self):
        theirs = self.back_up(self.target, "--full").name
        for words in ((), ("--bucket", "")):
            self.assertRegex(self.refusal(self.source, "--mode", "exact", "--yes", *words, code=WRONG_USE),
                             f"(?s)several clusters.*{theirs} .*{self.everything} ")
        self.assertEqual(self.values(self.source), {"order": "1"})
        self.assertEqual(self.restore(self.target, self.everything), {"written": 2})


class Roles(RestoreCase):
    def test_a_restore_needs_the_role_admin_and_a_comparison_only_reads(self):
        node = self.enterContext(Cluster(1, flags=("--replicas", "1"), tls=True))["n1"]
        admin, writer = node.credentials, self.scratch / "writer.json"
        self.ctl(node, "token", "create", "writer", "--role", "write:*", "--out", writer)
        self.fill(node, {"greeting": "hello"})
        self.back_up(node)
        self.ctl(node, "del", "greeting")

        node.credentials = writer
        self.assertRegex(self.refusal(node, code=FORBIDDEN), "admin.*writer")
        self.compare(node, code=NOT_MET)
        node.credentials = admin
        self.assertEqual(self.restore(node), {"written": 1})


if __name__ == "__main__":
    unittest.main()
