#include "replication/consistent/register_write.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/requests/revision_context.h"
#include "base/requests/whole_key_codec.h"
#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "replication/atomic/intent.h"
#include "replication/coordinator/scoped_operation.h"
#include "replication/replica/bucket_limits.h"
#include "replication/replica/import_stamp.h"
#include "storage/record/record_codec.h"
#include "storage/typed/apply_update.h"
#include "storage/typed/typed_state.h"

namespace ringkv {
namespace {

// The state of a register's hash or set is never joined with another one. All its entries therefore get dots
// of this one actor, and the state doesn't grow with the boots that have written it.
constexpr Actor kRegisterActor{NodeId{1}, Boot{1}};

Status about_key(std::string_view key, const Status& status) {
  return status.with_message(cat("key ", display_key(key), ": ", status.message()));
}

Version marker_version() {
  if (planted(Plant::kPlainTombstone)) return {.kind = VersionKind::kTombstone};
  return {.expires_at_ms = kMarkerExpiryMs};
}

Result<std::optional<uint64_t>> condition_of(const ClientPut& put, KeyTag tag) {
  if (!put.context) return put.if_revision;
  const Result<uint64_t> revision = decode_revision_context(*put.context, tag);
  if (!revision.ok()) return revision.status();
  if (put.if_revision.value_or(*revision) != *revision) {
    return invalid_argument(cat("the context stands for revision ", *revision,
                                ", and the condition names revision ", *put.if_revision,
                                ": give only one of them"));
  }
  return std::optional(*revision);
}

Status false_condition(std::string_view key, uint64_t wanted, uint64_t present) {
  const std::string found = present == 0 ? " does not exist" : cat(" has revision ", present);
  const std::string asked = wanted == 0 ? "that it does not exist" : cat("revision ", wanted);
  return condition_failed(
      cat("key ", display_key(key), found, ", and the condition was ", asked, "; nothing was written"),
      present);
}

// A counter is stored as a plain string, because it needs no shares here.
WriteEffect updated(const RegisterWrite& write, const Update& update, const Version& state, uint64_t revision,
                    uint64_t now_ms) {
  Result<AppliedUpdate> applied = apply_update(update, Record{{}, {state}},
                                               {.dot = {kRegisterActor, revision},
                                                .time = revision,
                                                .now_ms = now_ms,
                                                .doubt_ms = write.doubt_ms,
                                                .bucket_ttl_ms = write.bucket_ttl_ms,
                                                .programs = write.programs,
                                                .is_consistent = true});
  if (!applied.ok()) {
    Status why = about_key(write.put.key, applied.status());
    if (why.reason() == StatusReason::kOutOfBounds) why = why.with_revision(visible_revision(state));
    return {{why.with_message(why.message() + "; nothing was written")}};
  }
  if (applied->percent_of_limit >= kNearlyFullPercent && write.programs != nullptr)
    write.programs->on_nearly_full(plain_bucket(write.put.bucket), write.put.key, applied->percent_of_limit);
  WriteEffect effect{{.outcome = encode_outcome(applied->outcome)}};
  if (!applied->outcome.written) return effect;
  if (applied->kind == VersionKind::kTombstone) {
    effect.next = marker_version();
    return effect;
  }
  Version next{
      .kind = applied->kind, .expires_at_ms = applied->expires_at_ms, .value = std::move(applied->value)};
  if (next.kind == VersionKind::kCell) {
    const Result<TypedState> cell = state_of(next);
    if (!cell.ok()) return {{about_key(write.put.key, cell.status())}};
    next.kind = VersionKind::kValue;
    next.value = text_of(cell->cell);
  }
  effect.next = std::move(next);
  return effect;
}

// Of several siblings, the latest one wins.
Version imported(const WholeKey& whole, uint64_t revision) {
  const Sibling& latest = whole.siblings.back();
  if (latest.expires_at_ms == kMarkerExpiryMs) return marker_version();
  Version next{.dot = {kRegisterActor, revision},
               .time = revision,
               .expires_at_ms = latest.expires_at_ms,
               .value = latest.value};
  if (whole.type == ValueType::kString) return next;
  next.kind = typed_kind(whole.type);
  next.value = fresh_state(whole, next.dot, next.time);
  return next;
}

WriteEffect changed_by(const RegisterWrite& write, const Version& state, uint64_t revision, uint64_t now_ms) {
  if (const auto* update = std::get_if<Update>(&write.decoded))
    return updated(write, *update, state, revision, now_ms);
  if (const auto* whole = std::get_if<WholeKey>(&write.decoded)) return {{}, imported(*whole, revision)};
  if (write.put.is_delete()) return {{}, marker_version()};
  return {{},
          Version{.expires_at_ms = write.expires_at_ms, .value = std::get<PutValue>(write.put.change).bytes}};
}

// The first renewal of a lock adds the fencing token to its value (client/api/lock/lease.cc). A small value
// may therefore grow a little, if its put has a ttl and names the present revision.
bool needs_room(const RegisterWrite& write, const Version& state, const Version& next, uint64_t now_ms) {
  constexpr size_t kLeaseBytesMax = 512;
  constexpr size_t kLeaseGrowthMax = 32;
  const bool renews = write.if_revision.value_or(0) != 0 && write.put.ttl_ms.value_or(0) != 0 &&
                      next.value.size() <= kLeaseBytesMax;
  return visible_bytes(write.put.key, {{}, {next}}, now_ms) >
         visible_bytes(write.put.key, {{}, {state}}, now_ms) + (renews ? kLeaseGrowthMax : 0);
}

// The next update of the round needs a dot and a time. The stamp replaces both.
void give_revision(Version& version, uint64_t revision) {
  version.dot = {kRegisterActor, revision};
  version.time = revision;
  version.revision = revision;
}

WriteEffect written(const RegisterWrite& write, const Version& state, uint64_t revision, uint64_t now_ms) {
  WriteEffect effect = changed_by(write, state, revision, now_ms);
  if (effect.next) {
    give_revision(*effect.next, revision);
    effect.next->operation = scoped_operation(write.put).stored();
    if (!write.room.ok() && needs_room(write, state, *effect.next, now_ms)) return {{write.room}};
    effect.may_exceed_group =
        visible_revision(*effect.next) == 0 || std::holds_alternative<EncodedImport>(write.put.change);
  }
  effect.verdict.revision = visible_revision(effect.next ? *effect.next : state);
  return effect;
}

// The verdict is that of the entry, and the next state waits in the intent.
WriteEffect placed(const RegisterWrite& write, const Version& state, uint64_t revision, uint64_t now_ms) {
  const AtomicStep& step = *write.put.step;
  WriteEffect effect = step.kind == AtomicStep::Kind::kPlaceCheck
                           ? WriteEffect{{.revision = visible_revision(state)}}
                           : written(write, state, revision, now_ms);
  if (!effect.verdict.status.ok()) return effect;
  if (planted(Plant::kNoIntentForReads) && !effect.next) return effect;
  if (effect.next && visible_revision(state) != 0 && effect.next->value.size() <= state.value.size())
    effect.may_exceed_group = true;
  effect.next = with_intent(state, step.attempt, effect.next);
  return effect;
}

WriteEffect stepped(const RegisterWrite& write, const Version& state, uint64_t revision, uint64_t now_ms) {
  const AtomicStep& step = *write.put.step;
  if (step.places()) return placed(write, state, revision, now_ms);
  WriteEffect effect;
  if (!step.settles()) {
    effect.next = decided_slot(state, step, now_ms);
    if (has_committed(effect.next ? *effect.next : state, step.attempt))
      effect.verdict.outcome = kCommittedOutcome;
  } else if (std::optional<Version> next = settled_version(state, step)) {
    effect.next = unchanged_state(std::move(next), revision, now_ms);  // It may have expired meanwhile.
  }
  return effect;
}

}  // namespace

Result<RegisterWrite> decode_register_write(ClientPut& put, const BucketDescription& bucket, KeyTag tag,
                                            WallMicros wall_now, Duration clock_doubt) {
  const Result<std::optional<uint64_t>> condition = condition_of(put, tag);
  if (!condition.ok()) return about_key(put.key, condition.status());
  const auto doubt = static_cast<WallMicros>(clock_doubt.count());
  RegisterWrite write{.if_revision = *condition,
                      .expires_at_ms = expiry_of_put(put, bucket.ttl_ms, milliseconds(wall_now + doubt)),
                      .doubt_ms = milliseconds(doubt),
                      .bucket_ttl_ms = bucket.ttl_ms};
  if (const auto* encoded = std::get_if<EncodedUpdate>(&put.change)) {
    Result<Update> update = decode_update(encoded->bytes);
    if (!update.ok()) return about_key(put.key, update.status());
    write.decoded = *std::move(update);
  } else if (const auto* whole_key = std::get_if<EncodedImport>(&put.change)) {
    Result<WholeKey> whole = decode_import(put.key, whole_key->bytes);
    if (!whole.ok()) return whole.status();
    if (is_part_of_import(whole_key->bytes)) {
      return about_key(put.key, too_large(cat("a consistent bucket stores a hash or set of at most ",
                                              human_bytes(kValueBytesMax))));
    }
    write.decoded = *std::move(whole);
  }
  write.put = std::move(put);
  return write;
}

// A marker for an absent key gets the ballot as its revision. A proposer that has lost a round would
// otherwise conclude that nothing was written since its own stamp.
Version unchanged_state(std::optional<Version> found, RegisterBallot ballot, uint64_t now_ms) {
  if (found && is_live(*found, now_ms)) return *std::move(found);
  bool is_locked = found && has_intent(*found);
  if (planted(Plant::kExpireUnderIntent) && is_locked) is_locked = is_marker(*found);
  if (is_locked) return *std::move(found);
  Version marker = marker_version();
  marker.revision = found ? found->revision : ballot;
  if (planted(Plant::kMarkerRevisionZero) && !found) marker.revision = 0;
  // A retry takes a marker with its own operation id for its delete, so an expired value loses its id.
  if (found && is_marker(*found)) marker.operation = found->operation;
  return marker;
}

bool has_program(const RegisterWrite& write) {
  const auto* update = std::get_if<Update>(&write.decoded);
  return update != nullptr && std::any_of(update->operations.begin(), update->operations.end(),
                                          [](const Operation& one) { return one.kind == kProgramOperation; });
}

Status check_condition(const RegisterWrite& write, const Version& state) {
  const uint64_t present = visible_revision(state);
  if (write.if_revision.value_or(present) == present) return {};
  return false_condition(write.put.key, *write.if_revision, present);
}

WriteEffect apply_write(const RegisterWrite& write, const Version& state, uint64_t revision,
                        uint64_t now_ms) {
  if (Status status = check_condition(write, state); !status.ok()) return {{std::move(status)}};
  if (!write.put.step) return written(write, state, revision, now_ms);
  WriteEffect effect = stepped(write, state, revision, now_ms);
  if (effect.next) give_revision(*effect.next, revision);
  return effect;
}

std::string encoded_alone(const Version& version) {
  Record record{{}, {version}};
  record.context.vector.raise(version.dot.actor, version.dot.counter);
  record.context.highest_time = version.time;
  std::string bytes;
  encode_record(record, {}, 0, bytes);
  return bytes;
}

}  // namespace ringkv
