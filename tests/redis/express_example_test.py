"""examples/express on three real nodes."""
import http.cookiejar
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request

from processes import LONG, NODE_MODULES, ROOT, WAIT_S, Cluster, wait_until

EXAMPLE = ROOT / "examples/express"


class Browser:
    def __init__(self, url):
        self.url = url
        self.cookies = http.cookiejar.CookieJar()
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                                  urllib.request.HTTPCookieProcessor(self.cookies))

    def open(self, path="/", form=None):
        """Returns the JSON of the answer, or the status of an error. A form makes the request a POST."""
        try:
            with self.opener.open(self.url + path, data=form, timeout=WAIT_S) as answer:
                return json.load(answer)
        except urllib.error.HTTPError as error:
            with error:
                return error.code


class Packages(unittest.TestCase):
    def test_the_example_asks_for_the_versions_that_are_tested(self):
        wanted = json.loads((EXAMPLE / "package.json").read_text())["dependencies"]
        tested = json.loads((ROOT / "tools/javascript/package.json").read_text())["devDependencies"]
        self.assertEqual(wanted, {name: tested[name] for name in wanted})


class Logins(unittest.TestCase):
    tls = False

    def setUp(self):
        self.cluster = self.enterContext(Cluster(nodes=3, resp=True, tls=self.tls))
        prefix = f"rediss://default:{self.cluster.token}@" if self.tls else "redis://"
        urls = [f"{prefix}{node.resp_address}" for node in self.cluster.live()]
        project = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (project / "node_modules").symlink_to(NODE_MODULES)  # `import` ignores NODE_PATH.
        app = self.enterContext(subprocess.Popen(
            ["node", shutil.copy(EXAMPLE / "app.mjs", project), *urls], stdout=subprocess.PIPE, text=True,
            env=os.environ | {"PORT": "0", "SESSION_SECRET": "only for this test",
                              "NODE_EXTRA_CA_CERTS": str(self.cluster.ca_file or "")}))
        self.addCleanup(app.kill)
        line = app.stdout.readline()
        self.assertRegex(line, "^listening on ")
        self.url = line.split()[-1]

    def log_in(self, user):
        browser = Browser(self.url)
        self.assertEqual(browser.open(), 401)
        self.assertEqual(browser.open("/login", f"user={user}".encode()), {"user": user})
        return browser

    def visit(self, browser, user, visits):
        """Returns the node that the application used."""
        page = browser.open()
        self.assertIsInstance(page, dict)
        self.assertEqual((page["user"], page["visits"]), (user, visits))
        return next(node for node in self.cluster.nodes.values() if node.resp_address == page["node"])

    def test_they_survive_the_death_of_the_node_in_use(self):
        # With this many sessions, the killed node is almost surely the first owner of some.
        browsers = {user: self.log_in(user) for user in (f"user{i}" for i in range(12))}
        for user, browser in browsers.items():
            used = self.visit(browser, user, 1)

        used.end(signal.SIGKILL)
        # Until the others notice, they can forward a write to it, whose outcome is then unknown.
        wait_until(lambda: all(self.cluster.states(node).get(used.name, "up") != "up" for node in self.cluster.live()),
                   "the others to miss it")

        for visits in (2, 3):
            for user, browser in browsers.items():
                self.assertIsNot(self.visit(browser, user, visits), used)
        late = self.log_in("late")
        self.assertEqual(late.open("/logout", b""), {})
        self.assertEqual(late.open(), 401)
        self.assertEqual(len(self.cluster.live()[0].kvctl("scan", "--prefix", "sess:").stdout.splitlines()), 12)

    @unittest.skipUnless(LONG, "for --long")
    def test_they_survive_a_node_that_stops_answering(self):
        browser = self.log_in("ada")
        used = self.visit(browser, "ada", 1)

        used.freeze()

        self.assertIsNot(self.visit(browser, "ada", 2), used)


@unittest.skipUnless(LONG, "for --long")
class LoginsWithTls(Logins):
    tls = True


if __name__ == "__main__":
    unittest.main()
