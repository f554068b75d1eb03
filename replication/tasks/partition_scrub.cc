#include "replication/tasks/partition_scrub.h"

#include <optional>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr int kLooksMax = 4;

}  // namespace

PartitionScrub::PartitionScrub(const RingView& view, RecordStore& store, Partition partition)
    : view_(view), store_(store), partition_(partition), tally_(view.ring().partitions()) {
  leaves_.set();
  begin_look();
}

Leaf PartitionScrub::present_leaf(uint32_t leaf) const {
  return store_.leaves().at(partition_ * kLeavesPerPartition + leaf);
}

void PartitionScrub::begin_look() {
  for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) noted_[leaf] = present_leaf(leaf);
  found_ = {};
  after_.clear();
  awaited_ = store_.last_staged();
}

RangeStep PartitionScrub::next_step() const {
  CHECK(!has_ended_ && !waits_for_commit());
  return {.partition = partition_,
          .ring_partitions = view_.ring().partitions(),
          .leaves = leaves_,
          .after = after_};
}

ScrubReport PartitionScrub::take_findings() { return std::exchange(findings_, {}); }

DiskWork PartitionScrub::on_read(const RangeRead& read) {
  DiskWork work{.seeks = 1, .records = read.slice.entries.size()};
  if (!read.status.ok()) {
    findings_.problems.push_back(cat("partition ", partition_, ": ", read.status.message()));
    has_ended_ = true;
    return work;
  }
  for (const RangeEntry& entry : read.slice.entries) {
    work.bytes += entry.storage_key.size() + entry.record->size();
    take(entry);
  }
  after_ = read.slice.last;
  if (read.slice.at_end) end_look();
  return work;
}

void PartitionScrub::take(const RangeEntry& entry) {
  if (look_ == 1) {
    ++findings_.records;
    check_content(entry);
    tally_.add(entry.storage_key, entry.head);
  }
  const std::optional<StorageKeyParts> parts = parse_storage_key(entry.storage_key);
  if (!parts)
    return findings_.problems.push_back(cat("record under ", display_key(entry.storage_key), " has no key"));
  add_record(entry.head, found_[leaf_of(parts->token, view_.ring().partitions()) % kLeavesPerPartition]);
}

void PartitionScrub::check_content(const RangeEntry& entry) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(entry.storage_key);
  if (!parts) return;
  const Result<Record> record = decode_record(*entry.record);
  if (record.ok() && view_.hasher().hash(digest_of(parts->bucket, parts->key), *record) == entry.head.hash &&
      content_bytes(parts->key, *record) == entry.head.content_bytes)
    return;
  findings_.problems.push_back(cat(
      "key ", display_key(parts->key), ": ",
      record.ok() ? "its content doesn't have the hash that is stored with it" : record.status().message()));
}

void PartitionScrub::end_look() {
  if (look_ == 1 && !store_.bucket_map().verify(partition_, tally_)) {
    findings_.problems.push_back(
        cat("partition ", partition_, ": its bucket map was wrong, and has been corrected"));
  }
  LeafSet again;
  LeafSet suspected;
  for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
    if (!leaves_[leaf]) continue;
    const Leaf now = present_leaf(leaf);
    if (now != noted_[leaf]) {
      again.set(leaf);
    } else if (now == found_[leaf]) {
      continue;
    } else if (suspected_[leaf] && found_before_[leaf] == found_[leaf]) {
      ++findings_.wrong_leaves;
    } else {
      again.set(leaf);
      suspected.set(leaf);
    }
  }
  if (findings_.wrong_leaves > 0) {
    findings_.problems.push_back(
        cat(store_.note_loss(partition_),
            "; the node reopens its store, checks the rest, and fetches the other owners' copies ",
            "(where there are none: kvctl repair --accept-loss)"));
    has_ended_ = true;
  } else if (again.none() || look_ == kLooksMax) {
    findings_.busy_leaves = again.count();
    has_ended_ = true;
  } else {
    ++look_;
    leaves_ = again;
    suspected_ = suspected;
    found_before_ = found_;
    begin_look();
  }
}

}  // namespace ringkv
