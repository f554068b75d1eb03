#include "replication/coordinator/puts.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/text.h"
#include "replication/coordinator/admission.h"
#include "replication/coordinator/answers.h"
#include "replication/coordinator/restore_rules.h"
#include "replication/protocol/owner_at_fault.h"
#include "storage/typed/renewed_values.h"

namespace ringkv {
namespace {

using Waiting = PutRequest::Waiting;
using Checking = PutRequest::Checking;
using Reading = PutRequest::Reading;
using Updating = PutRequest::Updating;
using Stamping = PutRequest::Stamping;
using Replicating = PutRequest::Replicating;

bool reads_versions(const ClientPut& put) {
  return put.read_first || put.traits().read_first == ReadFirst::kVersions;
}

// Such an update either reads later, or is part of its carrier.
bool waits_or_rides(const PutRequest& put) {
  const auto* updating = std::get_if<Updating>(&put.stage());
  return updating != nullptr && updating->role != Updating::Role::kOnItsOwn;
}

RequestTiming timing_of(const PutRequest& put, NodeId self, Time now) {
  const auto* replicating = std::get_if<Replicating>(&put.stage());
  if (replicating == nullptr) {
    const auto* reading = std::get_if<Reading>(&put.stage());
    const bool awaits_owner = reading != nullptr && !reading->answers.waiting().empty();
    return {.read = now - put.started(),
            .last_owner = awaits_owner           ? reading->answers.waiting().front()
                          : put.may_be_written() ? self
                                                 : NodeId()};
  }
  const PutCopies& copies = replicating->copies;
  const auto last_of = [](const std::vector<NodeId>& nodes) {
    return nodes.empty() ? NodeId() : nodes.back();
  };
  return {.read = copies.sent() - put.started(),
          .write = now - copies.sent(),
          .last_owner = copies.reached() ? last_of(copies.held_by()) : last_of(copies.owners_without())};
}

}  // namespace

void Puts::start(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket, Place&& place,
                 RequestScope scope, bool stamps_updates, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const Result<WriteTargets> targets = write_targets(view, place.partition, put.w, bucket, scope);
  const bool stand_ins = environment_.settings.hints && !put.primary && !put.is_run();
  if (Status status = targets.ok() ? check_reachable(view, put.key, *targets, stand_ins) : targets.status();
      !status.ok())
    return environment_.refuse(arrival, put, place.tag, std::move(status), outbox);

  const bool declines_typed =
      !stamps_updates && !put.context && put.traits().stamped_by != StampedBy::kFirstOwner;
  auto original = declines_typed ? std::make_unique<ClientPut>(put) : nullptr;
  const size_t bytes = bytes_of(put);
  Result<StampDraft> draft = draft_stamp(put, {arrival,
                                               bucket,
                                               place,
                                               environment_.clock_doubt,
                                               environment_.settings.durability,
                                               environment_.settings.programs,
                                               {view.ring().partitions(), environment_.settings.token}});
  if (!draft.ok()) return environment_.refuse(arrival, put, place.tag, draft.status(), outbox);
  draft->stamp.declines_typed = declines_typed;

  // A put that has been elsewhere has an entry in the table of operations, which must learn its outcome.
  const bool may_be_repeated = !put.is_sent_once || put.first_tried || arrival.requester.forwarded_by;
  environment_.held_bytes += bytes;
  const RequestNumber request =
      puts_.add([this] { return environment_.numbers.next(); }, arrival.requester,
                PutRequest::Asked{.bucket = draft->stamp.bucket,
                                  .key = std::move(put.key),
                                  .place = std::move(place),
                                  .conflict = draft->stamp.conflict,
                                  .w = put.w,
                                  .primary = put.primary,
                                  .sync = draft->stamp.sync,
                                  .deadline = arrival.deadline,
                                  .operation = may_be_repeated ? put.operation : OperationId(),
                                  .held_bytes = bytes,
                                  .counted_as = put.is_delete() ? RequestKind::kDelete : RequestKind::kPut,
                                  .api_token = put.token,
                                  .scope = scope,
                                  .is_run = put.is_run(),
                                  .reads_versions = reads_versions(put),
                                  .is_of_restore = put.is_of_restore()},
                arrival.now);
  puts_.at(request).original() = std::move(original);
  wake_at(request, arrival.deadline);
  enter_operation(request);

  const Moment moment{arrival.now, arrival.wall_now};
  if (draft->update) return start_update(request, *std::move(draft), moment, outbox);
  if (take_permits(request, moment, outbox)) return begin_put(request, *std::move(draft), moment, outbox);
  puts_.at(request).stage() = Waiting{*std::move(draft)};
}

bool Puts::take_permits(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  const PutRequest::Asked& asked = put.asked();
  CHECK(put.write_number() == 0);
  const Permits::Wait wait =
      permits_.ask_for(asked.bucket, asked.place.partition, asked.scope.site, moment.now, outbox);
  const Time patient_until = std::max(put.half_time(), put.started() + kPermitPatienceMin);
  const bool is_patient = moment.now < patient_until;
  if (wait == Permits::Wait::kEarlierWrites || (wait == Permits::Wait::kSilentOwner && is_patient)) {
    if (waiting_.insert(request).second && is_patient) puts_.wake_by(request, patient_until);
    return false;
  }
  put.write_number() = permits_.begin_write();
  return true;
}

void Puts::begin(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  if (fails_for_its_bucket(request, moment, outbox) || fails_for_its_owners(request, moment, outbox)) return;
  PutRequest& put = puts_.at(request);
  if (moment.now >= put.asked().deadline) return expire(request, moment, outbox);
  auto* waiting = std::get_if<Waiting>(&put.stage());
  if (waiting == nullptr) return begin_update(request, moment, outbox);
  if (!take_permits(request, moment, outbox)) return;
  put.renew_half_time(moment.now);
  StampDraft draft = std::move(waiting->draft);
  begin_put(request, std::move(draft), moment, outbox);
}

// The writes begin in the order in which they came.
void Puts::resume_waiting(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber request : std::exchange(waiting_, {})) {
    if (puts_.contains(request)) begin(request, moment, outbox);
  }
}

bool Puts::begins_anew(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  if (!permits_.was_interrupted(put.write_number(), moment.now)) return false;
  permits_.end_write(std::exchange(put.write_number(), 0), moment.now, outbox);
  if (auto* reading = std::get_if<Reading>(&put.stage())) put.stage() = Waiting{{std::move(reading->stamp)}};
  if (auto* checking = std::get_if<Checking>(&put.stage()))
    put.stage() = Waiting{{std::move(checking->stamp)}};
  begin(request, moment, outbox);
  return true;
}

void Puts::begin_put(RequestNumber request, StampDraft&& draft, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  const PutRequest::Asked& asked = put.asked();
  if (asked.is_run) return stamp_run(request, std::move(draft.run), moment, outbox);
  StampPut& stamp = draft.stamp;
  if (!is_only_owner(asked.place.partition)) {
    if (!stamp.context && (asked.reads_versions || may_lack_writes(asked, moment.now)))
      return read_first(request, std::move(stamp), moment, outbox);
    bool may_hide_update = stamp.has_client_context && stamp.conflict == Conflict::kSiblings;
    if (planted(Plant::kCheckOnlyOwnCopy)) may_hide_update = false;
    if (may_hide_update && may_lack_writes(asked, moment.now)) {
      put.stage() = Checking{std::move(stamp)};
      return read_record(request, put.half_time(), moment, outbox);
    }
  }
  this->stamp(request, std::move(stamp), moment, outbox);
}

// A key's only replica knows all that there is. A site's only one must be read, because it may be catching
// up.
bool Puts::is_only_owner(Partition partition) const {
  const Ring& ring = environment_.view.ring();
  return ring.preference_list(partition).size() == 1 &&
         std::ranges::equal(ring.preference_list(partition), ring.next_preference_list(partition));
}

bool Puts::may_lack_writes(const PutRequest::Asked& asked, Time now) const {
  if (planted(Plant::kStampBehindBlindly)) return false;
  const RingView& view = environment_.view;
  const std::vector<NodeId> owners = view.owners_of(asked.place.partition, asked.scope.site);
  if (owners.empty() || !environment_.settings.replica->is_complete(asked.place.partition)) return true;
  const BucketDescription* bucket = view.ring().description().find_stored_bucket(asked.bucket);
  CHECK(bucket != nullptr);  // or the put has failed for it
  const uint32_t w = *quorum_for("w", 0, asked.scope.default_w(*bucket), owners.size());
  return environment_.gaps.may_lack_writes(owners, w, now);
}

template <class Counts>
Permits::Writes Puts::begun_writes(Counts counts) const {
  Permits::Writes writes;
  for (const RequestNumber request : puts_.numbers()) {
    PutRequest& put = puts_.at(request);
    if (put.write_number() != 0 && counts(put.asked().bucket)) writes.insert(put.write_number());
  }
  return writes;
}

void Puts::on(NodeId from, const PermitWanted& wanted, Moment moment, MessageOutbox& outbox) {
  const auto is_its = [&wanted](const std::string& bucket) { return bucket == wanted.bucket; };
  permits_.on(from, wanted, begun_writes(is_its), moment.now, outbox);
}

void Puts::on(NodeId from, const PermitsReset& reset, Moment moment, MessageOutbox& outbox) {
  permits_.on(from, reset, begun_writes(std::bind_front(&Puts::takes_updates, this)), moment.now, outbox);
}

void Puts::on(const PermitGiven& given, Moment moment, MessageOutbox& outbox) {
  // The earlier owner's last writes may have been acknowledged without this node.
  if (permits_.on(given, moment.now, outbox)) environment_.gaps.note_gap(given.replica, moment.now);
  if (given.status.ok()) resume_waiting(moment, outbox);
}

bool Puts::writes_former_keys() const {
  const RingView& view = environment_.view;
  if (!view.ring().description().change) return false;
  return std::ranges::any_of(puts_.numbers(), [&](RequestNumber request) {
    const PutRequest& put = puts_.at(request);
    return !put.is_answered() &&
           !std::ranges::contains(view.owners_of(put.asked().place.partition), view.self());
  });
}

void Puts::note_end(PutRequest& put, Time now, MessageOutbox& outbox) {
  environment_.held_bytes -= put.asked().held_bytes;
  if (put.write_number() != 0) permits_.end_write(std::exchange(put.write_number(), 0), now, outbox);
}

void Puts::start_update(RequestNumber request, StampDraft draft, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  permits_.note_update(put.asked().bucket);
  auto& updating = put.stage().emplace<Updating>(Updating{std::move(draft.stamp), *std::move(draft.update)});
  if (!SharedStamps::may_share(updating.update)) return begin_update(request, moment, outbox);
  if (shared_stamps_.wait(put.asked().place.identity, request)) {
    updating.role = Updating::Role::kWaits;
    puts_.wake_by(request, std::min(moment.now + SharedStamps::kPatience, put.half_time()));
    return;
  }
  put.mark_as_awaited();
  shared_stamps_.on_begun(put.asked().place.identity);
  begin_update(request, moment, outbox);
}

void Puts::begin_update(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  std::get<Updating>(put.stage()).role = Updating::Role::kOnItsOwn;
  if (!take_permits(request, moment, outbox)) return;
  if (is_only_owner(put.asked().place.partition)) return stamp_update(request, moment, outbox);
  read_record(request, put.asked().deadline, moment, outbox);
}

void Puts::begin_waiting_updates(const std::vector<std::vector<RequestNumber>>& lists, Moment moment,
                                 MessageOutbox& outbox) {
  for (const std::vector<RequestNumber>& riders : lists) {
    RequestNumber request = riders.front();
    if (riders.size() > 1) {
      request = puts_.add([this] { return environment_.numbers.next(); },
                          shared_stamps_.carrier_of(riders, moment.now));
      wake_at(request, puts_.at(request).asked().deadline);
      for (const RequestNumber rider : riders)
        std::get<Updating>(puts_.at(rider).stage()).role = Updating::Role::kRides;
      environment_.statistics.count_shared_stamps(riders.size() - 1);
    }
    puts_.at(request).mark_as_awaited();
    shared_stamps_.on_begun(puts_.at(request).asked().place.identity);
    begin_update(request, moment, outbox);
  }
}

void Puts::stamp_update(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  for (const RequestNumber number : put.riders()) {
    if (PutRequest* rider = puts_.find(number))
      std::get<Updating>(rider->stage()).role = Updating::Role::kRidesStamped;
  }
  auto& updating = std::get<Updating>(put.stage());
  StampPut stamp = std::move(updating.stamp);
  stamp.update = std::make_shared<const StampUpdate>(std::move(updating.update));
  this->stamp(request, std::move(stamp), moment, outbox);
}

// The carrier was not stamped. One rider may have caused that, and must not fail the others.
void Puts::begin_riders_alone(RequestNumber carrier, Moment moment, MessageOutbox& outbox) {
  const std::vector<RequestNumber> riders = puts_.at(carrier).riders();
  for (const RequestNumber rider : riders) {
    if (puts_.contains(rider)) begin_update(rider, moment, outbox);
  }
  puts_.at(carrier).leave_riders();
  finish(carrier, refusal(unavailable("its riders go on alone")), moment, outbox);
}

void Puts::answer_riders(const PutRequest& carrier, const ClientReply& reply, Moment moment,
                         MessageOutbox& outbox) {
  for (const RequestNumber number : carrier.riders()) {
    PutRequest* rider = puts_.find(number);
    if (rider == nullptr) continue;
    ClientReply own = reply;
    if (reply.status.code() == StatusCode::kUnknownOutcome)
      own = unknown_outcome(*rider, reply.status.message());
    // The context covers the later riders too, which this one has not seen.
    if (auto* receipt = std::get_if<PutReceipt>(&own.body);
        receipt != nullptr && number != carrier.riders().back())
      receipt->context = {};
    answer(*rider, carrier, std::move(own), moment.now, outbox);
    puts_.erase(number);
  }
}

void Puts::enter_operation(RequestNumber request) {
  const PutRequest& put = puts_.at(request);
  const PutRequest::Asked& asked = put.asked();
  if (asked.operation && !put.is_answered()) {
    environment_.operations.begin({asked.operation, asked.api_token},
                                  {.request = request, .key = asked.place.tag, .synced = asked.sync},
                                  asked.deadline);
  }
}

void Puts::read_record(RequestNumber request, Time deadline, Moment moment, MessageOutbox& outbox) {
  const PutRequest::Asked& asked = puts_.at(request).asked();
  gets_.start({},
              {.purpose = ForUpdate{request},
               .bucket = asked.bucket,
               .key = asked.key,
               .place = asked.place,
               .conflict = asked.conflict,
               .deadline = deadline,
               .scope = asked.scope},
              moment, outbox);
}

void Puts::on_read(RequestNumber update, Result<Record> read, bool confirmed, Moment moment,
                   MessageOutbox& outbox) {
  auto* const at = puts_.find(update);
  if (at == nullptr || fails_for_its_bucket(update, moment, outbox)) return;
  if (fails_for_its_owners(update, moment, outbox) || begins_anew(update, moment, outbox)) return;
  if (std::holds_alternative<Checking>(at->stage())) return stamp_after_check(update, read, moment, outbox);
  if (read.ok() && moment.now >= at->asked().deadline)
    read = unavailable(cat("key ", display_key(at->asked().key), ": timed out while it was read"));
  if (!read.ok()) {
    const Status why(read.status().code(), cat(read.status().message(), "; nothing was written"));
    return finish(update, refusal(why), moment, outbox);
  }
  auto& updating = std::get<Updating>(at->stage());
  // The replica checks this context as it does that of a put that has read first.
  updating.stamp.context = CausalContext{read->context.vector};
  updating.update.read = *std::move(read);
  updating.update.confirmed = confirmed;
  stamp_update(update, moment, outbox);
}

// The replica checks its own copy too, so the write goes on even if the read has failed.
void Puts::stamp_after_check(RequestNumber request, const Result<Record>& read, Moment moment,
                             MessageOutbox& outbox) {
  StampPut stamp = std::move(std::get<Checking>(puts_.at(request).stage()).stamp);
  if (read.ok()) {
    CausalContext context = *stamp.context;
    context.vector.read_marks_by(environment_.settings.retired);
    if (Status status = check_hides_no_update(stamp.key, context, *read, milliseconds(moment.wall_now));
        !status.ok())
      return finish(request, refusal(std::move(status)), moment, outbox);
  }
  this->stamp(request, std::move(stamp), moment, outbox);
}

// Only contexts are wanted, so digests do.
void Puts::read_first(RequestNumber request, StampPut stamp, Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  PutRequest& put = puts_.at(request);
  const RequestScope scope = scope_of_read_for_write(view, put.asked().scope);
  const std::vector<NodeId> owners =
      view.owners_of(put.asked().place.partition, put.asked().is_of_restore ? kNoSite : scope.site);
  const BucketDescription* bucket = view.ring().description().find_stored_bucket(put.asked().bucket);
  CHECK(bucket != nullptr);  // or the put has failed for it
  const Result<uint32_t> read_quorum = quorum_for("r", 0, scope.default_r(*bucket), owners.size());
  put.stage() = Reading{std::move(stamp), Quorum(owners, *read_quorum), {}};
  if (!put.asked().needs_read()) wake_at(request, put.half_time());
  if (put.asked().is_of_restore) wake_when_patience_ends(request, put.started());
  for (const NodeId owner : owners) {
    if (view.is_reachable(owner)) {
      ask(owner, request, put, outbox);
    } else {
      std::get<Reading>(put.stage()).answers.on_failure(owner);
      put.failures().add(owner, "can't be reached");
    }
  }
  advance(request, moment, outbox);
}

void Puts::ask(NodeId owner, RequestNumber request, const PutRequest& put, MessageOutbox& outbox) const {
  const PutRequest::Asked& asked = put.asked();
  outbox.send(owner, ReplicaGet{.request = request,
                                .place = owner == environment_.settings.self ? asked.place : Place(),
                                .bucket = asked.bucket,
                                .key = asked.key,
                                .digest = true,
                                .deadline = asked.deadline});
}

void Puts::stamp(RequestNumber request, StampPut&& stamp, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  put.stage() = Stamping();
  put.failures() = {};
  stamp.request = request;
  outbox.apart([&] { environment_.settings.replica->on(std::move(stamp), moment, outbox); });
}

void Puts::stamp_run(RequestNumber request, std::vector<StampPut> stamps, Moment moment,
                     MessageOutbox& outbox) {
  puts_.at(request).stage() = Stamping();
  outbox.apart(
      [&] { environment_.settings.replica->on(StampRun{request, std::move(stamps)}, moment, outbox); });
}

void Puts::return_for_typed_value(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest put = puts_.take(request);
  note_end(put, moment.now, outbox);
  ReturnedPut returned{.requesters = put.requesters(),
                       .put = std::move(*put.original()),
                       .deadline = put.asked().deadline,
                       .is_for_typed_value = true};
  environment_.let_begin_anew(returned.put, returned.deadline);
  on_returned_(returned, moment, outbox);
}

bool Puts::add_requester(RequestNumber request, const Requester& requester) {
  auto* const put = puts_.find(request);
  if (put == nullptr) return false;
  put->add_requester(requester);
  return true;
}

bool Puts::on(const ReplicaGetReply& reply, Moment moment, MessageOutbox& outbox) {
  auto* const put = puts_.find(reply.request);
  if (put == nullptr) return false;
  put->on_reply(reply);
  advance(reply.request, moment, outbox);
  return true;
}

void Puts::advance(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  if (std::holds_alternative<Reading>(put.stage())) return advance_reading(request, moment, outbox);
  const auto* replicating = std::get_if<Replicating>(&put.stage());
  if (replicating == nullptr) return;
  ask_keepers(request, put, moment, outbox);
  if (replicating->answered) {
    if (replicating->copies.settled()) end_lingering(request);
    return;
  }
  if (replicating->copies.reached()) {
    if (put.asked().is_run) return advance_run(request, moment, outbox);
    return finish(request, receipt_of(put), moment, outbox);
  }
  if (replicating->copies.possible()) return;
  finish(request, unknown_outcome(put, "too few of its owners can acknowledge it"), moment, outbox);
}

// The run has its W good copies.
void Puts::advance_run(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  PutRequest& run = puts_.at(request);
  const auto& replicating = std::get<Replicating>(run.stage());
  const PutCopies& copies = replicating.copies;
  if (replicating.leaves_version)
    return finish(request, unknown_outcome(run, "an older version has survived"), moment, outbox);
  if (!copies.settled() && awaits_silent_owners(view, run, copies.held_by(), copies.sent(), moment.now))
    return;
  if (!has_heard_enough(view, run, copies.held_by())) run.mark_as_unconfirmed();
  finish(request, receipt_of(run), moment, outbox);
}

void Puts::advance_reading(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  const Quorum& answers = std::get<Reading>(put.stage()).answers;
  if (put.asked().is_of_restore) {
    const RingView& view = environment_.view;
    const std::vector<NodeId>& heard = answers.succeeded();
    if (!answers.waiting().empty() && awaits_silent_owners(view, put, heard, put.started(), moment.now))
      return;
    if (!has_heard_enough(view, put, heard)) put.mark_as_unconfirmed();
    return stamp_after_read(request, moment, outbox);
  }
  const bool gives_up_read =
      !put.asked().needs_read() && (!answers.possible() || moment.now >= put.half_time());
  if (!answers.possible() && !gives_up_read) {
    return finish(request,
                  refusal(unavailable(cat(
                      "key ", display_key(put.asked().key), ": ", answers.succeeded().size(), " of ",
                      answers.needed(), " owners answered the read before the write, and nothing was written",
                      put.failures().text(environment_.view)))),
                  moment, outbox);
  }
  if (answers.reached() || gives_up_read) stamp_after_read(request, moment, outbox);
}

void Puts::stamp_after_read(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  if (begins_anew(request, moment, outbox)) return;
  PutRequest& put = puts_.at(request);
  auto& reading = std::get<Reading>(put.stage());
  if (reading.has_seen_typed && put.original() != nullptr)
    return return_for_typed_value(request, moment, outbox);
  StampPut stamp = std::move(reading.stamp);
  reading.held.join(stamp.seen);
  // An update that has come after the read has written the old value anew, which would survive as a sibling.
  bool may_miss_update = takes_updates(put.asked().bucket);
  if (planted(Plant::kKeepUnreadUpdate)) may_miss_update = false;
  const bool replaces_own_copy = may_miss_update || !put.asked().needs_read();
  if (replaces_own_copy) {
    stamp.seen = std::move(reading.held);
  } else {
    stamp.context = std::move(reading.held);
  }
  this->stamp(request, std::move(stamp), moment, outbox);
}

// It can end the riders of a carrier, and the updates that have waited for it. A caller that walks over all
// puts must expect that.
void Puts::finish(RequestNumber request, ClientReply&& reply, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  const bool applied = reply.status.ok() && !put.is_unchanged();
  if (put.requesters().empty()) {
    note_end(put, moment.now, outbox);
    answer_riders(put, reply, moment, outbox);
  } else {
    answer(put, put, std::move(reply), moment.now, outbox);
  }
  std::vector<std::vector<RequestNumber>> waiting;
  if (put.is_awaited()) {
    waiting = shared_stamps_.take_waiting(put.asked().place.identity);
    shared_stamps_.on_ended(put.asked().place.identity);
  }
  if (!applied || !linger(put, moment, outbox)) puts_.erase(request);
  begin_waiting_updates(waiting, moment, outbox);
}

void Puts::answer(PutRequest& put, const PutRequest& doer, ClientReply&& reply, Time now,
                  MessageOutbox& outbox) {
  note_end(put, now, outbox);
  environment_.statistics.count(put.asked().counted_as, reply.status, now - put.started());
  if (put.asked().operation) {
    environment_.operations.decide({put.asked().operation, put.asked().api_token}, outcome_of(reply.status),
                                   acknowledged_bits(doer), reply.seen);
    // A refused update may be tried again, and must not then be answered with these results.
    if (outcome_of(reply.status) != OperationTable::Outcome::kRefused)
      environment_.operations.keep_outcome({put.asked().operation, put.asked().api_token}, put.outcome());
  }
  if (reply.status.ok()) reply.outcome = put.outcome();
  reply.timing = timing_of(doer, environment_.settings.self, now);
  name_owner_at_fault(environment_.view, put.asked().place.partition, put.asked().scope.site, reply);
  const std::vector<Requester>& requesters = put.requesters();
  for (size_t i = 0; i + 1 < requesters.size(); ++i) environment_.answer(requesters[i], reply, outbox);
  environment_.answer(requesters.back(), std::move(reply), outbox);
}

uint32_t Puts::acknowledged_bits(const PutRequest& put) const {
  const auto* replicating = std::get_if<Replicating>(&put.stage());
  if (replicating == nullptr) return 0;
  const std::vector<NodeId> owners = environment_.view.owners_of(put.asked().place.partition);
  return bits_of(owners, replicating->copies.held_by());
}

ClientReply Puts::receipt_of(const PutRequest& put) const {
  const auto& replicating = std::get<Replicating>(put.stage());
  ClientReply reply;
  const PutCopies& copies = replicating.copies;
  reply.body = receipt(environment_.view, copies.held_by(), put.asked().sync, copies.hints_kept());
  std::get<PutReceipt>(reply.body).unconfirmed = put.is_unconfirmed();
  if (put.is_unchanged() || put.asked().is_run) return reply;
  reply.seen = encode_client_context(replicating.context, put.asked().place.tag);
  if (!replicating.siblings_stay) std::get<PutReceipt>(reply.body).context = Context(reply.seen);
  return reply;
}

ClientReply Puts::unknown_outcome(const PutRequest& put, std::string_view reason) const {
  if (put.is_unchanged()) {
    return refusal(unavailable(cat("key ", display_key(put.asked().key),
                                   ": nothing was written, and what the update saw is not confirmed: ",
                                   reason, put.failures().text(environment_.view))));
  }
  // Each rider adds its key and its operation to this.
  if (put.is_carrier())
    return refusal(ringkv::unknown_outcome(cat(reason, put.failures().text(environment_.view))));
  return refusal(unknown_outcome_of(put.asked().key, {put.asked().operation, environment_.settings.boot},
                                    cat(reason, put.failures().text(environment_.view))));
}

void Puts::wake_at(RequestNumber request, Time time) {
  PutRequest& put = puts_.at(request);
  if (const Time later = puts_.wake_by(request, time); later < put.asked().deadline)
    put.later_alarms().push_back(later);
}

void Puts::wake_when_patience_ends(RequestNumber request, Time asked_at) {
  wake_at(request, asked_at + kRestorePatience);
  wake_at(request, puts_.at(request).half_time());
}

void Puts::tick(Moment moment, MessageOutbox& outbox) {
  if (permits_.tick(moment.now, outbox)) resume_waiting(moment, outbox);
  for (const RequestNumber request : puts_.take_due(moment.now)) wake(request, moment, outbox);
}

void Puts::wake(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  auto* const at = puts_.find(request);
  if (at == nullptr) return;
  wake_at(request, at->asked().deadline);
  for (const Time time : std::exchange(at->later_alarms(), {})) {
    if (time > moment.now) wake_at(request, time);
  }
  if (waiting_.erase(request) > 0) return begin(request, moment, outbox);
  if (std::holds_alternative<Updating>(at->stage())) return wake_update(request, moment, outbox);
  if (moment.now < at->asked().deadline) return advance(request, moment, outbox);
  if (at->is_answered()) return end_lingering(request);
  expire(request, moment, outbox);
}

// An update that reads on its own needs nothing here, because its read ends by the same deadline.
void Puts::wake_update(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  const PutRequest& put = puts_.at(request);
  if (std::get<Updating>(put.stage()).role == Updating::Role::kWaits)
    return begin_waiting_updates(shared_stamps_.take_waiting(put.asked().place.identity), moment, outbox);
  if (waits_or_rides(put) && moment.now >= put.asked().deadline) expire(request, moment, outbox);
}

void Puts::expire(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  if (put.may_be_written()) {
    return finish(request, unknown_outcome(put, "timed out before enough owners acknowledged it"), moment,
                  outbox);
  }
  const auto* reading = std::get_if<Reading>(&put.stage());
  if (reading == nullptr) {
    const bool awaits_permit = put.write_number() == 0 && !waits_or_rides(put);
    const Status why = unavailable(cat("key ", display_key(put.asked().key), ": timed out while it ",
                                       awaits_permit ? "waited for another owner's writes" : "was read",
                                       "; nothing was written"));
    return finish(request, refusal(why), moment, outbox);
  }
  const Quorum& answers = reading->answers;
  finish(request,
         refusal(unavailable(cat("key ", display_key(put.asked().key), ": timed out with ",
                                 answers.succeeded().size(), " of ", answers.needed(),
                                 " answers to the read before the write, and nothing was written",
                                 put.failures().text(environment_.view)))),
         moment, outbox);
}

void Puts::on_start(Time now) {
  environment_.gaps.note_gap(environment_.settings.self, now);
  permits_.reset();
}

void Puts::on_ring(Moment moment, MessageOutbox& outbox) {
  // The last writes of the keys' former first owners may have been acknowledged without this node.
  if (permits_.on_ring(moment.now, outbox))
    environment_.gaps.note_gap(environment_.settings.self, moment.now);
  for (const RequestNumber old : puts_.numbers()) {
    if (!puts_.contains(old)) continue;
    // A read that Gets makes begins anew by itself. What is being stamped goes out by the ring of that
    // moment.
    const PutRequest::Stage& stage = puts_.at(old).stage();
    const bool is_reading = std::holds_alternative<Reading>(stage);
    if (!is_reading && !std::holds_alternative<Replicating>(stage)) continue;
    if (fails_for_its_bucket(old, moment, outbox)) continue;
    if (is_reading && fails_for_its_owners(old, moment, outbox)) continue;
    const RequestNumber request = puts_.renumber(old, [this] { return environment_.numbers.next(); });
    enter_operation(request);
    PutRequest& put = puts_.at(request);
    if (auto* reading = std::get_if<Reading>(&put.stage())) {
      StampPut stamp = std::move(reading->stamp);
      read_first(request, std::move(stamp), moment, outbox);
      continue;
    }
    replicate_anew(request, moment, outbox);
  }
  resume_waiting(moment, outbox);
}

void Puts::on_view(Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  hint_delays_.on_view();
  permits_.on_view(moment.now, outbox);
  for (const RequestNumber request : puts_.numbers()) {
    if (!puts_.contains(request)) continue;
    PutRequest& put = puts_.at(request);
    std::vector<NodeId> given_up;
    if (auto* reading = std::get_if<Reading>(&put.stage())) {
      for (const NodeId owner : reading->answers.waiting()) {
        if (!view.is_reachable(owner)) given_up.push_back(owner);
      }
      for (const NodeId owner : given_up) reading->answers.on_failure(owner);
    } else if (auto* replicating = std::get_if<Replicating>(&put.stage())) {
      given_up = replicating->copies.on_view(view);
    }
    for (const NodeId owner : given_up) put.failures().add(owner, "can't be reached");
    advance(request, moment, outbox);
  }
  resume_waiting(moment, outbox);
}

void Puts::on_boot(NodeId node, Moment moment, MessageOutbox& outbox) {
  permits_.on_boot(node);
  resume_waiting(moment, outbox);
}

void Puts::on_link_restored(NodeId node, Moment moment, MessageOutbox& outbox) {
  permits_.on_link_restored(node, moment.now, outbox);
  for (const RequestNumber request : puts_.numbers()) {
    const PutRequest& put = puts_.at(request);
    if (const auto* reading = std::get_if<Reading>(&put.stage())) {
      if (reading->answers.awaits(node)) ask(node, request, put, outbox);
    } else if (const auto* replicating = std::get_if<Replicating>(&put.stage())) {
      const PutCopies& copies = replicating->copies;
      if (copies.awaits_owner(node)) send_copy(node, request, put, outbox);
      if (const std::optional<NodeId> intended = copies.awaits_keeper(node)) {
        send_hint({.intended = *intended, .keeper = node}, request, put, outbox);
      }
    }
  }
}

void Puts::fail_all(const Status& why, Moment moment, MessageOutbox& outbox) {
  shared_stamps_.forget_waiting();
  waiting_.clear();
  for (const RequestNumber request : puts_.numbers()) {
    if (puts_.contains(request)) fail(request, why.message(), moment, outbox);
  }
}

void Puts::fail(RequestNumber request, const std::string& why, Moment moment, MessageOutbox& outbox) {
  const PutRequest& put = puts_.at(request);
  if (put.is_answered()) return end_lingering(request);
  finish(request, put.may_be_written() ? unknown_outcome(put, why) : refusal(unavailable(why)), moment,
         outbox);
}

// A former owner finishes its writes, and the change of the ring waits for that. So this happens only if the
// other members have gone on without this node.
bool Puts::fails_for_its_owners(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  const Ring& ring = environment_.view.ring();
  if (ring.is_owner(environment_.settings.self, puts_.at(request).asked().place.partition)) return false;
  fail(request, "the ring has changed and nothing was written: try again", moment, outbox);
  return true;
}

// The bucket may have been dropped, and a forced ring may stem from one that is older than the bucket.
bool Puts::fails_for_its_bucket(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  const std::string& bucket = puts_.at(request).asked().bucket;
  const RingDescription& ring = environment_.view.ring().description();
  if (ring.find_stored_bucket(bucket) != nullptr) return false;
  const std::string name = display_key(plain_bucket(bucket));
  fail(request,
       ring.has_dropped(bucket) ? cat("bucket ", name, " was dropped")
                                : cat("the ring was forced, and has no bucket ", name),
       moment, outbox);
  return true;
}

}  // namespace ringkv
