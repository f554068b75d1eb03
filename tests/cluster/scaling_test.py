"""A cluster with data grows, replaces a dead node and shrinks."""
import json
import unittest

from processes import ClusterTool


class Tool(ClusterTool):
    """tools/cluster add, remove, replace."""

    def members(self):
        members = json.loads(self.ctl("--json", "ring"))["members"]
        return {m["name"]: (m["rack"], m["weight"], m["status"]) for m in members}

    def test_a_cluster_grows_and_the_dead_are_replaced(self):
        self.up("--nodes", "3")
        self.ctl("put", "key", "value")
        self.tool("add", "--rack", "z", "--weight", "2")
        self.assertEqual(self.members()["n4"][:2], ("z", 2))
        self.ctl("wait", "joined", "--timeout", "60s")
        self.tool("replace", "n4", code=1)  # it runs
        self.tool("kill", "n4")
        self.tool("replace", "n4")
        self.assertEqual(self.members()["n5"][:2], ("z", 2))
        self.ctl("wait", "joined", "--timeout", "60s")
        self.assertEqual(set(self.members()), {"n1", "n2", "n3", "n5"})
        self.tool("start", "n4", code=2)  # it is gone for good
        self.assertEqual(self.ctl("get", "key"), b"value")

    def test_a_member_is_removed(self):
        self.up("--nodes", "4")
        self.ctl("put", "key", "value")
        self.tool("remove", "n4")
        self.ctl("wait", "joined", "--timeout", "60s")
        self.assertEqual(set(self.members()), {"n1", "n2", "n3"})
        self.assertEqual(self.ctl("get", "key"), b"value")


if __name__ == "__main__":
    unittest.main()
