"""The console's list of indexes and its scans of one, in headless Chromium. It takes `--screenshots FOLDER`."""
import json
import unittest
import urllib.parse

from browser import MARKUP, Browser, main_with_screenshots
from console_documents import healthy_cluster
from processes import DONE, Cluster, wait_joined, wait_until
from support import request

KEYS = "#data-keys button"
LABELS = "[...e.querySelectorAll('label')].filter(one => one.checkVisibility()).map(one => one.firstChild.textContent)"
ISSUES = {f"issue/{number}": {"title": f"Issue {number}", "status": "open" if number % 2 else "closed",
                              "created": number, "owner": "ada" if number > 1 else ""} for number in range(120)}
OPEN = [key for key, issue in ISSUES.items() if issue["status"] == "open"]

browser = Browser()


def setUpModule():
    unittest.enterModuleContext(browser)


def wait_for(selector, texts):
    wait_until(lambda: browser.texts(selector) == texts, f"{selector} to show {texts}")


def enter(**controls):
    for name, text in controls.items():
        browser.page("fill", f"#data-{name.replace('_', '-')}", text)
    browser.press("Enter")


def member_rows(index):
    return browser.each(f"#indexes li:has([href$='index={index}']) tbody tr", "[...e.cells].map(c => c.textContent)")


def wait_built(node, count):
    def is_built():
        members = request(node, "GET", "/v1/transfers").json["members"]
        return all([index["ready"] for index in member.get("indexes", [])] == [True] * count for member in members)

    wait_until(is_built, "the indexes")


class OpenCluster(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Cluster(3, flags=("--partitions", "16"), http=True))["n1"]
        wait_joined(cls.node)
        cls.create("issues", {**ISSUES, "draft": {"status": "open", "owner": "ada"}},
                   {"by-age": ["status", "created:number"], "by-owner": ["owner"]})
        cls.create("odd", {"large": {MARKUP: MARKUP + "\u202e", "id": 2**63 + 1, "w" * 64: True}, MARKUP: {}},
                   {"constructor": [MARKUP, "id:number", "w" * 64]})
        wait_built(cls.node, 3)

    @classmethod
    def create(cls, bucket, values, indexes):
        """The indexes come last, so that their build counts the keys."""
        ops = [{"op": "put", "key": key, "value": json.dumps(value)} for key, value in values.items()]
        for method, path, body in (("POST", "buckets", {"name": bucket, "w": 3}),
                                   ("POST", f"batch?bucket={bucket}", {"ops": ops}),
                                   ("PATCH", f"buckets/{bucket}", {"indexes": indexes})):
            answer = request(cls.node, method, f"/v1/{path}", json=body)
            assert answer.status in (200, 201), answer

    def open_data(self, width=1440, **parameters):
        browser.open(f"{self.node.url}/#/data?{urllib.parse.urlencode(parameters, doseq=True)}", width=width)

    def test_each_index_is_listed_with_its_members_and_leads_to_its_keys(self):
        browser.open(f"{self.node.url}/#/buckets")
        wait_for("#indexes h3", ["by-age of issues", "by-owner of issues", "constructor of odd"])
        self.assertEqual(member_rows("by-age"), [[name, "ready", "121", "1"] for name in ("n1", "n2", "n3")])
        self.assertEqual(member_rows("by-owner"), [[name, "ready", "121", "0"] for name in ("n1", "n2", "n3")])
        fields, example = browser.texts("#indexes li:first-child p")
        self.assertEqual(fields, "Sorted by status and created:number")
        self.assertRegex(example, "draft.* is skipped, because .*created")
        browser.screenshot("indexes")
        browser.page("press", "#indexes a", "Enter")
        browser.wait_for_text("#data-keys p", "status: closed · created: 0")
        self.assertEqual(browser.errors(), [])

    def test_members_that_are_not_ready_come_first_and_silent_ones_are_named(self):
        documents = healthy_cluster(12, 8)
        bucket = {"name": "", "conflict": "siblings", "r": 0, "w": 0, "ttl_ms": 0}
        documents["buckets"] = [{**bucket, "indexes": {"top": ["score:number"]}}]
        ready = {"bucket": "", "index": "top", "ready": True, "share_done": 1, "keys": 12000, "skipped": 0}
        members = [{"name": f"n{number}", "indexes": [ready]} for number in range(1, 10)]
        members += [{"name": "n10", "indexes": [{**ready, "ready": False, "share_done": 0.999}]}, {"name": "n11"}]
        documents["transfers"] = {"members": members, "unreachable": ["n12"]}
        browser.open(f"{self.node.url}/#/buckets", documents, width=360)
        browser.wait_for_text("#indexes p", "No answer from n12.")
        rows = member_rows("top")
        self.assertEqual(rows[:3] + rows[-1:], [["n10", "building, 99%", "12,000", "0"], ["n11", "not begun", "–", "–"],
                                                ["n1", "ready", "12,000", "0"], ["and 3 more"]])
        self.assertEqual(browser.overflow(), 0)
        browser.screenshot("building")

        del documents["transfers"]
        browser.open(f"{self.node.url}/#/buckets", documents)
        browser.wait_for_text("#indexes p", "did not send the members' progress")
        self.assertEqual(browser.texts("#indexes h3"), ["top of the default bucket"])

        browser.open(f"{self.node.url}/#/buckets", {"buckets": [bucket]})
        browser.wait_for_text("#indexes p", "No bucket has an index.")
        self.assertEqual([url for _, url in browser.requests() if "transfers" in url], [])

    def test_keys_are_browsed_by_value_bounds_and_order_and_the_address_keeps_that(self):
        self.open_data(bucket="issues", prefix="issue/")
        browser.page("selectOption", "#data-index", "by-age")
        enter(equal_1="open")
        wait_for(KEYS, OPEN[:50])
        self.assertEqual(browser.each("#data-form", LABELS), [
            ["Bucket", "Index", "status equals", "created equals", "created from", "created until", "Order"]])
        browser.page("click", "[data-action=next]")
        wait_for(KEYS, OPEN[50:])
        browser.page("click", "[data-action=previous]")
        wait_for(KEYS, OPEN[:50])

        browser.page("selectOption", "#data-order", "Descending")
        wait_for(KEYS, OPEN[::-1][:50])
        enter(**{"from": "7", "until": "13"})
        wait_for(KEYS, ["issue/11", "issue/9", "issue/7"])
        browser.page("click", KEYS)
        browser.page("waitForSelector", "#data-facts")
        browser.page("reload")
        wait_for("#data-keys p", [f"status: open · created: {number}" for number in (11, 9, 7)])
        browser.wait_for_text("#data-state pre", "Issue 11")
        self.assertEqual(browser.each("#data-index, #data-index-options .field", "e.value"),
                         ["by-age", "open", "", "", "7", "13", "Descending"])
        browser.page("setViewportSize", {"width": 1440, "height": 500})
        browser.screenshot("console-index")  # The manual has this picture.

        browser.page("selectOption", "#data-index", "by-owner")
        enter(equal_1='""')
        wait_until(lambda: sorted(browser.texts(KEYS)) == ["issue/0", "issue/1"], "the issues without an owner")
        browser.page("selectOption", "#data-index", "")
        enter(prefix="dra")
        wait_for(KEYS, ["draft"])
        browser.page("selectOption", "#data-bucket", "")
        self.assertEqual(browser.each("#data-form", LABELS), [["Bucket", "Prefix"]])
        self.assertEqual(browser.errors(), [])

    def test_a_query_that_does_not_fit_the_index_names_the_cause(self):
        self.open_data(bucket="issues", index="by-age")
        browser.wait_for_text("#data-form label", "created equals")
        enter(equal_2="7")
        self.assertIn("Give a value for status", browser.each("#data-equal-2", "e.validationMessage")[0])
        self.assertNotIn("equal", browser.evaluate("location.hash"))
        enter(equal_1="open")
        wait_for(KEYS, ["issue/7"])
        enter(until="9")
        browser.wait_for_text("#data-list-problem", "no field is left")
        enter(equal_2="", until="yesterday")
        self.assertRegex(browser.wait_for_text("#data-list-problem", "yesterday"), "created.* is a number")
        self.assertEqual(browser.texts(KEYS), [])
        browser.screenshot("wrong-bound")
        self.open_data(bucket="issues", index="toString")
        self.assertRegex(browser.wait_for_text("#data-list-problem", "no index"), "it has by-age.*by-owner")

    def test_fields_stay_text_and_keep_their_digits_and_fit_a_phone(self):
        self.open_data(width=360, bucket="odd", index="constructor")
        wait_for("#data-keys p", [rf"{MARKUP}: {MARKUP}\xe2\x80\xae · id: {2**63 + 1} · {'w' * 64}: true"])
        self.assertEqual((browser.texts("main img"), browser.overflow()), ([], 0))
        browser.screenshot("phone")
        browser.page("click", "#navigation a[href='#/buckets']")
        browser.wait_for_text("#indexes p", f"Sorted by {MARKUP}")
        self.assertEqual((browser.texts("main img"), browser.overflow()), ([], 0))
        self.assertEqual(browser.errors(), [])


class Tokens(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Cluster(1, flags=("--replicas", "1"), http=True, tls=True))["n1"]
        for words in (("bucket", "create", "jobs"), ("--bucket", "jobs", "put", "a", '{"state": "new"}'),
                      ("--bucket", "jobs", "put", "b", '{"state": "done"}'), ("--bucket", "jobs", "put", "secret", "1"),
                      ("index", "create", "jobs", "by-state", "--field", "state")):
            answer = cls.node.kvctl(*words)
            assert answer.returncode == DONE, answer.stderr

    def log_in(self, name, role, address):
        token = self.node.json("token", "create", name, "--role", role)["token"]
        browser.open(f"{self.node.url}/#{address}")
        self.addCleanup(browser.evaluate, "sessionStorage.clear()")
        browser.page("fill", "#login-token", token)
        browser.press("Enter")
        browser.page("waitForSelector", "#navigation a")  # The login loads the document again.

    def test_a_token_that_may_only_read_types_the_name_of_the_index(self):
        self.log_in("reader", "read:jobs", "/data")
        enter(index_name="by-state", equal_1="new")
        wait_for(KEYS, ["a"])
        browser.screenshot("reader")
        self.assertEqual(browser.errors(), [])  # The node has refused no request.

    def test_a_monitor_sees_the_progress_but_no_key_and_no_link(self):
        self.log_in("watcher", "monitor", "/buckets")
        self.assertNotIn("secret", browser.wait_for_text("#indexes li", "is skipped"))
        self.assertEqual(browser.texts("#indexes td"), ["n1", "ready", "3", "1"])
        self.assertEqual((browser.texts("#indexes a"), browser.errors()), ([], []))


if __name__ == "__main__":
    main_with_screenshots()
