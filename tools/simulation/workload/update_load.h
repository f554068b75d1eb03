// Clients that update counters, hashes and sets, repeat updates by their operation ids, and get the keys.
//
// A few keys are in use at a time. A key that has had its 30 updates is left alone, so no later write heals a
// loss. A third of the keys also get deletes, removals, plain sets and expiry. UpdateLedger judges it all.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/history/stamp_ledger.h"
#include "tools/simulation/history/update_ledger.h"
#include "tools/simulation/machines/simulated_client.h"

namespace ringkv::simulation {

class UpdateLoad {
 public:
  struct Settings {
    std::vector<std::vector<Address>> nodes;
    std::function<bool()> may_write;  // The bucket exists, and the run isn't ending.
    uint64_t seed = 0;
    const SimulatedCredentials* credentials = nullptr;
    bool lasting_keys = false;  // The updates go to many keys, so that each is in use for minutes.
    // The site of each node, in a run with sites. The clients that ask one node then mostly use the scope
    // local.
    std::vector<std::string> sites = {};
  };

  UpdateLoad(World& world, SimulatedNetwork& network, History& history, Settings settings);

  std::vector<std::string> client_names() const;
  size_t updates() const { return tries_.size(); }
  size_t acknowledged() const { return acknowledged_; }

  // Call once all has converged. It asks that node for one key after the other, within a few seconds.
  void read_all(const std::vector<Address>& node);
  bool has_read_all() const { return has_read_all_; }
  // L6: each of those gets has succeeded.
  std::optional<Violation> check_all_read() const;
  std::optional<Violation> verdict(const StampLedger& stamps) const;

 private:
  struct Key {
    std::string name;
    ValueType type = ValueType::kString;
    bool has_removals = false;
  };
  // An update, and what a repetition of it needs.
  struct Try {
    ClientPut put;
    size_t number = 0;  // in its key
    UpdateLedger::Asked asked;
    bool acknowledged = false;
  };

  void add_client(const std::vector<Address>& nodes, bool route);
  void schedule_next();
  void act();
  Key new_key();
  void update(size_t slot);
  std::vector<ringkv::Operation> drawn_operations(const Key& key, UpdateLedger::Asked& asked);
  void repeat();
  void submit(size_t index);
  void on_reply(size_t index, const ClientReply& reply);
  void on_acknowledged(Try& attempt, const ClientReply& reply);
  void get(SimulatedClient& client, const std::string& key, const std::string& site, bool converged,
           const std::function<void(const Status&)>& done);
  void read_last(size_t key, int attempt);
  void check_status(const std::string& key, const Status& status);
  // A local request has a site, and needs a client there.
  std::string any_scope();
  SimulatedClient& any_client(const std::string& site);
  void remark(const std::string& key, const std::string& what) const;

  World& world_;
  SimulatedNetwork& network_;
  History& history_;
  const Settings settings_;
  SeededRandom random_;
  std::vector<std::unique_ptr<SimulatedClient>> clients_;  // The first routes; each other asks one node.
  std::vector<std::string> names_;                         // of all keys so far
  std::vector<Key> in_use_;
  std::vector<Try> tries_;
  std::vector<size_t> repeatable_;  // have an operation id, and no request under way
  size_t acknowledged_ = 0;
  UpdateLedger ledger_;
  size_t keys_read_ = 0;  // by read_all()
  bool has_read_all_ = false;
  Status last_reads_ = unavailable("they haven't ended");
  std::optional<Violation> wrong_answer_;
};

}  // namespace ringkv::simulation
