"""Makes every metric of /metrics leave its initial value. A new metric fails this test until a story here moves it."""
import concurrent.futures
import contextlib
import importlib
import itertools
import random
import resource
import shutil
import signal
import socket
import sys
import time
import unittest

from metrics_test import is_listening
from processes import (DONE, ROOT, ROUNDS_OFF, WAIT_S, Cluster, Node, change, free_ports, heal, kvctl, load,
                       wait_converged, wait_joined, wait_until)
from prometheus import Scrape, samples_of
from sick_node_test import with_hanging_disk
from slow_volume_test import on_volume, write_new_keys
from support import request

sys.path.append(str(ROOT / "tests"))
security = importlib.import_module("security.support")

# One loop writes all series of each of these metrics, so it is enough that one series moves.
ANY_SERIES = {"ringkv_requests_total", "ringkv_request_errors_total", "ringkv_connections_refused_total",
              "ringkv_auth_failures_total", "ringkv_bucket_reads_total", "ringkv_bucket_writes_total",
              "ringkv_bucket_errors_total", "ringkv_bucket_keys", "ringkv_bucket_bytes",
              "ringkv_bucket_limit_used_ratio"}
CONSTANT = {"ringkv_build_info"}


def values_of(samples):
    """Yields a name such as `ringkv_rounds_total{equal}`, and its value, for each sample that must move."""
    for name, labels, value in samples:
        if name == "ringkv_node_info":
            yield from ((f"{name}{{{label}}}", labels[label]) for label in labels)
        elif name in ANY_SERIES or "member" in labels or "le" in labels or not labels:
            yield name, value
        elif name not in CONSTANT:
            yield f"{name}{{{','.join(labels.values())}}}", value


def done(answer):
    assert answer.returncode == DONE, answer.stderr
    return answer.stdout.decode()


def connect_to(address):
    return socket.create_connection(security.endpoint(address), timeout=60)


class EveryMetric(unittest.TestCase):
    def test_it_moves(self):
        stories = (self.members_that_fail, self.a_cut_link, self.a_slow_join, self.a_damaged_disk, self.a_node_with_tls,
                   self.many_restarts, self.watches, self.registers, self.a_large_bucket, self.a_hanging_disk,
                   self.a_busy_volume, self.redis_commands)
        self.read_initial_values()
        with concurrent.futures.ThreadPoolExecutor(len(stories)) as pool:
            for story in [pool.submit(story) for story in stories]:
                story.result()
        self.assertEqual(self.unmoved, set())

    def read_initial_values(self):
        """They are those of a node that has no cluster."""
        nobody, port = free_ports(2)
        node = Node(name="waiting", origin=("--join", f"127.0.0.1:{nobody}"), http=port)
        self.addCleanup(node.__exit__)
        node.launch()
        wait_until(lambda: is_listening(node), "the HTTP port")
        self.initial = {}
        for name, value in values_of(Scrape(node).samples):
            self.initial.setdefault(name, set()).add(value)
        self.unmoved = set(self.initial)

    def look(self, samples):
        moved = {name for name, value in values_of(samples) if value not in self.initial[name]}
        self.unmoved.difference_update(moved)
        return moved

    def see(self, nodes, *names, meanwhile=lambda: None, seconds=WAIT_S):
        """Waits until each metric has moved on one of the nodes."""
        waiting = {f"ringkv_{name}" for name in names}

        def have_moved():
            meanwhile()
            for node in nodes:
                waiting.difference_update(self.look(Scrape(node).samples))
            return not waiting

        wait_until(have_moved, f"{names} to move", seconds)

    def redis_commands(self):
        with Node("--resp-cross-key", http=True, resp=True) as node, connect_to(node.resp_address) as connection:
            done(node.kvctl("bucket", "create", "db1", "--conflict", "consistent"))
            connection.sendall(b"NONSENSE\r\nSELECT 1\r\nMSET %s\r\n" % b" ".join(b"%d" % word for word in range(202)))
            self.see([node], "resp_refused_commands_total{(unknown)}", "resp_non_atomic_commands_total{mset}")

    def a_hanging_disk(self):
        node = Node(http=True)
        trigger = with_hanging_disk(node)
        with node:
            trigger.touch()
            self.see([node], "disk_stalled", meanwhile=lambda: node.kvctl("--timeout", "1s", "put", "k", "v"))
            trigger.unlink()

    def a_busy_volume(self):
        node = Node("--memory", "32Mi", http=True)
        volume = on_volume(node)
        with node:
            volume.set(holds_compaction=True)
            # A backlog needs many memtables, and a sanitizer's build takes seconds for each.
            self.see([node], "compaction_backlog_ratio", meanwhile=lambda: write_new_keys(node), seconds=5 * WAIT_S)
            volume.set(holds_compaction=False)

    def members_that_fail(self):
        flags = ("--partitions", "16", "--hint-budget", "8KiB", *ROUNDS_OFF)
        with Cluster(3, flags=flags, http=True, resp=True) as cluster:
            n1, n2, n3 = nodes = cluster.live()
            wait_joined(n1)
            done(n1.kvctl("put", "gone", "v", "--w", "3"))
            done(n1.kvctl("del", "gone", "--w", "3"))
            done(n1.kvctl("incr", "counter"))
            done(n1.kvctl("scan"))
            with connect_to(n1.address), connect_to(n1.resp_address):
                self.see([n1], "connections{client}", "connections{resp}")
            self.see(nodes, "tombstones_erased_total", "rounds_total{equal}",
                     meanwhile=lambda: (n1.kvctl("repair"), n1.kvctl("purge")))

            # The hints for n3 have room for only a few of the writes that it misses.
            keys = [f"k{number}" for number in range(100)]
            n3.end(signal.SIGKILL)
            done(n1.kvctl("del", "counter"))
            load(n1, ((key, "v" * 10_000) for key in keys))
            self.see([n1, n2], "hint_events_total{refused}", "oldest_blocked_tombstone_seconds",
                     meanwhile=lambda: n1.kvctl("purge"))
            n3.start()
            cluster.wait_all_up()
            unread = iter(keys)
            self.see(nodes, "hint_events_total{delivered}")
            self.see([n1], "read_repairs_total", meanwhile=lambda: n1.kvctl("get", next(unread), "--r", "3"))
            # n1 has measured n3 as near, so it doesn't wait for the repair of n3.
            done(n1.kvctl("fault", "delay", "n1", "n3", "150"))
            done(n1.kvctl("fault", "drop", "n1", "n2"))
            self.see([n1], "unconfirmed_gets_total", meanwhile=lambda: request(n1, "GET", f"/v1/kv/{next(unread)}"))
            heal(n1)
            cluster.wait_all_up()
            wait_converged(n1)
            self.see(nodes, "rounds_total{different}", "round_differences_total")

            # The refill of n3 is too slow to finish before its sources are gone.
            done(n1.kvctl("throttle", "10KB"))
            n3.end(signal.SIGKILL)
            shutil.rmtree(n3.data)
            n3.start()
            wait_until(lambda: [one["throttle"] for one in n3.json("transfers")["members"]] == [10_000] * 3, "a limit")
            self.see([n3], "partitions_incomplete", "convergence_lag_seconds",
                     meanwhile=lambda: n3.kvctl("repair", "--timeout", "200ms"))
            for node in (n1, n2):
                node.end(signal.SIGKILL)
            self.see([n3], "rounds_total{failed}", "partitions_unavailable")

    def a_cut_link(self):
        with Cluster(3, flags=("--partitions", "16"), http=True) as cluster:
            n1, n2, n3 = nodes = cluster.live()
            wait_joined(n1)
            done(n1.kvctl("put", "k", "v"))
            done(n1.kvctl("fault", "clock", "n1", "+1"))
            for other in ("n2", "n3"):
                done(n1.kvctl("fault", "delay", "n1", other, "100"))
            gets = {"ops": [{"op": "get", "key": f"k{number % 2}"} for number in range(20)]}
            with concurrent.futures.ThreadPoolExecutor(8) as pool:
                def ask():
                    pool.submit(request, n1, "POST", "/v1/batch", json=gets)

                self.see([n1], "requests_under_way", "coalesced_gets_total", "hedged_gets_total", meanwhile=ask)
                pool.shutdown(cancel_futures=True)
            heal(n1)

            # n1 keeps a hint for a copy that is acknowledged late.
            done(n1.kvctl("fault", "delay", "n1", "n3", "800"))
            numbers = itertools.count()
            self.see([n1], "hint_events_total{cancelled}",
                     meanwhile=lambda: request(n1, "PUT", f"/v1/kv/late{next(numbers)}", "v"))
            done(n1.kvctl("fault", "drop", "n1", "n3"))
            self.see(nodes, "member_cut_off")

            # n3 leaves before it gets its hint.
            n3.end(signal.SIGKILL)
            done(n1.kvctl("put", "k", "w"))
            change(n1, "leave n3 --force")
            self.see([n1, n2], "hint_events_total{redirected}")

    def a_slow_join(self):
        with Cluster(1, flags=("--partitions", "16"), http=True) as cluster:
            n1 = cluster["n1"]
            load(n1, ((f"k{number}", "v" * 10_000) for number in range(100)))
            done(n1.kvctl("throttle", "10KB"))
            cluster.launch_waiting(2)
            change(n1, "join n2")
            self.see([n1], "ring_change_under_way")

    def a_damaged_disk(self):
        with Node("--partitions", "16", "--enable-faults", http=True) as node:
            chance = random.Random(1)
            load(node, ((f"k{number}", chance.randbytes(500).hex()) for number in range(200)))
            began = int(time.time())
            done(node.kvctl("backup", "create", node.directory / "backup"))
            for kind in ("", "_moment", "_attempt"):
                self.see([node], f"last_backup{kind}_timestamp_seconds")
            backup_time = Scrape(node).sum("ringkv_last_backup_timestamp_seconds")
            self.assertTrue(began <= backup_time <= time.time(), backup_time)
            done(node.kvctl("compact"))
            node.end()
            node.start()
            self.assertEqual(Scrape(node).sum("ringkv_last_backup_timestamp_seconds"), backup_time)
            for _ in range(2):
                done(node.kvctl("get", "k0"))
            done(node.kvctl("fault", "disk-full", "n1", "on"))
            node.kvctl("put", "k", "v")
            done(node.kvctl("backup", "create", node.directory / "backup"))  # A full disk gives no moment.
            self.see([node], "last_backup_missed_moment_timestamp_seconds")
            self.see([node], "puts_refused", "request_errors_total")
            done(node.kvctl("fault", "disk-full", "n1", "off"))

            limits = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
            few = int(Scrape(node).sum("process_open_fds")) + 10
            resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (few, limits[1]))
            with contextlib.ExitStack() as stack:
                clients = [stack.enter_context(connect_to(node.address)) for _ in range(30)]
                self.assertEqual(clients[-1].recv(1), b"")
                resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (few + 500, limits[1]))
            self.see([node], "connections_refused_total")

            table = max((node.data / "db").glob("*.sst"), key=lambda file: file.stat().st_size)
            with open(table, "r+b") as file:
                file.seek(table.stat().st_size // 2)
                file.write(bytes(100))
            node.kvctl("scrub")
            self.see([node], "store_fences_total", "damaged_files_total")

    def watches(self):
        with Node("--partitions", "16", http=True) as node, concurrent.futures.ThreadPoolExecutor(1) as pool:
            path = "/v1/watch/k?after=" + request(node, "GET", "/v1/watch/k").json["after"]
            request(node, "GET", path + "&wait=10ms")
            request(node, "GET", path + "&wait=11m")
            request(node, "GET", path + "&bucket=none")
            pool.submit(request, node, "GET", path)
            self.see([node], "waits", "watch_subscriptions")
            done(node.kvctl("put", "k", "v"))
            outcomes = ("changed", "unchanged", "ended", "refused")
            self.see([node], "watch_reads_total", "watch_notices_total",
                     *(f"wait_answers_total{{{outcome}}}" for outcome in outcomes))

    def registers(self):
        with Cluster(3, flags=("--partitions", "16", "--drop-grace", "1s"), http=True) as cluster:
            n1, n2, _ = nodes = cluster.live()
            wait_joined(n1)
            done(n1.kvctl("bucket", "create", "c", "--conflict", "consistent"))

            def ask(node, method, key, query="", headers=None):
                return request(node, method, f"/v1/kv/{key}?bucket=c{query}", headers=headers)

            ask(n1, "PUT", "absent", headers={"If-Match": '"1"'})
            # Only a round can declare that a value has expired.
            self.see([n1], "register_gets_total{round}",
                     meanwhile=lambda: (ask(n1, "PUT", "brief", "&ttl=1ms"), ask(n1, "GET", "brief")))
            self.see(nodes, "register_rounds_total", "register_conditions_failed_total", "register_gets_total{quick}",
                     "register_markers_retired_total", meanwhile=lambda: (ask(n1, "GET", "never"), n1.kvctl("purge")))

            # With a cut link, two nodes propose for one key.
            done(n1.kvctl("fault", "drop", "n1", "n2"))
            self.see(nodes, "member_cut_off")
            numbers = itertools.count()
            with concurrent.futures.ThreadPoolExecutor(2) as pool:
                def compete():
                    key = f"k{next(numbers)}"
                    list(pool.map(lambda node: [ask(node, "PUT", key) for _ in range(10)], (n1, n2)))

                self.see(nodes, "register_refused_ballots_total", meanwhile=compete)

    def a_large_bucket(self):
        with Node("--partitions", "16", http=True) as node:
            request(node, "GET", "/v1/kv/k?bucket=none")
            for number in range(60):  # Counting them after a crash takes many steps.
                request(node, "PUT", f"/v1/kv/k{number}", bytes(1 << 20))
            self.see([node], *(f"bucket_{name}" for name in
                               ("reads_total", "writes_total", "errors_total", "keys", "bytes")))
            self.see([node], "bucket_sizes_estimated", meanwhile=lambda: (node.end(signal.SIGKILL), node.start()))
            done(node.kvctl("bucket", "set", "", "--max-size", "1GiB"))
            self.see([node], "bucket_limit_used_ratio")

    def many_restarts(self):
        with Node("--partitions", "16", http=True) as node:
            for restarts in range(1, 8):  # The seventh ended boot makes a batch due.
                done(node.kvctl("put", "k", "v"))
                node.end()
                node.start()
                if restarts == 1:
                    self.see([node], "boots_waiting")
            self.see([node], "boots_retired")

    def a_node_with_tls(self):
        with security.Pki() as pki:
            certificate = pki.issue(pki.root(), "n1.kv.test")
            with Node("--partitions", "16", *certificate.flags("kv.test"), http=True) as node:
                token = done(kvctl("--data", node.data, "token", "create", "m", "--role", "monitor")).strip()
                context = security.tls_context(ca=certificate.root)
                self.assertEqual(security.http_request(node.url, "GET", "/metrics", context=context)[0], 401)
                certificate.file.write_text("not a certificate")
                node.process.send_signal(signal.SIGHUP)

                def has_failed():
                    _, page = security.http_request(node.url, "GET", "/metrics", token=token, context=context)
                    return "ringkv_tls_reload_failures_total" in self.look(samples_of(page.decode()))

                wait_until(has_failed, "the reload to fail")
        with Cluster(1, flags=("--replicas", "1"), http=True, tls=True) as cluster:
            node = cluster["n1"]
            token = done(node.kvctl("token", "create", "m", "--role", "monitor")).strip()
            _, page = security.http_request(node.url, "GET", "/metrics", token=token, context=security.tls_context())
            self.look(samples_of(page.decode()))


if __name__ == "__main__":
    unittest.main()
