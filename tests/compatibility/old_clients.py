"""The TypeScript, Go and asyncio clients of a release, and a load of atomic writes for them.

Each client and its driver (tests/clients/README.md) are built from the git history.
"""
import contextlib
import pathlib
import shutil
import sys
import tempfile

from clients import Answer, Load
from harness import CallError, Driver, values_of
from old_release import COMMITS, old_python_environment
from processes import NODE_MODULES, ROOT
from projects import CLIENTS, output_of
from registers import BUCKET


def build_driver(client, checkout):
    """Returns the command that runs the driver of this old checkout."""
    drivers, source = checkout / "tests/clients/drivers", checkout / "clients" / client
    if client == "go":
        output_of("go", "build", "-o", drivers / "driver", drivers / "driver.go", cwd=source)
        return [drivers / "driver"]
    if client == "typescript":
        package = drivers / "node_modules/ringkv"
        output_of(NODE_MODULES / ".bin/tsc", "--project", source, "--typeRoots", NODE_MODULES / "@types",
                  "--noEmit", "false", "--rootDir", source / "src", "--outDir", package / "dist")
        shutil.copy(source / "package.json", package)
        return ["node", drivers / "driver.mjs"]
    return [sys.executable, drivers / "driver.py"]


@contextlib.contextmanager
def old_drivers(release, nodes):
    """Yields a connected driver for each client. Each begins at another node."""
    with contextlib.ExitStack() as stack:
        checkout = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        output_of("git", "-C", ROOT, "archive", "--output", checkout / "old.tar", COMMITS[release], "clients",
                  "tests/clients/drivers")
        output_of("tar", "-xf", "old.tar", cwd=checkout)
        environment = stack.enter_context(old_python_environment(release))
        drivers = [stack.enter_context(Driver(client, build_driver(client, checkout), environment))
                   for client in CLIENTS]
        yield [db.connect(nodes[first:] + nodes[:first]) for first, db in enumerate(drivers)]


class AuditedLoad(Load):
    """A subclass has write(), audit(), and in `acked` the acknowledged writes of each driver."""

    def turn(self, number, db, turns):
        try:
            if turns.random() < 0.3:
                self.audit(db)
            else:
                self.write(number, db)
        except CallError as error:
            code = "UNKNOWN_OUTCOME" if error.outcome == "unknown" else "FAILED"
            self.note_failure(f"a call of {db.client}", Answer(code, message=error.fields["message"]))

    def check_kept(self):
        """Every driver must have written, and must read all that was acknowledged."""
        assert all(self.acked), self.acked
        for db in self.clients:
            self.audit(db)
        self.check()


class Withdrawals(AuditedLoad):
    """Each driver atomically moves 1 from a shared account to its own, or reads all accounts atomically."""

    prefix = "atomic"
    SHARED = b"shared/balance"

    def __init__(self, drivers):
        super().__init__(drivers, pause=0.02)
        self.accounts = [f"{db.client}/balance".encode() for db in drivers]  # Each is in a group of its own.
        self.sent = [0] * len(drivers)
        self.acked = [0] * len(drivers)

    def write(self, number, db):
        self.sent[number] += 1
        db("atomic", bucket=BUCKET,
           entries=[{"op": "update", "key": key, "operations": [{"op": "increment", "amount": amount}]}
                    for key, amount in ((self.SHARED, -1), (self.accounts[number], 1))])
        self.acked[number] += 1
        self.acknowledged += 1

    def audit(self, db):
        acked = list(self.acked)
        entries = db("atomic", bucket=BUCKET,
                     entries=[{"op": "get", "key": key} for key in (self.SHARED, *self.accounts)])
        shared, *own = (sum(map(int, values_of(entry))) for entry in entries)
        if shared + sum(own) != 0 or not all(low <= got <= high for low, got, high in zip(acked, own, self.sent)):
            self.wrong.append(f"{db.client} read {shared} and {own} after {acked} were acknowledged")
