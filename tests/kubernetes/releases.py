"""A release of the chart that runs as processes. The test takes the place of Helm and of the controllers."""
import contextlib
import json
import re
import shutil
import time

from charts import REQUIRED, pod_of, render
from pods import ZONE, Pod
from processes import WAIT_S, kvctl, parse_dump, wait_until

DNS_CACHE_S = 30  # the default of CoreDNS
SECRET = "/etc/ringkv/secret"
LOGIN = f"--ca {SECRET}/ca.crt --token-file {SECRET}/admin.token"


class Release:
    """The release `kv`. `nodes` maps ordinals to pods, and `client` is a pod with an admin's token."""

    def __init__(self, network, **values):
        self.network = network
        self.values = values
        self.manifests = render(**values)
        self.nodes = {}
        self.zones = {}
        self.secret = network.folder / "secret"
        network.services = [manifest for (kind, _), manifest in self.manifests.items() if kind == "Service"]
        self.create_secret()
        self.client = self.script_pod("client", "")

    def create_secret(self, *flags):
        answer = kvctl("secret", "create", "--out", self.secret, *flags)
        assert answer.returncode == 0, answer.stderr
        self.network.set_secret(REQUIRED["secret"], {path.name: path.read_bytes() for path in self.secret.iterdir()})

    def script_pod(self, name, script):
        """Returns a pod like the hook's, which would run this script."""
        manifest = pod_of(self.manifests["Job", "kv-pre-upgrade"], name)
        manifest["spec"]["containers"][0] |= {"command": ["sh", "-c", script], "env": []}
        return Pod(self.network, manifest)

    def kvctl(self, *words, node="kv", stdin=""):
        answer = self.client.execute("kvctl", "--node", node, *LOGIN.split(), *words, stdin=stdin, timeout=3 * WAIT_S)
        assert answer.returncode == 0, f"kvctl {words}: {answer.stdout}{answer.stderr}"
        return answer.stdout

    def members(self):
        return {member["name"]: member for member in json.loads(self.kvctl("ring", "--json"))["members"]}

    def dump(self):
        return {key: value for key, (value,) in parse_dump(self.kvctl("dump")).items()}

    def create(self, ordinal):
        manifest = pod_of(self.manifests["StatefulSet", "kv"], f"kv-{ordinal}")
        if zone := self.zones.setdefault(ordinal, f"zone-{'abc'[ordinal % 3]}"):
            manifest["metadata"]["labels"][ZONE] = zone
        self.nodes[ordinal] = Pod(self.network, manifest).start()
        return self.nodes[ordinal]

    def delete(self, ordinal, grace=True):
        return self.nodes.pop(ordinal).delete(grace)

    def delete_claim(self, ordinal):
        shutil.rmtree(self.network.claim(f"data-kv-{ordinal}"))

    def wait_ready(self):
        """Meanwhile, this restarts the containers that exit."""
        def all_ready():
            time.sleep(0.2)
            for pod in self.nodes.values():
                if pod.exit_code() is not None:
                    pod.start()
            return all([pod.check_ready() for pod in self.nodes.values()])
        wait_until(all_ready, "all pods to be ready", 2 * WAIT_S)

    def run_job(self, job):
        """Returns the exit code and the log."""
        pod = Pod(self.network, pod_of(job)).start()
        pod.process.wait(5 * WAIT_S)
        return pod.delete(), pod.log()

    def run_hook(self, **values):
        return self.run_job(render(**self.values | values)["Job", "kv-pre-upgrade"])

    def apply(self, **values):
        """Scales, and then replaces the outdated pods one by one. Without values, this installs the release."""
        self.values |= values
        before, self.manifests = self.manifests["StatefulSet", "kv"]["spec"], render(**self.values)
        spec = self.manifests["StatefulSet", "kv"]["spec"]
        wanted = set(range(spec["replicas"]))
        outdated = wanted & set(self.nodes) if spec["template"] != before["template"] else set()
        for ordinal in set(self.nodes) - wanted:
            self.delete(ordinal)
        for ordinal in wanted - set(self.nodes):
            self.create(ordinal)
        self.wait_ready()
        for ordinal in sorted(outdated, reverse=True):
            pod = self.nodes[ordinal]
            code = self.delete(ordinal)
            assert code == 0, f"kv-{ordinal} exited with {code}"
            self.network.cache_address(pod, DNS_CACHE_S)
            self.create(ordinal)
            self.wait_ready()
            time.sleep(spec["minReadySeconds"])

    def upgrade(self, **values):
        code, log = self.run_hook(**values)
        assert code == 0, log
        self.apply(**values)

    @contextlib.contextmanager
    def load(self, node="kv"):
        """Puts new keys through this host during the block. No put may fail, and none may be lost."""
        writer = self.script_pod("writer", f"""
            i=0
            while :; do
              i=$((i + 1))
              if kvctl --node {node} --timeout 30s {LOGIN} put load-$i $i; then echo acked $i; else echo failed $i; fi
            done""").start()

        def numbers(outcome):
            return re.findall(rf"^{outcome} (\d+)$", writer.log(), re.MULTILINE)
        wait_until(lambda: numbers("acked"), "the first put")
        yield
        so_far = len(numbers("acked"))
        wait_until(lambda: len(numbers("acked")) > so_far + 1, "further puts")
        writer.delete(grace=False)
        assert not numbers("failed"), re.sub(r"(?m)^acked \d+\n", "", writer.log())
        stored = self.dump()
        lost = [number for number in numbers("acked") if stored.get(f"load-{number}") != number]
        assert not lost, f"lost the puts {lost}"
