#include "node/node_stop.h"

#include <chrono>

#include "base/plants.h"
#include "base/text.h"
#include "node/data_plane/life.h"
#include "node/membership/cluster_member.h"
#include "node/ports.h"

namespace ringkv {
namespace {

// Clients get this long to hear of a stop, so that their last requests are not lost.
constexpr Duration kHandoverMin = std::chrono::milliseconds(50);
// A member that is frozen never confirms a handover.
constexpr Duration kHandoverMax = std::chrono::seconds(2);

}  // namespace

void NodeStop::begin_handover(ClusterMember& member, const std::string& why) {
  handover_began_at_ = environment_.clock.now();
  member.begin_handover();
  ports_.doors().announce_stop(unavailable(why).with_reason(StatusReason::kNodeStopping));
}

bool NodeStop::awaits_handover(const NodeState& node, Time now) const {
  if (!handover_began_at_ || !node.is_serving || now >= until_) return false;
  // The processes that share the store hang up once they have all their answers.
  bool awaits_clients = ports_.has_local_clients();
  if (planted(Plant::kStopBeforeClientsHangUp)) awaits_clients = false;
  const bool is_done = node.member->has_handed_over() && !awaits_clients;
  return now - *handover_began_at_ < (is_done ? kHandoverMin : kHandoverMax);
}

void NodeStop::advance(const NodeState& node, Time now) {
  if (flushed_ && (node.life == nullptr || !node.life->off_loop()))
    return end(*std::exchange(flushed_, std::nullopt));
  if (has_finished_requests_ || awaits_handover(node, now)) return;
  handover_began_at_.reset();
  if (node.member != nullptr && node.member->calls_roll()) {
    if (now < until_) return;
    node.member->end_roll_call(unavailable(node.why_not_serving));
  }
  Life* const life = node.life;
  const bool is_open = life != nullptr && !node.has_failed;
  if (is_open && !has_closed_peers_ && life->coordinator().under_way() == 0) {
    // The other nodes' requests would never end. Those nodes see at once that this one is gone.
    has_closed_peers_ = true;
    ports_.peer_door().close_all();
  }
  const bool is_quiet = life == nullptr ? !node.is_opening : node.has_failed || life->idle();
  if (!is_quiet && now < until_) return;
  if (is_open && !is_quiet) life->fail_all(unavailable(cat(name_, " is stopping")));
  // A reclaim may wait for an automatic compaction, which can be cancelled only after the last flush.
  if (node.is_opening || (life != nullptr && life->off_loop_but_for_reclaims())) return;
  has_finished_requests_ = true;
  const auto end_after_reclaims = [this, life](Status status) {
    if (life == nullptr || !life->off_loop()) return end(std::move(status));
    flushed_ = std::move(status);
    life->end_compactions();
  };
  if (is_open && is_quiet) return life->save_and_flush(end_after_reclaims);
  end_after_reclaims(
      unavailable(cat("not everything was written in time, or the disk failed (", node.disk_failure, ")")));
}

void NodeStop::end(Status status) {
  environment_.log.info("node", "stopped");
  ports_.close_all(cat(name_, " has stopped"));
  if (!status.ok())
    environment_.log.error("storage", cat("stopped without a final flush: ", status.message()));
  std::exchange(done_, nullptr)(std::move(status));
}

}  // namespace ringkv
