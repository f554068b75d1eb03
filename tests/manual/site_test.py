"""The site that tools/docs builds is complete, its links lead somewhere, and its search works in a browser."""
import functools
import html.parser
import http.server
import pathlib
import re
import subprocess
import sys
import threading
import unittest
import urllib.parse

from pages import anchors_of

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("cluster", "http")]
from browser import Browser  # noqa: E402
from processes import ROOT, WAIT_S  # noqa: E402

DOCS = ROOT / "docs"
SITE = ROOT / "build/docs"
PAGES = sorted(page.relative_to(DOCS) for page in DOCS.rglob("*.md"))


def docs(*arguments):
    return subprocess.run([ROOT / "tools/docs", *arguments], capture_output=True, text=True, timeout=5 * WAIT_S)


class Document(html.parser.HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.ids, self.headings, self.links, self.resources, self.menu, self.paragraphs = set(), [], [], [], [], []
        self._open = set()
        self.feed(path.read_text())

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        self._open.add(tag)
        self.ids.add(attributes.get("id"))
        if re.fullmatch(r"h\d", tag):
            self.headings.append(attributes.get("id"))
        for name in {"href", "src", "action"} & set(attributes):
            (self.links if tag == "a" else self.resources).append(attributes[name])
        if tag == "a" and "nav" in self._open:
            self.menu.append(attributes["href"])

    def handle_endtag(self, tag):
        self._open.discard(tag)

    def handle_data(self, data):
        if self._open & {"p", "li"} and not self._open & {"code", "nav"}:
            self.paragraphs.append(data)


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        built = docs("--no-install")
        assert built.returncode == 0, built.stderr
        cls.documents = {path.resolve(): Document(path) for path in SITE.rglob("*.html")}

    def document_of(self, page):
        return self.documents[(SITE / page).with_suffix(".html").resolve()]

    def test_every_link_leads_to_a_file_and_an_anchor_of_the_site(self):
        self.assertGreater(len(self.documents), len(PAGES))
        broken = []
        for path, document in self.documents.items():
            for link in map(urllib.parse.urlsplit, document.links + document.resources):
                if link.scheme:
                    continue
                target = (path.parent / urllib.parse.unquote(link.path)).resolve() if link.path else path
                found = target.is_file() and target.is_relative_to(SITE.resolve())
                if not found or (link.fragment and link.fragment not in self.documents[target].ids):
                    broken.append(f"{path.name}: {link.geturl()}")
        self.assertEqual(broken, [], "\n".join(broken))

    def test_the_site_needs_no_other_host_and_no_file_of_this_machine(self):
        self.assertEqual([resource for document in self.documents.values() for resource in document.resources
                          if urllib.parse.urlsplit(resource).netloc], [])
        self.assertEqual([path for path in SITE.rglob("*") if path.is_symlink()], [])

    def test_headings_have_the_anchors_that_github_gives_them(self):
        for page in PAGES:
            with self.subTest(page=page):
                self.assertEqual(self.document_of(page).headings, anchors_of(DOCS / page))

    def test_no_list_table_or_code_block_is_left_as_plain_text(self):
        self.assertEqual([(path.name, text) for path, document in self.documents.items()
                          for text in document.paragraphs if re.search(r"\n *(- |1\. |\|)|```", text)], [])

    def test_every_page_is_in_the_navigation(self):
        menu = self.document_of("index.md").menu
        self.assertEqual([page for page in PAGES if str(page.with_suffix(".html")) not in menu], [])

    def test_the_search_finds_a_word_on_a_desktop_and_on_a_phone(self):
        handler = functools.partial(QuietHandler, directory=SITE)
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        address = f"http://127.0.0.1:{server.server_port}/"
        browser = self.enterContext(Browser())

        def check_page():
            self.assertEqual(browser.errors(), [])
            self.assertEqual([url for _, url in browser.requests() if not url.startswith(address)], [])
            self.assertTrue(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))

        for width in (1440, 360):
            with self.subTest(width=width):
                browser.open(address + "internals/speed.html", width=width)
                check_page()
                browser.page("fill", "[type=search]", "--Garage:")  # The signs are no operators.
                browser.press("Enter")
                browser.page("waitForSelector", "#results a")
                check_page()
                browser.page("click", "#results a")
                browser.page("waitForURL", address + "comparison.html#garage")
                check_page()


class Sources(unittest.TestCase):
    def test_the_index_links_to_every_page(self):
        index = (DOCS / "index.md").read_text()
        self.assertEqual([str(page) for page in PAGES if f"]({page})" not in index], ["index.md"])


class Tool(unittest.TestCase):
    def test_help_and_version(self):
        self.assertIn("Usage: tools/docs", docs("--help").stdout)
        self.assertRegex(docs("--version").stdout, r"^ringkv \w+\n$")

    def test_a_wrong_use_is_refused_with_its_cause(self):
        for arguments, cause in ((["--srve"], "unknown option --srve"), (["--port", "80"], "needs --serve"),
                                 (["--serve", "--port"], "1 to 65535"), (["--serve", "--port", "65536"], "1 to 65535")):
            with self.subTest(arguments=arguments):
                answer = docs(*arguments)
                self.assertEqual(answer.returncode, 2)
                self.assertIn(cause, answer.stderr)


if __name__ == "__main__":
    unittest.main()
