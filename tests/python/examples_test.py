"""The Python example, and the code blocks of the pages about Python, C and watches."""
import sys
import unittest

from support import LIBRARY, ROOT, TestCase, code_blocks


class Examples(TestCase):
    def test_three_peers_lose_one_and_keep_their_data(self):
        answer = self.run_program(sys.executable, ROOT / "examples/python/three_peers.py", "data")
        self.assertEqual((answer.returncode, answer.stdout, answer.stderr),
                         (0, "read 100 of 100 keys without n1\n", ""))

    def test_the_blocks_of_the_python_page_run_in_order(self):
        blocks = code_blocks(ROOT / "docs/python.md", "python")
        self.assert_script_prints("\n".join(blocks), "b'user:1' [b'Ada']\n")

    def test_the_blocks_of_the_watch_page_run_in_order(self):
        blocks = code_blocks(ROOT / "docs/watch.md", "python")
        self.assert_script_prints("\n".join(blocks), "[b'on']\n[b'off']\nb'lobby/0042' [b'hello']\n")

    def test_the_program_of_the_c_page_compiles_and_runs(self):
        (self.folder / "hello.c").write_text("\n".join(code_blocks(ROOT / "docs/c-api.md", "c")))
        compiled = self.run_program("gcc", "-std=c99", "-Wall", "-Wextra", "-Wpedantic", "-Werror", "hello.c", "-o",
                                    "hello", f"-I{ROOT}/include", LIBRARY, f"-Wl,-rpath,{LIBRARY.parent}")
        self.assertEqual(compiled.returncode, 0, compiled.stderr)
        for _ in range(2):
            answer = self.run_program("./hello")
            self.assertEqual((answer.returncode, answer.stdout), (0, "hello\n"), answer.stderr)


if __name__ == "__main__":
    unittest.main()
