#include "replication/convergence/site_refill.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace ringkv {

std::vector<Partition> partitions_without_data(const RoundDigests& digests) {
  std::vector<Partition> partitions;
  std::set_difference(digests.incomplete.begin(), digests.incomplete.end(), digests.filled.begin(),
                      digests.filled.end(), std::back_inserter(partitions));
  return partitions;
}

bool SiteRefill::Neighbour::is_known_to_lack(Partition partition) const {
  return without_data && std::binary_search(without_data->begin(), without_data->end(), partition);
}

void SiteRefill::begin_again() {
  filled_.clear();
  neighbours_.clear();
  awaited_.clear();
}

bool SiteRefill::lacks_data(Partition partition) const {
  return has_several_sites() && !wholeness_.is_whole(partition) && !filled_.contains(partition);
}

// Progress ends when a partition has its data, so new writes can't keep the neighbours waiting.
void SiteRefill::on_record_stored(Partition partition) {
  if (lacks_data(partition)) ++progress_;
}

void SiteRefill::on_round(Partition partition) {
  if (!lacks_data(partition)) return;
  filled_.insert(partition);
  ++progress_;
}

void SiteRefill::report(RoundDigests& digests) const {
  std::set_intersection(digests.incomplete.begin(), digests.incomplete.end(), filled_.begin(), filled_.end(),
                        std::back_inserter(digests.filled));
  digests.fill_progress = progress_;
}

// A node with another ring may not know yet which partitions it lacks.
void SiteRefill::on_report(NodeId from, const RoundDigests& digests) {
  if (!has_several_sites() || !view_.is_in_own_site(from)) return;
  if (!digests.status.ok() || digests.epoch != view_.ring().epoch()) return;
  Neighbour& neighbour = neighbours_[from];
  neighbour.without_data = partitions_without_data(digests);
  if (digests.fill_progress <= neighbour.progress) return;
  neighbour.progress = digests.fill_progress;
  neighbour.quiet_polls = 0;
}

// The quiet polls stay, so that a neighbour that keeps restarting is passed over too.
void SiteRefill::on_boot(NodeId node) {
  const auto known = neighbours_.find(node);
  if (known == neighbours_.end()) return;
  known->second.without_data.reset();
  known->second.progress = 0;
}

// While this node is being filled, its own pace may be what holds up its pull from a neighbour.
std::vector<NodeId> SiteRefill::poll() {
  const bool is_busy = std::exchange(progress_at_poll_, progress_) != progress_;
  std::vector<NodeId> awaited(awaited_.begin(), awaited_.end());
  awaited_.clear();
  for (const NodeId node : awaited) {
    uint32_t& quiet_polls = neighbours_[node].quiet_polls;
    quiet_polls = is_busy ? 0 : quiet_polls + 1;
  }
  return awaited;
}

std::vector<Partition> SiteRefill::to_pull_from(NodeId neighbour) const {
  const auto known = neighbours_.find(neighbour);
  if (known == neighbours_.end() || !known->second.without_data) return {};
  std::vector<Partition> partitions = view_.shared_with(neighbour);
  std::erase_if(partitions, [&](Partition partition) {
    return !lacks_data(partition) || known->second.is_known_to_lack(partition);
  });
  return partitions;
}

// All owners go by the ring's order, and one waits for a later one only to hear from it or to pull from it.
// So they can't wait for each other.
bool SiteRefill::must_wait(Partition partition, bool waits_for_first) {
  if (!lacks_data(partition)) return false;
  NodeId first;
  bool waits = false;
  for (const NodeId owner : view_.write_lists(partition, view_.own_site()).all()) {
    if (owner != view_.self()) {
      const Neighbour& neighbour = neighbours_[owner];
      if (!view_.is_reachable(owner) || neighbour.is_passed_over()) continue;
      if (!neighbour.is_known_to_lack(partition)) {
        awaited_.insert(owner);
        waits = true;
      }
    }
    if (!first) first = owner;
  }
  if (waits || !waits_for_first || !first || first == view_.self()) return waits;
  awaited_.insert(first);
  return true;
}

}  // namespace ringkv
