#include "gossip/sync_progress.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "base/text.h"

// The record, format 1:
//
//   u8      format (1)
//   u32     CRC-32C of all behind it
//   varint  nodes, in order; each
//             u64 node
//             varint boots, at most 16; each u64 boot, varint batch

namespace ringkv {
namespace {

constexpr uint8_t kSyncProgressFormat = 1;

template <class Batches>
auto find_batch_of(Boot boot, Batches& batches) {
  return std::find_if(batches.begin(), batches.end(),
                      [boot](const SyncedBatch& one) { return one.boot == boot; });
}

}  // namespace

// Batch numbers rise over restarts, so `last_batch` also bounds a boot that an older release has closed.
void SyncProgress::close_own_boots(const std::vector<Boot>& boots, uint64_t last_batch) {
  const std::vector<SyncedBatch> before = std::exchange(nodes_[self_], {});
  for (const Boot boot : std::span(boots).last(std::min(boots.size(), kPastBootsMax))) {
    const auto closed = find_batch_of(boot, before);
    nodes_[self_].push_back({boot, closed == before.end() ? last_batch : closed->batch});
  }
  changed_ = changed_ || nodes_[self_] != before;
}

std::vector<Boot> SyncProgress::cut_short(const std::vector<SyncedBatch>& known_elsewhere) const {
  std::vector<Boot> boots;
  for (const SyncedBatch& held : known_of(self_)) {
    const auto known = find_batch_of(held.boot, known_elsewhere);
    if (known != known_elsewhere.end() && known->batch > held.batch) boots.push_back(held.boot);
  }
  return boots;
}

void SyncProgress::on_heard(NodeId member, SyncedBatch synced) {
  if (member == self_ || synced.batch == 0) return;
  std::vector<SyncedBatch>& batches = nodes_[member];
  if (const auto known = find_batch_of(synced.boot, batches); known != batches.end()) {
    if (synced.batch <= known->batch) return;
    batches.erase(known);
  }
  batches.push_back(synced);
  if (batches.size() > kBootsOfMemberMax) batches.erase(batches.begin());
  changed_ = true;
}

std::vector<SyncedBatch> SyncProgress::known_of(NodeId member) const {
  const auto known = nodes_.find(member);
  return known == nodes_.end() ? std::vector<SyncedBatch>() : known->second;
}

void SyncProgress::keep_members(const RingDescription& ring) {
  if (std::erase_if(nodes_, [&ring](const auto& entry) { return ring.find_member(entry.first) == nullptr; }) >
      0)
    changed_ = true;
}

std::optional<MetaRecord> SyncProgress::take_record() {
  if (!std::exchange(changed_, false)) return std::nullopt;
  std::string body;
  ByteWriter out(body);
  out.varint(nodes_.size());
  for (const auto& [node, batches] : nodes_) {
    out.u64(node.value);
    out.varint(batches.size());
    for (const SyncedBatch& synced : batches) {
      out.u64(synced.boot.value);
      out.varint(synced.batch);
    }
  }
  std::string bytes;
  ByteWriter head(bytes);
  head.u8(kSyncProgressFormat);
  head.u32(crc32c(body));
  return MetaRecord{std::string(kSyncProgressKey), bytes + body};
}

Status SyncProgress::load(std::string_view bytes) {
  if (bytes.empty()) return {};
  constexpr size_t kItemBytesMin = sizeof(uint64_t) + 1;
  ByteReader in(bytes);
  if (const uint8_t format = in.u8(); format != kSyncProgressFormat) {
    return corruption(cat("the list of the members' synced batches has format ", int{format},
                          ", but this release reads format ", int{kSyncProgressFormat}));
  }
  if (const uint32_t checksum = in.u32(); checksum != crc32c(in.rest())) in.fail();
  for (size_t nodes = in.count(kItemBytesMin); nodes > 0 && in.ok(); --nodes) {
    std::vector<SyncedBatch>& batches = nodes_[NodeId{in.u64()}];
    for (size_t boots = in.count(kItemBytesMin); boots > 0 && in.ok(); --boots)
      batches.push_back({.boot = {in.u64()}, .batch = in.varint()});
    if (batches.size() > kPastBootsMax) in.fail();
  }
  if (in.finished()) return {};
  return corruption(
      cat("the list of the members' synced batches is damaged (", bytes.size(),
          " bytes). Start this node with an empty data directory and --join, under the same name"));
}

}  // namespace ringkv
