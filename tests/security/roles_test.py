"""Roles, revocation, expiry and the audit log, on the native and HTTP ports of real nodes."""
import base64
import collections
import contextlib
import http.client
import json
import time
import unittest

from following import Follower, wait_for_waits
from processes import DONE, WAIT_S, Cluster, Node, kvctl, wait_until
from support import REFUSED, Connection, endpoint, error_in, field, fixed64, refusal_in, tls_context

FORBIDDEN = 5
Answer = collections.namedtuple("Answer", "status headers body")
cluster = None


def setUpModule():
    global cluster
    cluster = Cluster(2, flags=("--replicas", "1"), http=True, tls=True)
    unittest.enterModuleContext(cluster)
    for bucket in ("carts", "other"):
        admin("bucket", "create", bucket)
        admin("--bucket", bucket, "put", "private-key", "private-value")


def admin(*words):
    answer = cluster["n1"].kvctl(*words)
    assert answer.returncode == DONE, (words, answer.stderr)
    return answer.stdout.decode()


def create(name, *roles, flags=()):
    return admin("token", "create", name, *(word for role in roles for word in ("--role", role)), *flags).strip()


def kvctl_as(token, *words, stdin=b""):
    file = cluster.secrets / "user.token"
    file.touch(0o600)
    file.write_text(token)
    return kvctl("--node", cluster["n1"].address, "--ca", cluster.ca_file, "--token-file", file, *words, stdin=stdin)


def https(node="n1"):
    return contextlib.closing(http.client.HTTPSConnection(*endpoint(cluster[node].url), timeout=WAIT_S,
                                                          context=tls_context(ca=cluster.ca_file)))


def ask_on(connection, token, method, target, body=None, headers=None):
    login = {"Authorization": f"Bearer {token}"} if token else {}
    connection.request(method, target, body, {"Content-Type": "application/json", **login, **(headers or {})})
    response = connection.getresponse()
    return Answer(response.status, response.headers, response.read())


def ask(token, *request, node="n1", **settings):
    with https(node) as connection:
        return ask_on(connection, token, *request, **settings)


def audit_entries(node="n1", **wanted):
    lines = (cluster[node].data / "audit.log").read_text().split("\n")[:-1]
    return [entry for entry in map(json.loads, lines) if wanted.items() <= entry.items()]


def audited(node="n1", **wanted):
    wait_until(lambda: audit_entries(node, **wanted), f"an audit entry with {wanted}")
    return audit_entries(node, **wanted)[-1]


class Roles(unittest.TestCase):
    def test_kvctl_works_in_the_tokens_bucket_and_is_refused_by_name_elsewhere(self):
        token = create("shop", "write:carts")
        dump = kvctl_as(token, "--bucket", "carts", "dump").stdout
        admin("--bucket", "carts", "put", "k", "v")
        owner = json.loads(admin("--json", "--bucket", "carts", "explain", "k"))["replicas"][0]["node"]
        for words in (("put", "k", "v"), ("get", "k"), ("scan",), ("dump",), ("load", "-"), ("explain", "k"),
                      ("local-get", owner, "k"), ("del", "k")):
            with self.subTest(words):
                answer = kvctl_as(token, "--bucket", "carts", *words, stdin=dump)
                self.assertEqual(answer.returncode, DONE, answer.stderr)
                answer = kvctl_as(token, "--bucket", "other", *words, stdin=dump)
                self.assertEqual(answer.returncode, FORBIDDEN, answer.stderr)
                self.assertRegex(answer.stderr, rb"needs the role (read|write) for bucket 'other', which 'shop'")
        self.assertEqual(kvctl_as(token, "status").returncode, FORBIDDEN)
        caller = json.loads(kvctl_as(token, "--json", "whoami").stdout)
        self.assertEqual((caller["name"], caller["roles"], caller["mode"]), ("shop", ["write:carts"], "required"))

    def test_an_update_needs_the_role_write_for_its_bucket(self):
        token = create("counter", "write:carts", "read:other")
        body = json.dumps({"key": "count", "ops": [{"op": "incr"}]})
        for bucket, code, status in (("carts", DONE, 200), ("other", FORBIDDEN, 403)):
            self.assertEqual(kvctl_as(token, "--bucket", bucket, "incr", "count").returncode, code)
            self.assertEqual(ask(token, "POST", f"/v1/update?bucket={bucket}", body).status, status)
        self.assertEqual(admin("--bucket", "carts", "get", "count"), "2")
        self.assertIn("FORBIDDEN: update needs the role write", audited(who="counter", action="update")["outcome"])

    def test_a_declaration_that_changes_nothing_needs_only_a_role_on_its_bucket(self):
        admin("bucket", "create", "declared")
        admin("index", "create", "declared", "by-n", "--field", "n:number")
        token = create("declarer", "write:declared", "write:absent")
        for bucket, flags, code in (("declared", (), DONE), ("declared", ("--conflict", "lww"), 2),
                                    ("absent", (), FORBIDDEN), ("other", (), FORBIDDEN)):
            answer = kvctl_as(token, "bucket", "create", bucket, "--if-missing", *flags)
            self.assertEqual(answer.returncode, code, answer.stderr)
        self.assertIn(b"BUCKET_EXISTS", ask(token, "POST", "/v1/buckets", '{"name": "declared"}').body)
        for change, status in (({"indexes": {"by-n": ["n:number"]}}, 200), ({"indexes": {"by-m": ["m"]}}, 403),
                               ({"indexes": {"by-n": ["m"]}}, 403), ({"ttl": "1h"}, 403)):
            self.assertEqual(ask(token, "PATCH", "/v1/buckets/declared", json.dumps(change)).status, status)

    def test_a_monitor_sees_every_report_but_no_key_or_value(self):
        token = create("watcher", "monitor")
        paths = json.loads(ask(None, "GET", "/openapi.json").body)["paths"]
        for path, method, role in ((path, method, operation["x-role"]) for path, methods in paths.items()
                                   for method, operation in methods.items()):
            with self.subTest(method=method, path=path):
                target = path.replace("{key}", "private-key?bucket=carts").replace("nodes/{name}", "nodes/n1")
                self.assertEqual(ask(None, method.upper(), target).status, 200 if role == "none" else 401)
                declaration = {("post", "/v1/buckets"): '{"name": "carts"}',
                               ("patch", "/v1/buckets/{name}"): '{"r": 1}'}.get((method, path))
                answer = ask(token, method.upper(), target, declaration)
                is_allowed = role in ("none", "any", "monitor") and not declaration
                self.assertEqual(answer.status, 200 if is_allowed else 403, answer.body)
                for secret in (b"private-", base64.b64encode(b"private-k")):
                    self.assertNotIn(secret, answer.body)

    def test_a_credentials_file_has_the_http_addresses(self):
        file = cluster.secrets / "web.json"
        create("web-app", "read", flags=("--out", file))
        self.assertEqual([endpoint(url) for url in json.loads(file.read_text())["http"]],
                         [endpoint(cluster[name].url) for name in ("n1", "n2")])

    def test_every_token_can_ask_who_it_is(self):
        for name, role in (("who-reads", "read"), ("who-writes", "write:carts")):
            answer = ask(create(name, role), "GET", "/v1/whoami")
            self.assertEqual(answer.status, 200, answer.body)
            self.assertLessEqual({"name": name, "roles": [role]}.items(), json.loads(answer.body).items())

    def test_a_report_that_is_shared_is_not_shared_with_a_reader(self):
        token = create("curious", "read:*")
        self.assertEqual(ask(cluster.token, "GET", "/v1/status").status, 200)
        self.assertEqual(ask(token, "GET", "/v1/status").status, 403)

    def test_each_operation_of_a_batch_needs_its_own_role(self):
        token = create("batcher", "read:carts", "write:other")
        body = json.dumps({"ops": [{"op": "get", "key": "private-key"}, {"op": "put", "key": "b", "value": "v"}]})
        for query, expected in (("?bucket=carts", [200, 403]), ("?bucket=other", [200, 200]), ("", [403, 403])):
            results = json.loads(ask(token, "POST", "/v1/batch" + query, body).body)["results"]
            self.assertEqual([result["status"] for result in results], expected)

    def test_each_entry_of_an_atomic_write_needs_its_own_role(self):
        for bucket in ("prices", "orders"):
            admin("bucket", "create", bucket, "--conflict", "consistent")
        reader, seller = create("browser", "read:prices"), create("seller", "read:prices", "write:orders")
        reads = [{"op": "get", "key": "a"}, {"op": "check", "key": "b", "if_revision": 0}]
        count = {"op": "update", "key": "c", "ops": [{"op": "incr"}]}
        order = {**count, "bucket": "orders"}
        for token, entries, index in ((reader, reads, None), (seller, [*reads, order], None),
                                      (reader, [*reads, {**reads[0], "bucket": "orders"}], 2),
                                      (reader, [*reads, {"op": "delete", "key": "c"}], 2), (seller, [order, count], 1)):
            body = json.dumps({"ops": entries})
            answer = ask(token, "POST", "/v1/atomic?bucket=prices", body)
            code = kvctl_as(token, "--bucket", "prices", "atomic", "-", stdin=body.encode()).returncode
            self.assertEqual((answer.status, code), (403, FORBIDDEN) if index else (200, DONE), answer)
            self.assertEqual(json.loads(answer.body).get("error", {}).get("index"), index)
        self.assertEqual(admin("--bucket", "orders", "get", "c"), "2")
        refusal = audited(who="seller", action="atomic", target="orders, prices")
        self.assertIn("FORBIDDEN: entry 1: it needs the role write", refusal["outcome"])

    def test_a_missing_or_wrong_token_gets_401_and_is_counted(self):
        def failures():
            metrics = ask(cluster.token, "GET", "/metrics", node="n2").body.decode()
            return int(metrics.split('ringkv_auth_failures_total{door="http"} ')[1].split()[0])

        before = failures()
        for token, message in ((None, b"Authorization: Bearer"), (cluster.token[:-4] + "0000", b'"wrong token"')):
            answer = ask(token, "GET", "/v1/kv/k", node="n2")
            self.assertEqual((answer.status, answer.headers["WWW-Authenticate"], answer.headers["Connection"]),
                             (401, "Bearer", "close"))
            self.assertIn(message, answer.body)
        self.assertEqual(failures(), before + 2)
        self.assertEqual(ask(None, "GET", "/readyz?quorum=true").status, 200)

    def test_a_request_does_not_inherit_the_token_of_the_one_before(self):
        with https() as connection:
            self.assertEqual(ask_on(connection, cluster.token, "GET", "/v1/keys").status, 200)
            self.assertEqual(ask_on(connection, None, "GET", "/v1/keys").status, 401)

    def test_any_host_name_is_served_but_only_its_https_origin(self):
        for origin, status in (("https://kv.example.com", 200), ("http://kv.example.com", 403)):
            headers = {"Host": "kv.example.com", "Origin": origin}
            self.assertEqual(ask(cluster.token, "GET", "/v1/keys", headers=headers).status, status)
        self.assertEqual(ask(cluster.token, "GET", cluster["n1"].url + "/v1/keys").status, 200)

    def test_client_ids_and_operation_ids_count_within_one_token(self):
        connections = []
        for name in ("first", "second"):
            connections.append(self.enterContext(Connection(cluster["n1"].address, ca=cluster.ca_file)))
            self.assertIsNone(connections[-1].greet(create(name, "write"), client=7))
        for number in range(1, 9):  # n1 forwards some of these keys to n2.
            put = field(2, field(2, f"same{number}") + field(4, b"") + fixed64(9, 7) + field(10, number))
            for connection, value in zip(connections * 2, (b"a", b"b", b"repeated", b"repeated")):
                self.assertIsNone(error_in(connection.ask(put, value)))
            document = json.loads(ask(cluster.token, "GET", f"/v1/kv/same{number}?format=json").body)
            self.assertCountEqual(map(base64.b64decode, document["values"]), (b"a", b"b"))


class EndedLogins(unittest.TestCase):
    def open_connections(self, token):
        native = self.enterContext(Connection(cluster["n2"].address, ca=cluster.ca_file))
        self.assertIsNone(native.greet(token))
        self.assertIsNone(native.put("k", b"v"))
        web = self.enterContext(https("n2"))
        self.assertEqual(ask_on(web, token, "GET", "/v1/kv/k").status, 200)
        return native, web

    def assert_ended(self, token, native, web, refusal="wrong token"):
        """tests/ports/access_control_test.cc holds this to its two seconds."""
        self.assertEqual(refusal_in(native.receive(REFUSED), None), refusal)
        self.assertIsNone(native.receive(REFUSED))
        with contextlib.suppress(ConnectionError):
            self.assertEqual(web.sock.recv(1), b"")
        self.assertEqual(ask(token, "GET", "/v1/kv/k", node="n2").status, 401)
        answer = kvctl_as(token, "get", "k")
        self.assertEqual(answer.returncode, FORBIDDEN)
        self.assertIn(b"wrong token", answer.stderr)

    def test_revocation_ends_idle_connections_on_another_member(self):
        token = create("revoked", "write")
        connections = self.open_connections(token)
        admin("token", "revoke", "revoked")
        self.assert_ended(token, *connections)

    def test_expiry_goes_by_the_clusters_time(self):
        token = create("brief", "write", flags=("--ttl", "1h"))
        connections = self.open_connections(token)
        for name in cluster.nodes:
            admin("fault", "clock", name, "2h")
            self.addCleanup(admin, "fault", "clock", name, "0s")
        # A node corrects its own clock by the others', until it has heard that theirs have moved too.
        wait_until(lambda: all(ask(token, "GET", "/v1/kv/k", node=name).status == 401 for name in cluster.nodes),
                   "the token to expire at every node")
        self.assert_ended(token, *connections, refusal="wrong token: it has expired")

    def test_an_administrator_that_revokes_its_own_token_gets_the_answer(self):
        answer = kvctl_as(create("leaving", "admin"), "token", "revoke", "leaving")
        self.assertEqual(answer.returncode, DONE, answer.stderr)


class Waits(unittest.TestCase):
    VERBS = (("watch", "a/1"), ("scan", "--prefix", "a/", "--follow"), ("watch", "--prefix", "a/"))

    @classmethod
    def setUpClass(cls):
        admin("bucket", "create", "chat", "--separator", "/")
        admin("--bucket", "chat", "put", "a/1", "private-value")
        cursor = json.loads(admin("--bucket", "chat", "watch", "a/1", "--once"))["after"]
        cls.targets = (f"/v1/watch/a/1?bucket=chat&after={cursor}", "/v1/keys?bucket=chat&prefix=a/&from=a/2")

    def test_ranges_and_waits_need_the_role_read_for_their_bucket(self):
        for number, (role, code, status) in enumerate((("read:chat", DONE, 200), ("read:other", FORBIDDEN, 403),
                                                       ("monitor", FORBIDDEN, 403))):
            token = create(f"waiter-{number}", role)
            for words in (("watch", "a/1", "--once"), ("scan", "--prefix", "a/", "--reverse"),
                          ("scan", "--prefix", "a/", "--follow", "--limit", "1"),
                          ("watch", "--prefix", "a/", "--once")):
                self.assertEqual(kvctl_as(token, "--bucket", "chat", *words).returncode, code, (role, words))
            self.assertEqual(ask(token, "POST", "/v1/watch-group?bucket=chat", '{"prefix": "a/"}').status, status)
            self.assertEqual(ask(token, "GET", "/v1/groups?bucket=chat").status, status)
            self.assertEqual(ask(token, "GET", "/v1/count?bucket=chat").status, status)
            for target in self.targets:
                for wait in ("0s", "10ms"):
                    self.assertEqual(ask(token, "GET", f"{target}&wait={wait}").status, status, (role, target))

    def test_revocation_ends_waits(self):
        token = create("revoked-waiter", "read:chat")
        file = cluster.secrets / "waiter.token"
        file.touch(0o600)
        file.write_text(token)
        login = ("--ca", cluster.ca_file, "--token-file", file, "--bucket", "chat")
        followers = [self.enterContext(Follower(cluster["n1"], *login, *verb)) for verb in self.VERBS]
        for follower in followers:
            self.assertIn("a/1", follower.line())
        connections = [self.enterContext(https("n2")) for _ in self.targets]
        for connection, target in zip(connections, self.targets):
            connection.request("GET", f"{target}&wait=10m", headers={"Authorization": f"Bearer {token}"})
        after = json.loads(ask(token, "POST", "/v1/watch-group?bucket=chat", '{"prefix": "a/"}').body)["after"]
        connections.append(self.enterContext(https("n2")))
        connections[-1].request("POST", "/v1/watch-group?bucket=chat&wait=10m",
                                json.dumps({"prefix": "a/", "after": after}),
                                {"Authorization": f"Bearer {token}", "Content-Type": "application/json"})
        wait_for_waits(6, *cluster.live())

        admin("token", "revoke", "revoked-waiter")

        for connection in connections:
            answer = connection.getresponse()
            self.assertEqual((answer.status, answer.headers["Connection"]), (401, "close"))
            self.assertNotIn(b"values", answer.read())
        self.assertEqual([follower.wait()[0] for follower in followers], [FORBIDDEN] * 3)
        wait_for_waits(0, *cluster.live())


class AuditLog(unittest.TestCase):
    def test_changes_have_their_real_outcome_at_the_node_that_was_asked(self):
        for status, outcome in ((201, "ok"), (400, "INVALID_ARGUMENT: bucket 'twice' exists already")):
            self.assertEqual(ask(cluster.token, "POST", "/v1/buckets", '{"name": "twice"}', node="n2").status, status)
            entry = audited("n2", action="bucket-create", target="twice", outcome=outcome)
            self.assertEqual((entry["node"], entry["who"], entry["door"]), ("n2", "admin", "http"))
        self.assertEqual(ask(cluster.token, "POST", "/v1/purge", '{"node": "n1"}', node="n2").status, 200)
        audited("n2", action="purge", target="n1", outcome="ok")
        admin("throttle", "auto")
        audited(action="throttle", door="client")
        self.assertEqual(audit_entries(target="twice") + audit_entries(action="purge", outcome="ok"), [])
        self.assertEqual(audited(action="token-create", target="admin")["who"], "node n1")

    def test_dumps_and_refusals_are_logged_without_keys_values_or_secrets(self):
        token = create("exporter", "read:carts")
        self.assertEqual(kvctl_as(token, "--bucket", "carts", "dump").returncode, DONE)
        self.assertEqual(kvctl_as(token, "--bucket", "carts", "put", "private-key", "v").returncode, FORBIDDEN)
        self.assertNotEqual(cluster["n1"].kvctl("token", "revoke", token).returncode, DONE)
        admin("token", "revoke", "exporter")

        audited(who="exporter", action="dump", target="carts", outcome="ok")
        audited(action="token-revoke", target="exporter")
        self.assertIn("FORBIDDEN: put needs the role write", audited(who="exporter", action="put")["outcome"])
        text = (cluster["n1"].data / "audit.log").read_text()
        for secret in ("private-", token.split(".")[2][:16], cluster.token.split(".")[2][:16]):
            self.assertNotIn(secret, text)

    def test_an_index_scan_with_a_bound_is_logged_as_a_dump(self):
        admin("bucket", "create", "people")
        admin("index", "create", "people", "by-age", "--field", "age:number")
        token = create("report", "read:people")
        self.assertEqual(ask(token, "GET", "/v1/keys?bucket=people&index=by-age&values=true&from=0").status, 200)
        self.assertEqual(audited(who="report", action="dump")["target"], "people")

    def test_repeated_refusals_are_counted_in_one_line_a_second(self):
        token = create("stubborn", "monitor")
        began = time.monotonic()
        with https("n2") as connection:
            for _ in range(200):
                self.assertEqual(ask_on(connection, token, "GET", "/v1/keys").status, 403)
        wait_until(lambda: sum(entry.get("count", 1) for entry in audit_entries("n2", who="stubborn")) >= 200,
                   "all refusals to be counted")
        self.assertLessEqual(len(audit_entries("n2", who="stubborn")), time.monotonic() - began + 2)

    def test_audit_data_adds_keys_but_no_values(self):
        with Cluster(1, flags=("--replicas", "1", "--audit-data"), tls=True) as other:
            node = other["n1"]
            for words in (("put", 'a"\nb', "private-value"), ("get", 'a"\nb'), ("del", 'a"\nb'), ("incr", 'a"\nb')):
                self.assertEqual(node.kvctl(*words).returncode, DONE)
            node.end()
            text = (node.data / "audit.log").read_text()
        self.assertEqual([(entry["action"], entry["outcome"]) for entry in map(json.loads, text.splitlines())
                          if entry["target"] == '/a"\\x0ab'],
                         [("put", "ok"), ("get", "ok"), ("delete", "ok"), ("update", "ok")])
        self.assertNotIn("private-value", text)

    def test_audit_data_names_every_key_of_an_atomic_write(self):
        body = json.dumps({"ops": [{"op": "put", "key": "a", "value": "private-value"}, {"op": "get", "key": "b"}]})
        with Cluster(1, flags=("--replicas", "1", "--audit-data"), tls=True) as other:
            node = other["n1"]
            self.assertEqual(node.kvctl("bucket", "create", "c", "--conflict", "consistent").returncode, DONE)
            self.assertEqual(node.kvctl("--bucket", "c", "atomic", "-", stdin=body.encode()).returncode, DONE)
            node.end()
            text = (node.data / "audit.log").read_text()
        self.assertEqual([(entry["target"], entry["outcome"]) for entry in map(json.loads, text.splitlines())
                          if entry["action"] == "atomic"], [("c/a, c/b", "ok")])
        self.assertNotIn("private-value", text)

    def test_a_false_condition_is_logged_as_the_outcome_of_its_write(self):
        with Cluster(1, flags=("--replicas", "1", "--audit-data"), tls=True) as other:
            node = other["n1"]
            self.assertEqual(node.kvctl("bucket", "create", "c", "--conflict", "consistent").returncode, DONE)
            for _ in range(3):
                node.kvctl("put", "k", "v", "--bucket", "c", "--if-absent")
            node.end()
            entries = map(json.loads, (node.data / "audit.log").read_text().splitlines())
        # Refusals would be merged into one line with a count.
        self.assertEqual([(entry["outcome"].partition(":")[0], "count" in entry) for entry in entries
                          if entry["target"] == "c/k"], [("ok", False)] + [("CONDITION_FAILED", False)] * 2)

    def test_it_begins_with_tls_enable(self):
        with Node() as node:
            node.end()
            node.start("--tls", "--insecure-network")
            for words in (("bucket", "create", "before"), ("tls", "enable"), ("bucket", "create", "after")):
                self.assertEqual(node.kvctl(*words).returncode, DONE)
            node.end()
            entries = map(json.loads, (node.data / "audit.log").read_text().splitlines())
        self.assertEqual([(entry["action"], entry["target"]) for entry in entries if entry["who"] == "anonymous"],
                         [("tls-enable", ""), ("bucket-create", "after")])


if __name__ == "__main__":
    unittest.main()
