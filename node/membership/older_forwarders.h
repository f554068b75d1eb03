// An unfit owner declines a forwarded write with StatusReason::kCannotPropose, and the forwarding member then
// tries the next owner. Releases before 0.3.0 try the next owner only after OUT_OF_SPACE.
#pragma once

#include <optional>

#include "base/ids.h"
#include "base/ring/ring_description.h"
#include "wire/peer/peer_message.h"

namespace ringkv {

class ClusterGreetings;

// If `message` declines a write and `to` runs such a release, returns the reply to send in its place.
std::optional<PeerMessage> reply_for_older_forwarder(NodeId to, const PeerMessage& message,
                                                     const RingDescription& ring,
                                                     const ClusterGreetings& greetings);

}  // namespace ringkv
