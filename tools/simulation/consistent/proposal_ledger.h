// What was proposed for one key of a consistent bucket, and which proposals were chosen. It is told what
// nodes send and what their disks hold, so it also knows of the versions that no client has seen.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/record/record.h"
#include "tools/simulation/checkers/register_checker.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

class ProposalLedger {
 public:
  using OwnerLists = std::vector<std::vector<std::string>>;  // the names of the members on each write list

  struct Proposal {
    Version version;
    Step first_seen = 0;
    OwnerLists lists = {};  // It stays empty if the proposal was never sent.
    std::set<std::string> voters = {};
    Step chosen = kNever;
    uint64_t replaced = 0;  // as in RegisterAccept::Descent
  };

  // The version was sent, or was written to some disk.
  void saw(const Version& version, Step now);
  // Its proposer has asked these lists to vote for it.
  void proposed(const Version& version, OwnerLists lists, Step now, uint64_t replaced = 0);
  // The node's vote is safe on its disk.
  void voted(const Version& version, const std::string& node, Step now);

  const std::map<HybridTime, Proposal>& proposals() const { return proposals_; }

  // Checks that every proposal descends from every chosen one with a lower ballot, and that no put which has
  // failed was proposed. The calls are those of this key. Whatever came after `judged_until` is left out.
  std::optional<std::string> check(const std::vector<RegisterCall>& calls, Step judged_until = kNever) const;

 private:
  Proposal& proposal_of(const Version& version, Step now);

  std::map<HybridTime, Proposal> proposals_;  // by ballot
  HybridTime shared_ballot_ = 0;              // the first one that two proposals have had
  Step shared_since_ = kNever;
};

}  // namespace ringkv::simulation
