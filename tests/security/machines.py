"""Three machines on one network, made of namespaces. Each has its own address, /etc, /var/lib and working directory.

They have stand-ins for the three programs that need a real server: apt, systemctl and ssh.
"""
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

from processes import BIN, ROOT, WAIT_S

NAMES = ("n1", "n2", "n3")
NEW_NETWORK = ("unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")

# This is the first process of a PID namespace, so its end also ends everything that runs on the machines.
NETWORK = """
ip link add switch type bridge
ip link set switch up
for i in 1 2 3; do
  unshare --net --mount sh -ec "mount --bind n$i/lib /var/lib; mount --bind n$i/etc /etc
                                echo \\$\\$ >n$i/pid; exec sleep infinity" &
  until [ -s n$i/pid ]; do kill -0 $!; sleep 0.01; done
  ip link add port$i type veth peer name eth0 netns $!
  ip link set port$i master switch up
  nsenter --target $! --net sh -ec "ip link set lo up; ip address add 10.0.0.$i/24 dev eth0; ip link set eth0 up"
done
echo ready
wait
"""

STAND_INS = {
    "apt": """mkdir -p /etc/ringkv /var/lib/ringkv
              [ -e /etc/ringkv/kvnode.toml ] || cp "$SOURCE/packaging/kvnode.toml" /etc/ringkv""",
    "ssh": """machine=$MACHINES/n${1#10.0.0.}; shift
              exec nsenter --target "$(cat "$machine/pid")" --net --mount --wd="$machine" "$@" """,
    "systemctl": """. "$SOURCE/tools/lib/node.sh"
                    stop() { kill "$(cat service/pid)"; await_end service "$(cat service/pid)"; }
                    rereads() { grep -c 'reread the cluster secret' service/err || true; }
                    reload() {  # A person is slower than the node. A script must wait for it.
                      before=$(rereads); kill -HUP "$(cat service/pid)"
                      while [ "$(rereads)" = "$before" ]; do sleep 0.02; done
                    }
                    case $* in
                      'enable --now --no-block kvnode' | 'start --no-block kvnode') ;;
                      'start kvnode') node_wait service; exit ;;
                      'restart kvnode') stop ;;
                      'stop kvnode') stop; exit ;;
                      'reload kvnode') reload; exit ;;
                      *) exit 2 ;;
                    esac
                    mkdir -p service; : >service/out
                    $(sed -n 's|^ExecStart=/usr/bin/||p' "$SOURCE/packaging/kvnode.service") \\
                      >service/out 2>>service/err &
                    echo $! >service/pid
                    [[ $* = *--no-block* ]] || node_wait service""",
}


def can_make_machines():
    probe = "ip link add switch type bridge && ip link add port type veth && mount --bind /etc /etc"
    with contextlib.suppress(OSError):
        return subprocess.run([*NEW_NETWORK, "sh", "-c", probe], capture_output=True, env=variables()).returncode == 0
    return False


def variables():
    return {"PATH": f"{BIN.resolve()}:{os.environ['PATH']}:/usr/sbin:/sbin", "SOURCE": str(ROOT.resolve())}


class Machines:
    """The machines n1 to n3, at 10.0.0.1 to 10.0.0.3; a context manager. They can't reach anything else."""

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
            self.write_files()
            network = stack.enter_context(subprocess.Popen(
                [*NEW_NETWORK, "bash", "-ec", NETWORK], cwd=self.folder, env=variables(), stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT))
            stack.callback(network.kill)
            said = network.stdout.readline()
            assert said == b"ready\n", said
            self.first_process = int(pathlib.Path(f"/proc/{network.pid}/task/{network.pid}/children").read_text())
            stack.callback(network.wait, WAIT_S)
            stack.callback(os.kill, self.first_process, signal.SIGKILL)
            self.cleanup = stack.pop_all()
        return self

    def __exit__(self, *_):
        self.cleanup.close()

    def write_files(self):
        (self.folder / "bin").mkdir()
        for name, script in STAND_INS.items():
            (self.folder / "bin" / name).write_text(f"#!/bin/bash -e\n{script}\n")
            (self.folder / "bin" / name).chmod(0o755)
        for name in NAMES:
            etc = self.folder / name / "etc"
            etc.mkdir(parents=True)
            (self.folder / name / "lib").mkdir()
            (self.folder / name / "variables").touch()
            shutil.copy("/etc/ld.so.cache", etc)
            # The user namespace has only one id, so the service's user is another name for root.
            (etc / "passwd").write_text("root:x:0:0::/:/bin/sh\nringkv:x:0:0::/:/bin/sh\n")
            (etc / "group").write_text("root:x:0:\nringkv:x:0:\n")
            (etc / "hosts").write_text("127.0.0.1 localhost\n")

    def run(self, name, script):
        """Returns the script's output, and fails if one of its commands does. Variables last to the next script."""
        environment = variables() | {"MACHINES": str(self.folder)}
        environment["PATH"] = f"{self.folder / 'bin'}:{environment['PATH']}"
        answer = subprocess.run(
            ["nsenter", "--target", str(self.first_process), "--user", "--preserve-credentials", "--mount", "--pid",
             "ssh", f"10.0.0.{NAMES.index(name) + 1}", "bash", "-eo", "pipefail", "-c",
             f"set -a; . ./variables\n{script}\nexport -p >variables"],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=3 * WAIT_S, env=environment)
        assert answer.returncode == 0, f"on {name}:\n{script}\n{answer.stdout}\n{answer.stderr}"
        return answer.stdout
