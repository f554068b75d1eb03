#include "tools/simulation/consistent/lapses.h"

#include <algorithm>

#include "tools/simulation/world/sightings.h"

namespace ringkv::simulation {

bool Lapses::is_unnoticed_copy(std::string_view machine) const {
  const auto found = losses_.find(machine);
  return found != losses_.end() && std::any_of(found->second.begin(), found->second.end(),
                                               [](const Loss& loss) { return !loss.is_noticed; });
}

void Lapses::look(const History& history, const Ring& ring, const std::vector<Machine>& machines, Step now) {
  for (; losses_seen_ < history.disk_losses().size(); ++losses_seen_) {
    const DiskLoss& lost = history.disk_losses()[losses_seen_];
    Loss& loss = losses_[lost.node].emplace_back(
        Loss{.boot = boots_[lost.node], .is_noticed = lost.noticed != kNever});
    for (Partition partition = 0; partition < ring.partitions(); ++partition) loss.lacking.insert(partition);
  }
  for (const Machine& machine : machines) follow(machine);
  // One machine is half of a list only if that has at most two owners.
  const size_t fewest = std::min(ring.preference_list(0).size(), ring.read_list(0).size());
  if (2 * losses_.size() >= fewest) {
    for (Partition partition = 0; partition < ring.partitions(); ++partition) {
      if (lacks_half(ring, ring.preference_list(partition), partition) ||
          lacks_half(ring, ring.read_list(partition), partition))
        add(partition, sighting::kExcusedByLosses, now);
    }
  }
  last_look_ = now;
}

void Lapses::follow(const Machine& machine) {
  const bool serves = machine.wholeness != nullptr;
  if (serves) boots_[std::string(machine.name)] = machine.boot;
  const auto found = losses_.find(machine.name);
  if (found == losses_.end()) return;
  for (Loss& loss : found->second) {
    loss.is_discovered = !serves || machine.boot != loss.boot;
    loss.is_noticed = loss.is_noticed || machine.lacks_all;
    if (!serves || !loss.is_discovered || !loss.is_noticed) continue;
    std::erase_if(loss.lacking, [&](Partition partition) { return machine.wholeness->is_whole(partition); });
  }
  std::erase_if(found->second, [](const Loss& loss) { return loss.lacking.empty(); });
  if (found->second.empty()) losses_.erase(found);
}

bool Lapses::lacks_half(const Ring& ring, std::span<const uint16_t> list, Partition partition) const {
  const auto lacks = [&](uint16_t position) {
    const auto found = losses_.find(ring.member(position).name);
    return found != losses_.end() &&
           std::any_of(found->second.begin(), found->second.end(), [&](const Loss& loss) {
             return loss.is_discovered && loss.lacking.contains(partition);
           });
  };
  return 2 * static_cast<size_t>(std::count_if(list.begin(), list.end(), lacks)) >= list.size();
}

void Lapses::add(Partition partition, std::string_view cause, Step now) {
  std::vector<Lapse>& lapses = lapses_[partition];
  if (!lapses.empty() && lapses.back().until >= last_look_) {
    lapses.back().until = now;
  } else {
    lapses.push_back({last_look_, now, cause});
  }
}

std::optional<Lapses::Lapse> Lapses::first_after(Partition partition, Step step) const {
  const auto found = lapses_.find(partition);
  if (found == lapses_.end()) return std::nullopt;
  const auto first = std::find_if(found->second.begin(), found->second.end(),
                                  [step](const Lapse& lapse) { return lapse.until >= step; });
  return first == found->second.end() ? std::nullopt : std::optional(*first);
}

}  // namespace ringkv::simulation
