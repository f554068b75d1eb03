"""Clients that move money between a few accounts with atomic writes, and read all accounts atomically.

A move has no condition that would stop it from being applied twice, so its counter in the ledger shows that.
The clients begin their turns near the ticks of one clock. They therefore collide even at a low rate.
"""
import itertools
import random

from clients import Load
from history import Fields, History
from ports import Port
from transfer_ports import NativeTransferPort
from transfers_checker import ACCOUNTS, OPENING_BALANCE
from workload import PAUSE_S

SPREAD_S = 0.01  # A read can thus meet each step of a move.


class TransferWorkload(Load):
    def __init__(self, ports: list[Port], history: History, seed: int) -> None:
        super().__init__(ports, 3 * PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} transfers {number}") for number in range(len(ports))]
        self._numbers = itertools.count()
        self._ledger_keys: list[str] = []

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        chance = self._chances[number]
        self.ending.wait(-self._history.now() % self.pause + chance.uniform(0, SPREAD_S))
        if chance.random() < 0.4:
            self._history.call(port, type="transfer", verb="get", key="")
            return
        key = f"move:{next(self._numbers)}"
        self._ledger_keys.append(key)
        source, target = chance.sample(ACCOUNTS, 2)
        self._history.call(port, type="transfer", verb="move", key=key, source=source, target=target,
                           amount=chance.randint(1, OPENING_BALANCE // 2), repeats=chance.random() < 0.5)

    def audit(self, port: NativeTransferPort) -> Fields:
        call = self._history.begin(port=port.name, site=port.site, type="transfer", verb="audit", key="", waits=True)
        return self._history.perform(call, lambda: port.audit(self._ledger_keys))
