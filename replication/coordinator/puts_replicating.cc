// How a stamped put goes out: to its owners, and to those that keep hints for them.

#include <algorithm>
#include <limits>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "replication/coordinator/admission.h"
#include "replication/coordinator/puts.h"

namespace ringkv {
namespace {

using Replicating = PutRequest::Replicating;

// A write that was stamped just before its deadline must still reach the other owners.
constexpr Duration kCopyPatience = std::chrono::seconds(2);

}  // namespace

void Puts::on(PutStamped stamped, Moment moment, MessageOutbox& outbox) {
  auto* const at = puts_.find(stamped.request);
  if (at == nullptr) return;  // answered, as of unknown outcome: it will be found by reads
  if (fails_for_its_bucket(stamped.request, moment, outbox)) return;
  PutRequest& put = *at;
  put.set_outcome(std::move(stamped.outcome), stamped.unchanged);
  CHECK(stamped.outcomes.size() == put.riders().size());
  for (size_t i = 0; i < put.riders().size(); ++i) {
    if (PutRequest* rider = puts_.find(put.riders()[i]))
      rider->set_outcome(std::move(stamped.outcomes[i]), stamped.unchanged);
  }
  put.original().reset();
  if (stamped.record == nullptr) {
    ClientReply reply;
    reply.body = PutReceipt{.epoch = environment_.view.ring().epoch()};
    return finish(stamped.request, std::move(reply), moment, outbox);
  }
  put.stage() = Replicating{std::move(stamped.record), std::move(stamped.context), stamped.siblings_stay,
                            copies_of(put, moment.now)};
  if (stamped.unchanged) send_copy(environment_.settings.self, stamped.request, put, outbox);
  send_out(stamped.request, put, moment, outbox);
  advance(stamped.request, moment, outbox);
}

// By the ring of now.
PutCopies Puts::copies_of(const PutRequest& put, Time now) const {
  const RingView& view = environment_.view;
  const PutRequest::Asked& asked = put.asked();
  const BucketDescription* bucket = view.ring().description().find_stored_bucket(asked.bucket);
  CHECK(bucket != nullptr);  // or the put has failed for it
  Result<WriteTargets> targets = write_targets(view, asked.place.partition, asked.w, *bucket, asked.scope);
  // A ring that came meanwhile may have too few owners, or the site may be leaving. No number is enough then.
  constexpr uint32_t kNever = std::numeric_limits<uint32_t>::max();
  const bool has_all_owners = targets.ok() && !asked.scope.is_local();
  PutCopies copies(has_all_owners ? std::move(targets->lists) : view.write_lists(asked.place.partition),
                   view.self(),
                   {.needed = targets.ok() ? targets->needed : kNever,
                    .needed_next = targets.ok() ? targets->needed_next : kNever,
                    .primary = asked.primary,
                    .hints = leaves_hints(put),
                    .hint_delay = environment_.settings.hint_delay},
                   now);
  if (asked.scope.is_local()) copies.count_only(asked.scope.site, view);
  return copies;
}

// One that can't be reached now is sent the record all the same, and counts if it acknowledges it. The own
// replica has it by the stamp.
void Puts::send_out(RequestNumber request, PutRequest& put, Moment moment, MessageOutbox& outbox) {
  PutCopies& copies = std::get<Replicating>(put.stage()).copies;
  for (const NodeId owner : copies.owners_without()) {
    if (owner != environment_.settings.self) send_copy(owner, request, put, outbox);
    if (!leaves_hints(put) || !environment_.view.is_far(owner)) continue;
    const Duration delay = hint_delays_.of(owner, put.asked().deadline - moment.now);
    copies.set_hint_delay(owner, delay);
    wake_at(request, moment.now + delay);
  }
  for (const NodeId owner : copies.on_view(environment_.view)) {
    put.failures().add(owner, "can't be reached");
  }
  if (leaves_hints(put)) wake_at(request, moment.now + environment_.settings.hint_delay);
  if (put.asked().is_run) wake_when_patience_ends(request, copies.sent());
}

void Puts::send_copy(NodeId owner, RequestNumber request, const PutRequest& put,
                     MessageOutbox& outbox) const {
  const PutRequest::Asked& asked = put.asked();
  if (asked.is_run) {
    return outbox.send(owner, RunPut{.request = request,
                                     .bucket = asked.bucket,
                                     .records = std::get<Replicating>(put.stage()).record,
                                     .conflict = asked.conflict,
                                     .deadline = asked.deadline + kCopyPatience});
  }
  outbox.send(owner, ReplicaPut{.request = request,
                                .place = owner == environment_.settings.self ? asked.place : Place(),
                                .bucket = asked.bucket,
                                .key = asked.key,
                                .record = std::get<Replicating>(put.stage()).record,
                                .conflict = asked.conflict,
                                .source = Source::kPut,
                                .sync = asked.sync,
                                .deadline = asked.deadline + kCopyPatience});
}

void Puts::send_hint(const PutCopies::Hint& hint, RequestNumber request, const PutRequest& put,
                     MessageOutbox& outbox) const {
  const PutRequest::Asked& asked = put.asked();
  bool may_count =
      request != 0 && !put.is_answered() && std::get<Replicating>(put.stage()).copies.counts(hint.keeper);
  if (planted(Plant::kSpareEveryHint)) may_count = false;
  outbox.send(hint.keeper, HintPut{.request = request,
                                   .intended = hint.intended,
                                   .place = hint.keeper == environment_.settings.self ? asked.place : Place(),
                                   .bucket = asked.bucket,
                                   .key = asked.key,
                                   .record = std::get<Replicating>(put.stage()).record,
                                   .conflict = asked.conflict,
                                   .sync = asked.sync,
                                   .deadline = asked.deadline + kCopyPatience,
                                   .is_spare = !may_count});
}

// Of this record: what else the hint holds by then, the keeper keeps.
void Puts::cancel(const std::vector<PutCopies::Hint>& hints, const PutRequest& put,
                  MessageOutbox& outbox) const {
  const PutRequest::Asked& asked = put.asked();
  for (const PutCopies::Hint& hint : hints) {
    outbox.send(hint.keeper,
                HintCovered{.intended = hint.intended,
                            .place = hint.keeper == environment_.settings.self ? asked.place : Place(),
                            .bucket = asked.bucket,
                            .key = asked.key,
                            .context = std::get<Replicating>(put.stage()).context});
  }
}

void Puts::ask_keepers(RequestNumber request, PutRequest& put, Moment moment, MessageOutbox& outbox) {
  auto& replicating = std::get<Replicating>(put.stage());
  const std::vector<PutCopies::Hint> hints =
      replicating.copies.ask_keepers(environment_.view, put.asked().place.partition, moment.now);
  for (const PutCopies::Hint& hint : hints) {
    send_hint(hint, request, put, outbox);
    wake_at(request, moment.now + replicating.copies.keeper_delay(hint.keeper, environment_.view));
  }
  if (moment.now >= put.half_time()) {
    replicating.copies.stop_waiting_for_slow_owners();
  } else if (!hints.empty()) {
    wake_at(request, put.half_time());
  }
}

bool Puts::on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox) {
  auto* const at = puts_.find(ack.request);
  if (at == nullptr) return false;
  if (ack.hint_for && ack.status.ok()) environment_.statistics.count_hinted();
  const auto* replicating = std::get_if<Replicating>(&at->stage());
  if (!ack.hint_for && ack.status.ok() && replicating != nullptr &&
      replicating->copies.awaits_owner(ack.replica))
    hint_delays_.on_acknowledged(ack.replica, moment.now - replicating->copies.sent());
  cancel(at->on_ack(ack), *at, outbox);
  advance(ack.request, moment, outbox);
  return true;
}

void Puts::on(const StampPutAck& ack, Moment moment, MessageOutbox& outbox) {
  auto* const at = puts_.find(ack.request);
  if (at == nullptr) return;
  if (ack.declined) return return_for_typed_value(ack.request, moment, outbox);
  if (!ack.status.ok() && ack.status.code() != StatusCode::kUnknownOutcome && at->is_carrier())
    return begin_riders_alone(ack.request, moment, outbox);
  if (!ack.status.ok()) return finish(ack.request, refusal(ack.status), moment, outbox);
  at->on_ack({.request = ack.request, .replica = ack.replica, .status = {}, .hint_for = {}});
  advance(ack.request, moment, outbox);
}

// Answers that are counted together are of one epoch. Once the client has his answer, who holds the record
// holds it.
void Puts::replicate_anew(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  PutRequest& put = puts_.at(request);
  auto& replicating = std::get<Replicating>(put.stage());
  const std::vector<NodeId> holders = replicating.copies.held_by();
  replicating.copies = copies_of(put, moment.now);
  if (replicating.answered) {
    for (const NodeId holder : holders) replicating.copies.on_held(holder);
  }
  // The stamp's acknowledgement is for the number that the request had before.
  const NodeId self = environment_.settings.self;
  if (replicating.copies.awaits_owner(self)) send_copy(self, request, put, outbox);
  send_out(request, put, moment, outbox);
  advance(request, moment, outbox);
}

bool Puts::linger(PutRequest& put, Moment moment, MessageOutbox& outbox) {
  auto& replicating = std::get<Replicating>(put.stage());
  if (!leaves_hints(put) || replicating.copies.settled()) return false;
  const size_t bytes = lingering_bytes_of(put);
  if (lingering_ >= kLingeringMax || lingering_bytes_ + bytes > kLingeringBytesMax) {
    environment_.statistics.count_not_waited_for();
    for (const PutCopies::Hint& hint : replicating.copies.ask_keepers(
             environment_.view, put.asked().place.partition, moment.now, /*at_once=*/true)) {
      send_hint(hint, /*request=*/0, put, outbox);
    }
    return false;
  }
  replicating.answered = true;
  lingering_ += 1;
  lingering_bytes_ += bytes;
  environment_.statistics.set_lingering(lingering_);
  return true;
}

void Puts::end_lingering(RequestNumber request) {
  lingering_ -= 1;
  lingering_bytes_ -= lingering_bytes_of(puts_.at(request));
  environment_.statistics.set_lingering(lingering_);
  puts_.erase(request);
}

size_t Puts::lingering_bytes_of(const PutRequest& put) {
  return put.asked().key.size() + std::get<Replicating>(put.stage()).record->size();
}

}  // namespace ringkv
