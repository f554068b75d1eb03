"""tools/cluster up --tls."""
import json
import shlex
import subprocess
import unittest

from processes import BIN, DONE, FORBIDDEN, LONG, ROOT, WAIT_S, ClusterTool, clean_environment, kvctl


class WithTls(ClusterTool):
    def setUp(self):
        super().setUp()
        self.directory = self.directory.with_name("a cluster")

    def shell(self, command):
        """Runs a command as a user does, after `env`."""
        script = f'eval "$({shlex.join(map(str, (ROOT / "tools/cluster", "env", "--dir", self.directory)))})"; '
        variables = clean_environment()
        variables |= {"RINGKV_BIN": str(BIN), "PATH": f"{BIN}:{variables['PATH']}", "no_proxy": "*"}
        answer = subprocess.run(["bash", "-ec", script + command], capture_output=True, text=True, timeout=2 * WAIT_S,
                                env=variables)
        self.assertEqual(answer.returncode, DONE, (command, answer.stderr))
        return answer.stdout

    def members(self):
        status = json.loads(self.tool("status", "--json").stdout)["status"]
        return sorted(member["name"] for member in status["members"])

    def void_join_tokens(self):
        """Has the same effect on a joining node as their expiry."""
        self.shell("kvctl join-token list --json | grep -o '\"id\":\"[^\"]*' | cut -d'\"' -f4 | "
                   "xargs -n 1 kvctl join-token revoke")

    def test_clients_get_credentials_and_nodes_join_without_the_founders_token(self):
        self.assertIn("the console is at https://", self.up("--nodes", "3", "--tls").stderr)
        self.assertEqual(kvctl("--node", self.nodes(), "get", "k").returncode, FORBIDDEN)
        self.shell("kvctl put k v --w 3")
        self.assertEqual(self.shell('curl -sSf --config "$RINGKV_CURL_CONFIG" "$RINGKV_URL/v1/kv/k"'), "v")
        self.assertEqual({file.stat().st_mode & 0o777 for file in (self.directory / "tls").iterdir()}, {0o600})

        self.void_join_tokens()
        self.tool("kill", "n1")
        self.tool("wipe", "n1")
        self.tool("start", "n1")
        self.void_join_tokens()
        self.tool("add")
        self.assertEqual(self.members(), ["n1", "n2", "n3", "n4"])
        self.assertEqual(self.shell("kvctl get k"), "v")

        self.tool("destroy")
        self.assertFalse(self.directory.exists())

    def test_a_single_node_that_was_wiped_gets_new_credentials(self):
        self.up("--nodes", "1", "--replicas", "1", "--tls")
        for verb in ("stop", "start", "stop", "wipe", "start"):
            self.tool(verb, "n1")
        self.assertEqual(self.shell("kvctl put k v >&2; kvctl get k"), "v")

    @unittest.skipUnless(LONG, "for --long")
    def test_the_other_verbs_work_also_after_a_ca_rotation(self):
        self.up("--nodes", "4", "--tls")
        self.shell("kvctl put k v --w 3; kvctl tls rotate-ca")
        self.shell("kvctl tls rotate-ca --finish")

        self.tool("partition", "n1/n2,n3,n4")
        self.tool("heal")
        self.tool("pause", "n1")
        self.assertEqual(self.members(), ["n1", "n2", "n3", "n4"])
        self.tool("resume", "n1")
        self.tool("kill", "n2")
        self.tool("replace", "n2")
        self.shell("kvctl wait joined --timeout 100s")
        self.tool("remove", "n1")
        self.shell("kvctl wait joined --timeout 100s")
        self.tool("down")
        self.tool("start", "n3", "n4", "n5")

        self.assertEqual(self.members(), ["n3", "n4", "n5"])
        self.assertEqual(self.shell("kvctl wait converged >&2; kvctl get k"), "v")


if __name__ == "__main__":
    unittest.main()
