// Every hint that a machine has ever written, to be held against the receipts that name it. A hint that is
// acknowledged and not kept shows in answers only where all other copies are lost, too: hardly ever.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/hint_entry.h"
#include "storage/record/record.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

class HintLedger {
 public:
  // It has gone into the log of that machine's disk.
  void wrote(const std::string& machine, const HintEntry& hint, Time now);

  // I11: whoever a receipt names for a hint had written one for that owner, with all that the put left
  // behind.
  std::optional<Violation> check(const History& history, const RingFacts& ring) const;

 private:
  struct Written {
    NodeId intended;
    VersionVector covered;
    Time at{};
  };

  bool has_kept(const Operation& operation, const Acknowledgement& ack, const RingFacts& ring) const;

  std::map<std::pair<std::string, std::string>, std::vector<Written>> written_;  // by machine, storage key
};

}  // namespace ringkv::simulation
