#include "replication/atomic/atomic_run.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/plants.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "replication/atomic/intent.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

// The coordinator tries to finish an attempt for this long after the request's deadline.
constexpr Duration kFinishesWithin = std::chrono::seconds(10);
constexpr Duration kRemovesWithin = std::chrono::seconds(2);
constexpr uint32_t kAttemptPauseDoublingsMax = 5;
// Owners with full disks refuse every vote, which leaves each attempt unconfirmed.
constexpr uint32_t kUnconfirmedAttemptsMax = 3;

Status aborted_by_others() {
  return unavailable("the atomic write was aborted by other requests for its keys");
}

WriteChange change_of(const EncodedEntry& entry) {
  using Kind = AtomicEntry::Kind;
  if (entry.kind == Kind::kPut) return PutValue{std::string(entry.payload)};
  if (entry.kind == Kind::kUpdate) return EncodedUpdate{std::string(entry.payload)};
  if (entry.kind == Kind::kGet) return EncodedUpdate{encode_update({Operation::read()}, false)};
  return Delete();
}

// A key without a majority fails the request at once, as it does a single write.
bool is_worth_another_attempt(const Status& failure) {
  const StatusCode code = failure.code();
  return (code == StatusCode::kUnavailable && failure.reason() != StatusReason::kCannotPropose) ||
         code == StatusCode::kStaleEpoch || code == StatusCode::kOverloaded;
}

// A step's message ends with the fate of that step, which is not the fate of the request.
std::string_view cause_of(const Status& failure) {
  std::string_view cause = failure.message();
  for (const std::string_view fate : {"; it may have been written", "; nothing was written"}) {
    if (cause.ends_with(fate)) cause.remove_suffix(fate.size());
  }
  return cause;
}

}  // namespace

AtomicRun::AtomicRun(Shared& shared, const Arrival& arrival, ClientPut put)
    : shared_(shared),
      environment_(shared.environment),
      number_(environment_.numbers.next()),
      arrival_(arrival),
      put_(std::move(put)),
      entries_(atomic_entries(put_)),
      requesters_{arrival.requester} {
  environment_.held_bytes += bytes_of(put_);
  for (const EncodedEntry& entry : entries_) {
    buckets_.push_back(environment_.view.ring().description().find_bucket(entry.bucket)->stored_name());
    outcomes_.push_back({entry.kind, key_tag_of(entry.bucket, entry.key)});
  }
}

AtomicRun::~AtomicRun() { environment_.held_bytes -= bytes_of(put_); }

void AtomicRun::write(StepEvent event) {
  shared_.unanswered.emplace(number_, shared_from_this());
  if (put_.operation)
    environment_.operations.begin(scoped_operation(put_),
                                  {.request = number_, .key = outcomes_.front().tag, .synced = true},
                                  arrival_.deadline);
  if (only_reads(entries_)) return read_without_intents(/*is_second=*/false, event);
  begin_attempt(event);
}

// Returns false if the results have become too large.
bool AtomicRun::keep_outcome(size_t index, uint64_t revision, std::string outcome) {
  outcome_bytes_ += outcome.size();
  if (outcome_bytes_ > kUpdateBytesMax) return false;
  outcomes_[index].revision = revision;
  outcomes_[index].outcome = std::move(outcome);
  return true;
}

// ---- Requests that need only gets

void AtomicRun::get_all(const OnRecord& each, const std::function<void(StepEvent)>& then, StepEvent event) {
  const auto left = std::make_shared<size_t>(entries_.size());
  for (size_t i = 0; i < entries_.size(); ++i) {
    shared_.steps.get(
        buckets_[i], entries_[i].key, arrival_.deadline, event,
        [self = shared_from_this(), i, left, each, then](const Result<Record>& record, StepEvent later) {
          each(i, record);
          if (--*left == 0) then(later);
        });
  }
}

void AtomicRun::look_for(StepEvent event) {
  shared_.unanswered.emplace(number_, shared_from_this());
  in_doubt_since_ = event.now();
  const auto is_found = std::make_shared<bool>(false);
  const auto each = [this, is_found](size_t, const Result<Record>& record) {
    if (record.ok() && !record->versions.empty() &&
        record->versions.front().operation == scoped_operation(put_).stored())
      *is_found = true;
  };
  const auto then = [this, is_found](StepEvent later) {
    if (*is_found) return answer({}, environment_.operations.outcome_of(scoped_operation(put_)), later);
    fail(unavailable("none of its keys shows its first try, which has failed or was overwritten since"),
         later);
  };
  get_all(each, then, event);
}

// If no revision has changed between two passes, the values all existed between them. An absent key has no
// revision, and may have existed meanwhile.
void AtomicRun::read_without_intents(bool is_second, StepEvent event) {
  const auto holds = std::make_shared<bool>(true);
  const auto failure = std::make_shared<Status>();
  const auto each = [this, holds, failure, is_second](size_t i, const Result<Record>& record) {
    if (!record.ok() && failure->ok()) *failure = of_entry(i, record.status());
    const uint64_t revision =
        record.ok() && !record->versions.empty() ? visible_revision(record->versions.front()) : 0;
    *holds = *holds && record.ok() && (revision != 0 || planted(Plant::kAbsentTwice)) &&
             revision == (is_second ? outcomes_[i].revision : entries_[i].if_revision.value_or(revision));
    if (!*holds || is_second) return;
    outcomes_[i].revision = revision;
    if (entries_[i].kind == AtomicEntry::Kind::kCheck) return;
    // The version has been chosen as it is, so this node's clock must not expire it.
    const Result<std::optional<Value>> value = joined_value(*record, kMarkerExpiryMs);
    *holds = value.ok() && keep_outcome(i, revision,
                                        encode_outcome({.results = {{.number = 1, .value = *value}},
                                                        .now_ms = milliseconds(arrival_.wall_now)}));
    if (value.ok() && !*holds) *failure = of_entry(i, too_many_atomic_bytes("results"));
  };
  const auto then = [this, holds, failure, is_second](StepEvent later) {
    if (!failure->ok()) return fail(*failure, later);
    if (!*holds) return begin_attempt(later);
    if (!is_second && !planted(Plant::kReadOnce)) return read_without_intents(/*is_second=*/true, later);
    answer({}, encode_entry_outcomes(outcomes_), later);
  };
  get_all(each, then, event);
}

// ---- Attempts

void AtomicRun::begin_attempt(StepEvent event) {
  const std::optional<AtomicAttempt> name = shared_.slots.take();
  if (!name)
    return fail(
        overloaded(cat(SlotPool::kSlotsMax,
                       " atomic writes are under way, the most this node takes: slow down and try again")),
        event);
  ++shared_.attempts;
  const auto attempt = std::make_shared<Attempt>(Attempt{*name, {}});
  attempt->name.began = arrival_.wall_now;
  attempt->name.patience = shared_.steps.patience(failed_attempts_);
  attempt->name.operation = scoped_operation(put_).stored();
  attempt->placed.resize(entries_.size());
  outcome_bytes_ = 0;
  for (size_t i = 0; i < entries_.size(); ++i) place(attempt, i, event);
}

void AtomicRun::place(const AttemptPtr& attempt, size_t index, StepEvent event) {
  const EncodedEntry& entry = entries_[index];
  const bool is_check = entry.kind == AtomicEntry::Kind::kCheck;
  shared_.steps.write({.bucket = buckets_[index],
                       .key = std::string(entry.key),
                       .change = change_of(entry),
                       .ttl_ms = entry.ttl_ms,
                       .if_revision = entry.if_revision},
                      {is_check ? AtomicStep::Kind::kPlaceCheck : AtomicStep::Kind::kPlace, attempt->name},
                      arrival_.deadline, event,
                      std::bind_front(&AtomicRun::on_placed, shared_from_this(), attempt, index));
}

// The answers are judged in the order of the entries, so that the error names the first one that fails.
void AtomicRun::on_placed(const AttemptPtr& attempt, size_t index, const ClientReply& reply,
                          StepEvent event) {
  if (reply.status.code() == StatusCode::kUnknownOutcome && planted(Plant::kResendIntent))
    return place(attempt, index, event);
  attempt->placed[index] = reply.status;
  if (attempt->is_abandoned) return remove(*attempt, index, event);
  if (attempt->is_refused) return;
  const auto* receipt = std::get_if<PutReceipt>(&reply.body);
  if (receipt != nullptr && !keep_outcome(index, receipt->revision, reply.outcome))
    return abandon(*attempt, of_entry(index, too_many_atomic_bytes("results")), event);
  for (; attempt->locked < entries_.size(); ++attempt->locked) {
    const std::optional<Status>& placed = attempt->placed[attempt->locked];
    if (!placed) return;
    if (!placed->ok()) return on_refused(attempt, of_entry(attempt->locked, *placed), event);
  }
  if (event.now() >= arrival_.deadline)
    return abandon(*attempt, unavailable("the atomic write timed out"), event);
  in_doubt_since_ = event.now();
  decide(attempt, 0, event);
}

// A false condition tells the client that those of the earlier entries were true. That is out of date if
// another request has aborted the attempt and then changed their keys.
void AtomicRun::on_refused(const AttemptPtr& attempt, const Status& why, StepEvent event) {
  attempt->is_refused = true;
  if (why.code() == StatusCode::kUnknownOutcome) {
    ++unconfirmed_attempts_;
    return abandon(*attempt, unavailable(why.message()).with_index(attempt->locked), event);
  }
  if (why.code() != StatusCode::kConditionFailed || attempt->locked == 0)
    return abandon(*attempt, why, event);
  shared_.steps.get(kSlotBucket, attempt->name.slot_key(), arrival_.deadline, event,
                    [self = shared_from_this(), attempt, why](const Result<Record>& slot, StepEvent later) {
                      if (!slot.ok()) return self->abandon(*attempt, slot.status(), later);
                      const bool is_aborted =
                          !slot->versions.empty() && has_decided(slot->versions.front(), attempt->name);
                      self->abandon(*attempt, is_aborted ? aborted_by_others() : why, later);
                    });
}

// Past the deadline, the client has its answer, and this asks for an abort instead.
void AtomicRun::decide(const AttemptPtr& attempt, uint32_t failures, StepEvent event) {
  const bool commit = !requesters_.empty();
  const Time until = commit ? arrival_.deadline : arrival_.deadline + kFinishesWithin;
  auto decided = [this, self = shared_from_this(), attempt, failures, until](const Result<bool>& is_committed,
                                                                             StepEvent later) {
    if (is_committed.ok() && *is_committed) return apply(attempt->name, later);
    if (is_committed.ok() || planted(Plant::kAbandonInDoubt))
      return abandon(*attempt, aborted_by_others(), later);
    const Status& failure = is_committed.status();
    if (failure.code() == StatusCode::kUnknownOutcome) attempt->has_unknown_decision = true;
    // Nobody else could unlock the keys while the slot has no majority.
    if (!attempt->has_unknown_decision && shared_.slots.give_up_if_owner_is_away(attempt->name))
      return unlock_and_retry(
          *attempt, unavailable(cat("the atomic write could not be committed (", cause_of(failure), ")")),
          later);
    const bool gives_up = !shared_.steps.may_repeat() || later.now() >= arrival_.deadline + kFinishesWithin;
    if (gives_up || later.now() >= arrival_.deadline)
      fail(unavailable(cat("its commit was not confirmed (", cause_of(failure), ")")), later);
    if (gives_up) return shared_.slots.give_up();
    shared_.steps.pause(failures, until, later,
                        std::bind_front(&AtomicRun::decide, self, attempt, failures + 1));
  };
  shared_.steps.decide(attempt->name, commit, std::min(until, event.now() + shared_.steps.patience(failures)),
                       event, std::move(decided));
}

// The steps leave before the answer, so that the client's next request seldom meets an intent.
void AtomicRun::apply(const AtomicAttempt& attempt, StepEvent event) {
  ++shared_.commits;
  struct Progress {
    size_t left = 0;
    bool has_failed = false;
  };
  const auto progress = std::make_shared<Progress>(Progress{entries_.size()});
  const auto done = [&slots = shared_.slots, attempt, progress](bool is_settled) {
    progress->has_failed = progress->has_failed || !is_settled;
    if (--progress->left > 0 || planted(Plant::kReuseSlotEarly)) return;
    if (progress->has_failed) return slots.give_up();
    slots.give_back(attempt);
  };
  if (planted(Plant::kReuseSlotEarly)) shared_.slots.give_back(attempt);
  for (size_t i = 0; i < entries_.size(); ++i)
    shared_.steps.settle({buckets_[i], std::string(entries_[i].key), attempt, /*apply=*/true,
                          event.now() + kFinishesWithin, 0, done},
                         event);
  answer({}, encode_entry_outcomes(outcomes_), event);
}

// Only this node could commit the attempt, so its slot needs no write.
void AtomicRun::abandon(Attempt& attempt, const Status& why, StepEvent event) {
  AtomicAttempt last = attempt.name;
  if (planted(Plant::kSameNumber)) --last.number;
  shared_.slots.give_back(last);
  unlock_and_retry(attempt, why, event);
}

void AtomicRun::unlock_and_retry(Attempt& attempt, const Status& why, StepEvent event) {
  attempt.is_abandoned = true;
  in_doubt_since_.reset();
  for (size_t i = 0; i < entries_.size(); ++i) remove(attempt, i, event);
  if (!is_worth_another_attempt(why) || unconfirmed_attempts_ >= kUnconfirmedAttemptsMax ||
      !shared_.steps.may_repeat() || event.now() >= arrival_.deadline)
    return fail(why, event);
  shared_.steps.pause(std::min(failed_attempts_++, kAttemptPauseDoublingsMax), arrival_.deadline, event,
                      [self = shared_from_this(), why](StepEvent later) {
                        if (later.now() >= self->arrival_.deadline) return self->fail(why, later);
                        self->begin_attempt(later);
                      });
}

// If the entry has no answer yet, this cancels its step, and is called again with the answer.
void AtomicRun::remove(const Attempt& attempt, size_t index, StepEvent event) {
  const std::optional<Status>& placed = attempt.placed[index];
  if (placed && outcome_of(*placed) == OperationTable::Outcome::kRefused) return;
  shared_.steps.settle({buckets_[index], std::string(entries_[index].key), attempt.name, /*apply=*/false,
                        event.now() + kRemovesWithin},
                       event);
}

// ---- Answers

void AtomicRun::fail(const Status& why, StepEvent event) {
  if (!in_doubt_since_ || only_reads(entries_))
    return answer(why.with_message(cat(cause_of(why), "; nothing was written")), {}, event);
  const std::string message = cat("the atomic write may have been applied: ", why.message());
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
  const Time locked_at = in_doubt_since_.value_or(event.now());
  reply.timing = {.read = locked_at - arrival_.now, .write = event.now() - locked_at};
  environment_.statistics.count(RequestKind::kPut, status, event.now() - arrival_.now);
  for (const Requester& requester : std::exchange(requesters_, {}))
    environment_.answer(requester, reply, event.outbox);
}

}  // namespace ringkv
