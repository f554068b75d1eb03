"""What the health check, the metrics, the forecast and a forced ring say about sites."""
import signal
import unittest

from metrics_test import documented_metrics
from processes import DONE, LONG, Cluster, change, cut_sites, delay_sites, heal, wait_joined, wait_until
from prometheus import Scrape, promtool
from support import request

FLAGS = ("--partitions", "64")


def site_metrics(node, site):
    return {name.removeprefix("ringkv_site_"): value for name, labels, value in Scrape(node).samples
            if labels.get("site_name") == site}


def health(node):
    return request(node, "GET", "/v1/status").json["health"]


class SiteReports(unittest.TestCase):
    def start(self, nodes):
        cluster = self.enterContext(Cluster(nodes, flags=FLAGS, http=True, sites=2))
        node = cluster["n1"]
        wait_joined(node)
        self.assertEqual(request(node, "POST", "/v1/buckets", json={"name": "carts", "scope": "local"}).status, 201)
        self.assertEqual(request(node, "PUT", f"/v1/kv/k?w={nodes}", "v").status, 200)
        return cluster

    def test_a_cut_off_site_lags_until_the_link_is_back(self):
        cluster = self.start(4)
        node = cluster["n1"]
        delay_sites(cluster, 20)
        wait_until(lambda: site_metrics(node, "s2").get("round_trip_seconds", 0) > 0, "a round trip")
        wait_until(lambda: site_metrics(node, "s1") == {"members": 2, "members_up": 2, "lag_seconds": 0}, "no lag")
        self.assertEqual({f"ringkv_site_{name}": ("site_name", "gauge") for name in site_metrics(node, "s2")},
                         documented_metrics(of="site"))
        self.assertEqual(promtool("check", "metrics", stdin=Scrape(node).response.body), (0, ""))

        cut_sites(cluster)
        wait_until(lambda: site_metrics(node, "s2")["members_up"] == 0, "s2 to be unreachable")
        self.assertRegex(health(node)["summary"],
                         r"^The cluster cannot serve reads or writes for any key in the global buckets because site s2 "
                         r"\(n3 and n4\) can't be reached; .*\. Site s1 still serves its local buckets\.$")
        self.assertEqual(request(node, "PUT", "/v1/kv/ada?bucket=carts", "v").status, 200)
        for one in cluster.site("s1"):
            wait_until(lambda: site_metrics(one, "s2")["lag_seconds"] > 1, "the lag to grow")

        heal(node)
        heal(cluster["n3"])
        wait_until(lambda: health(node)["healthy"] and site_metrics(node, "s2")["lag_seconds"] == 0, "s2 to catch up")

    def give_up(self, nodes, site):
        """Returns the warnings of the forced ring."""
        cluster = self.start(nodes)
        lost = cluster.site(site)
        for one in lost:
            one.end(signal.SIGKILL)
        node = cluster.live()[0]
        words = ("ring", "force", "--lost", ",".join(one.name for one in lost))
        wait_until(lambda: node.kvctl(*words).stdout, "the site to be known as down")
        report = node.json(*words, "--yes")
        self.assertEqual((report["lost_sites"], report["fewer_than_needed"]), ([site], 64))
        self.assertRegex(report["warnings"][0], rf"'carts' are lost if they had not left site {site}, which has been")
        for one in lost:
            answer = node.kvctl("plan", "leave", one.name)
            self.assertEqual(answer.returncode, DONE, answer.stderr)
        self.assertIn(f"site {site} would be removed", answer.stdout.decode())
        change(node)
        wait_until(lambda: len(node.json("status")["members"]) == nodes - len(lost), "the lost nodes to be removed")
        wait_until(lambda: health(node)["healthy"], "the cluster to be healthy")
        self.assertEqual([one["state"] for one in node.json("status")["sites"]], ["serving"])
        self.assertEqual(site_metrics(node, cluster.site_of[node.name]), {})
        self.assertEqual(request(node, "GET", "/v1/kv/k").body, b"v")
        self.assertEqual(request(node, "PUT", "/v1/kv/after", "v").status, 200)
        return report["warnings"]

    def test_the_oldest_and_larger_site_is_given_up(self):
        self.assertIn("global writes to the default bucket may be lost", self.give_up(5, "s1")[1])

    @unittest.skipUnless(LONG, "only with --long")
    def test_the_smaller_site_is_given_up(self):
        self.assertIn("only local writes may be lost", self.give_up(5, "s2")[1])

    @unittest.skipUnless(LONG, "only with --long")
    def test_either_of_two_equal_sites_is_given_up(self):
        for site in "s1", "s2":
            with self.subTest(site):
                _, warning = self.give_up(6, site)
                self.assertIn("only local writes may be lost", warning)
                self.doCleanups()


if __name__ == "__main__":
    unittest.main()
