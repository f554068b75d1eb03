"""The expiry that kvctl get reports."""
import unittest

from processes import DONE, Node


class Expiry(unittest.TestCase):
    def test_get_shows_the_stored_expiry_only_if_there_is_one(self):
        with Node() as node:
            self.assertEqual(node.kvctl("put", "lasting", "v").returncode, DONE)
            self.assertEqual(node.kvctl("put", "expiring", "v", "--ttl", "1h").returncode, DONE)

            stored = node.json("local-get", "n1", "expiring")["versions"][0]["expires_at"]
            self.assertEqual(node.json("get", "expiring")["expires_at"], stored)
            self.assertNotIn("expires_at", node.json("get", "lasting"))


if __name__ == "__main__":
    unittest.main()
