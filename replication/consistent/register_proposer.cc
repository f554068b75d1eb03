#include "replication/consistent/register_proposer.h"

#include <chrono>
#include <utility>

#include "base/plants.h"
#include "base/requests/revision_context.h"
#include "base/text.h"
#include "replication/coordinator/admission.h"
#include "replication/coordinator/answers.h"

namespace ringkv {
namespace {

// A queue is looked at this often, so that no alarm outlives its round for long.
constexpr Duration kQueueLookPause = std::chrono::milliseconds(50);
constexpr Duration kRetirementPatience = std::chrono::seconds(2);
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

bool has_program(const RegisterWrite& write) {
  const auto* update = std::get_if<Update>(&write.decoded);
  return update != nullptr && std::any_of(update->operations.begin(), update->operations.end(),
                                          [](const Operation& one) { return one.kind == kProgramOperation; });
}

}  // namespace

RegisterProposer::RegisterProposer(RequestEnvironment& environment, Promises& promises,
                                   const RegisterAcceptor& acceptor, RegisterStatistics& statistics,
                                   OnReturned on_returned)
    : environment_(environment),
      promises_(promises),
      acceptor_(acceptor),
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
  queue.jobs.push_back(std::move(job));
  if (is_new || queue.retires_until) {
    queue.retires_until.reset();
    return begin_round(queue, moment, outbox);
  }
  if (deadline < moment.now + kQueueLookPause) alarms_.wake(queue.number, deadline);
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

// ---- Rounds

RegisterProposer::Queue* RegisterProposer::find(RequestNumber round) {
  const auto found = by_round_.find(round);
  return found == by_round_.end() ? nullptr : found->second;
}

// Each round has a number of its own, so the answers to an earlier one are ignored.
void RegisterProposer::begin_round(Queue& queue, Moment moment, MessageOutbox& outbox) {
  if (queue.jobs.empty() && !queue.retires_until) return end(queue);
  const RingView& view = environment_.view;
  by_round_.erase(queue.number);
  queue.number = environment_.numbers.next();
  by_round_.emplace(queue.number, &queue);
  Time alarm = moment.now + kQueueLookPause;
  for (Job& job : queue.jobs) {
    job.verdict.reset();
    alarm = std::min(alarm, job.deadline);
  }
  RegisterRound& round =
      queue.round.emplace(view, queue.name, queue.number, promises_.next_ballot(moment.wall_now),
                          queue.retires_until.has_value());
  if (!round.quorum().is_in_read_list(view.self())) {
    const Status why(StatusCode::kStaleEpoch, cat("it has other owners in epoch ", round.epoch()));
    if (!queue.jobs.empty() && !queue.jobs.front().attempts.empty())
      fail(queue, queue.jobs.begin(), why, moment.now, outbox);
    return hand_back(queue, why, moment, outbox);
  }
  ++statistics_.rounds;
  queue.retry_at = moment.now + phase_patience(view, round, queue.lost_rounds);
  alarms_.wake(queue.number, alarm);
  round.prepare(outbox);
  if (!round.is_possible()) fail(queue, round.failure(), moment.now, outbox);
}

void RegisterProposer::on(const RegisterPromise& promise, Moment moment, MessageOutbox& outbox) {
  promises_.note(promise.promised);
  Queue* queue = find(promise.request);
  if (queue == nullptr) return;
  queue->round->on(promise, environment_.settings.retired);
  advance(*queue, moment, outbox);
}

void RegisterProposer::on(RegisterStamped stamped, Moment moment, MessageOutbox& outbox) {
  Queue* queue = find(stamped.request);
  if (queue == nullptr) return;
  queue->round->on(std::move(stamped), outbox);
  advance(*queue, moment, outbox);
}

void RegisterProposer::on(const RegisterVote& vote, Moment moment, MessageOutbox& outbox) {
  promises_.note(vote.promised);
  Queue* queue = find(vote.request);
  if (queue == nullptr) return;
  queue->round->on(vote);
  if (queue->round->phase() == RegisterRound::Phase::kStamping)
    return on_stamp_refused(*queue, vote, moment, outbox);
  advance(*queue, moment, outbox);
}

void RegisterProposer::on_stamp_refused(Queue& queue, const RegisterVote& refusal, Moment moment,
                                        MessageOutbox& outbox) {
  const auto first = queue.jobs.begin();
  const bool was_write = first != queue.jobs.end() && !first->attempts.empty() &&
                         first->attempts.back().ballot == queue.round->ballot();
  if (was_write) first->attempts.pop_back();
  if (!was_write || queue.round->was_outbid()) return advance(queue, moment, outbox);
  // The other jobs have nothing to do with this refusal.
  fail(queue, first, refusal.status, moment.now, outbox);
  begin_round(queue, moment, outbox);
}

void RegisterProposer::advance(Queue& queue, Moment moment, MessageOutbox& outbox) {
  const RegisterRound& round = *queue.round;
  const bool is_preparing = round.phase() == RegisterRound::Phase::kPreparing;
  if (round.has_enough())
    return is_preparing ? propose(queue, moment, outbox) : on_chosen(queue, moment, outbox);
  if (!round.was_outbid() || queue.retires_until) {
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

// Looks for a write that has stamped and lost among the ancestors of the found state. If it is there, the job
// gets its verdict. Returns false if the known ancestors don't reach back far enough to tell.
bool RegisterProposer::settle_attempts(Queue& queue, const std::optional<Version>& found) {
  if (!found) return planted(Plant::kApplyAgain);
  Job& job = queue.jobs.front();
  for (uint64_t ancestor = found->revision; ancestor >= job.attempts.front().ballot;) {
    for (const Attempt& attempt : job.attempts) {
      if (attempt.ballot != ancestor) continue;
      if (ancestor == found->revision || !planted(Plant::kSkipOwnAncestor)) job.verdict = attempt.verdict;
      return true;
    }
    const auto replaced = queue.replaced_by_rivals.find(ancestor);
    if (replaced == queue.replaced_by_rivals.end()) return planted(Plant::kApplyAgain);
    ancestor = replaced->second;
  }
  return true;
}

void RegisterProposer::propose(Queue& queue, Moment moment, MessageOutbox& outbox) {
  RegisterRound& round = *queue.round;
  const RegisterBallot ballot = round.ballot();
  const uint64_t now_ms = milliseconds(moment.wall_now);
  std::optional<Version> found = round.take_found();
  queue.retry_at = moment.now + phase_patience(environment_.view, round, queue.lost_rounds);
  if (queue.retires_until && (!found || is_live(*found, now_ms))) return end(queue);
  // While one write is in doubt no other one is made, because that would hide what became of the first.
  bool is_in_doubt = !queue.jobs.empty() && !queue.jobs.front().attempts.empty();
  if (is_in_doubt && !settle_attempts(queue, found)) {
    // The rival's request for this node's vote may still be on its way.
    if (++queue.jobs.front().undecided_rounds < kUndecidedRoundsMax) {
      round.abandon();
      queue.retry_at = moment.now + kOthersPatience;
      return alarms_.wake(queue.number, queue.retry_at);
    }
    fail(queue, queue.jobs.begin(), unavailable("another owner has written the key at the same time"),
         moment.now, outbox);
    is_in_doubt = false;
  }
  if (queue.jobs.empty() && !queue.retires_until) return end(queue);

  Version state = unchanged_state(std::move(found), ballot, now_ms);
  auto writer = queue.jobs.end();
  bool is_full = false;
  for (auto job = queue.jobs.begin(); job != queue.jobs.end(); ++job) {
    if (!job->write) job->verdict.emplace();
    if (job->verdict || is_full) continue;
    // A program would have to run again in the next round if it turned out to write.
    is_full = writer != queue.jobs.end() && has_program(*job->write);
    if (is_full) continue;
    WriteEffect effect = apply_write(*job->write, state, ballot, now_ms);
    // A value can expire while its write waits. No other job may find it, so it gets a round of its own.
    const bool has_expired =
        effect.next && visible_revision(*effect.next) != 0 && !is_live(*effect.next, now_ms);
    const bool must_be_first = is_in_doubt || has_expired;
    is_full = effect.next && (writer != queue.jobs.end() || (must_be_first && job != queue.jobs.begin()));
    if (is_full) continue;
    job->verdict = std::move(effect.verdict);
    if (!effect.next) continue;
    state = *std::move(effect.next);
    job->attempts.push_back({ballot, *job->verdict});
    writer = job;
    if (has_expired) break;
  }
  if (writer == queue.jobs.end())
    return round.propose(std::move(state), /*may_exceed_group=*/true, Time::max(), outbox);
  queue.jobs.splice(queue.jobs.begin(), queue.jobs, writer);
  const bool may_exceed_group =
      visible_revision(state) == 0 || std::holds_alternative<EncodedImport>(writer->write->put.change);
  round.propose(std::move(state), may_exceed_group, writer->deadline, outbox);
}

void RegisterProposer::on_chosen(Queue& queue, Moment moment, MessageOutbox& outbox) {
  if (queue.retires_until) {
    ++statistics_.retired;
    outbox.send(environment_.settings.self, RegisterBury{queue.name, queue.round->stamped().dot});
    return end(queue);
  }
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();)
    job = job->verdict ? finish(queue, job, *job->verdict, moment.now, outbox) : std::next(job);
  queue.lost_rounds = 0;
  queue.replaced_by_rivals.clear();
  begin_round(queue, moment, outbox);
}

// ---- Time, rings and links

void RegisterProposer::tick(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber number : alarms_.take_due(moment.now)) {
    if (Queue* queue = find(number)) wake(*queue, moment, outbox);
  }
}

void RegisterProposer::wake(Queue& queue, Moment moment, MessageOutbox& outbox) {
  if (queue.retires_until && moment.now >= *queue.retires_until) return end(queue);
  Time alarm = moment.now + kQueueLookPause;
  for (auto job = queue.jobs.begin(); job != queue.jobs.end();) {
    if (moment.now < job->deadline) {
      alarm = std::min(alarm, (job++)->deadline);
      continue;
    }
    const std::string why = queue.round->was_outbid()
                                ? "timed out, because another owner kept proposing"
                                : "timed out before a majority of its owners had answered";
    job = fail(queue, job, unavailable(why), moment.now, outbox);
  }
  if (queue.jobs.empty() && !queue.retires_until) return end(queue);
  if (moment.now < queue.retry_at) return alarms_.wake(queue.number, alarm);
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
    } else if (queue.round->epoch() != ring.epoch && !planted(Plant::kStaleEpoch)) {
      begin_round(queue, moment, outbox);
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
    queue.round->on_view();
    advance(queue, moment, outbox);
  }
}

void RegisterProposer::on_link_restored(NodeId node, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(by_round_))
    by_round_.at(number)->round->on_link_restored(node, outbox);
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
    if (job->requesters.front().forwarded_by || !job->attempts.empty()) {
      job = job->attempts.empty() ? fail(queue, job, why, moment.now, outbox) : std::next(job);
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
  if (!job->attempts.empty())
    status =
        unknown_outcome_of(queue.name.key, {job->write->put.operation, environment_.settings.boot}, reason);
  return finish(queue, job, {std::move(status)}, now, outbox);
}

RegisterProposer::Jobs::iterator RegisterProposer::finish(Queue& queue, Jobs::iterator job,
                                                          const WriteVerdict& verdict, Time now,
                                                          MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const Status& status = verdict.status;
  if (!job->write) {
    outbox.send(job->requesters.front().forwarded_by,
                RegisterReadReply{job->number, view.self(), status,
                                  status.ok() ? queue.round->stamped().record : nullptr});
    return remove(queue, job);
  }
  const ClientPut& put = job->write->put;
  ClientReply reply{.status = status};
  uint32_t acknowledged = 0;
  if (status.ok()) {
    reply.seen = encode_revision_context(verdict.revision, queue.name.place.tag);
    reply.outcome = verdict.outcome;
    PutReceipt made = receipt(view, queue.round->agreed(), /*synced=*/true);
    made.context = Context(reply.seen);
    made.revision = verdict.revision;
    reply.body = std::move(made);
    acknowledged = bits_of(view.owners_of(queue.name.place.partition), queue.round->agreed());
  }
  if (status.code() == StatusCode::kConditionFailed) ++statistics_.conditions_failed;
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
