"""Writes shared_store.tar.xz with the Python module and the library of release 0.6.0.

The file is committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis python3 tests/compatibility/make_shared_store.py
"""
import pathlib
import signal
import tempfile

from fixtures import ANONYMOUSLY, pack
from make_release_0_2 import set_clocks_back
from old_release import V0_6, programs_of
from processes import wait_until
from shared_store_test import ARCHIVE
from sharing import sharer

DAY_S = 86_400


def write(folder: pathlib.Path) -> None:
    with sharer(V0_6, folder, ANONYMOUSLY) as first, sharer(V0_6, folder, ANONYMOUSLY) as second:
        first.ask("db.create_bucket('issues', indexes={'by-n': ['n:number']})")
        for key, number in (("a", 2), ("b", 1)):
            second.ask(f"""bool(db.put('{key}', b'{{"n": {number}}}', bucket='issues'))""")
        for key, ttl_s in (("plain", None), ("deleted", None), ("expired", DAY_S), ("lasting", 36_500 * DAY_S)):
            first.ask(f"bool(db.put('{key}', b'value', ttl={ttl_s}))")
        for process in (first, second):
            process.ask("db.increment('votes')")
        assert second.ask("db.create_backup('backups', moment='require').keys") == 7

        first.close()
        wait_until(second.is_holder, "the takeover")
        with sharer(V0_6, folder, ANONYMOUSLY) as third:
            third.ask("bool(db.delete('deleted'))")
            third.ask("db.increment('votes')")
            third.process.send_signal(signal.SIGSTOP)  # It must not take over.
            second.kill()
            third.kill()


def main() -> None:
    programs_of(V0_6)  # The release must be built before the clocks go back.
    with tempfile.TemporaryDirectory(prefix="ringkv-test-") as scratch:
        folder = pathlib.Path(scratch)
        set_clocks_back(folder / "shift.so")
        write(folder)
        pack(ARCHIVE, {name: folder / name for name in ("data", "backups")})


if __name__ == "__main__":
    main()
