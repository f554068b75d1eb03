"""Backups, restores, dumps, loads and deletes by prefix in ordered buckets."""
import base64
import hashlib
import json
import unittest

from backups import as_state, lines_in, manifest_of, position_of, state_of
from restoring import RestoreCase, content_digest
from processes import FAILED, LONG, WRONG_USE, Cluster, Node, wait_until

NOT_MET = 1
# Keys that are a group's name, that are prefixes of each other, and that have both separators of these tests.
MAIL = {"ada": "own group", "ada/": "empty rest", "adam/1": "neighbour", "/1": "empty group", "x:y/z": "both",
        **{f"{name}/{i}:{i % 3}": f"value {i}" for name in ("ada", "bob", "eve") for i in range(150)}}


def starting_with(prefix, pairs):
    return {key: value for key, value in pairs.items() if key.startswith(prefix)}


def without(prefix, pairs):
    return {key: value for key, value in pairs.items() if not key.startswith(prefix)}


class OrderedCase(RestoreCase):
    def setUp(self):
        super().setUp()
        self.source = self.enterContext(Node())
        self.make_bucket(self.source, "mail", "/")
        self.fill(self.source, MAIL, "mail")

    def make_bucket(self, node, name, separator):
        self.ctl(node, "bucket", "create", name, *(("--separator", separator) if separator else ()))

    def drop_bucket(self, node, name):
        self.ctl(node, "bucket", "drop", name, "--yes")

    def delete_prefix(self, node, prefix):
        answer = self.ctl(node, "--json", "--bucket", "mail", "del", "--prefix", prefix, "--yes")
        return json.loads(answer.stdout)["deleted"]

    def check(self, backup, pairs):
        self.assertEqual(state_of(backup), as_state(pairs, "mail"))
        self.compare(self.source, backup.name)


class Creating(OrderedCase):
    def test_the_files_are_sorted_by_the_tokens_of_the_groups(self):
        backup = self.back_up(self.source)
        self.check(backup, MAIL)
        for file in backup.glob("*.jsonl.zst"):
            positions = [position_of(line, b"/") for line in lines_in(file)]
            self.assertEqual(positions, sorted(positions))
            self.assertEqual({f"{token[0] >> 2:02x}" for token, _, _ in positions}, {file.name[:2]})

    def test_the_manifest_has_the_separators(self):
        manifest = manifest_of(self.back_up(self.source))
        self.assertEqual([bucket.get("separator_b64") for bucket in manifest["buckets"]], [None, "Lw=="])

    def test_increments_have_few_or_many_changes_of_a_group(self):
        parent = self.back_up(self.source)
        state = MAIL
        for changes, deleted in (({"ada": "new", "ada/": "new", "ada/77:2": "new", "bob/999": "added"}, "bob/14"),
                                 (dict.fromkeys(starting_with("eve/", MAIL), "new"), "ada/1")):
            self.fill(self.source, changes, "mail")
            gone = self.delete_prefix(self.source, deleted)
            state = without(deleted, {**state, **changes})
            backup = self.back_up(self.source)
            self.assertEqual(manifest_of(backup)["parent"], parent.name)
            self.assertEqual(sum(len(lines_in(file)) for file in backup.glob("*.zst")), len(changes) + gone)
            self.check(backup, state)
            parent = backup
        self.assertEqual(content_digest(parent), content_digest(self.back_up(self.source, "--full")))

    def test_an_increment_lists_the_keys_of_a_dropped_bucket_as_gone(self):
        full = self.back_up(self.source)
        self.drop_bucket(self.source, "mail")
        backup = self.back_up(self.source)
        self.assertEqual(manifest_of(backup)["parent"], full.name)
        self.check(backup, {})

    def test_a_backup_is_full_if_a_bucket_has_come_back_with_another_separator(self):
        self.back_up(self.source)
        for separator, is_full in (("/", False), (":", True), (None, True), ("/", True)):
            self.drop_bucket(self.source, "mail")
            self.make_bucket(self.source, "mail", separator)
            self.fill(self.source, without("eve", MAIL), "mail")
            backup = self.back_up(self.source)
            self.assertEqual("parent" not in manifest_of(backup), is_full, separator)
            self.check(backup, without("eve", MAIL))
            self.back_up(self.source, "--full")  # The size of the increments is now no reason for a full backup.


class Restoring(OrderedCase):
    def setUp(self):
        super().setUp()
        self.target = self.enterContext(Node())

    def test_a_missing_bucket_is_made_with_its_separator(self):
        self.make_bucket(self.source, "binary", r"\xff")
        self.fill(self.source, {b"a\xff1": "1", b"a\xff2": "2"}, "binary")
        original = self.back_up(self.source)
        self.assertEqual(self.restore(self.target), {"written": len(MAIL) + 2})
        self.assertEqual(self.buckets(self.target), self.buckets(self.source))
        self.assertEqual(content_digest(self.back_up(self.target, into=self.scratch / "again")),
                         content_digest(original))

    def test_one_group_is_restored_into_a_new_bucket(self):
        self.back_up(self.source)
        words = ("--bucket", "mail", "--into", "old-mail", "--prefix", "ada/")
        self.assertEqual(self.restore(self.target, *words, "--dry-run"), {"written": 151})
        self.assertEqual(self.restore(self.target, *words), {"written": 151})
        self.assertEqual(self.buckets(self.target)["old-mail"]["separator"], "/")
        self.assertEqual(self.values(self.target, "old-mail"), starting_with("ada/", MAIL))
        self.assertIn("is not empty", self.refusal(self.target, *words, code=WRONG_USE))

    def test_exact_takes_back_one_group_and_leaves_the_others(self):
        self.back_up(self.source)
        self.fill(self.source, {"ada/0:0": "changed", "ada/new": "added", "bob/new": "stays"}, "mail")
        self.assertEqual(self.restore(self.source, "--bucket", "mail", "--prefix", "ada/", "--mode", "exact", "--yes"),
                         {"written": 151, "deleted": 1})
        self.assertEqual(self.values(self.source, "mail"), {**MAIL, "bob/new": "stays"})

    def test_an_existing_bucket_keeps_its_own_separator(self):
        self.make_bucket(self.source, "plain", None)
        self.fill(self.source, MAIL, "plain")
        self.back_up(self.source)
        for name, separator, warning in (("mail", ":", "(':'), which differs from the backup's ('/')"),
                                         ("mail", None, "(none), which differs from the backup's ('/')"),
                                         ("plain", "/", "('/'), which differs from the backup's (none)")):
            self.make_bucket(self.target, name, separator)
            self.fill(self.target, {"ada/0:0": "changed", "ada/new:1": "extra"}, name)
            differences = json.loads(self.compare(self.target, "--json", "--bucket", name, code=NOT_MET).stdout)
            self.assertEqual([differences["cluster"][kind] for kind in ("missing", "different", "extra")],
                             [len(MAIL) - 1, 1, 1])
            answer = self.ctl(self.target, "restore", self.backups, "--bucket", name, "--mode", "exact", "--yes")
            self.assertIn(f"keeps its separator {warning}", answer.stderr)
            self.assertEqual(self.values(self.target, name), MAIL)
            self.compare(self.target, "--bucket", name)
            self.drop_bucket(self.target, name)

    def test_a_key_that_is_too_long_for_an_ordered_bucket_is_named(self):
        self.fill(self.source, {"ada/" + "x" * 1021: "too long", "ada/short": "fits"})
        self.back_up(self.source)
        self.make_bucket(self.target, "ordered", "/")
        self.assertRegex(self.refusal(self.target, "--bucket", "", "--into", "ordered", code=FAILED),
                         "'ada/xxx.*TOO_LARGE")
        self.assertEqual(self.values(self.target, "ordered"), {"ada/short": "fits"})

    def interrupt(self, *words, **journal):
        process = self.start(self.target, "restore", self.backups, "--rate", "1KiB", *words)
        wait_until(self.progress_files, "the journal")
        process.kill()
        process.wait()
        self.edit_progress(keys_done=len(MAIL), **journal)

    def test_a_continued_restore_compares_each_key_of_a_group(self):
        self.back_up(self.source)
        self.make_bucket(self.target, "mail", ":")
        self.interrupt("--mode", "overwrite")
        self.fill(self.target, {**MAIL, "ada": "changed", "bob/7:1": "changed"}, "mail")
        self.ctl(self.target, "--bucket", "mail", "del", "ada/")
        self.assertEqual(self.restore(self.target, "--mode", "overwrite"), {"written": 3, "skipped": len(MAIL) - 3})
        self.compare(self.target)

    def test_a_half_written_key_is_completed_after_others_of_its_group(self):
        self.fill(self.source, {"ada/last": ["a", "b"]}, "mail")
        self.back_up(self.source)
        tag = int.from_bytes(hashlib.sha1(b"mail\0ada/last").digest()[:8], "big")
        self.interrupt("--mode", "missing", partial=[tag])
        self.fill(self.target, {"ada/last": "a"}, "mail")
        self.restore(self.target, "--mode", "missing")
        self.assertEqual(self.values(self.target, "mail"), {**MAIL, "ada/last": ["a", "b"]})


class Files(OrderedCase):
    def dumped_keys(self, bucket, *flags):
        lines = self.ctl(self.source, "--bucket", bucket, "dump", *flags).stdout.splitlines()
        return [base64.b64decode(json.loads(line)["key_b64"]).decode() for line in lines]

    def test_a_prefix_may_name_a_group_or_part_of_one_or_several(self):
        for prefix in ("ada/", "ada/1", "/", "nobody/"):
            self.assertEqual(self.dumped_keys("mail", "--prefix", prefix), sorted(starting_with(prefix, MAIL)))
        self.assertCountEqual(self.dumped_keys("mail", "--prefix", "ada"), starting_with("ada", MAIL))
        left = MAIL
        for prefix in ("bob/1", "bob/", "ada"):
            self.assertEqual(self.delete_prefix(self.source, prefix), len(starting_with(prefix, left)))
            left = without(prefix, left)
            self.assertEqual(self.values(self.source, "mail"), left)

    def test_dump_and_load_convert_a_plain_bucket_and_back(self):
        self.fill(self.source, {**MAIL, "ada/siblings": ["a", "b"]})
        self.ctl(self.source, "put", "ada/expiring", "soon", "--ttl", "1d")
        self.make_bucket(self.source, "ordered", "/")
        self.make_bucket(self.source, "plain", None)
        original = self.ctl(self.source, "dump").stdout
        self.ctl(self.source, "--bucket", "ordered", "load", "-", stdin=original)
        latest = self.ctl(self.source, "--bucket", "ordered", "scan", "--prefix", "ada/", "--reverse", "--limit", "2")
        self.assertEqual(latest.stdout, b"ada/siblings\nada/expiring\n")

        ordered = self.ctl(self.source, "--bucket", "ordered", "dump")
        self.assertIn("leaves out the settings of bucket 'ordered': --separator '/'", ordered.stderr)
        self.ctl(self.source, "--bucket", "plain", "load", "-", stdin=ordered.stdout)
        self.assertCountEqual(self.ctl(self.source, "--bucket", "plain", "dump").stdout.splitlines(),
                              original.splitlines())


class OneGroup(RestoreCase):
    def test_dump_and_delete_need_only_the_owners_of_the_group(self):
        cluster = self.enterContext(Cluster(4, spare=0))
        self.ctl(cluster["n1"], "bucket", "create", "mail", "--separator", "/")
        self.fill(cluster["n1"], MAIL, "mail")
        owners = [one["node"] for one in cluster["n1"].json("--bucket", "mail", "explain", "ada/")["replicas"]]
        for name in set(cluster.nodes) - set(owners[:2]):
            cluster[name].end()
        node = cluster[owners[0]]
        cluster.wait_for({name: "up" if name in owners[:2] else "down" for name in cluster.nodes})

        self.ctl(node, "--bucket", "mail", "dump", code=FAILED)
        self.assertEqual(len(self.ctl(node, "--bucket", "mail", "dump", "--prefix", "ada/").stdout.splitlines()), 151)
        self.assertIn("deleted 151 keys", self.ctl(node, "--bucket", "mail", "del", "--prefix", "ada/", "--yes").stderr)


@unittest.skipUnless(LONG, "for --long")
class LargeGroup(OrderedCase):
    def test_a_group_of_90000_keys_is_backed_up_restored_and_deleted(self):
        group = {f"log/{i:06}": "old" for i in range(90_000)}
        changes = dict.fromkeys(list(group)[::100], "new")
        self.fill(self.source, group, "mail")
        self.back_up(self.source)
        self.fill(self.source, changes, "mail")
        self.check(self.back_up(self.source), {**MAIL, **group, **changes})
        self.assertEqual(self.delete_prefix(self.source, "log/"), len(group))
        self.assertEqual(self.restore(self.source, "--mode", "missing"), {"written": len(group), "skipped": len(MAIL)})
        self.compare(self.source)


if __name__ == "__main__":
    unittest.main()
