"""The Helm chart in a real API server, controller manager and scheduler. kubelet.py stands in for the kubelets.

Run by hand, after `tools/install-packages tests` and `tools/install-packages kubernetes`:
    RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/kubernetes/control_plane_test.py
"""
import collections
import concurrent.futures
import contextlib
import http.client
import json
import os
import re
import socket
import ssl
import sys
import threading
import unittest

import charts
import pods
from charts import CHART, NAMESPACE
from control_plane import PROGRAMS, ControlPlane, Refused
from kubelet import CORE, Kubelet
from processes import DONE, LONG, ROOT, WAIT_S, WRONG_USE, Node, dump, kvctl, parse_dump, wait_until

sys.path.append(str(ROOT / "tests/compatibility"))
from old_release import V0_8, programs_of  # noqa: E402

ZONES = {f"machine-{zone}{number}": f"zone-{zone}" for zone in "abc" for number in (1, 2)}
SERVICE = f"kv.{NAMESPACE}.svc"
STEP_S = 5 * WAIT_S
WRITES_MAX = 20_000
WRITE_PAUSE_S = 0.05


def restarts(*ordinals):
    return [f"kv-{ordinal} {what}" for ordinal in ordinals for what in ("stop", "exit 0", "start", "ready")]


class Load(threading.Thread):
    """Puts new keys over HTTPS through the ready pods in turn, as the client Service would; a context manager."""

    def __init__(self, network, secret):
        super().__init__()
        self.network = network
        self.tls = ssl.create_default_context(cafile=secret / "ca.crt")
        self.token = (secret / "admin.token").read_text()
        self.acknowledged = {}
        self.failures = []
        self.leavers = []  # A put may fail at these pods, because a node stops serving before its probe notices.
        self.is_ending = threading.Event()

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.is_ending.set()
        self.join()

    def run(self):
        (service,) = [service for service in self.network.services if service["metadata"]["name"] == "kv"]
        for number in range(WRITES_MAX):
            if self.is_ending.wait(WRITE_PAUSE_S):
                return
            ready = self.network.endpoints(service)
            pod = ready[number % len(ready)] if ready else None
            try:
                assert pod, "no pod is ready"
                self.put(pod.ip, f"key-{number}", f"value-{number}")
                self.acknowledged[f"key-{number}"] = {f"value-{number}"}
            except (AssertionError, OSError, http.client.HTTPException) as error:
                if pod not in self.leavers:
                    self.failures.append(f"key-{number} at {pod and pod.name}: {error!r}")

    def put(self, address, key, value):
        with contextlib.closing(http.client.HTTPConnection(SERVICE, 7403)) as connection:
            connection.sock = self.tls.wrap_socket(socket.create_connection((address, 7403), WAIT_S),
                                                   server_hostname=SERVICE)
            connection.request("PUT", f"/v1/kv/{key}?timeout=30s", value, {"Authorization": f"Bearer {self.token}"})
            answer = connection.getresponse()
            assert answer.status == 200, answer.read()

    def wait_for_writes(self, count):
        goal = len(self.acknowledged) + count
        wait_until(lambda: len(self.acknowledged) >= goal, f"{count} more writes", STEP_S)


@unittest.skipUnless(LONG, "it needs --long")
class ControlPlaneTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if pods.ISOLATED not in os.environ:
            raise unittest.SkipTest("this machine allows no user and network namespaces")
        if not (PROGRAMS / "kube-apiserver").exists():
            raise unittest.SkipTest("`tools/install-packages kubernetes` has not run; it needs micromamba")
        cls.network = cls.enterClassContext(pods.Network())
        cls.api = cls.enterClassContext(ControlPlane(cls.network.folder / "control-plane"))
        cls.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": NAMESPACE, "labels": {
            f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}}})

    def succeed(self, program, *words):
        answer = self.api.run(program, "--namespace", NAMESPACE, *words, timeout=STEP_S + WAIT_S)
        self.assertEqual(answer.returncode, 0, f"{words}: {answer.stderr}")
        return answer.stdout

    def kubectl(self, *words):
        return self.succeed("kubectl", *words)

    def helm(self, verb, *flags, chart=CHART):
        return self.succeed(charts.program("helm"), verb, "kv", chart, "--wait", f"--timeout={STEP_S}s", *flags)


class Manifests(ControlPlaneTest):
    def validate(self, manifests):
        """Warnings count as errors. They report deprecated fields, and pods that break the restricted profile."""
        return self.api.run("kubectl", "create", "--namespace", NAMESPACE, "--dry-run=server", "--validate=strict",
                            "--warnings-as-errors", "--filename=-", stdin="\n".join(map(json.dumps, manifests)))

    def test_the_api_server_accepts_every_manifest_strictly(self):
        everything = {"nodes": 7, "env": {"RINGKV_MEMORY": "2GiB", "RINGKV_TLS_SAN": "kv.example.com"},
                      "storage": {"size": "1Ti", "className": "fast"}, "serviceMonitor": {"enabled": True},
                      "backup": {"enabled": True, "keep": 3, "storage": {"className": "slow"},
                                 "repository": "/repository", "secret": "kv-restic"}}
        bare = {"zones": False, "resources": None, "openshift": True, "ipv6": True, "rolloutGuard": False}
        for release, values in (("defaults", {}), ("bare", bare), ("x" * 45, everything)):
            with self.subTest(release):
                # The schema of a ServiceMonitor comes with the Prometheus Operator, which is not installed.
                manifests = [manifest for (kind, _), manifest in charts.render(release, **values).items()
                             if kind != "ServiceMonitor"]
                answer = self.validate(manifests)
                self.assertEqual(answer.returncode, 0, answer.stderr)
                self.assertEqual(answer.stdout.count("created (server dry run)"), len(manifests))

    def test_the_validation_finds_a_misspelled_field_and_a_pod_that_may_run_as_root(self):
        for field, value, message in (("serviceAcount", "kv", 'unknown field "spec.template.spec.serviceAcount"'),
                                      ("securityContext", {}, "runAsNonRoot")):
            with self.subTest(field):
                stateful_set = charts.render("faulty")["StatefulSet", "faulty"]
                stateful_set["spec"]["template"]["spec"][field] = value
                answer = self.validate([stateful_set])
                self.assertNotEqual(answer.returncode, 0)
                self.assertIn(message, answer.stderr)

    def test_a_restricted_namespace_admits_the_restore_pod_of_the_manual(self):
        self.kubectl("create", "serviceaccount", "default")
        answer = self.validate([charts.restore_pod()])
        self.assertEqual(answer.returncode, 0, answer.stderr)


class ReleaseTest(ControlPlaneTest):
    """Each subclass has one test, because a release needs a control plane of its own."""

    def run_under_load(self, install, *steps):
        self.api.start_controllers()
        self.secret = self.network.folder / "secret"
        self.assertEqual(kvctl("secret", "create", "--out", self.secret).returncode, DONE)
        self.kubectl("create", "secret", "generic", "kv-secret", "--from-file", self.secret)
        self.kubelet = self.enterContext(Kubelet(self.api, self.network, ZONES))
        try:
            install()
            with Load(self.network, self.secret) as self.load:
                for step in steps:
                    self.load.wait_for_writes(20)
                    self.kubelet.events.clear()
                    step()
            self.assert_has(self.stored(), self.load.acknowledged)
            self.assertEqual(self.load.failures, [])
            self.assertEqual(self.kubelet.errors, [])
        except Exception:
            warnings = self.api.run("kubectl", "events", "--namespace", NAMESPACE, "--types=Warning").stdout
            print(self.kubelet.describe(), warnings, sep="\n", file=sys.stderr)
            raise

    def admin(self, *words):
        answer = self.kubelet.pod("kv-0").execute("kvctl", "--data", "/var/lib/ringkv/data", *words, timeout=STEP_S)
        self.assertEqual(answer.returncode, DONE, f"{words}: {answer.stderr}")
        return answer.stdout

    def racks(self):
        return {member["name"]: member["rack"] for member in json.loads(self.admin("ring", "--json"))["members"]}

    def assert_members(self, nodes):
        self.admin("wait", "joined", "--timeout", f"{2 * WAIT_S}s")
        names = [f"kv-{ordinal}" for ordinal in range(nodes)]
        self.assertEqual(self.racks(), {name: ZONES[self.kubelet.pod(name).spec["nodeName"]] for name in names})

    def stored(self):
        return parse_dump(self.admin("dump", "--timeout", "60s"))

    def assert_has(self, stored, acknowledged):
        self.assertEqual([key for key, values in acknowledged.items() if stored.get(key) != values], [])

    def node_events(self):
        return [" ".join(event) for event in self.kubelet.events if event.pod.removeprefix("kv-").isdigit()]

    def phases(self):
        return {pod["metadata"]["name"]: pod["status"]["phase"] for pod in self.kubelet.list("pods").values()}

    def budget(self):
        return self.api.call("GET", f"/apis/policy/v1/namespaces/{NAMESPACE}/poddisruptionbudgets/kv")["status"]

    def ready_endpoints(self):
        slices = self.api.call("GET", f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices"
                                      "?labelSelector=kubernetes.io/service-name=kv")["items"]
        return {endpoint["targetRef"]["name"] for part in slices for endpoint in part["endpoints"] or []
                if endpoint["conditions"]["ready"]}

    def refusal_to_evict(self, name):
        """Returns None if the pod was evicted."""
        try:
            self.api.call("POST", f"{CORE}/pods/{name}/eviction",
                          {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})
            return None
        except Refused as refusal:
            return str(refusal)


class Life(ReleaseTest):
    def test_a_release_keeps_every_write_through_evictions_upgrades_scaling_and_a_backup(self):
        self.run_under_load(self.install, self.evict, self.upgrade, self.scale_up, self.scale_down, self.grow_again,
                            self.back_up)

    def install(self):
        self.helm("install", "--set", "secret=kv-secret,image=ringkv:old,backup.enabled=true,rolloutGuard=false")

        self.assert_members(3)
        self.assertEqual(sorted(self.racks().values()), ["zone-a", "zone-b", "zone-c"])
        wait_until(lambda: self.ready_endpoints() == {"kv-0", "kv-1", "kv-2"}, "the endpoints of the client Service")

    def evict(self):
        """Drains the machine of kv-1. Its volume ties it to a zone, so it stays away while that zone is cordoned."""
        self.kubectl("cordon", "--selector", f"{pods.ZONE}={self.racks()['kv-1']}")
        wait_until(lambda: self.budget()["disruptionsAllowed"] == 1, "the disruption budget")
        self.assertIsNone(self.refusal_to_evict("kv-1"))
        self.assertIn("disruption budget", self.refusal_to_evict("kv-0"))

        wait_until(lambda: self.phases().get("kv-1") == "Pending", "the successor of kv-1")
        self.assertIn("disruption budget", self.refusal_to_evict("kv-2"))
        self.assertEqual(self.node_events(), ["kv-1 stop", "kv-1 exit 0"])

    def upgrade(self):
        """Begins while kv-1 is still away. The hook must hold the rollout back until it has returned."""
        with concurrent.futures.ThreadPoolExecutor() as executor:
            upgraded = executor.submit(self.helm, "upgrade", "--reset-then-reuse-values", "--set", "image=ringkv:new")
            wait_until(lambda: any(event.pod.startswith("kv-pre-upgrade") for event in self.kubelet.events), "the hook")
            self.load.wait_for_writes(100)
            images = self.kubectl("get", "statefulset/kv", "--output=jsonpath={..image}")
            self.kubectl("uncordon", *ZONES)
            upgraded.result()

        self.assertEqual(images, "ringkv:old")
        self.assertEqual(self.node_events(), ["kv-1 start", "kv-1 ready", *restarts(2, 1, 0)])
        self.assertEqual({self.kubelet.pod(name).container["image"] for name in self.racks()}, {"ringkv:new"})
        self.assert_members(3)

    def scale_up(self):
        self.scale(5)
        self.assertEqual({event.split()[0] for event in self.node_events()}, {"kv-3", "kv-4"})
        self.assertEqual(len({self.kubelet.pod(name).spec["nodeName"] for name in self.racks()}), 5)

    def scale_down(self):
        self.load.leavers = [self.kubelet.pod("kv-3"), self.kubelet.pod("kv-4")]
        self.scale(3)
        wait_until(lambda: not self.phases().keys() & {"kv-3", "kv-4"}, "the end of the surplus pods")
        self.assertEqual({event.split()[0] for event in self.node_events()}, {"kv-3", "kv-4"})
        before = dict(self.load.acknowledged)
        self.assert_has(self.stored(), before)

    def grow_again(self):
        """Deleting the claims fails unless they were kept."""
        self.kubectl("delete", "persistentvolumeclaims", "data-kv-3", "data-kv-4")
        self.scale(4)

    def back_up(self):
        before = dict(self.load.acknowledged)
        self.kubectl("create", "job", "backup-now", "--from=cronjob/kv-backup")
        self.kubectl("wait", "job/backup-now", "--for=condition=Complete", f"--timeout={STEP_S}s")

        with Node() as spare:
            answer = spare.kvctl("restore", self.network.claim("kv-backup") / "ringkv")
            self.assertEqual(answer.returncode, DONE, answer.stderr)
            self.assert_has(dump(spare), before)

    def scale(self, nodes):
        self.helm("upgrade", "--reuse-values", "--set", f"nodes={nodes}")
        self.assert_members(nodes)


class Rollouts(ReleaseTest):
    def test_a_release_of_0_8_0_is_upgraded_and_its_rollouts_then_stop_no_second_pod(self):
        self.run_under_load(self.install_old, self.upgrade_without_cluster_rights, self.add_guard,
                            self.restart_during_a_drain, self.lose_a_pod_during_the_rollout, self.repair_a_bad_setting)
        self.scale_to_zero()
        self.reinstall()

    def install_old(self):
        self.network.images["ringkv:old"] = programs_of(V0_8)
        self.helm("install", "--set", "secret=kv-secret,image=ringkv:old,backup.enabled=true,rolloutGuard=false",
                  chart=charts.pack_old_chart(V0_8, self.network.folder))

    def upgrade_without_cluster_rights(self):
        """The installed release has no guard, and `auto` must leave it so."""
        self.kubectl("create", "rolebinding", "tenant", "--clusterrole=admin", "--user=tenant")
        for reuse in ("--reuse-values", "--reset-then-reuse-values"):
            notes = self.helm("upgrade", "--kube-as-user=tenant", reuse, "--set", "image=ringkv:new,rolloutGuard=auto")
            self.assertIn("--set rolloutGuard=true", notes)
        self.assertEqual(self.node_events(), restarts(2, 1, 0))

    def add_guard(self):
        for value in ("true", "auto"):
            self.assertNotIn("WARNING", self.helm("upgrade", "--reuse-values", "--set", f"rolloutGuard={value}"))
        self.assertEqual(self.node_events(), [])

    def restart_during_a_drain(self):
        self.take_away_first_pod()
        self.kubectl("rollout", "restart", "statefulset/kv")
        self.assert_rollout_spares("kv-2")

    def lose_a_pod_during_the_rollout(self):
        """The partition pauses the rollout after kv-2, so that the loss comes at a known step."""
        self.set_partition(2)
        self.kubectl("uncordon", *ZONES)
        wait_until(lambda: "kv-2 ready" in self.node_events(), "the new kv-2", STEP_S)
        self.take_away_first_pod()
        self.set_partition(0)
        self.assert_rollout_spares("kv-1")

        # A pod that is deleted by hand gets the new settings, so the rollout needn't stop it again.
        self.kubectl("delete", "pod/kv-0")
        self.kubectl("uncordon", *ZONES)
        self.kubectl("rollout", "status", "statefulset/kv")
        self.assertEqual(self.node_events(), ["kv-0 start", "kv-0 ready", *restarts(2, 0, 1)])

    def repair_a_bad_setting(self):
        self.helm("upgrade", "--reuse-values", "--set", "env.RINGKV_MEMORY=much", "--wait=hookOnly")
        wait_until(lambda: f"kv-2 exit {WRONG_USE}" in self.node_events(), "the failure of kv-2", STEP_S)
        self.helm("upgrade", "--set", "secret=kv-secret,image=ringkv:new,skipHook=true")
        self.assertEqual({event.split()[0] for event in self.node_events()}, {"kv-2"})

    def scale_to_zero(self):
        """The budget learns the new size only when a pod changes."""
        self.kubelet.events.clear()
        self.take_away_first_pod()
        self.kubectl("scale", "statefulset/kv", "--replicas=0")
        self.assert_rollout_spares("kv-2")
        self.kubectl("delete", "pod/kv-0", "--ignore-not-found")
        wait_until(lambda: not self.phases(), "the end of all pods", STEP_S)
        self.kubectl("uncordon", *ZONES)

    def reinstall(self):
        """The guard that an uninstall has kept must serve the next release, and must yield when it is turned off."""
        self.succeed(charts.program("helm"), "uninstall", "kv")
        self.helm("install", "--set", "secret=kv-secret,image=ringkv:new")
        self.kubelet.events.clear()
        self.restart_during_a_drain()

        self.helm("upgrade", "--reuse-values", "--set", "rolloutGuard=false,image=ringkv:newer", "--no-hooks",
                  "--wait=hookOnly")
        wait_until(lambda: "kv-2 stop" in self.node_events(), "the stop of a second pod", STEP_S)

    def take_away_first_pod(self):
        self.kubectl("cordon", *ZONES)
        self.kubectl("delete", "pod/kv-0")
        wait_until(lambda: self.budget()["disruptionsAllowed"] == 0, "the disruption budget")
        self.earlier_refusals = self.refusals()

    def set_partition(self, ordinal):
        self.api.call("PATCH", f"/apis/apps/v1/namespaces/{NAMESPACE}/statefulsets/kv",
                      {"spec": {"updateStrategy": {"rollingUpdate": {"partition": ordinal}}}})

    def refusals(self):
        """Counts them by pod in the controller's log, because Kubernetes drops frequent events."""
        log = (self.api.folder / "kube-controller-manager.log").read_text()
        return collections.Counter(re.findall(r"(kv-\d+)\W+ is forbidden: .* the rollout waits", log))

    def assert_rollout_spares(self, name):
        wait_until(lambda: name in self.refusals() - self.earlier_refusals or f"{name} stop" in self.node_events(),
                   f"the rollout to reach {name}", STEP_S)
        self.assertNotIn(f"{name} stop", self.node_events())
        wait_until(lambda: self.ready_endpoints() == {"kv-1", "kv-2"}, "both other pods in the client Service")


if __name__ == "__main__":
    if LONG:
        pods.isolate()
    unittest.main()
