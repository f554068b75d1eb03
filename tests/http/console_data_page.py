"""Base classes for the tests of the console's Data page, each with a node and a browser of its own."""
import base64
import unittest
import urllib.parse

from browser import Browser
from processes import DONE, Cluster, wait_until
from support import request

VALUE = "#data-state pre"
TEXT = "#data-editor textarea"
PROBLEM = "#data-editor-problem"


def target(key, bucket=""):
    key_b64 = base64.urlsafe_b64encode(key.encode() if isinstance(key, str) else key)
    return "/v1/kv?" + urllib.parse.urlencode({"key_b64": key_b64, "bucket": bucket})


class DataPage(unittest.TestCase):
    browser_kind = "chromium"
    tls = False

    @classmethod
    def setUpClass(cls):
        cls.browser = cls.enterClassContext(Browser(cls.browser_kind))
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

    def around_writes(self, code):
        """The page's writes run `code`, in which `send()` makes the request and `real` is the browser's fetch."""
        self.browser.evaluate(f"""{{ const real = fetch; window.fetch = async (url, options) => {{
            const send = () => real(url, options);
            if (options.method === "GET") return send();
            {code} }}; }} null""")


class WithBuckets(DataPage):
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
