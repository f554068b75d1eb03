#include "replication/replica/replica_counts.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {

void ReplicaCounts::on_request(NodeId from, const ReplicaScan& scan, uint64_t ticket, MessageOutbox& outbox) {
  CHECK(scan.counts_at_ms != 0 && !waiting_.contains(ticket));
  std::vector<Partition> readable = scan.partitions;
  std::erase_if(readable, [this, committed = store_.last_committed()](Partition partition) {
    if (partition >= store_.leaves().partitions()) return true;
    if (planted(Plant::kCountWhileCatchingUp)) return false;
    return !wholeness_.is_whole(partition) || wholeness_.readable_after(partition) > committed;
  });
  Answer answer{from, scan.request, store_.bucket_map().count(scan.bucket, readable)};
  const bool may_have_expired =
      std::any_of(answer.counts.begin(), answer.counts.end(),
                  [](const PartitionCount& count) { return count.has_expiring_keys; });
  if (planted(Plant::kCountExpired)) return send(std::move(answer), {.is_complete = true}, outbox);
  if (!may_have_expired || waiting_.size() >= kWaitingMax) return send(std::move(answer), {}, outbox);

  // The sweeper may move an entry from its waiting list to the queue, but not to a time that it has swept.
  const uint64_t from_ms =
      std::min(store_.due_positions().of(DueKind::kExpiry).time_ms, store_.expired().swept_before_ms());
  waiting_.emplace(ticket, std::move(answer));
  outbox.send(self_, ReadSlice{ticket,
                               {.bucket = scan.bucket,
                                .expiries = ExpirySearch{.from_ms = from_ms, .now_ms = scan.counts_at_ms}},
                               scan.deadline});
}

// A read that has failed is incomplete.
bool ReplicaCounts::on_read(const SliceRead& read, MessageOutbox& outbox) {
  auto waiting = waiting_.extract(read.ticket);
  if (waiting.empty()) return false;
  send(std::move(waiting.mapped()), read.slice.expired, outbox);
  return true;
}

// The entries that were read say nothing about a partition that has changed since it was counted. The worker
// may even have seen a change that is not committed yet, so this compares with the staged hash.
void ReplicaCounts::send(Answer answer, const ExpiredKeys& expired, MessageOutbox& outbox) const {
  const LeafTable& leaves = store_.leaves();
  std::vector<bool> has_expired(leaves.partitions(), !expired.is_complete);
  for (const Token token : expired.tokens) has_expired[partition_of(token, leaves.partitions())] = true;
  std::erase_if(answer.counts, [&](const PartitionCount& count) {
    return count.has_expiring_keys &&
           (has_expired[count.partition] || leaves.partition_hash(count.partition).low != count.hash);
  });
  outbox.send(
      answer.to,
      ReplicaScanReply{.request = answer.request, .replica = self_, .counts = std::move(answer.counts)});
}

}  // namespace ringkv
