"""A member of release 0.3.0 records no slow requests, and the reports say so."""
import json
import unittest
import urllib.request

from old_release import NEW, V0_3, VersionedCluster
from processes import DONE, LONG


@unittest.skipUnless(LONG, "it needs the programs of release 0.3.0")
class MixedCluster(unittest.TestCase):
    def test_the_old_member_is_named(self):
        with VersionedCluster([V0_3, NEW], http=True) as cluster:
            answer = cluster["n2"].kvctl("slow")
            self.assertEqual(answer.returncode, DONE, answer.stderr)
            self.assertIn(b"n1: it runs a release before 0.4.0", answer.stderr)
            self.assertIn(b"ask an upgraded node", cluster["n1"].kvctl("slow").stderr)
            for route, field, value in ("slow", "unreachable", ["n1"]), ("nodes/n1", "process", None):
                with urllib.request.urlopen(f"{cluster['n2'].url}/v1/{route}") as response:
                    self.assertEqual(json.load(response)[field], value)


if __name__ == "__main__":
    unittest.main()
