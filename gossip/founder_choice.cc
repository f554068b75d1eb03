#include "gossip/founder_choice.h"

#include <map>

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

std::string seed_text(const SeedAnswer& seed) {
  return cat(escaped(seed.welcome->name), " at ", seed.address);
}

// Explains why the node doesn't report the same founder as this one.
std::string disagreement_of(const SeedAnswer& seed) {
  if (seed.welcome->founder)
    return cat(seed_text(seed), " has chosen another founder; give every node the same --join list");
  return cat(seed_text(seed),
             " is not ready yet. It still listens (--bootstrap-wait), waits for another node, was a member "
             "of a cluster, or runs without --bootstrap-expect; see its log");
}

}  // namespace

FounderChoice choose_founder(NodeId self, uint32_t expected, const std::vector<SeedAnswer>& answers) {
  std::map<NodeId, const SeedAnswer*> others;
  std::string silent;
  for (const SeedAnswer& seed : answers) {
    if (!seed.welcome.ok()) {
      const Status& why = seed.welcome.status();
      const bool names_address = why.reason() == StatusReason::kConnectionFailed;
      silent += cat(silent.empty() ? "" : "; ", names_address ? "" : seed.address + ": ", why.message());
    } else if (seed.welcome->cluster) {
      return {.action = FounderChoice::Action::kJoin, .member = seed.address};
    } else if (seed.welcome->node != self) {
      others.emplace(seed.welcome->node, &seed);
    }
  }
  if (planted(Plant::kFoundDespiteSilence)) silent.clear();
  if (!silent.empty())
    return {.reason = cat("every address in --join must answer first (", escaped(silent), ")")};
  if (others.size() + 1 < expected) {
    return {.reason = cat("--bootstrap-expect is ", expected,
                          ", but this node and the addresses in --join are only ", others.size() + 1,
                          " different nodes")};
  }
  const bool is_lowest = others.empty() || self < others.begin()->first;
  const NodeId founder = is_lowest ? self : others.begin()->first;
  for (const auto& [node, seed] : others) {
    if (seed->welcome->founder != founder) return {.founder = founder, .reason = disagreement_of(*seed)};
  }
  if (is_lowest) return {.action = FounderChoice::Action::kFound, .founder = founder};
  return {.founder = founder,
          .reason = cat(seed_text(*others.begin()->second), " is about to found the cluster")};
}

}  // namespace ringkv
