"""The example in examples/shop."""
import itertools
import os
import random
import signal
import subprocess
import sys
import unittest
from unittest import mock

from support import LONG, ROOT, WAIT_S, Cluster, Node, TestCase, ringkv, wait_until

SHOP = ROOT / "examples/shop/shop.py"
sys.path.append(str(SHOP.parent))
import shop  # noqa: E402

BUYERS = ("ada", "bob", "eve")


class UnderCrashes(TestCase):
    TICKETS = 100_000
    ORDERS_OF_RUN = 1000  # A buyer is killed long before it has placed them all.

    def setUp(self):
        super().setUp()
        self.cluster = self.resources.enter_context(Cluster(3))
        self.nodes = ",".join(node.address for node in self.cluster.live())

    def start(self, name, *words):
        """Appends the output to the file with this name."""
        with (self.folder / name).open("a") as output:
            process = self.resources.enter_context(subprocess.Popen(
                [sys.executable, SHOP, "--nodes", self.nodes, *words], stdout=output,
                env={**os.environ, "PYTHONPATH": str(ROOT / "python"), "PYTHONUNBUFFERED": ""}))
        self.resources.callback(process.kill)
        return process

    def printed_ids(self, *names):
        return [line.split()[1] for name in names for line in (self.folder / name).read_text().split("\n")[:-1]]

    def start_buyer(self, name, orders):
        """Begins with the first order that was not confirmed, which may have been placed."""
        (self.folder / name).touch()
        first = len(self.printed_ids(name))
        return self.start(name, "buy", "opera", name, *(f"{name}-{first + number}" for number in range(orders)))

    def wait_for_progress(self):
        before = {name: len(self.printed_ids(name)) for name in (*BUYERS, "worker")}
        wait_until(lambda: all(len(self.printed_ids(name)) >= count + 2 for name, count in before.items()),
                   "every buyer and the worker to go on")

    def crash(self, nodes):
        programs = [self.start("worker", "work"), *(self.start_buyer(name, self.ORDERS_OF_RUN) for name in BUYERS)]
        self.wait_for_progress()
        for node in nodes:
            node.end(signal.SIGKILL)
        if len(nodes) == 1:
            self.wait_for_progress()
        for program in programs:
            program.kill()
            self.assertEqual(program.wait(WAIT_S), -signal.SIGKILL)
        for node in nodes:
            node.launch()
        for node in nodes:
            node.wait_ready()

    def agreed_orders(self, db):
        """Nothing may be writing."""
        def read(bucket):
            return shop.retried(lambda: {entry.key.decode(): entry.values[0] for entry in db.scan(bucket=bucket)})

        orders = [shop.Order.decode(value) for value in read(shop.ORDERS).values()]
        self.assertEqual(read(shop.STOCK), {"opera": b"%d" % (self.TICKETS - len(orders))})
        self.assertCountEqual(read(shop.BY_STATUS).keys(), [f"opera:{order.status}/{order.id}" for order in orders])
        self.assertCountEqual(map(shop.Order.decode, read(shop.OUTBOX).values()),
                              [order for order in orders if order.status == "paid"])
        return {order.id: order.status for order in orders}

    def test_stock_orders_and_index_agree_after_buyers_worker_and_nodes_were_killed(self):
        self.assertEqual(self.start("offer", "offer", "opera", str(self.TICKETS)).wait(WAIT_S), 0)
        nodes = list(self.cluster.live())
        for _ in range(6 if LONG else 1):
            for victims in ([], [random.choice(nodes)], nodes):
                self.crash(victims)

        db = self.resources.enter_context(ringkv.connect(self.nodes))
        self.assertLessEqual(set(self.printed_ids(*BUYERS)), set(self.agreed_orders(db)))

        for name in BUYERS:
            self.assertEqual(self.start_buyer(name, 1).wait(WAIT_S), 0)
        self.start("worker", "work")
        wait_until(lambda: not shop.Shop(db).order_ids("opera", "paid"), "the worker to send all tickets")
        bought = self.printed_ids(*BUYERS)
        self.assertEqual(self.agreed_orders(db), dict.fromkeys(bought, "sent"))
        self.assertEqual(set(self.printed_ids("worker")), set(bought))

    def test_stock_orders_and_index_agree_in_backups_that_were_made_under_load(self) -> None:
        self.resources.enter_context(mock.patch.dict(os.environ, XDG_STATE_HOME=str(self.folder)))
        self.assertEqual(self.start("offer", "offer", "opera", str(self.TICKETS)).wait(WAIT_S), 0)
        programs = [self.start("worker", "work"), *(self.start_buyer(name, 10 * self.ORDERS_OF_RUN) for name in BUYERS)]
        bought_before = {}
        for _ in range(2):
            self.wait_for_progress()
            bought = set(self.printed_ids(*BUYERS))
            bought_before[self.cluster["n1"].json("backup", "create", self.folder / "backups")["id"]] = bought
        self.wait_for_progress()
        for program in programs:
            program.kill()

        for backup, bought in bought_before.items():
            with Node() as spare, ringkv.connect(spare.address) as db:
                self.assertEqual(spare.json("restore", self.folder / "backups", backup)["failed"], 0)
                self.assertLessEqual(bought, set(self.agreed_orders(db)))


class Stop(Exception):
    pass


class OnOnePeer(TestCase):
    def setUp(self):
        super().setUp()
        self.db = self.open_peer(client_address="127.0.0.1:0")
        self.shop = shop.Shop(self.db)

    def test_commands_can_be_repeated_and_name_their_errors(self):
        for words, code, text in (
                ("offer opera 2", 0, "left: 2\n"),
                ("buy opera ada a1 a1 a2 a2", 0, "bought a1\nbought a1\nbought a2\nbought a2\n"),
                ("offer opera 2", 0, "left: 0\n"),
                ("buy opera bob b1", 1, "shop: opera has 0 tickets left\n"),
                ("buy opera bob a1", 1, "shop: the id a1 belongs to another order\n"),
                ("buy circus bob b1", 1, "shop: the event circus is not on sale\n"),
                ("show opera", 0, "left: 0\npaid: a1 a2\nsent:\n")):
            answer = self.run_program(sys.executable, SHOP, *words.split(), RINGKV_NODE=self.db.client_address)
            self.assertEqual((answer.returncode, answer.stdout + answer.stderr), (code, text), words)

    def test_an_entry_stays_until_its_ticket_was_sent(self):
        self.shop.offer("opera", 2)
        first, second = (shop.Order(name, "opera", "ada") for name in ("a1", "a2"))
        self.assertTrue(self.shop.buy(first) and self.shop.buy(second))
        send = mock.Mock(side_effect=[Stop, None, Stop])
        self.assertRaises(Stop, self.shop.work, send)
        self.assertEqual(self.shop.order_ids("opera", "sent"), [])
        self.assertRaises(Stop, self.shop.work, send)
        self.assertEqual([call.args[0] for call in send.call_args_list], [first, first, second])
        self.assertEqual(self.shop.order_ids("opera", "sent"), ["a1"])

    def test_a_late_entry_is_handled_although_new_ones_keep_coming(self):
        clock = self.resources.enter_context(mock.patch.object(shop, "time"))
        clock.monotonic.side_effect = itertools.count(step=0.2)
        clock.time_ns.side_effect = itertools.count(2)
        self.shop.offer("opera", 20)
        self.shop.buy(shop.Order("0", "opera", "ada"))

        def send(order):
            if order.id == "late":
                raise Stop
            if order.id == "0":
                with mock.patch.object(clock, "time_ns", return_value=1):
                    self.shop.buy(shop.Order("late", "opera", "bob"))
            self.assertTrue(self.shop.buy(shop.Order(str(int(order.id) + 1), "opera", "ada")))

        self.assertRaises(Stop, self.shop.work, send)


if __name__ == "__main__":
    unittest.main()
