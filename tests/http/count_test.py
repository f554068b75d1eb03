"""GET /v1/count and kvctl count, on three nodes."""
import unittest

from exchanges import HttpTest
from following import done, fill
from processes import Cluster, wait_joined
from support import request

KEYS = 10_500  # A count that scans them needs two pages.


class Count(HttpTest):
    @classmethod
    def setUpClass(cls) -> None:
        cls.node = cls.enterClassContext(Cluster(3, ("--partitions", "64"), http=True))["n1"]
        wait_joined(cls.node)
        done(cls.node, "bucket", "create", "mail", "--separator", "/")
        fill(cls.node, "mail", ["ada/1", "ada/2", "bob/1"])
        fill(cls.node, "", [f"k{number}" for number in range(KEYS)] + ["other"])

    def count(self, query: str) -> dict:
        return self.ok(request(self.node, "GET", f"/v1/count?{query}")).json

    def test_a_bucket_a_prefix_and_a_group(self) -> None:
        for query, keys in (("", KEYS + 1), ("prefix=k", KEYS), ("prefix_b64=_w", 0), ("bucket=mail&scope=local", 3),
                            ("bucket=mail&prefix=ada/", 2), ("bucket=mail&prefix=b", 1)):
            self.assertEqual(self.count(query), {"count": keys}, query)

    def test_the_pages_add_up_and_share_their_cursors_with_a_scan(self) -> None:
        first = self.count("prefix=k&paged=true")
        self.assertEqual(self.count(f"prefix=k&paged=true&after={first['after']}"),
                         {"count": KEYS - first["count"], "after": None})
        after = request(self.node, "GET", "/v1/keys?limit=7").json["after"]
        self.assertEqual(self.count(f"paged=true&after={after}"), {"count": KEYS + 1 - 7, "after": None})

    def test_wrong_requests_are_refused(self) -> None:
        for query, words in (("after=AA", "paged=true"), ("bucket=none", "no bucket"), ("from=a", "from")):
            self.assert_error(request(self.node, "GET", f"/v1/count?{query}"), 400, "INVALID_ARGUMENT", words)

    def test_kvctl_prints_the_number(self) -> None:
        self.assertEqual(done(self.node, "count", "--prefix", "k"), f"{KEYS}\n")
        self.assertEqual(self.node.json("--bucket", "mail", "count"), {"count": 3})
        self.assertEqual(self.node.kvctl("count", "word").returncode, 2)


if __name__ == "__main__":
    unittest.main()
