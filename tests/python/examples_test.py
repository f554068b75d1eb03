"""The Python example, and the code blocks of the pages about Python, C, watches and modelling."""
import os
import sys
import unittest

from support import LIBRARY, ROOT, TestCase, code_blocks

from pages import commands
from processes import BIN

# Runs behind the blocks of docs/modelling.md, with their functions.
RACES = """
from concurrent.futures import ThreadPoolExecutor

db = ringkv.connect(os.environ["RINGKV_NODE"].split(","))
db.increment("ink", 5, bucket="stock")
with ThreadPoolExecutor(4) as pool:
    sold = sum(pool.map(lambda order: buy(f"d{order}", "ink", 1), range(12)))
    print(sold, "sold,", db.get("ink", bucket="stock").values, "left")
    list(pool.map(lambda status: set_status("a1", status), "xxyyzz"))
    print(sum(pool.map(lambda user: claim("Grace", b"%d" % user), range(12))), "owner")
    sent = []
    list(pool.map(work, [sent.append] * 4))
assert claim("ada", b"user-1")
db.put("spent", b'{"run_at": 0, "tries": 8}', bucket="jobs")
work(sent.append)
assert [entry.key for entry in db.scan(bucket="jobs")] == [b"spent"] and not list(db.scan(bucket="jobs", index="due"))
print(len(list(db.scan(bucket="orders", index="by-status"))), "indexed,", len(sent), "sent")
"""


class Examples(TestCase):
    def test_three_peers_lose_one_and_keep_their_data(self):
        answer = self.run_program(sys.executable, ROOT / "examples/python/three_peers.py", "data")
        self.assertEqual((answer.returncode, answer.stdout, answer.stderr),
                         (0, "read 100 of 100 keys without n1\n", ""))

    def test_the_blocks_of_the_python_page_run_in_order(self):
        blocks = code_blocks(ROOT / "docs/python.md", "python")
        self.assert_script_prints("\n".join(blocks), "{'visits': 2} 1 False\nb'user:1' b'Ada'\n")

    def test_the_blocks_of_the_watch_page_run_in_order(self):
        blocks = code_blocks(ROOT / "docs/watch.md", "python")
        self.assert_script_prints("\n".join(blocks), "b'flags/dark' [b'on']\n")

    def test_the_blocks_of_the_modelling_page_run_in_order_and_hold_under_races(self):
        peer = self.open_peer(client_address="127.0.0.1:0")
        script = "\n".join([*code_blocks(ROOT / "docs/modelling.md", "python"), RACES])
        answer = self.run_program(sys.executable, "-c", script, RINGKV_NODE=peer.client_address)
        self.assertEqual((answer.returncode, answer.stderr), (0, ""))
        self.assertEqual(answer.stdout.splitlines(),
                         ["True True False", "[b'a1']", "b'c3' b'b2'", "[b'b2', b'c3', b'a1']",
                          "mail for a1", "mail for b2", "mail for c3", """b'{"user": "ada"}'""", "None",
                          "{b'pencil': b'2'}", "1", "b'1'", "[b'filled her cart', b'signed up']", "b'paid'",
                          "5 sold, [b'0'] left", "1 owner", "8 indexed, 5 sent"])

    def test_the_sql_of_the_modelling_page_prints_what_it_shows(self):
        page, peer = ROOT / "docs/modelling.md", self.open_peer(client_address="127.0.0.1:0")
        variables = {"RINGKV_NODE": peer.client_address, "PATH": f"{BIN.resolve()}:{os.environ['PATH']}"}
        self.run_program(sys.executable, "-c", "\n".join(code_blocks(page, "python")), **variables).check_returncode()
        dump, query = commands(page)
        for command, shown in (dump, query):
            answer = self.run_program("sh", "-c", command, **variables)
            self.assertEqual((answer.returncode, answer.stdout), (0, shown), answer.stderr)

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
