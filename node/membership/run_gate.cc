#include "node/membership/run_gate.h"

#include <variant>

#include "base/ring/features.h"
#include "node/membership/cluster_greetings.h"

namespace ringkv {
namespace {

bool carries_run(const PeerMessage& message) {
  const auto* forwarded = std::get_if<ForwardedRequest>(&message);
  const auto* put = forwarded == nullptr ? nullptr : std::get_if<ClientPut>(&forwarded->body.body);
  return std::holds_alternative<RunPut>(message) || (put != nullptr && put->is_run());
}

}  // namespace

bool must_withhold_run(NodeId to, const PeerMessage& message, const RingDescription& ring,
                       const ClusterGreetings& greetings) {
  if (!carries_run(message)) return false;
  const Member* member = ring.find_member(to);
  const Features* features = member == nullptr ? nullptr : greetings.features_of(*member);
  return features == nullptr || !features->contains(kRunsFeature);
}

}  // namespace ringkv
