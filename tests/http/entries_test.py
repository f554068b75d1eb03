"""Gets of single fields and members over HTTP."""
import unittest

from exchanges import OneNodeTest
from support import request


class Entries(OneNodeTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        fields = [{"op": "hset", "field": name, "value": "v"} for name in ("a", "b", "c d", "")]
        for key, ops in ("hash", fields), ("set", [{"op": "sadd", "member": name} for name in "ab"]):
            assert request(cls.node, "POST", "/v1/update", json={"key": key, "ops": ops}).status == 200

    def test_only_the_named_entries_that_exist_are_returned(self) -> None:
        for target, value in (("hash?entry=c+d&entry=x&entry_b64=YQ&entry=a", {"a": "v", "c d": "v"}),
                              ("hash?entry=", {"": "v"}), ("hash?entry=x", {}), ("set?entry=b", ["b"])):
            self.assertEqual(self.ok(self.get(target)).json, value, target)
        self.assertEqual(self.ok(self.get("set?entry=b&format=json")).json["members_b64"], ["Yg=="])

    def test_other_keys_and_wrong_lists_are_refused(self) -> None:
        self.ok(self.put("text", "v"))
        self.assert_error(self.get("text?entry=a"), 409, "WRONG_TYPE", "text")
        self.assert_error(self.get("absent?entry=a"), 404, "NOT_FOUND")
        self.assert_error(self.get("hash?entry_b64=*"), 400, "INVALID_ARGUMENT", "entry_b64")
        self.assert_error(self.get("hash?" + "&entry=a" * 1001), 413, "TOO_LARGE", "at most 1000")
        self.assert_error(self.get("hash?r=1&r=1"), 400, "INVALID_ARGUMENT", "twice")


if __name__ == "__main__":
    unittest.main()
