// Clients that watch keys, follow ranges and mirror groups of the workload, and take their cursors from node
// to node. They judge nothing: their calls and answers go into the history.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/simulation/history/history.h"
#include "tools/simulation/machines/simulated_client.h"
#include "tools/simulation/workload/mirrored_group.h"
#include "tools/simulation/workload/workload.h"

namespace ringkv::simulation {

class WatchLoad {
 public:
  struct Settings {
    std::vector<Workload::Node> nodes;
    std::function<bool()> may_watch;  // The buckets are there, and the run isn't ending.
    uint64_t seed = 0;
    const SimulatedCredentials* credentials = nullptr;
    bool mirrors = false;
  };

  WatchLoad(World& world, SimulatedNetwork& network, History& history, Settings settings);

  // Each watcher that has a cursor makes one short call with it, through a node that is not `absent`.
  void watch_once_more(const std::set<std::string>& absent);
  // Meanwhile the mirrors go on at their nodes, so that the last calls test views which have met the faults.
  void set_keeping_views(bool keeps) { keeps_views_ = keeps; }
  bool has_mirrors() const { return settings_.mirrors; }

  // Every call that has been made must be answered by then.
  Time last_deadline() const { return last_deadline_; }
  uint64_t under_way() const { return under_way_; }
  std::vector<std::string> client_names() const;

 private:
  struct Watcher {
    uint32_t number = 0;  // its name in the history
    size_t client = 0;
    std::optional<ClientWatch> watch;
    std::optional<MirroredGroup> mirror;
    std::optional<OperationIndex> cursor_source;
    ClientScan range;  // It is followed if there is neither a watch nor a mirror.
  };

  void open_mirror(Watcher& watcher);
  void schedule(Watcher& watcher);
  void call(Watcher& watcher, Duration wait);
  void submit(Watcher& watcher, OperationIndex index, ClientRequest request);
  void on_reply(Watcher& watcher, OperationIndex index, ClientReply reply);
  void follow(Watcher& watcher, const ScanPage& page);
  void remark(const Watcher& watcher, const std::string& message) const;

  World& world_;
  History& history_;
  const Settings settings_;
  SeededRandom random_;
  // There is one for each node, which asks only that node. The last one knows the ring.
  std::vector<std::unique_ptr<SimulatedClient>> clients_;
  std::vector<Watcher> watchers_;  // Callbacks refer to them, so none is added after the constructor.
  bool keeps_views_ = false;
  uint64_t under_way_ = 0;
  Time last_deadline_{};
};

}  // namespace ringkv::simulation
