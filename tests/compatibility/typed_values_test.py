"""Updates are refused while a member runs release 0.1.0, and its clients can read what updates write.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/compatibility/typed_values_test.py
"""
import json
import unittest

from old_release import NEW, V0_1, VersionedCluster, program
from processes import DONE, FORBIDDEN, LONG, run, wait_joined, wait_until

SET_LINE = b'{"key_b64": "dGFncw==", "type": "set", "members_b64": ["YQ=="]}\n'  # tags = {a}


@unittest.skipUnless(LONG, "for --long")
class TypedValues(unittest.TestCase):
    def test_updates_work_once_the_last_member_is_upgraded(self):
        with VersionedCluster([V0_1, NEW, NEW]) as cluster:
            n1, n2 = cluster["n1"], cluster["n2"]
            wait_joined(n2)
            keys = [f"k{number}" for number in range(8)]  # Each member is the first owner of some.
            for key in keys:
                self.assertEqual(n1.kvctl("put", key, "5").returncode, DONE)
                for node in (n1, n2):
                    answer = node.kvctl("incr", key)
                    self.assertEqual(answer.returncode, FORBIDDEN, answer.stderr)
                    self.assertRegex(answer.stderr, rb"runs release 0\.1\.0|needs a newer release on n1")
            cluster.restart(n2, V0_1)  # The refused updates have not prevented a downgrade.
            for node in (n1, n2):
                cluster.restart(node, NEW)
            wait_until(lambda: n1.kvctl("incr", "first").returncode == DONE, "the first update")
            self.assertEqual({n2.kvctl("incr", key).stdout for key in keys}, {b"6\n"})

            self.assertEqual(n1.kvctl("load", "-", stdin=SET_LINE).returncode, DONE)
            old_kvctl = (program("kvctl", V0_1), "--node", n1.address)
            self.assertEqual(run(*old_kvctl, "get", "k0").stdout, b"6")
            self.assertEqual(json.loads(run(*old_kvctl, "get", "tags").stdout), ["a"])
            self.assertNotEqual(run(*old_kvctl, "load", "-", stdin=SET_LINE).returncode, DONE)

            self.assertEqual(n2.end(), DONE)
            n2.program = program("kvnode", V0_1)
            self.assertNotEqual(n2.refused()[0], DONE)
            n2.program = program("kvnode", NEW)
            n2.start()
            cluster.wait_all_up()
            self.assertEqual(n2.kvctl("incr", "k0").stdout, b"7\n")


if __name__ == "__main__":
    unittest.main()
