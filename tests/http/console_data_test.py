"""The console's Data page in headless Chromium, against real nodes."""
import base64
import http.server
import json
import threading
import time
import unittest
import urllib.parse

from browser import Browser
from processes import DONE, Cluster, wait_until
from support import request

HOSTILE = '<img src=x onerror="alert(1)"></pre><script>alert(2)</script>'
VALUE = "#data-state pre"
TEXT = "#data-editor textarea"
PROBLEM = "#data-editor-problem"
WRITE_BUTTONS = "#data-state [data-action], #data-create:not([hidden])"
BROWSER = Browser()


def setUpModule():
    unittest.enterModuleContext(BROWSER)


def target(key, bucket=""):
    key_b64 = base64.urlsafe_b64encode(key.encode() if isinstance(key, str) else key)
    return "/v1/kv?" + urllib.parse.urlencode({"key_b64": key_b64, "bucket": bucket})


class DataPage(unittest.TestCase):
    browser = BROWSER
    tls = False

    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Cluster(1, flags=("--replicas", "1"), http=True, tls=cls.tls))["n1"]

    @classmethod
    def kvctl(cls, *words):
        answer = cls.node.kvctl(*words)
        assert answer.returncode == DONE, answer.stderr

    def open(self, **parameters):
        self.browser.open(f"{self.node.url}/#/data?{urllib.parse.urlencode(parameters)}")
        if "key" in parameters:
            self.browser.page("waitForSelector", "#data-facts")

    def click(self, action):
        self.browser.page("click", f"#data-page [data-action={action}]")

    def fill(self, **fields):
        for name, text in fields.items():
            self.browser.page("fill", f"#data-editor [name={name}]", text)

    def choose(self, name, value):
        self.browser.page("selectOption", f"#data-editor [name={name}]", value)

    def submit(self):
        self.browser.page("click", "#data-editor [type=submit]")

    def save(self, **fields):
        self.fill(**fields)
        self.submit()
        self.browser.wait_for_text("#data-outcome", "Saved.")

    def answer(self, word):
        self.browser.page("click", f"#confirm button[value={word}]")

    def typed(self):
        return self.browser.each(TEXT, "e.value")[0]

    def wait_for(self, selector, texts):
        wait_until(lambda: self.browser.texts(selector) == texts, f"{selector} to show {texts}")


class OpenCluster(DataPage):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.kvctl("bucket", "create", "names", "--conflict", "consistent")
        cls.kvctl("bucket", "create", "sessions", "--conflict", "lww", "--ttl", "1h")
        cls.kvctl("bucket", "create", "mail", "--separator", "/")

    def send(self, method, path, *body, **options):
        answer = request(self.node, method, path, *body, **options)
        self.assertEqual(answer.status, 200, answer)
        return answer

    def put(self, key, value, bucket=""):
        self.send("PUT", target(key, bucket), value)

    def get(self, key, bucket=""):
        return request(self.node, "GET", target(key, bucket))

    def update(self, key, *ops, bucket=""):
        self.send("POST", f"/v1/update?bucket={bucket}", json={"key": key, "ops": ops})

    def put_many(self, keys, bucket):
        ops = [{"op": "put", "key": key, "value": "x"} for key in keys]
        self.send("POST", f"/v1/batch?bucket={bucket}", json={"ops": ops})

    def around_writes(self, code):
        """The page's writes run `code`, in which `send()` makes the request and `real` is the browser's fetch."""
        self.browser.evaluate(f"""{{ const real = fetch; window.fetch = async (url, options) => {{
            const send = () => real(url, options);
            if (options.method === "GET") return send();
            {code} }}; }} null""")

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

    def test_an_edit_that_breaks_json_asks_first(self):
        self.put("settings", '{"a": 1}')
        self.open(key="settings")
        self.click("edit")
        self.save(value='{"a": 2}')
        self.click("edit")
        self.fill(value='{"a": 3,}')
        self.submit()
        self.browser.wait_for_text("#confirm", "Save invalid JSON?")
        self.answer("no")
        self.assertEqual((self.get("settings").body, self.typed()), (b'{"a": 2}', '{"a": 3,}'))
        self.submit()
        self.answer("yes")
        self.browser.wait_for_text("#data-outcome", "Saved.")
        self.assertEqual(self.get("settings").body, b'{"a": 3,}')
        self.click("edit")
        self.save(value="still no JSON")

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

    def test_an_edit_keeps_every_byte_that_was_not_touched(self):
        cases = [("\ufeffa\r\nb\\x41\r".encode(), "!"), (bytes(range(256)), " 21"), ("é\\x41\n\t".encode(), "!")]
        for number, (value, typed) in enumerate(cases):
            self.put(f"bytes{number}", value)
            self.open(key=f"bytes{number}")
            self.click("edit")
            self.save(value=self.typed() + typed)
            self.assertEqual(self.get(f"bytes{number}").body, value + b"!")

    def test_an_edit_keeps_the_expiry_unless_it_is_changed(self):
        def expiry(bucket):
            return int(self.get("lease", bucket).headers["Ringkv-Expires-At"] or 0)

        for bucket, ttl in (("names", "9h"), ("", "9h"), ("sessions", "0s")):
            self.update("lease", {"op": "set", "value": "old", "ttl": ttl}, bucket=bucket)
            before = expiry(bucket)
            self.open(bucket=bucket, key="lease")
            self.browser.evaluate("{ const now = Date.now; Date.now = () => now() + 864e5; } null")  # A wrong clock.
            self.click("edit")
            self.save(value="new")
            self.assertEqual((self.get("lease", bucket).body, expiry(bucket)), (b"new", before))
        self.click("expire")
        self.choose("expiry", "after")
        self.save(ttl="5h")
        self.assertAlmostEqual(expiry("sessions") / 1000, time.time() + 5 * 3600, delta=600)

    def test_a_change_during_an_edit_is_a_conflict_that_keeps_the_text(self):
        for bucket in ("names", "sessions"):
            self.put("contested", "old", bucket)
            self.open(bucket=bucket, key="contested")
            self.click("edit")
            self.fill(value="mine")
            self.put("contested", "theirs", bucket)
            self.wait_for(VALUE, ["theirs"])  # The watch must not renew what the edit is based on.
            self.submit()
            self.assertIn("Save now writes it over", self.browser.wait_for_text(PROBLEM, "Conflict"))
            self.assertEqual((self.typed(), self.get("contested", bucket).body), ("mine", b"theirs"))
            self.submit()
            self.answer("yes")
            self.browser.wait_for_text("#data-outcome", "Saved.")
            self.assertEqual(self.get("contested", bucket).body, b"mine")

    def test_a_write_at_the_same_moment_becomes_a_sibling_and_can_be_merged(self):
        self.put("cart", "milk")
        self.open(key="cart")
        self.around_writes('window.fetch = real; await real(url, {method: "PUT", body: "bread"}); return send();')
        self.click("edit")
        self.fill(value="eggs")
        self.submit()
        self.browser.wait_for_text("#data-outcome", "somebody else wrote")
        siblings = self.browser.texts(VALUE)
        self.assertCountEqual(siblings, ["bread", "eggs"])
        self.assertEqual(len(set(self.browser.each(VALUE, "e.getBoundingClientRect().top"))), 1)
        self.click("edit")
        self.browser.page("click", "[data-action=take][data-index='1']")
        self.assertEqual(self.typed(), siblings[1])
        self.save(value="bread,eggs")
        self.assertEqual(self.get("cart").body, b"bread,eggs")

    def test_a_delete_asks_first_and_spares_a_value_that_was_not_seen(self):
        self.put("doomed", "old", "names")
        self.open(bucket="names", key="doomed")
        self.browser.wait_for_text("#data-facts", f"Revision{json.loads(self.get('doomed', 'names').headers['ETag'])}")
        self.click("delete")
        self.answer("no")
        self.click("delete")
        self.assertEqual(self.get("doomed", "names").body, b"old")
        self.put("doomed", "new", "names")
        self.wait_for(VALUE, ["new"])
        self.answer("yes")
        self.browser.wait_for_text("#data-problem", "Conflict")
        self.assertEqual(self.get("doomed", "names").body, b"new")
        self.click("delete")
        self.answer("yes")
        self.browser.wait_for_text("#data-state", "does not exist")
        self.assertEqual(self.get("doomed", "names").status, 404)
        self.wait_for("#data-outcome", ["Deleted."])
        self.put("doomed", "again", "names")
        self.wait_for(VALUE, ["again"])
        self.assertEqual(self.browser.texts("#data-outcome"), [""])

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

    def test_a_new_key_does_not_replace_one_that_exists(self):
        self.put("taken", "first", "names")
        self.open(bucket="names")
        self.browser.page("click", "#data-create")
        self.fill(key="taken", value="second")
        self.submit()
        self.browser.wait_for_text(PROBLEM, "exists already")
        self.save(key=r"free\x00")
        self.assertEqual([self.get(key, "names").body for key in ("taken", "free\0")], [b"first", b"second"])

    def test_counters_hashes_and_sets_keep_concurrent_updates(self):
        self.update("visits", {"op": "incr", "by": 5})
        self.open(key="visits")
        self.click("increment")
        self.update("visits", {"op": "incr", "by": 100})
        self.save(amount="-2")
        self.assertEqual(self.get("visits").body, b"103")

        self.browser.page("click", "#data-create")
        self.choose("type", "hash")
        self.save(key="user", field="name", value="Ada")
        self.click("edit-field")
        self.update("user", {"op": "hset", "field": "town", "value": "London"})
        self.wait_for("#data-state tbody th", ["name", "town"])  # The new row moves the button.
        self.save(value="Grace")
        self.assertEqual(self.get("user").json, {"name": "Grace", "town": "London"})
        self.click("edit-field")
        self.update("user", {"op": "hset", "field": "name", "value": "Edith"})
        self.submit()
        self.browser.wait_for_text(PROBLEM, "Conflict")
        self.assertEqual(self.get("user").json["name"], "Edith")

        self.update("colours", {"op": "sadd", "member": "red"})
        self.open(key="colours")
        self.click("add")
        self.update("colours", {"op": "sadd", "member": "blue"})
        self.wait_for("#data-state tbody th", ["blue", "red"])
        self.save(member="green")
        self.browser.page("click", "[aria-label='Remove red']")
        self.answer("yes")
        self.wait_for("#data-state tbody th", ["blue", "green"])

    def test_a_write_without_an_answer_has_an_unknown_outcome(self):
        self.put("unsure", "old")
        self.open(key="unsure")
        self.around_writes('await send(); throw new TypeError("the connection broke");')
        self.click("edit")
        self.fill(value="new")
        self.submit()
        self.browser.wait_for_text(PROBLEM, "The outcome is unknown")
        self.assertEqual(self.typed(), "new")
        self.click("cancel")
        self.answer("yes")
        self.wait_for(VALUE, ["new"])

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
