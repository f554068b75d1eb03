"""The bucket map on real nodes: after a clean stop, after kill -9, and after a damaged file."""
import random
import signal
import unittest

from metrics_test import documented_metrics
from processes import DONE, Cluster, Node, statistic, wait_converged, wait_joined, wait_until
from prometheus import Scrape
from support import request

FLAGS = ("--partitions", "64")
SMALL = [f"small{number}" for number in range(40)]
LARGE_KEYS = 6000


def ctl(node: Node, *words: str, stdin: str = "") -> str:
    answer = node.kvctl(*words, stdin=stdin.encode())
    assert answer.returncode == DONE, (words, answer.stderr)
    return answer.stdout.decode()


def put_all(node: Node, bucket: str, keys: list[str], value_bytes: int = 1) -> None:
    chance = random.Random(1)
    rows = "".join(f'{{"key": "{key}", "value": "{chance.randbytes(value_bytes).hex()}"}}\n' for key in keys)
    ctl(node, "--bucket", bucket, "load", "-", stdin=rows)


def fill(node: Node) -> None:
    ctl(node, "bucket", "create", "small")
    put_all(node, "", [f"large{number}" for number in range(LARGE_KEYS)], 100)
    put_all(node, "small", SMALL)


def listed(node: Node) -> set[str]:
    return set(ctl(node, "--bucket", "small", "scan").split())


def exact_counts(node: Node) -> dict[str, int]:
    """Returns nothing while the counts are estimates."""
    usage = request(node, "GET", "/v1/usage").json
    is_exact = not usage["counting"] and not usage["estimated"]
    return {bucket["name"]: bucket["keys"] for bucket in usage["buckets"] if is_exact}


class OneNode(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(Node(*FLAGS, http=True))
        fill(self.node)
        self.assertEqual(self.node.end(), DONE)
        self.node.start()

    def test_a_clean_stop_saves_the_map(self) -> None:
        self.assertEqual(exact_counts(self.node), {"": LARGE_KEYS, "small": len(SMALL)})
        self.assertEqual(statistic(self.node, self.node, "bucket_map.built"), 0)
        self.assertEqual(listed(self.node), set(SMALL))

    def test_only_the_changed_partitions_are_built_after_a_kill(self) -> None:
        put_all(self.node, "small", ["new"])
        ctl(self.node, "--bucket", "small", "del", SMALL[0])

        self.node.end(signal.SIGKILL)
        self.node.start()

        self.assertEqual(listed(self.node), {"new", *SMALL[1:]})
        wait_until(lambda: exact_counts(self.node) == {"": LARGE_KEYS, "small": len(SMALL)}, "exact counts")
        self.assertIn(statistic(self.node, self.node, "bucket_map.built"), (1, 2))
        self.assertEqual(listed(self.node), {"new", *SMALL[1:]})
        self.assertEqual(self.node.json("scrub")["problems"], [])

    def test_the_counts_of_an_index_are_metrics(self) -> None:
        ctl(self.node, "bucket", "create", "rows")
        ctl(self.node, "index", "create", "rows", "by-n", "--field", "n")
        for key, value in (("a", '{"n": 1}'), ("b", '{"n": 2}'), ("c", "text")):
            ctl(self.node, "--bucket", "rows", "put", key, value)

        scrape = Scrape(self.node)

        self.assertEqual([scrape.sum(f"ringkv_index_{name}", bucket="rows", index="by-n")
                          for name in ("ready", "keys", "skipped_keys")], [1, 3, 1])
        self.assertEqual({name: ("bucket,index", kind) for name, kind in scrape.types.items() if "_index_" in name},
                         documented_metrics(of="index"))


class FourNodes(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster(4, flags=FLAGS, http=True))
        self.n1 = self.cluster["n1"]
        wait_joined(self.n1)
        fill(self.n1)
        wait_converged(self.n1)

    def test_the_counts_stay_exact_without_a_member(self) -> None:
        self.cluster["n4"].end(signal.SIGKILL)

        wait_until(lambda: request(self.n1, "GET", "/v1/usage").json["unreachable"] == ["n4"], "n4 to be missed")
        wait_until(lambda: exact_counts(self.n1) == {"": LARGE_KEYS, "small": len(SMALL)}, "exact counts")

    def test_a_damaged_file_hides_no_key(self) -> None:
        n2 = self.cluster["n2"]
        self.assertEqual(n2.end(), DONE)
        table = max((n2.data / "db").glob("*.sst"), key=lambda path: path.stat().st_size)
        with open(table, "r+b") as file:
            file.seek(table.stat().st_size // 3)
            file.write(b"rot" * 10)
        n2.start()
        self.assertEqual(listed(n2), set(SMALL))

        n2.kvctl("scrub")
        wait_until(lambda: any((n2.data / "damaged").glob("*")), "the file to be set aside")
        wait_converged(self.n1)

        self.assertEqual(listed(n2), set(SMALL))
        wait_until(lambda: exact_counts(n2) == {"": LARGE_KEYS, "small": len(SMALL)}, "exact counts")
        self.assertEqual(self.n1.json("scrub")["problems"], [])
        self.assertEqual(statistic(n2, n2, "bucket_map.corrections"), 0)


if __name__ == "__main__":
    unittest.main()
