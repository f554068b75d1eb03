// A SmallRing of five machines with keys, and what its operator does. n1 to n3 form the ring at first.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/text.h"
#include "node/security/key_keeper.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

inline bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

class SecureRing : public SmallRing {
 public:
  enum class Kind : uint8_t {
    kOwnCa,
    kPki,
    kPlain,         // The nodes have keys, but the mode is off.
    kPlainWithPki,  // likewise
    kSecret,        // No machine runs yet. All have the secret, --bootstrap-expect 3 and --join n1,n2,n3.
  };

  explicit SecureRing(Kind kind = Kind::kOwnCa) : SecureRing(kind, std::make_unique<Operator>()) {}

  // What nodes with an empty directory are started with; at first the founder's token.
  std::string& join_token() { return operator_->join_token; }
  SimulatedPki& pki() { return operator_->pki; }
  SimulatedSecretFolder& secret_folder() { return operator_->secret_folder; }
  uint64_t now_ms() { return SimulatedClock::true_now(world()) / 1000; }
  const RingDescription& ring_at(uint32_t number) {
    CHECK(node(number).life() != nullptr);
    return node(number).life()->ring().description();
  }
  const RingSecurity& security_at(uint32_t number) { return ring_at(number).security; }

  // As the program that embeds the node.
  ClientReply operate(uint32_t number, const ClientRequest::Body& request) {
    CHECK(node(number).serving());
    std::optional<ClientReply> answer;
    node(number).submit(request, "is asked", [&answer](const ClientReply& reply) { answer = reply; });
    CHECK(pass_until([&answer] { return answer.has_value(); }));
    return *std::move(answer);
  }
  Status act(uint32_t number, SecurityAction action) {
    return operate(number, ClientSecurity{action}).status;
  }
  // Throws, and so fails the test, if the request fails.
  SecurityReport report(uint32_t number, const ClientSecurity& request) {
    const ClientReply reply = operate(number, request);
    if (!reply.status.ok()) throw std::runtime_error(reply.status.to_string());
    return get_body<SecurityReport>(reply.body);
  }
  JoinTokenInfo make_join_token(uint64_t ttl_ms = 3'600'000) {
    return report(1, {.action = SecurityAction::kCreateJoinToken, .ttl_ms = ttl_ms}).join_tokens.at(0);
  }
  SimulatedCredentials& make_token(const std::string& name, const std::string& role,
                                   std::optional<uint64_t> ttl_ms = {}) {
    const ClientSecurity request{SecurityAction::kCreateToken, name, {role}, ttl_ms};
    const NewToken token = report(1, request).new_token.value_or(NewToken());
    return credentials_.emplace_back(SimulatedCredentials{token.ca_pem, token.token});
  }
  std::string warnings() {
    std::string all;
    const TlsStatus status = report(1, {SecurityAction::kTlsStatus}).status.value_or(TlsStatus());
    for (const std::string& warning : status.warnings) all += warning;
    return all;
  }
  Status carry_out(const PlanStep& step) {
    if (Status drafted = operate(1, ClientPlan{{step}}).status; !drafted.ok()) return drafted;
    return operate(1, ClientCommitPlan{ring_at(1).epoch, random().next() | 1}).status;
  }

  // A client that asks only that node. Clients with the same seed have the same id.
  SimulatedClient& client_of(uint32_t number, const SimulatedCredentials* credentials, uint64_t seed = 0) {
    const SimulatedClient::Settings settings{.name = cat("client", clients_.size()),
                                             .nodes = {node(number).client_addresses().front()},
                                             .route = false,
                                             .seed = seed != 0 ? seed : random().next(),
                                             .credentials = credentials};
    return clients_.emplace_back(world(), network(), settings);
  }

  // Starts a node, and returns why it does not serve.
  Status start(uint32_t number) {
    SimulatedNode& started = node(number);
    started.start();
    if (!pass_until([&started] { return started.serving() || !started.running(); }))
      return unavailable("it still waits");
    return started.serving() ? Status() : started.start_failure();
  }
  // Waits until exactly these nodes are the members, hold the same ring at rest, and reach each other.
  bool settles_as(const std::vector<uint32_t>& numbers, Duration patience = std::chrono::seconds(60)) {
    const auto is_settled = [&](uint32_t number) {
      return knows(number, numbers.size()) && node(numbers.front()).serving() && !ring_at(number).change &&
             ring_at(number).epoch == ring_at(numbers.front()).epoch &&
             std::all_of(numbers.begin(), numbers.end(),
                         [&](uint32_t other) { return node(number).can_reach(node(other).node()); });
    };
    const auto all_settled = [&] { return std::all_of(numbers.begin(), numbers.end(), is_settled); };
    if (!pass_until(all_settled, patience)) return false;
    pass(std::chrono::seconds(3));  // A new node believes at first that it reaches everybody.
    return pass_until(all_settled, patience);
  }
  bool has_ca_keys(uint32_t number) { return has_all_ca_keys(node(number).keyring(), security_at(number)); }
  // Also waits until the others know that it is down.
  void take_down(uint32_t number) {
    node(number).kill();
    pass(std::chrono::seconds(15));
  }

 private:
  // It is made before the machines, which refer to it.
  struct Operator {
    SimulatedPki pki{"ring.example", 1};
    SimulatedSecretFolder secret_folder{1};
    std::string join_token;
  };

  SecureRing(Kind kind, std::unique_ptr<Operator> given)
      : SmallRing(5, nullptr, equipment(kind, *given)), operator_(std::move(given)) {
    if (kind == Kind::kSecret) return;
    CHECK(start(1).ok());
    if (kind == Kind::kPlain || kind == Kind::kPlainWithPki) {
      node(1).kill();
      node(1).set_tls(true);
      CHECK(start(1).ok());
    }
    join_token() = node(1).keyring().kept_join_token();
    CHECK(start(2).ok() && start(3).ok() && settles_as({1, 2, 3}));
  }

  static Adjust equipment(Kind kind, Operator& given) {
    return [kind, &given](SimulatedNode::Settings& settings) {
      settings.tls = !settings.bootstrap || kind == Kind::kOwnCa || kind == Kind::kPki;
      settings.pki = kind == Kind::kPki || kind == Kind::kPlainWithPki ? &given.pki : nullptr;
      settings.join_token = [&given] { return given.join_token; };
      if (kind != Kind::kSecret) return;
      settings.tls = true;
      settings.bootstrap = false;
      settings.cluster_secret = given.secret_folder.secret();
      settings.founding_rules = {.nodes_expected = 3, .listen_for = std::chrono::seconds(3)};
      settings.others = [] { return std::vector<Address>{"n1:7400", "n2:7400", "n3:7400"}; };
    };
  }

  const std::unique_ptr<Operator> operator_;
  std::deque<SimulatedCredentials> credentials_;
  std::deque<SimulatedClient> clients_;
};

}  // namespace ringkv::simulation
