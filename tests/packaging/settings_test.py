"""The configuration file and the template unit that the package installs, and the package version."""
import configparser
import pathlib
import re
import subprocess
import tempfile
import tomllib
import unittest

from processes import BIN, ROOT, WAIT_S, WRONG_USE, clean_environment

SHIPPED = ROOT / "packaging/kvnode.toml"


def kvnode(*flags):
    return subprocess.run([BIN / "kvnode", *flags], capture_output=True, text=True, timeout=WAIT_S,
                          env=clean_environment())


class ShippedFile(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_it_does_not_create_a_cluster(self):
        done = kvnode("--config", SHIPPED, "--data", self.folder / "data",
                      "--peer", "127.0.0.1:0", "--client", "127.0.0.1:0")

        self.assertEqual(done.returncode, WRONG_USE)
        self.assertIn("--bootstrap-expect", done.stderr)
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_its_commented_settings_are_valid(self):
        edited = self.folder / "kvnode.toml"
        edited.write_text(re.sub(r"^#(?=\w)", "", SHIPPED.read_text(), flags=re.MULTILINE))

        done = kvnode("--config", edited, "--print-config")

        self.assertEqual(done.returncode, 0, done.stderr)
        settings = tomllib.loads(done.stdout)
        self.assertEqual([settings[key] for key in ("data", "name", "bootstrap-expect", "http")],
                         ["/var/lib/ringkv/data", "n1", 3, "10.0.0.1:7403"])
        self.assertEqual(settings["cluster-secret-file"], "/etc/ringkv/cluster.secret")
        self.assertEqual([settings[key] for key in ("resp", "advertise-resp", "resp-strict-select")],
                         ["10.0.0.1:7402", "n1.example.com:7402", True])


def settings_of(unit_file):
    unit = configparser.ConfigParser(strict=False, interpolation=None)
    unit.optionxform = str
    unit.read(ROOT / "packaging" / unit_file)
    return {key: value for section in unit.values() for key, value in section.items()}


class TemplateUnit(unittest.TestCase):
    def test_it_differs_from_the_plain_unit_only_in_what_belongs_to_an_instance(self):
        differing = settings_of("kvnode@.service").items() ^ settings_of("kvnode.service").items()
        self.assertEqual({key for key, _ in differing}, {"Description", "ExecStart", "StateDirectory", "LogsDirectory"})

    def test_an_instance_has_its_own_name_file_and_directory_and_the_host_of_the_machine(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "kvnode-2.toml").write_text('peer = "127.0.0.1:7420"\n')
        unit = {key: value.replace("%i", "2").replace("%H", "big.example.com")
                for key, value in settings_of("kvnode@.service").items()}

        done = kvnode(*unit["ExecStart"].replace("/etc/ringkv", str(folder)).split()[1:], "--print-config")

        self.assertEqual(done.returncode, 0, done.stderr)
        settings = tomllib.loads(done.stdout)
        self.assertEqual([settings[key] for key in ("name", "host", "peer", "data")],
                         ["big.example.com-2", "big.example.com", "127.0.0.1:7420",
                          f"/var/lib/{unit['StateDirectory']}/data"])


class Version(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "CMakeLists.txt").write_text("project(ringkv VERSION 1.2.3 LANGUAGES CXX)\n")

    def output(self, *command):
        return subprocess.check_output(command, cwd=self.folder, text=True).strip()

    def test_it_increases_with_each_commit(self):
        previous = self.output(ROOT / "packaging/version")
        self.assertEqual(previous, "1.2.3")
        self.output("git", "init", "--quiet")
        self.output("git", "add", ".")
        for _ in range(11):
            self.output("git", "-c", "user.name=test", "-c", "user.email=test@ringkv.invalid",
                        "commit", "--allow-empty", "--no-gpg-sign", "--message=next")
            version = self.output(ROOT / "packaging/version")
            self.output("dpkg", "--compare-versions", version, "gt", previous)
            previous = version
        self.assertRegex(previous, r"^1\.2\.3\+git11\.[0-9a-f]{12}$")


if __name__ == "__main__":
    unittest.main()
