// Keeps runs away from the members that lack the feature `runs`. Such a member would close the connection.
// The ring doesn't record the feature, so a member may go back to an older release at any time.
#pragma once

#include "base/ids.h"
#include "base/ring/ring_description.h"
#include "wire/peer/peer_message.h"

namespace ringkv {

class ClusterGreetings;

// Returns true if the message carries a run, and `to` has not greeted this node with the feature. The message
// must then be dropped. A greeting makes the coordinator send it again.
bool must_withhold_run(NodeId to, const PeerMessage& message, const RingDescription& ring,
                       const ClusterGreetings& greetings);

}  // namespace ringkv
