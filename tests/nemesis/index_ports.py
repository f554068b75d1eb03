"""The clients of the index workload. Their scans read the index, and a false condition is a refusal."""
import itertools
import json
import urllib.parse
from typing import Optional

from history import Fields, Refused
from indexes_checker import INDEX
from ports import TIMEOUT_S, HttpPort, NativePort, texts_of
from support import Response


class NativeIndexPort(NativePort):
    def _scan(self, call: Fields) -> Fields:
        scan = self._store.scan(bucket=call["bucket"], index=INDEX, equal=call["equal"], start=call["from"],
                                until=call["until"], reverse=call["reverse"], page_size=call["page_size"],
                                timeout=TIMEOUT_S)
        entries = [{"key": entry.key.decode(), "values": [value.decode() for value in entry.values]}
                   for entry in itertools.islice(scan, call["limit"])]
        return {"entries": entries, "complete": len(entries) != call["limit"]}


class HttpIndexPort(HttpPort):
    def _scan(self, call: Fields) -> Fields:
        """Follows the cursor until it has `limit` rows. Another node may serve the next page."""
        query = {"bucket": call["bucket"], "index": INDEX, "equal": json.dumps(call["equal"]), "from": call["from"],
                 "until": call["until"], "reverse": json.dumps(call["reverse"]), "limit": call["page_size"],
                 "values": "true"}
        entries: list[Fields] = []
        while True:
            given = {name: value for name, value in query.items() if value is not None}
            page = self._send("GET", f"/v1/keys?{urllib.parse.urlencode(given)}").json
            entries += [{"key": entry["key"], "values": texts_of(entry["values"])} for entry in page["entries"]]
            if page["after"] is None or (call["limit"] and len(entries) >= call["limit"]):
                return {"entries": entries, "complete": page["after"] is None}
            query["after"] = page["after"]

    def _send(self, method: str, target: str, body: Optional[str] = None,
              headers: Optional[dict[str, str]] = None) -> Response:
        answer = super()._send(method, target, body, headers)
        if answer.status == 412:
            raise Refused(answer)
        return answer
