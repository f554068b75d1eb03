#include "replication/atomic/intent.h"

#include <utility>

#include "base/plants.h"
#include "base/ring/stored_bucket.h"

namespace ringkv {
namespace {

// These formats are stored. An attempt is drawn in base/requests/atomic_step.cc.
//
//   intent   u8 effect, attempt; with kWrites then u8 kind of version, varint expiry in ms, the value
//   slot     varint the number of the latest decided attempt, u8 1 if it is committed
enum class IntentEffect : uint8_t { kKeeps = 0, kDeletes = 1, kWrites = 2 };

struct SlotDecision {
  uint64_t number = 0;  // It is 0 for a slot that was never written.
  bool is_commit = false;
};

SlotDecision decision_in(const Version& slot) {
  ByteReader in(slot.value);
  return {in.varint(), in.u8() == 1};
}

}  // namespace

Version with_intent(Version state, const AtomicAttempt& attempt, const std::optional<Version>& next) {
  IntentEffect effect = IntentEffect::kKeeps;
  if (next) effect = visible_revision(*next) == 0 ? IntentEffect::kDeletes : IntentEffect::kWrites;
  state.value_revision = visible_revision(state);
  ByteWriter out(state.intent);
  out.u8(static_cast<uint8_t>(effect));
  write_attempt(attempt, out);
  if (effect != IntentEffect::kWrites) return state;
  out.u8(static_cast<uint8_t>(next->kind));
  out.varint(next->expires_at_ms);
  out.bytes(next->value);
  return state;
}

AtomicAttempt intent_holder(const Version& state) {
  ByteReader in(std::string_view(state.intent).substr(1));
  return read_attempt(in);
}

std::optional<Version> settled_version(const Version& state, const AtomicStep& step) {
  if (!has_intent(state)) return std::nullopt;
  ByteReader in(state.intent);
  const auto effect = static_cast<IntentEffect>(in.u8());
  const AtomicAttempt holder = read_attempt(in);
  bool is_holder = holder.is(step.attempt);
  if (planted(Plant::kSettleAnyIntent)) is_holder = true;
  if (!is_holder) return std::nullopt;
  if (step.kind == AtomicStep::Kind::kRemove || effect == IntentEffect::kKeeps) {
    Version kept = state;
    kept.intent.clear();
    if (planted(Plant::kRemoveChangesRevision)) kept.value_revision = 0;
    return kept;
  }
  Version next{
      .expires_at_ms = kMarkerExpiryMs, .operation = holder.operation, .owner_mark = state.owner_mark};
  if (effect == IntentEffect::kDeletes) return next;
  const auto kind = static_cast<VersionKind>(in.u8());
  if (kind == VersionKind::kHash || kind == VersionKind::kSet) next.kind = kind;
  next.expires_at_ms = in.varint();
  next.value = std::string(in.rest());
  next.value_revision = state.revision;  // Nothing has written the key since the intent was placed.
  return next;
}

std::optional<Version> decided_slot(const Version& slot, const AtomicStep& step, uint64_t now_ms) {
  const bool is_commit = step.kind == AtomicStep::Kind::kCommit;
  bool is_decided = decision_in(slot).number >= step.attempt.number;
  if (planted(Plant::kDecideTwice)) is_decided = decision_in(slot).number >= step.attempt.number + 1;
  if (is_decided) return std::nullopt;
  if (planted(Plant::kRemoveWithoutAbort) && !is_commit) return std::nullopt;
  Version next{};
  if (planted(Plant::kEraseSlot)) next.expires_at_ms = now_ms + 500;
  std::string decision;
  ByteWriter out(decision);
  out.varint(step.attempt.number);
  out.u8(is_commit ? 1 : 0);
  next.value = std::move(decision);
  return next;
}

bool has_decided(const Version& slot, const AtomicAttempt& attempt) {
  return decision_in(slot).number >= attempt.number;
}

// A later number means that the attempt was abandoned, or has no intent left.
bool has_committed(const Version& slot, const AtomicAttempt& attempt) {
  const SlotDecision decision = decision_in(slot);
  if (planted(Plant::kIgnoreSlotNumber)) return decision.is_commit;
  return decision.is_commit && decision.number == attempt.number;
}

// A value takes its space when its intent is placed. A settled version has a value revision.
bool needs_disk_space(std::string_view bucket, const Version& written) {
  if (has_intent(written)) return static_cast<IntentEffect>(written.intent.front()) == IntentEffect::kWrites;
  const bool finishes_attempt = bucket == kSlotBucket || written.value_revision != 0;
  if (planted(Plant::kSettleNeedsSpace)) return !is_marker(written);
  return !is_marker(written) && !finishes_attempt;
}

}  // namespace ringkv
