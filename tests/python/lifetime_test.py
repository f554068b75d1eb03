"""How a Store gets along with threads, signals, logging, garbage collection, fork and the interpreter's exit."""
import logging
import os
import signal
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import WAIT_S, TestCase, free_ports, ringkv, wait_until

Code = ringkv.Code


def threads_named(name):
    return [thread for thread in threading.enumerate() if thread.name == name]


def press_ctrl_c():
    signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)


class Threads(TestCase):
    def test_calls_release_the_gil(self):
        """Only the relay's Python threads can bring the answers."""
        _, _, client = self.connect_through_relay()
        client.put("k", b"v")
        client.modify("k", lambda siblings: siblings[0] * 2)
        self.assertEqual(client.get("k").values, [b"vv"])

    def test_a_request_in_flight_finishes_after_close(self):
        peer, relay, client = self.connect_through_relay()
        relay.replies_pass.clear()
        with ThreadPoolExecutor() as pool:
            put = pool.submit(client.put, "k", b"v", timeout=WAIT_S)
            wait_until(lambda: peer.exists("k"), "the put to arrive")
            client.close()
            relay.replies_pass.set()
            self.assertEqual(put.result().acks, ["n1"])

    def test_close_ends_the_calls_of_other_threads_and_keeps_what_was_acknowledged(self):
        peer = self.open_peer(client_address="127.0.0.1:0")
        client = ringkv.connect(peer.client_address)
        acknowledged = []

        def write(store, prefix):
            for number in range(10**6):
                store.put(f"{prefix}{number}", b"v")
                acknowledged.append(f"{prefix}{number}")

        for store in (client, peer):
            with ThreadPoolExecutor(5) as pool:
                calls = [pool.submit(store.wait_until_joined, members=2, timeout=2 * WAIT_S),
                         *(pool.submit(write, store, f"{store.name}:{thread}:") for thread in range(4))]
                enough = len(acknowledged) + 40
                wait_until(lambda: len(acknowledged) > enough, "some writes")
                store.close()
                self.assertIs(calls[0].exception(WAIT_S).code, Code.CLOSED)
                for call in calls[1:]:
                    self.assertIn(call.exception(WAIT_S).code, (Code.CLOSED, Code.UNAVAILABLE))
        self.assertTrue(all(result.found for result in self.open_peer().get_many(acknowledged)))


class CtrlC(TestCase):
    def setUp(self):
        super().setUp()
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))

    def interrupt_at_next_reply(self, relay):
        def once():
            relay.before_reply = lambda: None
            press_ctrl_c()
        relay.before_reply = once

    def test_it_interrupts_a_wait_and_cancels_it(self):
        _, relay, client = self.connect_through_relay()
        self.interrupt_at_next_reply(relay)
        with self.assertRaises(KeyboardInterrupt):
            client.wait_until_joined(members=2, timeout=3600)
        wait_until(lambda: not threads_named("ringkv-call"), "the wait to end")
        client.put("k", b"v")

    def test_it_is_not_lost_during_the_read_of_modify(self):
        peer, relay, client = self.connect_through_relay()
        self.interrupt_at_next_reply(relay)
        with self.assertRaises(KeyboardInterrupt):
            client.modify("k", lambda _: b"v")
        self.assertFalse(peer.exists("k"))

    def test_it_interrupts_an_open_that_waits_for_other_nodes(self):
        self.assert_script_prints(f"""
            import logging, os, signal, ringkv
            class Interrupter(logging.Handler):
                def emit(self, record):
                    logging.getLogger().removeHandler(self)
                    os.kill(os.getpid(), signal.SIGINT)
            signal.signal(signal.SIGINT, signal.default_int_handler)
            logging.basicConfig(level=logging.INFO, handlers=[Interrupter()])
            try:
                ringkv.open("data", bootstrap_expect=2, peer_address="127.0.0.1:0", join="127.0.0.1:{free_ports(1)[0]}")
            except KeyboardInterrupt:
                print("interrupted")
            """, "interrupted\n")

    def test_the_process_exits_cleanly_while_another_thread_opens_a_peer(self):
        for milliseconds in range(0, 40, 4):
            self.assert_script_prints(f"""
                import threading, time, ringkv
                def open_peer():
                    try:
                        ringkv.open("data{milliseconds}", bootstrap=True, replicas=1)
                    except ringkv.Error:
                        pass
                threading.Thread(target=open_peer, daemon=True).start()
                time.sleep({milliseconds} / 1000)
                print("done")
                """, "done\n")

    def test_an_interrupted_open_gives_its_directory_back(self):
        self.assert_script_prints(f"""
            import signal, threading, ringkv
            signal.signal(signal.SIGALRM, signal.default_int_handler)
            signal.setitimer(signal.ITIMER_REAL, 0.3)
            try:
                ringkv.open("data", bootstrap_expect=2, peer_address="127.0.0.1:0", join="127.0.0.1:{free_ports(1)[0]}")
            except KeyboardInterrupt:
                for thread in threading.enumerate():
                    if thread.name == "ringkv-call":
                        thread.join()
            print(ringkv.open("data", bootstrap=True, replicas=1).exists("k"))
            """, "False\n")


class Log(TestCase):
    def test_lines_reach_logging(self):
        with self.assertLogs("ringkv", logging.INFO) as logs:
            self.open_peer().close()
            wait_until(lambda: not threads_named("ringkv-log"), "the log's thread to end")
        self.assertRegex(logs.output[0], r"^INFO:ringkv\.\w+:n1: \w")

    def test_a_stuck_handler_stalls_neither_the_peer_nor_close(self):
        with self.assertLogs("ringkv", logging.INFO) as logs:
            with logging.getLogger("ringkv").handlers[0].lock, self.open_peer() as db:
                db.put("k", b"v")
            wait_until(lambda: logs.records and not threads_named("ringkv-log"), "the held lines")


class Process(TestCase):
    def test_scripts_ignore_the_locale_of_the_program(self):
        made = self.run_program("localedef", "-i", "de_DE", "-f", "ISO-8859-1", "./de_DE")
        self.assertEqual(made.returncode, 0, made.stderr)
        self.assert_script_prints("""
            import locale, os, subprocess, ringkv
            os.environ["LOCPATH"] = os.getcwd()
            locale.setlocale(locale.LC_ALL, "de_DE")
            script = "return {tostring(tonumber('9.5')), tostring(3 / 2), tostring('a' < 'B')}"
            with ringkv.open("data", bootstrap=True, replicas=1, partitions=16, resp_address="127.0.0.1:0") as db:
                subprocess.run(["redis-cli", "-u", f"redis://{db.resp_address}", "eval", script, "1", "k"])
            print(locale.str(1.5))
            """, "9.5\n1.5\nfalse\n1,5\n")

    def test_garbage_collection_closes_a_store_but_not_under_its_scan(self):
        db = ringkv.open(self.folder / "data", bootstrap=True, replicas=1, partitions=16)
        db.put("k", b"v")
        scan = db.scan()
        del db
        self.assertEqual([entry.key for entry in scan], [b"k"])
        with ringkv.open(self.folder / "data") as again:
            self.assertTrue(again.exists("k"))

    def test_the_interpreter_exits_with_open_stores_and_busy_daemon_threads(self):
        self.assert_script_prints("""
            import atexit, contextlib, threading, time, ringkv
            atexit.register(lambda: (db.wait_until_joined(), db.put("last", b"words")))
            db = ringkv.open("data", bootstrap=True, replicas=1, partitions=16, client_address="127.0.0.1:0")
            running = threading.Barrier(5)
            def work(store, function):
                store.put("k", b"")
                running.wait()
                while True:
                    with contextlib.suppress(ringkv.Error):
                        store.modify("k", function)
            def never_returns(_):
                while True:
                    time.sleep(0.0001)
            for store in (db, ringkv.connect(db.client_address)):
                for function in (lambda _: b"v", never_returns):
                    threading.Thread(target=work, args=(store, function), daemon=True).start()
            running.wait()
            db.put("k", b"")
            """, "")
        self.assertEqual(self.open_peer(name=None).get("last").values, [b"words"])

    def test_a_forked_child_is_refused_but_can_connect_and_exit(self):
        self.assert_script_prints("""
            import os, sys, ringkv
            with ringkv.open("data", bootstrap=True, replicas=1, partitions=16, client_address="127.0.0.1:0") as db:
                client = ringkv.connect(db.client_address)
                if os.fork() == 0:
                    for call in (lambda: db.get("k"), lambda: client.get("k"), db.wait_until_joined,
                                 lambda: ringkv.open("other", bootstrap=True)):
                        try:
                            call()
                        except ringkv.FailedError as error:
                            print(error.code.name)
                    del client
                    ringkv.connect(db.client_address).put("k", b"child")
                    sys.exit(7)
                print(os.waitstatus_to_exitcode(os.wait()[1]), client.get("k").values)
            """, "FORBIDDEN\n" * 4 + "7 [b'child']\n")

    def test_a_missing_or_wrong_library_says_what_to_do(self):
        for library in (os.fspath(self.folder / "missing.so"), "libm.so.6"):
            answer = self.run_program(sys.executable, "-c", "import ringkv", RINGKV_LIBRARY=library)
            self.assertRegex(answer.stderr, rf"ImportError: .*{library}.*pip install.*RINGKV_LIBRARY")


if __name__ == "__main__":
    unittest.main()
