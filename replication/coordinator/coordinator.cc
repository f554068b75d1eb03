#include "replication/coordinator/coordinator.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/limits.h"
#include "base/plants.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/partial_read.h"
#include "base/requests/revision_context.h"
#include "base/text.h"
#include "replication/coordinator/answers.h"
#include "replication/coordinator/reads/scan_question.h"
#include "replication/coordinator/restore_rules.h"
#include "storage/record/record_codec.h"

namespace ringkv {
namespace {

constexpr Duration kExplainTimeout = std::chrono::milliseconds(800);

Moment moment_of(const Arrival& arrival) { return {arrival.now, arrival.wall_now}; }

// A client's retry that is turned away before anybody has looked for its first try, or shut that out.
Status unchecked(const Arrival& arrival, const ClientPut& put, const Status& why) {
  if (!put.first_tried || arrival.requester.forwarded_by) return why;
  return unknown_outcome_of(put.key, {put.operation, put.first_tried}, why.message());
}

// Of an operation that this life has refused. One life decides when it is tried again: the one that its
// client names, which hands it on as a first try if it is no owner. Were there two, both could stamp it.
bool begins_anew(const Arrival& arrival, const ClientPut& put, Boot boot) {
  return arrival.requester.forwarded_by ? !put.first_tried : put.first_tried == boot;
}

// A full disk still takes those.
bool only_removes(const ClientPut& put) {
  const auto* encoded = std::get_if<EncodedUpdate>(&put.change);
  if (encoded == nullptr) return put.is_delete();
  const Result<Update> update = decode_update(encoded->bytes);
  return update.ok() &&
         std::all_of(update->operations.begin(), update->operations.end(), [](const Operation& operation) {
           return operation.kind == Operation::Kind::kDelete || is_read(operation) || is_bound(operation);
         });
}

// A decided atomic write must be finished, however busy the node is.
bool finishes_atomic_write(const ClientPut& put) { return put.step && !put.step->places(); }

}  // namespace

Load Coordinator::load(const Arrival& arrival) const {
  return {.requests = under_way(),
          .requests_max = environment_.settings.bounds.requests_max,
          .held_bytes = environment_.held_bytes + arrival.backlog_bytes,
          .held_bytes_max = environment_.settings.bounds.held_bytes_max};
}

void Coordinator::on(const Arrival& arrival, ClientPut&& put, MessageOutbox& outbox) {
  const Result<const BucketDescription*> bucket = check_put(environment_.view.ring().description(), put);
  if (!bucket.ok())
    return environment_.answer(arrival.requester, refusal(unchecked(arrival, put, bucket.status())), outbox);
  const std::string stored = (*bucket)->stored_name();
  Place place =
      environment_.view.place(stored, put.key, put.hashes && stored == put.bucket ? &*put.hashes : nullptr);
  environment_.settings.replica->prefetch_for_write(place);
  if (!arrival.requester.forwarded_by && !arrival.is_for_typed_value && !put.is_atomic() && !put.is_run() &&
      !finishes_atomic_write(put))
    hot_keys_.count({put.step ? (*bucket)->name : put.bucket, put.key, true}, place, arrival.wall_now);
  if (put.is_atomic() && only_reads(atomic_entries(put))) put.operation = {};  // It may simply run again.
  // First of all: a retry must not be refused as if nothing had been written.
  if (answered_as_retry(arrival, put, **bucket, place, outbox)) return;
  if (put.is_atomic()) {
    // Its steps need the same room again.
    if (Status room = check_room(load(arrival), 2 * bytes_of(put)); !room.ok())
      return environment_.refuse(arrival, put, place.tag, std::move(room), outbox);
    return atomic_writes_->write(arrival, std::move(put), outbox);
  }
  const Result<RequestScope> scope = scope_of(environment_.view, **bucket, put.scope);
  if (!scope.ok()) return environment_.refuse(arrival, put, place.tag, scope.status(), outbox);
  route(arrival, std::move(put), **bucket, std::move(place), *scope, {}, {}, outbox);
}

void Coordinator::route(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket,
                        Place&& place, RequestScope scope, std::vector<NodeId> declined, Status refused,
                        MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const Ring& ring = view.ring();
  const std::span<const uint16_t> owners = ring.read_list(place.partition);
  const auto is_self = [&](uint16_t owner) { return ring.member(owner).node == environment_.settings.self; };
  const bool is_owner = std::any_of(owners.begin(), owners.end(), is_self);
  const bool is_forwarded = arrival.requester.forwarded_by && declined.empty();
  if (!is_owner && is_forwarded) {
    return environment_.answer(
        arrival.requester,
        refusal({StatusCode::kStaleEpoch, cat("key ", display_key(put.key), " has other owners in epoch ",
                                              environment_.view.ring().epoch())}),
        outbox);
  }
  // Its client may have given up and written the key again.
  if (arrival.now >= arrival.deadline) {
    const Status why =
        unavailable(cat("key ", display_key(put.key), ": timed out while it waited for ",
                        environment_.view.name_of(environment_.settings.self), "; nothing was written"));
    return environment_.refuse(arrival, put, place.tag, why, outbox);
  }
  if (Status room = check_room(load(arrival), bytes_of(put)); !room.ok() && !finishes_atomic_write(put))
    return environment_.refuse(arrival, put, place.tag, std::move(room), outbox);
  // Conditions are exact, and no update undoes another write, as long as one owner stamps all writes of a
  // key.
  std::optional<RingView::Route> first =
      is_forwarded ? RingView::Route{view.self()} : route_to_first_owner(bucket, place, scope, declined);
  const bool is_first = first && first->owner == view.self();
  bool takes_updates = !is_first && puts_.takes_updates(bucket.stored_name());
  if (planted(Plant::kPutAtAnyOwner)) takes_updates = false;
  const bool needs_first_owner = takes_updates || put.traits().stamped_by == StampedBy::kFirstOwner ||
                                 arrival.is_for_typed_value || bucket.is_consistent() || !declined.empty();
  if (is_first || (is_owner && !needs_first_owner)) {
    refused = check_may_stamp(put, bucket, place, scope);
    bool is_register = bucket.is_consistent();
    if (planted(Plant::kRunOfRegisters) && put.is_run()) is_register = false;
    if (refused.ok() && is_register)
      return registers_->write(arrival, std::move(put), bucket, std::move(place), outbox);
    if (refused.ok()) {
      if (planted(Plant::kImportWithoutRead) && std::holds_alternative<EncodedImport>(put.change))
        put.read_first = false;
      bool stamps_updates = is_first;
      if (planted(Plant::kStampTypedAnywhere)) stamps_updates = true;
      return puts_.start(arrival, std::move(put), bucket, std::move(place), scope, stamps_updates, outbox);
    }
    // Only the node that the client has asked tries the next owner.
    bool tries_next = !is_forwarded;
    if (planted(Plant::kRefuseWhenFull)) tries_next = false;
    if (!tries_next) return environment_.refuse(arrival, put, place.tag, std::move(refused), outbox);
    declined.push_back(view.self());
    first = route_to_first_owner(bucket, place, scope, declined);
  }
  if (first) return forwards_.start(arrival, {.body = std::move(put)}, *first, std::move(declined), outbox);
  if (refused.ok()) {
    refused = unavailable(cat("key ", display_key(put.key), ": none of its owners ",
                              view.names_of(view.owners_of(place.partition, scope.site)),
                              " can be reached; nothing was written"));
  }
  environment_.refuse(arrival, put, place.tag, std::move(refused), outbox);
}

// A consistent bucket needs no relay, because its registers are safe with two proposers.
std::optional<RingView::Route> Coordinator::route_to_first_owner(const BucketDescription& bucket,
                                                                 const Place& place, RequestScope scope,
                                                                 const std::vector<NodeId>& declined) const {
  const RingView& view = environment_.view;
  if (!bucket.is_consistent()) return view.route_to_first_owner(place.partition, scope.site, declined);
  const std::optional<NodeId> first = view.first_owner(place.partition, scope.site, declined);
  return first ? std::optional(RingView::Route{*first}) : std::nullopt;
}

Status Coordinator::check_may_stamp(const ClientPut& put, const BucketDescription& bucket, const Place& place,
                                    RequestScope scope) const {
  if (!puts_refused_.empty() && !only_removes(put))
    return out_of_space(cat("key ", display_key(put.key), " is not stored: ", puts_refused_));
  Status status = bucket.is_consistent() ? registers_->check_may_propose(place, put.key)
                                         : environment_.view.check_fit_to_stamp(place.partition, scope.site);
  if (status.ok() && put.is_run()) status = environment_.settings.replica->check_stamps_runs(place.partition);
  return status.ok() ? Status() : status.with_message(status.message() + "; nothing was written");
}

void Coordinator::forward(const Arrival& arrival, ClientRequest request, NodeId to, MessageOutbox& outbox) {
  Status status = check_room(load(arrival), 0);
  if (status.ok() && !environment_.view.answers(to)) status = environment_.view.unreachable(to);
  if (!status.ok()) return environment_.answer(arrival.requester, refusal(std::move(status)), outbox);
  forwards_.start(arrival, std::move(request), {to}, {}, outbox);
}

void Coordinator::relay(const Arrival& arrival, ClientPut&& put, NodeId owner, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const bool is_other_member =
      owner != view.self() && view.ring().description().find_member(owner) != nullptr;
  Status status = check_room(load(arrival), bytes_of(put));
  if (status.ok() && !(is_other_member && view.is_reachable(owner))) status = view.unreachable(owner);
  if (!status.ok()) return environment_.answer(arrival.requester, refusal(std::move(status)), outbox);
  forwards_.relay(arrival, std::move(put), owner, outbox);
}

void Coordinator::on(const Arrival& arrival, ForwardedRequest request, MessageOutbox& outbox) {
  auto* put = std::get_if<ClientPut>(&request.body.body);
  if (put != nullptr && request.relay_to) return relay(arrival, std::move(*put), request.relay_to, outbox);
  if (put != nullptr) return on(arrival, std::move(*put), outbox);
  environment_.answer(arrival.requester,
                      refusal(invalid_argument("only puts are forwarded to the owner of a key")), outbox);
}

void Coordinator::on(ForwardedReply reply, Moment moment, MessageOutbox& outbox) {
  std::optional<Forwards::Returned> returned = forwards_.on(std::move(reply), moment.now, outbox);
  if (returned) take_back(*returned, moment, outbox);
}

// Nothing was stamped. The put begins anew if its target had a newer ring, or if its key holds a typed value.
// If its target had no room or could not propose, the next owner may do better.
void Coordinator::take_back(const ReturnedPut& returned, Moment moment, MessageOutbox& outbox) {
  for (const Requester& requester : returned.requesters) {
    const Arrival arrival{.requester = requester,
                          .deadline = returned.deadline,
                          .now = moment.now,
                          .wall_now = moment.wall_now,
                          .is_for_typed_value = returned.is_for_typed_value};
    const OperationTable::Entry* known = environment_.operations.find(scoped_operation(returned.put));
    const bool under_way = known != nullptr && known->outcome == OperationTable::Outcome::kUnderWay;
    if (returned.full.empty() || under_way) {
      on(arrival, ClientPut(returned.put), outbox);
    } else {
      hand_on_again(arrival, returned, outbox);
    }
  }
}

void Coordinator::hand_on_again(const Arrival& arrival, const Forwards::Returned& returned,
                                MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const KeyTag tag = key_tag_of(returned.put.bucket, returned.put.key);
  const Result<const BucketDescription*> bucket = check_put(view.ring().description(), returned.put);
  const Result<RequestScope> scope =
      bucket.ok() ? scope_of(view, **bucket, returned.put.scope) : Result<RequestScope>(bucket.status());
  if (!scope.ok()) return environment_.refuse(arrival, returned.put, tag, scope.status(), outbox);
  route(arrival, ClientPut(returned.put), **bucket, view.place((*bucket)->stored_name(), returned.put.key),
        *scope, returned.full, returned.why_full, outbox);
}

bool Coordinator::answered_as_retry(const Arrival& arrival, const ClientPut& put,
                                    const BucketDescription& bucket, const Place& place,
                                    MessageOutbox& outbox) {
  if (!put.operation) return false;
  if (environment_.operations.find(scoped_operation(put)) != nullptr) {
    return answered_from_table(arrival, put, bucket, place, outbox);
  }
  if (!put.first_tried && !environment_.operations.was_overtaken(scoped_operation(put))) return false;
  // The boot that it was sent to first would know it, had it come; only one that may have forgotten it, or
  // another boot, can't tell a try that never came from one that was superseded.
  const bool is_first_boot = put.first_tried == environment_.settings.boot;
  if (is_first_boot && !environment_.operations.may_have_forgotten(scoped_operation(put))) {
    environment_.operations.note_overtaken(scoped_operation(put));
    return false;
  }
  if (planted(Plant::kRestampForgottenUpdate) && put.traits().has_results()) return false;
  if (planted(Plant::kRetryRunsAgain) && put.is_atomic()) return false;
  if (is_first_boot) environment_.statistics.count_retry_forgotten();
  // From now on this life has spoken of it, and may be named as the one that knows: it must never stamp it.
  environment_.operations.begin(scoped_operation(put),
                                {.request = environment_.numbers.next(),
                                 .key = place.tag,
                                 .outcome = OperationTable::Outcome::kUnknown,
                                 .seen = {}},
                                arrival.deadline);
  read_for_retry(arrival, put, bucket, place, outbox);
  return true;
}

bool Coordinator::answered_from_table(const Arrival& arrival, const ClientPut& put,
                                      const BucketDescription& bucket, const Place& place,
                                      MessageOutbox& outbox) {
  const OperationTable::Entry known = *environment_.operations.find(scoped_operation(put));
  const auto answer = [&](ClientReply reply) {
    environment_.answer(arrival.requester, std::move(reply), outbox);
    return true;
  };
  if (known.key != place.tag) {
    return answer(refusal(invalid_argument(
        cat("key ", display_key(put.key), ": this operation id belongs to a put of another key"))));
  }
  switch (known.outcome) {
    case OperationTable::Outcome::kUnderWay:
      if (bucket.is_consistent() && registers_->add_requester(place, known.request, arrival.requester))
        return true;
      if (atomic_writes_ != nullptr && atomic_writes_->add_requester(known.request, arrival.requester))
        return true;
      if (!puts_.add_requester(known.request, arrival.requester)) {
        forwards_.add_requester(known.request, arrival.requester);
      }
      return true;
    case OperationTable::Outcome::kApplied: {
      if (must_be_written_anew(put, bucket)) break;
      const RingView& view = environment_.view;
      ClientReply reply;
      PutReceipt repeated =
          receipt(view, chosen_by(known.acknowledged, view.owners_of(place.partition)), known.synced);
      if (const std::optional<uint64_t> revision = revision_in(known.seen)) {
        repeated.context = Context(known.seen);
        repeated.revision = *revision;
      }
      reply.body = std::move(repeated);
      reply.seen = known.seen;
      if (put.traits().has_results())
        reply.outcome = environment_.operations.outcome_of(scoped_operation(put));
      if (put.traits().has_results() && reply.outcome.empty() && !put.is_atomic()) break;
      return answer(std::move(reply));
    }
    case OperationTable::Outcome::kRefused:
      if (begins_anew(arrival, put, environment_.settings.boot)) {
        environment_.operations.forget(scoped_operation(put));
        return false;
      }
      // A first try that comes late, on a connection that its client has given up: he has been told that
      // nothing was written.
      if (!put.first_tried) return answer(refusal(unavailable("this operation was refused before")));
      // The life that it names may have handed it to another owner since. And this one speaks of it now.
      environment_.operations.decide(scoped_operation(put), OperationTable::Outcome::kUnknown, 0, {});
      break;
    case OperationTable::Outcome::kUnknown:
      break;
  }
  read_for_retry(arrival, put, bucket, place, outbox);
  return true;
}

// Whether the operation was applied stands in the record, as long as its version is there.
void Coordinator::read_for_retry(const Arrival& arrival, const ClientPut& put,
                                 const BucketDescription& bucket, const Place& place, MessageOutbox& outbox) {
  if (put.is_atomic()) return atomic_writes_->look_for(arrival, put, outbox);
  if (must_be_written_anew(put, bucket)) {
    const Status why =
        unknown_outcome(cat("key ", display_key(put.key), ": its answer was lost; import it again"));
    return environment_.answer(arrival.requester, refusal(why), outbox);
  }
  std::string outcome =
      put.traits().has_results() ? environment_.operations.outcome_of(scoped_operation(put)) : "";
  if (put.traits().has_results() && outcome.empty()) {
    const OperationName name{put.operation, put.first_tried ? put.first_tried : environment_.settings.boot};
    return environment_.answer(
        arrival.requester,
        refusal(unknown_outcome(cat("key ", display_key(put.key),
                                    ": the update may have been applied, but this node does not have its "
                                    "results; get the key to see"))
                    .with_reason(StatusReason::kOutcomeLost)
                    .with_operation_id(to_text(name))),
        outbox);
  }
  const Result<RequestScope> scope = scope_of(environment_.view, bucket, put.scope);
  if (!scope.ok()) {
    const OperationName name{put.operation, put.first_tried ? put.first_tried : environment_.settings.boot};
    return environment_.answer(arrival.requester,
                               refusal(unknown_outcome_of(put.key, name, scope.status().message())), outbox);
  }
  start_get(
      arrival,
      {.purpose = ForRetriedPut{.operation = put.operation,
                                .first_tried = put.first_tried ? put.first_tried : environment_.settings.boot,
                                .w = put.w,
                                .api_token = put.token,
                                .outcome = std::move(outcome)},
       .bucket = bucket.stored_name(),
       .key = put.key,
       .place = place,
       .conflict = conflict_of(bucket),
       .deadline = arrival.deadline,
       .is_consistent = bucket.is_consistent(),
       .scope = *scope},
      outbox);
}

void Coordinator::on(const Arrival& arrival, const ClientGet& get, MessageOutbox& outbox) {
  const Result<const BucketDescription*> bucket =
      check_target(environment_.view.ring().description(), get.bucket, get.key);
  if (!bucket.ok()) return environment_.answer(arrival.requester, refusal(bucket.status()), outbox);
  if ((*bucket)->is_consistent() && get.r != 0)
    return environment_.answer(arrival.requester, refusal(not_for_consistent_bucket(get.bucket, "--r")),
                               outbox);
  const Result<RequestScope> scope = scope_of(environment_.view, **bucket, get.scope);
  if (!scope.ok()) return environment_.answer(arrival.requester, refusal(scope.status()), outbox);
  Place place = environment_.view.place((*bucket)->stored_name(), get.key);
  // The answer to a get with `seen` or `wants_confirmation` is only for its own client, so it shares no read.
  const bool is_hot = !get.is_for_watch && hot_keys_.count({get.bucket, get.key}, place, arrival.wall_now) &&
                      get.seen.empty() && !get.wants_confirmation;
  std::string seen =
      get.seen.empty() ? "" : shortened_client_context(get.seen, environment_.settings.retired, place.tag);
  using Shows = ForClient::Shows;
  const Shows shows = get.joined ? Shows::kJoinedValue : get.values ? Shows::kValues : Shows::kExistence;
  start_get(arrival,
            {.purpose = ForClient{.shows = shows,
                                  .r = get.r,
                                  .is_hot = is_hot,
                                  .seen = std::move(seen),
                                  .wants_confirmation = get.wants_confirmation,
                                  .is_for_watch = get.is_for_watch,
                                  .reads_own_copy = get.reads_own_copy,
                                  .reads = reads_of(get)},
             .bucket = (*bucket)->stored_name(),
             .key = get.key,
             .place = std::move(place),
             .conflict = conflict_of(**bucket),
             .deadline = arrival.deadline,
             .is_consistent = (*bucket)->is_consistent(),
             .scope = *scope},
            outbox);
}

void Coordinator::on(const Arrival& arrival, const ClientLocalGet& get, MessageOutbox& outbox) {
  const RingDescription& ring = environment_.view.ring().description();
  const Result<const BucketDescription*> bucket = check_target(ring, get.bucket, get.key);
  if (!bucket.ok()) return environment_.answer(arrival.requester, refusal(bucket.status()), outbox);
  const Member* member = ring.find_member(get.node);
  if (member == nullptr) {
    return environment_.answer(
        arrival.requester,
        refusal(invalid_argument(cat("no member of the ring is named ", display_key(get.node)))), outbox);
  }
  start_get(arrival,
            {.purpose = ForLocalGet{member->node},
             .bucket = (*bucket)->stored_name(),
             .key = get.key,
             .place = environment_.view.place((*bucket)->stored_name(), get.key),
             .conflict = conflict_of(**bucket),
             .deadline = arrival.deadline},
            outbox);
}

void Coordinator::on(const Arrival& arrival, const ClientExplain& explain, MessageOutbox& outbox) {
  const Result<const BucketDescription*> bucket =
      check_target(environment_.view.ring().description(), explain.bucket, explain.key);
  if (!bucket.ok()) return environment_.answer(arrival.requester, refusal(bucket.status()), outbox);
  start_get(arrival,
            {.purpose = ForExplain(),
             .bucket = (*bucket)->stored_name(),
             .key = explain.key,
             .place = environment_.view.place((*bucket)->stored_name(), explain.key),
             .conflict = conflict_of(**bucket),
             .deadline = std::min(arrival.deadline, arrival.now + kExplainTimeout)},
            outbox);
}

void Coordinator::get_chosen_version(const Arrival& arrival, std::string_view bucket, std::string_view key,
                                     MessageOutbox& outbox) {
  start_get(arrival,
            {.purpose = ForChosenVersion(),
             .bucket = std::string(bucket),
             .key = std::string(key),
             .place = environment_.view.place(bucket, key),
             .deadline = arrival.deadline,
             .is_consistent = true},
            outbox);
}

void Coordinator::start_get(const Arrival& arrival, GetRequest::Question&& question, MessageOutbox& outbox) {
  if (Status status = check_room(load(arrival), question.key.size()); !status.ok()) {
    return environment_.answer(arrival.requester, get_failure(question, std::move(status)), outbox);
  }
  if (question.is_consistent) return registers_->read(arrival, std::move(question), outbox);
  if (const std::optional<OwnCopy> copy = read_sole_copy(environment_, question, arrival.now)) {
    GetResult result{.context = Context(encode_client_context(copy->record, copy->mark, question.place.tag)),
                     .epoch = environment_.view.ring().epoch()};
    ClientReply reply =
        client_reply(question, copy->record, {}, std::move(result), milliseconds(arrival.wall_now));
    return environment_.answer_at_once(arrival.requester, request_kind_of(question), std::move(reply),
                                       outbox);
  }
  if (question.is_hot() && environment_.settings.coalesce_gets)
    return shared_gets_.start(arrival.requester, std::move(question), moment_of(arrival), outbox);
  gets_.start(arrival.requester, std::move(question), moment_of(arrival), outbox);
}

void Coordinator::start_scan(const Arrival& arrival, const ClientScan& scan, std::shared_ptr<ScannedCut> cut,
                             MessageOutbox& outbox) {
  Result<ScanRequest::Question> question =
      scan_question(scan, cut ? cut->view(environment_.view) : environment_.view);
  Status status = question.ok() ? check_room(load(arrival), bytes_of(scan)) : question.status();
  if (!status.ok()) return environment_.answer(arrival.requester, refusal(std::move(status)), outbox);
  question->deadline = arrival.deadline;
  question->retired = environment_.settings.retired;
  question->cut = std::move(cut);
  scans_.start(arrival.requester, *std::move(question), moment_of(arrival), outbox);
}

void Coordinator::on(PutStamped stamped, Moment moment, MessageOutbox& outbox) {
  puts_.on(std::move(stamped), moment, outbox);
}

void Coordinator::on(const StampPutAck& ack, Moment moment, MessageOutbox& outbox) {
  puts_.on(ack, moment, outbox);
}

void Coordinator::on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox) {
  if (ack.status.code() == StatusCode::kStaleEpoch) environment_.statistics.count_stale_epoch();
  if (!puts_.on(ack, moment, outbox)) gets_.on(ack, moment, outbox);
  shared_gets_.advance(moment, outbox);
}

void Coordinator::on(ReplicaGetReply&& reply, Moment moment, MessageOutbox& outbox) {
  if (reply.status.code() == StatusCode::kStaleEpoch) environment_.statistics.count_stale_epoch();
  const RetiredBoots* retired = environment_.settings.retired;
  reply.record.context.vector.read_marks_by(retired);
  reply.floor.read_marks_by(retired);
  for (ReplicaGetReply::HeldHint& hint : reply.hints) hint.record.context.vector.read_marks_by(retired);
  if (!puts_.on(reply, moment, outbox)) gets_.on(std::move(reply), moment, outbox);
  shared_gets_.advance(moment, outbox);
}

void Coordinator::on(ReplicaScanReply reply, Moment moment, MessageOutbox& outbox) {
  if (reply.status.code() == StatusCode::kStaleEpoch) environment_.statistics.count_stale_epoch();
  for (ReplicaScanReply::PartitionFloor& floor : reply.floors)
    floor.floor.read_marks_by(environment_.settings.retired);
  scans_.on(std::move(reply), moment, outbox);
}

void Coordinator::set_ring(const Ring& ring, Moment moment, MessageOutbox& outbox) {
  environment_.view.set_ring(ring);
  environment_.operations.forget_who_acknowledged();
  environment_.gaps.on_ring();
  puts_.on_ring(moment, outbox);
  gets_.on_ring(moment, outbox);
  shared_gets_.advance(moment, outbox);
  scans_.on_ring(moment, outbox);
  for (Forwards::Returned& returned : forwards_.on_ring(moment.now, outbox)) {
    take_back(returned, moment, outbox);
  }
}

void Coordinator::set_view(const ClusterView& view, Moment moment, MessageOutbox& outbox) {
  environment_.gaps.on_view(view, moment.now);
  environment_.view.set_view(view);
  puts_.on_view(moment, outbox);
  gets_.on_view(moment, outbox);
  shared_gets_.advance(moment, outbox);
  scans_.on_view(moment, outbox);
  for (const ReturnedPut& returned : forwards_.on_view(moment.now, outbox))
    take_back(returned, moment, outbox);
}

void Coordinator::on_link_restored(NodeId node, Moment moment, MessageOutbox& outbox) {
  environment_.gaps.note_gap(node, moment.now);
  puts_.on_link_restored(node, moment, outbox);
  gets_.on_link_restored(node, outbox);
  scans_.on_link_restored(node, outbox);
  forwards_.on_link_restored(node, moment.now, outbox);
}

void Coordinator::on_boot(NodeId node, Moment moment, MessageOutbox& outbox) {
  puts_.on_boot(node, moment, outbox);
}

void Coordinator::tick(Moment moment, MessageOutbox& outbox) {
  puts_.tick(moment, outbox);
  gets_.tick(moment, outbox);
  RequestNumbers& numbers = environment_.numbers;
  for (const RequestNumber request : numbers.take_due(moment.now)) wake(request, moment, outbox);
  shared_gets_.tick(moment, outbox);
  if (numbers.alarms() > 4 * under_way() + 16'384) {
    numbers.forget_alarms_unless([this](RequestNumber request) {
      return gets_.contains(request) || scans_.contains(request) || forwards_.contains(request);
    });
  }
  environment_.operations.tick(moment.now);
}

void Coordinator::wake(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  gets_.wake(request, moment, outbox);
  scans_.wake(request, moment, outbox);
  forwards_.expire(request, moment.now, outbox);
}

void Coordinator::fail_all(const Status& why, Time now, MessageOutbox& outbox) {
  puts_.fail_all(why, {now}, outbox);
  gets_.fail_all(why, outbox);
  shared_gets_.fail_all(why, outbox);
  scans_.fail_all(why, outbox);
  forwards_.fail_all(why, now, outbox);
}

}  // namespace ringkv
