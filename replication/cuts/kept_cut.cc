#include "replication/cuts/kept_cut.h"

#include <utility>

#include "base/plants.h"
#include "replication/atomic/intent.h"

namespace ringkv {

void KeptCut::add_pin(NodeId member, const std::map<Partition, Hash128>& digests) {
  std::vector<bool>& copies = copies_[member];
  for (Partition partition = 0; partition < ring_->partitions(); ++partition)
    copies.push_back(digests.contains(partition));
  if (planted(Plant::kPresentRing)) copies.assign(copies.size(), true);
}

std::vector<NodeId> KeptCut::members() const {
  std::vector<NodeId> members;
  members.reserve(copies_.size());
  for (const auto& [member, copies] : copies_) members.push_back(member);
  return members;
}

std::optional<Partition> KeptCut::partition_without_majority() const {
  for (Partition partition = 0; partition < ring_->partitions(); ++partition) {
    std::vector<NodeId> lacking = view_.owners_of(partition);
    const size_t pinned = std::erase_if(lacking, [&](NodeId owner) { return has_copy(owner, partition); });
    bool has_majority = pinned > lacking.size();
    if (planted(Plant::kReadMinority)) has_majority = pinned > 0;
    if (!has_majority) return partition;
  }
  return std::nullopt;
}

const RingView& KeptCut::view(const RingView& present) {
  view_.set_view(present.cluster_view());
  if (planted(Plant::kPresentRing)) return present;
  return view_;
}

bool KeptCut::has_copy(NodeId member, Partition partition) const {
  const auto copies = copies_.find(member);
  return copies != copies_.end() && copies->second[partition];
}

std::optional<std::string> KeptCut::unread_slot(const Version& version) const {
  if (!has_intent(version)) return std::nullopt;
  std::string key = intent_holder(version).slot_key();
  if (slots_.contains(key)) return std::nullopt;
  return key;
}

// Two majorities can differ about a decision that only a minority has accepted.
void KeptCut::on_slot_read(std::string key, std::string value) {
  slots_.try_emplace(std::move(key), Version{.value = std::move(value)});
}

void KeptCut::settle(Version& version) const {
  if (planted(Plant::kIgnoreIntent)) return;
  if (!has_intent(version)) return;
  const AtomicAttempt holder = intent_holder(version);
  const auto slot = slots_.find(holder.slot_key());
  if (slot == slots_.end() || !has_committed(slot->second, holder)) return;
  if (auto applied = settled_version(version, {AtomicStep::Kind::kApply, holder}))
    version = *std::move(applied);
}

}  // namespace ringkv
