// Keys that are written once and then left alone, as most of a real store's are; some are deleted later,
// once. The workload's keys are written every few seconds, which heals a loss before anybody has seen it.
//
// In some runs hundreds or thousands lie in one partition: only then do leaves hold several keys, and rounds
// take several slices. They are in no history: what is owed of a key with one write is plain.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/engine/memory_engine.h"
#include "storage/record_store.h"
#include "tools/simulation/history/cold_ledger.h"
#include "tools/simulation/machines/simulated_client.h"

namespace ringkv::simulation {

class ColdKeys {
 public:
  struct Settings {
    std::vector<Address> nodes;
    uint32_t partitions = 0;
    std::function<bool()> may_write;  // the bucket is there, and the run isn't ending
    uint64_t seed = 0;
    const SimulatedCredentials* credentials = nullptr;
    bool ordered = false;  // The keys lie in a few groups of an ordered bucket, whose leaves become large.
    bool local = false;    // The writes have the scope local.
  };

  ColdKeys(World& world, SimulatedNetwork& network, History& history, Settings settings);

  // Of a record that a node lets go by itself, not with its partition.
  std::optional<Violation> check_erasure(std::string_view storage_key) const;

  // I1, before any harm is done: a floor that covers a value which isn't there says that it was deleted, to
  // whoever will ask. Also of partitions that aren't owned. No record of the store's is staged.
  std::optional<Violation> check_claims(const RecordStore& store, const MemoryDisk& disk) const;

  // Once all has converged: scans the bucket, page by page. The verdict is due some seconds later.
  void read_all() { read_page({}); }
  bool has_read_all() const { return has_read_all_; }
  std::optional<Violation> verdict() const;

 private:
  struct Doomed {
    std::string key;
    std::string context;
  };

  struct Kept {
    std::string key;
    Token token = 0;
    Dot dot;
  };

  void schedule_next();
  std::string new_key();
  ClientPut write_of(const std::string& key) const;
  void put();
  void keep(const std::string& key, const ClientReply& reply);
  void delete_one();
  void read_page(const std::string& after);

  World& world_;
  History& history_;
  const Settings settings_;
  const std::string bucket_;
  SeededRandom random_;
  SimulatedClient client_;
  const uint64_t puts_at_once_;  // more than one: all in one partition
  const Partition crowded_;
  uint64_t last_number_ = 0;
  std::vector<Doomed> doomed_;
  std::vector<Kept> kept_;
  ColdLedger ledger_;
  ColdLedger::Shown shown_;
  uint32_t scan_failures_ = 0;
  bool has_read_all_ = false;
  Status scan_ = unavailable("it hasn't ended");
};

}  // namespace ringkv::simulation
