"""Operation ids that an HTTP client chooses."""
import secrets
import unittest

from exchanges import HttpTest
from processes import Cluster, wait_joined
from support import request

ANY_BOOT = "f" * 16
INCREMENT = [{"op": "incr"}]
KINDS = ("update", "consistent update", "atomic", "conditional put")


def new_id(boot):
    return f"{secrets.token_hex(8)}.1@{boot}"


def boot_of(node):
    return request(node, "GET", "/healthz").headers["Ringkv-Boot"]


def query(kind):
    return "timeout=30s" + ("" if kind == "update" else "&bucket=exact")


def write(node, kind, key, operation_id):
    """Gives the key the value 1. If it ran again, it would fail or leave a 2."""
    headers = {"Ringkv-Operation-Id": operation_id}
    if kind == "conditional put":
        return request(node, "PUT", f"/v1/kv/{key}?{query(kind)}", "1", {**headers, "If-None-Match": "*"})
    if kind == "atomic":
        entries = [{"op": "update", "key": name, "ops": INCREMENT} for name in (key, key + "-other")]
        return request(node, "POST", f"/v1/atomic?{query(kind)}", headers=headers, json={"ops": entries})
    return request(node, "POST", f"/v1/update?{query(kind)}", headers=headers, json={"key": key, "ops": INCREMENT})


class ChosenIds(HttpTest):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--partitions", "16"), http=True))
        cls.node, cls.other = cls.cluster["n1"], cls.cluster["n2"]
        wait_joined(cls.node)
        answer = request(cls.node, "POST", "/v1/buckets?timeout=30s", json={"name": "exact", "conflict": "consistent"})
        assert answer.status == 201, answer

    def test_each_answer_names_the_boot_of_its_node(self):
        boot = boot_of(self.node)
        self.assertRegex(boot, "^[0-9a-f]{16}$")
        self.assertNotEqual(boot, boot_of(self.other))
        for target in "/v1/kv/absent", "/v1/kv/k?r=none", "/nowhere":
            self.assertEqual(request(self.node, "GET", target).headers["Ringkv-Boot"], boot)

    def test_a_repeated_write_is_applied_once(self):
        for kind in KINDS:
            for boot in boot_of(self.node), ANY_BOOT:
                with self.subTest(kind, boot=boot):
                    key, name = secrets.token_hex(8), new_id(boot)
                    self.ok(write(self.node, kind, key, "new " + name))
                    self.assertIn(write(self.other, kind, key, name).status, (200, 504))
                    self.ok(write(self.node, kind, key, name))
                    self.assertEqual(self.get(f"{key}?{query(kind)}").body, b"1")

    def test_only_the_named_boot_takes_the_write(self):
        for kind in KINDS:
            with self.subTest(kind):
                key, name = secrets.token_hex(8), new_id(boot_of(self.node))
                self.assert_error(write(self.other, kind, key, "new " + name), 409, "WRONG_BOOT")
                self.assertEqual(self.get(f"{key}?{query(kind)}").status, 404)
                self.ok(write(self.node, kind, key, name))
                self.ok(write(self.node, kind, key, "new " + name))
                self.assertEqual(self.get(f"{key}?{query(kind)}").body, b"1")

    def test_a_malformed_id_writes_nothing(self):
        for text in "new", "new 1", "new new " + new_id(ANY_BOOT), "new " + new_id("0" * 16):
            self.assert_error(self.put("bad", "v", {"Ringkv-Operation-Id": text}), 400, "INVALID_ARGUMENT",
                              "CLIENT.SEQUENCE@BOOT")
        self.assertEqual(self.get("bad").status, 404)


if __name__ == "__main__":
    unittest.main()
