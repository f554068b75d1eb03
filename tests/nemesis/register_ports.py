"""The clients of the register and lock workloads. history.py describes the fields of their calls."""
import base64
import contextlib
import json
from typing import Any, Iterator

import ringkv
from connections import Connection, Error
from history import Fields, Refused, Unknown
from ports import TIMEOUT_S, HttpPort, NativePort, RedisPort, checked, texts_of
from processes import Node
from support import Response

REGISTER_BUCKET = "registers"


def revision_of(answer: Response) -> int:
    return int((answer.headers["ETag"] or "0").strip('"'))


class NativeRegisterPort(NativePort):
    def lock(self, name: str, lease_s: float) -> ringkv.Lock:
        return self._store.lock(name, bucket=REGISTER_BUCKET, lease=lease_s)

    def _get(self, call: Fields) -> Fields:
        found = self._store.get(call["key"], bucket=REGISTER_BUCKET, timeout=TIMEOUT_S)
        return {"values": [value.decode() for value in found.values], "revision": found.revision,
                "context": base64.b64encode(found.context).decode()}

    def _write(self, call: Fields) -> Fields:
        try:
            return self._try_write(call, None)
        except ringkv.ConditionFailedError as error:
            return {"condition_failed": True, "revision": error.revision}
        except ringkv.UnknownOutcomeError as error:
            if call["repeats"]:
                with contextlib.suppress(ringkv.Error):  # A repetition that fails leaves the outcome unknown.
                    return {"repeated": True, **self._try_write(call, error.operation_id)}
            raise

    def _try_write(self, call: Fields, operation_id: str | None) -> Fields:
        options: Fields = {"bucket": REGISTER_BUCKET, "timeout": TIMEOUT_S, "operation_id": operation_id}
        if "context" in call:
            options["context"] = base64.b64decode(call["context"])
        else:
            options["if_revision"] = call.get("if_revision")
        if call["verb"] == "add":
            result = self._store.update(call["key"], [ringkv.Operation.increment()], **options)
            return {"values": [str(result.numbers[0])], "revision": result.receipt.revision}
        if call["verb"] == "delete":
            return {"revision": self._store.delete(call["key"], **options).revision}
        ttl = call["ttl_ms"] / 1000 if "ttl_ms" in call else None
        return {"revision": self._store.put(call["key"], call["value"].encode(), ttl=ttl, **options).revision}


class HttpRegisterPort(HttpPort):
    def request(self, call: Fields) -> Fields:
        key, query = call["key"], f"?bucket={REGISTER_BUCKET}"
        if call["verb"] == "get":
            answer = self._send("GET", f"/v1/kv/{key}{query}&format=json")
            return {"values": texts_of(answer.json["values"]) if answer.status == 200 else [],
                    "revision": revision_of(answer), "context": answer.headers["Ringkv-Context"] or ""}
        headers = self._condition_of(call)
        if call["verb"] == "add":
            answer = self._send("POST", f"/v1/update{query}", json.dumps({"key": key, "ops": [{"op": "incr"}]}),
                                {"Content-Type": "application/json", **headers})
        else:
            ttl = f"&ttl={call['ttl_ms']}ms" if "ttl_ms" in call else ""
            answer = self._send(call["verb"].upper(), f"/v1/kv/{key}{query}{ttl}", call.get("value"), headers)
        return {"condition_failed": answer.status == 412, "revision": revision_of(answer),
                "values": answer.json.get("results", [])}

    @staticmethod
    def _condition_of(call: Fields) -> dict[str, str]:
        if "context" in call:
            return {"Ringkv-Context": call["context"] or "none"}
        if "if_revision" not in call:
            return {}
        return {"If-Match": f'"{call["if_revision"]}"'} if call["if_revision"] else {"If-None-Match": "*"}


class RedisRegisterPort(RedisPort):
    """A put with "saw" is a SET NX. Any other put reads the key under WATCH, and its answer has "saw"."""

    @contextlib.contextmanager
    def _connect(self, node: Node) -> Iterator[Connection]:
        with super()._connect(node) as connection:
            if (reply := connection.call("SELECT", REGISTER_BUCKET)) != "OK":
                raise Refused(reply)
            yield connection

    def request(self, call: Fields) -> Fields:
        key = call["key"]
        if call["verb"] == "get":
            return {"values": self._texts_of(self._send(("GET", key)))}
        if call["verb"] == "add":
            return {"values": [str(self._send(("INCR", key)))]}
        if "saw" in call:
            return {"condition_failed": self._send(("SET", key, call["value"], "NX")) is None}
        with self._connected() as connection:
            _, watching, before = connection.pipeline([("UNWATCH",), ("WATCH", key), ("GET", key)])
            if isinstance(watching, Error) or isinstance(before, Error):
                raise Refused(f"{watching}, {before}")
            results = checked(connection.pipeline([("MULTI",), ("SET", key, call["value"]), ("EXEC",)])[-1])
        if results not in (None, ["OK"]):
            raise Unknown(results)
        return {"condition_failed": results is None, "saw": self._texts_of(before)}

    @staticmethod
    def _texts_of(reply: Any) -> list[str]:
        return [] if reply is None else [reply.decode()]
