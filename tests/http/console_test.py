"""The console in headless Chromium. With `--screenshots FOLDER`, the tests save pictures of the page there."""
import base64
import json
import re
import signal
import unittest

from browser import MARKUP, Browser, main_with_screenshots
from console_documents import healthy_cluster, lose_rack, split_into_sites
from processes import (LONG, ROOT, Cluster, Node, change, cut_sites, heal, load, transfers_held_back, wait_joined,
                       wait_until)
from shown_text import SHOWN
from support import request

SERVED_FILES = [path for path in (ROOT / "console").iterdir()
                if path.suffix in (".html", ".css", ".js", ".svg") and path.name != "documents.js"]
browser = Browser()


def setUpModule():
    unittest.enterModuleContext(browser)


def member_names():
    return browser.texts("#members [scope=row]")


def explain(key):
    browser.page("fill", "#explain-key", key)
    browser.press("Enter")


class RealCluster(unittest.TestCase):
    """The tests share a cluster, and each leaves all of its nodes running."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--anti-entropy-interval", "1s"), http=True))
        cls.node = cls.cluster["n1"]
        wait_joined(cls.node)
        load(cls.node, ((f"key{i}", "x" * 500) for i in range(2000)))

    def open(self, **settings):
        browser.open(self.node.url, **settings)
        browser.page("hover", ".brand")  # The pointer of an earlier test would mark a member.
        browser.wait_for_text("h1", f"All {len(self.cluster.nodes)} nodes are up")

    def test_a_healthy_cluster_is_shown_without_errors_or_foreign_requests(self):
        self.open()
        browser.wait_for_text("h1", "copies agree")
        self.assertCountEqual(member_names(), self.cluster.nodes)
        self.assertCountEqual(browser.texts(".track text"), self.cluster.nodes)
        self.assertEqual(browser.texts("#totals dd")[3:], ["N = 3", str(self.node.json("status")["epoch"])])
        self.assertEqual(browser.texts("#ring-overlay text"), ["4,096", "partitions"])
        self.assertEqual(browser.texts(".lag-grid .toned"), ["0 s"] * len(self.node.json("lag")["pairs"]))
        self.assertRegex(browser.texts("[data-member=n2] td")[4], r"^[\d.]+ [MGT]iB$")  # free disk
        self.assertEqual(len(browser.texts(".chart")), 3)

        def fetches_of(route):
            return sum(f"/v1/{route}" in url for _, url in browser.requests())

        rings, refreshes = fetches_of("ring"), fetches_of("status")
        wait_until(lambda: fetches_of("status") >= refreshes + 2, "a whole refresh")
        self.assertEqual(fetches_of("ring"), rings)
        self.assertEqual([(method, url) for method, url in browser.requests()
                          if method != "GET" or not url.startswith(self.node.url + "/")], [])
        self.assertEqual(browser.errors(), [])
        browser.screenshot("light")
        light = browser.each("body", "getComputedStyle(e).backgroundColor")
        browser.page("emulateMedia", {"colorScheme": "dark"})
        self.assertNotEqual(browser.each("body", "getComputedStyle(e).backgroundColor"), light)
        browser.screenshot("dark")

    def test_markup_in_a_key_or_a_value_is_shown_as_text(self):
        self.node.kvctl("put", MARKUP, MARKUP)
        self.open()
        explain(MARKUP)
        self.assertEqual(browser.wait_for_text("#explanation .key", "img"), MARKUP)
        self.assertEqual(set(browser.texts("#explanation .value")), {MARKUP})
        self.assertEqual(browser.texts("main img"), [])
        self.assertEqual(browser.errors(), [])

    def test_explain_takes_any_bytes_and_escapes_and_cuts_values(self):
        key = base64.urlsafe_b64encode(b"../\xff\xc3\xa9").decode()
        self.assertEqual(request(self.node, "POST", "/v1/buckets", json={"name": "carts"}).status, 201)
        put = request(self.node, "PUT", f"/v1/kv?key_b64={key}&bucket=carts&w=3", b"\0\\" + b"a" * 2046)
        self.assertEqual(put.status, 200)
        expected = request(self.node, "GET", f"/v1/explain?key_b64={key}&bucket=carts").json
        self.open()
        browser.page("selectOption", "#explain-bucket", "carts")
        explain(r"../\xffé")
        self.assertEqual(browser.wait_for_text("#explanation .key", ".."), r"../\xffé")
        self.assertEqual(browser.texts("#explanation .value"), [r"\x00\x5c" + "a" * 1022] * 3)
        self.assertIn("the first 1.0 KiB of 2.0 KiB", browser.texts(".version")[0])
        self.assertEqual(browser.texts(".replica strong"), [replica["node"] for replica in expected["replicas"]])
        self.assertEqual(browser.texts(".answers li"), ["R = 1: found", "R = 2: found", "R = 3: found"])
        self.assertEqual(len(browser.texts("#ring .holder")), 3)
        self.assertEqual(browser.each("#ring-picture", "e.ariaValueNow"), [str(expected["partition"])])
        browser.page("selectOption", "#explain-bucket", "")
        self.assertEqual(browser.texts("#explanation *, #ring .holder"), [])

    def test_explain_shows_a_consistent_key_without_read_quorums(self):
        bucket = {"name": "locks", "conflict": "consistent"}
        self.assertEqual(request(self.node, "POST", "/v1/buckets", json=bucket).status, 201)
        self.open()
        # The marker of a delete stays while an owner is down.
        self.cluster["n3"].end()
        self.addCleanup(self.cluster.wait_all_up)
        self.addCleanup(self.cluster["n3"].start)
        for method in "PUT", "DELETE":
            wait_until(lambda: request(self.node, method, "/v1/kv/leader?bucket=locks").status == 200, method)
        browser.page("selectOption", "#explain-bucket", "locks")
        explain("leader")
        shown = browser.wait_for_text("#explanation", "This bucket is consistent")
        self.assertEqual(shown.count("marked as absent"), 2, shown)
        self.assertNotIn("expires", shown)
        self.assertEqual(browser.texts(".answers li"), [])

    def test_everything_works_by_keyboard(self):
        def tab_to(selector):
            for _ in range(40):
                browser.press("Tab")
                if browser.each(selector, "e === document.activeElement") == [True]:
                    return
            self.fail(f"Tab does not reach {selector}")

        self.open()
        tab_to("#ring-picture")
        browser.press("End", "ArrowLeft")
        owner = self.node.json("ring", "--owners")["owners"][4094]
        self.assertEqual(browser.each("#ring-picture", "e.ariaValueText"), [f"Partition 4,094, first owner {owner}"])
        tab_to("[data-column=Member]")
        browser.press("Enter")
        self.assertEqual(member_names()[0], "n1")
        browser.press("Space")
        self.assertEqual(member_names()[0], max(self.cluster.nodes))
        self.assertEqual(browser.texts("[aria-sort=descending]"), ["Member"])
        tab_to("#members [data-member=n2] a")
        self.assertEqual(browser.texts(".track:not(.dimmed)"), ["n2"])
        tab_to("#explain-key")
        browser.type("absent\n")
        browser.wait_for_text(".answers li", "R = 2: not found")
        self.assertEqual(browser.errors(), [])

    def test_the_page_fits_360_pixels(self):
        self.open(width=360)
        explain("key7")
        browser.wait_for_text("#explanation .value", "xxx")
        self.assertEqual(browser.overflow(), 0)
        browser.screenshot("narrow")

    def test_killed_nodes_are_shown_and_the_figures_grey_when_the_pages_own_node_stops(self):
        self.addCleanup(self.restart_all)
        self.open()
        self.cluster["n3"].end(signal.SIGKILL)
        browser.wait_for_text("#members [data-member=n3]", "down", seconds=10)
        self.assertRegex(browser.texts("h1")[0],
                         r"^n3 (is down|has been down for \d+ s), but all keys can be read and written$")
        self.assertEqual(browser.texts("#headline code"), ["kvctl plan replace --help"])
        self.assertEqual(browser.texts(".track.down"), ["n3"])
        load(self.node, ((f"key{i}", "x" * 500) for i in range(20)))
        browser.wait_for_text("h1", "n3 has been down for")
        browser.screenshot("node-down")

        self.cluster["n2"].end(signal.SIGKILL)
        browser.wait_for_text("h1", "The cluster cannot serve")
        unavailable = len(request(self.node, "GET", "/v1/status").json["health"]["unavailable_partitions"])
        browser.wait_for_text("#ring-overlay text", f"{unavailable:,} unavailable")
        self.assertEqual(browser.errors(), [])
        browser.screenshot("unavailable")

        self.node.end()
        self.assertRegex(browser.wait_for_text("h1", "old"), r"^These figures are \d+ s old$")
        self.assertEqual(set(browser.each(".figures", "getComputedStyle(e).filter")), {"grayscale(1)"})
        browser.screenshot("stale")

        self.restart_all()
        browser.wait_for_text("h1", "nodes are up")
        self.assertEqual(set(browser.each(".figures", "getComputedStyle(e).filter")), {"none"})

    def test_a_cut_link_is_shown_at_its_ends_and_elsewhere(self):
        self.addCleanup(self.cluster.wait_all_up)
        self.addCleanup(heal, self.node)
        self.open()
        self.node.kvctl("fault", "drop", "n1", "n2")
        headline = r"^n[12] and n[12] can't reach each other, but all keys can be read and written$"
        browser.wait_for_text("#members [data-member=n2]", "cut off")
        self.assertRegex(browser.wait_for_text("h1", "each other"), headline)
        self.assertEqual(browser.texts("#totals dd")[0], f"{len(self.cluster.nodes)} of {len(self.cluster.nodes)}")
        browser.screenshot("cut-link")
        browser.open(self.cluster["n3"].url)
        self.assertRegex(browser.wait_for_text("h1", "each other"), headline)
        self.assertEqual(browser.errors(), [])

    def restart_all(self):
        for node in [node.launch() for node in self.cluster.nodes.values() if node not in self.cluster.live()]:
            node.wait_ready()
        self.cluster.wait_all_up()
        wait_joined(self.node)

    def test_a_join_is_shown_from_the_draft_to_its_end(self):
        self.open()
        self.cluster.launch_waiting(4)
        self.addCleanup(wait_joined, self.node)
        self.addCleanup(self.node.kvctl, "throttle", "auto")
        with transfers_held_back(self.node):
            self.node.kvctl("plan", "join", "n4")
            browser.wait_for_text("#changes [aria-current]", "Planned")
            browser.wait_for_text("#changes tbody td", "n4")
            browser.wait_for_text("#ring-overlay text", "to be moved")
            browser.screenshot("planned")
            change(self.node)
            browser.wait_for_text("h1", "the ring is changing: n4 joins")
            self.assertEqual(browser.texts("#changes [aria-current]"), ["Copying"])
            moving = request(self.node, "GET", "/v1/ring?owners=true&changes=true").json["moving_partitions"]
            browser.wait_for_text("#ring-overlay text", f"{len(moving):,} moving")
            browser.wait_for_text("#members [data-member=n4]", "joining")
            browser.wait_for_text(".progress", "n4 takes over")
            browser.screenshot("join")
        self.cluster["n4"].wait_ready()
        wait_joined(self.node)
        browser.wait_for_text("#changes", "No change is planned")
        self.assertEqual(browser.texts("#ring-overlay text"), ["4,096", "partitions"])
        self.assertEqual(browser.errors(), [])

    def test_paused_background_work_is_listed(self):
        self.open()
        self.addCleanup(self.node.kvctl, "tasks", "resume")
        self.node.kvctl("tasks", "pause")
        self.node.kvctl("bucket", "create", "held")
        self.node.kvctl("bucket", "drop", "held", "--yes", "--timeout", "1s")
        browser.wait_for_text("#tasks tbody", "erasure")
        browser.wait_for_text("#tasks", "Work that can wait is paused")
        browser.screenshot("tasks")
        self.node.kvctl("tasks", "resume")
        browser.wait_for_text("#tasks", "No scrub, index build or erasure is under way")
        self.assertEqual(browser.errors(), [])


@unittest.skipUnless(LONG, "only with --long")
class RealSites(unittest.TestCase):
    def test_a_site_that_is_cut_off_says_what_it_still_serves(self):
        cluster = self.enterContext(Cluster(2, flags=("--partitions", "16", "--replicas", "1"), http=True, sites=2))
        node = cluster["n1"]
        self.assertEqual(request(node, "POST", "/v1/buckets", json={"name": "carts", "scope": "local"}).status, 201)
        self.assertEqual(request(node, "PUT", "/v1/kv/k", "v").status, 200)
        browser.open(node.url)
        browser.wait_for_text("h1", "All 2 nodes are up")
        self.assertEqual(browser.texts("#sites [scope=row]"), ["s1", "s2"])
        self.assertEqual(browser.each("#ring-picture", "e.ariaValueText"),
                         ["Partition 0, first owner n1 in s1 and n2 in s2"])
        cut_sites(cluster)
        browser.wait_for_text("#sites td", "unreachable")
        self.assertRegex(browser.wait_for_text("h1", "global buckets"), r"\. Site s1 still serves its local buckets$")
        self.assertEqual(browser.errors(), [])
        browser.screenshot("site-cut-off")


class OneNode(unittest.TestCase):
    """A real node serves the files, and most tests replace its documents."""

    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node("--partitions", "1", http=True))

    def show(self, documents, **settings):
        """Returns the headline."""
        browser.open(self.node.url, documents, **settings)
        return browser.wait_for_text("h1", "")

    def test_the_files_are_served_with_their_policy_and_are_under_250_kb(self):
        types = {".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"}
        served_bytes = 0
        for path in SERVED_FILES:
            answer = request(self.node, "GET", "/" if path.name == "index.html" else f"/console/{path.name}")
            without_jsdoc = re.sub(rb" */\*\*((?!\*/).)*\*/\n", b"", path.read_bytes(), flags=re.DOTALL)
            self.assertEqual(answer.body, without_jsdoc, path.name)
            served_bytes += len(answer.body)
            self.assertEqual(answer.headers.get_content_type(), types[path.suffix])
            self.assertEqual(answer.headers["Content-Security-Policy"], "default-src 'self'; frame-ancestors 'none'")
            self.assertEqual(answer.headers["X-Content-Type-Options"], "nosniff")
        self.assertLess(served_bytes, 250_000)
        for name in ("", "index.html", "absent.js", "documents.js", "tsconfig.json", "../README.md"):
            answer = request(self.node, "GET", f"/console/{name}")
            self.assertEqual((answer.status, answer.json["error"]["code"]), (404, "NO_SUCH_ROUTE"), name)

    def test_a_change_shows_the_moves_of_its_plan_and_their_progress(self):
        documents = healthy_cluster(4, 64)
        documents["status"].update(stage="begun", steps=["n4 leaves"])
        documents["transfers"]["members"] = [
            {"name": f"n{to}", "to_take_over": 16 if to == 1 else 0, "taken_over": 0, "taken_in": 2048, "to_refill": 0,
             "transfers": [{"from": f"n{one}", "to": f"n{to}", "partitions": 16, "partitions_done": 4, "bytes": 1,
                            "seconds": 5, "seconds_left": 15} for one in range(1, 5) if one != to]} for to in (1, 2, 4)]
        self.show(documents)
        self.assertEqual(browser.texts(".progress span"),
                         ["n1 takes over 16 partitions", "25% copied · 2.0 KiB/s · 15 s left"])
        browser.wait_for_text("#changes", "Apart from the plan, copies are being repaired on n2 and n4.")
        # The transfers have failed, and no partition has been taken over.
        documents["transfers"]["members"][0].update(transfers=[], taken_in=0)
        self.show(documents)
        browser.wait_for_text("#changes", "% copied · 0 B/s")
        self.assertNotIn("100%", browser.texts("#changes")[0])

    def test_many_warnings_are_folded_and_stay_unfolded_on_a_refresh(self):
        documents = healthy_cluster(3, 8)
        documents["status"]["health"]["warnings"] = [f"n1 has refused command {number}" for number in range(12)]
        self.show(documents)
        self.assertEqual(browser.each("#headline li", "e.checkVisibility()").count(True), 3)
        browser.page("click", "#headline summary:text('9 more')")
        refreshes = len(browser.requests())
        wait_until(lambda: len(browser.requests()) > refreshes + 14, "two refreshes")
        self.assertEqual(browser.each("#headline li", "e.checkVisibility()").count(True), 12)

    def test_a_return_to_the_page_does_not_blame_the_node_for_old_figures(self):
        self.show(None)
        browser.page("click", "#navigation a:text('Slow')")
        headline = browser.evaluate("""new Promise(done => { const now = Date.now; Date.now = () => now() + 9000;
            addEventListener("hashchange", () => done(document.querySelector("#headline").textContent));
            location.hash = "#/"; })""")
        self.assertEqual(headline, "Fetching new figures")
        browser.wait_for_text("h1", "The only node is up")

    def test_the_smallest_cluster_is_shown(self):
        self.assertEqual(self.show(None), "The only node is up")
        self.assertEqual(browser.texts("#ring-overlay text"), ["1", "partition"])
        self.assertEqual(browser.each("#sites", "e.checkVisibility()"), [False])
        self.assertEqual(browser.errors(), [])
        browser.screenshot("one-node")

    def test_each_site_has_its_own_racks_and_first_owners(self):
        documents = healthy_cluster(6, 64)
        split_into_sites(documents, ["eu", MARKUP])
        documents["status"]["members"][0]["host"] = "big"
        documents["status"]["sites"][1]["lag_s"] = 12
        self.show(documents)
        self.assertEqual(browser.texts("#sites tbody tr > *"), ["eu", "serving", "3 of 3", "3", "own site", "0 s",
                                                                MARKUP, "serving", "3 of 3", "3", "150 ms", "12 s"])
        self.assertEqual(member_names(), ["n4", "n2", "n6", "n1 on big", "n5", "n3"])
        self.assertEqual(browser.texts("#members [scope=rowgroup]")[3:], ["eu/r0", "eu/r1", "eu/r2"])
        self.assertEqual(browser.each("#ring-picture", "e.ariaValueText"),
                         [f"Partition 0, first owner n1 in eu and n2 in {MARKUP}"])
        self.assertEqual(browser.each("#ring .arcs", "e.getBBox().width > 150"), [True] * 6)
        self.assertEqual(browser.texts("main img"), [])
        browser.screenshot("sites")
        browser.page("setViewportSize", {"width": 360, "height": 700})
        self.assertEqual(browser.overflow(), 0)
        self.assertEqual(browser.errors(), [])

    def test_the_largest_ring_takes_one_path_for_each_member(self):
        documents = healthy_cluster(100, 65536, racks=5)
        documents["lag"]["pairs"][0]["lag_s"] = 75
        self.assertEqual(self.show(documents), "All 100 nodes are up, but copies lag by 75 s")
        self.assertEqual(browser.texts("#members .rack td:nth-child(2)"), ["20 of 20 up"] * 5)
        self.assertEqual(member_names(), [])
        self.assertEqual(browser.each("#ring .arcs", "e.getBBox().width > 150"), [True] * 100)
        self.assertEqual(browser.texts("#ring .label"), ["r0", "r1", "r2", "r3", "r4"])
        self.assertLess(len(browser.each("*", "0")), 1200)
        self.assertEqual(browser.texts("#convergence .list td"), ["n2", "n1", "75 s"])
        self.assertEqual(browser.each(".lag-grid .warning", "e.title"), ["n2 lags 75 s behind n1"])
        browser.screenshot("large")

        def colours():
            return len(set(browser.each("#ring .arcs", "getComputedStyle(e).fill")))

        self.assertEqual(colours(), 5)
        browser.page("click", "#colouring [value=owner]")
        self.assertEqual(colours(), 8)
        browser.page("click", "[data-rack=r0]")
        browser.page("hover", "#members [data-member=n6]")
        self.assertEqual(browser.each(".track:not(.dimmed)", "e.dataset.member"), ["n6"])
        browser.screenshot("large-marked")
        self.assertIn(f"first owner of {documents['ring']['owners'].count('n6')}", browser.texts("#ring-overlay text"))
        browser.page("setViewportSize", {"width": 360, "height": 700})
        self.assertEqual(browser.overflow(), 0)
        self.assertEqual(browser.errors(), [])

    def test_a_large_cluster_shows_its_problems_first_and_expands_by_keyboard(self):
        documents = healthy_cluster(100, 4096, racks=5)
        lose_rack(documents, "r3")
        documents["status"]["members"][1]["skew_s"] = -7
        transfers = [{"from": f"n{number}", "to": "n1", "partitions": 4, "partitions_done": 1, "bytes": 1 << 20,
                      "seconds": 10, "seconds_left": 30} for number in range(20, 30)]
        documents["transfers"]["members"] = [{"name": f"n{number}", "to_take_over": 0, "transfers": transfers}
                                             for number in range(1, 13)]
        self.assertIn("20 nodes, all of rack r3, have been down for at least 40 s", self.show(documents))
        self.assertEqual(browser.texts("[data-rack]"), ["r3", "r1", "r0", "r2", "r4"])
        self.assertEqual(browser.texts("#members .rack td")[:4], ["0 of 20 up", "20.0%", "3,090,000*", "20.0 GiB*"])
        self.assertEqual(member_names(), ["n4", "n9", "n14", "n2"])
        self.assertIn("and 17 more that need attention", browser.texts("#members td"))
        self.assertIn("21 need attention", browser.texts("#members-note")[0])
        self.assertEqual(browser.texts(".lag-grid tr:nth-child(4) td"), ["40 s", "40 s", "40 s", "?", "40 s"])
        self.assertEqual(browser.texts(".lag-grid tbody tr:nth-child(1) td"), ["0 s", "0 s", "0 s", "?", "0 s"])
        self.assertIn("n480 members40 s", browser.texts("#convergence .list tr"))
        self.assertIn("80 membersn416080.0 KiB40 s", browser.texts("#convergence .list tr"))
        self.assertEqual(browser.texts(".progress .spread")[0], "10 members → n110 of 40 · 1.0 MiB/s · 30 s left")
        self.assertEqual(len(browser.texts(".progress")), 8)
        browser.screenshot("rack-down")

        browser.page("focus", "[data-rack=r1]")
        browser.press("Enter")
        self.assertEqual(browser.texts("[aria-expanded=true]"), ["r1"])
        self.assertEqual(member_names()[3:6], ["n2", "n7", "n12"])
        self.assertEqual(len(member_names()), 23)
        browser.page("emulateMedia", {"colorScheme": "dark"})
        browser.screenshot("rack-expanded")
        browser.press("Space")
        self.assertEqual(len(member_names()), 4)
        browser.page("setViewportSize", {"width": 360, "height": 700})
        self.assertEqual(browser.overflow(), 0)
        browser.screenshot("rack-down-narrow")
        self.assertEqual(browser.errors(), [])

    def test_a_large_cluster_is_asked_for_details_only_when_they_are_old_or_a_member_changes(self):
        documents = healthy_cluster(100, 8)
        documents["lag"].update(pairs=[], omitted=9900, omitted_unconfirmed=0)
        self.assertEqual(self.show(documents), "All 100 nodes are up, copies agree")
        self.assertIn(["GET", f"{self.node.url}/v1/lag?lagging=true"], browser.requests())

        def keeps_details(alteration):
            return browser.evaluate(f"""import('/console/api.js').then(async ({{fetchSnapshot}}) => {{
                const old = await fetchSnapshot(null);
                old.detailsMs = Infinity;
                {alteration};
                const fresh = await fetchSnapshot(old);
                return ['lag', 'hints', 'transfers', 'history', 'hot'].map(name => fresh[name] === old[name]);
            }})""")

        self.assertEqual(keeps_details(""), [True] * 5)
        self.assertEqual(keeps_details("old.detailsMs = performance.now() - 15000"), [False] * 5)
        self.assertEqual(keeps_details("old.status.members[7].state = 'down'"), [False] * 5)

    def test_figures_are_summed_sorted_and_charted(self):
        documents = healthy_cluster(4, 64, racks=2)
        documents["status"]["members"][2]["keys"] = None
        transfer = {"from": "n1", "to": "n2", "partitions": 40, "partitions_done": 10, "bytes": 20 << 20, "seconds": 10,
                    "seconds_left": 30}
        documents["transfers"]["members"] = [{"name": "n2", "to_take_over": 0, "transfers": [transfer]}]
        self.assertEqual(self.show(documents), "All 4 nodes are up, no copy is known to lag")
        self.assertEqual(browser.texts("#totals dd"), ["4 of 4", "–", "4.0 GiB", "N = 3", "7"])
        self.assertEqual(browser.texts(".chart strong"), ["1,179", "0", "250 µs", "1.5 ms"])
        self.assertEqual(browser.texts(".progress .muted"), ["10 of 40 · 2.0 MiB/s · 30 s left"])
        self.assertEqual(member_names(), ["n1", "n3", "n2", "n4"])
        browser.page("click", "[data-column=Keys]")
        self.assertEqual(member_names(), ["n4", "n2", "n1", "n3"])
        browser.screenshot("few-partitions")

    def test_the_page_says_which_documents_it_lacks(self):
        self.assertEqual(self.show({}), "This node has not reported on the cluster yet")
        self.show({"status": healthy_cluster(3, 8)["status"]})
        self.assertEqual(member_names(), ["n1", "n2", "n3"])
        self.assertEqual([text for text in browser.texts("p") if "did not send" in text],
                         [f"The node did not send {what}."
                          for what in ("the ring", "its history", "the lag", "the hints", "the transfers",
                                       "the tasks", "the hot keys")])

    def test_hot_keys_are_shown_as_text_with_their_remedy(self):
        documents = healthy_cluster(3, 8)
        documents["hot"]["keys"] = [{"key_b64": "PGI+/w==", "bucket": "", "share": 0.95, "gets": 19, "writes": 0,
                                     "owners": ["n2", "n3"], "remedy": "cache", "advice": "Cache it."}]
        self.show(documents)
        self.assertEqual([text.lower() for text in browser.texts("#hot td")],
                         ["<b>\\xff", "(default)", "n2, n3", "cache", "95.0%", "19", "0"])
        self.assertIn("cache: Cache it.", browser.texts("#hot p"))

    def test_visible_characters_are_shown_and_all_others_are_escaped(self):
        self.show(healthy_cluster(3, 8))
        raw = json.dumps([key.decode("latin-1") for key in SHOWN])
        self.assertEqual(browser.evaluate(f"import('/console/format.js').then(module => {raw}.map(module.escaped))"),
                         list(SHOWN.values()))

    def test_the_headline_claims_agreement_only_when_it_is_known(self):
        cases = [
            ("copies agree", lambda documents: None),
            ("no copy is known to lag", lambda documents: documents["lag"]["pairs"][0].update(behind=1)),
            ("no copy is known to lag", lambda documents: documents["lag"]["pairs"][0].update(compared_s=None)),
            ("no copy is known to lag", lambda documents: documents["lag"].update(omitted=1, omitted_unconfirmed=1)),
            ("copies lag by up to 2 s", lambda documents: documents["lag"]["pairs"][0].update(lag_s=2)),
            ("n2 cannot compare its copies", lambda documents: documents["lag"]["pairs"][0].update(problem="x")),
            ("not all have reported on their copies", lambda documents: documents["lag"].update(unreachable=["n2"])),
            ("not all have reported on their copies", lambda documents: documents.update(hints=None)),
            ("3 hints still to be delivered", lambda documents: documents["hints"].update(hints=3)),
            ("n2 is catching up", lambda documents: documents["status"]["members"][1].update(incomplete_partitions=1)),
            ("No answer from n2", lambda documents: documents["status"]["members"][1].update(stale=True)),
            ("health is not known", lambda documents: documents["status"].update(health=None)),
        ]
        self.show(healthy_cluster(3, 8))
        for expected, alter in cases:
            with self.subTest(expected):
                documents = healthy_cluster(3, 8)
                alter(documents)
                headline = browser.evaluate(
                    f"import('/console/verdict.js').then(module => module.judge({json.dumps(documents)}).sentence)")
                self.assertIn(expected, headline)
                self.assertEqual("agree" in headline, expected == "copies agree")


if __name__ == "__main__":
    main_with_screenshots()
