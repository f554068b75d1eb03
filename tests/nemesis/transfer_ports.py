"""The clients of the transfer workload. transfers_checker.py describes the fields of their calls."""
import contextlib
import json
from typing import Sequence

import ringkv
from history import Fields, Refused
from ports import TIMEOUT_S, HttpPort, NativePort, texts_of
from ringkv import Operation, Update
from support import Response
from transfers_checker import ACCOUNTS

ACCOUNT_BUCKET = "accounts"
LEDGER_BUCKET = "ledger"


def read_answer(values: Sequence[Sequence[str | bytes]], revisions: list[int]) -> Fields:
    return {"balances": {account: int(each[0]) if each else 0 for account, each in zip(ACCOUNTS, values, strict=True)},
            "revisions": dict(zip(ACCOUNTS, revisions))}


def move_answer(call: Fields, revisions: list[int]) -> Fields:
    return {"revisions": dict(zip((call["source"], call["target"]), revisions))}


class NativeTransferPort(NativePort):
    def audit(self, ledger_keys: list[str]) -> Fields:
        """It is refused if the accounts change meanwhile, which a move of unknown outcome can still cause."""
        before = self.request({"verb": "get"})
        ledger = {}
        for key, found in zip(ledger_keys, self._store.get_many(ledger_keys, bucket=LEDGER_BUCKET)):
            if isinstance(found, ringkv.Error):
                raise Refused(found)
            if found:
                ledger[key] = int(found.values[0])
        if self.request({"verb": "get"}) != before:
            raise Refused("the accounts have changed during the audit")
        return {**before, "ledger": ledger}

    def _get(self, call: Fields) -> Fields:
        results = self._store.atomic([ringkv.Get(key) for key in ACCOUNTS], bucket=ACCOUNT_BUCKET, timeout=TIMEOUT_S)
        return read_answer([each.values for each in results], [each.revision for each in results])

    def _write(self, call: Fields) -> Fields:
        try:
            return self._move(call, None)
        except ringkv.ConditionFailedError:
            return {"condition_failed": True}
        except ringkv.UnknownOutcomeError as error:
            if call["repeats"]:
                with contextlib.suppress(ringkv.Error):  # A repetition that fails leaves the outcome unknown.
                    return {"repeated": True, **self._move(call, error.operation_id)}
            raise

    def _move(self, call: Fields, operation_id: str | None) -> Fields:
        results = self._store.atomic([
            Update(call["source"], [Operation.increment(-call["amount"]), Operation.at_least(0)]),
            Update(call["target"], [Operation.increment(call["amount"])]),
            Update(call["key"], [Operation.increment()], bucket=LEDGER_BUCKET),
        ], bucket=ACCOUNT_BUCKET, operation_id=operation_id, timeout=TIMEOUT_S)
        return move_answer(call, [each.revision for each in results])


class HttpTransferPort(HttpPort):
    def request(self, call: Fields) -> Fields:
        if call["verb"] == "get":
            results = self._atomic([{"op": "get", "key": key} for key in ACCOUNTS]).json["results"]
            return read_answer([texts_of(each["values"]) for each in results], [each["revision"] for each in results])
        answer = self._atomic([
            {"op": "update", "key": call["source"],
             "ops": [{"op": "incr", "by": -call["amount"]}, {"op": "at_least", "bound": 0}]},
            {"op": "update", "key": call["target"], "ops": [{"op": "incr", "by": call["amount"]}]},
            {"op": "update", "key": call["key"], "ops": [{"op": "incr"}], "bucket": LEDGER_BUCKET}])
        if answer.status == 412:
            return {"condition_failed": True}
        return move_answer(call, [each["revision"] for each in answer.json["results"]])

    def _atomic(self, entries: list[Fields]) -> Response:
        return self._send("POST", f"/v1/atomic?bucket={ACCOUNT_BUCKET}", json.dumps({"ops": entries}),
                          {"Content-Type": "application/json"})
