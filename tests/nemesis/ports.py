"""One client for each of a node's ports. A request returns the fields of its answer, or raises Refused or Unknown."""
import base64
import contextlib
import http.client
import json
import random
import ssl
from typing import Any, Iterator, Optional

import ringkv
from connections import Connection, Error
from faulty_cluster import FaultyCluster
from history import Fields, Refused, Unknown
from processes import Node
from support import Response

TIMEOUT_S = 2
SOCKET_TIMEOUT_S = TIMEOUT_S + 1


class NativePort:
    """The client library, which goes to a key's owners and repeats what is safe to repeat."""

    name = "native"
    types = ("plain", "plain", "counter")

    def __init__(self, cluster: FaultyCluster, route: bool = True) -> None:
        self._store = ringkv.connect([node.client for node in cluster.staying()], route=route, connect_timeout=10,
                                     ca_pem=cluster.ca_file and cluster.ca_file.read_text(), token=cluster.token)

    def close(self) -> None:
        self._store.close()

    def request(self, call: Fields) -> Fields:
        try:
            return self._get(call["key"]) if call["verb"] == "get" else self._write(call)
        except ringkv.UnknownOutcomeError as error:
            raise Unknown(error) from None
        except ringkv.Error as error:
            raise Refused(error) from None

    def _get(self, key: str) -> Fields:
        found = self._store.get(key, timeout=TIMEOUT_S)
        values = found.members if found.type == "set" else found.values
        return {"values": [value.decode() for value in values], "context": base64.b64encode(found.context).decode(),
                "unconfirmed": found.unconfirmed}

    def _write(self, call: Fields) -> Fields:
        options = {"primary": call["primary"], "timeout": TIMEOUT_S}
        if call["verb"] == "add":
            self._store.increment(call["key"], call["amount"], **options)
        elif call["verb"] == "put":
            self._store.put(call["key"], call["value"].encode(), context=base64.b64decode(call["context"]), **options)
        else:
            self._store.delete(call["key"], context=base64.b64decode(call["context"]), **options)
        return {}


class SocketPort:
    """Keeps one connection, and goes to a random node when that breaks, and now and then without a reason."""

    def __init__(self, cluster: FaultyCluster, chance: random.Random) -> None:
        self._nodes = cluster.staying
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
        if self._connection is None or self._chance.random() < 0.02:
            self.close()
            try:
                self._connection = self._open.enter_context(self._connect(self._chance.choice(self._nodes())))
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
        connection = (http.client.HTTPSConnection(node.http, timeout=SOCKET_TIMEOUT_S, context=self._tls) if self._tls
                      else http.client.HTTPConnection(node.http, timeout=SOCKET_TIMEOUT_S))
        connection.connect()
        return contextlib.closing(connection)

    def request(self, call: Fields) -> Fields:
        key = call["key"]
        if call["verb"] == "get":
            answer = self._send("GET", f"/v1/kv/{key}?format=json")
            values = answer.json["values"] if answer.status == 200 else []
            return {"values": [base64.b64decode(value).decode() for value in values],
                    "context": answer.headers["Ringkv-Context"] or "",
                    "unconfirmed": answer.headers["Ringkv-Unconfirmed"] == "true"}
        query = f"?primary={json.dumps(call['primary'])}"
        if call["verb"] == "add":
            body = json.dumps({"key": key, "ops": [{"op": "incr", "by": str(call["amount"])}]})
            self._send("POST", f"/v1/update{query}", body, {"Content-Type": "application/json"})
        else:
            self._send(call["verb"].upper(), f"/v1/kv/{key}{query}", call.get("value"),
                       {"Ringkv-Context": call["context"] or "none"})
        return {}

    def _send(self, method: str, target: str, body: Optional[str] = None,
              headers: Optional[dict[str, str]] = None) -> Response:
        login = {"Authorization": f"Bearer {self._token}"} if self._token else {}
        with self._connected() as connection:
            connection.request(method, f"{target}&timeout={TIMEOUT_S}s", body, login | (headers or {}))
            answer = Response(connection.getresponse())
        if answer.status == 200 or (method, answer.status) == ("GET", 404):
            return answer
        raise (Unknown if answer.status == 504 else Refused)(answer)


class RedisPort(SocketPort):
    """A Redis client has neither contexts nor `primary`, so it uses the types that merge by themselves."""

    name = "redis"
    types = ("counter", "set")

    @contextlib.contextmanager
    def _connect(self, node: Node) -> Iterator[Connection]:
        with Connection(node.resp_port, self._tls, SOCKET_TIMEOUT_S) as connection:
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
            reply = connection.pipeline(commands)[-1]
        if isinstance(reply, Error):
            raise (Unknown if reply.startswith("UNKNOWN") else Refused)(reply)
        return reply


Port = NativePort | HttpPort | RedisPort
