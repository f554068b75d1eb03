"""The probes, /metrics and /v1/history of real nodes."""
import os
import pathlib
import re
import resource
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest

from disk_test import SHIM
from processes import BIN, DONE, ROOT, Cluster, Node, free_ports, load, wait_until
from prometheus import Scrape, promtool
from support import connect, request

LIBRARY = BIN.parent / "lib/libringkv.so.0"
SANITIZED = BIN.resolve().parent.name in ("asan", "tsan")


def documented_metrics(of=""):
    """Maps a name to its labels and type. The metrics of a "site" or an "index" are returned separately."""
    rows = re.findall(r"^\| `(\w+)(?:\{(.*?)\})?` \| (counter|gauge|histogram) \| \S",
                      (ROOT / "docs/monitoring.md").read_text(), re.MULTILINE)
    return {name: (labels, kind) for name, labels, kind in rows
            if re.match("(?:ringkv_(site|index)_)?", name).group(1) == (of or None)}


def is_listening(node):
    try:
        return request(node, "GET", "/healthz").status == 200
    except ConnectionError:
        return False


class MetricsCase(unittest.TestCase):
    def assert_complete_and_well_formed(self, scrape):
        labels = {name.removesuffix("_count"): ",".join(labels) for name, labels, _ in scrape.samples}
        self.assertEqual({name: (labels[name], kind) for name, kind in scrape.types.items()}, documented_metrics())
        self.assertEqual(promtool("check", "metrics", stdin=scrape.response.body), (0, ""))
        self.assertEqual(scrape.response.headers["Content-Type"], "text/plain; version=0.0.4; charset=utf-8")

    def assert_no_count_fell(self, before, after):
        now = after.counts()
        self.assertEqual({series: (count, now[series]) for series, count in before.counts().items()
                          if now[series] < count}, {})


class FourNodes(MetricsCase):
    """Each node owns three quarters of the keys, so it forwards some puts."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(4, http=True))
        cls.n1 = cls.cluster["n1"]

    def total(self, name="ringkv_requests_total", **labels):
        return sum(Scrape(node).sum(name, **labels) for node in self.cluster.live())

    def test_the_page_lists_exactly_the_metrics_that_a_node_has(self):
        self.assert_complete_and_well_formed(Scrape(self.n1))

    def test_a_thousand_puts_of_a_native_client_count_a_thousand(self):
        before, puts = self.total(), self.total(door="client", op="put", outcome="ok")
        load(self.n1, ((f"native{i}", "v") for i in range(1000)))
        self.assertEqual(self.total(door="client", op="put", outcome="ok") - puts, 1000)
        self.assertEqual(self.total() - before, 1000)

    def test_a_thousand_puts_over_http_count_a_thousand_though_some_are_forwarded(self):
        before, timed = self.total(), self.total("ringkv_request_duration_seconds_count", op="put")
        at_n1 = Scrape(self.n1).sum("ringkv_requests_total", door="http", op="put", outcome="ok")
        for first in range(0, 1000, 100):
            ops = [{"op": "put", "key": f"http{i}", "value": "v"} for i in range(first, first + 99)]
            self.assertEqual(request(self.n1, "POST", "/v1/batch", json={"ops": ops}).status, 200)
            self.assertEqual(request(self.n1, "PUT", f"/v1/kv/single{first}", "v").status, 200)
        for target in ("/healthz", "/readyz?quorum=true", "/v1/history", "/v1/status"):
            self.assertEqual(request(self.n1, "GET", target).status, 200)
        self.assertGreater(sum(node.json("stats")["put.forwarded"] for node in self.cluster.live()), 0)
        self.assertEqual(Scrape(self.n1).sum("ringkv_requests_total", door="http", op="put", outcome="ok") - at_n1,
                         1000)
        self.assertEqual(self.total() - before, 1000)
        self.assertEqual(self.total("ringkv_request_duration_seconds_count", op="put") - timed, 1000)

    def test_an_absent_key_is_ok_and_a_refusal_counts_with_its_code(self):
        n2 = self.cluster["n2"]
        before = Scrape(n2).counts()
        for method, target, status in (("GET", "/v1/kv/absent", 404), ("GET", "/v1/kv/k?r=9", 400),
                                       ("DELETE", "/v1/kv/k", 200),
                                       ("GET", "/v1/keys?limit=1", 200)):
            self.assertEqual(request(n2, method, target).status, status)
        risen = {series[1:]: count - before[series] for series, count in Scrape(n2).counts().items()
                 if series[0] in ("ringkv_requests_total", "ringkv_request_errors_total") and count != before[series]}
        self.assertEqual(risen, {("http", "get", "ok"): 1, ("http", "get", "failed"): 1, ("http", "delete", "ok"): 1,
                                 ("http", "scan", "ok"): 1, ("INVALID_ARGUMENT",): 1})

    def test_an_update_is_counted_once_although_it_is_forwarded(self):
        before = self.total(), self.total(door="http", op="update", outcome="ok")
        for node in self.cluster.live():
            answer = request(node, "POST", "/v1/update", json={"key": "counter", "ops": [{"op": "incr"}]})
            self.assertEqual(answer.status, 200, answer)
        self.assertEqual((self.total(), self.total(door="http", op="update", outcome="ok")),
                         tuple(count + len(self.cluster.live()) for count in before))

    def test_the_gauges_agree_with_kvctl_and_the_kernel(self):
        self.assertEqual(self.n1.kvctl("put", "gauge", "v").returncode, DONE)
        scrape, status = Scrape(self.n1), self.n1.json("status")
        self.assertEqual(scrape.sum("ringkv_node_info", cluster=status["cluster_id"], cluster_id=status["cluster_id"],
                                    name="n1", rack="a"), 1)
        self.assertEqual(scrape.sum("ringkv_member_up"), 4)
        for metric, statistic in (("keys", "store.keys"), ("data_bytes", "store.bytes"),
                                  ("disk_reserve_bytes", "disk.reserve_bytes")):
            wait_until(lambda: Scrape(self.n1).sum(f"ringkv_{metric}") == self.n1.json("stats")[statistic] > 0, metric)
        wait_until(lambda: Scrape(self.n1).sum("ringkv_ring_epoch") == self.n1.json("status")["epoch"], "the epoch")
        for name in ("ringkv_commit_duration_seconds_sum", "ringkv_loop_turn_duration_seconds_sum",
                     "process_cpu_seconds_total"):
            self.assertGreater(scrape.sum(name), 0, name)
        process = pathlib.Path(f"/proc/{self.n1.process.pid}")
        resident = int(re.search(r"VmRSS:\s+(\d+)", (process / "status").read_text())[1]) * 1024
        self.assertAlmostEqual(scrape.sum("process_resident_memory_bytes") / resident, 1, delta=0.2)
        self.assertAlmostEqual(scrape.sum("process_open_fds"), len(os.listdir(process / "fd")), delta=5)
        self.assertEqual(scrape.sum("process_max_fds"),
                         resource.prlimit(self.n1.process.pid, resource.RLIMIT_NOFILE)[0])
        self.assertAlmostEqual(scrape.sum("process_start_time_seconds"), (self.n1.data / "IDENTITY").stat().st_mtime,
                               delta=30)

    def test_resetting_the_latencies_lowers_no_count(self):
        self.assertEqual(request(self.n1, "PUT", "/v1/kv/reset", "v").status, 200)
        before = Scrape(self.n1)
        self.assertEqual(self.n1.kvctl("stats", "--reset-latencies").returncode, DONE)
        self.assert_no_count_fell(before, Scrape(self.n1))

    def test_the_history_adds_up_to_the_requests_of_all_nodes(self):
        for node in self.cluster.live():
            self.assertEqual(request(node, "PUT", "/v1/kv/history", "v").status, 200)
        expected = {"requests_per_s": self.total(), "puts_per_s": self.total(op="put") + self.total(op="update"),
                    "gets_per_s": self.total(op="get"),
                    "errors_per_s": self.total(outcome="failed")}
        history = {}

        def has_all():
            history.update(request(self.cluster["n3"], "GET", "/v1/history").json)
            return {field: round(5 * sum(sample[field] for sample in history["samples"]))
                    for field in expected} == expected

        asked = time.time()
        wait_until(has_all, f"{expected} in the history")
        times = [sample["time_ms"] for sample in history["samples"]]
        self.assertEqual(times, list(range(times[0], times[-1] + 1, 5000)))
        self.assertTrue(asked - 15 <= times[-1] / 1000 <= time.time() + 15, times)
        for sample in history["samples"]:
            if sample["requests_per_s"] > 0:
                self.assertTrue(0 < sample["p50_us"] <= sample["p99_us"], sample)
        self.assertEqual(sorted(member["name"] for member in history["members"] if member["disk_free_bytes"] > 0),
                         ["n1", "n2", "n3", "n4"])
        self.assertEqual((history["interval_s"], history["unreachable"], history["without_history"]), (5, [], []))


class Trouble(MetricsCase):
    def test_a_node_that_waits_to_join_is_alive_but_not_ready(self):
        nobody, port = free_ports(2)
        node = Node(origin=("--join", f"127.0.0.1:{nobody}"), http=port)
        self.addCleanup(node.__exit__)
        node.launch()
        wait_until(lambda: is_listening(node), "the HTTP port")
        for target in ("/readyz", "/readyz?quorum=true"):
            answer = request(node, "GET", target)
            self.assertEqual((answer.status, answer.json),
                             (503, {"ready": False, "reasons": ["n1 is joining its cluster: try again"]}))
        self.assertEqual(request(node, "GET", "/readyz?quorum=maybe").status, 400)
        self.assertEqual(request(node, "GET", "/v1/history").status, 503)
        self.assertEqual(request(node, "GET", "/v1/kv/k").status, 503)
        scrape = Scrape(node)
        self.assert_complete_and_well_formed(scrape)
        self.assertEqual((scrape.sum("ringkv_ready"), scrape.sum("ringkv_request_errors_total", code="UNAVAILABLE")),
                         (0, 1))

    def test_a_lost_quorum_fails_only_the_probe_that_asks_for_it(self):
        with Cluster(3, http=True) as cluster:
            n1 = cluster["n1"]

            def gauge(name, **labels):
                return Scrape(n1).sum(f"ringkv_{name}", **labels)

            self.assertEqual(request(n1, "PUT", "/v1/kv/first?w=3", "v").status, 200)
            partitions = n1.json("ring")["partitions"]
            wait_until(lambda: gauge("partitions_under_replicated") == 0, "three copies")

            cluster["n3"].end(signal.SIGKILL)
            wait_until(lambda: gauge("member_up", member="n3") == 0, "n3 to be down")
            self.assertEqual(request(n1, "PUT", "/v1/kv/second", "v").status, 200)
            wait_until(lambda: gauge("hints", member="n3") == 1 < gauge("hint_bytes", member="n3"), "a hint")
            self.assertEqual((gauge("partitions_under_replicated"), gauge("partitions_unavailable")), (partitions, 0))
            self.assertEqual(request(n1, "GET", "/readyz?quorum=true").json, {"ready": True})
            self.assertEqual(request(n1, "GET", "/v1/history").json["unreachable"], ["n3"])

            cluster["n2"].end(signal.SIGKILL)
            wait_until(lambda: gauge("partitions_unavailable") == partitions, "the quorum to be lost")
            wait_until(lambda: request(n1, "GET", "/readyz?quorum=true").status == 503, "the probe to fail")
            self.assertRegex(request(n1, "GET", "/readyz?quorum=true").json["reasons"][0], "^n. and n. are down")
            self.assertEqual([request(n1, "GET", target).status for target in ("/healthz", "/readyz")], [200, 200])
            status = request(n1, "GET", "/v1/status").json
            self.assertEqual(status["health"]["unavailable_partitions"], list(range(partitions)))
            down = {member["name"]: member["down_seconds"] for member in status["members"]}
            self.assertTrue(down["n1"] is None and 0 <= down["n2"] < down["n3"], down)

    def test_counts_and_connections_survive_the_reopening_of_the_store(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["gcc", "-shared", "-fPIC", "-o", folder / "shim.so", "-xc", "-", "-ldl"], input=SHIM.encode(),
                       check=True)
        node = Node(http=True)
        node.variables.update(LD_PRELOAD=str(folder / "shim.so"), FAIL_SYNC=str(folder / "fail"))
        with node:
            for method in ("PUT", "GET", "GET"):
                self.assertEqual(request(node, method, "/v1/kv/k").status, 200)
            before = Scrape(node)
            self.assertGreater(before.sum("ringkv_cache_lookups_total"), 0)
            probe = connect(node)
            self.addCleanup(probe.close)
            probe.connect()

            (folder / "fail").touch()
            self.assertEqual(request(node, "PUT", "/v1/kv/k", "lost").status, 504)

            def is_ready():
                nonlocal before
                after = Scrape(node)
                self.assert_no_count_fell(before, after)
                self.assertEqual(after.types, before.types)
                before = after
                probe.request("GET", "/readyz")
                answer = probe.getresponse()
                body = answer.read()
                self.assertTrue(answer.status == 200 or b"reopening its store" in body, body)
                return answer.status == 200 and after.sum("ringkv_ready") == 1

            wait_until(is_ready, "the store to be reopened")
            self.assertEqual(before.sum("ringkv_store_fences_total"), 1)
            self.assertEqual(before.sum("ringkv_requests_total", op="put", outcome="unknown"), 1)

    def test_a_full_disk_a_wrong_clock_and_refused_connections_show(self):
        with Cluster(3, http=True) as cluster:
            n2 = cluster["n2"]
            self.assertEqual(n2.kvctl("fault", "disk-full", "n2", "on").returncode, DONE)
            self.assertEqual([Scrape(node).sum("ringkv_puts_refused") for node in cluster.live()], [0, 1, 0])

            self.assertEqual(n2.kvctl("fault", "clock", "n2", "+4").returncode, DONE)

            def skews():
                return [round(Scrape(node).sum("ringkv_clock_skew_seconds")) for node in cluster.live()]

            wait_until(lambda: skews() == [0, 4, 0], "the skew to show on n2 alone")

            limits = resource.prlimit(n2.process.pid, resource.RLIMIT_NOFILE)
            resource.prlimit(n2.process.pid, resource.RLIMIT_NOFILE,
                             (int(Scrape(n2).sum("process_open_fds")) + 10, limits[1]))
            host, port = n2.address.split(":")
            clients = [self.enterContext(socket.create_connection((host, int(port)), timeout=30)) for _ in range(30)]
            self.assertEqual(clients[-1].recv(1), b"")
            resource.prlimit(n2.process.pid, resource.RLIMIT_NOFILE, limits)
            self.assertGreater(Scrape(n2).sum("ringkv_connections_refused_total", door="client"), 10)


@unittest.skipIf(SANITIZED, "Python cannot load a sanitized library")
class EmbeddedPeer(MetricsCase):
    def test_a_thousand_puts_of_the_program_count_a_thousand(self):
        os.environ["RINGKV_LIBRARY"] = str(LIBRARY)
        sys.path.append(str(ROOT / "python"))
        import ringkv
        folder = self.enterContext(tempfile.TemporaryDirectory())
        with ringkv.open(folder, bootstrap=True, replicas=1, http_address="127.0.0.1:0", durability="buffered",
                         log=False) as store:
            for number in range(1000):
                store.put(f"k{number}", b"v")
            scrape = Scrape(f"http://{store.http_address}")
        self.assertEqual(scrape.sum("ringkv_requests_total", door="embedded", op="put", outcome="ok"), 1000)
        self.assertEqual(scrape.sum("ringkv_requests_total"), 1000)
        self.assert_complete_and_well_formed(scrape)


if __name__ == "__main__":
    unittest.main()
