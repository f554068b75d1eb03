// The part of a run that `--consistent` adds. It has clients use a consistent bucket, watches the nodes'
// messages, disks and clocks, and judges each key by I15. With `--atomic`, it also runs the shops of I16.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/simulation/consistent/clock_readings.h"
#include "tools/simulation/consistent/lapses.h"
#include "tools/simulation/consistent/proposal_ledger.h"
#include "tools/simulation/consistent/register_load.h"
#include "tools/simulation/history/ring_history.h"
#include "tools/simulation/machines/simulated_node.h"

namespace ringkv::simulation {

class AtomicJudge;
class AtomicLoad;
class BackupRun;

class RegisterRun {
 public:
  // All are borrowed.
  struct Cluster {
    World& world;
    SimulatedNetwork& network;
    History& history;
    const RingHistory& rings;
    const std::vector<std::unique_ptr<SimulatedNode>>& nodes;
  };

  using IsOwed = std::function<bool(const std::string& bucket, const std::string& key)>;

  RegisterRun(Cluster cluster, RegisterLoad::Settings settings);
  ~RegisterRun();

  void add_atomic_writes();
  void add_backups();  // They need the atomic writes.
  BackupRun* backups() const { return backups_.get(); }
  // Whether the buckets of the atomic writes are still to be created.
  bool awaits_buckets() const;

  const RegisterLoad& load() const { return load_; }
  const ClockReadings& clocks() const { return clocks_; }
  const Lapses& lapses() const { return lapses_; }

  // Call it after each tick of the nodes.
  void look();
  // The machine is about to send this frame.
  void on_frame(const std::string& machine, const Frame& frame);
  // A record has been written to some disk, and may not be safe there yet.
  void on_write(std::string_view storage_key, std::string_view record);
  void on_synced(const std::string& machine, std::string_view storage_key, std::string_view record);
  // Call it before the node accepts the loss of its incomplete partitions.
  void on_loss_accepted(const SimulatedNode& node);

  // Reads and writes each key that `is_owed` through these nodes, and returns L6 if that takes too long.
  // `pass` lets time pass, and returns false once some promise is broken.
  std::optional<Violation> demand_service(const IsOwed& is_owed, std::vector<uint32_t> nodes,
                                          const std::function<bool(Duration)>& pass);

  // Call it once, at the end. It also counts what was judged and what was excused, as sightings.
  std::optional<Violation> verdict();

 private:
  // The one version of a record of the bucket.
  struct Stored {
    std::string key;
    Version version;
  };

  std::vector<size_t> owed_shops(const IsOwed& is_owed) const;
  void read_clocks(Step now);
  void on_accept(const std::string& machine, const Frame& frame);
  void on_part_taken(const std::string& machine);
  std::optional<Stored> proposal_in(std::string_view bucket, std::string_view key,
                                    std::string_view record) const;
  Partition partition_of_key(const std::string& key) const;
  std::optional<std::string> check(const RegisterLoad::Key& key);
  std::optional<std::string> bound_expiries(const ProposalLedger& ledger,
                                            std::vector<RegisterCall>& calls) const;
  void remark(const std::string& machine, std::string_view what, const Stored& stored) const;

  const Cluster cluster_;
  const std::string bucket_;
  const std::string stored_bucket_;
  RegisterLoad load_;
  std::map<std::string, ProposalLedger> ledgers_;  // by key
  Lapses lapses_;
  ClockReadings clocks_;
  std::unique_ptr<AtomicLoad> atomic_load_;  // These two exist only with `--atomic`.
  std::unique_ptr<AtomicJudge> atomic_judge_;
  std::unique_ptr<BackupRun> backups_;  // only with `--backups`
};

}  // namespace ringkv::simulation
