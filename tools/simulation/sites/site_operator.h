// Changes whole sites by the requests that kvctl makes. It gives each site its number of copies, and then
// lets the fated site join, leave or die. It looks at the ring every second or so, and repeats whatever has
// failed.
#pragma once

#include <string>
#include <vector>

#include "tools/simulation/history/ring_history.h"
#include "tools/simulation/nemesis/nemesis.h"
#include "tools/simulation/sites/site_layout.h"

namespace ringkv::simulation {

class SiteOperator {
 public:
  // All are borrowed.
  SiteOperator(World& world, const SiteLayout& layout, Machines nodes, const RingHistory& rings,
               Nemesis& nemesis);

  bool has_set_copies() const { return has_set_copies_; }
  void meet_fate_at(Time time) { fate_at_ = time; }
  // True from the time at which a site dies or is to leave until it has no copies. This work goes on in
  // peace.
  bool is_removing_site() const { return phase_ == Phase::kRemoving; }

 private:
  using Steps = std::vector<PlanStep>;
  enum class Phase : uint8_t { kBefore, kRemoving, kDone };

  void look();
  void act(SimulatedNode& at, const RingDescription& ring);
  void set_copies(SimulatedNode& at, const RingDescription& ring);
  void add_site(SimulatedNode& at, const RingDescription& ring);
  bool may_lose_site(const Ring& ring) const;
  bool survivor_keeps_newest_ring() const;
  void remove_site(SimulatedNode& at, const RingDescription& ring);
  void force(SimulatedNode& at, const RingDescription& ring);
  void carry_out(SimulatedNode& at, const RingDescription& ring, const Steps& steps);
  void commit(SimulatedNode& at);
  SimulatedNode* anybody_up_to_date() const;

  World& world_;
  const SiteLayout& layout_;
  const Machines nodes_;
  const RingHistory& rings_;
  Nemesis& nemesis_;
  bool has_set_copies_ = false;
  Time fate_at_ = Time::max();
  Phase phase_ = Phase::kBefore;
  bool plan_suffices_ = false;  // The last `ring force` was refused because it wasn't needed.
};

}  // namespace ringkv::simulation
