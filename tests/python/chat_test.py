"""The example in examples/chat."""
import itertools
import json
import os
import signal
import subprocess
import sys
import unittest

from support import ROOT, WAIT_S, Cluster, TestCase, ringkv, wait_until, waits_at

CHAT = ROOT / "examples/chat/chat.py"
sys.path.append(str(CHAT.parent))
import chat  # noqa: E402


class OnThreeNodes(TestCase):
    def start(self, *words, **streams):
        process = self.resources.enter_context(
            subprocess.Popen([sys.executable, CHAT, "--nodes", self.nodes, *words], text=True,
                             env={**os.environ, "PYTHONPATH": str(ROOT / "python")},
                             preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL), **streams))
        self.resources.callback(process.kill)
        return process

    def test_the_live_view_shows_each_message_once_although_its_node_is_killed(self):
        cluster = self.resources.enter_context(Cluster(3))
        self.nodes = ",".join(node.address for node in cluster.live())
        self.assertEqual(self.start("send", "eve", "welcome").wait(WAIT_S), 0)
        screen = self.folder / "screen"
        viewer = self.start("live", stdout=self.resources.enter_context(screen.open("w")))
        writers = {name: self.start("send", name, stdin=subprocess.PIPE) for name in ("ada", "bob")}

        def shown():
            return screen.read_text().replace(" (late)", "").splitlines()

        def say(numbers):
            for writer in writers.values():
                print(*numbers, sep="\n", file=writer.stdin, flush=True)

        wait_until(shown, "the history")
        say(range(10))
        wait_until(lambda: len(shown()) >= 21, "the first messages")
        hosts = []
        wait_until(lambda: hosts.extend(node for node in cluster.live() if waits_at(node.address)) or hosts,
                   "the live view to wait")
        say(range(10, 20))
        hosts[0].end(signal.SIGKILL)
        say(range(20, 30))
        for writer in writers.values():
            writer.stdin.close()
            self.assertEqual(writer.wait(WAIT_S), 0)
        wait_until(lambda: len(shown()) >= 61, "all messages")
        self.assertCountEqual(shown(), ["eve: welcome", *(f"{name}: {n}" for name in writers for n in range(30))])
        lines = []
        for command, line in (("send eve by", "by"), ("edit eve bye", "bye (edited)"), ("delete eve", "bye (deleted)")):
            self.assertEqual(self.start(*command.split()).wait(WAIT_S), 0)
            lines.append(f"eve: {line}")
            wait_until(lambda: shown()[61:] == lines, line)
        viewer.send_signal(signal.SIGINT)
        self.assertEqual(viewer.wait(WAIT_S), 130)

        with ringkv.connect(self.nodes) as db:
            stored = [str(chat.Message.of(entry)) for entry in db.scan("lobby/", bucket="chat")]
        for name in writers:
            self.assertEqual([line for line in stored if line.startswith(name)], [f"{name}: {n}" for n in range(30)])
        history, _ = self.start("history", stdout=subprocess.PIPE).communicate(timeout=WAIT_S)
        self.assertEqual(history.splitlines(), stored[-20:])


class LiveView(TestCase):
    def test_late_edited_and_deleted_messages_are_shown_once_and_marked(self):
        db = self.open_peer()
        db.create_bucket("chat", separator="/")

        def store(number, text):
            db.put(f"lobby/{number:012}-0", json.dumps({"author": "ada", "text": text}).encode(), bucket="chat")

        for number in (1, *range(3, 152)):
            store(number, str(number))
        room = chat.Room(db, "lobby")
        view = map(str, room.live())
        self.assertEqual(list(itertools.islice(view, 20)), [f"ada: {number}" for number in range(132, 152)])
        store(2, "overtaken by 149")
        self.assertEqual(next(view), "ada: overtaken by 149 (late)")
        store(1, "first")
        self.assertEqual(next(view), "ada: first (edited)")
        store(1, "first")  # A repeated put shows nothing.
        room.delete("ada")
        self.assertEqual(next(view), "ada: 151 (deleted)")
        with self.assertRaisesRegex(LookupError, "none of the latest 20 messages is from bob"):
            room.edit("bob", "hello")
        room.send("bob", "\x1b[2J")
        self.assertEqual(next(view), "bob: ?[2J")
        room.send("bob", "bye")
        self.assertEqual(next(view), "bob: bye")
        db.put("lobby/999999999999-0", b"junk", bucket="chat")
        self.assertEqual(next(view), "?: (this entry is not a message)")

    def test_the_view_ends_with_an_error_when_the_room_outgrows_its_mirror(self):
        db = self.open_peer()
        db.create_bucket("chat", separator="/")
        room = chat.Room(db, "lobby")
        room.send("ada", "hello")
        view = room.live()
        next(view)
        for _ in range(35):
            room.send("ada", "x" * 1_000_000)
        with self.assertRaisesRegex(ringkv.Error, "limit of a watch or mirror"):
            list(view)


if __name__ == "__main__":
    unittest.main()
