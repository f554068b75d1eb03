"""kvctl shows UTF-8 as text on a terminal, and nowhere else."""
import base64
import json
import os
import pty
import subprocess
import tty
import unittest

from processes import BIN, DONE, WAIT_S, Node, clean_environment, load
from shown_text import SHOWN

KEY = "café/日本語"
ESCAPED_KEY = r"caf\xc3\xa9/\xe6\x97\xa5\xe6\x9c\xac\xe8\xaa\x9e"


class Terminal(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node("--partitions", "16"))
        rows = "".join(json.dumps({"key_b64": base64.b64encode(key).decode(), "value": "größe\u202e"}) + "\n"
                       for key in SHOWN)
        assert cls.node.kvctl("load", "-", stdin=rows.encode()).returncode == DONE

    def on_terminal(self, *words, **locale):
        """Returns what kvctl writes to a terminal that is both its standard output and its standard error."""
        variables = {name: value for name, value in clean_environment().items() if not name.startswith(("LC_", "LANG"))}
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        tty.setraw(terminal)
        with subprocess.Popen([BIN / "kvctl", "--node", self.node.address, *words], stdout=terminal, stderr=terminal,
                              env={**variables, **locale}) as process:
            os.close(terminal)
            shown = b""
            try:
                while part := os.read(screen, 65536):
                    shown += part
            except OSError:
                pass  # Linux reports the end of a terminal's output as EIO.
            process.wait(WAIT_S)
        return shown.decode()

    def test_scan_shows_visible_characters_and_escapes_all_others(self):
        shown = self.on_terminal("scan")
        self.assertCountEqual(shown.split("\n")[:-1], SHOWN.values())

    def test_the_users_locale_decides(self):
        for locale, expected in (({"LANG": "de_DE.UTF-8"}, KEY), ({"LANG": "de_DE.ISO-8859-1"}, ESCAPED_KEY),
                                 ({"LANG": "C.utf8", "LC_ALL": "C"}, ESCAPED_KEY)):
            self.assertEqual(self.on_terminal("scan", "--prefix", "café", **locale), expected + "\n")

    def test_values_and_messages_are_shown_as_text_too(self):
        for words in (("explain", KEY), ("local-get", "n1", KEY)):
            self.assertIn(r" größe\xe2\x80\xae" + "\n", self.on_terminal(*words))
        self.assertIn("key 'año'", self.on_terminal("get", "año"))

    def test_the_columns_of_hot_keys_stay_aligned(self):
        load(self.node, [(KEY, "größe\u202e")] * 10)
        heading, row = self.on_terminal("hot").splitlines()[:2]
        self.assertTrue(row.startswith(f"'{KEY}'  (default)"), row)
        self.assertEqual(heading.index("bucket"), row.index("(default)") + len("日本語"))

    def test_pipes_and_json_stay_as_they_are(self):
        self.assertEqual(self.node.kvctl("scan", "--prefix", "café").stdout.decode(), ESCAPED_KEY + "\n")
        self.assertIn(rb" gr\xc3\xb6\xc3\x9fe", self.node.kvctl("explain", KEY).stdout)
        self.assertIn(rb"'a\xc3\xb1o'", self.node.kvctl("get", "año").stderr)
        self.assertEqual(self.on_terminal("--json", "scan"), self.node.kvctl("--json", "scan").stdout.decode())


if __name__ == "__main__":
    unittest.main()
