#include "replication/consistent/register_reads.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "base/plants.h"
#include "base/requests/revision_context.h"
#include "base/text.h"
#include "replication/consistent/register_write.h"
#include "replication/coordinator/answers.h"
#include "replication/coordinator/reads/gets.h"
#include "replication/coordinator/reads/sole_copy.h"
#include "replication/protocol/owner_at_fault.h"
#include "storage/record/record_codec.h"

namespace ringkv {
namespace {

// After this time and a round trip, a get stops waiting for the owners that it has asked first.
constexpr Duration kOwnerPatience = std::chrono::milliseconds(20);
constexpr Duration kSlowOwnerMemory = std::chrono::seconds(1);

ClientReply retried_write_reply(const GetRequest::Question& question, const std::optional<Version>& state,
                                uint64_t epoch) {
  const auto& retried = std::get<ForRetriedPut>(question.purpose);
  if (!state || state->operation != ScopedOperation(retried.operation, retried.api_token).stored())
    return get_failure(
        question, unavailable("it was never written, or the key has expired or been written again since"));
  const uint64_t revision = visible_revision(*state);
  ClientReply reply{.seen = encode_revision_context(revision, question.place.tag),
                    .outcome = retried.outcome};
  reply.body = PutReceipt{.epoch = epoch, .context = Context(reply.seen), .revision = revision};
  return reply;
}

// The state has been chosen as it is, so this node's clock must not expire it.
ClientReply chosen_state_reply(const GetRequest::Question& question, std::optional<Version> state,
                               std::string_view excerpt, uint64_t epoch, uint64_t now_ms) {
  if (question.as<ForRetriedPut>() != nullptr) return retried_write_reply(question, state, epoch);
  if (question.as<ForChosenVersion>() != nullptr) {
    ClientReply reply{.outcome = state ? encoded_alone(*state) : ""};
    if (!state) encode_record({}, {}, 0, reply.outcome);
    return reply;
  }
  const uint64_t revision = state ? visible_revision(*state) : 0;
  Record record;
  if (revision != 0) {
    if (state->expires_at_ms != 0) now_ms = std::min(now_ms, state->expires_at_ms - 1);
    record.versions.push_back(*std::move(state));
  }
  ClientReply reply = joined_reply(question, record, excerpt,
                                   {.context = Context(encode_revision_context(revision, question.place.tag)),
                                    .epoch = epoch,
                                    .revision = revision},
                                   now_ms);
  auto* result = std::get_if<GetResult>(&reply.body);
  if (result != nullptr && question.is_for_watch())
    reply.body =
        WatchResult{.state = std::move(*result), .after = watch_cursor(question.place, record, now_ms)};
  return reply;
}

// Only a round may declare a value expired, and only the proposer waits for an intent.
bool may_show(const Version& chosen, uint64_t now_ms) {
  if (planted(Plant::kReadPastIntent) && has_intent(chosen)) return true;
  return !has_intent(chosen) && (is_marker(chosen) || is_live(chosen, now_ms));
}

// Votes that were cast for other owner lists need not have been a quorum of those lists.
bool was_proposed_for(uint64_t owner_mark, const Version& version) {
  if (planted(Plant::kIgnoreOwnerMark)) return true;
  return version.owner_mark == owner_mark;
}

}  // namespace

std::optional<ClientReply> sole_owner_reply(const GetRequest::Question& question, Record record,
                                            SoleOwner owner, uint64_t now_ms) {
  if (record.versions.size() > 1) return std::nullopt;
  if (record.versions.empty() || record.versions.front().kind == VersionKind::kTombstone)
    return chosen_state_reply(question, std::nullopt, {}, owner.epoch, now_ms);
  Version& version = record.versions.front();
  const bool is_chosen = is_vote(version) && was_proposed_for(owner.owner_mark, version);
  if (!is_chosen || !may_show(version, now_ms)) return std::nullopt;
  return chosen_state_reply(question, std::move(version), {}, owner.epoch, now_ms);
}

// ---- Asking

void RegisterReads::start(const Arrival& arrival, GetRequest::Question&& question, MessageOutbox& outbox) {
  if (std::optional<OwnCopy> copy = read_sole_copy(environment_, question, arrival.now)) {
    const RingView& view = environment_.view;
    const SoleOwner owner{RegisterQuorum(view, question.place.partition).owner_mark(), view.ring().epoch()};
    std::optional<ClientReply> reply =
        sole_owner_reply(question, std::move(copy->record), owner, milliseconds(arrival.wall_now));
    if (reply) {
      ++statistics_.quick_gets;
      return environment_.answer_at_once(arrival.requester, request_kind_of(question), *std::move(reply),
                                         outbox);
    }
  }
  environment_.held_bytes += question.key.size();
  begin(arrival.requester, std::move(question), arrival.now, arrival.now, outbox);
}

void RegisterReads::prove(const RegisterName& name, Time now, Time deadline, OnProof done,
                          MessageOutbox& outbox) {
  begin(std::move(done), {.bucket = name.bucket, .key = name.key, .place = name.place, .deadline = deadline},
        now, now, outbox);
}

// Only the first owner sends the value, or an excerpt of it.
void RegisterReads::begin(Asker asker, GetRequest::Question&& question, Time started, Time now,
                          MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  RegisterQuorum quorum(view, question.place.partition);
  const auto at = reads_
                      .emplace(environment_.numbers.next(AskingCore::kRegisters),
                               Read{std::move(asker), std::move(question), started, std::move(quorum)})
                      .first;
  Read& read = at->second;
  if (view.ring().description().find_stored_bucket(read.question.bucket) == nullptr)
    return fail(at, unavailable(cat("key ", display_key(read.question.key), ": its bucket was dropped")), now,
                outbox);
  std::vector<NodeId> owners = read.quorum.reachable(view);
  // An owner may reach a quorum that this node doesn't.
  if (!read.quorum.is_reached_by(owners)) return go_on(at, now, outbox);
  const auto rank = [&](NodeId owner) {
    return std::tuple(!read.quorum.is_in_read_list(owner), owner != view.self(),
                      owner == slow_owner_ && now < slow_until_, view.round_trip(owner));
  };
  while (!read.quorum.is_reached_by(read.asked)) {
    const auto best =
        std::min_element(owners.begin(), owners.end(), [&](NodeId a, NodeId b) { return rank(a) < rank(b); });
    ask(at, *best, /*digest=*/!read.asked.empty(), outbox);
    owners.erase(best);
  }
  set_alarm(at, now);
}

void RegisterReads::ask(Reads::iterator at, NodeId owner, bool digest, MessageOutbox& outbox) {
  Read& read = at->second;
  const GetRequest::Question& question = read.question;
  read.asked.push_back(owner);
  read.awaited.push_back(owner);
  outbox.send(owner, ReplicaGet{.request = at->first,
                                .place = owner == environment_.settings.self ? question.place : Place(),
                                .bucket = question.bucket,
                                .key = question.key,
                                .digest = digest,
                                .deadline = question.deadline,
                                .reads = digest ? "" : question.reads_for_owner(),
                                .now_ms = kMarkerExpiryMs});  // This node judges the expiry itself.
}

void RegisterReads::ask_the_others(Reads::iterator at, MessageOutbox& outbox) {
  for (const NodeId owner : at->second.quorum.reachable(environment_.view)) {
    if (!has_node(at->second.asked, owner)) ask(at, owner, /*digest=*/false, outbox);
  }
}

void RegisterReads::set_alarm(Reads::iterator at, Time now) {
  const Duration patience = kOwnerPatience + environment_.view.longest_round_trip(at->second.awaited);
  alarms_.wake(at->first, std::min(now + patience, at->second.question.deadline));
}

// The answers so far prove nothing, and no further one is worth waiting for.
void RegisterReads::go_on(Reads::iterator at, Time now, MessageOutbox& outbox) {
  Read& read = at->second;
  const bool has_asked_quorum = read.stage == Stage::kQuorum && !read.asked.empty();
  read.asked.clear();
  if (!has_asked_quorum) {
    OwnerFailures failures;
    failures.add(environment_.view, read.quorum.holders());
    return ask_proposer(at, read.quorum.lacking(read.question.key, environment_.view, failures), now, outbox);
  }
  read.stage = Stage::kAllOwners;
  ask_the_others(at, outbox);
}

void RegisterReads::ask_proposer(Reads::iterator at, const Status& last_refusal, Time now,
                                 MessageOutbox& outbox) {
  Read& read = at->second;
  if (is_for_proposer(read)) return finish_proof(at, std::nullopt, now, outbox);
  const GetRequest::Question& question = read.question;
  const bool has_alarm = read.stage != Stage::kQuorum;
  read.stage = Stage::kProposer;
  read.answers.clear();
  for (const NodeId owner : read.quorum.reachable(environment_.view)) {
    if (!read.quorum.is_in_read_list(owner) || has_node(read.asked, owner)) continue;
    read.asked.push_back(owner);
    read.awaited = {owner};
    if (!has_alarm) set_alarm(at, now);
    return outbox.send(owner, RegisterRead{at->first,
                                           {question.bucket, question.key},
                                           std::max(Duration(), question.deadline - now)});
  }
  fail(at, last_refusal, now, outbox);
}

// ---- Answers of the owners

// An owner may answer twice. Each of its answers was true at some time during the get, so any of them may
// count.
void RegisterReads::on(ReplicaGetReply&& reply, Moment moment, MessageOutbox& outbox) {
  const auto at = reads_.find(reply.request);
  if (at == reads_.end()) return;
  Read& read = at->second;
  const auto awaited = std::find(read.awaited.begin(), read.awaited.end(), reply.replica);
  if (read.stage > Stage::kAllOwners || awaited == read.awaited.end()) return;
  read.awaited.erase(awaited);
  if (reply.status.ok() && reply.record.versions.size() <= 1) {
    Answer& added = read.answers.emplace_back(Answer{reply.replica, reply.hash, reply.voted, std::nullopt});
    if (!reply.record.versions.empty()) {
      added.voted = is_vote(reply.record.versions.front());
      added.version = std::move(reply.record.versions.front());
      added.excerpt = std::move(reply.excerpt);
    }
  }
  Answer* const of_chosen = chosen_in(read);
  Version* const chosen = of_chosen == nullptr ? nullptr : &*of_chosen->version;
  const bool is_final = chosen != nullptr && (may_show(*chosen, milliseconds(moment.wall_now)) ||
                                              (has_intent(*chosen) && is_for_proposer(read)));
  if (is_final || proves_absence(read)) {
    if (!is_for_proposer(read)) ++statistics_.quick_gets;
    if (!is_final) return answer(at, std::nullopt, {}, moment, outbox);
    return answer(at, std::move(*chosen), of_chosen->excerpt, moment, outbox);
  }
  if (chosen != nullptr) read.stage = Stage::kAllOwners;
  if (chosen != nullptr || read.awaited.empty()) go_on(at, moment.now, outbox);
}

bool RegisterReads::proves_absence(const Read& read) {
  std::vector<NodeId> owners;
  for (const Answer& one : read.answers) {
    const auto shows_its_tombstone = [&one](const Answer& other) {
      return other.hash == one.hash && other.version && other.version->kind == VersionKind::kTombstone;
    };
    if (one.hash == Hash128() || std::any_of(read.answers.begin(), read.answers.end(), shows_its_tombstone))
      owners.push_back(one.owner);
  }
  return read.quorum.is_reached_by(owners);
}

RegisterReads::Answer* RegisterReads::chosen_in(Read& read) {
  for (Answer& one : read.answers) {
    if (!one.version || one.version->kind == VersionKind::kTombstone) continue;
    if (!was_proposed_for(read.quorum.owner_mark(), *one.version)) continue;
    std::vector<NodeId> voters;
    for (const Answer& other : read.answers) {
      if (other.hash == one.hash && other.voted) voters.push_back(other.owner);
      if (planted(Plant::kCountCopies) && other.hash == one.hash && !other.voted)
        voters.push_back(other.owner);
    }
    if (read.quorum.is_reached_by(voters)) return &one;
  }
  return nullptr;
}

void RegisterReads::on(const RegisterReadReply& reply, Moment moment, MessageOutbox& outbox) {
  const auto at = reads_.find(reply.request);
  if (at == reads_.end() || at->second.stage != Stage::kProposer ||
      !has_node(at->second.awaited, reply.replica))
    return;
  if (reply.status.code() == StatusCode::kStaleEpoch) {
    at->second.stage = Stage::kAwaitingRing;
    return;
  }
  if (reply.status.reason() == StatusReason::kCannotPropose)
    return ask_proposer(at, reply.status, moment.now, outbox);
  if (!reply.status.ok()) return fail(at, reply.status, moment.now, outbox);
  Result<Record> record =
      reply.record == nullptr ? Result<Record>(empty_record()) : decode_record(*reply.record);
  if (!record.ok() || record->versions.size() != 1)
    return fail(at,
                corruption(cat("key ", display_key(at->second.question.key),
                               ": its proposer sent a malformed record")),
                moment.now, outbox);
  record->versions.front().intent.clear();  // It was placed after this get, in the same round.
  ++statistics_.gets_by_round;
  answer(at, std::move(record->versions.front()), {}, moment, outbox);
}

// ---- Time, rings and links

void RegisterReads::tick(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber number : alarms_.take_due(moment.now)) {
    if (const auto at = reads_.find(number); at != reads_.end()) wake(at, moment.now, outbox);
  }
}

void RegisterReads::wake(Reads::iterator at, Time now, MessageOutbox& outbox) {
  Read& read = at->second;
  if (now >= read.question.deadline) {
    return fail(at,
                unavailable(cat("key ", display_key(read.question.key), ": timed out while it waited for ",
                                environment_.view.names_of(read.awaited))),
                now, outbox);
  }
  if (read.stage == Stage::kAwaitingRing) return begin_again(at, now, outbox);
  set_alarm(at, now);
  if (read.stage == Stage::kProposer) return;
  std::vector<NodeId> answered;
  for (const Answer& one : read.answers) answered.push_back(one.owner);
  if (read.quorum.is_reached_by(answered)) return go_on(at, now, outbox);
  if (read.awaited.size() == 1 && read.awaited.front() != environment_.settings.self) {
    slow_owner_ = read.awaited.front();
    slow_until_ = now + kSlowOwnerMemory;
  }
  const size_t asked_before = read.asked.size();
  ask_the_others(at, outbox);
  if (read.asked.size() > asked_before) environment_.statistics.count_hedged();
}

void RegisterReads::begin_again(Reads::iterator at, Time now, MessageOutbox& outbox) {
  Read read = std::move(reads_.extract(at).mapped());
  begin(std::move(read.asker), std::move(read.question), read.started, now, outbox);
}

template <class Predicate>
void RegisterReads::begin_again_if(Predicate is_void, Time now, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(reads_)) {
    if (const auto at = reads_.find(number); is_void(at->second)) begin_again(at, now, outbox);
  }
}

void RegisterReads::on_ring(Time now, MessageOutbox& outbox) {
  if (planted(Plant::kStaleEpoch)) return;
  begin_again_if([](const Read&) { return true; }, now, outbox);
}

void RegisterReads::on_view(Time now, MessageOutbox& outbox) {
  const auto is_lost = [this](NodeId node) { return !environment_.view.is_reachable(node); };
  begin_again_if(
      [&](const Read& read) { return std::any_of(read.awaited.begin(), read.awaited.end(), is_lost); }, now,
      outbox);
}

void RegisterReads::on_link_restored(NodeId node, Time now, MessageOutbox& outbox) {
  begin_again_if([node](const Read& read) { return has_node(read.awaited, node); }, now, outbox);
}

// ---- Answers to the clients

void RegisterReads::answer(Reads::iterator at, std::optional<Version> state, std::string_view excerpt,
                           Moment moment, MessageOutbox& outbox) {
  if (is_for_proposer(at->second)) {
    Proof proof{std::move(state), {}};
    for (const Answer& one : at->second.answers) {
      if (!has_node(proof.owners, one.owner)) proof.owners.push_back(one.owner);
    }
    return finish_proof(at, std::move(proof), moment.now, outbox);
  }
  finish(at,
         chosen_state_reply(at->second.question, std::move(state), excerpt, environment_.view.ring().epoch(),
                            milliseconds(moment.wall_now)),
         moment.now, outbox);
}

void RegisterReads::fail(Reads::iterator at, Status why, Time now, MessageOutbox& outbox) {
  if (is_for_proposer(at->second)) return finish_proof(at, std::nullopt, now, outbox);
  finish(at, get_failure(at->second.question, std::move(why)), now, outbox);
}

void RegisterReads::fail_all(const Status& why, Time now, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(reads_))
    fail(reads_.find(number), unavailable(why.message()), now, outbox);
}

void RegisterReads::finish(Reads::iterator at, ClientReply reply, Time now, MessageOutbox& outbox) {
  const Read& read = at->second;
  environment_.held_bytes -= read.question.key.size();
  environment_.statistics.count(request_kind_of(read.question), reply.status, now - read.started);
  reply.timing.read = now - read.started;
  if (!read.awaited.empty()) reply.timing.last_owner = read.awaited.front();
  if (reply.status.ok() && !read.answers.empty()) reply.timing.last_owner = read.answers.back().owner;
  name_owner_at_fault(environment_.view, read.question.place.partition, kNoSite, reply);
  environment_.answer(std::get<Requester>(read.asker), std::move(reply), outbox);
  reads_.erase(at);
}

// The callback may begin another get.
void RegisterReads::finish_proof(Reads::iterator at, std::optional<Proof> proof, Time now,
                                 MessageOutbox& outbox) {
  const OnProof done = std::get<OnProof>(std::move(at->second.asker));
  reads_.erase(at);
  done(std::move(proof), now, outbox);
}

}  // namespace ringkv
