// The part of a run that only `--sites` has: the links between the sites, their cuts, and the sites'
// operator.
#pragma once

#include <string>

#include "tools/simulation/sites/site_layout.h"
#include "tools/simulation/sites/site_links.h"
#include "tools/simulation/sites/site_operator.h"

namespace ringkv::simulation {

class SiteRun {
 public:
  struct Cluster {
    World& world;
    SimulatedNetwork& network;
    Machines nodes;
    const RingHistory& rings;
    Nemesis& nemesis;
  };

  // The layout is borrowed.
  SiteRun(const Cluster& cluster, const SiteLayout& layout);

  // Cuts begin now. The fated site meets its fate in the first half of this time.
  void begin(Strikes& strikes, Duration duration);

  const SiteLayout& layout() const { return layout_; }
  SiteLinks& links() { return links_; }
  const SiteOperator& site_operator() const { return operator_; }

 private:
  void cut_off_any_site();

  World& world_;
  const SiteLayout& layout_;
  const Nemesis& nemesis_;
  SiteLinks links_;
  SiteOperator operator_;
};

}  // namespace ringkv::simulation
