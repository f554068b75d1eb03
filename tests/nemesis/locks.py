"""Clients that take a lock, and write to a resource with its fencing token.

A holder goes on writing after it has lost its lease, as a stalled program would. Each write records whether the holder
still believed in its lease.
"""
import contextlib
import random

import ringkv
from clients import Load
from history import Fields, History, Refused
from register_ports import NativeRegisterPort
from workload import PAUSE_S

LEASE_S = 2
WAIT_S = 1
LONG_HOLD_S = (LEASE_S, 2 * LEASE_S)  # Such a holder needs its renewals.
NAMES = 3
NAME_IN_USE_S = 10


class FencedResource:
    """It refuses a token once it has seen a higher one."""

    def __init__(self) -> None:
        self._highest = 0

    def write(self, token: int) -> bool:
        self._highest = max(self._highest, token)
        return token == self._highest


class LockWorkload(Load):
    def __init__(self, ports: list[NativeRegisterPort], history: History, seed: int) -> None:
        super().__init__(ports, 2 * PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} locks {number}") for number in range(len(ports))]
        self._resources = {f"lock:{number}": FencedResource() for number in range(NAMES)}  # under the history's lock

    def turn(self, number: int, port: NativeRegisterPort, _: random.Random) -> None:
        chance = self._chances[number]
        name = f"lock:{int(self._history.now() / NAME_IN_USE_S) % NAMES}"
        lock = port.lock(name, LEASE_S)
        call = self._history.begin(port=port.name, type="lock", verb="acquire", key=name)
        if self._history.perform(call, lambda: self._acquire(lock))["outcome"] != "ok":
            return
        end = self._history.now() + (chance.uniform(*LONG_HOLD_S) if chance.random() < 0.05 else 0)
        while True:
            self._use(lock, call)
            if self._history.now() >= end or self.ending.wait(self.pause):
                break
        with contextlib.suppress(ringkv.Error):  # The lease then expires.
            lock.release()

    @staticmethod
    def _acquire(lock: ringkv.Lock) -> Fields:
        try:
            return {"token": lock.acquire(wait=WAIT_S)}
        except ringkv.Error as error:
            raise Refused(error) from None

    def _use(self, lock: ringkv.Lock, acquisition: Fields) -> None:
        resource = self._resources[acquisition["key"]]
        with self._history.lock:
            call = self._history.begin(port=acquisition["port"], type="lock", verb="use", key=acquisition["key"],
                                       acquisition=acquisition["id"])
            self._history.perform(call, lambda: {"held": lock.held, "accepted": resource.write(lock.token)})
