"""The size limit of a bucket on real nodes, through all three ports."""
import signal
import socket
import unittest

from processes import BIN, DONE, WRONG_USE, Cluster, Node, wait_joined, wait_until
from prometheus import Scrape
from support import request


def used(node: Node) -> float:
    return max(value for name, _, value in Scrape(node).samples if name == "ringkv_bucket_limit_used_ratio")


def is_refused(node: Node) -> bool:
    request(node, "DELETE", "/v1/kv/new")
    return request(node, "PUT", "/v1/kv/new", "v").status == 413


class BucketLimits(unittest.TestCase):
    def done(self, node: Node, *words: str) -> str:
        answer = node.kvctl(*words)
        self.assertEqual(answer.returncode, DONE, (words, answer.stderr))
        return answer.stdout.decode()

    def test_a_limit_is_set_shown_and_removed(self) -> None:
        node = self.enterContext(Node("--partitions", "16", http=True))
        made = request(node, "POST", "/v1/buckets", json={"name": "b", "max_size": "2GiB"})
        self.assertEqual(made.json["max_bytes"], 2 << 30)
        for bad in ("0", "-1", "", "lots", "99999TB"):
            self.assertEqual(request(node, "PATCH", "/v1/buckets/b", json={"max_size": bad}).status, 400, bad)
            self.assertEqual(node.kvctl("bucket", "set", "b", "--max-size", bad).returncode, WRONG_USE, bad)
        self.done(node, "bucket", "set", "b", "--ttl", "1h")
        self.assertRegex(self.done(node, "bucket", "list"), r"MAX-SIZE\n.* none\n.* 2GiB\n")
        self.assertEqual(request(node, "PATCH", "/v1/buckets/b", json={"max_size": "none"}).json["max_bytes"], 0)

    def test_every_port_refuses_new_data_until_the_limit_is_gone(self) -> None:
        node = self.enterContext(Node("--partitions", "16", http=True, resp=True))
        self.done(node, "put", "k", "v" * 99)
        self.done(node, "bucket", "set", "", "--max-size", "100")
        wait_until(lambda: is_refused(node), "a refusal")

        self.assertEqual(request(node, "PUT", "/v1/kv/new", "v").json["error"]["reason"], "BUCKET_FULL")
        self.assertIn(b"its bucket is full", node.kvctl("incr", "new").stderr)
        self.assertIn("refuses new data", self.done(node, "--json", "health"))
        with socket.create_connection(("127.0.0.1", node.resp_port), 60) as redis, redis.makefile("rb") as replies:
            redis.sendall(b"SET new v\r\nSADD new m\r\nAPPEND k v\r\nEXPIRE k 999\r\nSET k " + b"w" * 99 + b"\r\n")
            self.assertEqual([replies.readline().split()[0] for _ in range(5)], [b"-OOM"] * 3 + [b":1", b"+OK"])
        self.done(node, "bucket", "set", "", "--max-size", "none")
        self.assertFalse(is_refused(node))

    def test_a_lock_gets_its_first_renewal_in_a_full_bucket(self) -> None:
        node = self.enterContext(Node("--partitions", "16"))
        self.done(node, "bucket", "create", "locks", "--conflict", "consistent")
        ctl = f"'{BIN}/kvctl' --node {node.address}"
        self.done(node, "--bucket", "locks", "lock", "job", "--lease", "12s", "--", "sh", "-c",
                  f"{ctl} bucket set locks --max-size 1 && "
                  f"until {ctl} --bucket locks get job | grep -q token=; do sleep 0.2; done")

    def test_the_limit_holds_and_deletes_make_room_while_a_node_is_dead(self) -> None:
        cluster = self.enterContext(Cluster(3, flags=("--partitions", "16"), http=True))
        n1, n2, n3 = cluster.live()
        wait_joined(n1)
        self.done(n1, "put", "k", "v" * 199, "--w", "3")
        n3.end(signal.SIGKILL)
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
        self.done(n1, "bucket", "set", "", "--max-size", "100")
        wait_until(lambda: used(n1) == used(n2) == 2, "the sizes")
        wait_until(lambda: is_refused(n1) and is_refused(n2), "refusals")
        self.done(n1, "del", "k")
        wait_until(lambda: not is_refused(n1) and not is_refused(n2), "room")


if __name__ == "__main__":
    unittest.main()
