"""Runs the manifest of a Pod as a process, roughly as a kubelet would. It needs no root, only user namespaces.

A pod has its own network namespace, address and host name. Its container is the first process of a PID namespace, and
runs as the pod's user without capabilities. The container's root has only ringkv's programs, restic, sh and libraries.
Volumes are folders. A shared /etc/hosts stands in for the cluster's DNS and for Services.

There is only one real user, so the modes of files are as in Kubernetes but their owners are not.
"""
import contextlib
import http.client
import ipaddress
import itertools
import os
import pathlib
import re
import shlex
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import threading
import time

from processes import BIN, WAIT_S, wait_until

IPV4, IPV6 = ipaddress.ip_network("10.244.0.0/16"), ipaddress.ip_network("fd00:10:244::/64")
ZONE = "topology.kubernetes.io/zone"
OUTER = ("unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")
ISOLATED = "KUBERNETES_TEST_IS_ISOLATED"
TOOLS = {"PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin"}


def shell(script, *prefix):
    subprocess.run([*prefix, "sh", "-ec", script], check=True, env=TOOLS, timeout=WAIT_S)


def isolate():
    """Starts this program again in namespaces of its own, whose end also ends all pods. Call it before anything else.

    Returns False if the machine doesn't allow that.
    """
    if ISOLATED in os.environ:
        return True
    probe = "ip link add switch type bridge && ip link add port type veth && unshare --map-user=1 true"
    if subprocess.run([*OUTER, "sh", "-c", probe], capture_output=True, env=TOOLS).returncode != 0:
        return False
    os.execvpe(OUTER[0], [*OUTER, sys.executable, *sys.orig_argv[1:]], {**os.environ, ISOLATED: "1"})


def expand(text, variables):
    """Replaces $(NAME) as Kubernetes does: an unknown name stays, and $$ is one dollar sign."""
    return re.sub(r"\$\$|\$\(([^)]*)\)", lambda found: "$" if found[0] == "$$" else variables.get(found[1], found[0]),
                  text)


def replace_link(link, target):
    draft = link.with_name(f"{link.name}.new")
    draft.symlink_to(target)
    draft.replace(link)


class Network:
    """The pods' network, names, claims and Secrets; a context manager. Nothing outside can be reached from it.

    `services` holds the manifests of Services. `images` maps an image to a folder with kvnode and kvctl; the default
    is the build under test. Call publish() after changing `services` or a pod's `ready`.
    """

    def __init__(self, subnet=IPV4):
        self.subnet = subnet

    def __enter__(self):
        assert ISOLATED in os.environ, "call isolate() first"
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="ringkv-test-"))
        (self.folder / "names").mkdir()
        self.services = []
        self.images = {}
        self.secrets = {}
        self.pods = []
        self.cached_addresses = {}
        self.timers = []
        self.numbers = itertools.count(2)
        self.lock = threading.RLock()
        shell(f"ip link set lo up; ip link add switch address 02:00:00:00:00:01 type bridge;"
              f"{self.add_address(self.subnet[1], 'switch')}; ip link set switch up")
        self.publish()
        return self

    def __exit__(self, *_):
        for timer in self.timers:
            timer.cancel()
        for pod in list(self.pods):
            pod.delete(grace=False)
        shell("ip link delete switch")
        shutil.rmtree(self.folder)

    def add_address(self, ip, device):
        """Returns the command. Without nodad, an IPv6 address is unusable at first."""
        return f"ip address add {ip}/{self.subnet.prefixlen} dev {device} {'nodad' if self.subnet == IPV6 else ''}"

    def set_secret(self, name, files):
        """`files` maps names to bytes. Running pods see the change."""
        with self.lock:
            self.secrets[name] = files
            for pod in self.pods:
                pod.write_secrets()

    def claim(self, name):
        """Returns the claim's folder. A new one looks like a fresh ext4 volume. Remove it to lose the volume."""
        folder = self.folder / "claims" / name
        (folder / "lost+found").mkdir(parents=True, exist_ok=True)
        return folder

    def cache_address(self, pod, seconds):
        """The pod's name leads to its present address for this long, as it does in a DNS cache."""
        self.cached_addresses[pod.hostname] = pod.ip

        def expire():
            with self.lock:
                del self.cached_addresses[pod.hostname]
                self.publish()
        timer = threading.Timer(seconds, expire)
        self.timers.append(timer)
        timer.start()

    def endpoints(self, service):
        spec = service["spec"]
        return [pod for pod in self.pods if spec["selector"].items() <= pod.labels.items()
                and (pod.ready or spec.get("publishNotReadyAddresses"))]

    def publish(self):
        """Rewrites /etc/hosts. A Service's name stands for its ready pods, the newest first."""
        with self.lock:
            lines = ["127.0.0.1 localhost"]
            for service in self.services:
                name = service["metadata"]["name"]
                for pod in reversed(self.endpoints(service)):
                    hosts = {name: pod.ip}
                    if pod.spec.get("subdomain") == name:
                        hosts[f"{pod.hostname}.{name}"] = self.cached_addresses.get(pod.hostname, pod.ip)
                    endings = ("", f".{pod.namespace}", f".{pod.namespace}.svc", f".{pod.namespace}.svc.cluster.local")
                    lines += [f"{address} {host}{ending}" for host, address in hosts.items() for ending in endings]
            (self.folder / "names/draft").write_text("\n".join(lines) + "\n")
            (self.folder / "names/draft").replace(self.folder / "names/hosts")


class Pod:
    """A pod with one container. It gets a new address, and start() runs or reruns the container."""

    def __init__(self, network, manifest):
        self.network = network
        self.manifest = manifest
        self.name = manifest["metadata"]["name"]
        self.namespace = manifest["metadata"].get("namespace", "default")
        self.labels = manifest["metadata"].get("labels", {})
        self.spec = manifest["spec"]
        self.hostname = self.spec.get("hostname", self.name)
        (self.container,) = self.spec["containers"]
        assert not self.spec.get("initContainers")
        self.ready = False
        self.process = None
        number = next(network.numbers)
        self.ip = str(network.subnet[number])
        self.folder = network.folder / f"{self.name}.{number}"
        self.folder.mkdir()
        self.connect(f"port{number}")
        with network.lock:
            self.write_secrets()
            network.pods.append(self)
            network.publish()

    def connect(self, port):
        self.sandbox = subprocess.Popen(["unshare", "--net", "--uts", "sh", "-c", "echo; exec sleep infinity"],
                                        stdout=subprocess.PIPE)
        with self.sandbox.stdout as started:
            started.readline()
        self.enter = ("nsenter", "--target", str(self.sandbox.pid), "--net", "--uts")
        shell(f"ip link add {port} type veth peer name eth0 netns {self.sandbox.pid};"
              f"ip link set {port} master switch up")
        shell(f"hostname {self.hostname}; ip link set lo up;"
              f"{self.network.add_address(self.ip, 'eth0')}; ip link set eth0 up", *self.enter)

    def write_secrets(self):
        """As in Kubernetes, each file is a link into ..data, which is a link that is replaced in one step."""
        for volume in self.spec.get("volumes", []):
            if "secret" not in volume:
                continue
            source = volume["secret"]
            files = self.network.secrets[source["secretName"]]
            folder = self.folder / "volumes" / volume["name"]
            folder.mkdir(parents=True, exist_ok=True)
            version = pathlib.Path(tempfile.mkdtemp(prefix="..", dir=folder))
            paths = {item["path"]: item["key"] for item in source.get("items", [])} or {key: key for key in files}
            for path, key in paths.items():
                (version / path).write_bytes(files[key])
                (version / path).chmod(source.get("defaultMode", 0o644) | (0o440 if self.has_fs_group() else 0))
            replace_link(folder / "..data", version.name)
            for path in paths:
                replace_link(folder / path, f"..data/{path}")

    def has_fs_group(self):
        return "fsGroup" in self.spec.get("securityContext", {})

    def volume(self, name):
        (volume,) = [volume for volume in self.spec["volumes"] if volume["name"] == name]
        if "persistentVolumeClaim" in volume:
            return self.network.claim(volume["persistentVolumeClaim"]["claimName"])
        folder = self.folder / "volumes" / name
        folder.mkdir(parents=True, exist_ok=True)
        return folder

    def apply_fs_group(self):
        """Some drivers ignore fsGroupChangePolicy, so this opens all files to the group for every new pod."""
        for volume in self.spec.get("volumes", []):
            if "persistentVolumeClaim" in volume and self.has_fs_group():
                folder = shlex.quote(str(self.volume(volume["name"])))
                shell(f"chmod -R ug+rw {folder}; find {folder} -type d -exec chmod g+xs {{}} +")

    def field(self, path):
        if label := re.fullmatch(r"metadata\.labels\['(.*)'\]", path):
            return self.labels.get(label[1], "")
        return {"metadata.name": self.name, "metadata.namespace": self.namespace, "status.podIP": self.ip}[path]

    def variables(self):
        variables = {}
        for source in (entry["secretRef"] for entry in self.container.get("envFrom", [])):
            if source["name"] in self.network.secrets or not source.get("optional"):
                variables |= {name: value.decode() for name, value in self.network.secrets[source["name"]].items()}
        for entry in self.container.get("env", []):
            variables[entry["name"]] = (self.field(entry["valueFrom"]["fieldRef"]["fieldPath"]) if "valueFrom" in entry
                                        else expand(entry.get("value", ""), variables))
        return variables

    def mounts(self):
        """Yields the source, the path in the container, and whether the mount is read-only."""
        yield self.network.images.get(self.container["image"], BIN), "/usr/local/bin", True
        yield self.network.folder / "names", "/run/names", True
        for path in ("/lib", "/lib64", "/usr/lib", "/bin/sh", "/etc/ld.so.cache"):
            if os.path.exists(path):
                yield path, path, True
        if restic := shutil.which("restic"):
            yield restic, "/bin/restic", True
        for path in ("/dev/null", "/dev/urandom"):
            yield path, path, False
        for mount in self.container.get("volumeMounts", []):
            yield self.volume(mount["name"]), mount["mountPath"], mount.get("readOnly", False)

    def command(self, words):
        """Returns the command that runs `words` in a new container of this pod."""
        root = self.folder / "root"
        root.mkdir(exist_ok=True)
        steps = [["mount", "-t", "tmpfs", "root", root], ["cd", root], ["mkdir", "etc", "proc"],
                 ["mount", "-t", "proc", "proc", "proc"], ["ln", "-s", "/run/names/hosts", "etc/hosts"]]
        for source, path, read_only in self.mounts():
            source, target = pathlib.Path(source).resolve(), f".{path}"
            steps.append(["mkdir", "-p", target] if source.is_dir() else ["install", "-D", "/dev/null", target])
            steps.append(["mount", "--rbind", *(["-o", "ro"] if read_only else []), source, target])
        if self.container.get("securityContext", {}).get("readOnlyRootFilesystem"):
            steps.append(["mount", "-o", "remount,bind,ro", root])
        security = self.spec.get("securityContext", {})
        variables = {"PATH": "/usr/local/bin:/bin", "HOSTNAME": self.hostname, "HOME": "/", **self.variables()}
        steps.append(["exec", "env", "-i", *(f"{name}={value}" for name, value in variables.items()),
                      shutil.which("unshare"), f"--map-user={security.get('runAsUser', 7400)}",
                      f"--map-group={security.get('runAsGroup', 7400)}", "--root=.", "--wd=/", "--", *words])
        script = "\n".join(shlex.join(map(str, step)) for step in steps)
        return [*self.enter, "unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-ec", script]

    def start(self):
        if not self.process:
            self.apply_fs_group()
        variables = self.variables()
        words = [expand(word, variables) for word in self.container["command"] + self.container.get("args", [])]
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen(self.command(words), stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            env=TOOLS)
        return self

    def execute(self, *words, stdin="", timeout=WAIT_S):
        """Like `kubectl exec`. Returns the CompletedProcess."""
        return subprocess.run(self.command(words), input=stdin, capture_output=True, text=True, timeout=timeout,
                              env=TOOLS)

    def exit_code(self):
        """Returns None while the container runs."""
        return self.process.poll()

    def log(self):
        return (self.folder / "log").read_text(errors="replace")

    def probe(self, kind):
        """Runs the "livenessProbe" or the "readinessProbe" once. Like the kubelet, it checks no certificate."""
        probe = self.container[kind]
        get = probe["httpGet"]
        assert get["scheme"] == "HTTPS"
        port = {port["name"]: port["containerPort"] for port in self.container["ports"]}.get(get["port"], get["port"])
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(self.ip, port, timeout=probe.get("timeoutSeconds", 1), context=context)
        with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
            connection.request("GET", get["path"])
            return 200 <= connection.getresponse().status < 400
        return False

    def check_ready(self):
        """Runs the readiness probe, and lets the Services follow its result."""
        ready = self.exit_code() is None and self.probe("readinessProbe")
        if ready != self.ready:
            self.ready = ready
            self.network.publish()
        return ready

    def send(self, number):
        """Sends a signal to the container's first process, which ignores it unless it has a handler."""
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            for child in pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split():
                os.kill(int(child), number)

    def delete(self, grace=True):
        """Takes the pod out of its Services, stops it and frees its address. Returns the container's exit code."""
        self.ready = False
        self.network.publish()
        if self.process and self.exit_code() is None and grace:
            time.sleep(self.container.get("lifecycle", {}).get("preStop", {}).get("sleep", {}).get("seconds", 0))
            self.send(signal.SIGTERM)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(self.spec.get("terminationGracePeriodSeconds", 30))
        if self.process:
            wait_until(lambda: self.exit_code() is not None or self.send(signal.SIGKILL), f"the end of {self.name}")
        self.sandbox.kill()
        self.sandbox.wait()
        with self.network.lock:
            self.network.pods.remove(self)
            self.network.publish()
        return self.process and self.process.returncode
