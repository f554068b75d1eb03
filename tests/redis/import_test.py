"""kvctl load redis://…, from Debian's Redis, from Valkey, and from a source that fails on cue."""
import itertools
import re
import shutil
import subprocess
import time
import unittest

from connections import Connection, pairs
from import_sources import balancer, real_source, scripted_source
from processes import (BIN, DONE, FAILED, FORBIDDEN, LONG, LONG_TIMEOUT, ROOT, WAIT_S, WRONG_USE, Cluster, Node,
                       free_ports, run, wait_joined, wait_until)

MANUAL = (ROOT / "docs/import-export.md").read_text().partition("## Moving from Redis")[2]
READER_RULES = re.findall(r"rules `(.*?)`", MANUAL)[0].split()
VALKEY = ROOT / "build/valkey/bin/valkey-server"
EXACT = ("--mode", "exact", "--yes")
PASSWORD = "hunter2 @/:"
MIB = 1 << 20
HOUR_MS = 3_600_000


def contents(connection):
    readers = {"string": ("GET", bytes), "hash": ("HGETALL", lambda items: dict(pairs(items))),
               "set": ("SMEMBERS", set)}
    keys = connection.call("KEYS", "*")
    chosen = [readers[kind] for kind in connection.pipeline(("TYPE", key) for key in keys)]
    values = connection.pipeline((command, key) for key, (command, _) in zip(keys, chosen))
    return {key: convert(value) for key, (_, convert), value in zip(keys, chosen, values)}


class ImportCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node(resp=True))
        cls.numbers = itertools.count()

    def setUp(self):
        self.target = self.enterContext(Connection(self.node.resp_port))
        self.new_bucket()

    def new_bucket(self, *settings):
        self.bucket = f"b{next(self.numbers)}"
        self.kvctl("bucket", "create", self.bucket, *settings)
        self.assertEqual(self.target.call("SELECT", self.bucket), "OK")

    def kvctl(self, *words, code=DONE, says=(), password=""):
        answer = run("kvctl", "--node", self.node.address, *LONG_TIMEOUT, *words, timeout=500,
                     env={"REDISCLI_AUTH": password})
        said = (answer.stdout + answer.stderr).decode()
        self.assertEqual(answer.returncode, code, said)
        self.assertNotIn("hunter2", said)
        for part in says:
            self.assertIn(part, said)
        return said

    def load(self, *words, **expected):
        return self.kvctl("--bucket", self.bucket, "load", *words, **expected)


class FromRedis(ImportCase):
    program = shutil.which("redis-check-rdb")  # It is the server if it is started by the name redis-server.

    def source(self, *flags):
        return self.enterContext(real_source(self.program, *flags))

    def test_the_steps_of_the_manual(self):
        source = self.source()
        source.pipeline([("MSET", "same", 1, "count", 1, "deleted", 1, "retyped", 1), ("HSET", "h", "a", 1, "b", 2),
                         ("SADD", "s", "a"), ("SET", "persisted", 1, "PX", HOUR_MS)])
        for line in re.findall(r"(?s)```sh\n(.*?)```", MANUAL)[0].splitlines():
            if line.startswith("#"):
                source.pipeline([("INCR", "count"), ("DEL", "deleted", "retyped"), ("SADD", "retyped", 1),
                                 ("HDEL", "h", "a"), ("PERSIST", "persisted"), ("SET", "new", 1)])
            else:
                said = self.kvctl(*line.replace("redis://localhost:6379", source.url).split()[1:])
        self.assertIn("5 stored, 2 unchanged, 1 deleted", said)
        self.target.call("SELECT", "app")
        self.assertEqual(contents(self.target), contents(source))
        self.assertEqual(self.target.pipeline([("INCR", "count"), ("TTL", "persisted")]), [3, -1])

    def test_binary_keys_large_hashes_and_expiry_times(self):
        self.new_bucket("--ttl", "1h")
        source = self.source()
        binary = bytes(range(256)) + b"\r\n"
        source.pipeline([("DEBUG", "POPULATE", 600), ("MSET", binary, binary, "empty", "", "long", "x" * MIB),
                         ("HSET", "h", binary, "", "", binary), ("SADD", "s", binary, "", 1),
                         ("HSET", "large", *range(24_000)),
                         *(("PEXPIRE", key, 9 * HOUR_MS) for key in (binary, "h", "s"))])
        self.load(source.url, says=["606 stored"])
        self.assertEqual(contents(self.target), contents(source))
        for key in binary, "h", "s", "empty", "large":
            self.assertAlmostEqual(self.target.call("PEXPIRETIME", key), source.call("PEXPIRETIME", key), delta=60_000)

    def test_every_refused_key_is_named(self):
        source = self.source()
        source.pipeline([("MSET", "good", 1, "", 1), ("RPUSH", "list", 1), ("SETRANGE", "long", 16 * MIB, "x"),
                         ("SADD", "many", *range(100_001)), ("HSET", "heavy", "f", "x" * 11 * MIB),
                         ("HSET", "huge", "f", "x" * 33 * MIB), ("SET", "far", 1, "EX", 10**10)])
        names = ["", "far", "heavy", "huge", "list", "long", "many"]
        rejected = source.folder / "rejected"
        self.load(source.url, "--rejected", rejected, code=WRONG_USE,
                  says=["1 stored, 7 refused", *(f"key '{name}' was not imported" for name in names)])
        self.assertEqual(sorted(line.split("\t")[0] for line in rejected.read_text().splitlines()), names)
        self.assertEqual(rejected.stat().st_mode & 0o777, 0o600)
        self.assertEqual(contents(self.target), {b"good": b"1"})

    def test_a_hash_that_is_far_too_large_is_never_fetched(self):
        source = self.source()
        source.call("HSET", "h", "f", "x" * 65 * MIB, *range(2000))
        self.load(source.url, code=WRONG_USE, says=["key 'h' was not imported: it is larger than"])
        self.assertNotIn(b"hgetall", source.call("INFO", "commandstats"))

    def test_a_second_run_replaces_whole_keys_in_a_bucket_with_siblings(self):
        source = self.source()
        source.pipeline([("HSET", "h", "a", 1, "b", 2), ("SADD", "s", 1, 2), ("SADD", "retyped", 1), ("SET", "t", 1)])
        self.load(source.url)
        source.pipeline([("HDEL", "h", "a"), ("SREM", "s", 1), ("SET", "retyped", 1), ("PEXPIRE", "t", HOUR_MS)])
        self.load(source.url, says=["4 stored"])
        self.assertEqual(contents(self.target), contents(source))
        self.assertGreater(self.target.call("TTL", "t"), 0)

    def test_a_key_that_the_bucket_refuses_is_named(self):
        self.new_bucket("--conflict", "lww")
        source = self.source()
        source.pipeline([("SET", "good", 1), ("SADD", "s", 1)])
        self.load(source.url, code=WRONG_USE, says=["key 's' was not imported", "1 stored, 1 refused"])

    def test_a_dry_run_judges_keys_and_commands(self):
        source = self.source()
        source.call("HSET", "h", "f", 1)
        for _ in range(2):  # The first run's own commands don't count.
            self.load(source.url, "--dry-run", says=["No key or command was found"])
        source.pipeline([*(("LPUSH", number, 1) for number in range(30)), ("INCRBYFLOAT", "sum", 1), ("RANDOMKEY",),
                         ("MSETNX", "a", 1), ("WATCH", "a"), ("PUBSUB", "NUMPAT"), ("SUBSCRIBE", "news")])
        said = self.load(source.url, "--dry-run", code=WRONG_USE, says=[
            "hash 1, list 30, string 2", "and 20 more", "lpush (30): ringkv has no lists", "3 would be stored",
            "randomkey (1): ringkv does not know", "pubsub numpat (1), subscribe (1): ",
            "consistent bucket: incrbyfloat (1), msetnx (1), watch (1)\n"])
        self.assertLessEqual(len(said.splitlines()), 24)
        self.assertEqual(contents(self.target), {})

    def test_a_dry_run_approves_no_transaction_and_no_script(self):
        for commands, counted in (([("MULTI",), ("INCR", "a"), ("EXEC",)], "exec (1)"),
                                  ([("EVAL", "", 0)], "eval (1)")):
            source = self.source()
            source.pipeline(commands)
            said = self.load(source.url, "--dry-run",
                             says=["can't be judged from here: " + counted, "can't tell whether"])
            self.assertNotIn("prevents the move", said)

    def test_exact_mode_deletes_only_when_it_is_sure(self):
        source = self.source()
        source.pipeline([("SELECT", 2), ("MSET", "a", 1, "b", 2),
                         ("ACL", "SETUSER", "half", "on", "nopass", "~a", "~old", "+@all")])
        self.target.call("MSET", "p:old", 1, "other", 1)
        url = source.url + "/2"
        self.load(url, "--mode", "exact", code=1, says=["--yes"])
        self.load(url, *EXACT, "--dry-run", says=["2 would be deleted"])
        self.load(source.url, *EXACT, code=WRONG_USE, says=["the source is empty", "keys in db2"])
        self.load(url.replace("//", "//half@"), *EXACT, "--key-prefix", "p:", code=FAILED,
                  says=["key 'b' was not imported: NOPERM", "nothing was deleted"])
        self.assertEqual(set(contents(self.target)), {b"p:a", b"p:old", b"other"})
        self.load(url, *EXACT, "--key-prefix", "p:")
        self.assertEqual(set(contents(self.target)), {b"p:a", b"p:b", b"other"})

    def tls_files(self, name="IP:127.0.0.1"):
        """Returns the flags for a server and those for kvctl."""
        pem, key = self.node.directory / "tls.pem", self.node.directory / "tls.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", f"/CN={name}", "-addext", f"subjectAltName={name}", "-out", pem, "-keyout", key],
                       check=True, capture_output=True)
        return (("--tls-ca-cert-file", pem, "--tls-cert-file", pem, "--tls-key-file", key),
                ("--source-ca", pem, "--source-cert", pem, "--source-key", key))

    def test_tls_and_a_user_who_may_only_read(self):
        server_flags, tls = self.tls_files()
        port = free_ports(1)[0]
        source = self.source("--tls-port", port, *server_flags)
        source.pipeline([("HSET", "h", "f", 1), ("ACL", "SETUSER", "a@b", "on", ">" + PASSWORD, *READER_RULES),
                         ("CONFIG", "SET", "requirepass", "hunter2")])
        url = f"rediss://a%40b@127.0.0.1:{port}"
        self.load(url, code=FORBIDDEN, says=["certificate is refused"])
        self.load(f"rediss://localhost:{port}", *tls, code=FORBIDDEN, says=["hostname mismatch"])
        self.load(url, *tls[:2], code=FAILED, says=["--source-cert"])
        self.load(f"redis://127.0.0.1:{port}", code=FAILED, says=["needs rediss://"])
        self.load(url, *tls, password="hunter2", code=FORBIDDEN, says=["refused the user or the password"])
        self.load(source.url, code=FORBIDDEN, says=["needs a password"])
        self.load(source.url, "--dry-run", password="hunter2")
        file = source.folder / "password"
        file.write_text(PASSWORD + "\r\n", encoding="utf-8-sig")
        self.load(url, *tls, *EXACT, "--source-password-file", file, password="overridden")
        self.assertEqual(contents(self.target), {b"h": {b"f": b"1"}})

    def tls_cluster(self, server_flags):
        """Returns the masters, their TLS ports, and their keys."""
        ports = pairs(free_ports(6))
        masters = [self.source("--cluster-enabled", "yes", "--tls-cluster", "yes", "--tls-port", port,
                               "--cluster-port", bus, "--cluster-node-timeout", 60_000, *server_flags)
                   for port, bus in ports]
        for number, (master, slots) in enumerate(zip(masters, [(0, 5000), (5001, 11000), (11001, 16383)])):
            master.pipeline([("CLUSTER", "SET-CONFIG-EPOCH", number + 1), ("CLUSTER", "ADDSLOTSRANGE", *slots),
                             ("ACL", "SETUSER", "reader", "on", ">" + PASSWORD, *READER_RULES),
                             *(("CLUSTER", "MEET", "127.0.0.1", *other) for other in ports[:number])])
        wait_until(lambda: all(b"state:ok" in master.call("CLUSTER", "INFO") for master in masters), "the cluster")
        expected = {b"%d" % number: b"v" for number in range(100)}
        for master in masters:
            master.pipeline(("SET", *pair) for pair in expected.items())
        return masters, [port for port, _ in ports], expected

    def test_all_masters_of_a_cluster_with_tls(self):
        server_flags, tls = self.tls_files()
        masters, ports, expected = self.tls_cluster(server_flags)
        self.target.pipeline(("SET", f"old{number}", 1) for number in range(20))
        words = (f"rediss://reader@127.0.0.1:{ports[1]}", *tls, *EXACT)
        masters[0].call("CLUSTER", "SETSLOT", 7, "MIGRATING", masters[2].call("CLUSTER", "MYID"))
        self.load(*words, password=PASSWORD, code=FAILED, says=["moving slots"])
        masters[0].call("CLUSTER", "SETSLOT", 7, "STABLE")
        self.load(*words, password=PASSWORD, says=["100 stored, 20 deleted"])
        self.assertEqual(contents(self.target), expected)

    def test_a_cluster_behind_a_balancer_whose_name_is_all_that_the_certificates_have(self):
        server_flags, tls = self.tls_files("DNS:localhost")
        masters, ports, expected = self.tls_cluster(server_flags)
        url = f"rediss://localhost:{self.enterContext(balancer(ports, []))}"
        self.load(url, *tls, *EXACT, says=["100 stored"])
        self.assertEqual(contents(self.target), expected)
        trusted = masters[0].folder / "trusted.pem"
        first = tls[1].read_text()
        self.tls_files("DNS:other.invalid")
        trusted.write_text(first + tls[1].read_text())
        self.assertEqual(masters[2].call("CONFIG", "SET", "tls-ca-cert-file", str(trusted)), "OK")  # It reloads all.
        for master in masters:
            master.call("CONFIG", "SET", "tls-auth-clients", "no")
        self.load(url, "--source-ca", trusted, code=FORBIDDEN, says=[f"{ports[2]}: its certificate is refused: IP"])

    def test_a_master_is_read_at_its_announced_address_if_that_leads_to_it(self):
        server_flags, tls = self.tls_files("DNS:localhost")
        port, bus, stranger, closed = free_ports(4)
        self.source("--tls-port", stranger, *server_flags)
        source = self.source("--cluster-enabled", "yes", "--tls-cluster", "yes", "--tls-port", port,
                             "--cluster-port", bus, "--cluster-announce-ip", "127.0.0.1", *server_flags)
        source.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        wait_until(lambda: source.call("SET", "a", 1) == "OK", "the cluster")
        greetings = []
        for announced in closed, stranger, self.enterContext(balancer([port], greetings)):
            source.call("CONFIG", "SET", "cluster-announce-tls-port", announced)
            self.load(f"rediss://localhost:{port}", *tls, "--dry-run", says=["1 would be stored"])
        self.assertEqual({b"localhost" in greeting for greeting in greetings}, {True})  # as SNI

    def test_the_cas_of_another_distribution_are_found(self):
        alone = ["unshare", "--map-root-user", "--mount"]
        if subprocess.run([*alone, "mount", "-t", "tmpfs", "none", "/etc/ssl"], capture_output=True).returncode != 0:
            self.skipTest("needs a mount namespace")
        server_flags, tls = self.tls_files()
        port = free_ports(1)[0]
        self.source("--tls-port", port, *server_flags)
        script = 'mount -t tmpfs none /etc/ssl && cp "$0" /etc/ssl/ca-bundle.pem && exec env -i "$@"'
        for variables, code in ((), DONE), (("SSL_CERT_FILE=/dev/null",), FORBIDDEN):
            answer = subprocess.run([*alone, "sh", "-c", script, tls[1], *variables, BIN / "kvctl", *LONG_TIMEOUT,
                                     "load", f"rediss://127.0.0.1:{port}", *tls[2:], "--dry-run"],
                                    capture_output=True, timeout=WAIT_S)
            self.assertEqual(answer.returncode, code, answer.stderr)

    def test_a_dry_run_says_which_commands_may_come_from_sentinel(self):
        source = self.source()
        source.call("ACL", "SETUSER", "reader", "on", "nopass", *READER_RULES)
        for channel in "news", "__sentinel__:hello":
            self.enterContext(Connection(source.port)).call("SUBSCRIBE", channel)
            said = self.load(source.url.replace("//", "//reader@"), "--dry-run")
            self.assertEqual("Sentinel watches the source" in said, channel != "news", said)

    def test_the_rate_is_limited(self):
        source = self.source()
        source.call("SET", "a", "x" * 600_000)
        begun = time.monotonic()
        self.load(source.url, "--dry-run", "--rate", "1MB")
        self.assertGreater(time.monotonic() - begun, 0.5)  # A slow machine only takes longer.

    def test_an_rdb_file_is_opened_in_a_spare_server(self):
        source = self.source()
        source.pipeline([("SET", "a", 1), ("SAVE",)])
        self.load(source.folder / "dump.rdb", code=WRONG_USE, says=["--dir FOLDER --dbfilename NAME"])
        self.load(self.source("--dir", source.folder, "--dbfilename", "dump.rdb").url, says=["1 stored"])

    @unittest.skipUnless(LONG, "needs RINGKV_LONG")
    def test_a_million_keys(self):
        source = self.source()
        source.call("DEBUG", "POPULATE", 1_000_000, "key", 100)
        self.load(source.url, says=["1000000 stored"])
        source.pipeline([("DEL", "key:1"), ("SET", "key:2", "changed")])
        self.load(source.url, *EXACT, says=["1 stored, 999998 unchanged, 1 deleted"])


@unittest.skipUnless(VALKEY.exists(), "Valkey is missing: run tools/install-packages tests")
class FromValkey(FromRedis):
    program = str(VALKEY)

    def test_a_load_leaves_the_order_of_eviction_alone(self):
        source = self.source()
        source.pipeline([("SET", "a", 1), ("HSET", "h", "f", 1), ("SADD", "s", 1)])
        for key in "ahs":
            source.call("RESTORE", key, 0, source.call("DUMP", key), "REPLACE", "IDLETIME", 100_000)
        self.load(source.url, *EXACT, says=["3 stored"])
        for key in "ahs":
            self.assertGreater(source.call("OBJECT", "IDLETIME", key), 90_000)

    def test_a_hash_with_expiring_fields_is_refused(self):
        source = self.source()
        source.pipeline([("HSET", "h", "a", 1, "b", 2), ("HPEXPIRE", "h", HOUR_MS, "FIELDS", 1, "b")])
        self.load(source.url, code=WRONG_USE, says=["key 'h' was not imported: some of its fields expire"])


class FromScript(ImportCase):
    ONE_KEY = {"SCAN 0": [b"*2\r\n+7\r\n*1\r\n+a"], "SCAN 7": [b"*2\r\n+0\r\n*0"], "TYPE a": [b"+string"],
               "STRLEN a": [b":1"], "GET a": [b"+v"], "PTTL a": [b":-1"], "EXISTS a": [b":1"], "EXISTS old": [b":0"]}

    def load_script(self, changes, *flags, **expected):
        with scripted_source({**self.ONE_KEY, **changes}) as url:
            self.load(url, *flags, **expected)

    def test_nothing_is_deleted_after_an_incomplete_read(self):
        self.target.call("SET", "old", 1)
        for cause, changes in {
            "closed the connection": {"SCAN 7": []},
            "LOADING": {"SCAN 7": [b"-LOADING"]},
            "not in the Redis protocol": {"SCAN 7": [b"HTTP/1.1 400"]},
            "unexpected reply": {"SCAN 7": [b"*0"]},
            "kept changing": {"GET a": [b"-WRONGTYPE"]},
            "restarted": {"INFO": [b"$9\r\n\nrun_id:%d" % run_id for run_id in (1, 1, 2)]},
            "failed over": {"INFO": [b"$12\r\n\nrole:master"] * 2 + [b"$11\r\n\nrole:slave"]},
            "without a link": {"INFO": [b"$24\r\n\nmaster_link_status:down"]},
            "have no master": {"INFO": [b"$18\r\n\ncluster_enabled:1"],
                               "CLUSTER NODES": [b"+a :1@2 myself,master - 0 0 1 connected 0-16382"]},
            "MOVED": {"EXISTS old": [b"-MOVED"]},
        }.items():
            with self.subTest(cause):
                self.load_script(changes, *EXACT, code=FAILED, says=[cause])
                self.assertEqual(self.target.call("EXISTS", "old"), 1)
        self.load_script({}, *EXACT, says=["1 deleted"])

    def test_a_source_without_a_good_key_deletes_nothing(self):
        self.target.call("SET", "old", 1)
        for kind in b"+list", b"+none":
            self.load_script({"TYPE a": [kind]}, *EXACT, code=WRONG_USE, says=["nothing was deleted"])
        self.assertEqual(self.target.call("EXISTS", "old"), 1)

    def test_exact_mode_fails_if_a_node_that_is_down_may_hold_further_keys(self):
        cluster = self.enterContext(Cluster(nodes=3, spare=0))
        self.node = cluster["n1"]
        wait_joined(self.node)
        self.kvctl("bucket", "create", self.bucket, "--w", "1", "--r", "1")
        self.load_script({})
        cluster["n3"].end()
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
        self.load_script({}, *EXACT, code=FAILED, says=["can't see all keys that it must delete"])

    def test_exact_mode_fails_beside_hints_that_counted(self):
        cluster = self.enterContext(Cluster(nodes=4, spare=0))
        self.node = cluster["n1"]
        wait_joined(self.node)
        self.kvctl("bucket", "create", self.bucket)
        cluster["n4"].end()
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "up", "n4": "down"})
        for number in range(20):
            self.kvctl("put", f"k{number}", "v", "--w", "3")
        self.load_script({}, *EXACT, code=FAILED, says=["1 stored", "counted towards W"])

    def test_a_field_that_expires_during_the_read_is_not_kept(self):
        self.load_script({"TYPE a": [b"+hash"], "HLEN a": [b":2"], "MEMORY USAGE": [b":100"],
                          "HGETALL a": [b"*4\r\n+f\r\n+1\r\n+g\r\n+2", b"*2\r\n+f\r\n+1"],
                          "HPTTL a": [b"*2\r\n:-1\r\n:-2", b"*1\r\n:-1"]})
        self.assertEqual(contents(self.target), {b"a": {b"f": b"1"}})

    def test_the_reason_for_a_refused_connection_is_shown(self):
        for reason in "DENIED Redis is running in protected mode", "ERR max number of clients reached":
            self.load_script({"PING": [b"-" + reason.encode()], "INFO": []}, code=FAILED, says=[reason])

    def test_a_key_vanishes_or_changes_its_type(self):
        for change in {"TYPE a": [b"+none"]}, {"GET a": [b"$-1"]}, {"PTTL a": [b":-2"]}:
            self.load_script(change, says=["0 stored, 1 gone"])
        self.load_script({"TYPE a": [b"+string", b"+set"], "GET a": [b"-WRONGTYPE"], "SCARD a": [b":1"],
                          "MEMORY USAGE": [b"-ERR"], "SMEMBERS a": [b"*1\r\n+m"]})
        self.assertEqual(contents(self.target), {b"a": {b"m"}})

    def test_the_last_value_of_a_repeated_key_wins(self):
        self.target.call("SET", "a", "v")
        self.load_script({"SCAN 7": [b"*2\r\n+0\r\n*1\r\n+a"], "GET a": [b"+between", b"+v"]})
        self.assertEqual(contents(self.target), {b"a": b"v"})

    def test_a_stalled_source_times_out(self):
        self.load_script({"INFO": [b"$999999999999"]}, "--timeout", "200ms", code=FAILED,
                         says=["did not answer"])

    def test_wrong_use_shows_no_password(self):
        with scripted_source({"AUTH hunter2": [b"-ERR unknown command 'AUTH', with args 'hunter2'"]}) as url:
            self.load(url, password="hunter2", code=FORBIDDEN)
            self.load(url.replace("//", "//hunter2@"), code=FORBIDDEN)
            login = url.replace("//", f"//:{PASSWORD}@")
            for words in ([login], [login.replace("redis", "redis+tls")], [url + "?password=hunter2"], ["a", login],
                          [url, "--source-password-file", "hunter2"], [url + "/x"], [url, "--resume"],
                          [url, "--source-ca", "ca.pem"], [url, "--key-prefix", ""], ["-", *EXACT]):
                with self.subTest(words):
                    self.load(*words, code=WRONG_USE)


if __name__ == "__main__":
    unittest.main()
