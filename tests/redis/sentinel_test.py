"""The replies and messages of nodes as sentinels. Only the tests of failover use client libraries."""
import contextlib
import json
import os
import signal
import ssl
import unittest

from connections import Connection, RedisServer, encode, pairs, plain
from disk_test import SmallDisk
from processes import DONE, LONG, WRONG_USE, Cluster, Node, free_ports, wait_joined, wait_until
from sick_node_test import with_hanging_disk

ASK = "SENTINEL GET-MASTER-ADDR-BY-NAME ringkv"
FLAGS = ("--partitions", "16")
SOURCES = [f"127.0.0.{number}" for number in range(1, 121)]  # so many that each of six nodes gets some


def call(connection, command):
    return connection.call(*command.split())


def ask(node, command, source=None):
    with Connection(node.resp_port, source=source) as connection:
        return call(connection, command)


def masters(node):
    """Returns the port that the node names for each of the sources."""
    return [int(ask(node, ASK, source)[1]) for source in SOURCES]


def others(node):
    return {int(dict(pairs(entry))[b"port"]) for entry in ask(node, "SENTINEL SENTINELS ringkv")}


def ports(nodes):
    return {node.resp_port for node in nodes}


def wait_for_candidates(nodes):
    wait_until(lambda: all(others(node) == ports(nodes) - {node.resp_port} for node in nodes), "the candidates")


def switch(old, new):
    return [b"message", b"+switch-master", b"ringkv 127.0.0.1 %d 127.0.0.1 %d" % (old, new)]


class SentinelTest(unittest.TestCase):
    def connect(self, node, *commands, **settings):
        connection = self.enterContext(Connection(node.resp_port, **settings))
        for reply in connection.exchange([command.split() for command in commands]):
            self.assertNotEqual(reply.kind, "-", reply)
        return connection

    def ctl(self, node, *words):
        answer = node.kvctl(*words)
        self.assertEqual(answer.returncode, DONE, answer.stderr)

    def assert_no_message(self, subscriber):
        self.assertEqual(subscriber.call("PING"), [b"pong", b""])


class OneNode(SentinelTest):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node(resp=True))

    def test_entries_are_lists_in_resp2_and_maps_in_resp3(self):
        port = b"%d" % self.node.resp_port
        fields = (b"name ringkv ip 127.0.0.1 port %s flags master config-epoch 0 num-other-sentinels 0" % port).split()
        for version, entry in (2, fields), (3, dict(pairs(fields))):
            connection = self.connect(self.node, f"HELLO {version}")
            for command, reply in ((ASK, [b"127.0.0.1", port]), ("sentinel master ringkv", entry),
                                   ("SENTINEL MASTERS", [entry]), ("SENTINEL SENTINELS ringkv", []),
                                   ("SENTINEL REPLICAS ringkv", []), ("SENTINEL SLAVES ringkv", []),
                                   ("ROLE", [b"master", 0, []]), ("SENTINEL GET-MASTER-ADDR-BY-NAME other", None)):
                self.assertEqual(call(connection, command), reply, command)

    def test_errors_name_their_cause(self):
        for command, cause in (
                *((f"SENTINEL {verb} other", "named ringkv") for verb in ("MASTER", "SENTINELS", "REPLICAS", "SLAVES")),
                ("SENTINEL", "wrong number"), ("SENTINEL MASTER", "wrong number"), ("SENTINEL RESET *", "subcommand"),
                ("SUBSCRIBE +sdown news", "no publish"), ("PSUBSCRIBE n*", "no publish"),
                ("PUBLISH +sdown x", "no publish"), ("SUBSCRIBE +" + "x" * 64, "64 bytes")):
            connection = self.connect(self.node)
            self.assertRegex(call(connection, command), f"^ERR .*{cause}")
            self.assertEqual(connection.call("PING"), "PONG")

    def test_subscribing_has_the_replies_of_redis(self):
        commands = ("UNSUBSCRIBE; PUNSUBSCRIBE *; SUBSCRIBE +a -b +a; PSUBSCRIBE * [-+]sdown switch-master; PING;"
                    "PING x; UNSUBSCRIBE +a other; UNSUBSCRIBE; UNSUBSCRIBE; PUNSUBSCRIBE * switch-master;"
                    "PUNSUBSCRIBE; PING; GET k; ROLE; SUBSCRIBE +a; RESET; PING; SUBSCRIBE +b; QUIT")
        redis = self.enterContext(RedisServer())
        for version in 2, 3:
            ours, theirs = (self.connect(server, f"HELLO {version}") for server in (self.node, redis))
            for connection in ours, theirs:
                connection.send(b"".join(encode(*command.split()) for command in commands.split(";")))
            self.assertEqual(ours.read_until_closed(), theirs.read_until_closed())

    def test_only_a_subscriber_in_resp3_may_send_other_commands(self):
        self.assertIsNone(self.connect(self.node, "HELLO 3", "SUBSCRIBE +sdown").call("GET", "k"))
        self.assertRegex(self.connect(self.node, "SUBSCRIBE +sdown").call("GET", "k"), "^ERR Can't execute 'get'")

    def test_transactions_and_scripts_cannot_subscribe(self):
        self.ctl(self.node, "bucket", "create", "db1", "--conflict", "consistent")
        connection = self.connect(self.node, "SELECT 1", "MULTI")
        self.assertRegex(call(connection, "SUBSCRIBE +sdown"), "^ERR .*inside a transaction")
        self.assertRegex(connection.call("EXEC"), "^EXECABORT")
        self.assertRegex(connection.call("EVAL", "return redis.call('subscribe', '+sdown')", 0), "^ERR .*script")
        self.assertEqual(connection.call("PING"), "PONG")

    def test_a_connection_has_at_most_64_different_subscriptions(self):
        connection = self.connect(self.node, *(f"SUBSCRIBE +{number:063}" for number in range(63)))
        self.assertRegex(call(connection, "PSUBSCRIBE +a +b"), "^ERR .*at most 64")
        for _ in range(2):
            self.assertEqual(call(connection, "PSUBSCRIBE *"), [b"psubscribe", b"*", 64])
        self.assertRegex(call(connection, "SUBSCRIBE *"), "^ERR .*at most 64")

    def test_an_advertised_address_must_be_usable(self):
        node = Node(resp=True)
        self.addCleanup(node.__exit__)
        for address in "0.0.0.0:7402", "[::]", "kv.test:0", "kv.test:x", "h" * 400:
            code, said = node.refused("--advertise-resp", address)
            self.assertEqual(code, WRONG_USE, said)
            self.assertIn("--advertise-resp", said)

    def test_a_joining_node_sends_clients_on_to_the_next_sentinel(self):
        absent, port = free_ports(2)
        joiner = Node(origin=("--join", f"127.0.0.1:{absent}"), resp=port).launch()
        self.addCleanup(joiner.__exit__)
        wait_until(lambda: "is joining" in joiner.err(), "the join to begin")
        self.assertEqual((ask(joiner, ASK), ask(joiner, "SENTINEL MASTERS")), (None, []))
        for command in "SENTINEL MASTER ringkv", "HELLO 3":
            self.assertRegex(ask(joiner, command), "^UNAVAILABLE n1 is joining")


class WithTls(SentinelTest):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(1, (*FLAGS, "--resp-strict-select"), resp=True, tls=True))
        self.node = self.cluster["n1"]
        self.tls = ssl.create_default_context(cafile=self.cluster.ca_file)

    def login(self, role):
        file = self.cluster.secrets / "app.json"
        self.ctl(self.node, "token", "create", "app", "--role", role, "--out", file)
        return f"AUTH {json.loads(file.read_text())['token']}"

    def test_any_token_will_do_until_it_is_revoked(self):
        for command in ASK, "SENTINEL MASTERS", "ROLE", "SUBSCRIBE +sdown", "PSUBSCRIBE *":
            self.assertRegex(call(self.connect(self.node, tls=self.tls), command), "^NOAUTH")
        subscriber = self.connect(self.node, self.login("monitor"), ASK, "ROLE", "PSUBSCRIBE *", tls=self.tls)
        self.ctl(self.node, "token", "revoke", "app")
        self.assertEqual(subscriber.read_until_closed(), [])

    def test_a_client_name_outranks_the_bucket_of_a_token_but_gives_no_rights(self):
        for bucket in "names", "other":
            self.ctl(self.node, "bucket", "create", bucket)
        login, name = self.login("write:names"), "CLIENT SETNAME bucket=other"
        self.connect(self.node, login, "CLIENT SETINFO LIB-NAME ioredis", "SELECT names", "SET k v", tls=self.tls)
        for commands in (login, name), (name, login):
            connection = self.connect(self.node, tls=self.tls)
            connection.pipeline(command.split() for command in commands)
            self.assertRegex(call(connection, "SET k v"), "^NOPERM .*other")

    def test_the_certificate_has_the_advertised_host(self):
        own = self.node.resp_port
        for listening, flags, host, port in (
                ("127.0.0.1", ("--advertise-resp", "redis.test"), "redis.test", 7402),
                ("127.0.0.1", ("--advertise-client", "client.test:1"), "127.0.0.1", own),
                ("0.0.0.0", ("--advertise-client", "client.test:1"), "client.test", own),
                ("0.0.0.0", ("--advertise-resp", "[2001:db8::1]:9"), "2001:db8::1", 9),
                ("0.0.0.0", ("--advertise-peer", "127.0.0.2:1"), "127.0.0.2", own),
                ("0.0.0.0", (), "127.0.0.1", own)):
            with self.subTest(listening=listening, flags=flags):
                self.node.end()
                self.node.resp = f"{listening}:{own}"
                self.node.start(*flags)
                connection = self.connect(self.node, f"AUTH {self.cluster.token}", tls=self.tls, name=host)
                self.assertEqual(call(connection, ASK), [host.encode(), b"%d" % port])


class SeveralNodes(SentinelTest):
    def start(self, count):
        nodes = self.enterContext(Cluster(count, FLAGS, resp=True)).live()
        wait_joined(nodes[0])
        wait_for_candidates(nodes)
        return nodes

    def wait_agreed(self, nodes):
        def agree():
            answers[:] = map(masters, nodes)
            return answers == answers[:1] * len(nodes) and set(answers[0]) == ports(nodes)

        answers = []
        wait_until(agree, "all sentinels to give the same answers")
        return answers[0]

    def test_subscribers_hear_of_a_lost_node_only_if_they_may_use_it(self):
        sentinel, lost = self.start(2)
        self.ctl(sentinel, "bucket", "set", "", "--r", "1", "--w", "1")  # The survivor keeps a quorum.
        self.ctl(sentinel, "put", "first", "put")  # Before it, the survivor would need the other voter.
        chosen = self.wait_agreed([sentinel, lost])
        stays, moves = (SOURCES[chosen.index(node.resp_port)] for node in (sentinel, lost))
        subscribe, message = "SUBSCRIBE +switch-master", switch(lost.resp_port, sentinel.resp_port)
        told = [self.connect(sentinel, subscribe, source=moves), self.connect(sentinel, ASK, subscribe, source=stays),
                self.connect(sentinel, "SENTINEL MASTER ringkv", subscribe, source=stays)]
        by_pattern = self.connect(sentinel, "HELLO 3", "PSUBSCRIBE switch-master", "PSUBSCRIBE [-+]sdown", source=moves)
        unaffected = self.connect(sentinel, subscribe, source=stays)
        late = self.connect(sentinel, ASK, source=moves)
        returning = self.connect(sentinel, subscribe, "UNSUBSCRIBE", source=moves)

        lost.end(signal.SIGKILL)

        for subscriber in told:
            self.assertEqual(plain(subscriber.read()), message)
        push = by_pattern.read()
        self.assertEqual((push.kind, plain(push)),
                         (">", [b"pmessage", b"[-+]sdown", b"+sdown", b"master ringkv 127.0.0.1 %d" % lost.resp_port]))
        self.assertRegex(late.call("SUBSCRIBE", "+" * 65), "^ERR")
        for subscriber in late, returning:
            call(subscriber, subscribe)
        self.assertEqual(plain(late.read()), message)
        for subscriber in *told, unaffected, late, returning:
            self.assert_no_message(subscriber)

        lost.start()
        self.assertEqual(plain(told[0].read()), switch(sentinel.resp_port, lost.resp_port))
        self.assert_no_message(unaffected)

    @unittest.skipUnless(LONG, "for --long")
    def test_a_sentinel_names_only_nodes_of_its_site(self):
        cluster = self.enterContext(Cluster(4, FLAGS, resp=True, sites=2))
        for site in "s1", "s2":
            wait_for_candidates(cluster.site(site))
            self.wait_agreed(cluster.site(site))

    @unittest.skipUnless(LONG, "for --long")
    def test_a_sentinel_for_other_machines_names_no_loopback_address(self):
        local, public = self.start(2)
        public.end()
        public.start("--advertise-resp", "kv.test:9")
        wait_until(lambda: others(local) == {9}, "the new address")
        self.assertEqual(set(masters(public)), {9})

    @unittest.skipUnless(LONG, "for --long")
    def test_a_frozen_node_loses_only_its_own_clients_and_four_sentinels_are_listed(self):
        *rest, frozen = nodes = self.enterContext(Cluster(6, FLAGS, resp=True)).live()
        before = self.wait_agreed(nodes)
        self.assertEqual(len(others(frozen)), 4)
        frozen.freeze()
        self.assertEqual({old for old, new in zip(before, self.wait_agreed(rest)) if old != new}, {frozen.resp_port})
        frozen.process.send_signal(signal.SIGCONT)
        self.assertEqual(self.wait_agreed(nodes), before)

    @unittest.skipUnless(LONG, "for --long")
    def test_a_node_that_hands_its_writes_on_stays_a_master(self):
        sick, *_ = nodes = self.start(3)
        sick.end()
        trigger = with_hanging_disk(sick)
        sick.start()
        self.ctl(sick, "fault", "disk-full", sick.name, "on")
        wait_until(lambda: ask(sick, "SET k full") == "OK", "a write despite the full disk")
        self.wait_agreed(nodes)
        self.ctl(sick, "fault", "disk-full", sick.name, "off")
        trigger.touch()
        ask(sick, "SET k stuck")
        wait_until(lambda: sick.json("stats", sick.name)["disk.stalled"], "the disk to count as hanging")
        wait_until(lambda: ask(sick, "SET k hanging") == "OK", "a write despite the hanging disk")
        self.wait_agreed(nodes)

    @unittest.skipUnless(LONG, "for --long")
    def test_a_lone_node_with_a_hanging_disk_names_itself(self):
        node = Node(resp=True)
        trigger = with_hanging_disk(node)
        with node:
            trigger.touch()
            node.kvctl("--timeout", "1s", "put", "k", "v")
            wait_until(lambda: "hangs" in ask(node, "PING"), "the node to be unready")
            self.assertEqual(set(masters(node)), {node.resp_port})

    @unittest.skipUnless(LONG and os.geteuid() == 0, "for --long, as root")
    def test_a_node_that_a_full_disk_has_closed_draws_no_clients(self):
        healthy = self.start(2)
        full = SmallDisk(160, "--disk-reserve", "1", "--memory", "32MiB", "--resp", "127.0.0.1:0")
        full.name, full.origin = "n3", ("--join", healthy[0].peer)
        self.enterContext(full)
        if not full.mounted:
            self.skipTest("this system does not let us mount")
        wait_joined(full)
        self.wait_agreed([*healthy, full])
        full.fill()

        def is_closed():
            ask(healthy[0], f"SET k {'v' * 500_000}")
            with contextlib.suppress(ConnectionError):  # A closing store ends the connections.
                return ask(full, ASK) is None

        wait_until(is_closed, "the store to close")
        self.wait_agreed(healthy)
        (full.directory / "rest").unlink()
        wait_until(lambda: full.resp_port in others(healthy[0]), "the store to open")
        self.wait_agreed([*healthy, full])


if __name__ == "__main__":
    unittest.main()
