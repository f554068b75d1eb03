#include "replication/coordinator/restore_rules.h"

#include <algorithm>

#include "base/plants.h"
#include "replication/coordinator/reads/scan_owners.h"

namespace ringkv {

bool has_heard_enough(const RingView& view, const PutRequest& put, const std::vector<NodeId>& heard) {
  if (planted(Plant::kRestoreHearsTooFew)) return true;
  const PutRequest::Asked& asked = put.asked();
  // The new owners of a moving partition may lack its earlier writes, so only its present owners count.
  std::vector<NodeId> owners = view.owners_of(asked.place.partition);
  std::erase_if(owners, [&heard](NodeId owner) { return !std::ranges::contains(heard, owner); });
  const ScanDemand demand{.bucket = view.ring().description().find_stored_bucket(asked.bucket),
                          .scope = asked.scope,
                          .all_acknowledged = true};
  const ScanOwners counted = scan_owners(view, asked.place.partition, demand, owners);
  return counted.suffice() && counted.shortfall.empty();
}

bool awaits_silent_owners(const RingView& view, const PutRequest& put, const std::vector<NodeId>& heard,
                          Time asked_at, Time now) {
  if (now >= put.half_time()) return false;
  bool is_patient = now < asked_at + kRestorePatience;
  if (planted(Plant::kRestoreWithoutPatience)) is_patient = false;
  return is_patient || !has_heard_enough(view, put, heard);
}

}  // namespace ringkv
