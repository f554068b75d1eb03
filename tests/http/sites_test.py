"""Scopes and sites over HTTP. A request that succeeds while the sites are cut apart needs no node of the other site."""
import unittest

from processes import Cluster, cut_sites, heal, wait_converged, wait_joined
from support import request

GET = {"op": "get", "key": "batched"}


class Sites(unittest.TestCase):
    def ask(self, status, node, method, target, body=None, **options):
        answer = request(node, method, target, body, **options)
        self.assertEqual(answer.status, status, (method, target, answer))
        return answer

    def assert_refused(self, words, node, method, target, **options):
        self.assertIn(words, self.ask(400, node, method, target, **options).json["error"]["message"])

    def sites_seen_by(self, node):
        return {site["name"]: site["state"] for site in self.ask(200, node, "GET", "/v1/sites").json["sites"]}

    def check_buckets(self, node):
        for body in ({"name": "near", "scope": "local", "separator": "/"}, {"name": "far", "separator": "/"},
                     {"name": "locks", "conflict": "consistent"}):
            made = self.ask(201, node, "POST", "/v1/buckets", json=body).json
            self.assertEqual(made["scope"], body.get("scope", "global"))
        for change, scope in (({"scope": "local"}, "local"), ({"ttl": "1h"}, "local"), ({"scope": "global"}, "global")):
            self.assertEqual(self.ask(200, node, "PATCH", "/v1/buckets/", json=change).json["scope"], scope)

    def check_bad_input(self, node):
        self.assert_refused("isn't one of: global, local", node, "GET", "/v1/kv/k?scope=eu")
        self.assert_refused("isn't one of: global, local", node, "GET", "/v1/keys?scope=")
        self.assert_refused("unknown parameter", node, "GET", "/v1/watch/k?scope=local")
        self.assert_refused("consistent", node, "PUT", "/v1/kv/k?bucket=locks&scope=local")
        self.assert_refused("consistent", node, "PATCH", "/v1/buckets/locks", json={"scope": "local"})
        self.assert_refused("must be global or local", node, "PATCH", "/v1/buckets/far", json={"scope": "eu"})
        self.ask(400, node, "GET", "/v1/kv/k?scope=local&r=4")
        self.assert_refused("name", node, "PATCH", "/v1/sites/s1", json={})
        self.assert_refused("nowhere", node, "PATCH", "/v1/sites/nowhere", json={"name": "eu"})
        self.assert_refused("s2", node, "PATCH", "/v1/sites/s1", json={"name": "s2"})
        self.assert_refused("a b", node, "PATCH", "/v1/sites/s1", json={"name": "a b"})

    def check_plan_steps(self, node):
        self.assert_refused("site", node, "POST", "/v1/plan", json={"steps": [["replicas", 2]]})
        steps = [["replicas", 2, "--site", "s2"], ["host", "n1", "big"]]
        plan = self.ask(200, node, "POST", "/v1/plan", json={"steps": steps}).json
        self.assertEqual(plan["steps"], ["replicas 2 --site s2", "host n1 big"])
        self.ask(200, node, "POST", "/v1/plan/cancel", json={"epoch": plan["from_epoch"]})

    def check_served(self, node, query):
        """A put without a context and a delete both read first."""
        key = f"/v1/kv/{node.name}/k?{query}"
        self.ask(200, node, "PUT", key, "first")
        written = self.ask(200, node, "PUT", key, "second")
        self.ask(200, node, "PUT", key, "second",
                 headers={"Ringkv-Operation-Id": written.headers["Ringkv-Operation-Id"]})
        got = self.ask(200, node, "GET", key)
        self.assertEqual((got.body, got.headers["Ringkv-Unconfirmed"]), (b"second", None))
        self.ask(200, node, "HEAD", key)
        for scan in (f"prefix={node.name}", f"prefix={node.name}/&wait=1s"):
            page = self.ask(200, node, "GET", f"/v1/keys?{scan}&{query}").json
            self.assertEqual([entry["key"] for entry in page["entries"]], [f"{node.name}/k"])
        self.ask(200, node, "DELETE", key)
        self.ask(404, node, "GET", key)
        self.ask(200, node, "POST", f"/v1/update?{query}", json={"key": "visits", "ops": [{"op": "incr"}]})
        batch = {"ops": [{**GET, "op": "put", "value": "v"}, GET, {**GET, "op": "delete"}, GET]}
        results = self.ask(200, node, "POST", f"/v1/batch?{query}", json=batch).json["results"]
        self.assertEqual([result["status"] for result in results], [200, 200, 200, 404])

    def check_unavailable(self, node, query):
        for method in ("GET", "HEAD", "PUT", "DELETE"):
            self.ask(503, node, method, f"/v1/kv/k?{query}")
        self.ask(503, node, "GET", f"/v1/keys?{query}")
        self.ask(503, node, "POST", f"/v1/update?{query}", json={"key": "visits", "ops": [{"op": "incr"}]})
        batch = {"ops": [GET, {**GET, "op": "delete"}]}
        results = self.ask(200, node, "POST", f"/v1/batch?{query}", json=batch).json["results"]
        self.assertEqual([result["status"] for result in results], [503, 503])

    def test_two_sites_are_managed_and_serve_local_requests_while_they_are_cut_apart(self):
        with Cluster(6, ("--partitions", "64"), http=True, sites=2) as cluster:
            one, other = cluster["n1"], cluster["n4"]
            wait_joined(one)
            self.ask(200, one, "PUT", "/v1/kv/first", "v")  # A cluster's first put needs a majority of the voters.
            self.check_buckets(one)
            self.check_bad_input(one)
            self.check_plan_steps(one)
            renamed = self.ask(200, one, "PATCH", "/v1/sites/s2", json={"name": "us"})
            self.assertEqual(renamed.json, {"name": "us", "previous_name": "s2"})
            self.assertEqual(self.sites_seen_by(one), {"s1": "serving", "us": "serving"})

            cut_sites(cluster)
            for site in ("s1", "s2"):
                cluster.wait_for({name: "up" if own == site else "down" for name, own in cluster.site_of.items()},
                                 cluster.site(site))
            self.assertEqual(self.sites_seen_by(one), {"s1": "serving", "us": "unreachable"})
            for node in (one, other):
                for query in ("bucket=near", "bucket=far&scope=local"):
                    self.check_served(node, query)
                for query in ("bucket=far", "bucket=near&scope=global"):
                    self.check_unavailable(node, query)
                self.ask(200, node, "GET", "/v1/watch/visits?bucket=near")

            heal(one)
            wait_converged(one)
            for bucket in ("near", "far"):
                self.assertEqual(self.ask(200, other, "GET", f"/v1/kv/visits?bucket={bucket}").body, b"2")


if __name__ == "__main__":
    unittest.main()
