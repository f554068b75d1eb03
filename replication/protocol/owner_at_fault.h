// Names the owner that a failed request has missed, for the list of failed requests.
#pragma once

#include "base/requests/client_message.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

// A request fails at once if too many owners are down, while it still awaits the healthy ones.
inline void name_owner_at_fault(const RingView& view, Partition partition, SiteNumber site,
                                ClientReply& reply) {
  const StatusCode code = reply.status.code();
  if (code != StatusCode::kUnavailable && code != StatusCode::kUnknownOutcome) return;
  for (const NodeId owner : view.owners_of(partition, site)) {
    if (!view.is_reachable(owner)) reply.timing.last_owner = owner;
  }
}

}  // namespace ringkv
