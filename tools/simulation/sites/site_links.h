// Knows the site of each machine, and delays, cuts and heals the links between the sites.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/time.h"
#include "tools/simulation/machines/simulated_network.h"

namespace ringkv::simulation {

class SiteLinks {
 public:
  // Machines in different sites are this round trip apart.
  SiteLinks(SimulatedNetwork& network, Duration round_trip) : network_(network), round_trip_(round_trip) {}

  // The machine is a node or a client. It is cut off at once if its site is.
  void add(const std::string& machine, const std::string& site);
  const std::string& site_of(const std::string& machine) const { return sites_.at(machine); }

  // Nothing passes between this site and the others until it is healed. A second cut changes nothing.
  void cut_off(const std::string& site);
  void heal(const std::string& site);
  void heal_all();
  bool is_cut_off(const std::string& site) const { return cut_off_.contains(site); }

 private:
  using Way = SimulatedNetwork::Way;

  void update_cuts();

  SimulatedNetwork& network_;
  const Duration round_trip_;
  std::map<std::string, std::string> sites_;  // by machine
  std::set<std::string> cut_off_;
  std::set<Way> cuts_;
};

}  // namespace ringkv::simulation
