"""A headless browser with one page, driven through browser.cjs.

Set RINGKV_CHROMIUM or RINGKV_FIREFOX if that browser is not on the PATH.
"""
import argparse
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time
import unittest

from processes import ROOT, WAIT_S

MARKUP = "<img src=x onerror=alert(1)>"  # A page must show it as text.
PROGRAMS = {"chromium": "chromium", "firefox": "firefox-esr"}


class Browser:
    screenshot_folder = None

    def __init__(self, kind="chromium"):
        self.kind = kind

    def __enter__(self):
        program = os.environ.get(f"RINGKV_{self.kind.upper()}") or shutil.which(PROGRAMS[self.kind])
        modules = ROOT / "build/javascript/node_modules"
        assert program and modules.exists(), f"{self.kind} or Playwright is missing: see tools/install-packages --help"
        script = pathlib.Path(__file__).with_suffix(".cjs")
        self.driver = subprocess.Popen(["node", script, self.kind, program], text=True,
                                       encoding="utf-8", stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                       env={**os.environ, "NODE_PATH": str(modules)})
        return self

    def __exit__(self, *_):
        self.driver.communicate(timeout=WAIT_S)

    def command(self, *words):
        print(json.dumps(words), file=self.driver.stdin, flush=True)
        answer = json.loads(self.driver.stdout.readline() or '{"error": "the browser driver has exited"}')
        assert "error" not in answer, answer["error"]
        return answer["result"]

    def open(self, url, documents=None, width=1280):
        """`documents` maps names such as "status" to the answers that the page gets in place of the node's."""
        self.page("setViewportSize", {"width": width, "height": 800})
        if self.kind == "chromium":
            self.page("emulateMedia", {"colorScheme": "light"})
        self.command("open", url, documents, WAIT_S * 1000)

    def page(self, method, *parameters):
        """Calls a method of Playwright's Page."""
        self.command("page", method, *parameters)

    def press(self, *keys):
        for key in keys:
            self.command("press", key)

    def type(self, text):
        self.command("type", text)

    def evaluate(self, expression):
        return self.command("evaluate", expression)

    def each(self, selector, expression):
        """The value of a JavaScript expression for each element `e` that matches."""
        return self.evaluate(f"[...document.querySelectorAll({json.dumps(selector)})].map(e => {expression})")

    def texts(self, selector):
        return self.each(selector, "e.textContent")

    def wait_for_text(self, selector, part, seconds=WAIT_S):
        """Returns the whole text of the first element that matches and contains `part`."""
        deadline = time.monotonic() + seconds
        while True:
            texts = self.texts(selector)
            if found := [text for text in texts if part in text]:
                return found[0]
            assert time.monotonic() < deadline, f"{selector} does not show {part!r} after {seconds} s, but {texts}"
            time.sleep(0.1)

    def in_view(self, selector):
        """Whether the user sees all of the first element that matches, without scrolling."""
        return self.each(selector, """{ const { left, right, top, bottom } = e.getBoundingClientRect();
            const middle = (left + right) / 2;
            return right <= innerWidth && [top + 2, bottom - 2].every(
                y => e.contains(document.elementFromPoint(middle, y))); }""")[0]

    def focused(self):
        """The name of the control that has the focus, or else its id."""
        return self.evaluate("document.activeElement.name || document.activeElement.id")

    def overflow(self):
        """The pixels by which the page is wider than its window."""
        return self.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth")

    def screenshot(self, name):
        """Saves a picture of the whole page, if the tests run with `--screenshots FOLDER`."""
        if self.screenshot_folder:
            self.page("screenshot", {"path": str(self.screenshot_folder / f"{name}.png"), "fullPage": True})

    def errors(self):
        """Errors and warnings on the browser's console, uncaught exceptions and dialogs since the page was opened."""
        return self.command("events")["errors"]

    def requests(self):
        """The method and the URL of each request since the page was opened."""
        return self.command("events")["requests"]


def main_with_screenshots():
    """Like unittest.main, but it also takes `--screenshots FOLDER`."""
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--screenshots", type=pathlib.Path)
    arguments, others = parser.parse_known_args()
    Browser.screenshot_folder = arguments.screenshots
    unittest.main(argv=[sys.argv[0], *others])
