"""The man pages and the completion scripts that are generated from the programs' help."""
import os
import pathlib
import pty
import re
import select
import subprocess
import sys
import tempfile
import unittest

from processes import BIN, ROOT, WAIT_S

PROGRAMS = ["kvbench", "kvctl", "kvnode", "kvsim", "ringlab"]
FOLDER = None  # holds share/, and is the shells' working directory


def setUpModule():
    global FOLDER
    FOLDER = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    subprocess.run([sys.executable, ROOT / "packaging/describe_programs.py", FOLDER / "share"], check=True)
    (FOLDER / "node one.toml").touch()
    (FOLDER / "sheet").touch()


class ManPages(unittest.TestCase):
    def page(self, program):
        done = subprocess.run(["groff", "-man", "-ww", "-Tutf8", "-P-cbou", FOLDER / f"share/man/man1/{program}.1"],
                              capture_output=True, encoding="utf-8", check=True)
        self.assertEqual(done.stderr, "")
        return " ".join(done.stdout.split())

    def test_each_page_has_every_flag_of_the_help(self):
        for program in PROGRAMS:
            with self.subTest(program):
                help_text = subprocess.check_output([BIN / program, "--help"], encoding="utf-8")
                flags = set(re.findall(r"--[a-z][a-z0-9-]*", help_text))
                self.assertIn("--version", flags)
                self.assertEqual(flags - set(re.findall(r"--[a-z][a-z0-9-]*", self.page(program))), set())

    def test_the_pages_have_inner_verbs_details_and_exit_codes(self):
        self.assertIn("kvctl fault disk-full [FLAG...] NODE STATE Simulate a full disk", self.page("kvctl"))
        self.assertIn(r"with \xHH escapes", self.page("kvctl"))
        self.assertIn("Variable: RINGKV_DISK_RESERVE", self.page("kvnode"))
        self.assertIn("EXIT CODES 0 The node stopped on a signal", self.page("kvnode"))


class CompletionCases:
    """Types into a real shell on a terminal. SETUP loads the completion, and makes Ctrl-T print the line."""

    @classmethod
    def setUpClass(cls):
        cls.terminal, device = pty.openpty()
        cls.addClassCleanup(os.close, cls.terminal)
        shell = subprocess.Popen(["setsid", "--ctty", *cls.SHELL], stdin=device, stdout=device, stderr=device,
                                 cwd=FOLDER, env={"PATH": os.environ["PATH"], "TERM": "vt100", "LC_ALL": "C.UTF-8",
                                                  "HOME": str(FOLDER)})
        os.close(device)
        cls.addClassCleanup(shell.wait)
        cls.addClassCleanup(shell.kill)
        cls.send(cls.SETUP + "; printf '<%s>' '<ready>'\n")

    @classmethod
    def send(cls, keys):
        """Returns what the shell prints next between << and >>."""
        os.write(cls.terminal, keys.encode())
        output = b""
        while not (answer := re.search(rb"<<(.*?)>>", output)):
            if not select.select([cls.terminal], [], [], WAIT_S)[0]:
                raise AssertionError(f"the shell printed only {output!r}")
            output += os.read(cls.terminal, 65536)
        return answer[1].decode()

    def assert_completes(self, typed, added):
        self.assertEqual(self.send(f"\x15{typed}\t\x14").rstrip(" ="), typed + added)

    def test_verbs_and_inner_verbs(self):
        self.assert_completes("kvctl loca", "l-get")
        self.assert_completes("kvctl plan com", "mit")
        self.assert_completes("kvctl wait hi", "nts-drained")
        self.assert_completes("ringlab spr", "ead")

    def test_a_verb_has_its_own_flags_and_the_global_ones(self):
        self.assert_completes("kvctl put key value --op-", "id")
        self.assert_completes("kvctl plan leave n4 --fo", "rce")
        self.assert_completes("kvctl plan show --js", "on")
        self.assert_completes("kvctl get key --op-", "")

    def test_the_value_of_a_flag_is_not_taken_for_a_verb(self):
        self.assert_completes("kvctl --bucket plan loca", "l-get")
        self.assert_completes("kvctl --bucket=plan loca", "l-get")
        self.assert_completes("kvctl --node 127.0.0.1:7401 --json plan com", "mit")
        self.assert_completes("kvctl --bucket loc", "")

    def test_a_key_is_not_taken_for_a_verb(self):
        self.assert_completes("kvctl get loc", "")
        self.assert_completes("kvctl put plan --op-", "id")

    def test_choices(self):
        self.assert_completes("kvctl put --w q", "uorum")
        self.assert_completes("kvnode --durability=b", "uffered")
        self.assert_completes("kvsim --mode l", "iveness")
        self.assert_completes("kvbench --workload mix", "ed")
        self.assert_completes("kvbench --workload g", "et")

    def test_files_and_directories(self):
        self.assert_completes("kvnode --config no", r"de\ one.toml")
        self.assert_completes("kvnode --data sh", "are/")


class Bash(CompletionCases, unittest.TestCase):
    SHELL = ["bash", "--norc", "-i"]
    SETUP = r"""for file in share/bash-completion/completions/*; do . $file; done
        show() { printf '<%s>' "<$READLINE_LINE>"; }; bind -x '"\C-t": show'"""


class Zsh(CompletionCases, unittest.TestCase):
    SHELL = ["zsh", "--no-rcs", "-i"]
    SETUP = r"""fpath+=($PWD/share/zsh/vendor-completions); autoload compinit; compinit -u -D; bindkey -e
        show() { printf '<%s>' "<$BUFFER>"; }; zle -N show; bindkey '^T' show"""


if __name__ == "__main__":
    unittest.main()
