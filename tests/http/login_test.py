"""The console's login in headless Chromium, on a cluster that requires TLS and tokens."""
import unittest

from browser import Browser
from processes import DONE, Cluster, wait_until

STORED = "[sessionStorage.length, localStorage.length, document.cookie]"


class Login(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Cluster(1, flags=("--replicas", "1"), http=True, tls=True))["n1"]
        cls.browser = cls.enterClassContext(Browser())
        assert cls.node.kvctl("put", "greeting", "hello").returncode == DONE

    def setUp(self):
        self.browser.open(self.node.url)
        self.addCleanup(self.browser.evaluate, "sessionStorage.clear()")
        self.wait_for_form()

    def wait_for_form(self):
        self.browser.page("waitForSelector", "#login")
        self.assertEqual(self.browser.each("#panels, #summary, #logout", "e.checkVisibility()"), [False] * 3)
        self.assertEqual(self.browser.evaluate(STORED), [0, 0, ""])

    def log_in(self, token):
        self.browser.type(token)  # The field has the focus.
        self.browser.press("Enter")

    def create(self, name, *roles):
        flags = [word for role in roles for word in ("--role", role)]
        return self.node.json("token", "create", name, *flags)["token"]

    def explain_greeting(self):
        self.browser.page("fill", "#explain-key", "greeting")
        self.browser.press("Enter")

    def test_a_monitor_token_shows_the_cluster_but_no_value_until_it_logs_out(self):
        token = self.create("watcher", "monitor")
        self.log_in(token)
        self.browser.page("waitForSelector", "#panels")
        self.assertEqual(self.browser.texts("#members [scope=row]"), ["n1"])
        self.assertEqual(self.browser.evaluate(STORED), [1, 0, ""])
        self.browser.wait_for_text("#hot", "needs a token that also has the role")
        self.assertEqual(self.browser.errors(), [])
        self.assertEqual([url for _, url in self.browser.requests() if "rkt1" in url], [])

        self.assertEqual(self.browser.each("#explain-form, #explain-refused", "e.checkVisibility()"), [False, True])

        self.browser.page("click", "#logout")
        self.wait_for_form()

    def test_a_token_that_may_read_sees_the_hot_keys(self):
        self.log_in(self.create("curious", "monitor", "read"))
        for _ in range(20):  # A key with fewer than ten requests is not listed.
            self.assertEqual(self.node.kvctl("get", "greeting").returncode, DONE)
        self.browser.wait_for_text("#hot", "greeting")

    def test_the_form_comes_back_when_the_token_is_revoked(self):
        self.log_in(self.create("reader", "monitor", "read"))
        self.browser.page("waitForSelector", "#panels")
        self.explain_greeting()
        self.browser.wait_for_text("#explanation", "hello")

        self.assertEqual(self.node.kvctl("token", "revoke", "reader").returncode, DONE)

        self.browser.wait_for_text("#login-problem", "It has been revoked")
        self.wait_for_form()

    def test_a_token_that_does_not_do_is_refused_with_the_reason(self):
        self.log_in("nonsense")
        self.browser.page("waitForSelector", "#login-problem:has-text('is mistyped')")
        self.wait_for_form()
        token = self.node.json("token", "create", "brief", "--role", "monitor", "--ttl", "1s")["token"]
        wait_until(lambda: self.node.kvctl("token", "list").stdout.count(b"brief") == 0, "the token to expire")
        self.log_in(token)
        self.browser.page("waitForSelector", "#login-problem:text-is('The token has expired.')")

    def visit(self, address, expected):
        """Returns the pages that the navigation lists once `address` has led to `expected`."""
        self.browser.page("waitForSelector", "#navigation a")
        self.browser.evaluate(f"location.hash = '{address}'")
        wait_until(lambda: self.browser.evaluate("location.hash") == expected, f"the address {expected}")
        return self.browser.texts("#navigation a")

    def test_a_token_that_only_writes_gets_the_data_page_and_is_refused_nothing(self):
        self.log_in(self.create("shop", "write"))
        self.browser.page("waitForSelector", "#data-page:has-text('greeting')")
        for address in "#/", "#/buckets", "#/node/n1":
            self.assertEqual(self.visit(address, "#/data?bucket="), ["Data"])
        self.assertEqual(self.browser.errors(), [])

    def test_a_monitor_token_has_no_data_page_and_cannot_change_buckets(self):
        self.log_in(self.create("dashboard", "monitor"))
        self.assertEqual(self.visit("#/data", "#/"), ["Cluster", "Buckets", "Slow"])
        self.visit("#/buckets", "#/buckets")
        self.browser.wait_for_text("#buckets-list", "(default)")
        self.assertEqual(self.browser.texts("#buckets-page :is(a, button)"), [])
        self.assertEqual(self.browser.errors(), [])

    def test_only_the_buckets_that_a_token_may_read_link_to_their_data(self):
        for name in "orders", "users":
            self.assertEqual(self.node.kvctl("bucket", "create", name).returncode, DONE)
        self.log_in(self.create("reports", "monitor", "read:orders"))
        self.assertEqual(self.visit("#/buckets", "#/buckets"), ["Cluster", "Data", "Buckets", "Slow"])
        self.browser.wait_for_text("#buckets-list", "users")
        self.assertEqual(self.browser.texts("#buckets-page :is(a, button)"), ["orders"])

        self.assertEqual(self.node.kvctl("token", "revoke", "reports").returncode, DONE)
        self.wait_for_form()
        self.browser.page("fill", "#login-token", self.create("chief", "admin"))
        self.browser.press("Enter")
        self.browser.wait_for_text("#create-bucket", "Create a bucket")

    def test_a_revoked_admin_gets_the_form_in_place_of_an_open_dialog_and_the_dialog_back(self):
        self.log_in(self.create("ops", "admin"))
        self.visit("#/buckets", "#/buckets")
        self.browser.page("click", "#create-bucket")
        self.browser.page("fill", "#bucket-name", "typed")
        self.assertEqual(self.node.kvctl("token", "revoke", "ops").returncode, DONE)
        self.wait_for_form()
        self.assertEqual(self.browser.texts("dialog[open]"), [])
        self.assertEqual(self.browser.evaluate("document.activeElement.id"), "login-token")
        self.log_in(self.create("ops-again", "admin"))
        self.browser.page("click", "#bucket-form .primary")
        self.browser.wait_for_text("#buckets-outcome", "Created typed.")


if __name__ == "__main__":
    unittest.main()
