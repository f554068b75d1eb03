// Computes the leaves of one partition anew from its records. That catches bit rot in records that nobody
// reads, and our own mistakes. A record whose content doesn't have its stored hash is named, and left.
//
// A leaf that doesn't fit its records is never just corrected. A record may be gone, and under the floor that
// reads as deleted, so the other owners would erase theirs. The partition is noted as lost instead. The store
// then reopens as after a damaged file, and checks all other partitions before it serves.
//
// There is no lock. A *look* notes the leaves, waits for what is staged by then, and reads the records. A
// leaf that has changed meanwhile gets another look. So does one that seems wrong, because a change may have
// been undone during the read. It is wrong when two looks in a row find the same. What is undecided after
// the last look is reported as busy.
//
// This class does no I/O. All calls happen on the loop thread.
#pragma once

#include <string>

#include "replication/protocol/disk_work.h"
#include "replication/protocol/messages.h"
#include "replication/protocol/ring_view.h"
#include "ringkv/admin_reports.h"
#include "storage/record_store.h"

namespace ringkv {

class PartitionScrub {
 public:
  // The view and the store outlive this object.
  PartitionScrub(const RingView& view, RecordStore& store, Partition partition);

  bool waits_for_commit() const { return store_.last_committed() < awaited_; }
  RangeStep next_step() const;
  // Returns the work that the step has been.
  DiskWork on_read(const RangeRead& read);
  bool has_ended() const { return has_ended_; }

  // Returns what has been found since the last call. If it has wrong leaves, the store has noted the loss.
  ScrubReport take_findings();

 private:
  void begin_look();
  void take(const RangeEntry& entry);
  void check_content(const RangeEntry& entry);
  void end_look();
  Leaf present_leaf(uint32_t leaf) const;

  const RingView& view_;
  RecordStore& store_;
  const Partition partition_;
  PartitionTally tally_;  // It has the records of the first look, for the bucket map.
  ScrubReport findings_;
  bool has_ended_ = false;

  // These belong to the present look.
  int look_ = 1;
  LeafSet leaves_;
  LeafPage noted_{};  // as they were when it began
  LeafPage found_{};  // of the records read so far
  BatchNumber awaited_ = 0;
  std::string after_;  // storage key of the last record read

  // These belong to the look before.
  LeafSet suspected_;
  LeafPage found_before_{};
};

}  // namespace ringkv
