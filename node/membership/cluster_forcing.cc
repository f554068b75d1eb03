// How the member forces a ring (ring_force.h), and tells its operator of one that was forced.

#include <utility>

#include "base/text.h"
#include "node/membership/cluster_member.h"
#include "replication/topology/ring_force.h"

namespace ringkv {

// Nobody else need have said so to this operator.
void ClusterMember::log_lineage(const RingDescription& next) const {
  if (next.lineage == ring().description().lineage) return;
  std::string lost;
  for (const Member& member : next.members) {
    if (member.lost) lost += (lost.empty() ? "" : ", ") + member.name;
  }
  environment_.log.warning("gossip", cat("the ring was forced: epoch ", next.epoch, " starts lineage ",
                                         next.lineage, ", and follows epoch ", ring().epoch(), " of lineage ",
                                         ring().description().lineage, " here. Declared lost: ",
                                         lost.empty() ? "nobody" : lost, "; what only they had is lost"));
}

void ClusterMember::force_ring(const ClientForceRing& request, Time deadline,
                               const std::function<void(Result<ForceReport>)>& done) {
  const ForceSight sight{.self = settings_.self.node,
                         .is_reachable = [this](NodeId node) { return view_.is_reachable(node); },
                         .health = [this](NodeId node) { return detector_->health(node); },
                         .epoch =
                             [this](NodeId node) {
                               const PeerState* state = gossip_->find(node);
                               return state == nullptr ? 0 : state->epoch;
                             },
                         .is_forgetful =
                             [this](NodeId node) {
                               if (node == settings_.self.node) return is_forgetful();
                               const PeerState* state = gossip_->find(node);
                               return state != nullptr && state->forgetful && state->epoch >= ring().epoch();
                             }};
  const RingDescription& present = ring().description();
  if (Status status = check_force(present, request.lost, sight); !status.ok()) return done(status);
  ForceReport report = force_report(present, request.lost);
  if (!request.apply) return done(std::move(report));
  const RingDescription next = forced_ring(present, request.lost, environment_.clock.wall_now(),
                                           static_cast<uint16_t>(environment_.random.next()));
  const std::string encoded = encode_ring_description(next);
  if (const Result<RingDescription> readable = decode_ring_description(encoded); !readable.ok())
    return done(readable.status());
  report.forced = true;
  report.lineage = next.lineage;
  report.epoch = next.epoch;
  if (can_decide(present, sight)) {
    return change_ring(agreed_force(present, next), deadline,
                       [done, report](const Status& status) { status.ok() ? done(report) : done(status); });
  }
  adopt(encoded, [done, report] { done(report); });
  for (const NodeId node : others_) send(node, chosen_ring());
}

}  // namespace ringkv
