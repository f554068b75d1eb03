// The ballots that this node has promised. They stay in memory, and none ever expires. A promise is the
// highest of its key's slot and its partition's fence. Keys share slots, which can only make a promise higher
// than it has to be.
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
  // Returns whether the promise would survive a restart already. Otherwise it does so after the next synced
  // batch.
  bool promise(const Place& place, RegisterBallot ballot);
  // Promises everything up to the store's highest time, which includes that of each source that was read.
  void raise_fence(Partition partition);

  // Returns a ballot that is at least `room` above all that this node has seen.
  RegisterBallot next_ballot(WallMicros wall_now, uint64_t room = 1);
  void note(RegisterBallot seen) { store_.raise_time(seen); }

 private:
  void keep_ceiling_above(RegisterBallot ballot);

  RecordStore& store_;
  RegisterBallot restart_fence_ = 0;
  std::vector<RegisterBallot> slots_;  // These two stay empty until they are first needed.
  std::vector<RegisterBallot> fences_;
  RegisterBallot ceiling_;
  BatchNumber ceiling_batch_ = 0;
  RegisterBallot synced_ceiling_;
};

}  // namespace ringkv
