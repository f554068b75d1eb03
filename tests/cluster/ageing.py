"""Ages a cluster by restarting its nodes in turn, with writes in every boot, and measures what that leaves behind."""
import contextlib
import hashlib
import http.client
import itertools
import json
import signal
import time

from processes import DONE, NOT_FOUND, Placement, wait_converged, wait_until

FAST_ROUNDS = ("--anti-entropy-interval", "500ms")  # With slower ones, the last ended boot often misses its batch.
UNRETIRED_BOOTS_MAX = 6  # A batch is due when more have ended.
RETIRED_WITHIN_S = 240
KEY, DELETED, SET = "config", "job", "members"


def ask(node, method, path, body=None):
    """Returns the context of the answer. Unlike kvctl, HTTP lets the node that is asked stamp a put."""
    with contextlib.closing(http.client.HTTPConnection(node.http, timeout=60)) as connection:
        connection.request(method, f"/v1/{path}", body, {"Content-Type": "application/json"})
        answer = connection.getresponse()
        text = answer.read()
        assert answer.status == 200, (node.name, method, path, text)
        return answer.getheader("Ringkv-Context")


def update(node, key, *operations):
    ask(node, "POST", "update", json.dumps({"key": key, "ops": operations}))


def shares_of(node, counter):
    """Returns the lines in which `kvctl explain` describes the shares, of the replica that has the most."""
    return max(([line for version in replica["versions"] for line in version["state"] if line.startswith("share ")]
                for replica in node.json("explain", counter)["replicas"]), key=len)


def keys_beside(key):
    """Yields other keys of the same partition. They inherit the context of what was deleted there."""
    def partition_of(name):
        return int.from_bytes(hashlib.sha1(name.encode()).digest()[:2], "big") >> 4  # of up to 4,096

    return (name for name in map("new:{}".format, itertools.count()) if partition_of(name) == partition_of(key))


class Ageing:
    """The cluster must have HTTP ports, and no more nodes than copies."""

    def __init__(self, cluster, restarts=0, increments=0):
        """The two numbers are those of an earlier Ageing of the same data directories."""
        self.cluster = cluster
        self.nodes = cluster.live()
        self.restarts = restarts
        self.increments = increments  # of each counter
        self.new_keys = keys_beside(DELETED)
        # A key's first owner stamps all its updates, so it takes one counter for each node.
        placement = Placement(self.nodes[0])
        self.counters = list({placement.owners(key)[0]: key for key in map("counter:{}".format, range(200))}.values())
        assert len(self.counters) == len(self.nodes)
        self.write_in_all_boots()

    def increment(self, node):
        for counter in self.counters:
            update(node, counter, {"op": "incr"})
        self.increments += 1

    def write(self, node):
        ask(node, "PUT", f"kv/{KEY}?w=3", str(self.restarts))
        ask(node, "PUT", f"kv/{DELETED}?w=3", "x")
        ask(node, "DELETE", f"kv/{DELETED}?w=3")
        update(node, SET, {"op": "srem", "member": str(self.restarts - 1)},
               {"op": "sadd", "member": str(self.restarts)}, {"op": "sadd", "member": "always"})
        self.increment(node)

    def write_in_all_boots(self):
        for node in self.nodes:
            self.write(node)

    def restart(self, times, program=None):
        """Every second restart follows a kill -9."""
        for _ in range(times):
            node = self.nodes[self.restarts % len(self.nodes)]
            node.end(signal.SIGKILL if self.restarts % 2 else signal.SIGTERM)
            node.program = program or node.program
            node.start()
            self.restarts += 1
            self.cluster.wait_all_up()
            self.write(node)

    def wait_for_statistics(self, condition, what):
        def is_met():
            time.sleep(0.2)
            return all(condition(node.json("stats")) for node in self.nodes)

        wait_until(is_met, what, RETIRED_WITHIN_S)

    def wait_retired(self):
        """Waits until all ended boots are retired. If a few are left that make no batch, it restarts some more."""
        def is_settled(figures):
            return (figures["boots.retired"] >= self.restarts - UNRETIRED_BOOTS_MAX
                    and figures["boots.batches_closed"] == figures["boots.batches"])

        self.wait_for_statistics(is_settled, "the ended boots to be retired")
        while (left := self.restarts - self.nodes[0].json("stats")["boots.retired"]) > 0:
            self.restart(UNRETIRED_BOOTS_MAX + 1 - left)
            self.wait_for_statistics(is_settled, "the last boots to be retired")

    def wait_folded(self):
        """Shares are folded by an increment, once the batch after theirs is closed."""
        def is_folded():
            time.sleep(0.5)
            self.increment(self.nodes[0])
            return all(any("retired boots" in share for share in shares) and len(shares) <= 20
                       for shares in (shares_of(self.nodes[0], counter) for counter in self.counters))

        wait_until(is_folded, "the counters to be folded", RETIRED_WITHIN_S)

    def contexts(self):
        """Returns the lengths of two contexts: of a new key, and of the key that every boot has written."""
        return {"new key": max(len(ask(node, "PUT", f"kv/{next(self.new_keys)}", "v")) for node in self.nodes),
                "old key": max(len(ask(node, "GET", f"kv/{KEY}")) for node in self.nodes)}

    def sizes(self):
        """Returns the largest sizes on any node, after the running boots have written and the tombstones have gone."""
        self.write_in_all_boots()
        wait_converged(self.nodes[0])

        def is_purged(figures):
            assert self.nodes[0].kvctl("purge").returncode == DONE
            return figures["transient.records"] == 0

        self.wait_for_statistics(is_purged, "the tombstones to go")
        figures = [node.json("stats") for node in self.nodes]
        return {**self.contexts(), "shares": max(len(shares_of(self.nodes[0], key)) for key in self.counters),
                "floor": max(one["floors.entries"] for one in figures),
                "erased": max(one["floors.erased_entries"] for one in figures)}

    def expected_values(self):
        return {KEY: self.restarts, DELETED: None, SET: sorted([str(self.restarts), "always"]),
                **dict.fromkeys(self.counters, self.increments)}

    def check_values(self):
        for node in self.nodes:
            values = values_at(node, self.expected_values())
            assert values == self.expected_values(), (node.name, values, self.expected_values())


def values_at(node, keys):
    """Returns each key's value as JSON, or None if the key is absent."""
    def value_of(key):
        answer = node.kvctl("get", key)
        assert answer.returncode in (DONE, NOT_FOUND), (key, answer.stderr)
        return json.loads(answer.stdout) if answer.returncode == DONE else None

    return {key: value_of(key) for key in keys}
