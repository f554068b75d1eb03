"""Backups, restores, dumps, loads and bulk deletes in consistent buckets."""
import json
import unittest

from backups import as_state, b64, lines_in, manifest_of, state_of
from restoring import RestoreCase, content_digest, redis
from processes import LONG, WRONG_USE, Cluster, Node, wait_until

NOT_MET = 1
NAMES = {f"{group}/{i}": f"value {i}" for group in ("ada", "bob") for i in range(40)}


class ConsistentCase(RestoreCase):
    SETTINGS = ("--conflict", "consistent")

    def setUp(self):
        super().setUp()
        self.source = self.enterContext(Node("--partitions", "16", resp=True))
        self.ctl(self.source, "bucket", "create", "names", *self.SETTINGS)
        self.fill(self.source, NAMES, "names")

    def names(self, node, *words, **settings):
        return self.ctl(node, "--bucket", "names", *words, **settings)

    def revision(self, node, key):
        return json.loads(self.names(node, "--json", "get", key).stdout)["revision"]


class Backups(ConsistentCase):
    def test_the_backup_has_format_3_and_no_markers(self):
        self.names(self.source, "del", "ada/0")
        self.names(self.source, "put", "never", "v", "--if-revision", "1", code=NOT_MET)
        backup = self.back_up(self.source)
        self.assertEqual((manifest_of(backup)["format"], (self.backups / "FORMAT").read_text()),
                         (3, "ringkv backup format 3\n"))
        self.assertEqual(state_of(backup), as_state({key: NAMES[key] for key in list(NAMES)[1:]}, "names"))
        self.compare(self.source)

    def test_an_increment_has_the_written_keys_and_once_those_that_were_only_proposed_again(self):
        def dot_of(key):
            return json.loads(self.names(self.source, "--json", "local-get", "n1", key).stdout)["versions"][0]["dot"]

        self.back_up(self.source)
        dot = dot_of("ada/1")
        for key in ("ada/1", "bob/1"):  # A script needs a round, even if it writes nothing.
            self.assertEqual(redis(self.source, ("SELECT", "names"), ("EVAL", "return 1", 1, key))[1], 1)
        self.assertNotEqual(dot_of("ada/1"), dot)
        self.names(self.source, "put", "ada/2", "new")
        self.names(self.source, "del", "ada/3")
        backup = self.back_up(self.source)
        self.assertCountEqual([line.get("value_b64") for file in backup.glob("*.zst") for line in lines_in(file)],
                              ["bmV3", None, b64(NAMES["ada/1"]), b64(NAMES["bob/1"])])
        self.assertEqual(list(self.back_up(self.source).glob("*.zst")), [])
        self.assertEqual(content_digest(backup), content_digest(self.back_up(self.source, "--full")))

    def test_a_restore_makes_a_consistent_bucket_with_higher_revisions(self):
        self.names(self.source, "put", "ada/lease", "v", "--ttl", "1d")
        self.assertEqual(redis(self.source, ("SELECT", "names"), ("INCRBY", "ada/n", 7), ("HSET", "ada/h", "f", "1"),
                               ("SADD", "ada/s", "m"))[1:], [7, 1, 1])
        original = self.back_up(self.source)
        revision = self.revision(self.source, "ada/0")
        target = self.enterContext(Cluster(3, flags=("--partitions", "16"), spare=0))["n1"]

        self.assertEqual(self.restore(target), {"written": len(NAMES) + 4})

        self.assertEqual(self.buckets(target)["names"], self.buckets(self.source)["names"])
        self.assertEqual(content_digest(self.back_up(target, into=self.scratch / "again")), content_digest(original))
        self.assertGreater(self.revision(target, "ada/0"), revision)
        self.names(target, "put", "ada/0", "stale", "--if-revision", str(revision), code=NOT_MET)
        self.assertEqual(self.names(target, "incr", "ada/n").stdout, b"8\n")

    def test_each_mode_treats_the_keys_of_the_cluster_as_in_any_bucket(self):
        self.back_up(self.source)
        changed = {"ada/0": "changed", "ada/new": "added"}
        self.fill(self.source, changed, "names")
        self.names(self.source, "del", "ada/1")
        differences = json.loads(self.compare(self.source, "--json", code=NOT_MET).stdout)["cluster"]
        self.assertEqual([differences[kind] for kind in ("missing", "different", "extra")], [1, 1, 1])
        self.assertIn("is not empty", self.refusal(self.source, code=WRONG_USE))
        for mode, counts, state in (("missing", {"written": 1, "skipped": len(NAMES) - 1}, {**NAMES, **changed}),
                                    ("overwrite", {"written": len(NAMES)}, {**NAMES, "ada/new": "added"}),
                                    ("exact", {"written": len(NAMES), "deleted": 1}, NAMES)):
            for flags in (("--dry-run",), ("--yes",)):
                self.assertEqual(self.restore(self.source, "--mode", mode, *flags), counts, (mode, flags))
            self.assertEqual(self.values(self.source, "names"), state, mode)

    def test_into_keeps_the_kind_and_refuses_another(self):
        self.back_up(self.source)
        self.assertEqual(self.restore(self.source, "--bucket", "names", "--into", "copy"), {"written": len(NAMES)})
        self.assertEqual(self.buckets(self.source)["copy"]["conflict"], "consistent")
        self.assertEqual(self.values(self.source, "copy"), NAMES)
        for bucket, into in (("names", ""), ("", "copy")):
            self.assertIn("conflict rule", self.refusal(self.source, "--bucket", bucket, "--into", into, "--mode",
                                                        "overwrite", code=WRONG_USE))

    def test_an_interrupted_restore_continues(self):
        self.back_up(self.source)
        for mode in ("empty", "overwrite"):
            self.ctl(self.source, "bucket", "drop", "names", "--yes")
            process = self.start(self.source, "restore", self.backups, "--rate", "1KiB", "--mode", mode)
            wait_until(lambda: self.source.kvctl("--bucket", "names", "scan").stdout, "the first key")
            process.kill()
            process.wait()
            self.edit_progress(keys_done=len(NAMES))
            counts = self.restore(self.source, "--mode", mode)
            self.assertEqual(counts.get("written", 0) + counts["skipped"], len(NAMES))
            self.compare(self.source)


class Files(ConsistentCase):
    def test_a_loaded_key_keeps_its_last_sibling(self):
        large = ["a" * (9 << 20), "b" * (9 << 20)]  # An import sends these in two steps.
        self.fill(self.source, {"ada/put": ["a", "b", "c"], "ada/import": list(map(str, range(101))), "ada/0": "new"})
        self.ctl(self.source, "put", "ada/large", "-", "--ttl", "1d", stdin=large[0].encode())
        self.ctl(self.source, "put", "ada/large", "-", "--context=", stdin=large[1].encode())
        self.names(self.source, "load", "-", "--last-sibling", stdin=self.ctl(self.source, "dump").stdout)
        self.assertTrue(self.values(self.source, "names") ==
                        {**NAMES, "ada/put": "c", "ada/import": "100", "ada/0": "new", "ada/large": large[1]})

    def test_a_dump_names_the_kind_and_loads_into_a_plain_bucket(self):
        dumped = self.names(self.source, "dump")
        self.assertIn("settings of bucket 'names': --conflict consistent", dumped.stderr)
        self.ctl(self.source, "load", "-", stdin=dumped.stdout)
        self.assertEqual(self.values(self.source), NAMES)

    def test_keys_are_deleted_by_prefix_and_by_list(self):
        refused = self.names(self.source, "del", "--prefix", "ada/", "--yes", "--w", "1", code=WRONG_USE)
        self.assertIn("consistent", refused.stderr)
        self.assertEqual(json.loads(self.names(self.source, "--json", "del", "--prefix", "ada/", "--yes").stdout),
                         {"deleted": 40})
        listed = self.names(self.source, "scan", "--prefix", "bob/").stdout.replace(b"bob/0\n", b"absent\n")
        self.names(self.source, "del", "--stdin", stdin=listed)
        self.assertEqual(self.values(self.source, "names"), {"bob/0": "value 0"})


class OrderedBackups(Backups):
    SETTINGS = (*ConsistentCase.SETTINGS, "--separator", "/")


@unittest.skipUnless(LONG, "for --long")
class OrderedFiles(Files):
    SETTINGS = OrderedBackups.SETTINGS


if __name__ == "__main__":
    unittest.main()
