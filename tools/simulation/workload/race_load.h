// Clients whose calls race on a few keys of a cluster without faults. order_checker.h judges each key.
//
// The clients use one fresh bucket after another, and a few keys in each. A key gets several bursts of calls,
// and a get after most of them. The first bursts of a bucket have only puts and deletes, so that its first
// update meets some that are under way. Some buckets never get an update.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/history/history.h"
#include "tools/simulation/machines/simulated_client.h"
#include "tools/simulation/machines/simulated_redis_client.h"
#include "tools/simulation/workload/race_calls.h"
#include "tools/simulation/workload/race_mix.h"
#include "tools/simulation/workload/race_requests.h"

namespace ringkv::simulation {

class RaceLoad {
 public:
  struct Node {
    std::vector<Address> addresses;
    Address redis_port;
    std::string site;  // With sites, the buckets are local, and each key is used from one site.
  };
  struct Settings {
    std::vector<Node> nodes;
    std::function<bool(const std::string& bucket)> is_known_to_all;
    std::function<std::vector<size_t>(const RacedKey&)> owners_of;  // in the order of the preference list
    RaceMix mix = RaceMix::kAll;
    uint64_t seed = 0;
  };
  struct Machine {
    std::string name;
    std::string site;
  };

  RaceLoad(World& world, SimulatedNetwork& network, Settings settings);

  const std::vector<Machine>& machines() const { return machines_; }

  void start();
  // The keys that are in use still get their remaining calls.
  void stop() { is_stopping_ = true; }
  bool has_stopped() const { return is_stopping_ && keys_.empty() && !is_creating_; }

  // Most new keys have this node as their first owner.
  void aim_at(size_t node) { target_ = node; }
  // No further call is sent through the clients of this node. The routing clients of the others may still
  // ask it.
  void withdraw(size_t node) { withdrawn_ = node; }
  bool has_drained() const { return clients_[*withdrawn_].under_way == 0; }
  void restore_node() { withdrawn_.reset(); }

  const std::optional<Violation>& violation() const { return violation_; }
  uint64_t calls_judged() const { return calls_judged_; }

 private:
  struct Clients {
    std::unique_ptr<SimulatedClient> direct;   // It asks only its node.
    std::unique_ptr<SimulatedClient> routing;  // It knows the ring.
    std::unique_ptr<SimulatedRedisClient> redis;
    size_t under_way = 0;
  };
  struct Bucket {
    std::string name;
    bool last_writer_wins = false;
  };
  // A Reading holds the result of one get.
  struct Reading {
    Context context;
    KeyCall::Shown shown;
  };
  struct Key {
    RacedKey id;
    bool last_writer_wins = false;
    std::string site;
    RaceCalls draw;
    uint64_t bursts = 0;
    uint64_t first_burst_with_updates = 0;

    uint64_t burst = 0;
    size_t under_way = 0;
    std::vector<KeyCall> calls = {};  // that have ended
    std::vector<Reading> readings = {};
  };
  using Then = void (RaceLoad::*)(Key&);

  void create_bucket();
  void await_bucket(const Bucket& bucket);
  void use_next_bucket();
  RacedKey new_key(const std::string& bucket);
  void begin_burst(Key& key);
  std::vector<KeyCall> drawn_burst(Key& key);
  void end_burst(Key& key);
  void continue_key(Key& key);
  // `then` is called once the key has no call under way.
  void send_after(Duration pause, Key& key, const KeyCall& call, Then then);
  void send(Key& key, KeyCall call, Then then);
  Context choose_context(const Key& key, KeyCall& call);
  void on_answer(Key& key, KeyCall call, const Result<KeyCall::Answer>& answer, Then then);
  void fail(const Key& key, const std::string& what);
  size_t later_owner(const Key& key);
  size_t any_node(const std::string& site);
  Duration up_to(Duration longest) {
    return Duration(1 + random_.below(static_cast<uint64_t>(longest.count())));
  }

  World& world_;
  const Settings settings_;
  SeededRandom random_;
  std::vector<Clients> clients_;  // by node
  std::vector<Machine> machines_;

  std::deque<Bucket> fresh_buckets_;
  std::vector<Bucket> used_buckets_;
  std::list<Key> keys_;  // in use
  std::optional<size_t> target_;
  std::optional<size_t> withdrawn_;
  bool is_creating_ = false;
  bool is_stopping_ = false;
  std::optional<Violation> violation_;

  uint64_t buckets_named_ = 0;
  uint64_t keys_named_ = 0;
  uint64_t calls_judged_ = 0;
};

}  // namespace ringkv::simulation
