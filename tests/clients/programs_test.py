"""The clients' pages run in projects outside the checkout."""
import pathlib
import tempfile
import unittest

from projects import CLIENTS, ENVIRONMENT, ROOT, output_of, program_of, project_of
from pages import code_blocks
from processes import NODE_MODULES, Node

PAGES = {"typescript": ("typescript.md", "ts"), "go": ("go.md", "go"), "aio": ("asyncio.md", "python")}
GETTING_STARTED = ROOT / "docs/getting-started.md"
# The first Python program uses the blocking module, which is in the same package as ringkv.aio.
FIRST_PROGRAMS = {"typescript": ("hello.mjs", "js"), "go": ("hello.go", "go"), "aio": ("hello.py", "python")}


def example_of(client):
    """Returns the program of the client's page, and the output that the page shows."""
    name, language = PAGES[client]
    return ["".join(code_blocks(ROOT / "docs" / name, kind)) for kind in (language, "text")]


def run_first_program(client, folder, node):
    """Saves the client's program from Getting started in `folder`, and runs the page's commands for it."""
    name, language = FIRST_PROGRAMS[client]
    source, = code_blocks(GETTING_STARTED, language)
    (folder / name).write_text(source)
    script, = (block for block in code_blocks(GETTING_STARTED, "sh") if name in block)
    script = script.replace("$checkout/build/release/lib/libringkv.so.0", ENVIRONMENT["RINGKV_LIBRARY"])
    *installation, start = script.splitlines()
    return output_of("bash", "-ec", "\n".join(["{", *installation, "} >&2", start]), cwd=folder, checkout=str(ROOT),
                     RINGKV_URL=node.url, RINGKV_NODE=node.address, PYTHONPATH="", RINGKV_LIBRARY="",
                     npm_config_offline="true", npm_config_cache=str(folder / "cache"))


class Programs(unittest.TestCase):
    def test_the_first_programs_work_with_the_commands_of_getting_started(self):
        shown, = code_blocks(GETTING_STARTED, "text")
        for client in CLIENTS:
            with self.subTest(client), Node(http=True) as node, tempfile.TemporaryDirectory() as parent:
                folder = pathlib.Path(parent, "hello")
                folder.mkdir()
                self.assertEqual(run_first_program(client, folder, node), shown)

    def test_each_page_prints_what_it_shows(self):
        for client in CLIENTS:
            with self.subTest(client), Node(http=True) as node:
                source, shown = example_of(client)
                self.assertIn("sold out", shown)
                command = program_of(client, "page", source)
                self.assertEqual(output_of(*command, RINGKV_URL=node.url, RINGKV_NODE=node.address), shown)

    @unittest.skipUnless("typescript" in CLIENTS, "RINGKV_CLIENTS leaves it out")
    def test_node_runs_the_typescript_page_without_a_compiler(self):
        source, shown = example_of("typescript")
        file = project_of("typescript") / "shop.mts"
        file.write_text(source)
        with Node(http=True) as node:
            self.assertEqual(output_of("node", file, RINGKV_URL=node.url), shown)

    @unittest.skipUnless("typescript" in CLIENTS, "RINGKV_CLIENTS leaves it out")
    def test_the_tarball_has_the_types_for_its_page_and_works_with_require(self):
        project = project_of("typescript")
        (project / "typed.ts").write_text(example_of("typescript")[0])
        output_of(NODE_MODULES / ".bin/tsc", "--strict", "--noEmit", "--module", "nodenext", "--target", "es2022",
                  "--lib", "es2022", "--skipLibCheck", "--typeRoots", NODE_MODULES / "@types", "--types", "node",
                  "typed.ts", cwd=project)
        self.assertEqual(output_of("node", "-p", "typeof require('ringkv').connect", cwd=project), "function\n")

    @unittest.skipUnless("go" in CLIENTS, "RINGKV_CLIENTS leaves it out")
    def test_the_go_module_passes_its_own_tests(self):
        self.assertRegex(output_of("go", "test", "-count=1", "-vet=off", "./...", cwd=ROOT / "clients/go"), "^ok")


if __name__ == "__main__":
    unittest.main()
