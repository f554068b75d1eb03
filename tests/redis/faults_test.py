"""No acknowledged increment or add is lost or counted twice while owners are killed and cut off."""
import collections
import concurrent.futures
import contextlib
import itertools
import signal
import sys
import threading
import time
import unittest

from connections import Connection, Error
from processes import LONG, Cluster, Placement, cut_off, heal, wait_converged, wait_until

CLIENTS = 8
COUNTERS = ("hits:0", "hits:1")
MEMBERS_PER_SET = 100
NOTHING_WRITTEN = ("UNAVAILABLE", "OVERLOADED")


class Writer:
    """Sends one command at a time and never repeats one. It files each write under its key and its outcome."""

    def __init__(self, port, numbers, ending):
        self.port, self.numbers, self.ending = port, numbers, ending
        self.sent = collections.defaultdict(list)  # (key, outcome) -> the numbers of the writes
        self.increments = 0  # acknowledged

    def write(self, connection, number, name, key, *arguments):
        try:
            reply = connection.call(name, key, *arguments)
        except ConnectionError:
            self.sent[key, "unknown"].append(number)
            raise
        if not isinstance(reply, Error):
            self.sent[key, "acknowledged"].append(number)
            self.increments += name == "INCR"
        elif reply.startswith("UNKNOWN "):
            self.sent[key, "unknown"].append(number)
        else:
            assert reply.startswith(NOTHING_WRITTEN), reply
            self.sent[key, "refused"].append(number)
            time.sleep(0.02)

    def run(self):
        while not self.ending.is_set():
            with contextlib.suppress(ConnectionError), Connection(self.port) as connection:
                while not self.ending.is_set():
                    number = next(self.numbers)
                    self.write(connection, number, "INCR", COUNTERS[number % len(COUNTERS)])
                    self.write(connection, number, "SADD", f"members:{number // MEMBERS_PER_SET}", number)
            time.sleep(0.02)


class CountersAndSets(unittest.TestCase):
    INCREMENTS = 100_000 if LONG else 1500
    FAULTS = 12 if LONG else 2

    def disturb(self, cluster, go_on):
        """Takes the stamping owner of a counter away, in turn by a kill and by a cut."""
        placement = Placement(cluster["n1"])
        for turn in range(self.FAULTS):
            victim = cluster[placement.owners(COUNTERS[turn // 2 % len(COUNTERS)])[0]]
            go_on()
            if turn % 2 == 0:
                victim.end(signal.SIGKILL)
                go_on()
                victim.start()
            else:
                cut_off(cluster, victim.name)
                go_on()
                heal(next(node for node in cluster.live() if node is not victim))
            cluster.wait_all_up()
        go_on()

    def load(self, cluster):
        numbers, ending = itertools.count(), threading.Event()
        writers = [Writer(cluster[f"n{i % 3 + 1}"].resp_port, numbers, ending) for i in range(CLIENTS)]

        def go_on():
            goal = sum(writer.increments for writer in writers) + self.INCREMENTS / (2 * self.FAULTS + 1)
            wait_until(lambda: sum(writer.increments for writer in writers) >= goal or any(run.done() for run in runs),
                       "more acknowledged increments", 300)

        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            runs = [pool.submit(writer.run) for writer in writers]
            try:
                self.disturb(cluster, go_on)
            finally:
                ending.set()
        sent = collections.defaultdict(set)
        for writer, run in zip(writers, runs):
            run.result()
            for place, written in writer.sent.items():
                sent[place].update(written)
        return sent

    def check(self, connection, sent):
        """Returns the values of the counters."""
        values = [int(value) for value in connection.call("MGET", *COUNTERS)]
        for key, value in zip(COUNTERS, values):
            acknowledged, unknown = len(sent[key, "acknowledged"]), len(sent[key, "unknown"])
            self.assertTrue(acknowledged <= value <= acknowledged + unknown, (key, acknowledged, unknown, value))
        for key in {key for key, _ in sent} - set(COUNTERS):
            members = set(map(int, connection.call("SMEMBERS", key)))
            self.assertEqual(sent[key, "acknowledged"] - members, set(), f"lost from {key}")
            self.assertEqual(members - sent[key, "acknowledged"] - sent[key, "unknown"], set(), f"refused for {key}")
        return values

    def test_the_value_lies_between_acknowledged_and_acknowledged_plus_unknown(self):
        with Cluster(5 if LONG else 3, resp=True) as cluster:
            sent = self.load(cluster)
            wait_converged(cluster["n1"])
            seen = [self.check(self.enterContext(Connection(node.resp_port)), sent) for node in cluster.live()]
        self.assertEqual(seen, [seen[0]] * len(seen))
        totals = {outcome: sum(len(sent[key, outcome]) for key in COUNTERS)
                  for outcome in ("acknowledged", "unknown", "refused")}
        self.assertGreaterEqual(totals["acknowledged"], self.INCREMENTS)
        counts = ", ".join(f"{count} {outcome}" for outcome, count in totals.items())
        print(f"\nincrements: {counts}; the counters add up to {sum(seen[0])}", file=sys.stderr)


if __name__ == "__main__":
    unittest.main()
