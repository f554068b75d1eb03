// The part of a run that `--indexes` adds. Its clients write to indexed buckets and scan them, and an
// operator drops and creates the indexes meanwhile. Each page is judged by I18, and the disks by I19.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/indexes/row_bucket.h"
#include "tools/simulation/machines/simulated_client.h"

namespace ringkv::simulation {

class IndexRun {
 public:
  struct Settings {
    std::function<bool()> may_write;
    double calls_per_second = 1;
    uint64_t seed = 0;
    const SimulatedCredentials* credentials = nullptr;
    // The other features of the run. Each adds a bucket or a kind of write.
    bool updates = false;
    bool ordered = false;
    bool sites = false;
    bool atomic = false;
    const Lapses* lapses = nullptr;  // only with `--consistent`
  };
  // Lets time pass, and returns false once some promise is broken.
  using Pass = std::function<bool(Duration)>;

  IndexRun(RegisterRun::Cluster cluster, Settings settings);

  // There is one client for each node, in the same order.
  std::vector<std::string> client_names() const;
  bool is_set_up() const { return buckets_made_ == buckets_.size(); }
  const std::optional<Violation>& violation() const { return violation_; }

  // These two are for a cluster that has converged. L6: every index can be scanned to its end.
  void demand_scans(const Pass& pass);
  // I19: the node's check ends, and leaves exactly the entries of its records.
  void demand_entries(const SimulatedNode& node, const Pass& pass);

 private:
  struct Scan {
    RowBucket* bucket = nullptr;
    RowPage page;  // the question of the next page
    ClientScan request = {};
    std::string site = {};  // It is empty unless the scan is local.
    size_t node = 0;
    size_t pages_left = 0;
    bool is_demanded = false;  // It is tried again until it ends.
  };

  Time now() const { return cluster_.world.events.now(); }
  void add_bucket(BucketInfo bucket);
  void within(Duration most, const std::function<void()>& action);
  size_t any_node();
  std::string choose_scope(const RowBucket& bucket, size_t node, AskedScope& scope);
  void submit(size_t node, const ClientRequest::Body& request, const ClientPool::Done& done);
  void remark(const RowBucket& bucket, const std::string& text) const;
  void broken(const std::string& invariant, const std::string& what);

  void create_next_bucket();
  void change_index();
  void act();
  void write(RowBucket& bucket);
  Scan any_scan(RowBucket& bucket);
  void read_page(Scan scan);
  void on_page(Scan scan, Time invoked_at, const ScanPage& answer);
  void on_failed_page(const Scan& scan, const Status& status);
  void look_at_disks();
  bool has_exact_entries(const SimulatedNode& node);

  const RegisterRun::Cluster cluster_;
  const Settings settings_;
  SeededRandom random_;
  std::vector<std::unique_ptr<SimulatedClient>> clients_;
  std::deque<RowBucket> buckets_;
  size_t buckets_made_ = 0;
  size_t scans_demanded_ = 0;  // that have not ended
  Status last_failure_;
  std::optional<Violation> violation_;
};

}  // namespace ringkv::simulation
