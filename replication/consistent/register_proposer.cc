#include "replication/consistent/register_proposer.h"

#include <chrono>
#include <utility>

#include "base/plants.h"
#include "base/requests/revision_context.h"
#include "base/text.h"
#include "replication/atomic/intent.h"
#include "replication/consistent/register_batch.h"
#include "replication/coordinator/admission.h"
#include "replication/coordinator/answers.h"
#include "replication/protocol/owner_at_fault.h"

namespace ringkv {
namespace {

// A queue is looked at this often, so that no alarm outlives its round for long.
constexpr Duration kQueueLookPause = std::chrono::milliseconds(50);
constexpr Duration kRetirementPatience = std::chrono::seconds(2);
// The keys of a thousand retirements share some promise slots, and outbid each other there. After so many
// lost rounds, a retirement assumes a rival proposer and gives way.
constexpr uint32_t kRetirementRetriesMax = 3;
// After one owner has refused, the others get this long to make up a quorum.
constexpr Duration kOthersPatience = std::chrono::milliseconds(20);
constexpr Duration kRetryPauseUnit = std::chrono::milliseconds(2);
constexpr uint32_t kRetryDoublingsMax = 5;
constexpr Duration kPhasePatience = std::chrono::seconds(1);
constexpr size_t kRivalWritesMax = 1024;  // remembered for one key
constexpr uint32_t kUndecidedRoundsMax = 3;

// A busy link may drop a message without any notice, so a phase that takes longer than this ends its round.
// The time grows with each lost round, for slow disks and large values.
Duration phase_patience(const RingView& view, const RegisterRound& round, uint32_t lost_rounds) {
  const Duration round_trip = view.longest_round_trip(round.quorum().holders());
  return (kPhasePatience + 2 * round_trip) * (1 << std::min(lost_rounds, kRetryDoublingsMax));
}

// Returns nothing if the write would change the state. A program counts as a change, so that it runs only
// once.
std::optional<WriteVerdict> verdict_without_change(const RegisterWrite& write, const Version& state,
                                                   uint64_t now_ms) {
  if (Status status = check_condition(write, state); !status.ok()) return WriteVerdict{std::move(status)};
  if (!std::holds_alternative<Update>(write.decoded) || has_program(write)) return std::nullopt;
  WriteEffect effect = apply_write(write, state, state.time + 1, now_ms);
  return effect.next ? std::nullopt : std::optional(std::move(effect.verdict));
}

}  // namespace

RegisterProposer::RegisterProposer(RequestEnvironment& environment, Promises& promises,
                                   const RegisterAcceptor& acceptor, RegisterReads& reads,
                                   RegisterStatistics& statistics, OnReturned on_returned)
    : environment_(environment),
      promises_(promises),
      acceptor_(acceptor),
      reads_(reads),
      statistics_(statistics),
      on_returned_(std::move(on_returned)),
      random_(environment.settings.boot.value),
      alarms_(environment.settings.boot) {}

Status RegisterProposer::check_may_propose(const Place& place, std::string_view key) const {
  const RingView& view = environment_.view;
  if (Status status = view.check_fit_to_stamp(place.partition); !status.ok()) return status;
  const RegisterQuorum quorum(view, place.partition);
  const bool may_vote = acceptor_.may_vote(place.partition);
  if (may_vote && quorum.is_reached_by(quorum.reachable(view))) return {};
  OwnerFailures failures;
  failures.add(view, quorum.holders());
  if (!may_vote) failures.add(view.self(), "is still catching up (see `kvctl transfers`)");
  return quorum.lacking(key, view, failures).with_reason(StatusReason::kCannotPropose);
}

// ---- Taking requests

void RegisterProposer::write(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket,
                             Place&& place, MessageOutbox& outbox) {
  Result<RegisterWrite> write =
      decode_register_write(put, bucket, place.tag, arrival.wall_now, environment_.clock_doubt);
  if (!write.ok()) return environment_.refuse(arrival, put, place.tag, write.status(), outbox);
  write->programs = environment_.settings.programs;
  const RequestNumber number = environment_.numbers.next();
  if (write->put.operation) {
    environment_.operations.begin(scoped_operation(write->put),
                                  {.request = number, .key = place.tag, .synced = true}, arrival.deadline);
  }
  RegisterName name{bucket.stored_name(), write->put.key, std::move(place)};
  if (!write->put.ignore_size_limit)
    write->room = check_bucket_room(acceptor_.bucket_sizes(), environment_.view.ring().description(),
                                    name.bucket, name.key);
  const size_t bytes = bytes_of(write->put);
  enqueue(std::move(name),
          {number, {arrival.requester}, arrival.now, arrival.deadline, bytes, *std::move(write)},
          {arrival.now, arrival.wall_now}, outbox);
}

void RegisterProposer::on(NodeId from, RegisterRead read, Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  RegisterName& name = read.name;
  name.place = view.place(name.bucket, name.key);
  const BucketDescription* bucket = view.ring().description().find_stored_bucket(name.bucket);
  const CoordinatorBounds& bounds = environment_.settings.bounds;
  Status status = bucket != nullptr && bucket->is_consistent() ? check_may_propose(name.place, name.key)
                                                               : unavailable("the key's bucket was dropped");
  if (status.ok())
    status = check_room({jobs_, bounds.requests_max, environment_.held_bytes, bounds.held_bytes_max},
                        name.key.size());
  if (!status.ok()) return outbox.send(from, RegisterReadReply{read.request, view.self(), std::move(status)});
  const size_t bytes = name.key.size();
  enqueue(std::move(name),
          {read.request, {{.forwarded_by = from}}, moment.now, moment.now + read.timeout, bytes}, moment,
          outbox);
}

void RegisterProposer::on(RegisterRetire retire, Moment moment, MessageOutbox& outbox) {
  const KeyIdentity key = retire.name.place.identity;
  if (queues_.size() >= kRetirementsMax || queues_.contains(key) ||
      environment_.view.ring().description().change)
    return;
  Queue& queue = queues_[key];
  queue.name = std::move(retire.name);
  queue.retires_until = moment.now + kRetirementPatience;
  begin_round(queue, moment, outbox);
}

// A retirement waits for the slowest owner, so it gives way to a client.
void RegisterProposer::enqueue(RegisterName name, Job job, Moment moment, MessageOutbox& outbox) {
  ++jobs_;
  environment_.held_bytes += job.bytes;
  const Time deadline = job.deadline;
  const auto [entry, is_new] = queues_.try_emplace(name.place.identity);
  Queue& queue = entry->second;
  if (is_new) queue.name = std::move(name);
  const AtomicStep* step = job.write ? job.write->put.step.get() : nullptr;
  const bool settles = step != nullptr && step->settles();
  if (settles && step->kind == AtomicStep::Kind::kRemove)
    cancel_places(queue, std::bind_front(&AtomicAttempt::is, step->attempt), moment.now, outbox);
  job.began = settles           ? 0
              : step != nullptr ? std::min(step->attempt.began, moment.wall_now)
                                : moment.wall_now;
  auto position = settles ? queue.jobs.begin() : queue.jobs.end();
  while (step != nullptr && position != queue.jobs.begin() && std::prev(position)->began > job.began)
    --position;
  queue.jobs.insert(position, std::move(job));
  if (is_new || queue.retires_until || (settles && !queue.round)) {
    queue.retires_until.reset();
    return serve(queue, moment, outbox);
  }
  if (deadline < moment.now + kQueueLookPause) alarms_.wake(queue.number, deadline);
  if (step != nullptr) check_patience(queue, moment.now, outbox);
}

bool RegisterProposer::add_requester(const Place& place, RequestNumber write, const Requester& requester) {
  const auto queue = queues_.find(place.identity);
  if (queue == queues_.end()) return false;
  for (Job& job : queue->second.jobs) {
    if (!job.write || job.number != write) continue;
    job.requesters.push_back(requester);
    return true;
  }
  return false;
}

// ---- Intents

void RegisterProposer::cancel_places(Queue& queue, const std::function<bool(const AtomicAttempt&)>& is_void,
                                     Time now, MessageOutbox& outbox) {
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();) {
    const bool ends =
        job->write && job->write->places() && job->notes.empty() && is_void(job->write->put.step->attempt);
    job = ends ? fail(queue, job, unavailable("its atomic write was aborted"), now, outbox) : std::next(job);
  }
}

// The key is read again after a pause, because another owner may settle the intent.
void RegisterProposer::wait_for(const AtomicAttempt& holder, Queue& queue, Moment moment,
                                MessageOutbox& outbox) {
  if (!queue.wait || !queue.wait->holder().is(holder)) {
    if (queue.jobs.empty()) return end(queue);
    queue.wait.emplace(holder, moment.now);
  }
  if (!queue.jobs.empty() && queue.jobs.front().write && queue.jobs.front().write->settles())
    return begin_round(queue, moment, outbox);
  renumber(queue, moment.now);
  queue.round.reset();
  queue.retry_at = moment.now + kQueueLookPause;
  check_patience(queue, moment.now, outbox);
}

void RegisterProposer::check_patience(Queue& queue, Time now, MessageOutbox& outbox) {
  if (!queue.wait || queue.round) return;
  const RingView& view = environment_.view;
  const auto oldest = std::find_if(queue.jobs.begin(), queue.jobs.end(),
                                   [](const Job& job) { return job.write && job.write->places(); });
  const Duration round_trip = view.longest_round_trip(view.owners_of(queue.name.place.partition));
  if (oldest != queue.jobs.end()) queue.wait->add_waiter(oldest->write->put.step->attempt, round_trip, now);
  const AtomicAttempt& holder = queue.wait->holder();
  bool is_dead = view.seems_ended(holder.boot);
  if (planted(Plant::kWaitForDeadBoot)) is_dead = false;
  if (is_dead) queue.wait->shorten(now, round_trip);
  if (queue.wait->take_if_due(now)) {
    outbox.send(view.self(), IntentOverdue{queue.name, holder});
    // Its coordinator may be dead, and each of its other attempts would block the key for as long again.
    if (is_dead || queue.wait->has_outlasted_patience(now))
      cancel_places(
          queue, [&holder](const AtomicAttempt& other) { return other.boot == holder.boot; }, now, outbox);
  }
  if (queue.wait->due_at() < now + kQueueLookPause) alarms_.wake(queue.number, queue.wait->due_at());
}

// ---- Rounds

RegisterProposer::Queue* RegisterProposer::find(RequestNumber round) {
  const auto found = by_round_.find(round);
  return found == by_round_.end() ? nullptr : found->second;
}

// Each round and each get has a number of its own, so the answers to an earlier one are ignored.
void RegisterProposer::renumber(Queue& queue, Time now) {
  by_round_.erase(queue.number);
  queue.number = environment_.numbers.next();
  by_round_.emplace(queue.number, &queue);
  Time alarm = now + kQueueLookPause;
  for (Job& job : queue.jobs) {
    job.verdict.reset();
    job.has_written = false;
    job.was_queued_before = true;
    alarm = std::min(alarm, job.deadline);
  }
  alarms_.wake(queue.number, alarm);
}

// This is only a guess, because it goes by this node's own copy. A job with notes needs a round, because only
// a higher ballot ends its earlier proposal.
bool RegisterProposer::would_change_nothing(const Queue& queue, uint64_t now_ms) const {
  const auto needs_round = [](const Job& job) {
    return job.write && (!job.notes.empty() ||
                         (!job.write->if_revision && !std::holds_alternative<Update>(job.write->decoded)));
  };
  if (queue.jobs.empty() || std::any_of(queue.jobs.begin(), queue.jobs.end(), needs_round)) return false;
  std::optional<Record> copy = acceptor_.copy_at_hand(queue.name.place);
  if (!copy) return false;
  const Version state = unchanged_state(
      copy->versions.empty() ? std::nullopt : std::optional(std::move(copy->versions.front())), 0, now_ms);
  if (has_intent(state)) return true;
  return std::all_of(queue.jobs.begin(), queue.jobs.end(), [&](const Job& job) {
    return !job.write || verdict_without_change(*job.write, state, now_ms);
  });
}

void RegisterProposer::serve(Queue& queue, Moment moment, MessageOutbox& outbox) {
  if (!would_change_nothing(queue, milliseconds(moment.wall_now))) return begin_round(queue, moment, outbox);
  begin_get(queue, moment, outbox);
}

void RegisterProposer::begin_get(Queue& queue, Moment moment, MessageOutbox& outbox) {
  renumber(queue, moment.now);
  queue.round.reset();
  queue.retry_at = Time::max();
  const auto done = [this, number = queue.number, moment](std::optional<RegisterReads::Proof> proof, Time now,
                                                          MessageOutbox& out) {
    const WallMicros wall_now = moment.wall_now + static_cast<WallMicros>((now - moment.now).count());
    if (Queue* waiting = find(number)) on_proof(*waiting, std::move(proof), {now, wall_now}, out);
  };
  reads_.prove(queue.name, moment.now, moment.now + kPhasePatience, done, outbox);
}

// A job that came during the get may follow a write that the get has missed, so it is not answered.
void RegisterProposer::on_proof(Queue& queue, std::optional<RegisterReads::Proof> proof, Moment moment,
                                MessageOutbox& outbox) {
  const uint64_t now_ms = milliseconds(moment.wall_now);
  if (proof && proof->state && has_intent(*proof->state))
    return wait_for(intent_holder(*proof->state), queue, moment, outbox);
  if (proof) queue.wait.reset();
  // Only a round may declare a value expired.
  if (!proof || (proof->state && !is_marker(*proof->state) && !is_live(*proof->state, now_ms)))
    return begin_round(queue, moment, outbox);
  const Chosen chosen{
      proof->state ? std::make_shared<const std::string>(encoded_alone(*proof->state)) : nullptr,
      std::move(proof->owners)};
  const Version state = unchanged_state(std::move(proof->state), 0, now_ms);
  while (!queue.jobs.empty()) {
    const Job& job = queue.jobs.front();
    bool is_late = !job.was_queued_before;
    if (planted(Plant::kAnswerLateJob)) is_late = false;
    if (is_late) break;
    const std::optional<WriteVerdict> verdict =
        job.write ? verdict_without_change(*job.write, state, now_ms) : WriteVerdict();
    if (!verdict || !job.notes.empty() || (!job.write && chosen.record == nullptr))
      return begin_round(queue, moment, outbox);
    finish(queue, queue.jobs.begin(), *verdict, chosen, moment.now, outbox);
  }
  serve(queue, moment, outbox);
}

void RegisterProposer::begin_round(Queue& queue, Moment moment, MessageOutbox& outbox) {
  if (queue.jobs.empty() && !queue.retires_until) return end(queue);
  const RingView& view = environment_.view;
  renumber(queue, moment.now);
  const size_t room = std::clamp<size_t>(queue.jobs.size(), 1, RegisterBatch::kWritesMax);
  RegisterRound& round =
      queue.round.emplace(view, queue.name, queue.number, promises_.next_ballot(moment.wall_now, room),
                          queue.retires_until.has_value());
  if (!round.quorum().is_in_read_list(view.self())) {
    const Status why(StatusCode::kStaleEpoch, cat("it has other owners in epoch ", round.epoch()));
    for (auto job = queue.jobs.begin(); job != queue.jobs.end();)
      job = job->notes.empty() ? std::next(job) : fail(queue, job, why, moment.now, outbox);
    return hand_back(queue, why, moment, outbox);
  }
  ++statistics_.rounds;
  queue.retry_at = moment.now + phase_patience(view, round, queue.lost_rounds);
  round.prepare(outbox);
  if (!round.is_possible()) fail(queue, round.failure(), moment.now, outbox);
}

void RegisterProposer::on(const RegisterPromise& promise, Moment moment, MessageOutbox& outbox) {
  promises_.note(promise.promised);
  Queue* queue = find(promise.request);
  if (queue == nullptr || !queue->round) return;
  queue->round->on(promise, environment_.settings.retired);
  advance(*queue, moment, outbox);
}

void RegisterProposer::on(RegisterStamped stamped, Moment moment, MessageOutbox& outbox) {
  Queue* queue = find(stamped.request);
  if (queue == nullptr || !queue->round) return;
  queue->round->on(std::move(stamped), outbox);
  advance(*queue, moment, outbox);
}

void RegisterProposer::on(const RegisterVote& vote, Moment moment, MessageOutbox& outbox) {
  promises_.note(vote.promised);
  Queue* queue = find(vote.request);
  if (queue == nullptr || !queue->round) return;
  queue->round->on(vote);
  if (queue->round->phase() == RegisterRound::Phase::kStamping)
    return on_stamp_refused(*queue, vote, moment, outbox);
  advance(*queue, moment, outbox);
}

void RegisterProposer::on_stamp_refused(Queue& queue, const RegisterVote& refusal, Moment moment,
                                        MessageOutbox& outbox) {
  for (Job& job : queue.jobs) job.notes.withdraw(queue.round->ballot());
  if (queue.round_writes == 0 || queue.round->was_outbid()) return advance(queue, moment, outbox);
  // Only a round of its own shows which of several writes is refused.
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();) {
    job->goes_alone = job->goes_alone || job->has_written;
    job = job->has_written && queue.round_writes == 1 ? fail(queue, job, refusal.status, moment.now, outbox)
                                                      : std::next(job);
  }
  begin_round(queue, moment, outbox);
}

void RegisterProposer::advance(Queue& queue, Moment moment, MessageOutbox& outbox) {
  const RegisterRound& round = *queue.round;
  const bool is_preparing = round.phase() == RegisterRound::Phase::kPreparing;
  if (round.has_enough())
    return is_preparing ? propose(queue, moment, outbox) : on_chosen(queue, moment, outbox);
  const bool gives_way = queue.retires_until && queue.lost_rounds >= kRetirementRetriesMax;
  if (!round.was_outbid() || gives_way) {
    if (!round.is_possible()) fail(queue, round.failure(), moment.now, outbox);
    return;
  }
  // A first refusal usually means only that another node's clock is ahead.
  if (is_preparing && queue.lost_rounds == 0) {
    ++queue.lost_rounds;
    ++statistics_.refused_ballots;
    return begin_round(queue, moment, outbox);
  }
  retry_later(queue, moment.now);
}

// The pause is random and grows, so that one of two competing proposers gets through.
void RegisterProposer::retry_later(Queue& queue, Time now) {
  const RegisterRound& round = *queue.round;
  const Duration round_trip = environment_.view.longest_round_trip(round.quorum().holders());
  const Duration window =
      (kRetryPauseUnit + round_trip) * (1 << std::min(queue.lost_rounds, kRetryDoublingsMax));
  Time retry_at =
      now + Duration(static_cast<int64_t>(random_.next() % static_cast<uint64_t>(window.count())));
  if (round.is_possible()) retry_at += kOthersPatience + round_trip;
  if (retry_at >= queue.retry_at) return;
  queue.retry_at = retry_at;
  alarms_.wake(queue.number, retry_at);
}

void RegisterProposer::on_rival(const RegisterAccept& accept) {
  const auto [revision, replaced] = accept.descent;
  if (queues_.empty() || replaced >= revision) return;
  const auto queue = queues_.find(environment_.view.place(accept.name.bucket, accept.name.key).identity);
  if (queue != queues_.end() && queue->second.replaced_by_rivals.size() < kRivalWritesMax)
    queue->second.replaced_by_rivals.emplace(revision, replaced);
}

// Gives each write that has stamped and lost its verdict, if it is part of the found state. Returns false if
// another round should look again, because a rival's request for this node's vote may still be on its way.
bool RegisterProposer::settle_doubts(Queue& queue, const std::optional<Version>& found, Time now,
                                     MessageOutbox& outbox) {
  bool is_settled = true;
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();) {
    WriteNotes::Fate fate = job->notes.fate_in(found, queue.replaced_by_rivals);
    if (!fate.is_known && ++job->undecided_rounds >= kUndecidedRoundsMax) {
      job = fail(queue, job, unavailable("another owner has written the key at the same time"), now, outbox);
      continue;
    }
    is_settled = is_settled && fate.is_known;
    (job++)->verdict = std::move(fate.verdict);
  }
  return is_settled;
}

void RegisterProposer::propose(Queue& queue, Moment moment, MessageOutbox& outbox) {
  RegisterRound& round = *queue.round;
  const RegisterBallot ballot = round.ballot();
  const uint64_t now_ms = milliseconds(moment.wall_now);
  std::optional<Version> found = round.take_found();
  queue.retry_at = moment.now + phase_patience(environment_.view, round, queue.lost_rounds);
  if (planted(Plant::kRetireIntent) && queue.retires_until && found) found->intent.clear();
  if (queue.retires_until && (!found || is_live(*found, now_ms) || has_intent(*found))) return end(queue);
  fail_overdue(queue, moment.now, outbox);  // One of them would have the stamp of all refused.
  if (!settle_doubts(queue, found, moment.now, outbox)) {
    round.abandon();
    queue.retry_at = moment.now + kOthersPatience;
    return alarms_.wake(queue.number, queue.retry_at);
  }
  if (queue.jobs.empty() && !queue.retires_until) return end(queue);

  RegisterBatch batch(std::move(found), {.ballot = ballot, .queued = queue.jobs.size(), .now_ms = now_ms});
  for (Job& job : queue.jobs) {
    if (!job.write && batch.add_get()) job.verdict.emplace();
    if (job.write && !job.verdict) job.has_written = batch.add(*job.write, job.goes_alone, job.verdict);
  }
  Version state = batch.finish();
  queue.round_writes = batch.writes();
  queue.proposed_intent = has_intent(state) ? std::optional(intent_holder(state)) : std::nullopt;
  Time deadline = Time::max();
  for (Job& job : queue.jobs) {
    if (job.has_written) deadline = std::min(deadline, job.deadline);
    if (job.has_written && job.notes.empty()) job.stamped_at = moment.now;
    if (planted(Plant::kNoteLastOnly) && job.has_written && job.verdict->revision != ballot) continue;
    if (job.has_written || (batch.writes() > 0 && !job.notes.empty())) job.notes.add(ballot, job.verdict);
  }
  round.propose(std::move(state), batch.may_exceed_group(), deadline, outbox);
}

void RegisterProposer::on_chosen(Queue& queue, Moment moment, MessageOutbox& outbox) {
  if (queue.retires_until) {
    ++statistics_.retired;
    outbox.send(environment_.settings.self, RegisterBury{queue.name, queue.round->stamped().dot});
    return end(queue);
  }
  const Chosen chosen{queue.round->stamped().record, queue.round->agreed()};
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();)
    job = job->verdict ? finish(queue, job, *job->verdict, chosen, moment.now, outbox) : std::next(job);
  queue.lost_rounds = 0;
  // A write that waits for an intent notes only the rounds that write.
  if (!queue.proposed_intent || queue.round_writes > 0) queue.replaced_by_rivals.clear();
  if (queue.proposed_intent) return wait_for(*queue.proposed_intent, queue, moment, outbox);
  queue.wait.reset();
  serve(queue, moment, outbox);
}

// ---- Time, rings and links

void RegisterProposer::tick(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber number : alarms_.take_due(moment.now)) {
    if (Queue* queue = find(number)) wake(*queue, moment, outbox);
  }
}

// Returns when to look again.
Time RegisterProposer::fail_overdue(Queue& queue, Time now, MessageOutbox& outbox) {
  Time alarm = now + kQueueLookPause;
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();) {
    if (now < job->deadline) {
      alarm = std::min(alarm, (job++)->deadline);
      continue;
    }
    const std::string why = queue.round && queue.round->was_outbid()
                                ? "timed out, because another owner kept proposing"
                            : queue.wait ? "timed out while another atomic write had locked it"
                                         : "timed out before a majority of its owners had answered";
    job = fail(queue, job, unavailable(why), now, outbox);
  }
  return alarm;
}

void RegisterProposer::wake(Queue& queue, Moment moment, MessageOutbox& outbox) {
  if (queue.retires_until && moment.now >= *queue.retires_until) return end(queue);
  const Time alarm = fail_overdue(queue, moment.now, outbox);
  check_patience(queue, moment.now, outbox);
  // The wait outlasts its jobs, or requests with short timeouts would never get past an abandoned intent.
  const bool still_waits = queue.wait && !queue.wait->was_due();
  if (queue.jobs.empty() && !queue.retires_until && !still_waits) return end(queue);
  if (moment.now < queue.retry_at) return alarms_.wake(queue.number, alarm);
  if (!queue.round) return begin_get(queue, moment, outbox);
  ++queue.lost_rounds;
  if (queue.round->was_outbid()) ++statistics_.refused_ballots;
  begin_round(queue, moment, outbox);
}

void RegisterProposer::on_ring(Moment moment, MessageOutbox& outbox) {
  const RingDescription& ring = environment_.view.ring().description();
  for (const RequestNumber number : sorted_numbers(by_round_)) {
    Queue& queue = *by_round_.at(number);
    if (ring.find_stored_bucket(queue.name.bucket) == nullptr) {
      fail(queue, unavailable("its bucket was dropped"), moment.now, outbox);
    } else if (queue.retires_until) {
      end(queue);
    } else if (queue.round && queue.round->epoch() != ring.epoch) {
      if (!planted(Plant::kStaleEpoch)) begin_round(queue, moment, outbox);
    }
  }
}

void RegisterProposer::on_view(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(by_round_)) {
    Queue& queue = *by_round_.at(number);
    if (const Status unfit = environment_.view.check_fit_to_stamp(queue.name.place.partition); !unfit.ok()) {
      hand_back(queue, unfit, moment, outbox);
      if (find(number) == nullptr) continue;
    }
    if (!queue.round) continue;
    queue.round->on_view();
    advance(queue, moment, outbox);
  }
}

void RegisterProposer::on_link_restored(NodeId node, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(by_round_)) {
    if (const auto& round = by_round_.at(number)->round) round->on_link_restored(node, outbox);
  }
}

void RegisterProposer::fail_all(const Status& why, Time now, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(by_round_))
    fail(*by_round_.at(number), unavailable(why.message()), now, outbox);
}

// ---- Answers

// Gives up all jobs that have stamped nothing. The node that has forwarded a request routes it again by
// itself.
void RegisterProposer::hand_back(Queue& queue, const Status& why, Moment moment, MessageOutbox& outbox) {
  std::vector<ReturnedPut> returned;
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();) {
    if (job->requesters.front().forwarded_by || !job->notes.empty()) {
      job = job->notes.empty() ? fail(queue, job, why, moment.now, outbox) : std::next(job);
      continue;
    }
    ReturnedPut& put =
        returned.emplace_back(ReturnedPut{job->requesters, std::move(job->write->put), job->deadline});
    environment_.let_begin_anew(put.put, put.deadline);
    job = remove(queue, job);
  }
  if (queue.jobs.empty()) end(queue);
  for (const ReturnedPut& put : returned) on_returned_(put, moment, outbox);
}

void RegisterProposer::fail(Queue& queue, const Status& why, Time now, MessageOutbox& outbox) {
  while (!queue.jobs.empty()) fail(queue, queue.jobs.begin(), why, now, outbox);
  end(queue);
}

// Once a write may have been stamped, only a later round could tell that it has no effect.
RegisterProposer::Jobs::iterator RegisterProposer::fail(Queue& queue, Jobs::iterator job, const Status& why,
                                                        Time now, MessageOutbox& outbox) {
  const std::string subject = cat("key ", display_key(queue.name.key));
  std::string_view reason = why.message();
  if (reason.starts_with(subject)) reason.remove_prefix(reason.find_first_not_of(": ", subject.size()));
  Status status = why.with_message(cat(subject, ": ", reason, job->write ? "; nothing was written" : ""));
  if (!job->notes.empty()) status = unknown_outcome_of(job->write->put, environment_.settings.boot, reason);
  return finish(queue, job, {std::move(status)}, {}, now, outbox);
}

RegisterProposer::Jobs::iterator RegisterProposer::finish(Queue& queue, Jobs::iterator job,
                                                          const WriteVerdict& verdict, const Chosen& chosen,
                                                          Time now, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const Status& status = verdict.status;
  if (!job->write) {
    outbox.send(job->requesters.front().forwarded_by,
                RegisterReadReply{job->number, view.self(), status, chosen.record});
    return remove(queue, job);
  }
  const ClientPut& put = job->write->put;
  ClientReply reply{.status = status};
  const Time stamped_at = job->notes.empty() ? now : job->stamped_at;
  reply.timing = {.read = stamped_at - job->started,
                  .write = now - stamped_at,
                  .last_owner = !status.ok() || chosen.owners.empty() ? NodeId() : chosen.owners.back()};
  name_owner_at_fault(view, queue.name.place.partition, kNoSite, reply);
  uint32_t acknowledged = 0;
  if (status.ok()) {
    reply.seen = encode_revision_context(verdict.revision, queue.name.place.tag);
    reply.outcome = verdict.outcome;
    PutReceipt made = receipt(view, chosen.owners, /*synced=*/true);
    made.context = Context(reply.seen);
    made.revision = verdict.revision;
    reply.body = std::move(made);
    acknowledged = bits_of(view.owners_of(queue.name.place.partition), chosen.owners);
  }
  if (status.code() == StatusCode::kConditionFailed) ++statistics_.conditions_failed;
  if (!put.step)
    environment_.statistics.count(put.is_delete() ? RequestKind::kDelete : RequestKind::kPut, status,
                                  now - job->started);
  if (put.operation) {
    environment_.operations.decide(scoped_operation(put), outcome_of(status), acknowledged, reply.seen);
    if (status.ok()) environment_.operations.keep_outcome(scoped_operation(put), reply.outcome);
  }
  for (const Requester& requester : job->requesters) environment_.answer(requester, reply, outbox);
  return remove(queue, job);
}

RegisterProposer::Jobs::iterator RegisterProposer::remove(Queue& queue, Jobs::iterator job) {
  --jobs_;
  environment_.held_bytes -= job->bytes;
  return queue.jobs.erase(job);
}

void RegisterProposer::end(Queue& queue) {
  by_round_.erase(queue.number);
  const KeyIdentity key = queue.name.place.identity;
  queues_.erase(key);
}

}  // namespace ringkv
