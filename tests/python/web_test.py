"""A FastAPI application under uvicorn, and under gunicorn with the recipe of docs/python.md."""
import contextlib
import http.client
import json
import os
import signal
import socket
import subprocess
import unittest

from support import ROOT, WAIT_S, TestCase, code_blocks, ringkv, wait_until, waits_at

VIEWS = 200


class Web(TestCase):
    def setUp(self):
        super().setUp()
        self.listener = self.resources.enter_context(socket.create_server(("127.0.0.1", 0)))

    def serve(self, *command):
        environment = {**os.environ, "PYTHONPATH": f"{ROOT}/python:{ROOT}/tests/python", "RINGKV_NODE": ""}
        server = self.resources.enter_context(subprocess.Popen(
            ["/usr/bin/python3", "-m", *command, "--log-level=error", "live_views:app"], cwd=self.folder,
            env=environment, pass_fds=[self.listener.fileno()], start_new_session=True))
        self.resources.callback(lambda: server.poll() is None and os.killpg(server.pid, signal.SIGKILL))
        return server

    @contextlib.contextmanager
    def request(self, method, path):
        with contextlib.closing(http.client.HTTPConnection(*self.listener.getsockname(), timeout=WAIT_S)) as connection:
            connection.request(method, path)
            with connection.getresponse() as response:
                self.assertEqual(response.status, 200)
                yield response

    def ask(self, method, path):
        with self.request(method, path) as response:
            return json.load(response)

    def await_workers(self, count):
        wait_until(lambda: len(list(self.folder.glob("*.ready"))) == count, "the workers have connected")
        return [path.stem for path in self.folder.glob("*.ready")]

    def check_live_views(self):
        self.assertEqual(self.ask("POST", "/votes"), 1)
        node = self.ask("GET", "/node")
        with contextlib.ExitStack() as stack:
            views = [stack.enter_context(self.request("GET", "/votes")) for _ in range(VIEWS)]
            for votes in (1, 2, 3):
                self.assertEqual([view.read(9) for view in views], [b"data: %d\n\n" % votes] * VIEWS)
                wait_until(lambda: waits_at(node) == VIEWS, "all views wait")
                self.assertEqual(self.ask("POST", "/votes"), votes + 1)
        wait_until(lambda: waits_at(node) == 0, "the views' waits have ended")

    def assert_stops_with_votes(self, server, votes):
        server.terminate()
        self.assertEqual(server.wait(WAIT_S), 0)
        with ringkv.open(self.folder / "data") as db:
            self.assertEqual(db.get("votes").values, [votes])

    def test_an_embedded_peer_serves_200_live_views(self):
        server = self.serve("uvicorn", f"--fd={self.listener.fileno()}")
        self.check_live_views()
        self.assert_stops_with_votes(server, b"4")

    def test_gunicorn_workers_share_the_peer_of_their_master_across_a_reload(self):
        recipe, = (block for block in code_blocks(ROOT / "docs/python.md", "python") if "on_starting" in block)
        (self.folder / "gunicorn.conf.py").write_text(recipe)
        server = self.serve("gunicorn", f"--bind=fd://{self.listener.fileno()}", "--workers=2", "--preload",
                            "--worker-class=uvicorn.workers.UvicornWorker")
        workers = self.await_workers(2)
        self.check_live_views()
        server.send_signal(signal.SIGHUP)
        self.await_workers(4)
        wait_until(lambda: not any(os.path.exists(f"/proc/{pid}") for pid in workers), "the old workers have ended")
        self.assertEqual(self.ask("POST", "/votes"), 5)
        self.assert_stops_with_votes(server, b"5")


if __name__ == "__main__":
    unittest.main()
