#include "replication/atomic/step_sender.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "storage/record/record_codec.h"

namespace ringkv {

StepSender::StepSender(Coordinator& coordinator)
    : coordinator_(coordinator), random_(~coordinator.environment().settings.boot.value) {}

Arrival StepSender::arrival_for(Answered done, Time deadline, StepEvent event) {
  const RequestNumber number = coordinator_.environment().numbers.next();
  awaited_.emplace(number, std::move(done));
  return {{.request = number, .door = kDataPlaneDoor}, deadline, event.now(), event.moment.wall_now};
}

void StepSender::get(std::string_view bucket, std::string_view key, Time deadline, StepEvent event,
                     std::function<void(Result<Record>, StepEvent)> done) {
  auto answered = [done = std::move(done)](const ClientReply& reply, StepEvent later) {
    done(reply.status.ok() ? decode_record(reply.outcome) : reply.status, later);
  };
  coordinator_.get_chosen_version(arrival_for(std::move(answered), deadline, event), bucket, key,
                                  event.outbox);
}

// A step has no operation id, so it is never sent again after a lost connection.
void StepSender::write(ClientPut put, const AtomicStep& step, Time deadline, StepEvent event, Answered done) {
  put.step = std::make_shared<const AtomicStep>(step);
  coordinator_.on(arrival_for(std::move(done), deadline, event), std::move(put), event.outbox);
}

void StepSender::decide(const AtomicAttempt& attempt, bool commit, Time deadline, StepEvent event,
                        std::function<void(Result<bool>, StepEvent)> done) {
  write({std::string(kSlotBucket), attempt.slot_key(), Delete()},
        {commit ? AtomicStep::Kind::kCommit : AtomicStep::Kind::kAbort, attempt}, deadline, event,
        [done = std::move(done)](const ClientReply& reply, StepEvent later) {
          done(reply.status.ok() ? Result<bool>(reply.outcome == kCommittedOutcome) : reply.status, later);
        });
}

void StepSender::settle(const Settlement& settlement, StepEvent event) {
  auto answered = [this, again = settlement](const ClientReply& reply, StepEvent later) mutable {
    // The intent of a dropped bucket has gone with it.
    const bool is_settled =
        reply.status.ok() || coordinator_.view().ring().description().has_dropped(again.bucket);
    if (is_settled || !may_repeat_ || later.now() >= again.repeat_until) {
      if (again.done) again.done(is_settled);
      return;
    }
    ++again.failures;
    pause(again.failures, again.repeat_until, later, [this, again](StepEvent then) { settle(again, then); });
  };
  const AtomicStep step{settlement.apply ? AtomicStep::Kind::kApply : AtomicStep::Kind::kRemove,
                        settlement.attempt, settlement.failures > 0};
  write({settlement.bucket, settlement.key, Delete()}, step, event.now() + patience(settlement.failures),
        event, std::move(answered));
}

void StepSender::pause(uint32_t failures, Time latest, StepEvent event, std::function<void(StepEvent)> then) {
  constexpr uint64_t kFirstPauseMicros = 2000;
  constexpr uint32_t kDoublingsMax = 8;
  const Duration pause(1 + random_.next() % (kFirstPauseMicros << std::min(failures, kDoublingsMax)));
  pauses_.emplace(std::min(latest, event.now() + pause), std::move(then));
}

Duration StepSender::patience(uint32_t failures) const {
  const RingView& view = coordinator_.view();
  Duration round_trip{};
  for (const Member& member : view.ring().description().members) {
    if (view.is_far(member.node) && view.answers(member.node))
      round_trip = std::max(round_trip, view.round_trip(member.node));
  }
  return (std::chrono::seconds(1) + 4 * round_trip) * (1 << std::min(failures, 2U));
}

bool StepSender::take(const ClientAnswer& answer, StepEvent event) {
  const auto awaited = awaited_.extract(answer.requester.request);
  if (!awaited.empty()) awaited.mapped()(answer.reply, event);
  return !awaited.empty();
}

void StepSender::tick(StepEvent event) {
  while (!pauses_.empty() && pauses_.begin()->first <= event.now())
    pauses_.extract(pauses_.begin()).mapped()(event);
}

void StepSender::clear() {
  awaited_.clear();
  pauses_.clear();
}

}  // namespace ringkv
