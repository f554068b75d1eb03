// Clients that keep all kinds of bucket busy with all kinds of request, and note how they fare.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class MixedLoad : public SmallRing {
 public:
  struct Tally {
    uint64_t answered = 0;
    Duration slowest{};
    std::string failures;  // the first ones, one a line
  };

  explicit MixedLoad(uint32_t nodes) : SmallRing(nodes) {
    found();
    SimulatedClient& admin = connect(2, /*route=*/false);
    for (const BucketInfo& bucket : buckets_) CHECK(ask(admin, ClientCreateBucket{bucket}).status.ok());
    CHECK(ask(admin, increment("plain", "first")).status.ok());
    pass(std::chrono::seconds(5));
  }

  // With `route`, the client goes to each key's owners, as the library does. Otherwise it asks only that
  // node.
  void add_client(uint32_t number, bool route) {
    SimulatedClient& client = connect(number, route);
    keep_asking(client, std::chrono::milliseconds(40), [this] { return drawn_request(); });
  }
  // The client increments one consistent key without a pause.
  void add_counting_client(uint32_t number, const std::string& key) {
    keep_asking(connect(number, /*route=*/false), {}, [key] { return increment("consistent", key); });
  }
  std::string key_first_owned_by(uint32_t number) {
    const RingView& view = node(number).life()->ring_view();
    for (int i = 0;; ++i) {
      if (view.owners_of(view.ring().partition("consistent", cat("hot", i))).front() == view.self())
        return cat("hot", i);
    }
  }

  // Returns what has been answered since the last call.
  Tally take_tally() { return std::exchange(tally_, {}); }
  ClusterHealth health() {
    const ClientReply reply = ask(*clients_.front(), ClientStatus{.check_health = true});
    return get_body<ClusterStatus>(reply.body).health.value_or(ClusterHealth());
  }

 private:
  static ClientRequest::Body increment(const std::string& bucket, const std::string& key) {
    return ClientPut{.bucket = bucket,
                     .key = key,
                     .change = EncodedUpdate{encode_update({ringkv::Operation::increment(1)}, false)}};
  }

  SimulatedClient& connect(uint32_t number, bool route) {
    const SimulatedClient::Settings settings{.name = cat("c", clients_.size()),
                                             .nodes = node(number).client_addresses(),
                                             .route = route,
                                             .seed = clients_.size() + 1};
    return *clients_.emplace_back(std::make_unique<SimulatedClient>(world(), network(), settings));
  }

  ClientRequest::Body drawn_request() {
    const BucketInfo& bucket = buckets_[random().below(buckets_.size())];
    const std::string group = cat("g", random().below(8), "/");
    ClientPut put{.bucket = bucket.name, .key = group + "k", .change = PutValue{"v"}};
    switch (random().below(6)) {
      case 0:
        return ClientGet{.bucket = bucket.name, .key = put.key};
      case 1:
        return ClientScan{.bucket = bucket.name, .prefix = group, .limit = 10};
      case 2:
        return increment(bucket.conflict == "lww" ? "plain" : bucket.name, group + "count");
      case 3:
        put.change = Delete();
        return put;
      case 4:
        if (bucket.conflict == "consistent") put.if_revision = 0;
        return put;
      default:
        return put;
    }
  }

  template <class Next>
  void keep_asking(SimulatedClient& client, Duration pause, const Next& next) {
    client.submit(
        {next(), std::chrono::seconds(5)},
        [this, &client, pause, next, began = world().events.now()](const ClientReply& reply) {
          ++tally_.answered;
          tally_.slowest = std::max<Duration>(tally_.slowest, world().events.now() - began);
          const bool is_answer = reply.status.ok() || reply.status.code() == StatusCode::kConditionFailed;
          if (!is_answer && tally_.failures.size() < 1000)
            tally_.failures += cat(client.name(), ": ", reply.status.to_string(), "\n");
          world().events.after(pause, [this, &client, pause, next] { keep_asking(client, pause, next); });
        });
    client.end_turn();
  }

  const std::vector<BucketInfo> buckets_ = {{.name = "plain"},
                                            {.name = "lww", .conflict = "lww"},
                                            {.name = "ordered", .separator = "/"},
                                            {.name = "consistent", .conflict = "consistent"},
                                            {.name = "queue", .conflict = "consistent", .separator = "/"}};
  Tally tally_;
  std::vector<std::unique_ptr<SimulatedClient>> clients_;
};

}  // namespace ringkv::simulation
