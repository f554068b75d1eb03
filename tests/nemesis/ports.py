"""One client for each of a node's ports. A request returns the fields of its answer, or raises Refused or Unknown."""
import base64
import contextlib
import http.client
import itertools
import json
import random
import ssl
import urllib.parse
from typing import Any, Iterator, Optional

import ringkv
from connections import Connection, Error
from faulty_cluster import FaultyCluster
from history import Fields, Refused, Unknown
from processes import Node
from support import Response

TIMEOUT_S = 2
SOCKET_TIMEOUT_S = TIMEOUT_S + 1
WAIT = "300ms"  # for watches and waiting scans over HTTP; it must fit into the socket's timeout


def texts_of(encoded: list[str]) -> list[str]:
    return [base64.b64decode(value).decode() for value in encoded]


def checked(reply: Any) -> Any:
    """Returns a reply of the Redis port, unless it is an error."""
    if isinstance(reply, Error):
        raise (Unknown if reply.startswith("UNKNOWN") else Refused)(reply)
    return reply


class NativePort:
    """The client library, which goes to a key's owners and repeats what is safe to repeat."""

    name = "native"
    types = ("plain", "plain", "counter")

    def __init__(self, cluster: FaultyCluster, route: bool = True) -> None:
        self.site = cluster.next_site()  # The library takes the site of the first node that answers.
        self._store = ringkv.connect([node.client for node in cluster.staying(self.site)], route=route,
                                     connect_timeout=10, token=cluster.token,
                                     ca_pem=cluster.ca_file and cluster.ca_file.read_text())
        self._states: Optional[Iterator[Any]] = None

    def close(self) -> None:
        self._store.close()

    def request(self, call: Fields) -> Fields:
        try:
            return {"get": self._get, "scan": self._scan, "watch": self._watch}.get(call["verb"], self._write)(call)
        except ringkv.UnknownOutcomeError as error:
            raise Unknown(error) from None
        except ringkv.Error as error:
            raise Refused(error) from None

    def _get(self, call: Fields) -> Fields:
        found = self._store.get(call["key"], bucket=call.get("bucket"), timeout=TIMEOUT_S)
        values = found.members if found.type == "set" else found.values
        return {"values": [value.decode() for value in values], "context": base64.b64encode(found.context).decode(),
                "unconfirmed": found.unconfirmed}

    def _scan(self, call: Fields) -> Fields:
        scan = self._store.scan(call["key"], bucket=call["bucket"], start=call["from"], until=call["until"],
                                reverse=call["reverse"], page_size=call["page_size"], timeout=TIMEOUT_S)
        entries = [{"key": entry.key.decode(), "values": [value.decode() for value in entry.values],
                    "context": base64.b64encode(entry.context).decode()}
                   for entry in itertools.islice(scan, call["limit"])]
        return {"entries": entries, "complete": len(entries) < call["limit"]}

    def _watch(self, call: Fields) -> Fields:
        """Waits until the key changes or the port is closed. A port watches only one key."""
        states, self._states = self._states, None  # An iterator that fails is not used again.
        states = states or self._store.watch(call["key"], bucket=call.get("bucket"), after=call["after"] or None,
                                             timeout=TIMEOUT_S)
        state = next(states)
        self._states = states
        return {"changed": True, "values": [value.decode() for value in state.values], "after": state.cursor}

    def _write(self, call: Fields) -> Fields:
        options = {"bucket": call.get("bucket"), "primary": call["primary"], "timeout": TIMEOUT_S}
        if call["verb"] == "add":
            self._store.increment(call["key"], call["amount"], **options)
        elif call["verb"] == "put":
            self._store.put(call["key"], call["value"].encode(), context=base64.b64decode(call["context"]), **options)
        else:
            self._store.delete(call["key"], context=base64.b64decode(call["context"]), **options)
        return {}


class SocketPort:
    """Keeps one connection. It goes to a random node of its site when that breaks, and now and then anyway."""

    socket_timeout_s = SOCKET_TIMEOUT_S

    def __init__(self, cluster: FaultyCluster, chance: random.Random) -> None:
        self.site = cluster.next_site()
        # A joiner has no address until it is ready.
        self._nodes = lambda: [node for node in cluster.staying(self.site) if node.address and node is not cluster.sick]
        self._is_at_sick_node = lambda: self._node is cluster.sick
        self._node: Optional[Node] = None
        self._tls = cluster.ca_file and ssl.create_default_context(cafile=cluster.ca_file)
        self._token = cluster.token
        self._chance = chance
        self._connection: Any = None
        self._open = contextlib.ExitStack()

    def close(self) -> None:
        self._open.close()
        self._connection = None

    def _connect(self, node: Node) -> contextlib.AbstractContextManager[Any]:
        raise NotImplementedError

    @contextlib.contextmanager
    def _connected(self) -> Iterator[Any]:
        if self._connection is None or self._is_at_sick_node() or self._chance.random() < 0.02:
            self.close()
            self._node = self._chance.choice(self._nodes())
            try:
                self._connection = self._open.enter_context(self._connect(self._node))
            except OSError as error:
                raise Refused(error) from None
        try:
            yield self._connection
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise Unknown(error) from None


class HttpPort(SocketPort):
    name = "http"
    types = NativePort.types

    def _connect(self, node: Node) -> contextlib.AbstractContextManager[Any]:
        timeout = self.socket_timeout_s
        connection = (http.client.HTTPSConnection(node.http, timeout=timeout, context=self._tls) if self._tls
                      else http.client.HTTPConnection(node.http, timeout=timeout))
        connection.connect()
        return contextlib.closing(connection)

    def request(self, call: Fields) -> Fields:
        key = call["key"]
        bucket = f"&bucket={call['bucket']}" if call.get("bucket") else ""
        if call["verb"] == "scan":
            return self._scan(call)
        if call["verb"] == "watch":
            cursor = f"&after={call['after']}" if call["after"] else ""
            state = self._send("GET", f"/v1/watch/{key}?wait={WAIT}{cursor}{bucket}").json
            return {"changed": state["changed"], "values": texts_of(state["values"]), "after": state["after"]}
        if call["verb"] == "get":
            answer = self._send("GET", f"/v1/kv/{key}?format=json{bucket}")
            return {"values": texts_of(answer.json["values"]) if answer.status == 200 else [],
                    "context": answer.headers["Ringkv-Context"] or "",
                    "unconfirmed": answer.headers["Ringkv-Unconfirmed"] == "true"}
        query = f"?primary={json.dumps(call['primary'])}{bucket}"
        if call["verb"] == "add":
            body = json.dumps({"key": key, "ops": [{"op": "incr", "by": str(call["amount"])}]})
            self._send("POST", f"/v1/update{query}", body, {"Content-Type": "application/json"})
        else:
            self._send(call["verb"].upper(), f"/v1/kv/{key}{query}", call.get("value"),
                       {"Ringkv-Context": call["context"] or "none"})
        return {}

    def _scan(self, call: Fields) -> Fields:
        """Follows the cursor until it has `limit` keys. Another node may serve the next page."""
        query = {"bucket": call["bucket"], "prefix": call["key"], "from": call["from"], "until": call["until"],
                 "reverse": call["reverse"] and "true", "limit": call["page_size"], "values": "true",
                 "wait": call["waits"] and WAIT}
        entries: list[Fields] = []
        while True:
            given = {name: value for name, value in query.items() if value}
            page = self._send("GET", f"/v1/keys?{urllib.parse.urlencode(given)}").json
            entries += [{"key": entry["key"], "values": texts_of(entry["values"]), "context": entry["context"]}
                        for entry in page["entries"]]
            if page["after"] is None or len(entries) >= call["limit"]:
                return {"entries": entries, "complete": page["after"] is None}
            query.update(after=page["after"], wait=None)

    def _send(self, method: str, target: str, body: Optional[str] = None,
              headers: Optional[dict[str, str]] = None) -> Response:
        login = {"Authorization": f"Bearer {self._token}"} if self._token else {}
        with self._connected() as connection:
            connection.request(method, f"{target}&timeout={TIMEOUT_S}s", body, login | (headers or {}))
            answer = Response(connection.getresponse())
        if answer.status in (200, 412) or ((method, answer.status) == ("GET", 404) and target.startswith("/v1/kv/")):
            return answer
        raise (Unknown if answer.status == 504 else Refused)(answer)


class RedisPort(SocketPort):
    """A Redis client has neither contexts nor `primary`, so it uses the types that merge by themselves."""

    name = "redis"
    types = ("counter", "set")

    @contextlib.contextmanager
    def _connect(self, node: Node) -> Iterator[Connection]:
        with Connection(node.resp_port, self._tls, self.socket_timeout_s) as connection:
            if self._token and (reply := connection.call("AUTH", self._token)) != "OK":
                raise Refused(reply)
            yield connection

    def request(self, call: Fields) -> Fields:
        key = call["key"]
        if call["verb"] == "get":
            values = self._send(("SMEMBERS", key)) if call["type"] == "set" else [self._send(("GET", key))]
            return {"values": [value.decode() for value in values if value is not None]}
        if "removes" in call:
            results = self._send(("MULTI",), ("SREM", key, call["removes"]), ("SADD", key, call["member"]), ("EXEC",))
            return {"removed": results[0] == 1}
        self._send(("SADD", key, call["member"]) if call["type"] == "set" else ("INCRBY", key, call["amount"]))
        return {}

    def _send(self, *commands: tuple[Any, ...]) -> Any:
        with self._connected() as connection:
            return checked(connection.pipeline(commands)[-1])


Port = NativePort | HttpPort | RedisPort
