#include "replication/index/index_reader.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr size_t kIndexReadsMax = 4096;
constexpr size_t kBytesOfIndexReplyMax = size_t{1} << 20;
// A queue leaves the marks of erased entries at its head, and every read has to step over them.
constexpr uint64_t kErasuresBeforeCompaction = 20'000;
constexpr Duration kPauseBetweenIndexCompactions = std::chrono::seconds(10);

std::vector<bool> partitions_served(const RingView& view) {
  const Ring& ring = view.ring();
  std::vector<bool> served(ring.partitions());
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    for (const uint16_t owner : ring.read_list(partition)) {
      if (ring.member(owner).node == view.self()) served[partition] = true;
    }
  }
  return served;
}

}  // namespace

// The worker's question and its result.
struct IndexReader::Slice {
  IndexRead read;
  IndexDescription index;
  std::shared_ptr<const std::vector<bool>> served;
  IndexReadReply reply = {};
  uint64_t erasures_passed = 0;
};

Status IndexReader::read_slice(Engine& engine, Slice& slice) {
  const ScanBounds& bounds = slice.read.bounds;
  const std::unique_ptr<Cursor> cursor =
      bounds.reverse ? engine.seek_back(Family::kIndexes, bounds.lower, bounds.upper, Caching::kOn)
                     : engine.seek_forward(Family::kIndexes, bounds.lower, bounds.upper, Caching::kOn);
  std::vector<IndexReadReply::Entry>& entries = slice.reply.entries;
  const auto partitions = static_cast<uint32_t>(slice.served->size());
  size_t bytes = 0;
  for (size_t seen = 1; cursor->valid(); cursor->next(), ++seen) {
    const std::optional<EntryTarget> target = target_of_entry(slice.index, cursor->key());
    if (target && (*slice.served)[partition_of(target->token, partitions)]) {
      entries.push_back({std::string(cursor->key()), ByteReader(cursor->value()).u8()});
      bytes += cursor->key().size();
    }
    if (entries.size() >= slice.read.entries_max || bytes >= kBytesOfIndexReplyMax ||
        seen == kIndexEntriesOfPageMax) {
      slice.reply.last = cursor->key();
      break;
    }
  }
  slice.erasures_passed = cursor->erasures_passed();
  return cursor->valid() ? Status() : cursor->status();
}

Status IndexReader::check_may_answer(uint64_t index) {
  if (check_.find(index) == nullptr) return unavailable("has no such index");
  if (!check_.is_ready(index) && !planted(Plant::kIndexCountsUnready))
    return unavailable("is still building the index (see `kvctl index list`)")
        .with_reason(StatusReason::kIndexBuilding);
  if (!served_) served_ = std::make_shared<const std::vector<bool>>(partitions_served(view_));
  const BatchNumber committed = store_.last_committed();
  if (wholeness_.is_all_readable(committed) || planted(Plant::kIndexCountsIncomplete)) return {};
  for (const Partition partition : wholeness_.unreadable_partitions(committed)) {
    if ((*served_)[partition])
      return unavailable("is still catching up and serves no reads yet (see `kvctl transfers`)");
  }
  return {};
}

void IndexReader::on(NodeId from, IndexRead read, Moment /*moment*/, MessageOutbox& outbox) {
  Status status = check_may_answer(read.index);
  if (status.ok() && reads_ >= kIndexReadsMax)
    status = overloaded(cat(reads_, " reads of indexes wait for the disk"));
  if (!status.ok()) return outbox.send(from, IndexReadReply{read.request, view_.self(), std::move(status)});
  ++reads_;
  const IndexDescription& index = *check_.find(read.index);
  const auto slice = std::make_shared<Slice>(Slice{std::move(read), index, served_});
  outbox.send(view_.self(),
              DiskJob{slice->read.deadline, [slice](Engine& engine) { return read_slice(engine, *slice); },
                      [this, from, slice](const Status& result, Moment moment, MessageOutbox& later) {
                        on_slice(from, *slice, result, moment.now, later);
                      }});
}

void IndexReader::on_slice(NodeId to, Slice& slice, Status status, Time now, MessageOutbox& outbox) {
  --reads_;
  // Under a later ring, the entries may have been dropped before the worker came to them.
  if (status.ok() && slice.served != served_ && !planted(Plant::kIndexAnyEpoch))
    status = {StatusCode::kStaleEpoch, "has got another ring meanwhile"};
  if (status.ok()) status = check_may_answer(slice.read.index);
  if (!status.ok())
    return outbox.send(to, IndexReadReply{slice.read.request, view_.self(), std::move(status)});

  if (slice.erasures_passed >= kErasuresBeforeCompaction && now >= may_compact_at_) {
    may_compact_at_ = now + kPauseBetweenIndexCompactions;
    ScanBounds walked = slice.read.bounds;
    if (!slice.reply.last.empty()) (walked.reverse ? walked.lower : walked.upper) = slice.reply.last;
    outbox.send(view_.self(), ReclaimDisk{walked.lower, walked.upper, /*is_small=*/true, Family::kIndexes});
  }
  slice.reply.request = slice.read.request;
  slice.reply.replica = view_.self();
  outbox.send(to, std::move(slice.reply));
}

}  // namespace ringkv
