"""The Python example, and the code blocks of the pages about Python, C, watches and modelling."""
import sys
import unittest

from support import LIBRARY, ROOT, TestCase, code_blocks

# Runs behind the blocks of docs/modelling.md, with their functions.
RACES = """
from concurrent.futures import ThreadPoolExecutor

db = ringkv.connect(os.environ["RINGKV_NODE"].split(","))
db.increment("ink", 5, bucket="stock")
with ThreadPoolExecutor(4) as pool:
    sold = sum(pool.map(lambda order: buy(f"c{order}", "ink"), range(12)))
    print(sold, "sold,", db.get("ink", bucket="stock").values, "left")
    list(pool.map(lambda status: db.transact(lambda tx: set_status(tx, "a1", status), timeout=30), "xxyyzz"))
    print(sum(pool.map(lambda user: claim("Grace", b"%d" % user), range(12))), "owner")
assert claim("ada", b"user-1")
index = {entry.key for entry in db.scan(bucket="by-status")}
assert index == {entry.values[0] + b"/" + entry.key for entry in db.scan(bucket="orders")}
print(len(index), "indexed,", len(list(db.scan(bucket="outbox"))), "queued")
"""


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
        self.assert_script_prints("\n".join(blocks), "b'flags/dark' [b'on']\n")

    def test_the_blocks_of_the_modelling_page_run_in_order_and_hold_under_races(self):
        peer = self.open_peer(client_address="127.0.0.1:0")
        script = "\n".join([*code_blocks(ROOT / "docs/modelling.md", "python"), RACES])
        answer = self.run_program(sys.executable, "-c", script, RINGKV_NODE=peer.client_address)
        self.assertEqual((answer.returncode, answer.stderr), (0, ""))
        self.assertEqual(answer.stdout.splitlines(),
                         ["True True False", "[b'packed/a1']", "mail for b'a1'",
                          "{b'pencil': b'2'}", "1", "[b'filled her cart', b'signed up']", "b'paid'",
                          "5 sold, [b'0'] left", "1 owner", "6 indexed, 5 queued"])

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
