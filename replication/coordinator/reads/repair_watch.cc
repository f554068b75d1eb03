#include "replication/coordinator/reads/repair_watch.h"

#include <algorithm>

namespace ringkv {

void RepairWatch::on_sent(NodeId owner, const ReplicaPut& repair) {
  statistics_.count_read_repairs(1);
  if (gets_.size() >= kGetsMax && !contains(repair.request)) return;
  Repairs& repairs = gets_[repair.request];
  repairs.deadline = repair.deadline;
  // A repair is sent again when its link is restored.
  if (!std::ranges::contains(repairs.awaited, owner)) repairs.awaited.push_back(owner);
}

void RepairWatch::on_ack(const ReplicaPutAck& ack) {
  const auto get = gets_.find(ack.request);
  if (get == gets_.end() || std::erase(get->second.awaited, ack.replica) == 0) return;
  if (!ack.status.ok()) statistics_.count_failed_repairs(1);
  if (get->second.awaited.empty()) gets_.erase(get);
}

void RepairWatch::expire(RequestNumber request, Time now) {
  const auto get = gets_.find(request);
  if (get == gets_.end() || now < get->second.deadline) return;
  statistics_.count_failed_repairs(get->second.awaited.size());
  gets_.erase(get);
}

}  // namespace ringkv
