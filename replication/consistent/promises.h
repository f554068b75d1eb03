// The ballots that this node has promised. They stay in memory, and none ever expires. The promise for a key
// is the higher of two ballots: that in the key's hash slot, and the fence of its partition. Keys share
// slots, which can only make a promise higher than it has to be.
//
// One number on disk, the ceiling, stays above all of them. After a restart it is the fence of every
// partition.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "replication/protocol/register_messages.h"
#include "storage/record_store.h"

namespace ringkv {

inline constexpr std::string_view kBallotCeilingKey = "ballot-ceiling";  // in decimal digits

class Promises {
 public:
  static constexpr size_t kSlots = 65'536;
  static constexpr RegisterBallot kCeilingStepMicros = 100'000;

  // The store must outlive this object. `ceiling` is 0 if none is stored.
  Promises(RecordStore& store, RegisterBallot ceiling);

  RegisterBallot of(const Place& place) const;
  // Returns true if the promise is already durable. Otherwise it becomes durable with the next synced batch.
  bool promise(const Place& place, RegisterBallot ballot);
  // Promises the store's highest time for every key of the partition. That time includes the highest time of
  // each source that this node has read from.
  void raise_fence(Partition partition);

  // Returns a ballot that is at least `room` above all that this node has seen.
  RegisterBallot next_ballot(WallMicros wall_now, uint64_t room = 1);
  void note(RegisterBallot seen) { store_.raise_time(seen); }

 private:
  void keep_ceiling_above(RegisterBallot ballot);

  RecordStore& store_;
  RegisterBallot restart_fence_ = 0;
  // The next two vectors stay empty until they are first needed.
  std::vector<RegisterBallot> slots_;
  std::vector<RegisterBallot> fences_;
  RegisterBallot ceiling_;
  BatchNumber ceiling_batch_ = 0;
  RegisterBallot synced_ceiling_;
};

}  // namespace ringkv
