#include "replication/coordinator/updated_buckets.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {

Time UpdatedBuckets::announce(const std::string& bucket, std::span<const NodeId> owners, Time now,
                              MessageOutbox& outbox) {
  Time wait_until = now;
  for (const NodeId owner : owners) {
    if (!view_.answers(owner)) continue;
    const auto [entry, is_new] = announced_[owner].try_emplace(bucket);
    Announcement& announcement = entry->second;
    if (announcement.is_acknowledged) continue;
    if (is_new) {
      announcement.request = numbers_.next();
      announcement.awaited_until = now + kPatience + 4 * view_.longest_round_trip(owners);
    }
    // An owner refuses the announcement if it can't get this node's ring in time.
    if (is_new || now >= announcement.sent + kPatience) {
      announcement.sent = now;
      outbox.send(owner, UpdatesAnnounced{announcement.request, bucket});
    }
    wait_until = std::max(wait_until, announcement.awaited_until);
  }
  if (planted(Plant::kUpdateBeforeAcknowledged)) return now;
  return wait_until;
}

void UpdatedBuckets::on(const UpdatesAcknowledged& acknowledged) {
  const auto owner = announced_.find(acknowledged.replica);
  if (owner == announced_.end() || !acknowledged.status.ok()) return;
  for (auto& [bucket, announcement] : owner->second) {
    if (announcement.request == acknowledged.request) announcement.is_acknowledged = true;
  }
}

void UpdatedBuckets::add(const std::string& bucket, size_t earlier_writes) {
  const bool is_new = buckets_.emplace(bucket, Bucket{.earlier_writes = earlier_writes}).second;
  CHECK(is_new);
}

void UpdatedBuckets::on(NodeId from, const UpdatesAnnounced& announced, MessageOutbox& outbox) {
  const auto bucket = buckets_.find(announced.bucket);
  CHECK(bucket != buckets_.end());
  bucket->second.unanswered[from] = announced.request;
  acknowledge(bucket->second, outbox);
}

void UpdatedBuckets::on_earlier_write_ended(std::string_view bucket, MessageOutbox& outbox) {
  const auto found = buckets_.find(bucket);
  if (found == buckets_.end()) return;  // It has been dropped.
  CHECK(found->second.earlier_writes > 0);
  --found->second.earlier_writes;
  acknowledge(found->second, outbox);
}

void UpdatedBuckets::acknowledge(Bucket& bucket, MessageOutbox& outbox) const {
  bool must_wait = bucket.earlier_writes > 0;
  if (planted(Plant::kAcknowledgeBeforeWritesEnd)) must_wait = false;
  if (must_wait) return;
  for (const auto& [node, request] : std::exchange(bucket.unanswered, {}))
    outbox.send(node, UpdatesAcknowledged{request, view_.self(), {}});
}

void UpdatedBuckets::on_boot(NodeId node) {
  if (planted(Plant::kAnnounceOnlyOnce)) return;
  announced_.erase(node);
}

void UpdatedBuckets::on_ring() {
  const RingDescription& ring = view_.ring().description();
  const auto is_gone = [&ring](const auto& entry) { return ring.find_stored_bucket(entry.first) == nullptr; };
  std::erase_if(buckets_, is_gone);
  std::erase_if(announced_, [&ring](const auto& entry) { return ring.find_member(entry.first) == nullptr; });
  for (auto& [node, announcements] : announced_) {
    std::erase_if(announcements, is_gone);
    on_link_restored(node);
  }
}

void UpdatedBuckets::on_link_restored(NodeId node) {
  const auto owner = announced_.find(node);
  if (owner == announced_.end()) return;
  std::erase_if(owner->second, [](const auto& entry) { return !entry.second.is_acknowledged; });
}

}  // namespace ringkv
