#include "replication/convergence/missing_writes.h"

#include <algorithm>
#include <chrono>

namespace ringkv {

void MissingWrites::on_found(NodeId source, Partition partition, Time now) {
  backlogs_.try_emplace(source, Backlog{now, {}}).first->second.partitions.insert(partition);
}

void MissingWrites::on_pulled(NodeId source, const std::vector<Partition>& partitions) {
  const auto backlog = backlogs_.find(source);
  if (backlog == backlogs_.end()) return;
  for (const Partition partition : partitions) backlog->second.partitions.erase(partition);
}

void MissingWrites::on_pull_ended(NodeId source) {
  const auto backlog = backlogs_.find(source);
  if (backlog != backlogs_.end() && backlog->second.partitions.empty()) backlogs_.erase(backlog);
}

void MissingWrites::set_ring(const Ring& ring, NodeId self) {
  for (auto& entry : backlogs_) {
    std::erase_if(entry.second.partitions, [&](Partition partition) {
      return !ring.is_owner(self, partition) || !ring.is_owner(entry.first, partition);
    });
  }
  std::erase_if(backlogs_, [](const auto& entry) { return entry.second.partitions.empty(); });
}

void MissingWrites::tick(const RingView& view, bool is_refilling, const HintCounts& hints, Time now) {
  if (!is_refilling)
    std::erase_if(backlogs_, [&](const auto& entry) { return !view.is_reachable(entry.first); });
  std::erase_if(hints_since_, [&](const auto& entry) { return !hints.contains(entry.first); });
  for (const auto& [intended, held] : hints)
    hints_since_.try_emplace(intended, HeldHints{now}).first->second.site = view.site_of(intended);
}

Duration MissingWrites::lag_behind(NodeId source, Time now) const {
  const auto backlog = backlogs_.find(source);
  return backlog == backlogs_.end() ? Duration() : now - backlog->second.since;
}

Duration MissingWrites::lag(Time now) const {
  Duration longest{};
  for (const auto& [source, backlog] : backlogs_) longest = std::max<Duration>(longest, now - backlog.since);
  return longest;
}

Duration MissingWrites::hint_wait(NodeId intended, Time now) const {
  const auto since = hints_since_.find(intended);
  return since == hints_since_.end() ? Duration() : now - since->second.since;
}

std::vector<HintWait> MissingWrites::longest_hint_waits(Time now) const {
  std::vector<HintWait> waits;
  for (const auto& [intended, held] : hints_since_)
    waits.push_back({intended, static_cast<uint64_t>((now - held.since) / std::chrono::milliseconds(1))});
  std::stable_sort(waits.begin(), waits.end(),
                   [](const HintWait& a, const HintWait& b) { return a.waiting_ms > b.waiting_ms; });
  if (waits.size() <= kHintWaitsMax) return waits;
  std::set<SiteNumber> sites;
  std::vector<HintWait> chosen;
  std::vector<HintWait> others;
  for (const HintWait& wait : waits)
    (sites.insert(hints_since_.at(wait.intended).site).second ? chosen : others).push_back(wait);
  chosen.insert(chosen.end(), others.begin(), others.end());
  chosen.resize(kHintWaitsMax);
  return chosen;
}

}  // namespace ringkv
