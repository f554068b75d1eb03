#include "replication/ring/rack_rounds.h"

#include <algorithm>
#include <map>

namespace ringkv {

RackRounds::RackRounds(const Nodes& nodes, size_t copies)
    : rack_of_(nodes.rack_of),
      host_of_(nodes.host_of),
      met_in_walk_(nodes.rack_of.size(), 0),
      hosts_(nodes.host_of.size()) {
  for (const uint32_t rack : rack_of_) rack_count_ = std::max<size_t>(rack_count_, rack + 1);
  std::vector<size_t> host_size(hosts_.size(), 0);
  std::vector<std::vector<uint32_t>> tiers;  // the rack of each node in each tier
  for (size_t node = 0; node < rack_of_.size(); ++node) {
    if (!nodes.on_ring[node]) continue;
    const size_t tier = host_of_.empty() ? 0 : host_size[host_of_[node]]++;
    if (tier == tiers.size()) tiers.emplace_back();
    tiers[tier].push_back(rack_of_[node]);
  }
  for (const std::vector<uint32_t>& racks : tiers) {
    if (round_begin_.back() < copies) add_tier(racks, copies);
  }
  round_end_.assign(round_begin_.begin(), round_begin_.end() - 1);
  list_.resize(round_begin_.back());
}

void RackRounds::add_tier(const std::vector<uint32_t>& racks, size_t copies) {
  std::vector<size_t> rack_size(rack_count_, 0);
  std::vector<size_t> round_size;  // racks with more nodes than the round's number
  for (const uint32_t rack : racks) {
    const size_t round = rack_size[rack]++;
    if (round == round_size.size()) round_size.push_back(0);
    ++round_size[round];
  }
  for (const size_t size : round_size) {
    if (round_begin_.back() == copies) break;
    round_begin_.push_back(std::min(round_begin_.back() + size, copies));
  }
  tier_begin_.push_back(round_begin_.size() - 1);
  racks_.resize(racks_.size() + rack_count_);
}

std::vector<uint32_t> number_racks(const std::vector<std::string_view>& racks) {
  std::map<std::string_view, uint32_t> numbers;
  std::vector<uint32_t> numbered;
  numbered.reserve(racks.size());
  for (const std::string_view rack : racks)
    numbered.push_back(numbers.emplace(rack, static_cast<uint32_t>(numbers.size())).first->second);
  return numbered;
}

}  // namespace ringkv
