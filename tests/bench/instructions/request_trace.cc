// A fixed trace of requests through three whole nodes and the client library, on the simulator's network,
// clock and disks: for counting instructions, which no busy machine makes more (check_instructions.py).
//
//   request_trace put|get|redis-set|consistent-put|small-hget|large-hget REQUESTS
//
// Callgrind counts within trace_requests() alone. All that happens there is counted: the client, both doors,
// the codecs, coordinator, replicas, batches, and the simulator itself, which is the same for every commit
// that doesn't change it.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/small_ring.h"
#include "tools/simulation/machines/simulated_client.h"

namespace ringkv::simulation {
namespace {

constexpr uint32_t kNodes = 3;
constexpr uint32_t kUnderWay = 48;
constexpr uint64_t kKeys = 1000;
constexpr size_t kValueBytes = 100;
constexpr Duration kStep = std::chrono::milliseconds(1);

class RequestTrace {
 public:
  explicit RequestTrace(std::string_view operation) {
    ring_.found();
    ring_.pass(std::chrono::seconds(5));  // Until their first anti-entropy, owners read before a blind put.
    std::vector<Address> doors;
    for (uint32_t number = 1; number <= kNodes; ++number)
      doors.push_back(ring_.node(number).client_addresses().front());
    client_ = std::make_unique<SimulatedClient>(
        ring_.world(), ring_.network(),
        SimulatedClient::Settings{.name = "client", .nodes = doors, .seed = 7});
    if (operation == "redis-set" || operation.ends_with("hget"))
      redis_ = std::make_unique<RespCaller>(ring_, 1);
    if (operation.ends_with("hget")) fill_hash(operation == "large-hget" ? 30'000 : 300);
    if (operation != "consistent-put") return;
    bucket_ = "consistent";
    CHECK(ring_.ask(*client_, ClientCreateBucket{{.name = bucket_, .conflict = "consistent"}}).status.ok());
  }

  // `requests` one after the other, so many under way at once; all must succeed.
  void run(bool puts, uint64_t requests) {
    if (fields_ > 0) return get_fields(requests);
    if (redis_ != nullptr) return set_through_redis(requests);
    left_ = requests;
    ended_ = 0;
    for (uint32_t i = 0; i < kUnderWay; ++i) send_next(puts);
    client_->end_turn();
    while (ended_ < requests) ring_.pass(kStep);
  }

 private:
  std::string any_key() { return "bench:" + std::to_string(ring_.random().below(kKeys)); }

  void fill_hash(uint64_t fields) {
    while (fields_ < fields) {
      std::string command = "HSET hash";
      for (int i = 0; i < 300; ++i) command += cat(" field", fields_++, " value");
      redis_->send({command});
    }
    redis_->replies();
    ring_.pass(std::chrono::seconds(5));
  }

  void get_fields(uint64_t requests) {
    for (uint64_t sent = 0; sent < requests; ++sent)
      CHECK(redis_->call({cat("HGET hash field", ring_.random().below(fields_))}) ==
            RespCaller::Lines{"value"});
  }

  void set_through_redis(uint64_t requests) {
    for (uint64_t sent = 0; sent < requests; sent += kUnderWay) {
      RespCaller::Lines commands(std::min<uint64_t>(kUnderWay, requests - sent));
      for (std::string& command : commands)
        command = "SET " + any_key() + " " + std::string(kValueBytes, 'v');
      CHECK(redis_->call(commands) == RespCaller::Lines(commands.size(), "+OK"));
    }
  }

  void send_next(bool puts) {
    if (left_ == 0) return;
    --left_;
    const std::string key = any_key();
    ClientRequest request{ClientGet{.bucket = {}, .key = key}, std::chrono::seconds(5)};
    if (puts) request.body = a_put(key);
    client_->submit(std::move(request), [this, puts](const ClientReply& reply) {
      if (!reply.status.ok()) {
        std::fprintf(stderr, "request_trace: %s\n", reply.status.to_string().c_str());
        std::exit(1);
      }
      ++ended_;
      send_next(puts);
    });
  }

  ClientPut a_put(const std::string& key) const {
    ClientPut put;
    put.bucket = bucket_;
    put.key = key;
    put.change = PutValue{std::string(kValueBytes, 'v')};
    return put;
  }

  SmallRing ring_{kNodes};
  std::unique_ptr<SimulatedClient> client_;
  std::unique_ptr<RespCaller> redis_;
  std::string bucket_;
  uint64_t fields_ = 0;
  uint64_t left_ = 0;
  uint64_t ended_ = 0;
};

}  // namespace
}  // namespace ringkv::simulation

// Callgrind knows it by this name.
extern "C" __attribute__((noinline)) void trace_requests(ringkv::simulation::RequestTrace& trace, bool puts,
                                                         uint64_t requests) {
  trace.run(puts, requests);
}

int main(int argc, char** argv) {
  const std::string_view what = argc == 3 ? argv[1] : "";
  const uint64_t requests = argc == 3 ? std::strtoull(argv[2], nullptr, 10) : 0;
  const std::set<std::string_view> known = {"put",        "get",       "redis-set", "consistent-put",
                                            "small-hget", "large-hget"};
  if (!known.contains(what) || requests == 0) {
    std::fprintf(stderr,
                 "usage: request_trace put|get|redis-set|consistent-put|small-hget|large-hget REQUESTS      "
                 "Example: request_trace "
                 "put 2000\n");
    return 2;
  }
  ringkv::simulation::RequestTrace trace(what);
  trace.run(true, 2 * ringkv::simulation::kKeys);  // most keys are there, caches are warm, connections open
  trace_requests(trace, what != "get", requests);
  std::printf("%llu %ss answered\n", static_cast<unsigned long long>(requests), argv[1]);
  return 0;
}
