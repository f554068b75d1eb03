"""examples/service grows from three processes to five and shrinks again, under load."""
import collections
import concurrent.futures
import itertools
import signal
import socket
import subprocess
import threading
import unittest

from processes import BIN, ROOT, WAIT_S, free_ports, wait_until
from projects import InScratchFolder

USERS = 4


def ask(port, line):
    with socket.create_connection(("127.0.0.1", port), timeout=WAIT_S) as connection:
        connection.sendall(line.encode() + b"\n")
        with connection.makefile() as reply:
            answer = reply.readline().strip()
    if not answer.startswith("ok"):
        raise AssertionError(f"port {port} has answered {line!r} with {answer!r}")
    return answer[3:]


class Balancer:
    """Sends each request to the next process, and lets one finish its requests before it is removed."""

    def __init__(self):
        self.changed = threading.Condition()
        self.ports = []
        self.open = collections.Counter()
        self.served = collections.Counter()
        self.turns = itertools.count()

    def ask(self, line):
        with self.changed:
            port = self.ports[next(self.turns) % len(self.ports)]
            self.open[port] += 1
        try:
            return ask(port, line)
        finally:
            with self.changed:
                self.open[port] -= 1
                self.served[port] += 1
                self.changed.notify_all()

    def remove(self, port):
        with self.changed:
            self.ports.remove(port)
            self.changed.wait_for(lambda: self.open[port] == 0)


class Service(InScratchFolder):
    def setUp(self):
        super().setUp()
        ports = free_ports(10)
        self.ports, self.peers = ports[:5], [f"127.0.0.1:{port}" for port in ports[5:]]
        self.processes = {}
        self.balancer = Balancer()
        self.load_ends = threading.Event()

    def start(self, *numbers):
        for number in numbers:
            command = [BIN / "example_service", f"n{number}", str(self.ports[number]), self.peers[number],
                       *self.peers[:3]]
            process = self.enterContext(subprocess.Popen(command, cwd=self.scratch, stdout=subprocess.PIPE, text=True))
            self.addCleanup(process.kill)
            self.processes[number] = process
        for number in numbers:
            self.assertEqual(self.processes[number].stdout.readline(), "serving\n")
            self.balancer.ports.append(self.ports[number])

    def end(self, how, *numbers):
        for number in numbers:
            self.balancer.remove(self.ports[number])
            self.processes[number].send_signal(how)
        for number in numbers:
            self.assertEqual(self.processes[number].wait(5 * WAIT_S), 0)

    def chat(self, user):
        """Each message must be in the inbox at once, whichever process is asked."""
        for sent in itertools.count(1):
            session = self.balancer.ask(f"login {user}")
            self.balancer.ask(f"send {session} {user} {sent:06} hello")
            self.assertEqual(self.balancer.ask(f"inbox {session}"), str(sent))
            if self.load_ends.wait(0.02):
                return sent

    def reporter(self):
        return self.balancer.ask("report").partition(" ")[0]

    def test_no_request_fails_from_three_processes_to_five_and_back(self):
        self.start(0, 1, 2)
        with concurrent.futures.ThreadPoolExecutor(USERS) as pool:
            chats = [pool.submit(self.chat, f"user{number}") for number in range(USERS)]

            def wait_for(condition, what):
                wait_until(lambda: any(chat.done() for chat in chats) or condition(), what)

            try:
                wait_for(lambda: self.balancer.served.total() > 300 and self.reporter(), "the first load")
                self.start(3, 4)
                wait_for(lambda: self.balancer.served[self.ports[4]] > 300, "load on the new processes")
                # The process with the job is one of those that go.
                first = int(self.reporter()[1:])
                self.end(signal.SIGUSR1, first, 3 if first == 4 else 4)
                wait_for(lambda: self.reporter() != f"n{first}", "another process to run the job")
            finally:
                self.load_ends.set()
            sessions = sum(chat.result() for chat in chats)
        wait_until(lambda: self.balancer.ask("report").endswith(f" counts {sessions}"), "the job to count all sessions")
        self.end(signal.SIGTERM, *(self.ports.index(port) for port in self.balancer.ports))

    def test_the_example_is_short(self):
        self.assertLess(len((ROOT / "examples/service/main.cc").read_text().splitlines()), 200)


if __name__ == "__main__":
    unittest.main()
