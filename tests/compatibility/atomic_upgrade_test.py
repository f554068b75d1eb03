"""Atomic writes are refused while a member runs release 0.3.0. Afterwards, that release's kvctl reads their keys.
Members of release 0.4.0 share atomic writes with new ones.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/atomic_upgrade_test.py
"""
import concurrent.futures
import json
import unittest
import urllib.error
import urllib.request

from backups import BackupCase, ctl
from old_release import NEW, V0_3, V0_4, VersionedCluster, program
from processes import DONE, FORBIDDEN, LONG, WAIT_S, Node, dump, run, wait_joined, wait_until

SHOP = ("--bucket", "shop")
TAKE = {"key": "stock", "ops": [{"op": "incr", "by": -1}, {"op": "at_least", "bound": 0}]}
SALE = json.dumps({"ops": [{"op": "put", "key": "order", "value": "paid", "if_revision": 0}, {"op": "update", **TAKE},
                           {"op": "get", "key": "price"}, {"op": "check", "key": "closed", "if_revision": 0}]}).encode()


@unittest.skipUnless(LONG, "for --long")
class FirstAtomicWrite(BackupCase):
    def old(self, node: Node, *words: object) -> bytes:
        answer = run(program("kvctl", V0_3), "--node", node.address, *words)
        self.assertEqual(answer.returncode, DONE, (words, answer.stderr))
        return answer.stdout

    def refusal_of_route(self, node: Node) -> str:
        request = urllib.request.Request(f"{node.url}/v1/atomic?bucket=shop", SALE,
                                         {"Content-Type": "application/json"})
        with self.assertRaises(urllib.error.HTTPError) as raised:
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=WAIT_S)
        with raised.exception as answer:
            return json.load(answer)["error"]["code"]

    def test_it_needs_new_members_and_old_clients_and_backups_keep_its_keys(self) -> None:
        cluster = self.enterContext(VersionedCluster([V0_3, NEW, NEW], flags=("--partitions", "16"), http=True))
        n1, n2, _ = cluster.live()
        wait_joined(n2)
        self.old(n1, "bucket", "create", "shop", "--conflict", "consistent")
        self.old(n1, *SHOP, "put", "stock", "10")
        price = json.loads(self.old(n1, *SHOP, "--json", "put", "price", "5"))["revision"]
        before = dump(n2, *SHOP)

        for node, reason, code in ((n1, b"before 0.4.0", "NO_SUCH_ROUTE"),
                                   (n2, b"atomic-writes needs a newer release on n1", "FORBIDDEN")):
            self.assertIn(reason, ctl(node, *SHOP, "atomic", "-", stdin=SALE, code=FORBIDDEN).stderr)
            self.assertEqual(self.refusal_of_route(node), code)
        cluster.restart(n1, NEW)
        self.assertEqual(dump(n2, *SHOP), before)
        wait_until(lambda: n1.kvctl(*SHOP, "atomic", "-", stdin=SALE).returncode == DONE, "the sale")

        self.check_sold(n1)
        # The sale has only read the price, so an old client's condition still holds.
        self.old(n1, *SHOP, "put", "price", "5", "--if-revision", str(price))
        for name, tool in (("old", self.old), ("new", ctl)):
            tool(n1, "backup", "create", self.scratch / name)
            with Node() as empty:
                tool(empty, "restore", self.scratch / name)
                self.check_sold(empty)

    def check_sold(self, node: Node) -> None:
        keys = self.old(node, *SHOP, "scan").decode().split()
        self.assertEqual({key: self.old(node, *SHOP, "get", key) for key in keys},
                         {"order": b"paid", "stock": b"9", "price": b"5"})


@unittest.skipUnless(LONG, "for --long")
class MixedMembers(unittest.TestCase):
    def test_they_sell_each_ticket_once(self) -> None:
        cluster = self.enterContext(VersionedCluster([V0_4, NEW, V0_4, NEW], flags=("--partitions", "16")))
        nodes = cluster.live()
        wait_joined(nodes[1])
        ctl(nodes[1], "bucket", "create", "shop", "--conflict", "consistent")
        ctl(nodes[1], *SHOP, "put", "stock", "21")
        wait_until(lambda: nodes[1].kvctl(*SHOP, "atomic", "-", stdin=SALE).returncode == DONE, "the first sale")

        def buy(number: int) -> bool:
            sale = SALE.replace(b"order", b"order%d" % number)
            answer = nodes[number % 4].kvctl(*SHOP, "--timeout", "30s", "atomic", "-", stdin=sale)
            if answer.returncode != DONE:
                self.assertRegex(answer.stderr, b"entry 1: [^;]*; nothing was written$")
            return answer.returncode == DONE

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            self.assertEqual(sum(pool.map(buy, range(40))), 20)
        for node in nodes:
            self.assertEqual(ctl(node, *SHOP, "scan").stdout.count(b"order"), 21)
            wait_until(lambda: node.kvctl("health").returncode == DONE, "health")


if __name__ == "__main__":
    unittest.main()
