"""What kvctl load does with any format: unreadable files, dry runs, resuming, limits and memory."""
import gzip
import io
import json
import random
import subprocess
import sys
import time
import unittest
import zipfile

from file_cases import FileCase, b64, json_lines
from processes import BIN, DONE, FAILED, LONG, UNKNOWN, WAIT_S, WRONG_USE, Cluster, kvctl, wait_until


def numbered(count):
    return [{"key": f"k{number}", "value": f"v{number}"} for number in range(count)]


class Unreadable(FileCase):
    def test_a_file_that_cannot_be_read_gets_one_message(self):
        workbook = io.BytesIO()
        with zipfile.ZipFile(workbook, "w") as archive:
            archive.writestr("xl/workbook.xml", "<a/>\n" * 500)
        for name, content, cause in (
                ("a.xlsx", workbook.getvalue(), "spreadsheet"), ("a.csv", workbook.getvalue(), "spreadsheet"),
                ("a.jsonl", random.Random(1).randbytes(100_000), "binary data"),
                ("a.zst", b"\x28\xb5\x2f\xfd\n\n\n", "zstd"), ("a.json", "<!DOCTYPE html>\n<p>a,b\n", "HTML"),
                ("a.txt", "Dear Ann,\nthese are\nthe keys.\n", "neither JSON nor a table"),
                ("a.csv", "one\ntwo\n", "only one column"), ("a.jsonl", "a,b\n" * 3000, "--format csv"),
                ("a.jsonl", json_lines(*({"id": number} for number in range(3000))), "has 'id'; --key-field"),
                ("a.gz", gzip.compress(b"key,value\n")[:11], "cut off")):
            with self.subTest(cause):
                self.assert_unreadable(name, content, cause)

    def test_a_cut_or_damaged_gzip_file_is_an_error_and_stores_no_half_row(self):
        pairs = {f"k{number}": f"{number:x}" * 9 for number in range(2000)}
        packed = gzip.compress(("key,value\n" + "".join(f"{key},{value}\n" for key, value in pairs.items())).encode())
        stored = self.load("a.csv.gz", packed[:len(packed) // 2], code=WRONG_USE)
        self.assert_said("gzip data is cut off")
        self.assertGreater(len(stored), 100)
        self.assertLess(stored.items(), pairs.items())
        self.load("a.csv.gz", packed[:-8] + bytes(4) + packed[-4:], code=WRONG_USE)
        self.assert_said("gzip data is damaged")


class Loading(FileCase):
    def test_a_dry_run_checks_everything_without_a_cluster(self):
        path = self.write("dry.jsonl", json_lines(*numbered(5), {"key": "x" * 65_536, "value": ""}))
        answer = kvctl("--node", "127.0.0.1:1", "load", path, "--dry-run")
        self.assertEqual((answer.returncode, list(map(json.loads, answer.stdout.splitlines()))),
                         (WRONG_USE, numbered(3)))
        self.assertRegex(answer.stderr, rb"(?s)line 6: TOO_LARGE.*5 would be stored, 1 refused")

    def test_the_later_row_wins_and_a_second_load_changes_nothing(self):
        content = json_lines(*({"key": number % 3, "value": number} for number in range(300)))
        self.assertEqual(self.load("twice.jsonl", content), {"0": "297", "1": "298", "2": "299"})
        self.kvctl("load", "-", stdin=content.encode())
        self.assertEqual(self.stored(), {"0": "297", "1": "298", "2": "299"})
        self.assertEqual(list(self.node.directory.glob("twice.jsonl.*")), [])

    def test_rows_that_replace_earlier_ones_get_a_warning(self):
        content = "customer,order_id,total\nada,1,10\nada,2,20\nbob,3,30\nada,4,40\n"
        for flags in ((), ("--dry-run",)):
            self.load("orders.csv", content, "--key-field", "customer", *flags)
            self.assert_said("warning: 2 rows repeat the key of an earlier row (first 'ada' in line 3)", "--key-field")
        self.assertEqual(len(self.load("orders.csv", content, "--key-field", "order_id")), 4)
        self.assertNotIn("warning", self.said)

    def test_a_row_that_repeats_a_guessed_key_is_refused(self):
        content = "country,name\nde,Ada\nde,Bob\nfr,Cy\n"
        rejected = self.node.directory / "repeats.csv"
        self.load("users.csv", content, "--dry-run", code=WRONG_USE)
        self.assertEqual(self.load("users.csv", content, "--rejected", rejected, code=WRONG_USE),
                         {"de": "Ada", "fr": "Cy"})
        self.assert_said("line 3: ", "an earlier row has the key 'de'", "--key-field", "2 stored, 1 refused")
        self.assertEqual(rejected.read_text(), "country,name\nde,Bob\n")
        self.assertEqual(self.load("users.csv", content, "--key-field", "1"), {"de": "Bob", "fr": "Cy"})
        self.assertEqual(self.load("users.csv", content.replace("country", "key")), {"de": "Bob", "fr": "Cy"})

    def test_the_expiry_columns_of_a_table_are_honoured(self):
        later_ms = int(time.time() * 1000) + 7_200_000
        self.load("expiry.csv", f"key,value,ttl,expires_at_ms\na,1,2h,\nb,2,,{later_ms}\nc,3,,\nd,4,PT1H,\ne,5,,soon\n",
                  code=WRONG_USE)
        self.assert_said("'ttl' isn't a duration", "'expires_at_ms' isn't a whole number")
        self.assertNotIn("ignored", self.said)
        times = {line["key"]: line.get("expires_at_ms") for line in self.dumped()}
        self.assertAlmostEqual(times.pop("a"), later_ms, delta=60_000)
        self.assertEqual(times, {"b": later_ms, "c": None})

    def test_an_expiry_time_in_seconds_is_refused_and_removes_nothing(self):
        first = {"key": "k", "value": "old"}
        for seconds in (1_000_000_000, 1_900_000_000, 253_402_300_799):
            siblings = {"key": "k", "siblings_b64": [b64("a"), b64("b")], "expires_at_ms": [0, seconds]}
            for name, content in (("a.jsonl", json_lines(first, {"key": "k", "value": "v", "expires_at_ms": seconds})),
                                  ("b.jsonl", json_lines(first, siblings)),
                                  ("a.csv", f"key,value,expires_at_ms\nk,old,\nk,v,{seconds}\n")):
                with self.subTest(name=name, seconds=seconds):
                    self.assertEqual(self.load(name, content, code=WRONG_USE), {"k": "old"})
                    self.assert_said("multiply it by 1000", "1 stored, 1 refused")

    def test_a_stopped_load_is_resumed_at_the_bad_row_in_every_format(self):
        def table(rows):
            return ("key,value\n" + "".join(f'{row["key"]},"{row["value"]}"\n' for row in rows)).encode()

        for name, encode in (("r.jsonl.gz", lambda rows: gzip.compress(json_lines(*rows).encode())),
                             ("r.json", json.dumps), ("r.csv", table)):
            with self.subTest(name):
                rows = numbered(6)
                broken = encode(rows[:3] + [{"key": "", "value": "v"}] + rows[4:])
                self.assertEqual(len(self.load(name, broken, "--stop-on-error", code=WRONG_USE)), 3)
                self.kvctl("put", "k0", "changed since")
                self.kvctl("load", self.write(name, encode(rows[1:])), "--resume", code=WRONG_USE)
                self.assert_said("does not match")
                path = self.write(name, encode(rows))
                self.kvctl("load", path, "--resume", "--key-prefix", "other", code=WRONG_USE)
                self.assert_said("flags")
                self.kvctl("load", path, "--resume")
                self.assertEqual(self.stored(), {row["key"]: row["value"] for row in rows} | {"k0": "changed since"})
                self.assertFalse(path.with_name(name + ".progress").exists())

    def test_a_resumed_load_rejects_no_row_twice(self):
        rejected = self.node.directory / "twice.csv"
        content = "key,value\na,1\n,bad\nb,2\n"
        self.load("a.csv", content, "--stop-on-error", "--rejected", rejected, code=WRONG_USE)
        self.kvctl("load", self.write("a.csv", content), "--resume", "--rejected", rejected, code=WRONG_USE)
        self.assertEqual(rejected.read_text(), "key,value\n,bad\n")

    def test_nan_and_infinity_are_named(self):
        for number in "NaN", "Infinity", "-Infinity":
            self.load("a.jsonl", f'{{"key": "a", "value": "1"}}\n{{"key": "b", "value": {number}}}\n', code=WRONG_USE)
            self.assert_said("line 2", "JSON has no NaN or Infinity")

    def test_the_largest_value_loads_and_a_larger_one_is_named(self):
        largest = "x" * (16 << 20)
        self.assertEqual(self.load("a.csv", f"key,value\na,{largest}\nb,{largest}y\nc,\n", "--timeout", "60s",
                                   code=WRONG_USE), {"a": largest, "c": ""})
        self.assert_said("line 3: TOO_LARGE")

    def test_a_bucket_without_siblings_drops_none_unless_it_is_told_to(self):
        later_ms = int(time.time() * 1000) + 3_600_000
        path = self.write("siblings.jsonl", json_lines(
            {"key": "equal", "siblings_b64": [b64("a"), b64("a")]},
            {"key": "expired", "siblings_b64": [b64("a"), b64("b")], "expires_at_ms": [0, 5]},
            {"key": "put", "siblings_b64": [b64("a"), b64("b")]},
            {"key": "import", "siblings_b64": [b64("a"), b64("b")], "expires_at_ms": [0, later_ms]}))
        for conflict in ("lww", "consistent"):
            with self.subTest(conflict):
                self.new_bucket("--conflict", conflict)
                for flags in (("--dry-run",), ()):
                    self.kvctl("load", path, *flags, code=WRONG_USE)
                    self.assert_said("line 3: ", "line 4: ", "--last-sibling", "2 refused")
                self.assertEqual(self.stored(), {"equal": "a", "expired": "a"})
                self.kvctl("load", path, "--last-sibling")
                self.assertEqual(self.stored(), {"equal": "a", "expired": "a", "put": "b", "import": "b"})
                self.assertIn({"key": "import", "value": "b", "expires_at_ms": later_ms}, self.dumped())

    def test_more_siblings_than_puts_allow_are_imported(self):
        line = {"key": "many", "siblings_b64": [b64(str(number)) for number in range(150)]}
        self.new_bucket()
        self.kvctl("load", "-", stdin=json_lines(line).encode())
        self.assertEqual(self.dumped(), [line])


def in_both_forms(*rows):
    """Returns the name and content of a JSON file and of a table. All rows need the same fields."""
    table = "".join(",".join(cells) + "\n" for cells in (rows[0].keys(), *(row.values() for row in rows)))
    return ("a.jsonl", json_lines(*rows)), ("a.csv", table)


class UnreadFields(FileCase):
    def test_a_row_is_not_stored_without_an_expiry_that_load_does_not_read(self):
        for field in ("expires_at", "expiry", "expiresAt", "Expiration Date", "ttl_seconds", "expires_in_ms"):
            for name, content in in_both_forms({"key": "a", "value": "1", field: "2031-01-01", "ttl": "1h"},
                                               {"key": "b", "value": "2", field: "2031-01-01", "ttl": "1h"}):
                with self.subTest(field=field, name=name):
                    self.assertEqual(self.load(name, content), {"a": "1", "b": "2"})
                    self.assertEqual(self.load(name, content, "--ignore-field", "ttl", code=WRONG_USE), {})
                    self.assert_said(f"--ignore-field '{field}'")
                    self.load(name, content, "--ignore-field", "ttl", "--ignore-field", field)
                    self.assertNotIn("warning", self.said)
                    self.assertCountEqual(self.dumped(), [{"key": "a", "value": "1"}, {"key": "b", "value": "2"}])

    def test_only_the_rows_that_have_such_an_expiry_are_refused(self):
        rows = [{"key": f"k{expiry}", "value": "v", "expiry": expiry, "expired": "1", "experience": "7"}
                for expiry in ("", "0", "never", "60")]
        for name, content in in_both_forms(*rows):
            for flags in ((), ("--value-field", "value")):
                with self.subTest(name=name, flags=flags):
                    self.assertEqual(set(self.load(name, content, *flags, code=WRONG_USE)), {"k", "k0", "knever"})
        self.assert_unreadable("a.csv", "id,token,ttl\n7,t,1h\n", "--ignore-field 'ttl'", "--value-field", "token")

    def test_an_ignored_field_is_not_stored_as_part_of_a_whole_row(self):
        for name, content in in_both_forms({"id": "7", "name": "Ada", "password": "secret"}):
            self.assert_unreadable(name, content, "can't take 'password'", "--key-field", "id",
                                   "--ignore-field", "password")

    def test_rows_of_different_buckets_do_not_replace_each_other(self):
        rows = [{"bucket": bucket, "key": key, "value": value}
                for bucket, key, value in ("ca1", "ca2", "tb3", "ta4")]
        for name, content in in_both_forms(*rows):
            with self.subTest(name):
                self.assertEqual(self.load(name, content, code=WRONG_USE), {"a": "2", "b": "3"})
                self.assert_said("different buckets", "has the key 'a'", "3 stored, 1 refused")
                self.assertEqual(self.load(name, content, "--ignore-field", "bucket"), {"a": "4", "b": "3"})


class BucketTtl(FileCase):
    def hours_left(self):
        """0 stands for a key that never expires."""
        now_ms = time.time() * 1000
        hours = {}
        for line in self.dumped():
            at = line.get("expires_at_ms", 0)
            first = min(at) if isinstance(at, list) else at
            hours[line["key"]] = round((first - now_ms) / 3_600_000) if first else 0
        return hours

    def test_it_applies_to_each_row_that_says_nothing_of_its_expiry(self):
        path = self.write("ttl.jsonl", json_lines(
            {"key": "string", "value": "v"}, {"key": "null", "value": "v", "expires_at_ms": None},
            {"key": "hash", "type": "hash", "fields": {"f": "v"}}, {"key": "set", "type": "set", "members": ["m"]},
            {"key": "many", "siblings_b64": [b64(str(number)) for number in range(101)]},
            {"key": "own", "type": "set", "members": ["m"], "ttl": "2h", "expires_at_ms": 0},
            {"key": "never", "value": "v", "expires_at_ms": 0},
            {"key": "never-set", "type": "set", "members": ["m"], "expires_at_ms": 0}))
        silent, never = ("string", "null", "hash", "set", "many"), ("never", "never-set")
        self.new_bucket("--ttl", "1h")
        self.kvctl("load", path)
        self.assert_said("2 rows will never expire")
        self.assertEqual(self.hours_left(), {**dict.fromkeys(silent, 1), **dict.fromkeys(never, 0), "own": 2})
        self.kvctl("load", path, "--ttl", "3h")
        self.assertEqual(self.hours_left(), {**dict.fromkeys(silent + never, 3), "own": 2})

    def test_a_cell_with_0_means_never(self):
        self.new_bucket("--ttl", "1h")
        self.kvctl("load", self.write("ttl.csv", "key,value,expires_at_ms\nempty,v,\nnever,v,0\n"))
        self.assertEqual(self.hours_left(), {"empty": 1, "never": 0})

    def test_a_dump_keeps_the_keys_that_never_expire(self):
        self.new_bucket()
        self.kvctl("load", "-", stdin=json_lines(
            {"key": "string", "value": "v"}, {"key": "siblings", "siblings_b64": [b64("a"), b64("b")]},
            {"key": "hash", "type": "hash", "fields": {"f": "v"}}, {"key": "set", "type": "set", "members": ["m"]},
            {"key": "own", "value": "v", "ttl": "2h"}).encode())
        unmarked = self.kvctl("dump")
        self.assertEqual(self.node.kvctl("bucket", "set", self.bucket, "--ttl", "1h").returncode, DONE)
        marked = self.kvctl("dump")
        for dump, hours_of_strings in ((marked, 0), (unmarked, 1)):
            self.new_bucket("--ttl", "1h")
            self.kvctl("load", "-", stdin=dump)
            self.assertEqual(self.hours_left(),
                             {"string": hours_of_strings, "siblings": hours_of_strings, "hash": 0, "set": 0, "own": 2})


class MemberDown(unittest.TestCase):
    def test_the_first_import_of_a_cluster_keeps_its_expiry_times(self):
        later_ms = int(time.time() * 1000) + 3_600_000
        with Cluster(3) as cluster:
            node = cluster["n1"]
            self.assertEqual(node.kvctl("put", "k", "old", "--w", "3").returncode, DONE)
            cluster["n3"].end()
            for survivor in cluster.live():
                survivor.end()
                survivor.start()  # It has not heard from n3 since then.
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
            answer = node.kvctl("load", "-", stdin=json_lines({"key": "k", "value": "v",
                                                               "expires_at_ms": later_ms}).encode())
            self.assertEqual(answer.returncode, DONE, answer.stderr)
            self.assertEqual(json.loads(node.kvctl("dump").stdout)["expires_at_ms"], later_ms)

            self.assertEqual(node.kvctl("bucket", "create", "short", "--ttl", "1h").returncode, DONE)
            answer = node.kvctl("--bucket", "short", "load", "-",
                                stdin=json_lines({"key": "never", "value": "v", "expires_at_ms": 0}).encode())
            self.assertEqual(answer.returncode, DONE, answer.stderr)
            self.assertEqual(json.loads(node.kvctl("--bucket", "short", "dump").stdout)["expires_at_ms"], 0)


class QuietPipe(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3, flags=("--partitions", "64")))
        self.node = self.cluster["n1"]

    def load_a_row_without_a_quorum(self, timeout):
        """Returns the running load, whose pipe stays open."""
        load = self.enterContext(subprocess.Popen(
            [BIN / "kvctl", "--node", self.node.address, "--timeout", timeout, "load", "-", "--format", "jsonl"],
            stdin=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0))
        load.stdin.write(json_lines({"key": "first", "value": "v"}).encode())
        self.wait_for_key("first")
        for name in ("n2", "n3"):
            self.cluster[name].end()
        self.cluster.wait_for({"n1": "up", "n2": "down", "n3": "down"})
        load.stdin.write(json_lines({"key": "second", "value": "v"}).encode())
        return load

    def wait_for_key(self, key):
        wait_until(lambda: self.node.kvctl("get", key).returncode == DONE, f"the key {key}")

    def test_a_failed_row_is_repeated_before_the_next_row_arrives(self):
        load = self.load_a_row_without_a_quorum("20s")
        with self.assertRaises(subprocess.TimeoutExpired):
            load.wait(1)
        self.cluster["n2"].start()
        self.wait_for_key("second")
        load.stdin.close()
        self.assertEqual(load.wait(WAIT_S), DONE)

    def test_a_row_that_fails_for_good_ends_the_load(self):
        load = self.load_a_row_without_a_quorum("2s")
        self.assertIn(load.wait(WAIT_S), (FAILED, UNKNOWN))
        self.assertIn(b"line 2: ", load.stderr.read())


class Streaming(FileCase):
    def peak_mib(self, *words):
        """A small helper starts kvctl, because a child's peak includes that of the process which forked it."""
        helper = ("import resource, subprocess, sys; subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL);"
                  "print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> 10)")
        answer = subprocess.run([sys.executable, "-c", helper, BIN / "kvctl", "--node", self.node.address, *words],
                                capture_output=True, text=True, timeout=8 * WAIT_S)
        self.said = answer.stderr
        return int(answer.stdout)

    def test_a_long_load_shows_its_rate_and_the_time_left(self):
        """The messages about the bad rows fill a pipe, which holds kvctl up in the middle of the file."""
        path = self.write("slow.jsonl", json_lines(*numbered(1), *[{"key": "", "value": "v" * 200}] * 20_000))
        with subprocess.Popen([BIN / "kvctl", "load", path, "--dry-run"], stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True) as load:
            while "line 1000:" not in (line := load.stderr.readline()):
                self.assertNotEqual(line, "")
            time.sleep(5.1)  # A line of progress is due every 5 s.
            said = load.stderr.read()
        self.assertRegex(said, r"lines/s \(\d+ % done, \d+ (s|min|h) left\)")

    def test_repeats_of_the_first_and_of_recent_keys_are_found_among_more_keys_than_are_remembered(self):
        keys = [*range(650_000), 0, 550_000, 649_999]
        self.peak_mib("load", self.write("many.csv", "key,value\n" + "".join(f"{key},\n" for key in keys)), "--dry-run")
        self.assert_said("at least 2 rows repeat the key of an earlier row (first '0' in line 650002)")

    @unittest.skipUnless(LONG, "for --long")
    def test_the_largest_key_loads_within_the_memory_limit(self):
        siblings = [b64(bytes([number]) * (14 << 20)) for number in range(5)]
        path = self.write("largest.jsonl", json_lines({"key": "largest", "siblings_b64": siblings}))
        self.new_bucket()
        self.assertLess(self.peak_mib("--bucket", self.bucket, "--timeout", "60s", "load", path), 256)
        self.assert_said("1 stored")

    @unittest.skipUnless(LONG, "for --long")
    def test_memory_does_not_grow_with_the_file(self):
        count, value = 300_000, "v" * 1000
        for name, opening, row, closing in (("big.json.gz", "[", '{"key":%d,"value":"%s"},', "]"),
                                            ("big.csv.gz", "key,value\n", "%d,%s\n", "")):
            path = self.node.directory / name
            with gzip.open(path, "wt", compresslevel=1) as file:
                file.write(opening)
                file.writelines(row % (number, value) for number in range(count))
                file.write(closing)
            self.assertLess(self.peak_mib("load", path), 256)
            self.assert_said(f"{count} stored")
        self.assertLess(self.peak_mib("dump", "--out", path), 256)
        self.assert_said(f"dumped {count} lines")


if __name__ == "__main__":
    unittest.main()
