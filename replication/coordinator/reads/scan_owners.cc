#include "replication/coordinator/reads/scan_owners.h"

#include <algorithm>

#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/site_counts.h"

namespace ringkv {
namespace {

uint32_t quorum_among(uint32_t owners, uint32_t setting) {
  return setting == 0 ? majority_of(owners) : std::min(setting, owners);
}

// A local write may not have left its site yet.
void add_site_counts(const RingView& view, Partition partition, const std::vector<NodeId>& usable,
                     ScanOwners& owners) {
  const Ring& ring = view.ring();
  const auto is_chosen = [&owners](NodeId node) { return std::ranges::contains(owners.chosen, node); };
  for (const Ring::Site& site : ring.sites()) {
    uint32_t lacking =
        lacking_in_site(ring, ring.read_list(partition), site.number, LocalQuorums::kWrites, is_chosen);
    for (const NodeId node : usable) {
      if (lacking == 0 || view.site_of(node) != site.number || is_chosen(node)) continue;
      owners.chosen.push_back(node);
      --lacking;
    }
    if (lacking == 0 || !owners.shortfall.empty()) continue;
    owners.shortfall = cat("partition ", partition, " was read from too few owners in site ", site.name,
                           " to see every write that was acknowledged there");
  }
}

}  // namespace

ScanOwners scan_owners(const RingView& view, Partition partition, const ScanDemand& demand,
                       const std::vector<NodeId>& usable) {
  const RequestScope scope = demand.scope;
  const auto is_in_scope = [&](NodeId node) { return !scope.is_local() || view.site_of(node) == scope.site; };
  const std::span<const uint16_t> list = view.ring().read_list(partition);
  const auto in_scope = static_cast<uint32_t>(std::count_if(list.begin(), list.end(), [&](uint16_t position) {
    return is_in_scope(view.ring().member(position).node);
  }));
  const BucketDescription unknown;
  const BucketDescription& bucket = demand.bucket == nullptr ? unknown : *demand.bucket;

  ScanOwners owners{.chosen = {}, .needed = quorum_among(in_scope, scope.default_r(bucket))};
  if (demand.needs_majority) owners.needed = std::max(owners.needed, majority_of(in_scope));
  bool wants_all = demand.all_acknowledged;
  if (planted(Plant::kExportFromTooFew)) wants_all = false;
  // Any N - w + 1 owners include one of the w that have acknowledged a write.
  const uint32_t wanted =
      wants_all ? std::max(owners.needed, in_scope - quorum_among(in_scope, scope.default_w(bucket)) + 1)
                : owners.needed;
  for (const NodeId node : usable) {
    if (owners.chosen.size() < wanted && is_in_scope(node)) owners.chosen.push_back(node);
  }
  if (!wants_all || !owners.suffice()) return owners;
  if (owners.chosen.size() < wanted) {
    owners.shortfall = cat("partition ", partition, " was read from ", owners.chosen.size(), " owners, and ",
                           wanted, " are needed to see every acknowledged write");
  }
  if (planted(Plant::kBackUpOneSite)) return owners;
  if (view.ring().has_scopes()) add_site_counts(view, partition, usable, owners);
  return owners;
}

}  // namespace ringkv
