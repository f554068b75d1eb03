#include "replication/consistent/register_acceptor.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "replication/atomic/intent.h"
#include "replication/replica/stamp_rules.h"

namespace ringkv {
namespace {

// A step that has waited longer for its key is refused. Closing a boot relies on such a bound
// (BootClosing::kSettles).
constexpr Duration kStepPatience = std::chrono::seconds(4);

RegisterBallot ballot_held_in(const Record& record) {
  RegisterBallot ballot = 0;
  for (const Version& version : record.versions) ballot = std::max(ballot, version.time);
  return ballot;
}

template <class Answer>
Answer outbid_by(RegisterBallot promised) {
  return {.status = unavailable("has promised a higher ballot"), .promised = promised};
}

template <class Answer>
void send_answer(NodeId self, NodeId to, RequestNumber request, Answer answer, MessageOutbox& outbox) {
  answer.request = request;
  answer.replica = self;
  outbox.send(to, std::move(answer));
}

Status too_many_boots() {
  return invalid_argument(cat("its context would name more than ", kContextActorsMax, " runs of nodes"));
}

}  // namespace

bool RegisterAcceptor::may_vote(Partition partition) const {
  if (planted(Plant::kVoteIncomplete)) return true;
  if (parts_.wholeness.is_whole(partition)) return true;
  const Ring& ring = view_.ring();
  return ring.description().change && !ring.description().change->switched &&
         !ring.is_present_owner(view_.self(), partition);
}

std::optional<Record> RegisterAcceptor::copy_at_hand(const Place& place) const {
  constexpr size_t kCopyBytesMax = size_t{64} << 10;
  const Result<std::optional<RecordHead>> head = parts_.store.newest_head_at_hand(place);
  if (!head.ok() || !*head || (*head)->content_bytes > kCopyBytesMax) return std::nullopt;
  if ((*head)->dots.empty()) return Record();
  std::optional<StoredRecord> stored = parts_.store.staged_record(place);
  if (!stored) {
    const Result<Lookup> read = parts_.store.read_cached(place, stored.emplace());
    if (!read.ok() || *read != Lookup::kFound) return std::nullopt;
  }
  Result<Record> record = stored->decode();
  return record.ok() ? std::optional(*std::move(record)) : std::nullopt;
}

// The epoch gate has checked the epoch too, but the ring may have changed while the step waited for its key.
Status RegisterAcceptor::check_may_vote(const Place& place, uint64_t epoch) const {
  bool is_of_other_epoch = epoch != view_.ring().epoch();
  if (planted(Plant::kStaleEpoch)) is_of_other_epoch = false;
  if (is_of_other_epoch)
    return {StatusCode::kStaleEpoch, cat("has moved on to epoch ", view_.ring().epoch())};
  return may_vote(place.partition) ? Status() : unavailable("is still catching up (see `kvctl transfers`)");
}

template <class Answer>
KeyStep RegisterAcceptor::step_for(NodeId from, RequestNumber request, RegisterName& name, Time now) const {
  if (from != view_.self()) name.place = view_.place(name.bucket, name.key);
  return {.place = name.place,
          .key = name.key,
          .deadline = now + kStepPatience,
          .refuse = [self = view_.self(), from, request](const Status& status, MessageOutbox& outbox) {
            send_answer(self, from, request, Answer{.status = status}, outbox);
          }};
}

void RegisterAcceptor::on(NodeId from, RegisterPrepare prepare, Moment moment, MessageOutbox& outbox) {
  KeyStep step = step_for<RegisterPromise>(from, prepare.request, prepare.name, moment.now);
  step.run = [this, from, prepare = std::move(prepare)](const RecordHead&, const Record& held,
                                                        MessageOutbox& out) {
    send_answer(view_.self(), from, prepare.request, promise(prepare, held, out), out);
  };
  parts_.replica.on(std::move(step), moment, outbox);
}

RegisterPromise RegisterAcceptor::promise(const RegisterPrepare& prepare, const Record& held,
                                          MessageOutbox& outbox) {
  const Place& place = prepare.name.place;
  if (Status status = check_may_vote(place, prepare.epoch); !status.ok())
    return {.status = std::move(status)};
  const RegisterBallot promised = std::max(promises_.of(place), ballot_held_in(held));
  if (prepare.ballot <= promised) return outbid_by<RegisterPromise>(promised);
  if (!promises_.promise(place, prepare.ballot)) {
    parts_.store.require_sync();
    outbox.staged();
  }
  if (held.context.vector.empty()) return {};
  auto bytes = std::make_shared<std::string>();
  encode_record(held, {}, 0, *bytes);
  return {.record = std::move(bytes)};
}

void RegisterAcceptor::on(NodeId from, RegisterAccept accept, Moment moment, MessageOutbox& outbox) {
  KeyStep step = step_for<RegisterVote>(from, accept.request, accept.name, moment.now);
  Result<Record> arriving = decode_record(*accept.record);
  if (!arriving.ok()) return step.refuse(arriving.status(), outbox);
  if (arriving->versions.size() != 1 || !is_proposal(arriving->versions.front()) ||
      arriving->context.stripped)
    return step.refuse(corruption("another node asked for a vote on a record that is no proposal"), outbox);
  arriving->context.vector.read_marks_by(&parts_.store.retired());
  step.bytes = std::exchange(accept.record, nullptr)->size();
  step.needs_versions_from = arriving->versions.front().time;
  step.run = [this, from, accept = std::move(accept), arriving = *std::move(arriving)](
                 const RecordHead& newest, const Record& held, MessageOutbox& out) mutable {
    send_answer(view_.self(), from, accept.request, vote(accept, std::move(arriving), newest, held, out),
                out);
  };
  parts_.replica.on(std::move(step), moment, outbox);
}

// A copy of the version may have come by anti-entropy. It is then stored again, as a vote.
RegisterVote RegisterAcceptor::vote(const RegisterAccept& accept, Record arriving, const RecordHead& newest,
                                    const Record& held, MessageOutbox& outbox) {
  const Place& place = accept.name.place;
  if (Status status = check_may_vote(place, accept.epoch); !status.ok()) return {.status = std::move(status)};
  Version& version = arriving.versions.front();
  const RegisterBallot promised = std::max(promises_.of(place), ballot_held_in(held));
  if (version.time < promised) return outbid_by<RegisterVote>(promised);
  const bool is_held = std::ranges::contains(newest.dots, version.dot);
  if (!is_held &&
      (held.context.covers(version.dot) || parts_.store.floor_covers(place.partition, version.dot)))
    return outbid_by<RegisterVote>(parts_.store.highest_time());
  if (!puts_refused_.empty() && version.revision == version.time &&
      needs_disk_space(accept.name.bucket, version))
    return {.status = out_of_space(puts_refused_)};
  version.source = Source::kPut;
  arriving.context.join(held.context);
  shorten(arriving.context, arriving.versions);
  if (!within_limits(arriving)) return {.status = too_many_boots()};
  store_synced(place, parts_.store.encoded(place, accept.name.key, arriving), newest, outbox);
  return {};
}

void RegisterAcceptor::on(RegisterStamp stamp, Moment moment, MessageOutbox& outbox) {
  KeyStep step = step_for<RegisterVote>(view_.self(), stamp.request, stamp.name, moment.now);
  step.deadline = std::min(step.deadline, stamp.deadline);
  step.bytes = stamp.version.value.size() + stamp.version.intent.size();
  step.needs_versions_from = stamp.version.time;
  step.run = [this, stamp = std::move(stamp)](const RecordHead& newest, Record held, MessageOutbox& out) {
    send_answer(view_.self(), view_.self(), stamp.request, this->stamp(stamp, newest, std::move(held), out),
                out);
  };
  parts_.replica.on(std::move(step), moment, outbox);
}

// The stamp is the proposer's own vote, so the same rule decides it.
RegisterVote RegisterAcceptor::stamp(const RegisterStamp& stamp, const RecordHead& newest, Record held,
                                     MessageOutbox& outbox) {
  const auto& [bucket, key, place] = stamp.name;
  if (Status status = check_may_vote(place, stamp.epoch); !status.ok()) return {.status = std::move(status)};
  const RegisterBallot ballot = stamp.version.time;
  if (ballot < promises_.of(place) || ballot <= ballot_held_in(held))
    return outbid_by<RegisterVote>(parts_.store.highest_time());
  Stamp proposal{stamp.version, std::nullopt};
  proposal.version.dot = parts_.store.next_dot();
  proposal.version.source = Source::kPut;
  held.context.join(stamp.seen);
  const Record after = stamped(std::move(held), proposal, Conflict::kLastWriterWins);
  if (!within_limits(after)) return {.status = too_many_boots()};
  if (!stamp.may_exceed_group) {
    Status fits = check_group_size({.place = place, .bucket = bucket, .key = key}, newest, after,
                                   parts_.store, parts_.leaf_limits);
    if (!fits.ok()) return {.status = std::move(fits)};
  }
  EncodedRecord encoded = parts_.store.encoded(place, key, after);
  outbox.send(view_.self(), RegisterStamped{stamp.request, encoded.bytes, proposal.version.dot});
  store_synced(place, std::move(encoded), newest, outbox);
  return {};
}

void RegisterAcceptor::on(RegisterBury bury, Moment moment, MessageOutbox& outbox) {
  KeyStep step{.place = bury.name.place, .key = bury.name.key, .deadline = moment.now + kStepPatience};
  step.refuse = [](const Status&, MessageOutbox&) {};  // The sweeper asks again.
  step.run = [this, bury = std::move(bury), moment](const RecordHead& newest, const Record& held,
                                                    MessageOutbox& out) {
    this->bury(bury, newest, held, moment, out);
  };
  parts_.replica.on(std::move(step), moment, outbox);
}

// The tombstone has the marker's ballot as its time, so it can't replace a later write. The other owners get
// it at once, as anti-entropy would bring it.
void RegisterAcceptor::bury(const RegisterBury& bury, const RecordHead& newest, const Record& held,
                            Moment moment, MessageOutbox& outbox) {
  if (held.versions.size() != 1 || held.versions.front().dot != bury.marker) return;
  const auto& [bucket, key, place] = bury.name;
  Version tombstone{
      .dot = parts_.store.next_dot(), .kind = VersionKind::kTombstone, .time = held.versions.front().time};
  if (planted(Plant::kTombstoneNewTime)) tombstone.time = promises_.next_ballot(moment.wall_now);
  const Record after = stamped(held, {tombstone, std::nullopt}, Conflict::kLastWriterWins);
  if (!within_limits(after)) return;
  const EncodedRecord encoded = parts_.store.encoded(place, key, after);
  store_synced(place, encoded, newest, outbox);
  for (const NodeId owner : view_.holders_of(place.partition)) {
    if (owner == view_.self() || !view_.is_reachable(owner)) continue;
    outbox.send(owner, ReplicaPut{.bucket = bucket,
                                  .key = key,
                                  .record = encoded.bytes,
                                  .conflict = Conflict::kLastWriterWins,
                                  .source = Source::kAntiEntropy,
                                  .sync = false,
                                  .deadline = moment.now + kStepPatience});
  }
}

void RegisterAcceptor::store_synced(const Place& place, EncodedRecord record, const RecordHead& newest,
                                    MessageOutbox& outbox) {
  parts_.store.stage(place, std::move(record), newest);
  parts_.store.require_sync();
  outbox.staged();
}

}  // namespace ringkv
