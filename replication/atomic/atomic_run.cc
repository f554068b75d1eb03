#include "replication/atomic/atomic_run.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "replication/atomic/intent.h"
#include "replication/atomic/settlement.h"
#include "storage/record/record_codec.h"
#include "storage/typed/state_reads.h"

namespace ringkv {
namespace {

// The coordinator tries to finish an attempt for this long after the request's deadline.
constexpr Duration kFinishesWithin = std::chrono::seconds(10);
constexpr Duration kRemovesWithin = std::chrono::seconds(2);
constexpr uint32_t kAttemptPauseDoublingsMax = 5;
// Owners with full disks refuse every vote, which leaves each attempt unconfirmed.
constexpr uint32_t kUnconfirmedAttemptsMax = 3;

// A refused step needs no such ending, because its own message is true of the whole request.
Status with_nothing_written(const Status& why) {
  return why.with_message(why.message() + "; nothing was written");
}

Status aborted_by_others() {
  return unavailable("the atomic write was aborted by other requests for its keys; nothing was written");
}

std::string reads_of_entry(const EncodedEntry& get) {
  return get.payload.empty() ? encode_update({Operation::read()}, false) : std::string(get.payload);
}

WriteChange change_of(const EncodedEntry& entry) {
  using Kind = AtomicEntry::Kind;
  if (entry.kind == Kind::kPut) return PutValue{std::string(entry.payload)};
  if (entry.kind == Kind::kUpdate) return EncodedUpdate{std::string(entry.payload)};
  if (entry.kind == Kind::kGet) return EncodedUpdate{reads_of_entry(entry)};
  return Delete();
}

// A key without a majority fails the request at once, as it does a single write.
bool is_worth_another_attempt(const Status& failure) {
  const StatusCode code = failure.code();
  return (code == StatusCode::kUnavailable && failure.reason() != StatusReason::kCannotPropose) ||
         code == StatusCode::kStaleEpoch || code == StatusCode::kOverloaded;
}

// These are false conditions and bounds, wrong types, overflows, and values that would grow too large.
bool depends_on_value(const Status& refusal) {
  const StatusCode code = refusal.code();
  return code == StatusCode::kConditionFailed || code == StatusCode::kInvalidArgument ||
         code == StatusCode::kTooLarge;
}

Result<Record> chosen_record_in(const ClientReply& reply) {
  return reply.status.ok() ? decode_record(reply.outcome) : reply.status;
}

}  // namespace

AtomicRun::AtomicRun(Shared& shared, const Arrival& arrival, ClientPut put)
    : shared_(shared),
      environment_(shared.environment),
      number_(environment_.numbers.next()),
      arrival_(arrival),
      put_(std::move(put)),
      entries_(atomic_entries(put_)),
      turn_(std::get<EncodedAtomic>(put_.change).turn.get()),
      began_(turn_ == nullptr ? arrival.wall_now : turn_->begin_request(arrival.wall_now)),
      requesters_{arrival.requester} {
  shared_.unanswered.emplace(number_, this);
  environment_.held_bytes += bytes_of(put_);
  for (const EncodedEntry& entry : entries_) {
    buckets_.push_back(environment_.view.ring().description().find_bucket(entry.bucket)->stored_name());
    outcomes_.push_back({entry.kind, key_tag_of(entry.bucket, entry.key)});
  }
}

AtomicRun::~AtomicRun() {
  shared_.unanswered.erase(number_);
  environment_.held_bytes -= bytes_of(put_);
}

// ---- Inputs

void AtomicRun::write(StepEvent event) {
  if (put_.operation)
    environment_.operations.begin(scoped_operation(put_),
                                  {.request = number_, .key = outcomes_.front().tag, .synced = true},
                                  arrival_.deadline);
  if (!only_reads(entries_) || (turn_ != nullptr && turn_->stage == AtomicTurn::Stage::kLost))
    return begin_attempt(event);
  state_ = Reading();
  get_all(event);
}

void AtomicRun::look_for(StepEvent event) {
  state_ = Searching();
  get_all(event);
}

// Only a place can be answered after its state has ended.
void AtomicRun::on_reply(size_t index, const AtomicStep* step, const ClientReply& reply, StepEvent event) {
  if (step != nullptr && step->places()) return on_placed(step->attempt, index, reply, event);
  if (auto* state = std::get_if<Searching>(&state_))
    return on_searched(*state, chosen_record_in(reply), event);
  if (auto* state = std::get_if<Reading>(&state_))
    return on_read(*state, index, chosen_record_in(reply), event);
  if (auto* state = std::get_if<Confirming>(&state_))
    return on_slot_read(*state, chosen_record_in(reply), event);
  if (auto* state = std::get_if<Deciding>(&state_)) return on_decided(*state, reply, event);
  CHECK(std::holds_alternative<HandingOver>(state_));
  apply(std::get<HandingOver>(state_).attempt, event);
  state_ = Finished();
}

void AtomicRun::on_pause_ended(size_t, StepEvent event) {
  if (const auto* state = std::get_if<Deciding>(&state_)) return decide(*state, event);
  CHECK(std::holds_alternative<Pausing>(state_));
  if (event.now() >= arrival_.deadline) return finish(std::get<Pausing>(state_).failure, {}, event);
  begin_attempt(event);
}

// ---- Searching and Reading

void AtomicRun::get_all(StepEvent event) {
  for (size_t i = 0; i < entries_.size(); ++i)
    shared_.steps.get(reply_to(i), buckets_[i], entries_[i].key, arrival_.deadline, event);
}

void AtomicRun::on_searched(Searching& state, const Result<Record>& record, StepEvent event) {
  const ScopedOperation operation = scoped_operation(put_);
  if (record.ok() && !record->versions.empty() && record->versions.front().operation == operation.stored())
    state.is_found = true;
  if (!record.ok()) state.has_failed_read = true;
  if (++state.replies < entries_.size()) return;
  if (state.is_found) return finish({}, environment_.operations.outcome_of(operation), event);
  const std::string cause = "none of its keys shows its first try, which has failed or was overwritten since";
  if (!state.has_failed_read && !only_reads(entries_)) {
    const Status lost =
        unknown_outcome(cat("the atomic write may have been applied: ", cause, "; get its keys to see"));
    return finish(lost.with_reason(StatusReason::kOutcomeLost), {}, event);
  }
  fail(cause, event);
  state_ = Finished();
}

// If no revision has changed between two passes, the values all existed between them.
void AtomicRun::on_read(Reading& state, size_t index, const Result<Record>& record, StepEvent event) {
  if (!record.ok() && state.failure.ok())
    state.failure = with_nothing_written(of_entry(index, record.status()));
  if (state.failure.ok() && !state.needs_locks) state.needs_locks = !take_read(state, index, *record);
  if (++state.replies < entries_.size()) return;
  if (!state.failure.ok()) return finish(state.failure, {}, event);
  if (state.needs_locks) return begin_attempt(event);
  bool is_last_pass = state.is_second_pass;
  if (planted(Plant::kReadOnce)) is_last_pass = true;
  if (is_last_pass) return finish({}, encode_entry_outcomes(outcomes_), event);
  state_ = Reading{.is_second_pass = true};
  get_all(event);
}

// Returns false if gets can't answer the request. An absent key has no revision, and may have existed
// meanwhile.
bool AtomicRun::take_read(Reading& state, size_t index, const Record& record) {
  const uint64_t revision = record.versions.empty() ? 0 : visible_revision(record.versions.front());
  bool is_absent = revision == 0;
  if (planted(Plant::kAbsentTwice)) is_absent = false;
  if (is_absent) return false;
  if (state.is_second_pass) return revision == outcomes_[index].revision;
  if (revision != entries_[index].if_revision.value_or(revision)) return false;
  outcomes_[index].revision = revision;
  if (entries_[index].kind == AtomicEntry::Kind::kCheck) return true;
  // The version has been chosen as it is, so this node's clock must not expire it.
  Result<UpdateOutcome> read = read_joined(record, reads_of_entry(entries_[index]), kMarkerExpiryMs);
  if (!read.ok()) return false;
  read->now_ms = milliseconds(arrival_.wall_now);
  state.failure = keep_outcome(index, revision, encode_outcome(*read));
  return true;
}

Status AtomicRun::keep_outcome(size_t index, uint64_t revision, std::string outcome) {
  outcome_bytes_ += outcome.size();
  if (outcome_bytes_ > kUpdateBytesMax)
    return with_nothing_written(of_entry(index, too_many_atomic_bytes("results")));
  outcomes_[index].revision = revision;
  outcomes_[index].outcome = std::move(outcome);
  return {};
}

// ---- Locking and Confirming

void AtomicRun::begin_attempt(StepEvent event) {
  std::optional<AtomicAttempt> name = shared_.slots.take();
  if (!name) {
    const Status why =
        overloaded(cat(SlotPool::kSlotsMax,
                       " atomic writes are under way, the most this node takes: slow down and try again"));
    return finish(with_nothing_written(why), {}, event);
  }
  ++shared_.attempts;
  name->began = began_;
  name->patience = shared_.steps.patience(failed_attempts_);
  name->operation = scoped_operation(put_).stored();
  outcome_bytes_ = 0;
  state_ = Locking{{*name, std::vector<std::optional<Status>>(entries_.size())}};
  for (size_t i = 0; i < entries_.size(); ++i) place(std::get<Locking>(state_).attempt, i, event);
}

void AtomicRun::place(Attempt& attempt, size_t index, StepEvent event) {
  const EncodedEntry& entry = entries_[index];
  const bool is_check = entry.kind == AtomicEntry::Kind::kCheck;
  attempt.placed[index].reset();
  shared_.steps.write(reply_to(index),
                      {.bucket = buckets_[index],
                       .key = std::string(entry.key),
                       .change = change_of(entry),
                       .ttl_ms = entry.ttl_ms,
                       .if_revision = entry.if_revision},
                      {is_check ? AtomicStep::Kind::kPlaceCheck : AtomicStep::Kind::kPlace, attempt.name},
                      arrival_.deadline, event);
}

void AtomicRun::on_placed(const AtomicAttempt& attempt, size_t index, const ClientReply& reply,
                          StepEvent event) {
  if (auto* state = std::get_if<Confirming>(&state_); state != nullptr && state->attempt.name.is(attempt)) {
    state->attempt.placed[index] = reply.status;
    return;
  }
  auto* state = std::get_if<Locking>(&state_);
  if (state == nullptr || !state->attempt.name.is(attempt))
    return remove(attempt, index, reply.status, event);
  if (planted(Plant::kResendIntent) && reply.status.code() == StatusCode::kUnknownOutcome)
    return place(state->attempt, index, event);
  state->attempt.placed[index] = reply.status;
  if (const auto* receipt = std::get_if<PutReceipt>(&reply.body)) {
    Status kept = keep_outcome(index, receipt->revision, reply.outcome);
    if (!kept.ok()) return abandon(state->attempt, std::move(kept), event);
  }
  advance(*state, event);
}

// The answers are judged in the order of the entries, so that the error names the first one that fails.
void AtomicRun::advance(Locking& state, StepEvent event) {
  for (; state.locked < entries_.size(); ++state.locked) {
    const std::optional<Status>& placed = state.attempt.placed[state.locked];
    if (!placed) return;
    if (!placed->ok()) return on_refused(state, of_entry(state.locked, *placed), event);
  }
  if (event.now() >= arrival_.deadline)
    return abandon(state.attempt, unavailable("the atomic write timed out; nothing was written"), event);
  locked_at_ = event.now();
  state_ = Deciding{std::move(state.attempt)};
  decide(std::get<Deciding>(state_), event);
}

// A false condition tells the client that those of the earlier entries were true at the same moment. So it
// must be tested after their keys were locked, and before another request has aborted the attempt.
void AtomicRun::on_refused(Locking& state, const Status& refusal, StepEvent event) {
  if (refusal.code() == StatusCode::kUnknownOutcome) {
    ++unconfirmed_attempts_;
    const Status why = unavailable(cat("a lock was not confirmed (", refusal.message(), ")"));
    return abandon(state.attempt, with_nothing_written(why).with_index(state.locked), event);
  }
  // A command with a turn reads its keys again, whichever entry has failed.
  if (!depends_on_value(refusal) || state.locked == 0 || turn_ != nullptr)
    return abandon(state.attempt, refusal, event);
  bool must_test_again = state.sent_in_order != state.locked;
  if (planted(Plant::kRefuseBeforeLocks)) must_test_again = false;
  if (must_test_again) {
    state.sent_in_order = state.locked;
    return place(state.attempt, state.locked, event);
  }
  shared_.steps.get(reply_to(), kSlotBucket, state.attempt.name.slot_key(), arrival_.deadline, event);
  state_ = Confirming{std::move(state.attempt), refusal};
}

void AtomicRun::on_slot_read(const Confirming& state, const Result<Record>& slot, StepEvent event) {
  if (!slot.ok()) return abandon(state.attempt, with_nothing_written(slot.status()), event);
  bool is_aborted = !slot->versions.empty() && has_decided(slot->versions.front(), state.attempt.name);
  if (planted(Plant::kRefuseAfterAbort)) is_aborted = false;
  abandon(state.attempt, is_aborted ? aborted_by_others() : state.refusal, event);
}

// ---- Deciding and HandingOver

Time AtomicRun::decides_until() const {
  return requesters_.empty() ? arrival_.deadline + kFinishesWithin : arrival_.deadline;
}

// Past the deadline, the client has its answer, and this asks for an abort instead.
void AtomicRun::decide(const Deciding& state, StepEvent event) {
  shared_.steps.decide(reply_to(), state.attempt.name, /*commit=*/!requesters_.empty(),
                       std::min(decides_until(), event.now() + shared_.steps.patience(state.failures)),
                       event);
}

void AtomicRun::on_decided(Deciding& state, const ClientReply& reply, StepEvent event) {
  if (reply.status.ok() && reply.outcome == kCommittedOutcome) return on_committed(state.attempt.name, event);
  bool was_aborted = reply.status.ok();
  if (planted(Plant::kAbandonInDoubt)) was_aborted = true;
  if (was_aborted) return abandon(state.attempt, aborted_by_others(), event);
  if (reply.status.code() == StatusCode::kUnknownOutcome) state.doubt = reply.status;
  const Time next_try_by = decides_until();
  const bool must_answer = !shared_.steps.may_repeat() || event.now() >= arrival_.deadline;
  if (state.doubt.ok()) {
    const Status why = unavailable(cat("the atomic write could not be committed: ", reply.status.message()));
    // Nobody else could unlock the keys while the slot has no majority.
    if (shared_.slots.give_up_if_owner_is_away(state.attempt.name))
      return unlock_and_retry(state.attempt, why, event);
    if (must_answer && state.failures == 0) return abandon(state.attempt, why, event);
    if (must_answer) {
      shared_.slots.give_up();  // It would refuse the next request too.
      return unlock_and_retry(state.attempt, why, event);
    }
  }
  if (must_answer) fail(cat("its commit was not confirmed (", state.doubt.message(), ")"), event);
  if (shared_.steps.may_repeat() && event.now() < decides_until())
    return shared_.steps.pause(reply_to(), state.failures++, next_try_by, event);
  shared_.slots.give_up();
  state_ = Finished();
}

// The steps leave before the answer, so that the client's next request seldom meets an intent. A read with a
// turn answers first instead, so that its write is queued at the keys before they are unlocked.
void AtomicRun::on_committed(AtomicAttempt attempt, StepEvent event) {
  ++shared_.commits;
  if (turn_ == nullptr || !only_reads(entries_) || requesters_.empty()) {
    apply(attempt, event);
    return finish({}, encode_entry_outcomes(outcomes_), event);
  }
  turn_->stage = AtomicTurn::Stage::kHoldsKeys;
  answer({}, encode_entry_outcomes(outcomes_), event);
  shared_.steps.echo(reply_to(), event);
  state_ = HandingOver{attempt};
}

void AtomicRun::apply(const AtomicAttempt& attempt, StepEvent event) {
  if (planted(Plant::kReuseSlotEarly)) shared_.slots.give_back(attempt);
  const auto settlement = std::make_shared<Settlement>(shared_.steps, shared_.slots,
                                                       AtomicStep{AtomicStep::Kind::kApply, attempt},
                                                       event.now() + kFinishesWithin);
  for (size_t i = 0; i < entries_.size(); ++i)
    settlement->add_key(buckets_[i], std::string(entries_[i].key), event);
}

// ---- Failed attempts

// Only this node could commit the attempt, so its slot needs no write.
void AtomicRun::abandon(const Attempt& attempt, Status why, StepEvent event) {
  AtomicAttempt last = attempt.name;
  if (planted(Plant::kSameNumber)) --last.number;
  shared_.slots.give_back(last);
  unlock_and_retry(attempt, std::move(why), event);
}

void AtomicRun::unlock_and_retry(const Attempt& attempt, Status why, StepEvent event) {
  locked_at_.reset();
  for (size_t i = 0; i < entries_.size(); ++i) remove(attempt.name, i, attempt.placed[i], event);
  if (!is_worth_another_attempt(why) || unconfirmed_attempts_ >= kUnconfirmedAttemptsMax ||
      !shared_.steps.may_repeat() || event.now() >= arrival_.deadline)
    return finish(why, {}, event);
  shared_.steps.pause(reply_to(), std::min(failed_attempts_++, kAttemptPauseDoublingsMax), arrival_.deadline,
                      event);
  state_ = Pausing{std::move(why)};
}

// If the place has no answer yet, this cancels it, and is called again with the answer.
void AtomicRun::remove(const AtomicAttempt& attempt, size_t index, const std::optional<Status>& placed,
                       StepEvent event) {
  if (placed && outcome_of(*placed) == OperationTable::Outcome::kRefused) return;
  std::make_shared<Settlement>(shared_.steps, shared_.slots, AtomicStep{AtomicStep::Kind::kRemove, attempt},
                               event.now() + kRemovesWithin)
      ->add_key(buckets_[index], std::string(entries_[index].key), event);
}

// ---- Answers

void AtomicRun::finish(const Status& status, std::string outcome, StepEvent event) {
  answer(status, std::move(outcome), event);
  state_ = Finished();
}

void AtomicRun::fail(const std::string& cause, StepEvent event) {
  const bool is_in_doubt =
      std::holds_alternative<Deciding>(state_) || std::holds_alternative<Searching>(state_);
  if (!is_in_doubt || only_reads(entries_))
    return answer(with_nothing_written(unavailable(cause)), {}, event);
  const std::string message = cat("the atomic write may have been applied: ", cause);
  if (!put_.operation) return answer(unknown_outcome(message), {}, event);
  const std::string name = to_text(
      OperationName{put_.operation, put_.first_tried ? put_.first_tried : environment_.settings.boot});
  answer(unknown_outcome(cat(message, kRepetitionAdvice, name)).with_operation_id(name), {}, event);
}

// After an unknown outcome, this is called again with the decision, which a repetition then finds.
void AtomicRun::answer(const Status& status, std::string outcome, StepEvent event) {
  const ScopedOperation operation = scoped_operation(put_);
  const OperationTable::Entry* known = environment_.operations.find(operation);
  if (known != nullptr && known->request == number_) {
    environment_.operations.decide(operation, outcome_of(status), 0, {});
    environment_.operations.keep_outcome(operation, outcome);
  }
  if (shared_.unanswered.erase(number_) == 0) return;
  ClientReply reply{.status = status, .outcome = std::move(outcome)};
  if (status.ok()) reply.body = PutReceipt{.epoch = environment_.view.ring().epoch()};
  const Time locked_at = locked_at_.value_or(event.now());
  reply.timing = {.read = locked_at - arrival_.now, .write = event.now() - locked_at};
  environment_.statistics.count(RequestKind::kPut, status, event.now() - arrival_.now);
  for (const Requester& requester : std::exchange(requesters_, {}))
    environment_.answer(requester, reply, event.outbox);
}

}  // namespace ringkv
