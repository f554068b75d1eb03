// The machines of one run with all that happens to them, watched at every step: what can be judged at any
// time is judged here. Who makes peace, or heals a core, lets time pass in it and asks it how things stand.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/simulation/checkers/checkers.h"
#include "tools/simulation/checkers/cluster_watch.h"
#include "tools/simulation/checkers/copies_checker.h"
#include "tools/simulation/consistent/register_run.h"
#include "tools/simulation/history/hint_ledger.h"
#include "tools/simulation/history/ring_history.h"
#include "tools/simulation/history/stamp_ledger.h"
#include "tools/simulation/indexes/index_run.h"
#include "tools/simulation/machines/simulated_node.h"
#include "tools/simulation/nemesis/nemesis.h"
#include "tools/simulation/nemesis/tls_operator.h"
#include "tools/simulation/nemesis/twin.h"
#include "tools/simulation/simulation.h"
#include "tools/simulation/sites/site_run.h"
#include "tools/simulation/workload/cold_keys.h"
#include "tools/simulation/workload/race_load.h"
#include "tools/simulation/workload/restorer.h"
#include "tools/simulation/workload/update_load.h"
#include "tools/simulation/workload/user_load.h"
#include "tools/simulation/workload/watch_load.h"
#include "tools/simulation/workload/workload.h"
#include "tools/simulation/world/strikes.h"

namespace ringkv::simulation {

class SimulatedRing {
 public:
  using Nodes = std::vector<std::unique_ptr<SimulatedNode>>;

  explicit SimulatedRing(const SimulationSettings& settings);
  SimulatedRing(const SimulatedRing&) = delete;
  SimulatedRing& operator=(const SimulatedRing&) = delete;

  // Until all nodes have joined, clients work and faults strike. Half of the rings are founded in peace, and
  // half of those get a past first: rolling restarts, and lives that are closed.
  void found();
  // Less if a promise is broken meanwhile.
  void pass(Duration duration);
  // Nothing goes wrong by chance any more.
  void end_random_faults() { faults_ = Faults(); }
  void end_tls_changes();
  // After the workload has stopped, lets time pass until the last waits have ended or are overdue.
  void end_waits();
  // L6 for the keys of the consistent buckets that are owed, through the nodes with these numbers.
  void demand_registers(const RegisterRun::IsOwed& is_owed, std::vector<uint32_t> nodes);

  // The first promise that was found broken; what is found later counts no more.
  const std::optional<Violation>& violation() const { return violation_; }
  void note(std::optional<Violation> violation);
  void check_node_leaves(const SimulatedNode& node, const Life& life);

  const Ring* newest_ring() const;
  // A member that isn't gone. Who waits for a plan, or begins anew, is none.
  bool is_there(const SimulatedNode& node) const;
  // Whether a node that serves can dial another member that is there, and believes it. Without TLS it
  // believes all.
  bool can_be_told(const SimulatedNode& node) const;
  std::set<std::string> absent() const;
  NodeCopy copy_of(const SimulatedNode& node) const;
  // A plan that nobody will commit any more: who wants to join, or to vote, would wait for it.
  void drop_draft();
  // Asks one node to, as an operator does. Some node serves.
  void cancel_plan();
  std::set<std::string> gone() const;  // members that are gone for good
  RingFacts facts() const;
  Time now() const { return events_.now(); }
  uint64_t true_now_ms() const { return SimulatedClock::true_now(world_) / 1000; }
  Duration round_interval() const { return common_.round_interval; }
  bool has_far_nodes() const { return settings_.sites || settings_.long_links; }

  const Nodes& nodes() const { return nodes_; }
  Workload& workload() const { return *workload_; }
  ColdKeys& cold_keys() const { return *cold_keys_; }
  UserLoad* user_load() const { return user_load_.get(); }        // nullptr: none
  UpdateLoad* update_load() const { return update_load_.get(); }  // the same
  WatchLoad* watch_load() const { return watch_load_.get(); }     // the same
  RaceLoad* race_load() const { return race_load_.get(); }        // the same
  RegisterRun* registers() const { return registers_.get(); }     // the same
  IndexRun* indexes() const { return indexes_.get(); }            // the same
  SiteRun* sites() const { return sites_.get(); }                 // the same
  Twin* twin() const { return twin_.get(); }                      // the same
  Nemesis& nemesis() const { return *nemesis_; }
  SimulatedNetwork& network() { return network_; }
  Strikes& strikes() { return strikes_; }
  History& history() { return history_; }
  const ClusterWatch& watch() const { return watch_; }
  const HintLedger& hints() const { return hints_; }
  Sightings& sightings() { return sightings_; }

  // Once, at the end.
  SimulationResult result();

 private:
  void add_node(uint32_t number);
  void add_workload();
  Restorer::Settings restorer_settings() const;
  void add_cold_keys();
  void add_user_load();
  void add_update_load();
  void add_watch_load();
  void add_race_load();
  void add_registers();
  void add_indexes();
  void watch_frames();
  std::vector<Address> client_addresses() const;
  void spread_out(const std::vector<std::string>& clients);
  void add_nemesis();
  void add_sites();
  void add_twin();
  std::optional<Member> known_member(const std::string& name) const;
  std::vector<Address> others_of(uint32_t number) const;
  bool has_secret() const { return settings_.tls == TlsUse::kSecret; }
  // With sites, the first machine founds the cluster, because the layout begins with its site.
  bool has_equal_founders() const { return has_secret() && !layout_; }
  const SimulatedCredentials* credentials() const;
  void found_with_tls();
  void age();
  bool is_founded() const;
  void look_at_lives();
  void look_at_nodes();
  void note_write(const std::string& machine, Family family, std::string_view key, std::string_view value);
  void note_ring(const Ring& ring);
  void note_death(const Life& life);
  void look_at_gainers(const Ring& ring);
  void lose_replaced(const RingDescription& before, const RingDescription& after);
  void look_at_life(const SimulatedNode& node, const Life& life);
  void look_at_time(const SimulatedNode& node, const Life& life);
  void tell_last_state();
  void note(const SimulatedNode& node, std::optional<Violation> violation);

  const std::optional<SiteLayout> layout_;
  const SimulationSettings settings_;
  SeededRandom random_;
  EventQueue events_;
  Trace trace_;
  Faults faults_;  // none any more at the end
  const bool files_damaged_ = std::max(faults_.damage, faults_.flip) > Duration::zero();
  Sightings sightings_;
  History history_;
  World world_{events_, trace_, random_, faults_, sightings_, history_.calendar()};
  SimulatedNetwork network_{world_};
  Strikes strikes_;
  World strikes_world_{events_, trace_, strikes_.random(), faults_, sightings_, history_.calendar()};
  ClusterWatch watch_;
  RingHistory ring_history_;
  HintLedger hints_;
  StampLedger stamps_;
  bool a_clock_was_wrong_ = false;
  std::set<Boot> lives_at_last_ring_;
  std::map<Actor, Step> last_served_;
  std::map<Actor, Step> closed_lives_;  // as in RingFacts
  RetiredBoots retired_;                // as in RingFacts
  std::map<Boot, size_t> batches_seen_;
  std::map<std::string, size_t> closed_seen_;  // of each node, so many
  SimulatedNode::Settings common_;
  std::unique_ptr<TlsOperator> tls_operator_;  // nullptr: a run without TLS
  Nodes nodes_;
  std::unique_ptr<Workload> workload_;
  std::unique_ptr<Restorer> restorer_;
  std::unique_ptr<ColdKeys> cold_keys_;
  std::unique_ptr<UserLoad> user_load_;
  std::unique_ptr<UpdateLoad> update_load_;
  std::unique_ptr<WatchLoad> watch_load_;
  std::unique_ptr<RaceLoad> race_load_;
  std::unique_ptr<RegisterRun> registers_;
  std::unique_ptr<IndexRun> indexes_;
  std::unique_ptr<Nemesis> nemesis_;
  std::unique_ptr<SiteRun> sites_;
  std::unique_ptr<Twin> twin_;
  std::optional<Violation> violation_;
};

}  // namespace ringkv::simulation
