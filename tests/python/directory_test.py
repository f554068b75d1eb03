"""Nothing that happens to a store's directory, and no other open, locks the store's processes out."""
import fcntl
import itertools
import os
import shutil
import signal
import socket
import stat
import subprocess
import unittest

from sharing import AS_NOBODY, MEMBER, NOBODY, Sharing, needs_root
from support import WAIT_S, kvctl, ringkv, wait_until


def mode_of(path):
    return stat.S_IMODE(path.stat().st_mode)


class Files(Sharing):
    def test_a_store_outlasts_the_link_that_led_to_it(self):
        self.data.mkdir()
        link = self.folder / "link"
        link.symlink_to("data")
        first, second = (self.resources.enter_context(ringkv.open(link, shared=True, audit_file=link / "audit.log"))
                         for _ in range(2))
        link.unlink()
        self.assertEqual(second.increment("n"), 1)
        first.close()
        self.assertEqual(second.increment("n", timeout=WAIT_S), 2)

    def test_an_open_store_has_the_lock_that_keeps_systemd_tmpfiles_out(self):
        db = self.open_shared()
        folder = os.open(self.data, os.O_RDONLY)
        self.addCleanup(os.close, folder)
        with self.assertRaises(BlockingIOError):
            fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
        db.close()
        fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)

    def test_deleted_files_of_the_holder_are_made_again(self):
        member = self.start_member(client_address="127.0.0.1:0")
        for number in (1, 2):
            for name in ("SOCKET", "LOCAL"):
                (self.data / name).unlink()
            with ringkv.open(self.data, shared=True, client_address="127.0.0.1:0") as db:
                self.assertEqual(db.increment("n"), number)
                wait_until(lambda: db.client_address != "", "LOCAL is back")
        self.assertEqual(self.ask(member, "db.increment('n')"), "3")
        self.assertEqual(mode_of(self.data / "SOCKET"), 0o600)

    def test_a_directory_with_other_files_keeps_its_mode(self):
        for mode, shared in itertools.product((0o1777, 0o2775, 0o755), (False, True)):
            self.data.mkdir()
            self.data.chmod(mode)
            (self.data / "notes").write_text("kept")
            for _ in range(2):
                with ringkv.open(self.data, shared=shared, bootstrap=True, replicas=1, partitions=16, tls=True) as db:
                    db.put("k", b"v")
                    public = [path.name for path in self.data.iterdir() if mode_of(path) & 0o077]
                    self.assertEqual((mode_of(self.data), public), (mode, ["notes"]))
                (self.data / "db").chmod(0o755)  # as an older release has left it
            shutil.rmtree(self.data)

    def test_a_foreign_folder_with_one_of_our_names_stays_foreign(self):
        (self.data / "log").mkdir(parents=True)
        for _ in range(2):
            ringkv.open(self.data, shared=True, partitions=16).close()
            self.assertEqual(mode_of(self.data), 0o755)

    def test_a_first_open_that_fails_leaves_nothing(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            wrong = ({"bootstrap": True, "partitions": 3}, {"join": "127.0.0.1:1"},
                     {"bootstrap": True, "tls": True, "client_address": f"127.0.0.1:{taken.getsockname()[1]}"})
            for options, shared in itertools.product(wrong, (False, True)):
                self.assertRaises(ringkv.Error, ringkv.open, self.data, shared=shared, **options)
                self.assertFalse(self.data.exists(), options)
                self.data.mkdir(0o755)
                self.assertRaises(ringkv.Error, ringkv.open, self.data, shared=shared, **options)
                self.assertEqual((mode_of(self.data), os.listdir(self.data)), (0o755, []))
                self.data.rmdir()

    def test_a_folder_db_of_another_program_is_left_alone(self):
        (self.data / "db").mkdir(0o755, parents=True)
        self.assertRaisesRegex(ringkv.Error, "FORMAT is missing", self.open_shared)
        self.assertEqual((os.listdir(self.data), mode_of(self.data), mode_of(self.data / "db")), (["db"], 0o755, 0o755))


class Options(Sharing):
    def assert_takes_over(self, member):
        # A write that is sent before the process has noticed the holder's end has an unknown outcome.
        wait_until(lambda: self.holder() == member.pid, "it has taken over")
        self.assertEqual(self.ask(member, "db.increment('n', timeout=30)"), "1")

    def test_a_wrong_label_is_refused_although_the_holder_has_given_none(self):
        ringkv.open(self.data, shared=True, rack="a", partitions=16).close()
        self.start_member()
        for options in ({"rack": "b"}, {"site": "b"}, {"host": "b"}, {"weight": 2}, {"rack": "not a name!"}):
            with self.subTest(options), self.assert_fails(ringkv.Code.INVALID_ARGUMENT, next(iter(options))):
                self.open_shared(**options)
        self.open_shared(rack="a", weight=1)
        self.open_shared(rack="b", keep_labels=True)

    def test_a_new_label_keeps_neither_old_nor_new_processes_out(self):
        holder, old = self.start_member(rack="a", site="x", name="n1"), self.start_member(rack="a", site="x")
        for command in (("plan", "rack", "n1", "b"), ("plan", "commit"), ("wait", "joined"),
                        ("site", "rename", "x", "y")):
            self.assertEqual(kvctl("--data", self.data, *command).returncode, 0, command)
        ringkv.open(self.data, shared=True, rack="b", site="y").close()
        self.end(holder)
        self.assert_takes_over(old)

    def test_an_open_without_shared_cannot_slip_in_between_two_holders(self):
        holder, other = self.start_member(), self.start_member()
        other.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, other.pid, os.WSTOPPED | os.WNOWAIT)
        self.end(holder)
        with self.assert_fails(ringkv.Code.FORBIDDEN, "in use by processes that share it"):
            self.open_peer(name=None)
        other.send_signal(signal.SIGCONT)
        self.assert_takes_over(other)

    def test_a_store_opens_with_its_own_options_after_any_others(self):
        for name in ("one", "two"):
            kvctl("secret", "create", "--out", self.folder / name)
        kinds = [{}, {"tls": True},
                 *({"cluster_secret_file": self.folder / name / "cluster.secret"} for name in ("one", "two"))]
        others = [*kinds, {"require_tls": True}, {"peer_address": "127.0.0.1:0", "bootstrap_wait": 0}, {"rack": "b"},
                  {"name": "b"}, {"join_token": "wrong"}]
        for own in kinds[:3]:
            shutil.rmtree(self.data, ignore_errors=True)
            for number, (other, shared) in enumerate(itertools.product(others, (False, True)), 1):
                with self.subTest(own=own, other=other), \
                        ringkv.open(self.data, shared=True, partitions=16, **own) as db:
                    self.assertEqual(db.increment("n"), number)
                try:
                    ringkv.open(self.data, shared=shared, **other).close()
                except ringkv.FailedError as error:
                    self.assertIs(error.code, ringkv.Code.INVALID_ARGUMENT, error)


@needs_root
class Root(Sharing):
    def setUp(self):
        super().setUp()
        self.folder.chmod(0o777)

    def test_what_root_writes_belongs_to_the_user_even_after_a_kill(self):
        self.end(self.start_member(AS_NOBODY))
        root = self.start_script("""
            import os, ringkv
            os.umask(0o077)
            db = ringkv.open("data", memory_bytes=32 << 20, tls=True)
            for key in range(20): db.put(str(key), os.urandom(1 << 20), timeout=30)
            db.increment("n")
            os._exit(0)
        """)
        self.assertEqual(root.wait(WAIT_S), 0)
        self.assertEqual(self.ask(self.start_member(AS_NOBODY), "db.increment('n')"), "2")

    def test_a_store_that_root_founds_belongs_to_the_owner_of_its_directory(self):
        self.data.mkdir()
        os.chown(self.data, NOBODY, NOBODY)
        with self.assert_fails(ringkv.Code.FORBIDDEN, f"only user {NOBODY}"):
            self.open_shared()
        self.assertEqual(list(self.data.iterdir()), [])
        with ringkv.open(self.data, bootstrap=True, replicas=1, partitions=16) as db:
            db.increment("n")
        self.assertEqual(self.ask(self.start_member(AS_NOBODY), "db.increment('n')"), "2")

    def test_a_file_named_identity_gets_its_owner_nothing(self):
        (self.folder / "IDENTITY").touch()
        os.chown(self.folder / "IDENTITY", NOBODY, NOBODY)
        kvctl("secret", "create", "--out", self.folder)
        ringkv.open(self.data, shared=True, partitions=16, tls=True, audit_file=self.folder / "audit.log").close()
        self.assertEqual([path.name for path in self.folder.rglob("*") if path.stat().st_uid != 0], ["IDENTITY"])

    def test_root_binds_the_user_to_no_options(self):
        owner = self.start_member(AS_NOBODY)
        db = self.open_shared()
        self.end(owner)
        self.start_member(AS_NOBODY, durability="buffered")
        self.assertEqual(db.increment("n", timeout=WAIT_S), 1)

    def test_root_is_told_that_a_rootless_container_does_not_know_it(self):
        if subprocess.run(["unshare", "--user", "true"], check=False, capture_output=True).returncode != 0:
            self.skipTest("needs user namespaces")
        member = self.start_script(AS_NOBODY + f"""
    import ctypes
    libc = ctypes.CDLL(None)
    if libc.prctl(4, 1) != 0 or libc.unshare(0x10000000) != 0: sys.exit()  # PR_SET_DUMPABLE, CLONE_NEWUSER
    for name, text in (("setgroups", "deny"), ("uid_map", "0 {NOBODY} 1"), ("gid_map", "0 {NOBODY} 1")):
        with open("/proc/self/" + name, "w") as file: file.write(text)
""" + MEMBER, "{}")
        if member.stdout.readline() != "open\n":
            self.skipTest("needs user namespaces for other users than root")
        self.assertRegex(kvctl("--data", self.data, "get", "k").stderr.decode(),
                         f"FORBIDDEN.*run this as user {NOBODY}")
        with self.assert_fails(ringkv.Code.FORBIDDEN, "rootless container"):
            self.open_shared()


if __name__ == "__main__":
    unittest.main()
