"""What a wrong clock does to tokens and certificates, and how the reports show certificates with wrong dates."""
import json
import pathlib
import subprocess
import tempfile
import unittest

from checks import SecurityCase, local, stop, succeed, tls_status, wait_for_ca_keys
from processes import WRONG_USE, Cluster, Node, free_ports, kvctl, wait_until
from support import DAY, HOUR, Pki

# `kvctl fault clock` does not reach a node's own certificate, and ends with the process.
SHIFTED_CLOCK = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec* now) {
  int result = syscall(SYS_clock_gettime, clock, now);
  if (result == 0 && clock == CLOCK_REALTIME) now->tv_sec += atol(getenv("CLOCK_SHIFT"));
  return result;
}
"""


class ClockCase(SecurityCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        subprocess.run(["gcc", "-shared", "-fPIC", "-o", cls.folder / "shift.so", "-x", "c", "-"],
                       input=SHIFTED_CLOCK.encode(), check=True)

    def start_with_clock(self, node, shift):
        """Starts or restarts the node with a clock that is `shift` seconds ahead."""
        if node.process:
            stop(node)
        node.variables.update(LD_PRELOAD=str(self.folder / "shift.so"), CLOCK_SHIFT=str(shift))
        return node.start()

    def found_with_clock(self, shift):
        node = Node("--tls", "--enable-faults", client=free_ports(1)[0])
        self.addCleanup(node.__exit__)
        return self.start_with_clock(node, shift)

    def new_client(self, node, name, *flags):
        """Returns kvctl's flags for a new token and the present CAs."""
        path = node.directory / f"{name}.json"
        succeed(local(node, "token", "create", name, "--role", "write", "--out", path, *flags))
        return "--credentials", path

    def assert_reported(self, node, pattern):
        for verb in ("health", "status", "tls status"):
            said = succeed(local(node, *verb.split()))
            self.assertRegex(said, pattern, verb)
            self.assertNotIn("is healthy", said)

    def assert_nothing_reported(self, node):
        self.assertEqual(tls_status(node)["warnings"], [])
        self.assertRegex(succeed(local(node, "health")), r"\AThe cluster is healthy.*\n\Z")


class OnlyNode(ClockCase):
    def test_a_cluster_that_was_founded_in_the_wrong_time_zone_serves_clients(self):
        node = self.start_with_clock(self.found_with_clock(14 * HOUR), 0)
        succeed(kvctl(*self.new_client(node, "app"), "put", "k", "v"))
        self.assert_nothing_reported(node)

    def test_an_invalid_ca_is_reported_and_the_remedy_works(self):
        for shift, fault in ((40 * DAY, "is not yet valid"), (-11 * 365 * DAY, "expired")):
            with self.subTest(fault):
                node = self.start_with_clock(self.found_with_clock(shift), 0)
                self.assertIn(fault, kvctl(*self.new_client(node, "early"), "put", "k", "v").stderr.decode())
                self.assert_reported(node, f"the cluster's CA {fault}.*rotate-ca.*--finish.*tls ca")

                succeed(local(node, "tls", "rotate-ca"))
                succeed(local(node, "tls", "rotate-ca", "--finish"))

                credentials = json.loads((node.directory / "early.json").read_text())
                credentials["ca"] = succeed(local(node, "tls", "ca"))
                succeed(kvctl("--credentials", "/dev/stdin", "put", "k", "v", stdin=json.dumps(credentials).encode()))
                self.assert_nothing_reported(node)

    def test_a_ca_is_reported_a_month_before_it_expires(self):
        node = self.start_with_clock(self.found_with_clock(-3640 * DAY), 0)
        self.assert_reported(node, "the cluster's CA expires at .*rotate-ca")

    def test_a_rotation_does_not_end_at_an_invalid_ca_but_replaces_it(self):
        node = self.start_with_clock(self.found_with_clock(0), 40 * DAY)
        succeed(local(node, "tls", "rotate-ca"))
        self.start_with_clock(node, 0)

        self.assert_reported(node, "the second CA is not yet valid.*rotate-ca` again")
        self.assert_refused(local(node, "tls", "rotate-ca", "--finish"), "second CA is not yet valid", WRONG_USE)

        succeed(local(node, "tls", "rotate-ca"))
        self.assert_reported(node, "a rotation of the CA is not finished")
        succeed(local(node, "tls", "rotate-ca", "--finish"))
        succeed(kvctl(*self.new_client(node, "app"), "put", "k", "v"))

    def test_tokens_work_again_once_the_clock_is_corrected(self):
        node = self.found_with_clock(0)
        shop = self.new_client(node, "shop", "--ttl", "30d")
        join_tokens = json.loads(succeed(local(node, "--json", "join-token", "list")))
        succeed(local(node, "fault", "clock", "n1", f"+{40 * DAY}"))
        wait_until(lambda: kvctl(*shop, "whoami").returncode != 0, "the token to expire")
        self.new_client(node, "reports")
        succeed(local(node, "join-token", "revoke", succeed(local(node, "join-token", "create")).split(".")[2]))

        self.start_with_clock(node, 0)

        succeed(kvctl(*shop, "put", "k", "v"))
        self.assertEqual(json.loads(succeed(local(node, "--json", "join-token", "list"))), join_tokens)

    def test_the_dates_of_the_operators_pki_are_reported(self):
        with Pki() as pki:
            issuer = pki.intermediate(pki.root(), ends=10 * DAY)
            with Node("--enable-faults", *pki.issue(issuer, "n1.kv.test", ends=30 * DAY).flags("kv.test")) as node:
                self.assert_nothing_reported(node)
                succeed(local(node, "fault", "clock", "n1", f"+{20 * DAY}"))
                self.assert_reported(node, "a CA above the certificate of n1 expired.*--tls-ca")


class OneOfThree(ClockCase):
    def test_a_wrong_clock_is_reported_everywhere_and_leaves_nothing_behind(self):
        cluster = self.enterContext(Cluster(3, tls=True))
        n1, n3 = cluster["n1"], cluster["n3"]
        succeed(n1.kvctl("wait", "joined"))
        shop = self.new_client(n1, "shop", "--ttl", "30d")
        self.start_with_clock(n3, 40 * DAY)

        wait_until(lambda: b"certificate of n3" in n1.kvctl("health").stdout, "n1 to hear from n3")
        self.assert_reported(n1, "the certificate of n3 is not yet valid.*correct its clock")
        self.new_client(n3, "reports", "--ttl", "1h")
        succeed(local(n3, "tls", "rotate-ca"))
        wait_for_ca_keys(n1)
        succeed(local(n3, "tls", "rotate-ca", "--finish"))
        self.start_with_clock(n3, 0)

        tokens = {token["name"]: token for token in json.loads(succeed(local(n1, "--json", "token", "list")))}
        self.assertLess(tokens["reports"]["expires_at_ms"], tokens["shop"]["expires_at_ms"])
        credentials = json.loads(shop[1].read_text()) | {"ca": succeed(local(n1, "tls", "ca"))}
        shop[1].write_text(json.dumps(credentials))
        succeed(kvctl(*shop, "--node", n3.address, "whoami"))


if __name__ == "__main__":
    unittest.main()
