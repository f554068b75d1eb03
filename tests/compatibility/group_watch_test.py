"""A member of release 0.3.0 can't watch a group, and its notices name no keys."""
import unittest

from following import Follower, done, fill, values_in
from old_release import NEW, V0_3, VersionedCluster
from processes import LONG


@unittest.skipUnless(LONG, "it needs the programs of release 0.3.0")
class MixedCluster(unittest.TestCase):
    def test_a_client_passes_over_old_members_and_hears_of_their_keys(self):
        with VersionedCluster([V0_3, V0_3, V0_3, NEW]) as cluster:
            old, new = cluster["n1"], cluster["n4"]
            done(old, "bucket", "create", "b", "--separator", "/")
            prefix = next(f"{group}/" for group in range(100)
                          if "n4" not in done(old, "--bucket", "b", "explain", f"{group}/"))
            fill(old, "b", [prefix + "5"])
            with Follower(new, "--bucket", "b", "watch", "--prefix", prefix) as follower:
                self.assertEqual(follower.state()["key"], prefix + "5")
                done(old, "--bucket", "b", "put", prefix + "1", "late")
                self.assertEqual(values_in(follower.state()), ["late"])
                done(old, "--bucket", "b", "del", prefix + "5")
                self.assertTrue(follower.state()["deleted"])
                self.assertGreaterEqual(new.json("stats")["watch.comparisons"], 3)
            owned = next(f"{group}/" for group in range(100)
                         if "n4" in done(old, "--bucket", "b", "explain", f"{group}/"))
            fill(old, "b", [owned + "5"])
            self.assertIn(owned + "5", done(old, "--bucket", "b", "watch", "--prefix", owned, "--once"))


if __name__ == "__main__":
    unittest.main()
