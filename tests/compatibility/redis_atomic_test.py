"""While a member runs release 0.3.0, Redis commands on several keys run key by key or are refused.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/redis python3 tests/compatibility/redis_atomic_test.py
"""
import unittest

from connections import Connection
from old_release import NEW, V0_3, VersionedCluster
from processes import DONE, LONG, wait_joined, wait_until


@unittest.skipUnless(LONG, "for --long")
class OldMember(unittest.TestCase):
    def test_commands_become_atomic_once_all_members_are_upgraded(self):
        with VersionedCluster([V0_3, NEW, NEW], flags=("--resp-cross-key",), resp=True) as cluster:
            wait_joined(cluster["n2"])
            self.assertEqual(cluster["n2"].kvctl("bucket", "create", "db3", "--conflict=consistent").returncode, DONE)
            connection = self.enterContext(Connection(cluster["n2"].resp_port))

            def run_all(commands):
                return connection.pipeline(command.split() for command in commands.split(";"))

            self.assertEqual(run_all("SELECT 3; MSET a 1 b 2; RENAME b c; MULTI; INCR a; INCR c; EXEC; DEL a b c"),
                             ["OK", "OK", "OK", "OK", "QUEUED", "QUEUED", [2, 3], 2])
            for commands in "MSETNX a 1 b 2", "RENAMENX a b", "EVAL return 2 a b", "WATCH a b; MULTI; SET a 1; EXEC":
                self.assertRegex(run_all(commands)[-1], "^ERR unsupported .*n1")

            cluster.restart(cluster["n1"], NEW)
            wait_until(lambda: run_all("MSETNX a 1 b 2") == [1], "an atomic write")


if __name__ == "__main__":
    unittest.main()
