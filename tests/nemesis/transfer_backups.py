"""Makes backups during the transfers. Afterwards, it checks their chain, and restores those that have a moment."""
import json
import pathlib
import random
import subprocess

from clients import Load
from faulty_cluster import SETTLE_S, FaultyCluster
from history import Fields, History, Refused
from processes import DONE, FAILED, Node, dump, run, wait_until
from transfer_ports import ACCOUNT_BUCKET, LEDGER_BUCKET

BACKUP_PAUSE_S = 2
BACKUPS_PER_RUN = 30  # A longer run makes longer pauses, because restores take time.


class TransferBackups(Load):
    def __init__(self, cluster: FaultyCluster, history: History, folder: pathlib.Path, seconds: float) -> None:
        super().__init__([cluster], max(BACKUP_PAUSE_S, seconds / BACKUPS_PER_RUN))
        self._history = history
        self._folder = folder
        self._ids: list[str] = []

    def turn(self, number: int, cluster: FaultyCluster, chance: random.Random) -> None:
        self.back_up(chance.choice(cluster.staying()))

    def back_up(self, node: Node) -> bool:
        """Tells whether it has made a backup of one moment."""
        call = self._history.begin(port="kvctl", site=None, type="backup", verb="create", key="", waits=True)
        return bool(self._history.perform(call, lambda: self._create(node)).get("one_moment"))

    def check_chain(self, node: Node) -> None:
        """The chain that has grown under the faults must hold what a full backup of the quiet cluster holds.

        A full backup before the increment and one after it show that the cluster was quiet in between.
        """
        def digest_in(folder: str, *flags: str) -> str:
            answer = node.kvctl("--json", "backup", "create", self._folder / folder, *flags, timeout=SETTLE_S)
            return str(json.loads(answer.stdout)["content_digest"]) if answer.returncode == DONE else ""

        def is_compared() -> bool:
            before, chain, after = digest_in("control", "--full"), digest_in("backups"), digest_in("control", "--full")
            if not before or not chain or before != after:
                return False
            assert chain == before, "the chain of backups differs from a full backup"
            return True

        wait_until(is_compared, "a quiet cluster for the comparison of the backups", SETTLE_S)

    def restore_all(self) -> dict[str, Fields]:
        """Returns the "balances" and the "ledger" for each backup's id."""
        with Node("--partitions", "16") as spare:
            return {backup: {"balances": self._restore(spare, backup, ACCOUNT_BUCKET),
                             "ledger": self._restore(spare, backup, LEDGER_BUCKET)} for backup in self._ids}

    def _create(self, node: Node) -> Fields:
        if not node.address:
            raise Refused(f"{node.name} is still joining")
        try:
            answer = node.kvctl("--json", "--timeout", "2s", "backup", "create", self._folder / "backups", timeout=30)
        except subprocess.TimeoutExpired as error:  # kvctl has been killed, and the next turn continues its backup.
            raise Refused(error) from None
        if answer.returncode == FAILED:
            raise Refused(answer.stderr.decode())
        assert answer.returncode == DONE, answer.stderr
        report = json.loads(answer.stdout)
        if report["one_moment"]:
            self._ids.append(report["id"])
        return {"backup": report["id"], "one_moment": report["one_moment"], "warnings": report["warnings"]}

    def _restore(self, spare: Node, backup: str, bucket: str) -> dict[str, int]:
        answer = run("kvctl", "--node", spare.address, "restore", self._folder / "backups", backup, "--bucket", bucket,
                     "--mode", "exact", "--yes", timeout=SETTLE_S, env={"XDG_STATE_HOME": str(self._folder)})
        assert answer.returncode == DONE, answer.stderr
        return {key: int(value) for key, (value,) in dump(spare, "--bucket", bucket).items()}
