#include "replication/convergence/convergence_environment.h"

#include <utility>

#include "base/plants.h"

namespace ringkv {

bool ConvergenceEnvironment::awaits_new_epoch() const {
  if (planted(Plant::kCatchUpInOldEpoch)) return false;
  return may_have_lost_votes && !has_renewed_ring && wholeness.incomplete() > 0 &&
         view.ring().description().has_consistent_bucket();
}

void ConvergenceEnvironment::on_round(const std::vector<Partition>& partitions, NodeId source,
                                      const std::set<Partition>& incomplete) {
  missing.on_pulled(source, partitions);
  if (awaits_new_epoch()) return;
  wholeness.set_last_staged(store.last_staged());
  if (settings.raise_fence && (wholeness.incomplete() > 0 || takeover.partitions() > 0)) {
    for (const Partition partition : partitions) {
      if (!wholeness.is_whole(partition) || takeover.is_pending(partition)) settings.raise_fence(partition);
    }
  }
  if (takeover.partitions() == 0) {
    wholeness.on_round(partitions, source, view.ring(), incomplete, view.own_site());
    return;
  }
  for (const Partition partition : partitions) {
    const bool is_whole = !incomplete.contains(partition);
    // An owner that stays becomes whole as always; one that has no copy yet, by what it takes over.
    if (!takeover.is_pending(partition) || !takeover.is_gained(partition)) {
      wholeness.on_round({partition}, source, view.ring(), incomplete, view.own_site());
      takeover.on_round(partition, source, is_whole);
      continue;
    }
    if (takeover.has_heard_enough(partition, view, wholeness) && !wholeness.is_whole(partition))
      takeover.begin_again(partition);
    takeover.on_round(partition, source, is_whole);
    if (takeover.has_heard_enough(partition, view, wholeness)) wholeness.make_whole(partition);
  }
}

void ConvergenceEnvironment::answer(const Requester& requester, ClientReply reply,
                                    MessageOutbox& outbox) const {
  reply.epoch = view.ring().epoch();
  reply.boot = settings.boot;
  if (requester.forwarded_by) {
    outbox.send(requester.forwarded_by, ForwardedReply{requester.request, std::move(reply)});
  } else {
    outbox.send(settings.self, ClientAnswer{requester, std::move(reply)});
  }
}

}  // namespace ringkv
