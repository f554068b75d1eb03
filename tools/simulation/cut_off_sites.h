// The last step of a run with sites. All sites of a cluster at rest are cut apart, and every member must
// still serve local requests. After the heal, no increment may be lost and no deleted key may be back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/simulated_ring.h"

namespace ringkv::simulation {

class CutOffSites {
 public:
  explicit CutOffSites(SimulatedRing& ring) : ring_(ring) {}

  // Both note what they find in the ring. The cluster must converge between the two.
  void demand_service();
  void demand_all_writes();

 private:
  Machines members() const;
  void use(SimulatedNode& node);
  std::optional<ClientReply> demand(SimulatedNode& node, const ClientRequest::Body& request);
  void demand_values(SimulatedNode& node, const std::string& key, const std::vector<std::string>& values);

  SimulatedRing& ring_;
  uint64_t rounds_ = 0;
  int64_t increments_ = 0;
  std::vector<std::string> written_;  // Each of these keys has its own name as its value.
  std::vector<std::string> deleted_;
};

}  // namespace ringkv::simulation
