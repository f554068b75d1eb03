"""kvctl lock: its command line, the processes of its command, and failures of holders and nodes."""
import base64
import contextlib
import fcntl
import json
import os
import pathlib
import select
import signal
import socket
import subprocess
import tempfile
import termios
import unittest

from following import done, wait_for_waits
from processes import BIN, DONE, FAILED, WAIT_S, WRONG_USE, Cluster, Node, clean_environment, wait_until

BUSY, LEASE_LOST = 1, 125
LONG_LEASE = ("--lease", "1h")  # A test that sits out this lease fails.
SHORT_LEASE = ("--lease", "3s")
# It prints its token, the guard's pid, its own pid, and that of a child in another session. Both ignore SIGTERM.
STUBBORN = 'trap "" TERM; setsid sleep 600 & echo $RINGKV_LOCK_TOKEN $PPID $$ $!; wait'


def state_of(pid):
    """Returns the letter that ps shows, or None if there is no such process."""
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    except OSError:
        return None


def is_running(pid):
    return state_of(pid) not in (None, "Z")


class LockTest(unittest.TestCase):
    def words(self, *words, address=None):
        return [BIN / "kvctl", "--node", address or self.node.address, "--bucket", "locks", "lock", self.id(), *words]

    def lock(self, *words, stdin=""):
        return subprocess.run(self.words(*words), input=stdin, capture_output=True, text=True, timeout=WAIT_S,
                              env=clean_environment())

    def start(self, script, *flags, address=None, **settings):
        settings = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **settings}
        words = self.words(*flags, "--", "sh", "-c", script, address=address)
        process = self.enterContext(subprocess.Popen(words, bufsize=0, start_new_session=True, env=clean_environment(),
                                                     **settings))
        self.addCleanup(process.kill)
        return process

    def line_of(self, process):
        self.assertTrue(select.select([process.stdout], [], [], WAIT_S)[0], "the command printed nothing")
        return process.stdout.readline().decode().strip()

    def start_stubborn(self, *flags):
        """Returns kvctl, the token, the guard's pid, and the pids of the command and its child."""
        holder = self.start(STUBBORN, *flags)
        token, guard, *pids = map(int, self.line_of(holder).split())
        return holder, token, guard, pids

    def stored(self):
        return json.loads(self.node.kvctl("--bucket", "locks", "--json", "get", self.id()).stdout)

    def assert_successor_runs_alone(self, token, pids):
        alive = " || ".join(f"kill -0 {pid}" for pid in pids)
        answer = self.lock("--", "sh", "-c", f"echo $RINGKV_LOCK_TOKEN; ! ({alive}) 2>/dev/null")
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        self.assertGreater(int(answer.stdout), token)

    def assert_lost(self, holder):
        self.assertEqual(holder.wait(WAIT_S), LEASE_LOST)
        self.assertIn(b"the lease was lost", holder.stderr.read())


class OneNode(LockTest):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node())
        done(cls.node, "bucket", "create", "locks", "--conflict", "consistent")

    def test_the_command_gets_its_words_its_input_and_the_lock_s_variables(self):
        words = ["--help", "--", "[a,b]", "", "++", "-5", "--bucket=", "status"]
        script = 'printf "<%s>" "$@" "$(cat)" $RINGKV_LOCK_NAME $RINGKV_LOCK_BUCKET; exit 42'
        answer = self.lock("--", "sh", "-c", script, "sh", *words, stdin="input")
        printed = "".join(f"<{word}>" for word in (*words, "input", self.id(), "locks"))
        self.assertEqual((answer.returncode, answer.stdout, answer.stderr), (42, printed, ""))
        self.assertEqual(self.stored()["values"], [])

    def test_a_key_named_lock_is_an_ordinary_word_for_other_verbs(self):
        done(self.node, "put", "--", "lock", "-x")
        self.assertEqual(self.node.kvctl("get", "lock").stdout, b"-x")

    def test_exit_codes_are_those_of_a_shell(self):
        for command, code in ((["/no/such/program"], 127), (["/"], 126), (["sh", "-c", "kill -USR1 $$"], 138)):
            self.assertEqual(self.lock(*LONG_LEASE, "--", *command).returncode, code)

    def test_wrong_uses_name_their_cause_and_run_nothing(self):
        for words, cause in (((), "COMMAND is required"), (("--",), "COMMAND is required"),
                             (("echo",), "put -- before"), (("extra", "--", "echo"), "one argument too many"),
                             (("--lease", "999ms", "--", "echo"), "between 1s and 1h"),
                             (("--lease", "61m", "--", "echo"), "between 1s and 1h"),
                             (("--wait", "366d", "--", "echo"), "at most 365d"),
                             (("--bucket", "", "--", "echo"), "kvctl bucket create NAME --conflict consistent"),
                             (("--bucket", "nowhere", "--", "echo"), "create nowhere --conflict consistent")):
            with self.subTest(words):
                answer = self.lock(*words)
                self.assertEqual((answer.returncode, answer.stdout), (WRONG_USE, ""))
                self.assertIn(cause, answer.stderr)

    def test_a_second_holder_waits_for_the_release_or_gives_up(self):
        holder = self.start("echo $RINGKV_LOCK_TOKEN; read line", *LONG_LEASE)
        token = int(self.line_of(holder))
        self.assertEqual(self.stored()["revision"], token)
        for wait in ("0", "100ms"):
            answer = self.lock("--wait", wait, "--", "echo")
            self.assertEqual((answer.returncode, answer.stdout), (BUSY, ""))
            self.assertIn(f"pid {holder.pid} on ", answer.stderr)
        wait_for_waits(0, self.node)
        waiter = self.start("echo $RINGKV_LOCK_TOKEN")
        wait_for_waits(1, self.node)
        holder.stdin.write(b"\n")
        self.assertGreater(int(self.line_of(waiter)), token)
        self.assertEqual((holder.wait(WAIT_S), waiter.wait(WAIT_S)), (DONE, DONE))

    def test_a_waiter_under_nohup_ignores_sighup(self):
        self.line_of(self.start("echo ready; read line", *LONG_LEASE))
        wait_for_waits(0, self.node)
        waiter = self.start("true", preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_IGN))
        wait_for_waits(1, self.node)
        waiter.send_signal(signal.SIGHUP)
        waiter.terminate()
        self.assertEqual(waiter.wait(WAIT_S), -signal.SIGTERM)

    def test_a_signal_during_the_acquisition_leaves_the_lock_free(self):
        relay = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        relay.settimeout(WAIT_S)
        waiter = self.start("echo ran", *LONG_LEASE, "--timeout", "1m", address=f"127.0.0.1:{relay.getsockname()[1]}")
        client = self.enterContext(relay.accept()[0])
        node = self.enterContext(socket.create_connection(tuple(self.node.address.split(":"))))
        with contextlib.suppress(ConnectionError):
            while data := (source := select.select([client, node], [], [], WAIT_S)[0][0]).recv(65536):
                if source is client and f"pid {waiter.pid} on".encode() in data:
                    waiter.terminate()
                (node if source is client else client).sendall(data)
        self.assertEqual((waiter.wait(WAIT_S), waiter.stdout.read()), (-signal.SIGTERM, b""))
        self.assertEqual(self.stored()["values"], [])

    def test_signals_go_to_the_command_which_keeps_the_lock(self):
        holder = self.start('trap "echo usr1" USR1; trap "exit 7" TERM; echo ready; while :; do sleep 0.05; done',
                            *LONG_LEASE)
        self.assertEqual(self.line_of(holder), "ready")
        holder.send_signal(signal.SIGUSR1)
        self.assertEqual(self.line_of(holder), "usr1")
        self.assertEqual(self.lock("--wait", "0", "--", "true").returncode, BUSY)
        holder.terminate()
        self.assertEqual((holder.wait(WAIT_S), self.stored()["values"]), (7, []))

    def test_the_command_reads_the_terminal_and_ctrl_c_ends_it(self):
        def take_terminal():
            signal.signal(signal.SIGINT, signal.SIG_DFL)
            fcntl.ioctl(0, termios.TIOCSCTTY, 0)

        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        holder = self.start("exec cat", *LONG_LEASE, stdin=terminal, preexec_fn=take_terminal)
        os.write(keyboard, b"typed\n")
        self.assertEqual(self.line_of(holder), "typed")
        os.write(keyboard, b"\x03")
        self.assertEqual((holder.wait(WAIT_S), self.stored()["values"]), (-signal.SIGINT, []))

    def test_processes_that_the_command_leaves_behind_are_ended(self):
        answer = self.lock("--", "sh", "-c", "setsid sleep 600 & echo $!")
        self.assertEqual(answer.returncode, DONE)
        self.assertFalse(is_running(int(answer.stdout)))

    def test_a_holder_whose_key_was_replaced_ends_its_command_with_sigterm_first(self):
        holder = self.start('trap "echo terminated; exit 0" TERM; echo ready; sleep 600 & wait', "--lease", "8s")
        self.assertEqual(self.line_of(holder), "ready")
        done(self.node, "--bucket", "locks", "put", self.id(), "another")
        self.assertEqual(self.line_of(holder), "terminated")
        self.assert_lost(holder)
        self.assertEqual(self.stored()["values"], [base64.b64encode(b"another").decode()])

    def test_the_command_of_a_killed_holder_ends_before_the_next_one_begins(self):
        holder, token, _, pids = self.start_stubborn(*SHORT_LEASE)
        holder.kill()
        self.assert_successor_runs_alone(token, pids)

    def test_a_killed_process_group_leaves_no_process(self):
        holder, token, guard, pids = self.start_stubborn(*SHORT_LEASE)
        wait_until(lambda: os.getpgid(guard) == guard, "the guard to leave the group")
        os.killpg(holder.pid, signal.SIGKILL)
        self.assert_successor_runs_alone(token, pids)

    def test_the_end_of_the_command_does_not_hang_up_a_script_that_has_a_stopped_process(self):
        """The script has a session of its own, as under cron, so its process group is orphaned."""
        command = self.words("--", "sh", "-c", "echo $PPID; read line")
        script = self.enterContext(subprocess.Popen(
            ["sh", "-c", 'sleep 600 & echo $!; "$@"; echo "status $?"; wait', "sh", *command], bufsize=0,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True, env=clean_environment()))
        self.addCleanup(os.killpg, script.pid, signal.SIGKILL)
        stopped, guard = int(self.line_of(script)), int(self.line_of(script))
        wait_until(lambda: os.getpgid(guard) == guard, "the guard to leave the group")
        os.kill(stopped, signal.SIGSTOP)
        wait_until(lambda: state_of(stopped) == "T", "the other process to stop")

        script.stdin.write(b"\n")

        self.assertEqual(self.line_of(script), "status 0")
        self.assertEqual(state_of(stopped), "T")

    def test_the_command_of_a_paused_holder_ends_before_the_next_one_begins(self):
        holder, token, _, pids = self.start_stubborn(*SHORT_LEASE)
        holder.send_signal(signal.SIGSTOP)
        self.assert_successor_runs_alone(token, pids)
        holder.send_signal(signal.SIGCONT)
        self.assert_lost(holder)

    def test_a_killed_guard_takes_the_command_with_it(self):
        holder, token, guard, pids = self.start_stubborn(*LONG_LEASE)
        os.kill(guard, signal.SIGKILL)
        self.assert_successor_runs_alone(token, pids)
        self.assertEqual(holder.wait(WAIT_S), LEASE_LOST)


class ThreeNodes(LockTest):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3))
        done(self.cluster["n1"], "bucket", "create", "locks", "--conflict", "consistent")
        replicas = self.cluster["n1"].json("--bucket", "locks", "explain", self.id())["replicas"]
        self.proposer, self.second, self.node = (self.cluster[replica["node"]] for replica in replicas)

    def test_contenders_take_turns_and_a_holder_outlives_its_proposer(self):
        log = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "log"
        note = f"echo $RINGKV_LOCK_TOKEN >>{log}"
        holder = self.start(f"{note}; echo ready; read line; {note}", "--lease", "16s")
        self.assertEqual(self.line_of(holder), "ready")
        contenders = [self.start(f"{note}; sleep 0.05; {note}") for _ in range(6)]
        self.proposer.end(signal.SIGKILL)
        wait_until(lambda: self.node.kvctl("--bucket", "locks", "exists", self.id()).returncode == DONE, "a get")
        revision = self.stored()["revision"]
        wait_until(lambda: self.stored()["revision"] > revision, "a renewal")
        holder.stdin.write(b"\n")
        self.assertEqual([process.wait(WAIT_S) for process in (holder, *contenders)], [DONE] * 7)
        tokens = list(map(int, log.read_text().split()))
        self.assertEqual((tokens, len(tokens), len(set(tokens))), (sorted(tokens), 14, 7))

    def test_without_a_majority_the_command_ends_and_nobody_acquires(self):
        holder, token, _, pids = self.start_stubborn(*SHORT_LEASE)
        with contextlib.ExitStack() as pause:
            for node in (self.proposer, self.second):
                node.freeze()
                pause.callback(node.process.send_signal, signal.SIGCONT)
            self.assert_lost(holder)
            self.assertFalse(any(map(is_running, pids)))
            answer = self.lock("--wait", "0", "--timeout", "1s", "--", "echo")
            self.assertEqual((answer.returncode, answer.stdout), (FAILED, ""))
        self.assert_successor_runs_alone(token, pids)


if __name__ == "__main__":
    unittest.main()
