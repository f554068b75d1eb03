"""The three servers of docs/deployment.md inside a guest. Each is a systemd-nspawn container with its own systemd."""
import shlex

from guest import Guest

NAMES = ("n1", "n2", "n3")
# The servers' roots are overlays of the guest's root. Docker's firewall would drop the packets of the bridge.
START = """iptables --append FORWARD --in-interface servers --jump ACCEPT
ip link add servers up type bridge
mount -t tmpfs -o size=16G servers /srv
for number in 1 2 3; do
  name=n$number
  mkdir -p /srv/$name/{upper,work,root}
  cd /srv/$name
  mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work $name root
  : >root/etc/machine-id
  : >root/root/variables
  systemctl --root root mask docker.service docker.socket containerd.service
  systemd-run --unit $name --service-type notify --property Delegate=yes systemd-nspawn --keep-unit --boot \
    --notify-ready yes --machine $name --directory $PWD/root --network-bridge servers --bind-ro /srv/n1/root/root:/mnt
done
"""
# Variables last from one script to the next, as in one shell. The manual uses ssh only to read files of n1.
SESSION = """cd /root
. variables
trap 'declare -p name rack address RINGKV_CREDENTIALS >/root/variables 2>/dev/null || true' EXIT
ssh() { [ "$1" = 10.0.0.1 ] && env --chdir /mnt "${@:2}"; }
"""


class Servers:
    def __init__(self, guest: Guest) -> None:
        self._guest = guest
        guest.run(START)
        for number, name in enumerate(NAMES, start=1):
            self.run(name, f"ip address add 10.0.0.{number}/24 dev host0; ip link set host0 up")

    def run(self, name: str, script: str) -> str:
        return self._guest.run(f"nsenter --all --target $(machinectl show --property Leader --value {name}) "
                               f"bash -e -o pipefail -c {shlex.quote(SESSION + script)}")
