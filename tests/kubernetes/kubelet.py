"""A stand-in for the kubelets and the volume provisioner of a cluster. It runs scheduled pods with pods.py.

It does not pull images, enforce resources or send heartbeats. It only knows the pods of one namespace.
"""
import base64
import collections
import contextlib
import shutil
import signal
import threading
import time
import traceback

import pods
from charts import NAMESPACE
from control_plane import Refused

CORE = f"/api/v1/namespaces/{NAMESPACE}"
PROVISIONER = "folders.ringkv.test"
SELECTED_NODE = "volume.kubernetes.io/selected-node"
POLL_S = 0.25
RESTART_S = 2  # A kubelet waits 10 s at first.
Event = collections.namedtuple("Event", "pod what")  # `what` is "start", "ready", "stop" or "exit CODE".


def timestamp():
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


@contextlib.contextmanager
def unless_changed():
    """Ignores that an object is gone, or that somebody else has changed it first."""
    try:
        yield
    except Refused as refusal:
        if refusal.status not in (404, 409):
            raise


class Probe:
    """One probe of a running container, with its period and its threshold."""

    def __init__(self, pod, kind, passes):
        self.pod, self.kind, self.passes = pod, kind, passes
        self.settings = pod.container.get(kind)
        self.failures = 0
        self.due = 0

    def check(self):
        """Runs the probe if it is due, and returns its state. A container without the probe passes."""
        if not self.settings:
            return True
        if time.monotonic() >= self.due:
            self.due = time.monotonic() + self.settings["periodSeconds"]
            self.failures = 0 if self.pod.probe(self.kind) else self.failures + 1
            self.passes = not self.failures or (self.passes and self.failures < self.settings["failureThreshold"])
        return self.passes


class PodWorker:
    """Runs one pod from its scheduling to its deletion, and reports its status."""

    def __init__(self, kubelet, manifest):
        self.kubelet = kubelet
        self.manifest = manifest
        self.name, self.uid = manifest["metadata"]["name"], manifest["metadata"]["uid"]
        self.path = f"{CORE}/pods/{self.name}"
        self.is_deleted = threading.Event()
        self.restarts = 0
        self.pod = None

    def run(self):
        # From Kubernetes 1.35 on, the API server copies this label from the node.
        zone = {pods.ZONE: self.kubelet.zones[self.manifest["spec"]["nodeName"]]}
        self.patch("", labels=zone)
        self.manifest["metadata"].setdefault("labels", {}).update(zone)
        self.pod = pods.Pod(self.kubelet.network, self.manifest)
        while not self.is_deleted.is_set():
            self.run_container()
            if self.pod.spec["restartPolicy"] == "Never":
                self.is_deleted.wait()
            elif not self.is_deleted.wait(RESTART_S):
                self.restarts += 1
        if self.kubelet.is_ending.is_set():
            return
        self.pod.delete()
        with unless_changed():
            self.kubelet.api.call("DELETE", self.path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def run_container(self):
        self.pod.start()
        self.note("start")
        self.report({"running": {"startedAt": timestamp()}})
        liveness, readiness = Probe(self.pod, "livenessProbe", True), Probe(self.pod, "readinessProbe", False)
        while self.pod.exit_code() is None and liveness.check() and not self.is_deleted.wait(POLL_S):
            if readiness.check() != self.pod.ready:
                self.set_ready(not self.pod.ready)
                self.report({"running": {}})
        if self.kubelet.is_ending.is_set():
            return
        self.set_ready(False)
        if self.pod.exit_code() is None:
            self.stop_container()
        self.note(f"exit {self.pod.exit_code()}")
        self.report({"terminated": {"exitCode": self.pod.exit_code(), "finishedAt": timestamp()}})

    def stop_container(self):
        """The sleep of preStop counts towards the grace period."""
        self.note("stop")
        deadline = time.monotonic() + self.pod.spec["terminationGracePeriodSeconds"]
        time.sleep(self.pod.container.get("lifecycle", {}).get("preStop", {}).get("sleep", {}).get("seconds", 0))
        self.pod.send(signal.SIGTERM)
        while self.pod.exit_code() is None:
            if time.monotonic() > deadline:
                self.pod.send(signal.SIGKILL)
            time.sleep(POLL_S)

    def set_ready(self, ready):
        self.pod.ready = ready
        self.kubelet.network.publish()
        if ready:
            self.note("ready")

    def note(self, what):
        self.kubelet.events.append(Event(self.name, what))

    def report(self, state):
        phase = "Running"
        if "terminated" in state and (self.pod.spec["restartPolicy"] == "Never" or self.is_deleted.is_set()):
            phase = "Failed" if state["terminated"]["exitCode"] else "Succeeded"
        elif "terminated" in state:
            state = {"waiting": {"reason": "CrashLoopBackOff"}}
        truths = {"PodScheduled": True, "Initialized": True, "ContainersReady": self.pod.ready, "Ready": self.pod.ready}
        self.patch("/status", status={
            "phase": phase, "podIP": self.pod.ip, "podIPs": [{"ip": self.pod.ip}],
            "conditions": [{"type": kind, "status": str(truth), "lastTransitionTime": timestamp()}
                           for kind, truth in truths.items()],
            "containerStatuses": [{"name": self.pod.container["name"], "image": self.pod.container["image"],
                                   "imageID": "", "ready": self.pod.ready, "restartCount": self.restarts,
                                   "state": state}]})

    def patch(self, part, status=None, **metadata):
        """The uid keeps the patch from reaching a later pod of the same name."""
        with unless_changed():
            self.kubelet.api.call("PATCH", self.path + part,
                                  {"metadata": {"uid": self.uid, **metadata}, "status": status or {}})


class Kubelet:
    """A context manager that registers the nodes of `zones`, which maps a node's name to its zone, and serves them.

    `events` lists what has happened to containers. `errors` has the exceptions of the kubelet's own threads.
    """

    def __init__(self, api, network, zones):
        self.api, self.network, self.zones = api, network, zones
        self.workers = {}  # by the pod's uid
        self.volumes = {}  # the claim's name by its uid
        self.threads = []
        self.events = []
        self.errors = []
        self.is_ending = threading.Event()

    def __enter__(self):
        self.api.call("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "folders", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
            "provisioner": PROVISIONER, "volumeBindingMode": "WaitForFirstConsumer"})
        for name, zone in self.zones.items():
            self.register(name, zone)
        self.spawn(self.poll)
        return self

    def __exit__(self, *_):
        self.is_ending.set()
        self.threads[0].join()
        for worker in self.workers.values():
            worker.is_deleted.set()
        for thread in self.threads:
            thread.join()

    def spawn(self, function):
        def run():
            try:
                function()
            except Exception:
                self.errors.append(traceback.format_exc())
        self.threads.append(threading.Thread(target=run))
        self.threads[-1].start()

    def register(self, name, zone):
        self.api.call("POST", "/api/v1/nodes", {
            "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, pods.ZONE: zone}},
            "status": {"capacity": {"cpu": "4", "memory": "8Gi", "pods": "20"},
                       "conditions": [{"type": "Ready", "status": "True"}]}})
        # The API server taints a new node as not ready.
        self.api.call("PATCH", f"/api/v1/nodes/{name}", {"spec": {"taints": None}})

    def list(self, kind):
        return {item["metadata"]["uid"]: item for item in self.api.call("GET", f"{CORE}/{kind}")["items"]}

    def poll(self):
        while not self.is_ending.wait(POLL_S):
            self.api.check_running()
            scheduled = {uid: pod for uid, pod in self.list("pods").items() if "nodeName" in pod["spec"]}
            self.follow_claims()
            if scheduled.keys() - self.workers.keys():
                self.read_services_and_secrets()
            for uid in scheduled.keys() - self.workers.keys():
                self.workers[uid] = PodWorker(self, scheduled[uid])
                self.spawn(self.workers[uid].run)
            for uid, worker in self.workers.items():
                if uid not in scheduled or "deletionTimestamp" in scheduled[uid]["metadata"]:
                    worker.is_deleted.set()

    def read_services_and_secrets(self):
        self.network.services = list(self.list("services").values())
        for secret in self.list("secrets").values():
            files = {key: base64.b64decode(value) for key, value in secret["data"].items()}
            if secret["type"] == "Opaque" and files != self.network.secrets.get(secret["metadata"]["name"]):
                self.network.set_secret(secret["metadata"]["name"], files)

    def follow_claims(self):
        """Provides a volume in the zone that the scheduler has chosen, and erases it when its claim is gone."""
        claims = self.list("persistentvolumeclaims")
        for uid in self.volumes.keys() - claims.keys():
            shutil.rmtree(self.network.claim(self.volumes.pop(uid)))
            self.api.call("DELETE", f"/api/v1/persistentvolumes/{uid}")
        for uid, claim in claims.items():
            node = claim["metadata"].get("annotations", {}).get(SELECTED_NODE)
            if not node or uid in self.volumes:
                continue
            self.volumes[uid] = claim["metadata"]["name"]
            in_zone = {"key": pods.ZONE, "operator": "In", "values": [self.zones[node]]}
            self.api.call("POST", "/api/v1/persistentvolumes", {"metadata": {"name": uid}, "spec": {
                "claimRef": {"namespace": NAMESPACE, "name": claim["metadata"]["name"], "uid": uid},
                "capacity": claim["spec"]["resources"]["requests"], "accessModes": claim["spec"]["accessModes"],
                "storageClassName": claim["spec"]["storageClassName"],
                "csi": {"driver": PROVISIONER, "volumeHandle": uid},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [in_zone]}]}}}})

    def pod(self, name):
        """Returns the newest pod of that name."""
        return [worker.pod for worker in list(self.workers.values()) if worker.name == name][-1]

    def describe(self):
        """Returns the errors, the events and the end of each pod's log, for the message of a failed test."""
        logs = [f"---- {worker.name}\n{worker.pod.log()[-1500:]}" for worker in list(self.workers.values())
                if worker.pod and worker.pod.process]
        return "\n".join([*self.errors, ", ".join(" ".join(event) for event in self.events), *logs])
