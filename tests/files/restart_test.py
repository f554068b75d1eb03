"""kvctl load and dump outlast the restart of a node that their quorum needs."""
import concurrent.futures
import signal
import subprocess
import time
import unittest

from file_cases import json_lines
from processes import BIN, DONE, WAIT_S, Cluster, clean_environment, parse_dump, wait_until

OUTAGE_S = 3
PAIRS = [(f"k{number}", f"{number:01000}") for number in range(5000)]  # They fill several pages, and any pipe.


def rows_of(pairs):
    return json_lines(*({"key": key, "value": value} for key, value in pairs)).encode()


class Restart(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3))
        self.kvctl("bucket", "create", "all", "--r", "3", "--w", "3")

    def command(self, *words):
        return [BIN / "kvctl", "--node", self.cluster["n1"].address, "--bucket", "all", "--timeout", f"{WAIT_S}s",
                *words]

    def kvctl(self, *words, stdin=b""):
        answer = subprocess.run(self.command(*words), input=stdin, capture_output=True, timeout=4 * WAIT_S,
                                env=clean_environment())
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return answer.stdout

    def launch(self, *words):
        process = subprocess.Popen(self.command(*words), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, env=clean_environment())
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def finish_across_restart(self, process, stdin=b""):
        """Lets the process go on while n3 is down, and returns the rest of its output."""
        self.cluster["n3"].end(signal.SIGKILL)
        self.cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
        with concurrent.futures.ThreadPoolExecutor() as pool:
            ending = pool.submit(process.communicate, stdin, 4 * WAIT_S)
            time.sleep(OUTAGE_S)
            self.cluster["n3"].start()
            out, err = ending.result()
        self.assertEqual(process.returncode, DONE, err)
        return out

    def test_a_load_stores_every_row(self):
        loading = self.launch("load", "-")
        loading.stdin.write(rows_of(PAIRS[:1000]))
        loading.stdin.flush()
        wait_until(lambda: self.kvctl("scan", "--prefix", "k999"), "the first rows")

        self.finish_across_restart(loading, rows_of(PAIRS[1000:]))

        self.assertEqual(parse_dump(self.kvctl("dump")), self.expected())

    def test_a_dump_has_every_key_once(self):
        self.kvctl("load", "-", stdin=rows_of(PAIRS))
        dumping = self.launch("dump")
        first_byte = dumping.stdout.raw.read(1)

        out = first_byte + self.finish_across_restart(dumping)

        self.assertEqual(len(out.splitlines()), len(PAIRS))
        self.assertEqual(parse_dump(out), self.expected())

    @staticmethod
    def expected():
        return {key: {value} for key, value in PAIRS}


if __name__ == "__main__":
    unittest.main()
