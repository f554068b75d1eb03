"""/openapi.json is valid OpenAPI, and real answers fit it. It needs Debian's Python, for python3-jsonschema."""
import json
import pathlib
import signal
import re
import unittest

import jsonschema

from processes import ROOT, Cluster, load, wait_joined, wait_until
from support import request

SOURCE = ROOT / "ports/http/pages/openapi.json"
DOCUMENT = json.loads(SOURCE.read_bytes())
OPENAPI_SCHEMA = pathlib.Path("/usr/share/openapi-specification/schemas/v3.0/schema.json")
OPERATIONS = {(method.upper(), path): operation for path, methods in DOCUMENT["paths"].items()
              for method, operation in methods.items()}
JSON = "application/json"


def resolved(part):
    """Replaces every reference by what it points to."""
    if isinstance(part, list):
        return [resolved(one) for one in part]
    if not isinstance(part, dict):
        return part
    if "$ref" in part:
        _, _, kind, name = part["$ref"].split("/")
        return resolved(DOCUMENT["components"][kind][name])
    return {name: resolved(value) for name, value in part.items()}


def strict(schema):
    """Turns an OpenAPI schema into a JSON schema that also refuses the fields which it doesn't describe."""
    schema = dict(schema)
    if schema.get("nullable"):
        schema["type"] = [schema["type"], "null"]
    if "items" in schema:
        schema["items"] = strict(schema["items"])
    if "oneOf" in schema:
        schema["oneOf"] = [strict(choice) for choice in schema["oneOf"]]
    if "properties" in schema:
        schema["properties"] = {name: strict(field) for name, field in schema["properties"].items()}
        schema["additionalProperties"] = schema.get("additionalProperties") is True
    return schema


def validate(value, schema):
    jsonschema.Draft4Validator(strict(schema)).validate(value)


def integer_schemas(part, place=""):
    """Yields each schema of the type integer, with its place in the document."""
    if isinstance(part, dict) and part.get("type") == "integer":
        yield place, part
    elif isinstance(part, (dict, list)):
        for name, inner in part.items() if isinstance(part, dict) else enumerate(part):
            yield from integer_schemas(inner, f"{place}/{name}")


class Document(unittest.TestCase):
    def test_every_integer_has_64_bits_unless_it_is_known_to_be_small(self):
        """Generators of clients use 32 bits for an integer without a format."""
        small = {place: schema.get("format") for place, schema in integer_schemas(DOCUMENT)
                 if schema.get("format") != "int64" and schema.get("maximum", 2**31) >= 2**31}
        self.assertEqual(small, {"/components/headers/Retry-After/schema": "int32",
                                 "/components/schemas/BatchResult/properties/status": "int32"})

    def test_it_is_openapi_3_0(self):
        jsonschema.Draft4Validator(json.loads(OPENAPI_SCHEMA.read_bytes())).validate(DOCUMENT)
        self.assertEqual(len({operation["operationId"] for operation in OPERATIONS.values()}), len(OPERATIONS))

    def test_its_examples_fit_their_schemas(self):
        bodies = [body for operation in map(resolved, OPERATIONS.values())
                  for part in (operation.get("requestBody", {}), *operation["responses"].values())
                  for body in part.get("content", {}).values() if "example" in body]
        self.assertGreater(len(bodies), len(OPERATIONS))
        for body in bodies:
            validate(body["example"], body["schema"])


class Answers(unittest.TestCase):
    def check(self, status, method, target, body=None, headers=None, json=None):
        """Makes a request, and holds its answer to the document. The JSON body of a good request is held to it too."""
        path = target.partition("?")[0]
        route = next(route for route in OPERATIONS if route[0] == method
                     and re.fullmatch(re.sub(r"{\w+}", ".*", route[1]), path))
        operation = resolved(OPERATIONS[route])
        answer = request(self.node, method, target, body, headers, json)
        self.assertEqual(answer.status, status, (target, answer))
        if status < 300:
            self.succeeded.add(route)
            if json is not None:
                validate(json, operation["requestBody"]["content"][JSON]["schema"])
        response = operation["responses"]["default" if "Origin" in (headers or {}) else str(status)]
        content_type = answer.headers.get("Content-Type", "").partition(";")[0]
        self.assertIn(content_type, response.get("content", [""]))
        own_headers = {name for name in answer.headers if name.startswith(("Ringkv-", "Retry-", "ETag"))}
        self.assertIn("Ringkv-Boot", own_headers, target)
        self.assertLessEqual(own_headers, {"Ringkv-Boot", *response.get("headers", ())}, target)
        if content_type == JSON:
            validate(answer.json, response["content"][JSON]["schema"])
        return answer

    def check_reports(self):
        request(self.node, "GET", "/v1/kv/k?r=9")  # It fails, so /v1/slow has an entry.
        for target in ("status", "ring", "ring?owners=true&changes=true", "hints", "lag", "transfers", "stats",
                       "history", "plan", "buckets", "explain/k", "explain/gone", "explain?key_b64=_w",
                       "whoami", "hot", "hot?bucket=", "local/k?node=n1", "local?key_b64=_w&node=n1",
                       "lag?lagging=true", "sites", "usage", "nodes/n1", "slow", "slow?failed=true&limit=1"):
            self.check(200, "GET", f"/v1/{target}")
        wait_until(lambda: request(self.node, "GET", "/readyz?caught_up=true").status == 200, "the node to catch up")
        for target in ("/healthz", "/readyz", "/readyz?caught_up=true", "/metrics"):
            self.check(200, "GET", target)

    def check_keys(self):
        for target in ("/v1/kv/gone?", "/v1/kv?key_b64=_w&"):
            self.check(200, "PUT", target + "ttl=1h", "v")
            self.check(200, "GET", target + "format=raw")
            self.check(200, "GET", target + "format=json")
            self.check(200, "GET", "/v1/keys?values=true&limit=1")
            self.check(200, "DELETE", target + "w=3")
            self.check(404, "GET", target + "r=3")
        for value in "ab":
            self.check(200, "PUT", "/v1/kv/k?w=3&ttl=1h", value, {"Ringkv-Context": "none"})
        self.check(409, "GET", "/v1/kv/k")
        self.check(200, "GET", "/v1/keys")
        self.check(200, "GET", "/v1/count")
        self.check(200, "GET", "/v1/count?prefix=k&paged=true")
        self.check(200, "POST", "/v1/batch", json={"ops": [
            {"op": "put", "key": "b", "value_b64": "dg==", "ttl": "1h", "context": "none"}, {"op": "get", "key": "b"},
            {"op": "delete", "key": "b"}, {"op": "get", "key": "b"}]})

    def check_ranges_and_waits(self):
        self.check(201, "POST", "/v1/buckets", json={"name": "mail", "separator": "/"})
        for method, body in ("PUT", "v"), ("GET", None), ("DELETE", None):
            self.check(200, method, "/v1/buckets/mail/kv/b/1", body)
        self.check(200, "PUT", "/v1/kv/a/1?bucket=mail&ttl=1h", "v")
        self.check(200, "GET", "/v1/keys?bucket=mail&prefix=a/&from=a/0&until=a/2&reverse=true&values=true&wait=1s")
        for target in ("/v1/watch/a/1?bucket=mail", "/v1/watch/hash?", "/v1/watch?key_b64=_w"):
            after = self.check(200, "GET", target).json["after"]
            self.check(200, "GET", f"{target}&after={after}&wait=10ms")
        self.check(200, "GET", "/v1/groups?bucket=mail")
        target = "/v1/watch-group?bucket=mail&value_bytes=0"
        after = self.check(200, "POST", target, json={"prefix": "a/"}).json["after"]
        self.check(200, "DELETE", "/v1/kv/a/1?bucket=mail")
        self.check(200, "POST", target, json={"prefix_b64": "YS8=", "after": after})

    def check_indexes(self):
        self.check(201, "POST", "/v1/buckets",
                   json={"name": "issues", "conflict": "consistent", "indexes": {"old": ["a"]}})
        for key, value in (("listed", '{"n": 1}'), ("skipped", "text")):
            self.check(200, "PUT", f"/v1/kv/{key}?bucket=issues", value)
        self.check(200, "PATCH", "/v1/buckets/issues", json={"indexes": {"by-n": ["n:number"]}})
        wait_until(lambda: request(self.node, "GET", "/v1/keys?bucket=issues&index=by-n").status == 200, "the build")
        self.check(200, "GET", "/v1/keys?bucket=issues&index=by-n&equal=[1]&values=true")
        self.check(400, "GET", "/v1/keys?bucket=issues&index=none")
        self.check(200, "GET", "/v1/transfers")

    def check_updates(self):
        for key, op in (("counter", {"op": "incr", "by": "2"}), ("hash", {"op": "hset", "field": "f", "value": "v"}),
                        ("set", {"op": "sadd", "member_b64": "/w=="})):
            self.check(200, "POST", "/v1/update", json={"key": key, "ops": [op, {"op": "expire", "ttl": "1h"}]})
            for target in (f"kv/{key}?format=json", f"explain/{key}", f"keys?prefix={key}&values=true",
                           f"kv/{key}?format=json&value_bytes=1", f"keys?prefix={key}&values=true&value_bytes=1"):
                self.check(200, "GET", f"/v1/{target}")
            self.check(200, "POST", "/v1/batch", json={"ops": [{"op": "get", "key": key}]})
        self.check(200, "POST", "/v1/update", json={"key": "text", "ops": [
            {"op": "set", "value": "a", "if_absent": True, "expires_at_ms": 2**42}, {"op": "append", "value": "b"},
            {"op": "set", "value": "c", "if_present": True, "keep_ttl": True, "get": True}, {"op": "persist"},
            {"op": "expire", "ttl": "1h", "if_later": False, "if_earlier": True}, {"op": "delete"}]})
        for key in ("hash", "set"):
            self.check(200, "POST", "/v1/update",
                       json={"key": key, "keep_going": True, "ops": [{"op": "incr"}, {"op": "read"}]})
        self.check(200, "GET", "/v1/kv/hash")
        self.check(200, "GET", "/v1/kv/hash?entry=absent&entry_b64=Zg&format=json")
        self.check(409, "GET", "/v1/kv/counter?entry=f")
        self.check(400, "GET", "/v1/kv/set")
        self.check(200, "POST", "/v1/update", json={"key": "words", "ops": [{"op": "sadd", "member": "a"}]})
        self.check(200, "GET", "/v1/kv/words")
        self.check(409, "POST", "/v1/update", json={"key": "set", "ops": [{"op": "incr"}]})

    def check_conditions(self):
        self.check(201, "POST", "/v1/buckets", json={"name": "locks", "conflict": "consistent", "separator": "/"})
        for target in ("/v1/kv/a/1?bucket=locks", "/v1/kv?key_b64=YS8x&bucket=locks"):
            self.check(404, "GET", target)
            tag = self.check(200, "PUT", target, "v", {"If-None-Match": "*"}).headers["ETag"]
            self.check(200, "GET", target + "&format=json")
            self.check(304, "GET", target, headers={"If-None-Match": tag})
            for method in ("GET", "PUT", "DELETE"):
                self.check(412, method, target, headers={"If-Match": '"1"'})
            self.check(200, "DELETE", target, headers={"If-Match": tag})
        for status in (200, 412):
            self.check(status, "POST", "/v1/update?bucket=locks",
                       json={"key": "a/2", "if_revision": 0, "ops": [{"op": "incr"}]})
        get, put = {"op": "get", "key": "a/3"}, {"op": "put", "key": "a/3", "value": "v", "if_revision": 0}
        self.check(200, "POST", "/v1/batch?bucket=locks", json={"ops": [get, put, put, get]})
        for target in ("watch/a/1?", "keys?prefix=a/&values=true&", "explain/a/1?", "local/a/2?node=n1&"):
            self.check(200, "GET", f"/v1/{target}bucket=locks")

    def check_atomic(self):
        bounded = {"op": "update", "key": "b/1", "keep_going": True, "ops": [
            {"op": "incr"}, {"op": "at_most", "bound": 1}, {"op": "read"}, {"op": "sadd", "member": "m"}]}
        entries = [bounded, {"op": "put", "bucket": "locks", "key": "b/2", "value": "v", "ttl": "1h"},
                   {"op": "get", "key": "a/3"}, {"op": "get", "key": "b/3"}, {"op": "delete", "key": "b/4"},
                   {"op": "check", "key": "b/5", "if_revision": 0}]
        for status in (200, 412):
            self.check(status, "POST", "/v1/atomic?bucket=locks", json={"ops": entries})

    def check_refusals(self):
        for (method, path), operation in OPERATIONS.items():
            target = path.replace("{", "").replace("}", "")
            if path.startswith("/v1"):
                self.check(403, method, target, headers={"Origin": "http://elsewhere.example"})
            if "parameters" in operation:
                self.check(400, method, target + "?wrong=1")
            if JSON in operation.get("requestBody", {}).get("content", ()):
                self.check(400, method, target, json={"wrong": 1})
                self.check(415, method, target, "{}", {"Content-Type": "text/plain"})
            if "requestBody" in operation:
                self.check(415, method, target, "{}", {"Content-Type": JSON, "Content-Encoding": "gzip"})
                self.check(413, method, target, headers={"Content-Type": JSON, "Content-Length": str(1 << 30)})
        for method, target, status in (("GET", "/v2", 404), ("POST", "/v1/status", 405)):
            answer = request(self.node, method, target)
            self.assertEqual(answer.status, status)
            validate(answer.json, resolved(DOCUMENT["components"]["schemas"]["Error"]))

    def check_changes(self, cluster):
        self.check(201, "POST", "/v1/buckets", json={"name": "b", "conflict": "lww", "r": 1, "w": 2, "ttl": "1h"})
        self.check(200, "PATCH", "/v1/buckets/b", json={"r": 0, "scope": "local"})
        self.check(201, "POST", "/v1/buckets", json={"name": "dropped"})
        self.check(200, "DELETE", "/v1/buckets/dropped")
        self.check(400, "DELETE", "/v1/buckets/")
        self.check(200, "PATCH", "/v1/sites/default", json={"name": "eu"})
        for work in ("repair", "scrub", "purge"):
            self.check(200, "POST", f"/v1/{work}", json={"node": "n2", "strict": False})
        self.check(200, "POST", "/v1/tasks/pause", json={})
        self.check(201, "POST", "/v1/buckets", json={"name": "held"})
        self.check(200, "DELETE", "/v1/buckets/held")
        self.assertTrue(any(member["tasks"] for member in self.check(200, "GET", "/v1/tasks").json["members"]))
        self.check(200, "POST", "/v1/tasks/resume", json={})
        self.check(200, "PUT", "/v1/throttle", json={"rate": "auto"})
        self.check(200, "PUT", "/v1/throttle", json={"rate": "1KiB"})  # The join then stays under way.
        load(self.node, ((f"k{i}", "v" * 10_000) for i in range(300)))
        cluster.launch_waiting(5)
        epoch = self.check(200, "POST", "/v1/plan", json={"steps": [["join", "n5"]]}).json["from_epoch"]
        self.check(409, "POST", "/v1/plan/commit", json={"epoch": epoch - 1})
        self.check(200, "POST", "/v1/plan/commit", json={"epoch": epoch})
        wait_until(lambda: any(one["transfers"] for one in self.check(200, "GET", "/v1/transfers").json["members"]),
                   "a transfer")
        self.check_reports()
        self.check(409, "POST", "/v1/plan/cancel", json={"epoch": epoch})
        epoch = self.check(200, "GET", "/v1/plan").json["from_epoch"]
        cancelled = self.check(200, "POST", "/v1/plan/cancel", json={"epoch": epoch})
        self.assertEqual(cancelled.json, {"cancelled": "begun"})

    def check_failures(self, cluster):
        cluster["n3"].end(signal.SIGKILL)
        wait_until(lambda: cluster.states(self.node)["n3"] == "down", "n3 to be down")
        self.check(200, "PUT", "/v1/kv/k?w=3", "a hint for n3")
        wait_until(lambda: self.check(200, "GET", "/v1/hints").json["peers"], "the hint")
        self.check_reports()
        self.check(200, "POST", "/v1/repair", json={"strict": False})
        self.check(503, "POST", "/v1/repair")
        self.check(503, "GET", "/v1/stats?node=n3")
        self.check(503, "GET", "/v1/nodes/n3")
        for name in ("n2", "n4"):
            cluster[name].freeze()
        self.check(504, "PUT", "/v1/kv/k?timeout=200ms", "v", {"Ringkv-Context": "none"})
        self.check(503, "GET", "/v1/kv/k?timeout=200ms")
        wait_until(lambda: request(self.node, "GET", "/readyz?quorum=true").status == 503, "the quorum to be missed")
        self.check(503, "GET", "/readyz?quorum=true")

    def test_the_answers_of_every_route_fit_the_document(self):
        self.succeeded = set()
        with Cluster(4, ("--partitions", "64"), http=True) as cluster:
            wait_joined(cluster["n1"])
            self.node = cluster["n1"]
            self.assertEqual(self.check(200, "GET", "/openapi.json").body, SOURCE.read_bytes())
            self.check_keys()
            self.check_updates()
            self.check_ranges_and_waits()
            self.check_conditions()
            self.check_indexes()
            self.check_atomic()
            self.check_reports()
            self.check_refusals()
            self.check_changes(cluster)
            self.check_failures(cluster)
        self.assertEqual(self.succeeded, set(OPERATIONS))


if __name__ == "__main__":
    unittest.main()
