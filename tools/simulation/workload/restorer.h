// Restores keys of the workload as `kvctl restore` does. It sends a run, repeats a failed run once, and then
// imports its keys singly. It judges nothing.
//
// The history has a put for each key of each try. Every try has new values, so that a value names its try.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/whole_key_types.h"
#include "tools/simulation/workload/workload.h"

namespace ringkv::simulation {

class Restorer {
 public:
  struct Settings {
    uint32_t partitions = 0;
    bool sites = false;
    uint64_t seed = 0;
  };

  // Returns buckets and keys for the workload, which lie in a few leaves of one partition. Otherwise few runs
  // would have more than one key.
  static std::vector<std::pair<std::string, std::string>> crowded_keys(const Settings& settings);

  // It works while the workload does, and uses that one's clients.
  Restorer(World& world, Workload& workload, const Settings& settings);

 private:
  // Keys of one bucket and partition, in the order of an export.
  struct Part {
    std::string bucket;
    std::vector<std::string> keys = {};
  };

  void schedule_next();
  Part any_part();
  void send_run(uint32_t client, const Part& part, bool is_repeated);
  void on_run_ended(uint32_t client, const Part& part, bool was_repeated, const Status& status);
  void import_singly(uint32_t client, const Part& part);
  void read_back(const Part& part);
  WholeKey with_new_value(const std::string& key);

  World& world_;
  Workload& workload_;
  SeededRandom random_;
  std::vector<Part> parts_;  // A part is listed once for each of its keys.
  uint64_t values_ = 0;
};

}  // namespace ringkv::simulation
