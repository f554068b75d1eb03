"""kvctl backup list, verify and prune, which need no cluster."""
import fcntl
import hashlib
import json
import os
import pathlib
import shutil
import tempfile
import unittest

from backups import BackupCase, create, ctl, fill, manifest_of, numbered, zstd
from processes import FAILED, WAIT_S, WRONG_USE, Node


def setUpModule():
    """Makes two chains of three backups each."""
    global TEMPLATE, IDS
    TEMPLATE = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
    IDS = []
    with Node() as node:
        fill(node, numbered(400))
        for i in range(6):
            fill(node, numbered(10, f"round {i}"))
            IDS.append(create(node, TEMPLATE, *(["--full"] if i == 3 else []))["id"])


def write_manifest(folder, manifest):
    text = manifest if isinstance(manifest, bytes) else json.dumps(manifest).encode()
    (folder / "manifest.json").write_bytes(text)
    (folder / "manifest.sha256").write_text(f"{hashlib.sha256(text).hexdigest()}  manifest.json\n")


def flip_bit(file):
    data = bytearray(file.read_bytes())
    data[len(data) // 2] ^= 1
    file.write_bytes(data)


class Directory(BackupCase):
    def setUp(self):
        super().setUp()
        self.reset()

    def reset(self):
        shutil.rmtree(self.backups, ignore_errors=True)
        shutil.copytree(TEMPLATE, self.backups)

    def file_of(self, backup, index=0):
        return sorted((self.backups / backup).glob("*.zst"))[index]

    def complaint(self, verb, *words, code):
        return ctl(None, "backup", verb, *words, code=code).stderr.decode()

    def damage(self, *words):
        return [(one["file"], one["fault"], one["spoils"])
                for one in self.offline("verify", *words, code=FAILED)["damage"]]


class Listing(Directory):
    def test_shows_each_backup(self):
        self.assertEqual([(one["id"], one["parent"], one["keys"], one["keys_written"])
                          for one in self.offline("list")["backups"]],
                         [(IDS[i], IDS[i - 1] if i % 3 else None, 400, 10 if i % 3 else 400) for i in range(6)])
        rows = ctl(None, "backup", "list", self.backups).stdout.decode().splitlines()
        self.assertRegex(rows[2], rf"^{IDS[1]} +incremental +\(all\) +\S+Z +\S+Z +400 +\S+ KiB +complete$")

    def test_marks_backups_whose_manifest_or_parent_is_damaged(self):
        flip_bit(self.backups / IDS[1] / "manifest.json")
        shutil.rmtree(self.backups / IDS[4])
        self.assertEqual([one["id"] for one in self.offline("list", code=FAILED)["backups"] if "damage" in one],
                         [IDS[1], IDS[2], IDS[5]])

    def test_names_wrong_uses(self):
        for words, cause in ((("list", self.scratch / "nowhere"), "doesn't exist"),
                             (("list", self.scratch), "isn't a backup directory"),
                             (("list", ""), "is empty"),
                             (("verify", self.backups / IDS[0]), "give the directory above it"),
                             (("verify", self.backups, "../x"), f"its newest is {IDS[5]}"),
                             (("prune", self.backups), "--keep"),
                             (("prune", self.backups, "--keep", "0"), "at least 1"),
                             (("prune", self.backups, "--keep", "1", "--bucket", "a"), "one bucket")):
            self.assertIn(cause, self.complaint(*words, code=WRONG_USE))
        self.assertEqual(self.ids(), IDS)
        self.assertEqual(os.listdir(self.scratch), ["backups"])

    def test_refuses_a_newer_format(self):
        (self.backups / "FORMAT").write_text("ringkv backup format 4\n")
        self.assertRegex(self.complaint("prune", self.backups, "--keep", "1", code=WRONG_USE), "format 4.*format 3")

    def test_a_writer_keeps_readers_out(self):
        with open(self.backups / "LOCK") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertIn("is in use", self.complaint("verify", self.backups, code=FAILED))


class Verifying(Directory):
    def test_reads_the_newest_chain_by_default(self):
        self.assertEqual(self.offline("verify")["chain"], IDS[3:])
        self.assertEqual(self.offline("verify", IDS[1] + "/")["chain"], IDS[:2])

    def test_names_every_bad_file_and_what_it_spoils(self):
        flipped, missing, longer, pipe = (self.file_of(IDS[3], i) for i in range(4))
        cut = self.file_of(IDS[4])
        flip_bit(flipped)
        missing.unlink()
        longer.write_bytes(longer.read_bytes() + b"\0")
        pipe.unlink()
        os.mkfifo(pipe)
        cut.write_bytes(cut.read_bytes()[:20])

        found = self.damage()

        expected = ((flipped, "checksum", IDS[3:]), (missing, "missing", IDS[3:]), (longer, "longer", IDS[3:]),
                    (pipe, "regular", IDS[3:]), (cut, "cut off after 20", IDS[4:]))
        self.assertEqual(len(found), len(expected))
        text = self.complaint("verify", self.backups, code=FAILED)
        for (name, fault, spoils), (file, word, spoiled) in zip(found, expected):
            self.assertEqual((self.backups / name, spoils), (file, spoiled))
            self.assertIn(word, fault)
            self.assertIn(f"{name}: {fault}; this spoils {', '.join(spoiled)}", text)
        self.offline("verify", IDS[2])

    def test_names_a_missing_parent(self):
        shutil.rmtree(self.backups / IDS[3])
        self.assertEqual(self.damage(), [(IDS[3], f"this backup is missing, and {IDS[4]} rests on it", IDS[4:])])

    def test_names_a_damaged_or_exchanged_manifest(self):
        flip_bit(self.backups / IDS[4] / "manifest.json")
        self.assertEqual(self.damage(), [(f"{IDS[4]}/manifest.json", "its checksum differs from manifest.sha256",
                                          [IDS[4], IDS[5]])])
        write_manifest(self.backups / IDS[0], {**manifest_of(self.backups / IDS[0]), "version": "other"})
        self.assertIn(f"isn't the manifest that {IDS[1]} was made from", self.damage(IDS[1])[0][1])

    def test_finds_wrong_lines_behind_right_checksums(self):
        folder = self.backups / IDS[3]
        other = zstd("-d", self.file_of(IDS[3], -1)).splitlines(keepends=True)
        for change, cause in ((lambda lines: lines[::-1], "out of order"),
                              (lambda lines: lines[1:], "the manifest says"),
                              (lambda lines: other, "belongs in another file"),
                              (lambda lines: [*lines[:-1], lines[-1][:-5]], "line "),
                              (lambda lines: [lines[0].replace(b'"value_b64":"', b'"value_b64":"AAAA'), *lines[1:]],
                               "content digest")):
            self.reset()
            manifest = manifest_of(folder)
            entry = max((one["file"] for one in manifest["slices"][:32] if "file" in one), key=lambda one: one["lines"])
            file = folder / entry["name"]
            data = zstd(data=b"".join(change(zstd("-d", file).splitlines(keepends=True))))
            file.write_bytes(data)
            entry.update(bytes=len(data), sha256=hashlib.sha256(data).hexdigest())
            write_manifest(folder, manifest)
            (_, fault, _), = self.damage(IDS[3])
            self.assertIn(cause, fault)

    def test_finds_a_wrong_stream_behind_a_right_checksum(self):
        folder = self.backups / IDS[3]
        for change, cause in ((lambda data: data[:-1], "cut off"), (lambda data: data + data, "bytes after the end"),
                              (lambda data: data[:-1] + bytes([data[-1] ^ 1]), "stream is damaged"),
                              (lambda data: zstd("--long=27", data=zstd("-d", data=data)), "stream is damaged")):
            self.reset()
            manifest = manifest_of(folder)
            entry = next(one["file"] for one in manifest["slices"] if "file" in one)
            data = change((folder / entry["name"]).read_bytes())
            (folder / entry["name"]).write_bytes(data)
            entry.update(bytes=len(data), sha256=hashlib.sha256(data).hexdigest())
            write_manifest(folder, manifest)
            self.assertIn(cause, self.damage(IDS[3])[0][1])

    def test_refuses_manifests_that_no_backup_has(self):
        folder = self.backups / IDS[5]
        manifest = manifest_of(folder)
        outside = json.loads(json.dumps(manifest))
        next(one for one in outside["slices"] if "file" in one)["file"]["name"] = "../FORMAT"

        def with_bucket(number, name, separator):
            return {**manifest, "format": number,
                    "buckets": [{**manifest["buckets"][0], "name": name, "separator_b64": separator}]}

        def with_indexes(indexes):
            return {**manifest, "buckets": [{**manifest["buckets"][0], "indexes": indexes}]}

        wrong_indexes = ([], {"i": []}, {"i": [1]}, {"i": ["a:date"]}, {"": ["a"]}, dict.fromkeys("123456789", ["a"]))
        for wrong, cause in (*((with_indexes(indexes), '"indexes"') for indexes in wrong_indexes),
                             (outside, '"name"'), ({**manifest, "parent": "../x"}, '"parent"'),
                             ({**manifest, "parent": IDS[5]}, '"parent"'),
                             ({**manifest, "format": 4}, '"format"'), (with_bucket(1, "b", "Lw=="), '"format"'),
                             (with_bucket(2, "b", "Ly8="), '"separator_b64"'),
                             (with_bucket(2, "b", ""), '"separator_b64"'),
                             (with_bucket(2, "", "Lw=="), '"separator_b64"'),
                             ({**manifest, "slices": manifest["slices"][1:]}, '"content_digest"'),
                             (manifest_of(self.backups / IDS[3]), "belongs to"),
                             (b"[" * 1_000_000, "more values"), (b"[" + b"0," * 1_000_000 + b"0]", "more values"),
                             (b" " * (9 << 20), "larger than 8 MiB"), (b"{", "isn't JSON")):
            write_manifest(folder, wrong)
            self.assertIn(cause, self.damage()[0][1])


class Pruning(Directory):
    def prune(self, keep):
        return self.offline("prune", "--keep", str(keep))

    def test_keeps_the_newest_and_all_that_they_rest_on(self):
        self.assertEqual(self.prune(4)["removed"], [])
        size = sum(file.stat().st_size for backup in IDS[:3] for file in (self.backups / backup).iterdir())
        self.assertEqual(self.prune(1), {"kept": IDS[3:], "removed": IDS[:3], "bytes_freed": size, "warnings": []})
        self.assertEqual(sorted(os.listdir(self.backups)), sorted([*IDS[3:], "FORMAT", "LOCK"]))

    def mark_degraded(self, *backups):
        self.mark(backups, degraded=True)

    def mark(self, backups, **fields):
        parent_sha256 = None
        for backup in IDS:
            folder = self.backups / backup
            manifest = {**manifest_of(folder), **(fields if backup in backups else {})}
            write_manifest(folder, {**manifest, "parent_sha256": parent_sha256} if "parent" in manifest else manifest)
            parent_sha256 = hashlib.sha256((folder / "manifest.json").read_bytes()).hexdigest()

    def test_degraded_backups_do_not_push_out_the_newest_complete_one_or_its_chain(self):
        self.mark_degraded(IDS[0], *IDS[2:])
        report = self.prune(1)
        self.assertEqual((report["kept"], report["removed"]), ([*IDS[:2], *IDS[3:]], [IDS[2]]))
        self.assertEqual(report["warnings"], [f"{IDS[1]} is kept too, because it is the newest complete backup"])
        self.assertFalse(self.offline("verify", IDS[1])["degraded"])

    def test_the_newest_backup_with_a_moment_stays_unless_moments_are_off(self):
        self.mark(IDS[2:], one_moment=False)
        report = self.prune(1)
        self.assertEqual((report["kept"], report["removed"]), ([*IDS[:2], *IDS[3:]], [IDS[2]]))
        self.assertEqual(report["warnings"], [f"{IDS[1]} is kept too, because it is the newest backup with a moment"])

        self.reset()
        self.mark(IDS[2:], one_moment=False, moment_is_off=True)
        self.assertEqual(self.prune(1)["removed"], IDS[:3])

    def test_a_damaged_backup_is_not_the_complete_one(self):
        self.mark_degraded(*IDS[3:])
        flip_bit(self.file_of(IDS[1]))
        self.assertEqual(self.prune(1)["removed"], [])
        self.offline("verify", IDS[0])

    def test_degraded_backups_are_pruned_if_none_is_complete(self):
        self.mark_degraded(*IDS)
        self.assertEqual(self.prune(1)["removed"], IDS[:3])

    def test_damaged_backups_do_not_count(self):
        flip_bit(self.file_of(IDS[3]))
        report = self.prune(1)
        self.assertEqual((report["removed"], len(report["warnings"])), ([], 3))
        self.offline("verify", IDS[2])

    def test_leaves_a_backup_whose_manifest_is_unreadable(self):
        (self.backups / IDS[1] / "manifest.json").unlink()
        report = self.prune(1)
        self.assertEqual(report["removed"], [IDS[0], IDS[2]])
        self.assertIn(IDS[1], report["warnings"][0])

    def test_kills_leave_no_backup_without_its_parent(self):
        for last in (2, 1, 0):
            self.reset()
            process = self.start(None, "backup", "prune", self.backups, "--keep", "1")
            while (self.backups / IDS[last]).exists() and process.poll() is None:
                pass
            process.kill()
            process.wait(WAIT_S)
            for backup in self.ids():
                self.offline("verify", backup)
            self.assertEqual(self.prune(1)["kept"], IDS[3:])
            self.assertEqual(sorted(os.listdir(self.backups)), sorted([*IDS[3:], "FORMAT", "LOCK"]))


if __name__ == "__main__":
    unittest.main()
