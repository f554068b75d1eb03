"""examples/http/shopping_cart.py keeps every item while writes collide and nodes fail."""
import contextlib
import email.message
import io
import json
import runpy
import signal
import subprocess
import sys
import unittest

from exchanges import NO_CONTEXT, HttpTest, frozen
from processes import DONE, ROOT, WAIT_S, Cluster, wait_until

EXAMPLE = str(ROOT / "examples/http/shopping_cart.py")


class ShoppingCart(HttpTest):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3, http=True))
        self.node = self.cluster["n2"]
        self.ok(self.put("first?w=3", "v"))

    def shop(self, *items):
        urls = ",".join(node.url for node in self.cluster.nodes.values())
        # -S and -I leave only the standard library to import.
        shopper = self.enterContext(subprocess.Popen(
            [sys.executable, "-S", "-I", EXAMPLE, urls, "ada", *items],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        self.addCleanup(shopper.kill)
        return shopper

    def assert_prints(self, shopper, items):
        printed, said = shopper.communicate(timeout=WAIT_S)
        self.assertEqual((shopper.returncode, printed.split()), (0, sorted(items)), said)
        return said

    def test_it_merges_siblings_and_goes_on_when_its_node_is_killed(self):
        for item in ("milk", "eggs"):
            self.ok(self.put("cart:ada", json.dumps([item]), NO_CONTEXT))
        before = self.get("cart:ada").json["context"]
        items = [f"item{number}" for number in range(24)]
        self.assertEqual(self.node.kvctl("fault", "delay", "n1", "n2", "100").returncode, DONE)
        self.assertEqual(self.node.kvctl("fault", "delay", "n1", "n3", "100").returncode, DONE)

        shopper = self.shop(*items)
        wait_until(lambda: self.get("cart:ada").headers["Ringkv-Context"] != before, "the first item")
        self.cluster["n1"].end(signal.SIGKILL)

        self.assert_prints(shopper, ["milk", "eggs", *items])
        said = self.assert_prints(self.shop("tea"), ["milk", "eggs", "tea", *items])
        self.assertIn(f"trying {self.node.url}", said)
        self.assertEqual(len(self.ok(self.get("cart:ada")).json), 27)

    def test_it_repeats_an_unknown_write_with_its_id(self):
        sent, others = [], (self.cluster["n1"], self.cluster["n3"])

        class Interrupted(runpy.run_path(EXAMPLE)["Carts"]):
            """The other nodes stand still during its first write."""

            def send(self, method, cart, query="", body=None, headers=None):
                with frozen(*(others if method == "PUT" and not sent else ())):
                    answer = super().send(method, cart, query, body, headers)
                if method == "PUT":
                    sent.append((headers.get("Ringkv-Operation-Id"), answer.status))
                return answer

        with contextlib.redirect_stderr(io.StringIO()):
            Interrupted([self.node.url]).add("ada", "milk")

        [(no_id, first_status), (operation_id, last_status)] = sent
        self.assertEqual((no_id, first_status, last_status), (None, 504, 200))
        self.assertIsNotNone(operation_id)
        self.assertEqual(max(len(copy["versions"]) for copy in self.node.json("explain", "cart:ada")["replicas"]), 1)
        self.assert_prints(self.shop(), ["milk"])

    def test_it_goes_on_when_a_proxy_replaces_the_answer_to_an_applied_write(self):
        example, statuses = runpy.run_path(EXAMPLE), [502, 503, 504]

        class BehindProxy(example["Carts"]):
            def send(self, method, cart, query="", body=None, headers=None):
                answer = super().send(method, cart, query, body, headers)
                if method == "PUT" and statuses:
                    return example["Answer"](statuses.pop(), email.message.Message(), b"<html>proxy error</html>")
                return answer

        with contextlib.redirect_stderr(io.StringIO()):
            BehindProxy([self.node.url]).add("ada", "milk")

        self.assertEqual(statuses, [])
        self.assert_prints(self.shop(), ["milk"])


if __name__ == "__main__":
    unittest.main()
