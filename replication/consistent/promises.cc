#include "replication/consistent/promises.h"

#include <algorithm>
#include <string>

#include "base/plants.h"

namespace ringkv {
namespace {

size_t promise_slot_of(const Place& place) {
  return std::hash<KeyIdentity>()(place.identity) % Promises::kSlots;
}

}  // namespace

Promises::Promises(RecordStore& store, RegisterBallot ceiling)
    : store_(store), ceiling_(ceiling), synced_ceiling_(ceiling) {
  if (planted(Plant::kForgetPromises)) return;
  restart_fence_ = ceiling;
  store_.raise_time(ceiling);
}

RegisterBallot Promises::of(const Place& place) const {
  return std::max({restart_fence_, slots_.empty() ? 0 : slots_[promise_slot_of(place)],
                   fences_.empty() ? 0 : fences_[place.partition]});
}

bool Promises::promise(const Place& place, RegisterBallot ballot) {
  slots_.resize(kSlots);
  RegisterBallot& slot = slots_[promise_slot_of(place)];
  slot = std::max(slot, ballot);
  store_.raise_time(ballot);
  keep_ceiling_above(ballot);
  return ballot <= synced_ceiling_;
}

void Promises::raise_fence(Partition partition) {
  if (planted(Plant::kKeepFenceLow)) return;
  fences_.resize(store_.leaves().partitions());
  fences_[partition] = store_.highest_time();
  keep_ceiling_above(store_.highest_time());
}

RegisterBallot Promises::next_ballot(WallMicros wall_now, uint64_t room) {
  store_.raise_time(std::max<RegisterBallot>(wall_now + 1, store_.highest_time() + room));
  return store_.highest_time();
}

// The ceiling is raised half a step early, so that a busy node's promises never wait for it.
void Promises::keep_ceiling_above(RegisterBallot ballot) {
  if (ceiling_batch_ <= store_.last_committed()) synced_ceiling_ = ceiling_;
  if (ballot + kCeilingStepMicros / 2 <= ceiling_) return;
  ceiling_ = ballot + kCeilingStepMicros;
  ceiling_batch_ = store_.open_batch();
  store_.stage(MetaRecord{std::string(kBallotCeilingKey), std::to_string(ceiling_)});
}

}  // namespace ringkv
