"""The console's navigation, its Buckets and Slow pages and the page of a node, in headless Chromium."""
import socket
import unittest
import urllib.parse

from browser import MARKUP, Browser
from console_documents import healthy_cluster, split_into_sites
from processes import Cluster, wait_joined, wait_until
from support import request


class Pages(unittest.TestCase):
    """The tests share a cluster. Each creates buckets of its own, and leaves all nodes running."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--partitions", "16"), http=True, resp=True))
        cls.node = cls.cluster["n1"]
        cls.browser = cls.enterClassContext(Browser())
        wait_joined(cls.node)

    def open(self, address, documents=None, **settings):
        self.browser.open(f"{self.node.url}/#{address}", documents, **settings)

    def create(self, name, **settings):
        self.assertEqual(request(self.node, "POST", "/v1/buckets", json={"name": name, **settings}).status, 201)

    def stored(self, name, *fields):
        bucket, = (bucket for bucket in request(self.node, "GET", "/v1/buckets").json if bucket["name"] == name)
        return [bucket.get(field) for field in fields]

    def row(self, name):
        """The cells of a bucket's row, once it is listed."""
        self.browser.wait_for_text("#buckets-list [scope=row]", name)
        rows = self.browser.each("#buckets-list tbody tr", "[...e.cells].map(cell => cell.textContent)")
        return next(row[1:] for row in rows if row[0] == name)

    def submit(self, outcome):
        self.browser.page("click", "#bucket-form .primary")
        self.browser.wait_for_text("#buckets-outcome", outcome)

    def fetches_of(self, route):
        return sum(f"/v1/{route}" in url for _, url in self.browser.requests())

    def place(self):
        return self.browser.evaluate("[document.title, document.activeElement.id]") + self.browser.texts(
            "#navigation [aria-current]")

    def test_the_title_and_the_focus_follow_the_route_and_only_the_visible_page_polls(self):
        self.open("/no/such/page")
        self.browser.page("press", "#members [data-member=n1] a", "Enter")
        self.browser.wait_for_text("#node-peers", "n3")
        self.assertEqual(self.place(), ["Node n1 · ringkv", "node-page"])
        self.assertEqual(self.browser.texts("#navigation a"), ["Cluster", "Data", "Buckets", "Slow"])

        self.browser.page("press", "#navigation a:text('Buckets')", "Enter")
        self.row("(default)")
        others = [self.fetches_of(route) for route in ("status", "hints", "nodes")]
        refreshes = self.fetches_of("usage")
        wait_until(lambda: self.fetches_of("usage") >= refreshes + 2, "a whole refresh")
        self.assertEqual([self.fetches_of(route) for route in ("status", "hints", "nodes")], others)
        self.assertEqual(self.place(), ["Buckets · ringkv", "buckets-page", "Buckets"])
        self.assertEqual(self.browser.each(".page:not([hidden])", "e.id"), ["buckets-page"])

        self.browser.page("goBack")
        self.browser.page("waitForSelector", "#node-peers")
        self.assertEqual(self.place(), ["Node n1 · ringkv", "node-page"])
        self.assertEqual(self.browser.errors(), [])

    def test_a_bucket_is_created_by_keyboard_and_lists_its_keys(self):
        self.open("/buckets")
        self.browser.page("press", "#create-bucket", "Enter")
        self.browser.type("feed")
        self.browser.press("Tab", "ArrowDown")
        for text in "/", "90m", "1GB", "1", "3":
            self.browser.press("Tab")
            self.browser.type(text)
        self.assertEqual(self.browser.texts("[name=scope]"), [])
        self.browser.press("Enter")
        self.browser.wait_for_text("#buckets-outcome", "Created feed.")
        self.assertEqual(self.browser.evaluate("document.activeElement.id"), "create-bucket")
        self.assertEqual(self.stored("feed", "conflict", "separator", "ttl_ms", "r", "w"), ["lww", "/", 5400000, 1, 3])
        self.assertEqual(self.row("feed")[:2], ["lww, ordered by /", "R = 1, W = 3, expires after 90m, at most 1GB"])
        self.assertEqual(self.browser.each("#buckets-list a", "e.hash").count("#/data?bucket=feed"), 1)
        self.assertEqual(self.browser.errors(), [])

    def test_a_consistent_bucket_gets_no_quorums_and_a_refusal_keeps_the_form(self):
        self.create("taken")
        self.open("/buckets")
        self.browser.page("click", "#create-bucket")
        self.browser.page("fill", "#bucket-name", "taken")
        self.browser.page("fill", "#bucket-w", "3")
        self.browser.page("check", "[name=conflict][value=consistent]")
        self.assertEqual(self.browser.each("#bucket-w", "e.checkVisibility()"), [False])
        self.browser.page("click", "#bucket-form .primary")
        self.browser.wait_for_text("#bucket-form .problem", "exists")
        self.browser.page("fill", "#bucket-name", "names")
        self.submit("Created names.")
        self.assertEqual(self.stored("names", "conflict", "w"), ["consistent", 0])

    def test_a_dropped_name_is_reused_too_early_only_on_request(self):
        self.create("again")
        self.addCleanup(self.cluster.wait_all_up)
        self.addCleanup(self.cluster["n3"].start)
        self.cluster["n3"].end()
        self.assertEqual(request(self.node, "DELETE", "/v1/buckets/again").status, 200)
        self.open("/buckets")
        self.browser.page("click", "#create-bucket")
        self.browser.page("fill", "#bucket-name", "again")
        self.assertEqual(self.browser.each("[name=force]", "e.checked"), [])

        self.browser.page("click", "#bucket-form .primary")
        self.browser.wait_for_text("#bucket-name + .problem", "n3 may not know")
        self.browser.page("check", "[name=force]")
        self.submit("Created again.")

    def test_a_change_sends_only_what_was_edited(self):
        self.create("sessions", ttl="1500ms", r=1)
        self.open("/buckets")
        self.browser.page("click", "[data-bucket=sessions]")
        self.assertEqual(self.browser.each("#bucket-form input", "e.value"), ["1500ms", "", "1", ""])
        self.assertEqual(request(self.node, "PATCH", "/v1/buckets/sessions", json={"w": 3}).status, 200)
        self.browser.page("fill", "#bucket-ttl", "7d")
        self.browser.page("fill", "#bucket-r", "")
        self.submit("Changed sessions.")
        self.assertEqual(self.stored("sessions", "ttl_ms", "r", "w"), [604800000, 0, 3])

        self.browser.page("click", "[data-bucket='(default)']")
        self.browser.page("fill", "#bucket-r", "3")
        self.submit("Changed the default bucket.")
        self.assertEqual(self.stored("", "r"), [3])

    def test_a_typed_setting_is_sent_even_if_the_form_began_with_it(self):
        self.create("contested", ttl="3h")
        self.open("/buckets")
        self.browser.page("click", "[data-bucket=contested]")
        self.assertEqual(request(self.node, "PATCH", "/v1/buckets/contested", json={"ttl": "1m"}).status, 200)
        self.browser.page("fill", "#bucket-ttl", "3h")
        self.browser.evaluate("""{ const real = fetch; window.fetch = async (url, options) => {
            if (options.method !== "GET") await new Promise(resume => window.resume = resume);
            return real(url, options); }; } null""")
        self.browser.press("Enter", "Escape")
        self.assertEqual(self.browser.each("#bucket-form[open] button", "e.ariaDisabled"), ["true", "true"])
        self.browser.evaluate("resume()")
        self.browser.wait_for_text("#buckets-outcome", "Changed contested.")
        self.assertEqual(self.stored("contested", "ttl_ms"), [3 * 3600_000])

    def test_a_wrong_setting_is_explained_beside_its_field_and_in_view(self):
        self.open("/buckets")
        self.browser.page("click", "#create-bucket")
        for field, wrong, message, right in (
                ("name", "a b", "Give a name with only these characters.", "checked"),
                ("ttl", "30", "Give a time above zero with its unit, such as 90s, 30m, 12h or 7d.", "never"),
                ("max-size", "10", "Give a size above zero with its unit, such as 500MB or 10GiB.", "none"),
                ("max-size", "lots", "Give a size above zero with its unit, such as 500MB or 10GiB.", "none"),
                ("separator", "//", "Give one ASCII character, such as / or :.", ""),
                ("r", "4", "R is too high. The cluster keeps 3 copies of a key.", "majority"),
                ("w", "x", "Give a number of replicas, or leave it empty for a majority.", "")):
            self.browser.page("fill", f"#bucket-{field}", wrong)
            self.browser.page("press", "#bucket-name", "Enter")
            self.browser.wait_for_text(f"#bucket-{field}[aria-invalid] + .problem", message)
            self.assertEqual(self.browser.focused(), field)
            for selector in f"#bucket-{field}", "#bucket-problem", "#bucket-form .primary":
                self.assertTrue(self.browser.in_view(selector), f"{selector} after a wrong {field}")
            self.browser.page("fill", f"#bucket-{field}", right)
        self.submit("Created checked.")
        self.assertEqual(self.stored("checked", "ttl_ms", "max_bytes", "r"), [0, 0, 0])

    def test_the_focus_stays_on_its_bucket_and_a_long_name_leaves_the_buttons_in_view(self):
        self.create("ab")
        self.open("/buckets")
        self.browser.page("focus", "[data-bucket=ab]")
        self.create("a" * 64, separator="/", ttl="90m", max_size="10GiB", r=2, w=2)
        self.row("a" * 64)
        self.assertEqual(self.browser.each(":focus", "e.dataset.bucket"), ["ab"])
        self.assertTrue(self.browser.in_view("[data-bucket=ab]"))

    def test_requests_that_a_port_refuses_are_listed_with_their_reasons(self):
        self.create("refusing")
        self.assertEqual(request(self.node, "PUT", "/v1/kv/timed?bucket=refusing&ttl=junk", "x").status, 400)
        huge = request(self.node, "PUT", "/v1/buckets/refusing/kv/huge", headers={"Content-Length": "20000000"})
        self.assertEqual(huge.status, 413)
        self.assertEqual(request(self.node, "GET", "/v1/kv/absent?bucket=refusing").status, 404)
        with socket.create_connection(("127.0.0.1", self.node.resp_port)) as redis, redis.makefile("rb") as replies:
            for command in b"SELECT refusing", b"SET text abc", b"INCR text", b"LPUSH q x":
                redis.sendall(command + b"\r\n")
                replies.readline()

        self.open("/slow?failed=true&bucket=refusing")
        self.browser.wait_for_text("#slow-list", "lpush")
        self.assertEqual(self.browser.texts("#slow-list .request"), ["lpush ", "incr text", "put huge", "put timed"])
        for reason, part in zip(self.browser.texts("#slow-list .reason"),
                                ("no lists", "not an integer", "at most 16", "'junk' isn't a duration"),
                                strict=True):
            self.assertIn(part, reason)
        self.open("/node/n1")
        self.browser.wait_for_text("#node-warnings", "has refused LPUSH")

    def test_a_size_limit_is_shown_changed_and_removed(self):
        self.create("logs", max_size="1500MB")
        self.open("/buckets")
        for shown, typed, stored in (("1500MB", "2GiB", 2 << 30), ("2GiB", "", 0)):
            self.browser.wait_for_text("#buckets-list", f"at most {shown}")
            self.browser.page("click", "[data-bucket=logs]")
            self.assertEqual(self.browser.each("#bucket-max-size", "e.value"), [shown])
            self.browser.page("fill", "#bucket-max-size", typed)
            self.submit("Changed logs.")
            self.assertEqual(self.stored("logs", "max_bytes"), [stored])

    def test_a_bucket_whose_name_a_browser_would_resolve_has_no_button(self):
        self.create(".")
        self.open("/buckets")
        self.assertEqual(self.row(".")[-1], "kvctl bucket set")

    def test_the_keys_of_a_bucket_are_counted(self):
        self.create("counted", w=3)
        for key in "abc":
            self.assertEqual(request(self.node, "PUT", f"/v1/kv/{key}?bucket=counted", "value").status, 200)
        self.open("/buckets")
        wait_until(lambda: self.row("counted")[2] == "3", "three keys")

    def test_sites_add_the_local_scope_and_estimates_are_marked(self):
        documents = healthy_cluster(6, 8)
        split_into_sites(documents, ["eu", "us"])
        name = "b" * 64
        documents["buckets"] = [{"name": name, "conflict": "siblings", "scope": "local", "r": 0, "w": 0, "ttl_ms": 0}]
        figures = {"keys": 1200, "bytes": 2048, "reads_per_s": 0.4, "writes_per_s": 0, "errors_per_s": None}
        documents["usage"] = {"buckets": [{"name": name, **figures}], "estimated": True, "unreachable": ["n4"],
                              "without_usage": [], "counting": []}
        self.open("/buckets", documents, width=360)
        self.assertEqual(self.row(name),
                         ["siblings, local", "defaults", "≈ 1,200", "≈ 2.0 KiB", "0.4", "0", "–", "Change"])
        self.assertIn("No answer from n4.", self.browser.texts("#buckets-list p"))
        self.assertEqual(self.browser.texts("#bucket-kinds dt"), ["siblings", "lww", "consistent", "ordered", "local"])
        self.assertEqual(self.browser.overflow(), 0)
        self.browser.page("click", "[data-bucket]")
        self.assertEqual(self.browser.each("[name=scope]", "e.checked"), [True])
        self.assertEqual(self.browser.each("#bucket-form", "e.scrollWidth - e.clientWidth"), [0])

    def test_a_node_shows_its_warnings_as_text_and_its_troubled_peers_first(self):
        documents = healthy_cluster(3, 8)
        peer = {"up": True, "cut_off": False, "round_trip_us": 210, "hints": 0, "lag_seconds": 0}
        documents["nodes/n2"] = {
            "interval_s": 5, "samples": documents["history"]["samples"],
            "disk": {"free_bytes": 1 << 20, "reserve_bytes": 1 << 30, "puts_refused": True},
            "peers": [{**peer, "name": "n1"}, {**peer, "name": "n3", "up": False, "round_trip_us": None, "hints": 7}],
            "warnings": [{"time_ms": 1, "level": "error", "source": "store", "message": MARKUP + "x" * 200,
                          "count": 3}]}
        self.open("/node/n2", documents, width=360)
        self.assertEqual(self.browser.wait_for_text("#node-warnings .mono", "img"), MARKUP + "x" * 200)
        self.assertRegex(self.browser.texts("#node-warnings .muted")[0], "^error · store · .* · 3 times$")
        self.assertEqual(self.browser.texts("#node-peers tbody tr > *"),
                         ["n3", "down", "–", "7", "0 s", "n1", "up", "210 µs", "0", "0 s"])
        self.assertEqual(self.browser.texts("#node-disk dd")[:2], ["1.0 MiB", "1.0 GiB"])
        self.assertIn("its disk is nearly full", self.browser.texts("#node-disk p")[0])
        self.assertEqual(self.browser.texts("#node-page .chart strong"), ["1,179", "0", "250 µs", "1.5 ms"])
        self.assertEqual(self.browser.overflow(), 0)
        self.assertEqual(self.browser.errors(), [])

    def test_a_node_that_stops_is_greyed_and_its_peers_see_it_down(self):
        self.open("/node/n3")
        self.browser.wait_for_text("#node-peers", "n2")
        self.assertRegex(self.browser.texts("#node-disk dd")[0], r"^[\d.]+ [MGT]iB$")
        self.cluster["n3"].end()
        self.addCleanup(self.cluster.wait_all_up)
        self.addCleanup(self.cluster["n3"].start)
        self.browser.wait_for_text("#node-problem", "These figures are old")
        self.browser.wait_for_text("#node-summary", "down")
        self.assertEqual(self.browser.each("#node-figures", "getComputedStyle(e).filter"), ["grayscale(1)"])

        self.browser.page("click", "#node-peers a:text('n2')")
        self.browser.wait_for_text("#node-peers tr", "n3down")
        self.assertEqual(self.browser.texts("#node-page h1"), ["Node n2"])

        self.assertEqual(request(self.node, "GET", "/v1/kv/everywhere?r=3").status, 503)
        self.open("/slow?failed=true")
        self.browser.wait_for_text("#slow-list tbody tr:first-child", "get everywhere")
        self.assertEqual(self.browser.texts("#slow-list [data-heading='Last owner']")[0], "n3")

    def test_the_chart_of_errors_leads_to_the_failed_requests_which_stay_text(self):
        self.create("failing")
        target = f"/v1/kv/{urllib.parse.quote(MARKUP)}%FF{'k' * 99}?bucket=failing&r=9"
        self.assertEqual(request(self.cluster["n2"], "GET", target).status, 400)
        self.open("/", width=360)
        self.browser.page("click", ".chart a")
        self.browser.wait_for_text("#slow-filter", "Only failed")
        cells = self.browser.texts("#slow-list tbody tr:first-child td")
        self.assertEqual(cells[:4], ["n2", "127.0.0.1 http", rf"get {MARKUP}\xff{'k' * 35}", "failing"])
        self.assertRegex(cells[4], "^INVALID_ARGUMENT.*9 can't be reached")
        self.assertEqual(cells[5], "–")  # No owner has failed.
        self.assertIn("failing01", self.browser.texts("#slow-buckets tr"))
        self.assertEqual(self.browser.overflow(), 0)
        self.browser.page("press", "#slow-clients a", "Enter")
        self.browser.wait_for_text("#slow-filter", "Only 127.0.0.1")
        self.assertIn("failing", self.browser.texts("#slow-list td"))
        self.assertEqual(self.browser.errors(), [])
        self.browser.page("click", "#slow-buckets a:text-is('failing')")
        self.browser.wait_for_text("#slow-filter", "Only failed · Only 127.0.0.1 · Only bucket failing")
        self.assertEqual(set(self.browser.texts("#slow-list td:nth-child(5)")), {"failing"})
        self.open("/slow?client=nobody")
        self.browser.wait_for_text("#slow-list", "None to show.")

    def test_a_node_shows_its_process_and_its_addresses(self):
        other = self.cluster["n2"]
        self.open("/node/n2", width=360)
        self.browser.wait_for_text("#node-process dd", "%")
        figures = self.browser.texts("#node-process dd")
        self.assertRegex(" ".join(figures[:3]), r"^[\d.]+% [\d.]+ [MG]iB [\d.]+ (s|min)$")
        self.assertEqual(figures[3:], [other.address, other.peer, other.url.removeprefix("http://"),
                                       other.resp_address])
        self.assertEqual(self.browser.overflow(), 0)

    def test_a_name_that_is_no_member_gets_the_reason(self):
        self.open("/node/n9")
        self.browser.wait_for_text("#node-problem", "n9")
        self.assertEqual(self.browser.each("#node-figures", "e.checkVisibility()"), [False])


if __name__ == "__main__":
    unittest.main()
