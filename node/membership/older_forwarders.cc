#include "node/membership/older_forwarders.h"

#include <variant>

#include "base/plants.h"
#include "base/ring/features.h"
#include "node/membership/cluster_greetings.h"

namespace ringkv {

std::optional<PeerMessage> reply_for_older_forwarder(NodeId to, const PeerMessage& message,
                                                     const RingDescription& ring,
                                                     const ClusterGreetings& greetings) {
  if (planted(Plant::kRefuseWhenFull)) return std::nullopt;
  const auto* declined = std::get_if<ForwardedReply>(&message);
  if (declined == nullptr || declined->reply.status.reason() != StatusReason::kCannotPropose)
    return std::nullopt;
  const Member* member = ring.find_member(to);
  const Features* features = member == nullptr ? nullptr : greetings.features_of(*member);
  // Every release that has consistent buckets knows the reason.
  if (features == nullptr || features->contains(kConsistentBucketsFeature)) return std::nullopt;
  ForwardedReply replacement = *declined;
  replacement.reply.status = out_of_space(declined->reply.status.message());
  return replacement;
}

}  // namespace ringkv
