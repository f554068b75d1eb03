// libFuzzer: any bytes at the HTTP port, in pieces of any size, with a node that answers early, late or with
// errors. Every response must be well-formed, and nothing may be left in the budget at the end.
//
// The first two bytes seed the pieces, the answers and the clock. In the rest, "^*" stands for 8 KiB of the
// byte after it, so that short inputs reach the limits.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/environment/listeners.h"
#include "base/requests/admin_requests.h"
#include "ports/http/http_door.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

// Stands wherever the node could return text from a user.
const std::string kHostileText = "\r\nInjected: 1\r\n\r\n\"\\\xff<";

struct SentHeader {
  int status = 0;
  std::map<std::string, std::string> fields;
};

std::string_view take_line(std::string_view& output) {
  const size_t end = output.find("\r\n");
  CHECK(end != std::string_view::npos);
  const std::string_view line = output.substr(0, end);
  CHECK(std::all_of(line.begin(), line.end(), [](char c) { return c >= ' ' && c <= '~'; }));
  output.remove_prefix(end + 2);
  return line;
}

SentHeader take_header(std::string_view& output) {
  static const std::set<std::string> kNames = {"Allow",
                                               "Cache-Control",
                                               "Connection",
                                               "Content-Disposition",
                                               "Content-Length",
                                               "Content-Security-Policy",
                                               "Content-Type",
                                               "ETag",
                                               "Retry-After",
                                               "Ringkv-Boot",
                                               "Ringkv-Context",
                                               "Ringkv-Epoch",
                                               "Ringkv-Expires-At",
                                               "Ringkv-Last-Expires-At",
                                               "Ringkv-Operation-Id",
                                               "Ringkv-Type",
                                               "Ringkv-Unconfirmed",
                                               "Server-Timing",
                                               "X-Content-Type-Options"};
  const std::string_view status_line = take_line(output);
  CHECK(status_line.starts_with("HTTP/1.1 ") && status_line.size() > 13 && status_line[12] == ' ');
  SentHeader header{.status = std::stoi(std::string(status_line.substr(9, 3)))};
  for (std::string_view line = take_line(output); !line.empty(); line = take_line(output)) {
    const std::string name(line.substr(0, line.find(": ")));
    CHECK(kNames.contains(name));
    CHECK(header.fields.emplace(name, line.substr(name.size() + 2)).second);
  }
  return header;
}

// A missing header or field throws, which the fuzzer reports like a failed check.
void check_body(const SentHeader& header, std::string_view body) {
  const std::string& type = header.fields.at("Content-Type");
  if (type == "application/octet-stream") CHECK(header.fields.at("Content-Security-Policy") == "sandbox");
  if (header.status < 400) {
    // The OpenAPI document is a large constant.
    CHECK(type != "application/json" || body.size() > 30'000 || nlohmann::json::accept(body));
    return;
  }
  const nlohmann::json error = nlohmann::json::parse(body).at("error");
  CHECK(type == "application/json" && error.at("code").is_string() && error.at("message").is_string());
  CHECK(error.at("outcome") == (header.status == 504 ? "unknown" : "failed"));
}

void check_responses(std::string_view output, bool may_be_head) {
  while (!output.empty()) {
    const SentHeader header = take_header(output);
    if (header.status == 100) continue;
    CHECK(header.status >= 200 && header.status < 600);
    CHECK(header.fields.at("Cache-Control") == "no-store");
    CHECK(header.fields.at("X-Content-Type-Options") == "nosniff");
    const size_t length = std::stoul(header.fields.at("Content-Length"));
    if (!may_be_head || !(output.empty() || output.starts_with("HTTP/1.1 "))) {
      CHECK(length <= output.size());
      check_body(header, output.substr(0, length));
      output.remove_prefix(length);
    }
    const auto connection = header.fields.find("Connection");
    CHECK(connection == header.fields.end() || connection->second != "close" || output.empty());
  }
}

class ScriptedService final : public RequestService {
 public:
  explicit ScriptedService(SeededRandom& random) : random_(random) {}

  void submit(const Caller&, ClientRequest request, Done done) override {
    ClientReply reply = reply_to(request.body);
    if (random_.one_in(2)) return done(reply);
    waiting_.emplace_back(std::move(done), std::move(reply));
  }
  void submit_numbered(const Caller&, ClientRequest, const Requester&) override { CHECK(false); }

  // Returns false if no request waits.
  bool answer_one() {
    if (waiting_.empty()) return false;
    std::swap(waiting_.back(), waiting_[random_.below(waiting_.size())]);
    auto [done, reply] = std::move(waiting_.back());
    waiting_.pop_back();
    done(reply);
    return true;
  }

 private:
  ClientReply reply_to(const ClientRequest::Body& asked) {
    ClientReply reply{.body = body_for(asked), .boot = Boot{1}};
    if (!std::holds_alternative<std::monostate>(reply.body) && !random_.one_in(4)) return reply;
    const auto code =
        static_cast<StatusCode>(1 + random_.below(static_cast<uint64_t>(StatusCode::kOutOfSpace)));
    return {.status = Status(code, kHostileText), .boot = Boot{1}};
  }

  // Other kinds of requests always fail.
  ClientReply::Body body_for(const ClientRequest::Body& asked) {
    if (std::holds_alternative<ClientPut>(asked)) return PutReceipt{.context = Context(kHostileText)};
    if (const auto* get = std::get_if<ClientGet>(&asked)) {
      GetResult got{.context = Context(kHostileText),
                    .unconfirmed = random_.one_in(2),
                    .expires_at_ms = random_.below(2)};
      got.values.assign(random_.below(3), kHostileText + get->key);
      return got;
    }
    if (const auto* scan = std::get_if<ClientScan>(&asked))
      return ScanPage{.entries = {{.key = scan->prefix, .values = {kHostileText}}}, .after = scan->after};
    if (holds_body<ClientRing>(asked)) return RingInfo{.members = {{.name = "n1"}, {.name = "n2"}}};
    if (holds_body<ClientStatus>(asked)) return ClusterStatus{};
    if (holds_body<ClientPlanShow>(asked)) return PlanOutline{};
    if (holds_body<ClientBuckets>(asked)) return std::vector<BucketInfo>{};
    if (holds_body<ClientHints>(asked)) return std::vector<HintInfo>{};
    if (holds_body<ClientLag>(asked)) return std::vector<LagInfo>{};
    if (holds_body<ClientExplain>(asked)) return Explanation{};
    if (holds_body<ClientLocalGet>(asked)) return LocalRecord{.versions = {{.value = kHostileText}}};
    return std::monostate{};
  }

  SeededRandom& random_;
  std::deque<std::pair<Done, ClientReply>> waiting_;
};

// One client. When the door closes its connection, it sends the rest of its bytes on a new one.
class FuzzedDoor {
 public:
  FuzzedDoor(uint64_t seed, std::string_view bytes)
      : may_be_head_(bytes.find("HEAD") != std::string_view::npos), random_(seed), unsent_(bytes) {}

  void run() {
    const size_t piece_bytes_max = std::max(size_t{1} << random_.below(18), unsent_.size() / 256);
    while (!unsent_.empty()) {
      if (!door_.owns(connection_)) accept();
      const std::string_view piece = unsent_.substr(0, 1 + random_.below(piece_bytes_max));
      unsent_.remove_prefix(piece.size());
      input_ += piece;
      offer_input();
      disturb();
    }
    transport_.unsent = 0;
    while (offer_input() || service_.answer_one()) take_output();
    pass(2 * HttpConnection::kIdleMaxDefault);
    CHECK(door_.connections() == 0);
    CHECK(budget_.upload_bytes() == 0 && budget_.unsent_bytes() == 0);
  }

 private:
  void accept() {
    take_output();
    input_.clear();
    connection_ = transport_.connect("", {});
    door_.on_accepted(connection_, kHttpListener.id, {.address = "127.0.0.1:1"});
  }

  // Returns whether the door has used any of it.
  bool offer_input() {
    if (input_.empty() || !door_.owns(connection_)) return false;
    // A copy of the exact size lets the sanitizer see a read past the end.
    const std::vector<char> bytes(input_.begin(), input_.end());
    const size_t used = door_.on_bytes(connection_, {bytes.data(), bytes.size()});
    CHECK(used <= input_.size());
    input_.erase(0, used);
    return used > 0;
  }

  void disturb() {
    if (random_.one_in(2)) service_.answer_one();
    if (random_.one_in(2)) take_output();
    if (random_.one_in(32)) pass(std::chrono::seconds(random_.below(12)));
    if (random_.one_in(32)) transport_.unsent = transport_.unsent == 0 ? size_t{1} << random_.below(29) : 0;
    if (random_.one_in(128) && door_.owns(connection_)) {
      transport_.close(connection_);
      door_.on_closed(connection_, unavailable("the client has gone"));
    }
  }

  void pass(std::chrono::seconds time) {
    for (std::chrono::seconds passed{0}; passed < time; passed += std::chrono::seconds(2)) {
      clock_.advance(std::chrono::seconds(2));
      door_.on_tick({clock_.now()});
      budget_.on_tick();
    }
    take_output();
  }

  void take_output() {
    for (auto& [id, output] : transport_.open) check_responses(std::exchange(output, {}), may_be_head_);
    for (const auto& [id, output] : std::exchange(transport_.last_words, {}))
      check_responses(output, may_be_head_);
  }

  const bool may_be_head_;
  SeededRandom random_;
  FakeClock clock_;
  FakeTransport transport_;
  NoLog log_;
  DoorBudget budget_{transport_, log_};
  ScriptedService service_{random_};
  HttpDoor door_{{transport_, clock_, random_, log_, service_, budget_}, {"kv.example.com"}};
  std::string_view unsent_;
  std::string input_;  // has arrived, and the door hasn't used it yet
  ConnectionId connection_ = 0;
};

std::string expanded(std::string_view bytes) {
  constexpr size_t kRunBytes = size_t{8} << 10, kExpandedBytesMax = size_t{128} << 10;
  std::string all;
  for (size_t at = 0; at < bytes.size(); ++at) {
    const bool is_run =
        bytes.substr(at, 2) == "^*" && at + 2 < bytes.size() && all.size() < kExpandedBytesMax;
    if (is_run) at += 2;
    all.append(is_run ? kRunBytes : 1, bytes[at]);
  }
  return all;
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size < 2) return 0;
  const std::string bytes = ringkv::expanded({reinterpret_cast<const char*>(data) + 2, size - 2});
  ringkv::FuzzedDoor(data[0] | data[1] << 8, bytes).run();
  return 0;
}
