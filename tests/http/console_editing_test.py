"""Each write of the console's Data page does what its form shows. With --long, the tests also run in Firefox."""
import json
import time
import unittest

from console_data_page import PROBLEM, TEXT, VALUE, WithBuckets, target
from processes import LONG, wait_until


class Editing(WithBuckets):
    def expiry(self, key, bucket=""):
        return int(self.get(key, bucket).headers["Ringkv-Expires-At"] or 0)

    def expect_problem(self, field, part):
        """The problem stands beside its field, in view, and the field has the focus."""
        self.browser.wait_for_text(f"[name={field}][aria-invalid] + {PROBLEM}", part)
        self.assertEqual(self.browser.focused(), field)
        self.assertTrue(self.browser.in_view(PROBLEM))

    def paste(self, text):
        self.browser.each(TEXT, f"""{{ const event = new Event("paste");
            event.clipboardData = {{ getData: () => {json.dumps(text)} }};
            e.dispatchEvent(event); e.setRangeText({json.dumps(text)}); }}""")

    def test_a_merge_keeps_the_last_expiry_of_the_siblings(self):
        for key, ttl in ("permanent", ""), ("lasting", "&ttl=9h"):
            self.send("PUT", target(key) + ttl, "long", {"Ringkv-Context": "none"})
            last = self.expiry(key)
            self.send("PUT", target(key) + "&ttl=20m", "short", {"Ringkv-Context": "none"})
            self.open(key=key)
            self.click("edit")
            self.assertRegex(self.browser.texts("[name=expiry] option:checked")[0],
                             "^Keep: .* UTC$" if ttl else "^Keep: never$")
            self.save(value="long")
            self.assertAlmostEqual(self.expiry(key), last, delta=1000)

    def test_text_in_place_of_a_number_asks_first(self):
        self.update("hits", {"op": "incr", "by": 42})
        self.update("stats", {"op": "incr", "field": "hits", "by": 42})
        for key, action, text in ("hits", "edit", "50\n"), ("hits", "edit", "1,000"), ("stats", "edit-field", "50\n"):
            before = self.get(key).body
            self.open(key=key)
            self.click(action)
            self.fill(value=text)
            self.submit()
            self.browser.wait_for_text("#confirm", "in place of a number")
            self.browser.press("Enter")
            self.assertEqual((self.get(key).body, self.typed()), (before, text))
            self.save(value="50")

    def test_enter_in_an_empty_form_writes_nothing(self):
        self.update("set", {"op": "sadd", "member": "a"})
        self.update("hash", {"op": "hset", "field": "a", "value": "1"})
        self.update("counter", {"op": "incr", "by": 7})
        for key, action, field in (("set", "add", "member"), ("hash", "add", "field"),
                                   ("counter", "increment", "amount")):
            before = self.get(key).body
            self.open(key=key)
            self.browser.page("press", f"[data-action={action}]", "Enter")
            self.browser.press("Enter")
            self.expect_problem(field, "e")
            self.browser.type(" \n")
            self.expect_problem(field, "e")
            self.assertEqual(self.get(key).body, before)

    def test_a_new_key_continues_the_prefix_and_enter_moves_on_to_the_value(self):
        self.open(bucket="mail", prefix="adam/")
        self.browser.page("click", "#data-create")
        self.browser.type("2027-03-01\nhello")
        self.save()
        self.assertEqual(self.get("adam/2027-03-01", "mail").body, b"hello")

    def test_a_key_that_expires_during_an_edit_asks_for_its_expiry(self):
        for bucket in "", "names":
            self.put("fleeting", "7", bucket)
            self.open(bucket=bucket, key="fleeting")
            self.click("edit")
            self.update("fleeting", {"op": "expire", "ttl": "1ms"}, bucket=bucket)
            self.fill(value="8")
            self.submit()
            self.expect_problem("expiry", "has expired")
            self.submit()
            self.expect_problem("expiry", "Choose an expiry.")
            self.assertEqual(self.get("fleeting", bucket).status, 404)
            self.choose("expiry", "after")
            self.save(ttl="1h")
            self.assertAlmostEqual(self.expiry("fleeting", bucket) / 1000, time.time() + 3600, delta=600)

            self.click("increment")
            self.update("fleeting", {"op": "expire", "ttl": "1ms"}, bucket=bucket)
            self.fill(amount="1")
            for _ in range(2):
                self.submit()
                self.browser.wait_for_text(PROBLEM, "has expired")
            self.assertEqual(self.get("fleeting", bucket).status, 404)

    def test_a_wrong_time_is_refused_in_the_words_of_the_form(self):
        for bucket, operation, action in (("", {"op": "sadd", "member": "a"}, "expire"),
                                          ("names", {"op": "set", "value": "a"}, "edit"),
                                          ("sessions", {"op": "set", "value": "a"}, "edit")):
            self.update("timed", operation, {"op": "expire", "ttl": "9h"}, bucket=bucket)
            before = self.expiry("timed", bucket)
            self.open(bucket=bucket, key="timed")
            self.click(action)
            self.choose("expiry", "after")
            for text in "0s", "0", "30", "1 fortnight", "0.0001ms", "":
                self.fill(ttl=text)
                self.submit()
                self.expect_problem("ttl", "Give a time above zero with its unit")
            self.assertEqual(self.expiry("timed", bucket), before)

    def test_emoji_odd_spaces_and_backslashes_stay_text(self):
        text = "I ❤️ builds, 👩‍👩‍👧\u00a0\u3000"
        self.put("motto", text.encode())
        self.open(key="motto")
        self.click("edit")
        self.save(value=self.typed() + r" in C:\x64\bin")
        self.assertEqual(self.get("motto").body.decode(), text + r" in C:\x64\bin")
        self.assertEqual(self.browser.texts(VALUE), [text + r" in C:\x64\bin"])

        self.browser.page("click", "#data-create")
        self.fill(key=r"C:\x64")
        self.submit()
        self.browser.wait_for_text("#confirm", r'\x64 stands for the character "d"')

    def test_pasted_crlf_line_ends_stay_or_the_form_says_that_they_do_not(self):
        self.open()
        self.browser.page("click", "#data-create")
        self.paste("a\r\nb\r\n")
        self.save(key="windows")
        self.assertEqual(self.get("windows").body, b"a\r\nb\r\n")
        self.click("edit")
        self.save(value=self.typed() + "c\n")
        self.assertEqual(self.get("windows").body, b"a\r\nb\r\nc\r\n")

        self.put("unix", "a\nb")
        self.open(key="unix")
        self.click("edit")
        self.paste("c\r\n")
        self.browser.wait_for_text("#data-notation-note", "will be saved as LF")

    def test_a_repeated_save_is_applied_once(self):
        losses = ['await send(); throw new TypeError("the answer is lost");', 'throw new TypeError("it is not sent");']
        for bucket in "", "names":
            for loss in losses:
                for action, fields in ("increment", {"amount": "5"}), ("edit", {"value": "15"}):
                    self.put("once", "10", bucket)
                    self.open(bucket=bucket, key="once")
                    self.around_writes(f"window.fetch = real; {loss}")
                    self.click(action)
                    self.fill(**fields)
                    self.submit()
                    self.browser.wait_for_text(PROBLEM, "The outcome is unknown")
                    self.assertEqual(self.browser.focused(), "data-editor-problem")
                    self.save()
                    self.assertEqual(self.get("once", bucket).body, b"15")

    def lose_save(self, key, action, **fields):
        self.open(key=key)
        self.around_writes('window.fetch = real; throw new TypeError("it is not sent");')
        self.click(action)
        self.fill(**fields)
        self.submit()
        self.browser.wait_for_text(PROBLEM, "The outcome is unknown")

    def test_a_save_is_not_repeated_after_the_key_has_changed(self):
        self.put("late", "first")
        self.lose_save("late", "edit", value="mine")
        self.put("late", "20")
        self.submit()
        self.browser.wait_for_text(PROBLEM, "has changed since your first Save")
        self.assertEqual((self.get("late").body, self.typed()), (b"20", "mine"))

        self.lose_save("late", "increment", amount="5")
        self.send("DELETE", target("late"), "")
        self.submit()
        self.browser.wait_for_text(PROBLEM, "has been deleted or has expired since your first Save")
        self.assertEqual(self.get("late").status, 404)

    def test_an_outcome_that_the_node_can_not_settle_unlocks_the_form(self):
        self.put("lost", "first")
        self.lose_save("lost", "edit", value="mine")
        self.around_writes("""window.fetch = real; return Response.json(
            {error: {code: "UNKNOWN_OUTCOME", outcome: "unknown", message: "lost"}}, {status: 504});""")
        self.submit()
        self.browser.wait_for_text(PROBLEM, "the next Save is a new write")
        self.save(value="changed")
        self.assertEqual(self.get("lost").body, b"changed")

    def test_a_merge_goes_on_after_a_sibling_has_expired(self):
        self.send("PUT", target("pair"), "long", {"Ringkv-Context": "none"})
        self.send("PUT", target("pair") + "&ttl=4s", "short", {"Ringkv-Context": "none"})
        self.open(key="pair")
        self.click("edit")
        wait_until(lambda: self.get("pair").body == b"long", "the sibling's expiry")
        self.save(value="merged")
        self.assertEqual((self.get("pair").body, self.expiry("pair")), (b"merged", 0))

    def test_a_path_as_a_key_and_an_unchanged_expiry_are_not_reported_as_saved(self):
        self.put("plain", "x")
        self.open(key="plain")
        self.click("expire")
        self.submit()
        self.expect_problem("expiry", "Choose another expiry")
        self.open()
        self.browser.page("click", "#data-create")
        self.fill(key=r"C:\x86\bin")
        self.submit()
        self.browser.wait_for_text("#confirm", r"\x86 stands for one byte")

    def test_a_key_that_is_too_long_for_a_url_is_opened_edited_and_deleted(self):
        for bucket in "", "names":
            self.put_many(["long" + "k" * 30_000], bucket)
            self.open(bucket=bucket, prefix="long")
            self.browser.page("click", "#data-keys button")
            self.click("edit")
            self.save(value="new")
            self.wait_for("#data-keys p", ["new"])
            self.click("delete")
            self.answer("yes")
            self.browser.wait_for_text("#data-list-status", "0 keys")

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


@unittest.skipUnless(LONG, "only with --long")
class EditingInFirefox(Editing):
    browser_kind = "firefox"


if __name__ == "__main__":
    unittest.main()
