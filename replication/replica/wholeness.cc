// The record: u8 version (1) | one bit a partition that isn't whole, the lowest bit first.
#include "replication/replica/wholeness.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/site_counts.h"
#include "storage/recovery.h"

namespace ringkv {
namespace {

constexpr char kVersion = 1;

// Lost owners will never be heard. One that survives is no source of its own, so that it takes another. A
// source that isn't whole may have had a write and lost it, so it counts only where all others are heard.
bool suffice(const std::map<NodeId, bool>& sources, const Ring& ring, std::span<const uint16_t> list) {
  const auto owners = static_cast<uint32_t>(list.size());
  const auto lost = static_cast<size_t>(
      std::count_if(list.begin(), list.end(), [&](uint16_t position) { return ring.member(position).lost; }));
  const size_t others = owners - std::min<size_t>(owners, lost + 1);
  size_t needed = owners - smallest_write_quorum(ring.description(), owners) + 1;
  if (lost > 0) needed = std::max<size_t>(1, std::min(needed, others));
  const auto whole = static_cast<size_t>(
      std::count_if(sources.begin(), sources.end(), [](const auto& source) { return source.second; }));
  return whole >= needed || sources.size() >= std::max(needed, others);
}

// A local write may not have left the site yet.
bool suffice_in_site(const std::map<NodeId, bool>& sources, const Ring& ring, std::span<const uint16_t> list,
                     SiteNumber site) {
  if (planted(Plant::kWholeFromFar)) return true;
  if (!ring.has_scopes()) return true;
  const auto unheard = std::count_if(list.begin(), list.end(), [&](uint16_t position) {
    const Member& owner = ring.member(position);
    return ring.site_of(position) == site && !owner.lost && !sources.contains(owner.node);
  });
  const auto is_whole = [&sources](NodeId owner) { return sources.contains(owner) && sources.at(owner); };
  // This node is never its own source.
  return unheard <= 1 || lacking_in_site(ring, list, site, LocalQuorums::kWrites, is_whole) == 0;
}

}  // namespace

Wholeness::Wholeness(uint32_t partitions) : incomplete_(partitions), readable_after_(partitions) {}

Status Wholeness::load(std::string_view bytes) {
  if (bytes.empty()) return {};
  if (bytes.front() != kVersion || bytes.size() != 1 + (incomplete_.size() + 7) / 8)
    return corruption("the stored list of incomplete partitions is damaged");
  incomplete_count_ = 0;
  for (size_t partition = 0; partition < incomplete_.size(); ++partition) {
    incomplete_[partition] = (bytes[1 + partition / 8] >> partition % 8 & 1) != 0;
    incomplete_count_ += incomplete_[partition] ? 1 : 0;
  }
  return {};
}

std::string Wholeness::encode() const {
  std::string bytes(1 + (incomplete_.size() + 7) / 8, '\0');
  bytes.front() = kVersion;
  for (size_t partition = 0; partition < incomplete_.size(); ++partition) {
    if (!incomplete_[partition]) continue;
    char& byte = bytes[1 + partition / 8];
    byte = static_cast<char>(byte | 1 << partition % 8);
  }
  return bytes;
}

std::vector<Partition> Wholeness::incomplete_partitions() const {
  std::vector<Partition> partitions;
  for (Partition partition = 0; partition < incomplete_.size(); ++partition) {
    if (incomplete_[partition]) partitions.push_back(partition);
  }
  return partitions;
}

bool Wholeness::is_all_readable(BatchNumber committed) const {
  return incomplete_count_ == 0 && all_readable_after_ <= committed;
}

std::vector<Partition> Wholeness::unreadable_partitions(BatchNumber committed) const {
  std::vector<Partition> partitions;
  for (Partition partition = 0; partition < incomplete_.size(); ++partition) {
    if (incomplete_[partition] || readable_after_[partition] > committed) partitions.push_back(partition);
  }
  return partitions;
}

void Wholeness::lose(Partition partition) {
  rounds_.erase(partition);
  if (incomplete_[partition]) return;
  incomplete_[partition] = true;
  ++incomplete_count_;
  changed_ = true;
}

void Wholeness::make_whole(Partition partition) {
  rounds_.erase(partition);
  if (!incomplete_[partition]) return;
  incomplete_[partition] = false;
  --incomplete_count_;
  changed_ = true;
  if (planted(Plant::kReadBeforeRefillCommits)) return;
  readable_after_[partition] = last_staged_;
  all_readable_after_ = std::max(all_readable_after_, last_staged_);
}

void Wholeness::lose_all() {
  for (Partition partition = 0; partition < incomplete_.size(); ++partition) lose(partition);
}

void Wholeness::forget_foreign(const Ring& ring, NodeId self) {
  if (incomplete_count_ == 0) return;
  for (Partition partition = 0; partition < incomplete_.size(); ++partition) {
    if (!ring.is_owner(self, partition)) make_whole(partition);
  }
}

bool Wholeness::on_round(const std::vector<Partition>& partitions, NodeId source, const Ring& ring,
                         const std::set<Partition>& incomplete_there, SiteNumber own_site) {
  if (incomplete_count_ == 0) return false;
  bool some = false;
  for (const Partition partition : partitions) {
    const std::span<const uint16_t> list = ring.read_list(partition);
    const bool is_read = std::any_of(list.begin(), list.end(),
                                     [&](uint16_t position) { return ring.member(position).node == source; });
    if (!incomplete_[partition] || !is_read) continue;
    std::map<NodeId, bool>& sources = rounds_[partition];
    sources[source] |= !incomplete_there.contains(partition);
    if (!suffice(sources, ring, list) || !suffice_in_site(sources, ring, list, own_site)) continue;
    make_whole(partition);
    some = true;
  }
  return some;
}

void Wholeness::forget_rounds_from(NodeId source) {
  for (auto& [partition, sources] : rounds_) sources.erase(source);
}

std::optional<MetaRecord> Wholeness::take_record() {
  if (!std::exchange(changed_, false)) return std::nullopt;
  return MetaRecord{std::string(kIncompleteKey), encode()};
}

}  // namespace ringkv
