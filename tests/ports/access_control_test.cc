// Logins and roles through the real ports. The tables here are written from the manual, not from
// the rows of the requests, so a new kind of request or a new route fails until somebody has decided on
// its role.
#include "ports/access_control.h"

#include <gtest/gtest.h>

#include <chrono>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/environment/listeners.h"
#include "base/text.h"
#include "node/connection_router.h"
#include "ports/http/http_door.h"
#include "ports/http/http_login.h"
#include "ports/native/client_door.h"
#include "tests/base/support/fake_transport.h"
#include "tests/node/support/node_fixture.h"
#include "tests/node/support/secure_ring.h"

namespace ringkv {
namespace {

using RoleSet = std::set<std::string>;

const RoleSet kEveryRole = {"read",    "read:b",      "read:other", "read:*",  "write",
                            "write:b", "write:other", "write:*",    "monitor", "admin"};
const RoleSet kReadersOfB = {"read:b", "read:*", "write:b", "write:*", "admin"};
const RoleSet kWritersOfB = {"write:b", "write:*", "admin"};
const RoleSet kMonitorRoles = {"monitor", "admin"};
const RoleSet kAdminRole = {"admin"};

std::vector<std::pair<ClientRequest::Body, RoleSet>> roles_by_request() {
  const auto security = [](SecurityAction action) { return ClientSecurity{action}; };
  return {{ClientPut{.bucket = "b"}, kWritersOfB},
          {ClientPut{.bucket = "b", .change = Delete()}, kWritersOfB},
          {ClientPut{}, {"write", "write:*", "admin"}},
          {ClientGet{.bucket = "b"}, kReadersOfB},
          {ClientGet{}, {"read", "read:*", "write", "write:*", "admin"}},
          {ClientScan{.bucket = "b"}, kReadersOfB},
          {ClientSurvey{.bucket = "b", .all_buckets = false}, kReadersOfB},
          {ClientCut{}, {"read:*", "write:*", "admin"}},
          {ClientSurvey{}, {"read:*", "write:*", "admin"}},
          {ClientSurvey{.bucket = "b", .all_buckets = false, .finished_backup_ms = 1},
           {"read:*", "write:*", "admin"}},
          {ClientHotKeys{.all_buckets = false, .buckets = {"b"}}, kReadersOfB},
          {ClientHotKeys{},
           {"read", "read:b", "read:other", "read:*", "write", "write:b", "write:other", "write:*", "admin"}},
          {ClientWatch{.bucket = "b"}, kReadersOfB},
          {ClientWaitingScan{{.bucket = "b"}}, kReadersOfB},
          {ClientCancelWait{}, kEveryRole},
          {ClientSlowRequests{}, kEveryRole},
          {ClientLocalGet{.bucket = "b"}, kReadersOfB},
          {ClientExplain{.bucket = "b"}, kReadersOfB},
          {ClientRouting{}, kEveryRole},
          {ClientStatus{}, kMonitorRoles},
          {ClientRing{}, kMonitorRoles},
          {ClientStatistics{}, kMonitorRoles},
          {ClientBuckets{}, kMonitorRoles},
          {ClientHints{}, kMonitorRoles},
          {ClientLag{}, kMonitorRoles},
          {ClientTransfers{}, kMonitorRoles},
          {ClientPartitionSizes{}, kMonitorRoles},
          {ClientHistory{}, kMonitorRoles},
          {ClientPlanShow{}, kMonitorRoles},
          {ClientStatistics{.reset_latencies = true}, kAdminRole},
          {ClientCreateBucket{{"b"}}, kAdminRole},
          {ClientPut{.bucket = "b", .key = "k", .ignore_size_limit = true}, kAdminRole},
          {ClientChangeBucket{"b"}, kAdminRole},
          {ClientDropBucket{"b"}, kAdminRole},
          {ClientFault{}, kAdminRole},
          {ClientRepair{}, kAdminRole},
          {ClientPurge{}, kAdminRole},
          {ClientScrub{}, kAdminRole},
          {ClientCompact{}, kAdminRole},
          {ClientPlan{}, kAdminRole},
          {ClientCommitPlan{}, kAdminRole},
          {ClientCancelPlan{}, kAdminRole},
          {ClientRenameSite{}, kAdminRole},
          {ClientThrottle{}, kAdminRole},
          {ClientPauseTasks{}, kAdminRole},
          {ClientLeave{}, kAdminRole},
          {ClientForceRing{}, kAdminRole},
          {security(SecurityAction::kWhoAmI), kEveryRole},
          {security(SecurityAction::kTlsCa), kEveryRole},
          {security(SecurityAction::kTlsStatus), kMonitorRoles},
          {security(SecurityAction::kCreateToken), kAdminRole},
          {security(SecurityAction::kListTokens), kAdminRole},
          {security(SecurityAction::kRevokeToken), kAdminRole},
          {security(SecurityAction::kCreateJoinToken), kAdminRole},
          {security(SecurityAction::kListJoinTokens), kAdminRole},
          {security(SecurityAction::kRevokeJoinToken), kAdminRole},
          {security(SecurityAction::kEnableTls), kAdminRole},
          {security(SecurityAction::kRequireTls), kAdminRole},
          {security(SecurityAction::kRotateCa), kAdminRole},
          {security(SecurityAction::kFinishRotation), kAdminRole},
          {security(SecurityAction::kMemberReport), {}},
          {security(SecurityAction::kCaKeys), {}}};
}

// Who gets past the header. The bucket is checked later, by the table above.
std::map<std::string, RoleSet> roles_by_route() {
  std::map<std::string, RoleSet> table;
  const auto add = [&table](const RoleSet& roles, const std::vector<std::string>& routes) {
    for (const std::string& route : routes) table[route] = roles;
  };
  RoleSet readers = kEveryRole;
  readers.erase("monitor");
  RoleSet everybody = kEveryRole;
  everybody.insert("no token");
  add(everybody, {"GET /", "GET /console/{file}", "GET /openapi.json", "GET /healthz", "GET /readyz"});
  add(readers, {"GET /v1/kv", "GET /v1/kv/{key}", "GET /v1/buckets/{bucket}/kv/{key}", "GET /v1/keys",
                "GET /v1/explain", "GET /v1/explain/{key}", "GET /v1/hot", "GET /v1/local",
                "GET /v1/local/{key}", "GET /v1/watch", "GET /v1/watch/{key}", "POST /v1/batch",
                "POST /v1/atomic", "POST /v1/watch-group", "GET /v1/groups", "GET /v1/count"});
  add({"write", "write:b", "write:other", "write:*", "admin"},
      {"PUT /v1/kv", "PUT /v1/kv/{key}", "DELETE /v1/kv", "DELETE /v1/kv/{key}",
       "PUT /v1/buckets/{bucket}/kv/{key}", "DELETE /v1/buckets/{bucket}/kv/{key}", "POST /v1/update"});
  add(kMonitorRoles,
      {"GET /metrics", "GET /v1/status", "GET /v1/ring", "GET /v1/hints", "GET /v1/lag", "GET /v1/transfers",
       "GET /v1/tasks", "GET /v1/stats", "GET /v1/history", "GET /v1/plan", "GET /v1/buckets",
       "GET /v1/sites", "GET /v1/usage", "GET /v1/nodes/{name}"});
  add(kEveryRole, {"GET /v1/whoami", "GET /v1/slow"});
  add(kEveryRole, {"POST /v1/buckets", "PATCH /v1/buckets/{name}"});  // The node checks their requests.
  add(kAdminRole, {"POST /v1/plan", "POST /v1/plan/commit", "POST /v1/plan/cancel", "PUT /v1/throttle",
                   "POST /v1/tasks/pause", "POST /v1/tasks/resume", "POST /v1/repair", "POST /v1/scrub",
                   "POST /v1/purge", "PATCH /v1/sites/{name}", "DELETE /v1/buckets/{name}"});
  return table;
}

class AccessControlTest : public testing::Test, public RequestService {
 protected:
  AccessControlTest() {
    doors.add(kClientListener.id, native);
    doors.add(kHttpListener.id, http);
    for (const std::string& role : kEveryRole) tokens[role] = ring.add_token(role, {role});
    adopt();
  }

  void adopt() { access.on_ring(ring.description); }
  void revoke(std::string_view name) {
    ring.revoke(name);
    adopt();
  }

  void submit(const Caller& caller, ClientRequest request, Done done) override {
    if (Status status = access.admit(caller, request); !status.ok()) return done({.status = status});
    admitted.emplace_back(std::move(request), std::move(done));
  }
  void submit_numbered(const Caller& caller, ClientRequest request, const Requester& requester) override {
    submit(caller, std::move(request),
           [this, requester](const ClientReply& reply) { native.answer(requester, reply); });
  }
  void answer_first(const ClientReply& reply) {
    const Done done = std::move(admitted.front().second);
    admitted.pop_front();
    done(reply);
  }

  ConnectionId greet(const Remote& remote, const std::string& token, uint64_t client = 0) {
    const ConnectionId id = transport.connect("", {});
    native.on_accepted(id, kClientListener.id, remote);
    std::string bytes;
    codec.encode(Hello{.client = client, .token = token}, bytes);
    native.on_bytes(id, bytes);
    return id;
  }
  // Returns whether the request was admitted.
  bool ask(ConnectionId id, const ClientRequest::Body& body) {
    std::string bytes;
    EXPECT_TRUE(codec.encode(ClientRequest{body, std::chrono::seconds(5)}, 1, 0, bytes).ok());
    const size_t before = admitted.size();
    native.on_bytes(id, bytes);
    return admitted.size() > before;
  }
  ConnectionId send_http(const std::string& line, const std::string& token, const std::string& body = "") {
    const ConnectionId id = transport.connect("", {});
    http.on_accepted(id, kHttpListener.id, tls_client());
    http.on_bytes(
        id, cat(line, " HTTP/1.1\r\nHost: kv.example.com\r\nAuthorization: Bearer ", token,
                "\r\nContent-Type: application/json\r\nContent-Length: ", body.size(), "\r\n\r\n", body));
    return id;
  }
  void pass(std::chrono::milliseconds time) {
    constexpr std::chrono::milliseconds kTick{10};
    for (const Time end = clock.now() + time; clock.now() < end;) {
      clock.advance(kTick);
      doors.on_tick(clock.now());
    }
  }
  bool was_sent(ConnectionId id, std::string_view text) const {
    return transport.sent(id).find(text) != std::string::npos;
  }

  MovingClock clock;
  FakeTransport transport;
  SeededRandom random{1};
  NoLog log;
  WireCodec codec;
  SecureRing ring;
  std::map<std::string, std::string> tokens;  // by role, which is also the token's name
  AccessControl access{clock,
                       {.node = "n1",
                        .has_keyring = true,
                        .is_serving = [] { return true; },
                        .cluster_time = [this] { return clock.wall_now(); }}};
  RequestCounts counts{clock};
  Doors doors{transport, log, counts, access.gatekeeper()};
  const DoorSurroundings node{transport, clock, random, log, *this, doors.budget(), access.gatekeeper()};
  ClientDoor native{node, [] { return Result<Welcome>(Welcome()); }};
  HttpDoor http{node, {}};
  std::deque<std::pair<ClientRequest, Done>> admitted;
};

TEST_F(AccessControlTest, EveryKindOfRequestIsAdmittedForExactlyItsRolesOnEveryPort) {
  std::set<size_t> kinds;
  std::set<SecurityAction> actions;
  for (const auto& [body, expected] : roles_by_request()) {
    kinds.insert(body_index(body));
    if (const auto* security = get_body_if<ClientSecurity>(&body)) actions.insert(security->action);
    RoleSet on_native;
    RoleSet on_http;
    for (const auto& [role, token] : tokens) {
      if (ask(greet(tls_client(), token), body)) on_native.insert(role);
      ClientRequest request{body};
      if (access.admit(*access.gatekeeper().log_in(tls_client(), kHttpListener.id, token), request).ok())
        on_http.insert(role);
    }
    EXPECT_EQ(on_native, expected) << "kind " << body_index(body);
    EXPECT_EQ(on_http, expected) << "kind " << body_index(body);
    EXPECT_EQ(ask(greet(tls_client("key of n2"), ""), body), expected.contains("admin"));
  }
  EXPECT_EQ(kinds.size(), kBodyKinds<ClientRequest::Body>);
  EXPECT_EQ(actions.size(), static_cast<size_t>(SecurityAction::kLast) + 1);
}

TEST_F(AccessControlTest, EveryRouteOfANodeIsOpenToExactlyItsRoles) {
  NodeFixture fixture;
  const auto& router = dynamic_cast<ConnectionRouter&>(fixture.node->transport_handler());
  const HttpRoutes& routes = dynamic_cast<HttpDoor&>(router.handler_of(kHttpListener.id)).routes();
  const BrowserGuard guard(std::vector<std::string>{});
  tokens["no token"] = "";

  std::map<std::string, RoleSet> found;
  for (const HttpRoute& route : routes.all()) {
    RoleSet& roles = found[cat(route.method, " ", route.path)];
    for (const auto& [role, token] : tokens) {
      const HttpRequest request{.method = std::string(route.method),
                                .target = std::string(route.path),
                                .headers = {{"authorization", "Bearer " + token}}};
      const auto verdict =
          admit_http_request(access.gatekeeper(), guard, tls_client(), request, routes.find(request));
      if (const auto* refusal = std::get_if<HttpRefusal>(&verdict)) {
        EXPECT_EQ(refusal->response.status, token.empty() ? 401U : 403U);
      } else {
        roles.insert(role);
      }
    }
  }
  EXPECT_EQ(found, roles_by_route());
}

TEST_F(AccessControlTest, APutGetsTheTokenOfItsCallerWhateverItClaims) {
  ASSERT_TRUE(ask(greet(tls_client(), tokens["write"]), ClientPut{.token = 999}));
  ASSERT_TRUE(ask(greet(tls_client("key of n1"), ""), ClientPut{.token = 999}));

  EXPECT_EQ(std::get<ClientPut>(admitted[0].first.body).token, api_token_from(tokens["write"])->id);
  EXPECT_EQ(std::get<ClientPut>(admitted[1].first.body).token, 0U);
}

TEST_F(AccessControlTest, AClientIdEndsOnlyAConnectionOfTheSameToken) {
  const ConnectionId first = greet(tls_client(), tokens["write"], 7);
  greet(tls_client(), tokens["read"], 7);
  greet(tls_client(), "nonsense", 7);
  EXPECT_TRUE(native.owns(first));

  greet(tls_client(), tokens["write"], 7);
  EXPECT_FALSE(native.owns(first));
}

TEST_F(AccessControlTest, ARevokedConnectionGetsItsLastAnswerAndTakesNoMoreRequests) {
  const ConnectionId id = greet(tls_client(), tokens["read"]);
  ASSERT_TRUE(ask(id, ClientGet{}));

  revoke("read");
  EXPECT_FALSE(ask(id, ClientGet{}));
  pass(std::chrono::milliseconds(500));
  answer_first({.body = GetResult{.values = {"the last value"}}});
  pass(std::chrono::milliseconds(300));

  EXPECT_TRUE(was_sent(id, "the last value"));
  EXPECT_TRUE(was_sent(id, "wrong token"));
  EXPECT_FALSE(native.owns(id));
}

TEST_F(AccessControlTest, EveryEndOfALoginClosesEvenBusyConnectionsWithinTwoSeconds) {
  const std::string brief = ring.add_token("brief", {"read"}, clock.wall_ms() + 1);
  ring.description.security.mode = TlsMode::kOptional;
  adopt();
  const ConnectionId stays = greet(tls_client(), tokens["admin"]);
  const std::vector<ConnectionId> ending = {greet(tls_client(), brief), greet(tls_client(), tokens["read"]),
                                            greet(tls_client("key of n2"), ""), greet(tls_client(), ""),
                                            greet(plain_client(), "")};
  for (const ConnectionId id : ending) ASSERT_TRUE(ask(id, ClientGet{}));
  send_http("GET /v1/kv/k", brief);
  send_http("GET /v1/kv/k", tokens["read"]);
  pass(std::chrono::milliseconds(10));
  ASSERT_EQ(http.connections(), 2U);

  ring.remove_n2();
  ring.description.security.mode = TlsMode::kRequired;
  revoke("read");
  pass(std::chrono::milliseconds(1900));

  for (const ConnectionId id : ending) EXPECT_FALSE(native.owns(id)) << id;
  EXPECT_EQ(http.connections(), 0U);
  EXPECT_TRUE(native.owns(stays));
}

TEST_F(AccessControlTest, ABatchStopsWhenItsTokenIsRevoked) {
  const ConnectionId id = send_http("POST /v1/batch", tokens["write"],
                                    R"({"ops": [{"op": "delete", "key": "k"}, {"op": "get", "key": "k"}]})");
  ASSERT_EQ(admitted.size(), 1U) << transport.sent(id);

  revoke("write");
  answer_first({.body = PutReceipt{}});

  EXPECT_TRUE(admitted.empty());
  EXPECT_TRUE(was_sent(id, R"({"status":403,)"));
}

}  // namespace
}  // namespace ringkv
