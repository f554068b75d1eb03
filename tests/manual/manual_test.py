"""The examples of the manual run and print what it shows, and its links lead somewhere."""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import unittest

from pages import anchors_of, code_blocks, commands, prose_of

sys.path.append(str(pathlib.Path(__file__).parents[1] / "cluster"))
from processes import BIN, LONG, ROOT, WAIT_S, clean_environment, free_ports  # noqa: E402

PAGES = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("*/README.md"), *ROOT.glob("tools/*/README.md")]
# These only report. Gossip needs a moment to bring their figures, so they are repeated until they match.
REPORTS = ("kvctl status", "kvctl health", "kvctl explain", "kvctl site list")


def shape_of(output):
    """Hides what differs between runs: numbers with their units, ids, paths, spacing, and the order of lines."""
    # In `explain`, a time is followed by how the copy arrived. A hint and anti-entropy race to bring it.
    hidden = re.sub(r"(?<=\dZ)  .*?  ", " ", output)
    hidden = re.sub(r"(?<!\S)/\S+|\S*\d\S*( (B|KiB|MiB|ms|s)\b)?", "#", hidden)
    return sorted(" ".join(line.split()) for line in hidden.splitlines() if line.strip())


class Shell:
    """Runs commands in a folder that looks like the repository. Variables last from one command to the next."""

    def __init__(self, folder):
        self.folder = folder
        (folder / "tools").symlink_to(ROOT / "tools")
        (folder / "build/release").mkdir(parents=True)
        (folder / "build/release/bin").symlink_to(BIN.resolve())
        (folder / "variables").touch()

    def run(self, command):
        script = f"set -a -o pipefail; . ./variables; {command}\ncode=$?; export -p > variables; exit $code"
        return subprocess.run(["bash", "-c", script], cwd=self.folder, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=3 * WAIT_S,
                              env={**clean_environment(), "no_proxy": "*", "RINGKV_BIN": os.fspath(BIN.resolve())})


class Examples(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def check(self, shell, command, shown):
        deadline = time.monotonic() + (WAIT_S if command.startswith(REPORTS) else 0)
        while shape_of((answer := shell.run(command)).stdout) != shape_of(shown) and time.monotonic() < deadline:
            time.sleep(0.2)
        self.assertEqual((answer.returncode, shape_of(answer.stdout)), (0, shape_of(shown)),
                         f"\n$ {command}\n{answer.stdout}")

    def test_the_shell_examples_print_what_the_pages_show(self):
        *steps, cleanup = commands(ROOT / "docs/getting-started.md")
        self.assertEqual(cleanup[0], "tools/cluster destroy")
        shell = Shell(self.folder)
        self.addCleanup(shell.run, cleanup[0])
        own_ports = f"tools/cluster up --base-port {free_ports(40)[0]}"
        for page in ("consistency", "http", "data-types", "ordered", "consistent", "atomic", "redis", "scripts"):
            steps += commands(ROOT / f"docs/{page}.md")
        for command, shown in [*steps, cleanup]:
            self.check(shell, command.replace("tools/cluster up", own_ports), shown)

    def test_the_restore_drill_prints_what_the_page_shows(self):
        self.check_restore_drill("")

    def test_the_restore_drill_works_with_the_credentials_of_a_cluster_in_the_environment(self):
        self.check_restore_drill("--tls")

    def check_restore_drill(self, cluster_flags):
        shell = Shell(self.folder)
        self.addCleanup(shell.run, "tools/cluster destroy; tools/cluster destroy --dir spare")
        started = shell.run(f'tools/cluster up --nodes 3 --base-port {free_ports(40)[0]} {cluster_flags} && '
                            'eval "$(tools/cluster env)" && PATH=$PWD/build/release/bin:$PATH && '
                            "XDG_STATE_HOME=$PWD/state && kvctl put greeting hello")
        self.assertEqual(started.returncode, 0, started.stdout)
        spare = free_ports(20)[0]
        for command, shown in commands(ROOT / "docs/backup.md"):
            self.check(shell, re.sub(r"\b76(00|11)\b", lambda port: str(spare + int(port[1])), command), shown)

    @unittest.skipUnless(LONG, "for --long")
    def test_the_steps_for_sites_print_what_the_page_shows(self):
        shell = Shell(self.folder)
        self.addCleanup(shell.run, "tools/cluster destroy")
        started = shell.run(f"tools/cluster up --nodes 3 --base-port {free_ports(70)[0]} -- --partitions 256 && "
                            'eval "$(tools/cluster env)" && PATH=$PWD/build/release/bin:$PATH')
        self.assertEqual(started.returncode, 0, started.stdout)
        for command, shown in commands(ROOT / "docs/sites.md"):
            self.check(shell, re.sub(r"--timeout \w+", f"--timeout {2 * WAIT_S}s", command), shown)

    def test_the_first_example_of_the_readme_works(self):
        shell = Shell(self.folder)
        self.addCleanup(shell.run, "tools/cluster destroy")
        self.assertEqual(shell.run(f"tools/cluster up --nodes 3 --base-port {free_ports(40)[0]}").returncode, 0)
        example = next(block for block in code_blocks(ROOT / "README.md", "sh") if "curl" in block)
        answer = shell.run("set -e\n" + example.replace("curl", "curl --silent --fail --noproxy 127.0.0.1"))
        self.assertEqual(answer.returncode, 0, answer.stdout)
        self.assertRegex(answer.stdout, r'"operation_id":"[^"]+"}\s*hello')

    def test_the_cpp_examples_work_on_an_empty_directory_and_again(self):
        outputs = {"README.md": ["hello\n"],
                   "docs/embedding.md": ["ada/001: hello\n", "hello\n", "bread\neggs\nmilk\n",
                                         "Ada expires\nGrace expires\n2 sessions\n", "hello\n",
                                         "[  PASSED  ] 1 test.\n"],
                   "docs/hot-keys.md": ["100 likes\n"], "docs/locks.md": ["page 0\npage 1\n"]}
        self.assertEqual({str(page.relative_to(ROOT)): len(blocks) for page in PAGES
                          if (blocks := code_blocks(page, "cpp"))},
                         {page: len(printed) for page, printed in outputs.items()})
        for page, printed in outputs.items():
            for number, expected in enumerate(printed, 1):
                program = BIN.resolve() / f"example_{pathlib.Path(page).stem.lower()}_{number}"
                folder = tempfile.mkdtemp(dir=self.folder)
                for run in ("first", "second"):
                    with self.subTest(program=program.name, run=run):
                        answer = subprocess.run([program], cwd=folder, capture_output=True, text=True, timeout=WAIT_S)
                        shown = answer.stdout.rpartition("ms total)\n")[2]  # GoogleTest first prints its times.
                        self.assertEqual((answer.returncode, shown), (0, expected), answer.stderr)


class Pages(unittest.TestCase):
    def test_links_lead_to_files_and_headings_that_exist(self):
        links = [(page, *link) for page in PAGES
                 for link in re.findall(r"\]\((?!https?:)([^)#\s]*)#?([^)\s]*)\)", prose_of(page))]
        self.assertGreater(len(links), 50)
        for page, name, anchor in links:
            with self.subTest(page=page.name, link=f"{name}#{anchor}"):
                target = page.parent / name if name else page
                self.assertTrue(target.exists())
                if anchor:
                    self.assertIn(anchor, anchors_of(target))

    def test_the_readme_and_the_architecture_stay_short(self):
        self.assertLessEqual(len((ROOT / "README.md").read_text().split()), 900)
        self.assertLessEqual(len((ROOT / "ARCHITECTURE.md").read_text().split()), 1500)


if __name__ == "__main__":
    unittest.main()
