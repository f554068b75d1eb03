#include "replication/consistent/register_batch.h"

#include <algorithm>

#include "base/plants.h"

namespace ringkv {
namespace {

// Without a version, the key's earlier revisions are unknown, and only the ballot is certainly above them.
uint64_t start_of_count(const std::optional<Version>& found, const RegisterBatch::Round& round) {
  bool is_new_key = !found;
  if (planted(Plant::kBatchOnNothing)) is_new_key = false;
  if (is_new_key) return round.ballot - 1;
  const uint64_t room = std::min<uint64_t>({round.queued, RegisterBatch::kWritesMax, round.ballot});
  return std::max<uint64_t>(found ? found->time : 0, round.ballot - room);
}

}  // namespace

RegisterBatch::RegisterBatch(std::optional<Version> found, const Round& round)
    : round_(round),
      counted_from_(start_of_count(found, round)),
      state_(unchanged_state(std::move(found), round.ballot, round.now_ms)) {}

bool RegisterBatch::must_wait_unseen(const RegisterWrite& write) const {
  if (has_intent(state_) && !write.settles()) return true;
  // A scan may have shown one of this round's numbers for a proposal that was never chosen.
  const uint64_t wanted = write.if_revision.value_or(0);
  if (writes_ > 0 && wanted > counted_from_ && wanted <= round_.ballot) return true;
  // A program would have to run again in the next round if it turned out to write.
  return is_full_ && has_program(write);
}

bool RegisterBatch::add(const RegisterWrite& write, bool goes_alone, std::optional<WriteVerdict>& verdict) {
  is_closed_ = is_closed_ || must_wait_unseen(write);
  if (is_closed_) return false;
  const uint64_t revision = counted_from_ + writes_ + 1;
  WriteEffect effect = apply_write(write, state_, revision, round_.now_ms);
  goes_alone = goes_alone || (write.put.step && write.put.step->goes_alone);
  if (effect.next) {
    // A value can expire while its write waits. No other job may find it, so it gets a round of its own.
    const bool has_expired = visible_revision(*effect.next) != 0 && !is_live(*effect.next, round_.now_ms);
    is_closed_ = is_full_ || (goes_alone && writes_ > 0) || (has_expired && !is_empty_);
    // An intent keeps the value's revision, which must be a ballot.
    is_closed_ = is_closed_ || (write.places() && has_written_value_);
    if (is_closed_) return false;
    state_ = *std::move(effect.next);
    ++writes_;
    bytes_ += state_.value.size();
    bool is_last_revision = revision >= round_.ballot;
    if (planted(Plant::kNoRoom)) is_last_revision = false;
    is_full_ = goes_alone || bytes_ >= kBytesMax || is_last_revision;
    has_expired_ = has_expired;
    has_placed_ = write.places();
    has_written_value_ = has_written_value_ || !write.put.step;
    is_closed_ = has_expired_ || has_placed_;
    may_exceed_group_ = may_exceed_group_ && effect.may_exceed_group;
    since_last_change_.clear();
  } else if (goes_alone && write.settles() && !has_intent(state_)) {
    is_full_ = true;
  }
  is_empty_ = false;
  since_last_change_.emplace_back(&write, &verdict.emplace(std::move(effect.verdict)));
  return counted_from_ + writes_ == revision;
}

bool RegisterBatch::add_get() {
  is_empty_ = false;
  return !has_expired_ && (has_placed_ || !has_intent(state_));
}

Version RegisterBatch::finish() {
  if (planted(Plant::kLastNotBallot)) return std::move(state_);
  if (writes_ == 0 || state_.revision == round_.ballot) return std::move(state_);
  const uint64_t counted = std::exchange(state_.revision, round_.ballot);
  for (const auto& [write, verdict] : since_last_change_) {
    if (verdict->revision == counted) verdict->revision = round_.ballot;
    if (verdict->status.revision() != counted) continue;
    verdict->status = verdict->status.reason() == StatusReason::kOutOfBounds
                          ? verdict->status.with_revision(round_.ballot)
                          : check_condition(*write, state_);
  }
  return std::move(state_);
}

}  // namespace ringkv
