"""Today's kvctl loads and dumps files while nodes run release 0.1.0.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/compatibility/files_test.py
"""
import json
import time
import unittest

from old_release import NEW, V0_1, VersionedCluster, program
from processes import DONE, LONG, dump, wait_until


@unittest.skipUnless(LONG, "for --long")
class Files(unittest.TestCase):
    def test_expiry_times_become_ttls_and_dump_scans(self):
        for versions in ((V0_1, V0_1, V0_1), (NEW, V0_1, NEW)):
            with self.subTest(versions), VersionedCluster(versions) as cluster:
                now_ms = int(time.time() * 1000)
                lines = [{"key": f"k{number}", "value": "v", "expires_at_ms": now_ms + 3_600_000 if number % 2 else 0}
                         for number in range(500)] + [{"key": "brief", "value": "v", "expires_at_ms": now_ms + 5000}]
                answer = cluster["n1"].kvctl("load", "-", stdin="\n".join(map(json.dumps, lines)).encode())
                self.assertEqual(answer.returncode, DONE, answer.stderr)
                self.assertIn(b"puts with a ttl", answer.stderr)
                for node in cluster.live():
                    self.wait_for_dump(node, {f"k{number}": {"v"} for number in range(500)})

    def wait_for_dump(self, node, expected):
        wait_until(lambda: dump(node) == expected, f"the brief key to expire on {node.name}")

    def test_plain_rows_do_not_prevent_a_downgrade(self):
        with VersionedCluster((NEW,)) as cluster:
            node = cluster["n1"]
            self.assertEqual(node.kvctl("load", "-", "--ttl", "1h", stdin=b"key,value\na,1\n").returncode, DONE)
            self.assertEqual(dump(node), {"a": {"1"}})
            self.assertEqual(node.end(), DONE)
            node.program = program("kvnode", V0_1)
            self.assertEqual(dump(node.start()), {"a": {"1"}})


if __name__ == "__main__":
    unittest.main()
