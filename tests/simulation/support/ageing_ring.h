// A ring for scenarios about retired boots. It has no hints and no periodic anti-entropy. So a node that has
// missed a write lacks it, and can't close a batch, until the scenario lets it pull.
//
// Requests go straight to a node, so no client remembers a context.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/text.h"
#include "replication/protocol/arrival.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class AgeingRing : public SmallRing {
 public:
  using Nodes = std::vector<uint32_t>;
  using Disks = std::map<uint32_t, SimulatedNode::DiskCopy>;

  static constexpr uint32_t kPartitions = 16;
  static constexpr size_t kBootsOfABatch = BootClosing::kEndedLivesListed + 1;

  explicit AgeingRing(uint32_t nodes = 3) : SmallRing(nodes, nullptr, &adjust) {
    for (uint32_t number = 1; number <= nodes; ++number) all_.push_back(number);
    found();
    expect_ok(ask_at(1, ClientPut{.key = "first", .change = PutValue{"v"}}));
    pass(std::chrono::seconds(5));
    pull_everywhere();
    for (uint32_t i = 0; own_keys_.size() < nodes; ++i) {
      const std::string key = cat("own", i);
      for (const uint32_t owner : owners_of("", key)) own_keys_.try_emplace(owner, key);
    }
  }

  const Nodes& all() const { return all_; }
  const RecordStore& store(uint32_t number) { return node(number).life()->store(); }

  ClientReply ask_at(uint32_t number, const ClientRequest::Body& request) {
    const auto answer = std::make_shared<std::optional<ClientReply>>();
    node(number).submit(request, "is asked", [answer](const ClientReply& reply) { *answer = reply; });
    pass_until([&] { return answer->has_value(); });
    return answer->value_or(refusal(unavailable("the node did not answer")));
  }

  static void expect_ok(const ClientReply& reply) {
    EXPECT_TRUE(reply.status.ok()) << reply.status.to_string();
  }

  // Returns the numbers of the nodes, in the order of the key's preference list.
  Nodes owners_of(const std::string& bucket, const std::string& key) {
    const ClientReply reply = ask_at(1, ClientExplain{bucket, key});
    Nodes owners;
    for (const ReplicaInfo& replica : get_body<Explanation>(reply.body).replicas)
      owners.push_back(static_cast<uint32_t>(replica.node.back() - '0'));
    return owners;
  }

  // ---- The network. Both functions return when all nodes have noticed the change.

  void cut_off(const Nodes& group) {
    apart_ = group;
    for (const uint32_t one : all_) {
      for (const uint32_t other : all_) {
        if (!are_connected(one, other)) network().cut({node(one).name(), node(other).name()});
      }
    }
    await_views();
  }
  void heal() {
    // What was sent into the cut would still arrive, until its connection has timed out.
    if (!apart_.empty()) pass(std::chrono::seconds(30));
    apart_.clear();
    network().heal_all();
    pass(std::chrono::seconds(10));  // All links are dialed again.
    await_views();
  }

  // ---- Boots and disks

  void restart(uint32_t number) {
    node(number).kill();
    start({number});
  }
  // The nodes are restarted too, so that the others can tell later that the copies are old.
  Disks copy_disks(const Nodes& group) {
    Disks disks;
    for (const uint32_t number : group) {
      node(number).kill();
      disks.emplace(number, node(number).copy_disk());
    }
    start(group);
    return disks;
  }
  void restore(const Disks& disks) {
    Nodes group;
    for (const auto& [number, disk] : disks) {
      node(number).kill();
      node(number).put_back(disk);
      group.push_back(number);
    }
    start(group);
  }
  // Each of these boots writes, so that floors name it.
  void end_boots(uint32_t number, size_t boots) {
    for (size_t i = 0; i < boots; ++i) {
      const ClientPut put{.key = own_keys_.at(number), .change = PutValue{"v"}, .w = 1};
      expect_ok(ask_at(number, put));
      pass(std::chrono::milliseconds(50));  // Another owner may have acknowledged it first.
      restart(number);
    }
  }

  // ---- Batches

  // The node runs anti-entropy with all that it can reach.
  void pull(uint32_t number) { expect_ok(ask_at(number, ClientRepair())); }
  // Also waits until restored nodes serve reads again.
  void pull_everywhere() {
    for (const uint32_t number : all_) pull(number);
    const auto is_complete = [this](uint32_t number) {
      return node(number).life()->wholeness().incomplete() == 0;
    };
    EXPECT_TRUE(pull_until(all_, [&] { return std::all_of(all_.begin(), all_.end(), is_complete); }))
        << progress();
  }

  uint64_t batches(uint32_t number) { return store(number).retired().head().number; }
  bool has_closed(uint32_t number) {
    const BootRetirement& retirement = node(number).life()->retirement();
    return retirement.has_closed_head() && retirement.stored_head() == store(number).retired().head();
  }

  // Ends enough boots of that node for a batch, which also takes all other ended boots that have written.
  // Only this node pulls, and nobody closes the batch.
  void append_batch(uint32_t number) {
    const uint64_t before = batches(number);
    pull(number);
    end_boots(number, kBootsOfABatch);
    EXPECT_TRUE(pull_until({number}, [&] { return batches(number) > before; })) << progress();
  }
  void close_at(uint32_t number) {
    EXPECT_TRUE(pull_until({number}, [&] { return has_closed(number); })) << progress();
  }
  // Also closes the empty batch that follows a large one.
  void close_everywhere() {
    const auto is_done = [this](uint32_t number) {
      const RetiredBoots& retired = store(number).retired();
      const uint64_t last_boots =
          retired.boots_under(retired.head()) - retired.boots_under(retired.before(retired.head()));
      return has_closed(number) && last_boots <= BootRetirement::kSmallBatchBootsMax &&
             retired.boots_off_branch().empty() && retired.head() == store(1).retired().head();
    };
    EXPECT_TRUE(pull_until(all_, [&] { return std::all_of(all_.begin(), all_.end(), is_done); }))
        << progress();
  }
  // Retires the present boot of that node, and all boots that have ended.
  void retire(uint32_t number) {
    append_batch(number);
    close_everywhere();
  }

  // Gives up after a minute.
  bool pull_until(const Nodes& group, const std::function<bool()>& is_so) {
    for (int i = 0; i < 20 && !is_so(); ++i) {
      for (const uint32_t number : group) pull(number);
      pass(std::chrono::seconds(3));
    }
    return is_so();
  }

 private:
  static void adjust(SimulatedNode::Settings& settings) {
    settings.partitions = kPartitions;
    settings.cache_bytes = uint64_t{256} << 10;
    settings.round_interval = Duration::zero();
    settings.hint_budget_bytes = 0;
  }

  std::string progress() {
    std::string text;
    for (const uint32_t number : all_) {
      const Life& life = *node(number).life();
      text +=
          cat("n", number, ": epoch ", life.ring().epoch(), ", ", batches(number), " batches, the last is ",
              has_closed(number) ? "closed, " : "open, ", life.retirement().waiting_boots(), " boots wait, ",
              life.wholeness().incomplete(), " partitions are incomplete\n");
    }
    return text;
  }

  bool are_connected(uint32_t one, uint32_t other) const {
    return std::count(apart_.begin(), apart_.end(), one) == std::count(apart_.begin(), apart_.end(), other);
  }

  void start(const Nodes& group) {
    for (const uint32_t number : group) node(number).start();
    await_views();
  }

  bool are_views_true() {
    for (const uint32_t one : all_) {
      if (!node(one).serving()) return false;
      for (const uint32_t other : all_) {
        if (other != one && node(one).can_reach(node(other).node()) != are_connected(one, other))
          return false;
      }
    }
    return true;
  }
  // A node that has just started takes all others for reachable, so one look is not enough.
  void await_views() {
    pass_until([this] { return are_views_true(); });
    pass(std::chrono::seconds(1));
    EXPECT_TRUE(pass_until([this] { return are_views_true(); })) << "a node is down, or has a wrong view";
  }

  Nodes all_;
  Nodes apart_;
  std::map<uint32_t, std::string> own_keys_;  // one key that each node owns
};

}  // namespace ringkv::simulation
