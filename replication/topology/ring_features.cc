#include "replication/topology/ring_features.h"

#include <utility>
#include <vector>

#include "base/plants.h"
#include "base/text.h"
#include "replication/topology/member_tables.h"

namespace ringkv {
namespace {

Status check_all_have(const RingDescription& ring, const std::string& feature,
                      const FeaturesOf& features_of) {
  std::vector<Member> lacking;
  std::vector<Member> silent;
  for (const Member& member : ring.members) {
    if (member.lost) continue;  // it comes back only by joining, and is checked then
    const Features* features = features_of(member);
    if (features == nullptr) {
      silent.push_back(member);
    } else if (!features->contains(feature)) {
      if (!planted(Plant::kUseFeatureEarly)) lacking.push_back(member);
    }
  }
  if (!lacking.empty())
    return forbidden(cat("the feature ", feature, " needs a newer release on ", names_of(lacking)));
  if (silent.empty()) return {};
  return unavailable(
      cat("the feature ", feature,
          " can't be used until these members run and report their features: ", names_of(silent)));
}

}  // namespace

RingEdit with_feature(std::string feature, FeaturesOf features_of) {
  return [feature = std::move(feature),
          features_of = std::move(features_of)](const RingDescription& ring) -> Result<RingDescription> {
    if (ring.features.contains(feature)) return ring;
    if (Status status = check_all_have(ring, feature, features_of); !status.ok()) return status;
    if (ring.plan && !ring.waiting.empty()) {
      return unavailable(
          cat("the feature ", feature,
              " can't be first used while nodes wait for a drafted plan: commit or cancel it"));
    }
    RingDescription next = ring;
    next.features.insert(feature);
    next.waiting.clear();
    return next;
  };
}

}  // namespace ringkv
