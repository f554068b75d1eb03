"""Everyday commands of an operator, on real processes."""
import json
import pathlib
import subprocess
import tempfile
import tomllib
import unittest

from processes import BIN, DONE, FAILED, WAIT_S, WRONG_USE, Cluster, Node, run


class TypedSettings(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def print_config(self, *words, code=DONE, **variables):
        """Returns the settings and the text on standard error."""
        answer = subprocess.run([BIN / "kvnode", "--print-config", *words], cwd=self.directory, env=variables,
                                capture_output=True, text=True, timeout=WAIT_S)
        self.assertEqual(answer.returncode, code, answer.stderr)
        return tomllib.loads(answer.stdout), answer.stderr

    def test_a_tilde_is_the_home_directory(self):
        (self.directory / "c.toml").write_text('data = "~/ringkv"\nlog-file = "~/log"\n')
        settings, said = self.print_config("--config=~/c.toml", HOME=str(self.directory))
        self.assertEqual((settings["data"], settings["log-file"], said),
                         (f"{self.directory}/ringkv", f"{self.directory}/log", ""))
        self.assertIn("HOME is not set", self.print_config("--data=~/d", code=WRONG_USE)[1])
        self.assertIn("not ~user", self.print_config("--data=~ada/d", code=WRONG_USE, HOME="/h")[1])

    def test_data_that_an_earlier_release_put_under_a_literal_tilde_stay_in_use(self):
        (self.directory / "~/ringkv").mkdir(parents=True)
        settings, said = self.print_config("--data=~/ringkv", HOME="/h")
        self.assertEqual(settings["data"], "./~/ringkv")
        self.assertIn("~ is not expanded", said)

    def test_variables_are_read_and_a_misspelled_one_is_named(self):
        settings, said = self.print_config(RINGKV_BOOTSTRAP="1", RINGKV_MEMROY="1G")
        self.assertEqual((settings["bootstrap"], settings["memory"]), (True, "256MiB"))
        self.assertIn("RINGKV_MEMROY is not a setting and is ignored; did you mean RINGKV_MEMORY?", said)
        self.assertFalse(self.print_config("--bootstrap=false", RINGKV_BOOTSTRAP="1")[0]["bootstrap"])


class ReplicaWords(unittest.TestCase):
    def test_all_and_quorum_count_the_copies_of_a_key(self):
        with Cluster(3) as cluster:
            n1 = cluster["n1"]
            self.assertEqual(len(n1.json("put", "k", "v", "--w", "all")["acks"]), 3)
            self.assertEqual(n1.kvctl("get", "k", "--r", "all").stdout, b"v")
            n1.kvctl("bucket", "create", "b", "--r", "all", "--w", "all")
            n1.kvctl("bucket", "set", "b", "--w", "quorum")
            self.assertEqual([(one["r"], one["w"]) for one in n1.json("bucket", "list") if one["name"]], [(3, 0)])
            bench = run("kvbench", "--node", n1.address, "--w", "all", "--r", "quorum", "--duration", "100ms",
                        "--rate", "50", "--json")
            self.assertEqual([json.loads(bench.stdout)[name] for name in ("w", "r", "errors")], [3, 2, 0])

            cluster["n3"].end()
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
            self.assertEqual(n1.kvctl("exists", "k", "--r", "all").returncode, FAILED)
            self.assertEqual(n1.kvctl("del", "k", "--w", "all").returncode, FAILED)
            self.assertEqual(n1.kvctl("get", "k", "--r", "quorum").stdout, b"v")

    def test_all_is_one_where_a_ring_of_three_copies_has_one_member(self):
        with Node("--peer", "", origin=("--bootstrap",)) as node:
            self.assertEqual(len(node.json("put", "k", "v", "--w", "all")["acks"]), 1)


if __name__ == "__main__":
    unittest.main()
