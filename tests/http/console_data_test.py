"""The console's Data page in headless Chromium, against real nodes."""
import http.server
import json
import threading
import unittest

from console_data_page import PROBLEM, TEXT, VALUE, DataPage, WithBuckets, target
from processes import wait_until

HOSTILE = '<img src=x onerror="alert(1)"></pre><script>alert(2)</script>'
WRITE_BUTTONS = "#data-state [data-action], #data-create:not([hidden])"


class OpenCluster(WithBuckets):
    def test_keys_are_paged_and_filtered_by_prefix(self):
        keys = [f"paged/{number:02}" for number in range(60)]
        self.put_many([*keys, "other/1"], "mail")
        self.open()
        self.browser.page("selectOption", "#data-bucket", "mail")
        self.browser.page("fill", "#data-prefix", "paged/")
        self.browser.press("Enter")
        self.wait_for("#data-keys button", keys[:50])
        self.click("next")
        self.wait_for("#data-keys button", keys[50:])
        self.click("previous")
        self.wait_for("#data-keys button", keys[:50])

    def test_hostile_keys_and_values_stay_text_and_fit_a_phone(self):
        self.put(b"evil/../\xff\xe2\x80\xae" + HOSTILE.encode(), HOSTILE + "\x1b" + "w" * 300)
        self.update("evil-hash", {"op": "hset", "field": HOSTILE, "value": HOSTILE})
        self.open(prefix="evil")
        self.browser.page("setViewportSize", {"width": 360, "height": 700})
        self.browser.page("press", "#data-keys button:has-text('evil/')", "Enter")
        self.wait_for(VALUE, [HOSTILE + r"\x1b" + "w" * 300])
        self.assertEqual(self.browser.texts(":focus"), [r"evil/../\xff\xe2\x80\xae" + HOSTILE])
        self.assertCountEqual(self.browser.texts("#data-keys p"),
                              [HOSTILE + r"\x1b" + "w" * (79 - len(HOSTILE)) + "…", "(hash)"])
        self.assertEqual(self.browser.evaluate("document.documentElement.scrollWidth"), 360)
        self.assertEqual(self.browser.each("#data-keys", "e.scrollWidth - e.clientWidth"), [0])
        self.click("close")
        self.assertEqual(len(self.browser.texts("#data-keys :focus")), 1)
        self.browser.page("click", "#data-keys p:has-text('(hash)')")
        self.wait_for("#data-state tbody .mono", [HOSTILE, HOSTILE])
        self.assertEqual(self.browser.texts("#data-page img, #data-page script"), [])
        self.assertEqual(self.browser.errors(), [])

    def test_json_is_indented_without_rounding_and_can_be_seen_as_hex(self):
        self.put("json", r'{"id":12345678901234567890,"a":["x\", y",{ }]}')
        self.open(key="json")
        self.wait_for(VALUE, ['{\n  "id": 12345678901234567890,\n  "a": [\n    "x\\", y",\n    {}\n  ]\n}'])
        self.browser.page("click", "[data-view=hex]")
        self.browser.wait_for_text(VALUE, "0000  7b 22 69 64")

    def test_a_new_address_replaces_the_open_question(self):
        self.put("draft", "7")
        self.open(key="draft")
        self.browser.wait_for_text("#source", "as seen by n1")
        self.assertEqual(self.browser.texts("[data-action=edit]"), ["Edit"])
        self.click("edit")
        self.fill(value="8")
        self.click("cancel")
        self.browser.evaluate("""new Promise(done => {
            addEventListener("hashchange", () => done()); location.hash = "#/data?key=other"; })""")
        self.wait_for("dialog button", ["Keep editing", "Discard"])
        self.answer("no")
        self.assertEqual(self.typed(), "8")

        self.around_writes("await new Promise(resume => window.resume = resume); return send();")
        self.submit()
        wait_until(lambda: self.browser.evaluate("'resume' in window"), "the write")
        self.browser.page("press", TEXT, "9")
        self.assertEqual(self.typed(), "8")  # The form takes no text that the write would leave out.
        self.browser.evaluate("resume()")
        self.wait_for(VALUE, ["8"])

    def test_a_large_value_is_cut_off_and_cannot_be_saved(self):
        self.put("large", "a" * 2**20)
        self.open(key="large")
        self.put("large", "b" * 2**20)
        self.browser.wait_for_text(VALUE, "b")
        self.assertEqual(self.browser.each(VALUE, "e.textContent.length"), [2**16])
        self.browser.wait_for_text("#data-facts", "1.0 MiB")
        self.browser.wait_for_text("#data-state", "Only the first 64.0 KiB")
        self.assertEqual(self.browser.texts("#data-state [data-action]"), ["Change expiry", "Delete"])
        sizes = self.browser.evaluate("performance.getEntriesByType('resource').map(e => e.decodedBodySize)")
        self.assertTrue(2**16 < max(sizes) < 2**17, sizes)

    def test_a_group_is_followed_with_bounded_rows_until_the_page_is_hidden(self):
        keys = [f"ada/{number:03}" for number in range(120)]
        self.put(keys[0], "hello", "mail")
        self.open(bucket="mail", prefix="ada/", key=keys[0])
        self.browser.evaluate("""{ const real = fetch; window.running = 0; window.fetch = (...all) => {
            running++; return real(...all).finally(() => running--); }; } null""")
        self.click("follow")
        self.browser.wait_for_text("#data-list-status", "Live")
        self.browser.page("focus", "#data-keys button")
        self.put(keys[1], "again", "mail")
        self.wait_for("#data-keys button", [keys[1], keys[0]])
        self.assertEqual(self.browser.texts(":focus"), [keys[0]])
        self.put_many(keys, "mail")
        self.wait_for("#data-keys button", keys[:19:-1])
        self.wait_for(VALUE, ["x"])

        def set_hidden(hidden):
            self.browser.evaluate(f"""Object.defineProperty(document, "hidden", {{value: {hidden}, configurable: true}})
                .dispatchEvent(new Event("visibilitychange"))""")

        def wait_for_requests(count):
            wait_until(lambda: self.browser.evaluate("running") == count, f"{count} running requests")

        wait_for_requests(2)
        set_hidden("true")
        self.assertEqual(self.browser.evaluate("running"), 0)
        self.put("ada/999", "late", "mail")
        set_hidden("false")
        self.browser.wait_for_text("#data-keys li:first-child", "ada/999")
        wait_for_requests(2)
        self.browser.page("click", "#navigation a[href='#/buckets']")
        wait_for_requests(0)

    def test_the_live_view_shows_edits_deletes_expiries_and_late_keys(self):
        self.open(bucket="mail", prefix="live/")
        self.click("follow")
        self.browser.wait_for_text("#data-list-status", "Live: 0 keys")
        scans = [url for _, url in self.browser.requests() if "/v1/keys" in url]
        self.put_many(["live/2", "live/3", "live/4"], "mail")
        self.wait_for("#data-keys button", ["live/4", "live/3", "live/2"])
        self.put("live/1", "y" * 81, "mail")
        self.put("live/2", HOSTILE, "mail")
        self.send("DELETE", target("live/3", "mail"))
        self.send("PUT", target("live/4", "mail") + "&ttl=1s", "brief")
        self.update("live/0", {"op": "sadd", "member": "a"}, bucket="mail")
        self.wait_for("#data-keys li > *", ["live/2", HOSTILE, "live/1", "y" * 80 + "…", "live/0", "(set)"])
        self.assertEqual([url for _, url in self.browser.requests() if "/v1/keys" in url], scans)
        self.assertEqual(self.browser.errors(), [])

    def test_the_live_view_drops_the_missing_keys_of_replaced_slices(self):
        self.put_many(["away/1", "away/2"], "mail")
        self.open(bucket="mail", prefix="away/")
        self.click("follow")
        self.browser.wait_for_text("#data-list-status", "Live: 2 keys")
        self.browser.page("click", "#navigation a[href='#/buckets']")
        self.browser.page("waitForSelector", "#data-page", {"state": "hidden"})
        self.send("DELETE", target("away/1", "mail"))
        self.node.end()  # The node forgets what has changed since the page's cursor.
        self.node.start()
        self.browser.page("click", "#navigation a[href='#/data']")
        self.wait_for("#data-keys button", ["away/2"])

    def test_a_group_that_outgrows_its_watch_is_still_followed_with_a_notice(self):
        self.kvctl("bucket", "create", "films", "--separator", "/")
        keys = [f"big/{number:02}" for number in range(35)]
        for key in keys[:5]:  # These take several answers.
            self.put(key, "x" * 1_000_000, "films")
        self.open(bucket="films", prefix="big/")
        self.click("follow")
        self.assertEqual(self.browser.wait_for_text("#data-list-status", "Live"), "Live: 5 keys, highest first")
        for key in keys[5:]:
            self.put(key, "x" * 1_000_000, "films")
        self.browser.wait_for_text("#data-list-notice", "too large to watch")
        self.put("big/99", "new", "films")
        self.wait_for("#data-keys button", ["big/99", *reversed(keys)])
        self.click("follow")
        self.wait_for("#data-list-notice", [""])

    def test_groups_are_listed_as_folders(self):
        self.kvctl("bucket", "create", "folders", "--separator", ":")
        for key in ("ada:1", "ada:2", f"{HOSTILE}:1", b"\xff\xfe:1"):
            self.put(key, "x", "folders")
        self.open(bucket="folders")
        self.wait_for("#data-groups button", [f"{HOSTILE}:", "ada:", r"\xff\xfe:"])
        self.wait_for("#data-groups-status", ["3 groups"])
        self.browser.page("click", "#data-groups li:last-child button")
        self.wait_for("#data-keys button", [r"\xff\xfe:1"])
        self.assertEqual(self.browser.texts("[aria-pressed=true]:focus"), [r"\xff\xfe:"])
        self.browser.press("Enter")
        self.browser.wait_for_text("#data-list-status", "4 keys")
        self.put_many([f"{number}:1" for number in range(120)], "folders")
        self.browser.page("click", "#data-form .primary")
        self.browser.wait_for_text("#data-groups-status", "A sample of")
        self.browser.page("selectOption", "#data-bucket", "names")
        self.browser.page("waitForSelector", "#data-groups", {"state": "hidden"})
        self.assertEqual(self.browser.errors(), [])

    def test_back_returns_to_the_previous_key_and_group_and_a_reload_keeps_following(self):
        self.put_many(["back/1", "back/2"], "mail")
        self.open(bucket="mail")
        self.browser.page("fill", "#data-prefix", "back/")
        self.browser.press("Enter")
        for key in "back/1", "back/2":
            self.browser.page("click", f"#data-keys button:text('{key}')")
        self.click("follow")
        self.browser.page("reload")
        self.browser.wait_for_text("#data-list-status", "Live: 2 keys")
        self.wait_for("#data-key-title", ["back/2"])

        self.click("edit")
        self.fill(value="typed")
        self.browser.page("goBack")
        self.answer("no")
        wait_until(lambda: "key=back%2F2" in self.browser.evaluate("location.hash"), "the open key's address")
        self.click("cancel")
        self.answer("yes")

        for title in "back/1", "Key":
            self.browser.page("goBack")
            self.wait_for("#data-key-title", [title])
        self.browser.page("goBack")
        wait_until(lambda: self.browser.each("#data-prefix", "e.value") == [""], "the whole bucket")
        self.browser.page("goForward")
        self.wait_for("#data-keys button", ["back/1", "back/2"])

    def test_an_expiry_counts_down_and_a_new_bucket_can_be_chosen(self):
        self.send("PUT", target("brief") + "&ttl=100s", "x")
        self.open(key="brief")
        first = self.browser.texts("#data-expiry")
        wait_until(lambda: self.browser.texts("#data-expiry") != first, "the countdown")
        self.kvctl("bucket", "create", "late")
        self.browser.page("click", "#data-form .primary")
        self.browser.wait_for_text("#data-bucket option", "late")

    def test_a_hash_with_a_large_first_field_shows_all_fields(self):
        self.update("wide", {"op": "hset", "field": "a", "value": "x" * 100_000},
                    {"op": "hset", "field": "b", "value": "small"})
        self.open(key="wide")
        self.assertEqual(self.browser.texts("#data-state tbody .mono"),
                         ["a", "x" * 2048 + "… (97.7 KiB)", "b", "small"])
        self.click("edit-field")
        self.assertEqual(self.typed(), "x" * 100_000)

    def test_a_tapped_key_comes_into_view_on_a_phone(self):
        self.put_many([f"phone/{number:02}" for number in range(40)], "mail")
        self.open(bucket="mail", prefix="phone/")
        self.browser.page("setViewportSize", {"width": 360, "height": 700})
        self.assertEqual(len(set(self.browser.each("#navigation a", "e.getClientRects()[0].height"))), 1)
        self.assertLess(self.browser.each("#navigation", "e.offsetHeight")[0], 50)
        self.browser.page("click", "#data-keys button")
        self.wait_for(VALUE, ["x"])
        self.assertTrue(self.browser.in_view(VALUE))

    def test_a_page_of_another_origin_cannot_write(self):
        class EmptyPage(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.send_header("Content-Type", "text/html")
                self.end_headers()
                self.wfile.write(b"<!doctype html><body>another origin")

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), EmptyPage))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.put("guarded", "safe")
        change = json.dumps({"key": "guarded", "ops": [{"op": "set", "value": "changed"}]})
        attempts = [("/v1/kv/guarded", {"method": "PUT", "body": "changed"}),
                    ("/v1/kv/guarded", {"method": "DELETE"}),
                    ("/v1/update", {"method": "POST", "body": change, "headers": {"Content-Type": "application/json"}}),
                    ("/v1/update", {"method": "POST", "body": change, "mode": "no-cors"})]

        def attempt(path, options):
            call = f"fetch({json.dumps(self.node.url + path)}, {json.dumps(options)})"
            return self.browser.evaluate(f"{call}.then(answer => answer.type, () => 'blocked')")

        self.browser.open(f"http://127.0.0.1:{server.server_port}/")
        self.assertEqual([attempt(*one) for one in attempts[:3]], ["blocked"] * 3)
        attempt(*attempts[3])
        self.browser.evaluate(f"""document.body.appendChild(Object.assign(document.createElement("form"),
            {{method: "post", enctype: "text/plain", action: "{self.node.url}/v1/update"}})).submit()""")
        self.browser.page("waitForURL", "**/v1/update")
        self.browser.wait_for_text("body", "FORBIDDEN")
        self.assertEqual(self.get("guarded").body, b"safe")

        # The same request works from the console's own origin.
        self.open()
        attempt(*attempts[2])
        self.assertEqual(self.get("guarded").body, b"changed")


class Tokens(DataPage):
    tls = True

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for bucket in ("carts", "stock"):
            cls.kvctl("bucket", "create", bucket)
            cls.kvctl("--bucket", bucket, "put", "ada", f"in {bucket}")

    def log_in(self, name, *roles):
        token = self.node.json("token", "create", name, *(f"--role={role}" for role in roles))["token"]
        self.open()
        self.addCleanup(self.browser.evaluate, "sessionStorage.clear()")
        self.browser.page("fill", "#login-token", token)
        self.browser.press("Enter")
        self.browser.page("waitForSelector", "#data-form")

    def open_ada(self, bucket):
        self.browser.page("click", "#data-keys button")
        self.wait_for(VALUE, [f"in {bucket}"])

    def test_only_a_bucket_that_the_token_may_write_has_buttons(self):
        self.log_in("shop", "read:carts", "write:stock")
        self.wait_for("#data-bucket option", ["carts", "stock"])
        self.open_ada("carts")
        self.assertEqual(self.browser.texts(WRITE_BUTTONS), [])
        self.browser.page("selectOption", "#data-bucket", "stock")
        self.open_ada("stock")
        self.assertEqual(self.browser.texts(WRITE_BUTTONS), ["New key", "Edit", "Change expiry", "Delete"])
        self.click("edit")
        self.save(value="sold")
        self.assertEqual(self.browser.errors(), [])  # The node has refused no request.

    def test_typed_text_outlasts_a_new_login_with_the_same_roles_only(self):
        def replace_token(old, new, role):
            self.kvctl("token", "revoke", old)
            self.browser.wait_for_text("#login-problem", "It has been revoked")
            self.assertEqual(self.browser.each(TEXT, "e.checkVisibility()"), [False])
            self.browser.page("fill", "#login-token", self.node.json("token", "create", new, "--role", role)["token"])
            self.browser.press("Enter")

        self.kvctl("--bucket", "carts", "put", "bob", "milk")
        self.log_in("monday", "write:carts")
        self.browser.page("click", "#data-keys button:text('bob')")
        self.click("edit")
        self.fill(value="milk, eggs")
        replace_token("monday", "tuesday", "write:carts")
        self.save()
        self.assertEqual(self.node.kvctl("--bucket", "carts", "get", "bob").stdout.strip(), b"milk, eggs")

        # The node would apply the repetition again under another token.
        self.kvctl("--bucket", "carts", "put", "bob", "10")
        self.wait_for(VALUE, ["10"])
        self.around_writes('window.fetch = real; await send(); throw new TypeError("the answer is lost");')
        self.click("increment")
        self.fill(amount="5")
        self.submit()
        self.browser.wait_for_text(PROBLEM, "The outcome is unknown")
        replace_token("tuesday", "wednesday", "write:carts")
        self.submit()
        self.browser.wait_for_text(PROBLEM, "under another login")
        self.assertEqual(self.node.kvctl("--bucket", "carts", "get", "bob").stdout.strip(), b"15")

        self.click("cancel")
        self.answer("yes")
        self.click("edit")
        replace_token("wednesday", "guest", "read:stock")
        self.browser.page("waitForSelector", "#data-bucket option:text('stock')", {"state": "attached"})
        self.assertEqual(self.browser.texts(TEXT), [])

    def test_a_token_that_may_only_read_lists_and_follows_groups(self):
        self.kvctl("bucket", "create", "mail", "--separator", "/")
        self.kvctl("--bucket", "mail", "put", "ada/1", "hello")
        self.log_in("postman", "read:mail")
        self.browser.page("click", "#data-find-groups")
        self.browser.page("click", "#data-groups button")
        self.click("follow")
        self.browser.wait_for_text("#data-list-status", "Live: 1 key,")
        self.assertEqual(self.browser.errors(), [])

    def test_a_token_that_may_read_all_buckets_but_not_list_them_types_a_name(self):
        self.log_in("reader", "read:*")
        self.browser.page("fill", "#data-name", "carts")
        self.browser.press("Enter")
        self.open_ada("carts")
        self.assertEqual(self.browser.texts(WRITE_BUTTONS), [])
        self.assertEqual(self.browser.errors(), [])


if __name__ == "__main__":
    unittest.main()
