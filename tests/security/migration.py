"""The steps that turn TLS on in a running cluster, for migration_test.py and for the upgrade from the old release."""
from checks import SecurityCase, local, stop, succeed, tls_status
from processes import BIN, DONE, LONG, kvctl, wait_hints_drained, wait_until
from support import Connection, Load, connection_turn, kvctl_turn


class MigrationCase(SecurityCase):
    def plain_load(self, cluster):
        return Load(kvctl_turn("--node", ",".join(node.address for node in cluster.live())))

    def lasting_load(self, cluster, token=None):
        """One connection to each node, without retries."""
        connections = [self.enterContext(Connection(node.address, tls=bool(token))) for node in cluster.live()]
        self.assertEqual([connection.greet(token) for connection in connections], [None] * len(connections))
        return Load(*map(connection_turn, connections))

    def restart_with_key(self, cluster, node, load, flags=("--tls",)):
        stop(node)
        node.program = BIN / "kvnode"
        node.flags += flags
        node.variables["RINGKV_INSECURE_NETWORK"] = "true"
        node.start()
        cluster.wait_all_up()
        wait_hints_drained(node)
        load.wait_for_more(2)

    def enable(self, cluster, load):
        n1 = cluster["n1"]
        with self.lasting_load(cluster) as lasting:
            printed = succeed(n1.kvctl("tls", "enable"))
            wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to know the keys")
            lasting.wait_for_more(300 if LONG else 20)
        load.wait_for_more(2)
        status = tls_status(n1)
        self.assertEqual(status["mode"], "optional")
        for member in status["members"]:
            self.assertIn(member["fingerprint"], printed)
            self.assertIn(member["fingerprint"], cluster[member["name"]].err())
            self.assertGreater(member["plain_requests"], 0)

    def require(self, cluster, wait):
        """The plain clients have just stopped. With `wait`, it takes a minute instead of --force."""
        n1, credentials = cluster["n1"], cluster["n1"].directory / "shop.json"
        succeed(n1.kvctl("token", "create", "shop", "--role", "write:*", "--out", credentials))
        token = succeed(n1.kvctl("token", "create", "lasting", "--role", "write")).strip()
        wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to know the tokens")
        plain = self.enterContext(Connection(n1.address))
        self.assertIsNone(plain.greet())
        self.assertIsNone(plain.put("plain", b"value"))

        with Load(kvctl_turn("--credentials", credentials)) as load, self.lasting_load(cluster, token) as lasting:
            self.assert_refused(local(n1, "tls", "require"), "n1.*--force")
            if wait:
                wait_until(lambda: load.wait_for_more(20) or local(n1, "tls", "require").returncode == DONE,
                           "a minute without plain clients", 120)
            else:
                self.assertIn("shop", succeed(local(n1, "tls", "require", "--force")))
            for node in cluster.live():
                wait_until(lambda: tls_status(node)["mode"] == "required", f"{node.name} to require TLS")
                self.assert_refused(kvctl("--node", node.address, "get", "plain"), "TLS")
            self.assertIsNotNone(plain.put("plain", b"later"))
            load.wait_for_more(2)
            lasting.wait_for_more()
        self.assertEqual(succeed(kvctl("--credentials", credentials, "get", "plain")), "value")
