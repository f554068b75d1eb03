#include "node/membership/cluster_forcing.h"

#include <utility>

#include "base/text.h"
#include "node/membership/cluster_member.h"
#include "replication/topology/ring_force.h"
#include "replication/topology/ring_keys.h"

namespace ringkv {

void log_lineage(Log& log, const RingDescription& present, const RingDescription& next) {
  if (next.lineage == present.lineage) return;
  std::string lost;
  for (const Member& member : next.members) {
    if (member.lost) lost += (lost.empty() ? "" : ", ") + member.name;
  }
  log.warning("gossip", cat("the ring was forced: epoch ", next.epoch, " starts lineage ", next.lineage,
                            " and replaces epoch ", present.epoch, " of lineage ", present.lineage,
                            " on this node. Declared lost: ", lost.empty() ? "none" : lost,
                            "; writes that only those nodes held are lost"));
}

void force_ring(ClusterMember& member, Environment& environment, const ClientForceRing& request,
                Time deadline, const std::function<void(Result<ForceReport>)>& done) {
  const ForceSight sight{.self = member.self(),
                         .is_reachable = [&member](NodeId node) { return member.view().is_reachable(node); },
                         .health = [&member](NodeId node) { return member.detector().health(node); },
                         .epoch =
                             [&member](NodeId node) {
                               const PeerState* state = member.states().find(node);
                               return state == nullptr ? 0 : state->epoch;
                             },
                         .is_forgetful =
                             [&member](NodeId node) {
                               if (node == member.self()) return member.is_forgetful();
                               const PeerState* state = member.states().find(node);
                               return state != nullptr && state->forgetful &&
                                      state->epoch >= member.ring().epoch();
                             }};
  const RingDescription& present = member.ring().description();
  if (Status status = check_force(present, request.lost, sight); !status.ok()) return done(status);
  ForceReport report =
      force_report(present, request.lost, [&member](NodeId node) { return member.down_for(node); });
  if (!request.apply) return done(std::move(report));
  RingDescription next =
      without_departed_keys(present, forced_ring(present, request.lost, environment.clock.wall_now(),
                                                 static_cast<uint16_t>(environment.random.next())));
  // Without a majority, this node may have missed a revocation.
  if (!can_decide(present, sight)) next.security.join_tokens.clear();
  const std::string encoded = encode_ring_description(next);
  if (const Result<RingDescription> readable = decode_ring_description(encoded); !readable.ok())
    return done(readable.status());
  report.forced = true;
  report.lineage = next.lineage;
  report.epoch = next.epoch;
  if (can_decide(present, sight)) {
    return member.change_ring(agreed_force(present, next), deadline, [done, report](const Status& status) {
      status.ok() ? done(report) : done(status);
    });
  }
  member.impose_ring(encoded, [done, report] { done(report); });
}

}  // namespace ringkv
