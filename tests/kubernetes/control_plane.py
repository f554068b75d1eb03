"""A real etcd, API server, controller manager and scheduler, without a cloud provider.

They listen on fixed loopback ports, so the caller must be in a network namespace of its own. Every program gets a
kubeconfig and a home directory of the test's own, and none of the user's variables.
"""
import contextlib
import http.client
import json
import secrets
import ssl
import subprocess

from processes import ROOT, WAIT_S, wait_until

PROGRAMS = ROOT / "build/kubernetes/bin"
API_PORT = 6443
ETCD, ETCD_PEER = "http://127.0.0.1:2379", "http://127.0.0.1:2380"
# The node lifecycle controller is left out, because the stand-in for the kubelet sends no heartbeats.
CONTROLLERS = ("statefulset", "job", "cronjob", "disruption", "endpointslice", "garbagecollector", "serviceaccount",
               "persistentvolume-binder", "pvc-protection", "pv-protection", "clusterrole-aggregation")


class Refused(AssertionError):
    """The API server answered with an error."""

    def __init__(self, request, status, answer):
        super().__init__(f"{request}: {status} {answer}")
        self.status = status


class ControlPlane:
    """A context manager that starts etcd and the API server. Their files and logs are in `folder`."""

    def __init__(self, folder):
        self.folder = folder
        self.token = secrets.token_hex(16)
        self.kubeconfig = folder / "kubeconfig"
        self.variables = {"HOME": str(folder), "KUBECONFIG": str(self.kubeconfig), "PATH": str(PROGRAMS)}
        self.processes = {}

    def __enter__(self):
        self.folder.mkdir()
        self.write_credentials()
        self.tls = ssl.create_default_context(cafile=self.folder / "api.crt")
        with contextlib.ExitStack() as stack:
            stack.push(self)
            self.start("etcd", "--data-dir=etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}",
                       f"--listen-peer-urls={ETCD_PEER}", f"--initial-advertise-peer-urls={ETCD_PEER}",
                       f"--initial-cluster=default={ETCD_PEER}")
            self.start("kube-apiserver", f"--etcd-servers={ETCD}", "--bind-address=127.0.0.1",
                       f"--secure-port={API_PORT}", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                       "--tls-cert-file=api.crt", "--tls-private-key-file=api.key", "--token-auth-file=tokens.csv",
                       "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/24",
                       "--service-account-issuer=ringkv-test", "--service-account-key-file=api.crt",
                       "--service-account-signing-key-file=api.key", "--enable-priority-and-fairness=false")
            wait_until(self.is_ready, "the API server", 3 * WAIT_S)
            stack.pop_all()
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.kill()
            process.wait(WAIT_S)

    def start_controllers(self):
        common = (f"--kubeconfig={self.kubeconfig}", "--leader-elect=false", "--secure-port=0")
        self.start("kube-controller-manager", *common, "--use-service-account-credentials",
                   f"--controllers={','.join(CONTROLLERS)}")
        self.start("kube-scheduler", *common)

    def write_credentials(self):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=api", "-addext", "subjectAltName=IP:127.0.0.1", "-days", "2",
                        "-keyout", "api.key", "-out", "api.crt"], cwd=self.folder, check=True, capture_output=True)
        (self.folder / "tokens.csv").write_text(f"{self.token},test,test,system:masters\n")
        self.kubeconfig.touch(mode=0o600)
        self.kubeconfig.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{API_PORT}",
                                                      "certificate-authority": "api.crt"}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))

    def start(self, program, *flags):
        with open(self.folder / f"{program}.log", "wb") as log:
            self.processes[program] = subprocess.Popen([PROGRAMS / program, *flags], cwd=self.folder, stdout=log,
                                                       stderr=log, stdin=subprocess.DEVNULL, env=self.variables)

    def check_running(self):
        for program, process in self.processes.items():
            assert process.poll() is None, f"{program} ended:\n{(self.folder / f'{program}.log').read_text()[-3000:]}"

    def is_ready(self):
        self.check_running()
        with contextlib.suppress(OSError, Refused):
            return self.call("GET", "/readyz") and self.call("GET", "/api/v1/namespaces/default")
        return False

    def call(self, method, path, body=None):
        """Sends one request, and returns the JSON or the text of the answer. PATCH takes a JSON merge patch."""
        headers = {"Authorization": f"Bearer {self.token}",
                   "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        connection = http.client.HTTPSConnection("127.0.0.1", API_PORT, timeout=WAIT_S, context=self.tls)
        with contextlib.closing(connection):
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            answer = connection.getresponse()
            text = answer.read().decode()
        if answer.status >= 300:
            raise Refused(f"{method} {path}", answer.status, text)
        return json.loads(text) if answer.getheader("Content-Type") == "application/json" else text

    def run(self, program, *words, stdin="", timeout=WAIT_S):
        """Runs kubectl or helm against this control plane."""
        return subprocess.run([program, *words], input=stdin, capture_output=True, text=True, timeout=timeout,
                              env=self.variables)
