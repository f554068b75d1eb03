"""Nodes that start with --site and --host."""

import unittest

from processes import (DONE, LONG, Cluster, change, cut_sites, keys_held, load, plan, statistic, wait_joined,
                       wait_until)

SMALL = ("--partitions", "64")


def labels(node):
    return {member["name"]: (member["site"], member["host"]) for member in node.json("ring")["members"]}


class Labels(unittest.TestCase):
    def assert_refused(self, node, flags, *said):
        code, text = node.refused(*flags)
        self.assertNotEqual(code, DONE)
        for words in said:
            self.assertIn(words, text)

    def test_labels_stay_as_they_were_at_the_first_start(self):
        with Cluster(nodes=1, flags=SMALL) as cluster:
            first, second = cluster["n1"], cluster.add(2)
            epoch = first.json("ring")["epoch"]
            self.assert_refused(second, ("--site", "u s"), "site 'u s': only")
            self.assert_refused(second, ("--site", "us", "--replicas", "2"), "`kvctl plan replicas 2 --site us`")
            self.assert_refused(second, ("--site", "us", "--host", "n1"), "a host must lie in one rack of one site")
            self.assertEqual(first.json("ring")["epoch"], epoch, "no feature is recorded for a refused node")

            second.start("--site", "us", "--host", "big")
            self.assertEqual(labels(second), {"n1": ("default", "n1"), "n2": ("us", "big")})
            self.assert_refused(cluster.add(3), (), "must name its own with --site")

            second.end()
            self.assert_refused(second, ("--site", "eu"), "n2 is in site us", "renamed", "`kvctl plan leave n2`")
            self.assert_refused(second, ("--host", "small"), "`kvctl plan host n2 small`")
            self.assertEqual(labels(second.start())["n2"], ("us", "big"))

    def test_a_node_needs_a_site_while_others_wait_to_add_one(self):
        with Cluster(nodes=1, flags=SMALL, spare=3) as cluster:
            first = cluster["n1"]
            self.assertEqual(first.kvctl("site", "rename", "default", "eu").returncode, DONE)
            earlier = cluster.launch_waiting(2)
            misspelt = cluster.launch_waiting(3, site="su")
            wait_until(lambda: "its site su, because the cluster has only eu" in misspelt.err(), "its log line")
            late = cluster.add(4)
            self.assert_refused(late, (), "the site eu, and nodes wait to add su", "--site")

            change(first, "join n2")
            earlier.wait_ready()
            wait_joined(first)
            misspelt.end()
            self.assertEqual(first.kvctl("plan", "cancel").returncode, DONE)
            self.assertEqual(labels(late.start())["n4"], ("eu", "n4"))

    def test_nodes_of_two_sites_found_a_cluster_together(self):
        cluster = Cluster(nodes=4, flags=SMALL, sites=2)
        self.addCleanup(cluster.__exit__)
        nodes = [cluster.add(number) for number in range(1, 5)]
        for node in nodes:
            node.origin = ("--bootstrap-expect", "4", "--join", cluster.peers(), "--replicas", "2")
            node.launch()
        for node in nodes:
            node.wait_ready()
        cluster.wait_all_up()
        self.assertEqual({name: site for name, (site, _) in labels(nodes[0]).items()}, cluster.site_of)

    def test_a_labelled_node_joins_a_cluster_with_tls(self):
        with Cluster(nodes=2, flags=SMALL, tls=True) as cluster:
            node = cluster.add(3, "us").start()
            self.assertEqual(labels(node)["n3"], ("us", "n3"))

    @unittest.skipUnless(LONG, "waits until a member is down")
    def test_an_empty_directory_takes_a_place_only_in_the_members_site(self):
        with Cluster(nodes=3, flags=SMALL, sites=2) as cluster:
            cluster.forget("n3")
            del cluster.site_of["n3"]
            node = cluster.add(3)
            self.assert_refused(node, ("--site", "s1"), "member n3 is in site s2")
            self.assertEqual(labels(node.start())["n3"], ("s2", "n3"))

    @unittest.skipUnless(LONG, "waits for the greetings that the other site never answers")
    def test_a_node_restarts_in_a_site_that_is_cut_off(self):
        with Cluster(nodes=4, flags=SMALL, sites=2) as cluster:
            node = cluster["n4"]
            self.assertEqual(node.kvctl("bucket", "create", "carts", "--scope", "local").returncode, DONE)
            self.assertEqual(node.kvctl("--bucket", "carts", "put", "ada", "1").returncode, DONE)
            cut_sites(cluster)
            node.end()
            node.start()
            answer = node.kvctl("--bucket", "carts", "put", "bob", "2")
            self.assertEqual(answer.returncode, DONE, answer.stderr)
            self.assertEqual(node.kvctl("--bucket", "carts", "get", "ada").stdout.strip(), b"1")


class NewSite(unittest.TestCase):
    def test_it_waits_for_a_plan_and_its_data_crosses_once(self):
        keys, value_bytes = 500, 4000
        with Cluster(nodes=3, spare=3, flags=SMALL) as cluster:
            first, old = cluster["n1"], cluster.live()
            load(first, [(f"key{number}", "v" * value_bytes) for number in range(keys)])
            new = [cluster.add(number, "us").launch() for number in (4, 5, 6)]
            wait_until(lambda: len(plan(first)["waiting"]) == 3, "three waiting nodes")
            wait_until(lambda: "`kvctl plan replicas 3 --site us`" in new[0].err(), "the advice in the log")
            self.assertIn("`kvctl plan join n4`", new[0].err())

            def bytes_sent():
                return sum(statistic(first, node, "rounds.bytes_sent") for node in old)

            before = bytes_sent()
            change(first, "join n4", "join n5", "join n6")
            wait_joined(first)
            wait_until(lambda: set(keys_held(first).values()) == {keys}, "a copy of each key on each node")
            self.assertLess(bytes_sent() - before, 1.5 * keys * value_bytes)


if __name__ == "__main__":
    unittest.main()
