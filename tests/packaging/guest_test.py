"""Follows the manual with a real Docker and a real systemd, in an emulated Debian system. It needs --long and root.

Set RINGKV_DIST to a folder to test the image and the packages in it instead of making them.
"""
import json
import os
import pathlib
import platform
import re
import sys
import unittest

from debian_root import output_of
from guest import booted
from guest_disk import guest_files
from guest_servers import NAMES, Servers
from processes import LONG, ROOT

sys.path += [str(ROOT / "tests/manual"), str(ROOT / "tests/security")]
from deployment_test import DATA, steps_of  # noqa: E402
from pages import code_blocks  # noqa: E402

DIST = pathlib.Path(os.environ.get("RINGKV_DIST", ROOT / "build/dist"))
COMPOSE = ROOT / "build/compose/bin/docker-compose"
INSTALL = "apt install ./build/dist/ringkv_*.deb"
# Prints the node that the sentinels name, and what it answers. The argument has the options of the connections.
SENTINEL_CLIENT = b"""
import json, sys
from redis.sentinel import Sentinel
options = json.loads(sys.argv[1]) | {"socket_timeout": 60, "decode_responses": True}
sentinel = Sentinel([(name, 7402) for name in ("n1", "n2", "n3")], sentinel_kwargs=options, **options)
print(*sentinel.discover_master("ringkv"), sentinel.master_for("ringkv").set("session", "1"))
"""


def setUpModule():
    if not (LONG and os.geteuid() == 0 and platform.machine() == "x86_64"):
        raise unittest.SkipTest("needs --long, root and x86-64")
    if "RINGKV_DIST" not in os.environ:
        output_of([ROOT / "tools/release", "--no-install", "--no-profile", "image", "debs"])


def dependencies():
    """Returns what our packages need from Debian, because the guest can't download it."""
    fields = [output_of(["dpkg-deb", "--field", package, "Depends"]) for package in DIST.glob("*.deb")]
    return sorted({item.strip() for item in ",".join(fields).split(",") if "ringkv" not in item})


def examples(page, words):
    """Returns the page's shell examples that contain `words`, without the commands that make release files."""
    blocks = [block for block in code_blocks(ROOT / "docs" / page, "sh") if words in block]
    assert blocks, f"{page} has no example with {words}"
    return [re.sub(r"^tools/release.*\n", "", block, flags=re.MULTILINE) for block in blocks]


class GuestCase(unittest.TestCase):
    """Each class has a fresh guest, whose /root looks like a checkout after tools/release."""

    @classmethod
    def setUpClass(cls):
        cls.guest = cls.enterClassContext(booted(guest_files(dependencies())))
        for package in DIST.glob("*.deb"):
            cls.guest.copy(package, "build/dist")

    def follow(self, page, words):
        example, = examples(page, words)
        return self.guest.run(example)

    def check(self, script, *words):
        self.assertEqual(self.guest.run(script).split(), list(words), script)


@unittest.skipUnless(COMPOSE.exists(), "needs tools/install-packages release-tests, with micromamba")
class Docker(GuestCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        image, = DIST.glob("ringkv-*-image-amd64.tar")
        cls.guest.copy(image, "build/dist")
        cls.guest.copy(COMPOSE, ".docker/cli-plugins")
        for file in ROOT.glob("packaging/container/*.yaml"):
            cls.guest.copy(file, "packaging/container")
        cls.guest.run("cat >sentinel.py", SENTINEL_CLIENT)
        cls.guest.run(f"{INSTALL}; docker load --input build/dist/{image.name}")

    def tearDown(self):
        self.guest.run("docker ps --all --quiet | xargs --no-run-if-empty docker rm --force --volumes")

    def wait_until_healthy(self, containers):
        self.guest.wait_until(f"[ $(docker ps --quiet --filter health=healthy | wc -l) = {containers} ]")

    def ask_sentinels(self, **options):
        """Runs the guest's redis-py in a further container, and returns the name of the node that it has written to."""
        mounts = " ".join(f"--volume {path}:{path}:ro" for path in ("/usr", "/lib", "/lib64", "/root"))
        answer = self.guest.wait_until(
            f"docker run --rm --no-healthcheck --network container_default --user 0 {mounts} "
            f"--entrypoint /usr/bin/python3 ringkv /root/sentinel.py '{json.dumps(options)}'")
        self.assertRegex(answer, "^n[123] 7402 True$")
        return answer.split()[0]

    def test_a_single_node_stops_cleanly_and_its_volume_keeps_the_data(self):
        def start():
            container = self.follow("install.md", "docker run").split()[-1]
            self.wait_until_healthy(1)
            return container

        node = start()
        self.check(f"docker exec {node} stat -c %u /proc/1 /var/lib/ringkv", "7400", "7400")
        self.guest.run(f"docker exec {node} kvctl --data {DATA} put greeting hello")
        self.guest.run(f"docker exec --env RESTIC_PASSWORD=pw {node} "
                       f"kvctl --data {DATA} backup create /tmp/backups --upload /tmp/repository")
        self.guest.run(f"docker stop {node}")
        self.check(f"docker wait {node}", "0")

        node = start()
        kvctl = f"docker exec {node} kvctl --data {DATA}"
        self.guest.run(f"{kvctl} tls ca >ca.crt; {kvctl} token create ops --role admin >admin.token")
        self.check("kvctl --ca ca.crt --token-file admin.token get greeting", "hello")
        self.check('curl --fail --cacert ca.crt --header "Authorization: Bearer $(<admin.token)" '
                   "https://127.0.0.1:7403/v1/kv/greeting", "hello")

    def test_compose_with_tls_serves_the_host_and_other_containers_and_rotates_its_secret(self):
        compose = "docker compose -f packaging/container/compose.tls.yaml"
        kvctl = "kvctl --ca kv-secret/ca.crt --token-file kv-secret/admin.token"
        self.follow("deployment.md", "docker compose")
        for port in (7401, 7411, 7421):
            self.check(f"{kvctl} --node 127.0.0.1:{port} get greeting", "hello")
        self.ask_sentinels(ssl=True, ssl_ca_certs="/root/kv-secret/ca.crt", ssl_check_hostname=True,
                           password=self.guest.run("cat kv-secret/admin.token").strip())

        copy = f"{compose} cp n1:/run/ringkv/kv-secret ."
        self.guest.run(f"{compose} run --rm secret --append; {copy}")
        self.guest.wait_until(f"{kvctl} tls rotate-ca")
        self.guest.wait_until(f"{kvctl} tls rotate-ca --finish")
        self.guest.run(f"{compose} run --rm secret --prune; {copy}; {compose} down; {compose} up --detach --wait")
        self.check(f"grep -c BEGIN kv-secret/ca.crt; {kvctl} get greeting", "1", "hello")

    def test_compose_without_tls_fails_over_and_returns_after_a_reboot(self):
        compose = "docker compose -f packaging/container/compose.yaml"
        self.guest.run(f"{compose} up --detach --wait; kvctl put greeting hello")
        for port in (7403, 7413, 7423):
            self.check(f"curl --fail http://127.0.0.1:{port}/v1/kv/greeting", "hello")

        first = self.ask_sentinels()
        self.guest.run(f"{compose} stop {first}")
        self.assertNotEqual(self.ask_sentinels(), first)
        self.guest.run(f"{compose} start {first}")

        self.guest.reboot()
        self.wait_until_healthy(3)
        self.check("kvctl get greeting", "hello")
        self.check(f"{compose} down --volumes; docker volume ls --quiet --filter name=ringkv-n")


class OneServer(GuestCase):
    def test_the_packages_from_installing_to_purging(self):
        self.check("ls /sys/class/net | grep -v docker0", "lo")
        self.follow("install.md", "apt install")
        self.check_units("ActiveState", "kvnode ringkv-backup.timer", "inactive", "inactive")
        self.check_wrong_settings_end_the_unit()
        self.follow("install.md", "systemctl enable")
        self.guest.run("kvctl put greeting hello")
        self.check_only_a_crash_restarts_the_node()
        self.check_an_instance_starts()
        self.check_the_timer_makes_a_backup()

        self.guest.reboot()
        self.guest.run("systemctl is-system-running --wait")
        units = "kvnode kvnode@1 ringkv-backup.timer"
        self.check_units("ActiveState", units, *["active"] * 3)
        self.check("kvctl get greeting", "hello")

        self.guest.run("apt remove --yes ringkv libringkv0")
        self.check_units("ActiveState", units, *["inactive"] * 3)
        self.guest.run(f"apt purge --yes ringkv; test -f {DATA}/IDENTITY")
        self.check("find /etc/systemd -name kvnode.service -o -name 'ringkv*'")

    def check_units(self, name, units, *values):
        self.check(f"systemctl show --value --property {name} {units}", *values)

    def check_wrong_settings_end_the_unit(self):
        self.check("systemctl start kvnode || systemctl is-failed kvnode", "failed")
        self.check_units("ExecMainStatus", "kvnode", "2")
        self.guest.wait_until("journalctl -u kvnode | grep -e --bootstrap")

    def check_only_a_crash_restarts_the_node(self):
        process = self.guest.run("pidof kvnode").strip()
        self.guest.run(f"systemctl reload kvnode; {INSTALL} --reinstall")
        self.check_units("MainPID", "kvnode", process)
        self.guest.run(f"kill -KILL {process}")
        self.assertEqual(self.guest.wait_until("kvctl get greeting"), "hello")
        self.check_units("NRestarts", "kvnode", "1")

    def check_an_instance_starts(self):
        self.guest.run("cat >/etc/ringkv/kvnode-1.toml; systemctl enable --now kvnode@1",
                       b'bootstrap = true\nreplicas = 1\npeer = "127.0.0.1:7410"\nclient = "127.0.0.1:7411"\n'
                       b'log-file = "/var/log/ringkv/node-1/log"\n')
        self.assertIn("guest-1", self.guest.run("kvctl --data /var/lib/ringkv/node-1/data status"))

    def check_the_timer_makes_a_backup(self):
        """The instance is a cluster of its own, so the backup can be restored there."""
        repository = "/var/lib/ringkv-backup/repository"
        self.guest.run("cat >>/etc/ringkv/backup.env", f"RESTIC_REPOSITORY={repository}\nRESTIC_PASSWORD=pw\n".encode())
        self.guest.run("install -D -m 644 /dev/stdin /run/systemd/system/ringkv-backup.timer.d/now.conf\n"
                       "systemctl daemon-reload; systemctl enable --now ringkv-backup.timer",
                       b"[Timer]\nOnActiveSec=1\nRandomizedDelaySec=0\nAccuracySec=1\n")
        self.guest.wait_until("systemctl show --value --property InactiveEnterTimestamp ringkv-backup | grep UTC")
        self.assertIn("Finished ringkv-backup", self.guest.run("journalctl --sync; journalctl -u ringkv-backup"))
        self.guest.run(f"RESTIC_PASSWORD=pw kvctl --node 127.0.0.1:7411 restore downloaded --download {repository}")
        self.check("kvctl --node 127.0.0.1:7411 get greeting", "hello")


class ThreeServers(GuestCase):
    def test_the_set_up_the_upgrade_and_the_rotation_run_as_written(self):
        self.guest.run("cp build/dist/ringkv_*.deb .")
        servers = Servers(self.guest)

        for step in steps_of(examples("deployment.md", "# On ") + examples("security.md", "# On ")):
            servers.run(*step)

        for name in NAMES:
            self.assertEqual(servers.run(name, "systemctl show --value --property NRestarts kvnode"), "0\n")
            self.assertEqual(servers.run(name, f"kvctl --data {DATA} get greeting"), "hello")


if __name__ == "__main__":
    unittest.main()
