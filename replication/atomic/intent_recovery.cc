#include "replication/atomic/intent_recovery.h"

#include "base/plants.h"

namespace ringkv {
namespace {

// Each step gets one patient try, because the proposer asks again.
constexpr uint32_t kAsAfterManyFailures = 8;
// The proposer reads each of these keys 20 times a second.
constexpr size_t kProbedKeysMax = 8;

}  // namespace

void IntentRecovery::begin(StepEvent event) {
  steps_.decide(reply_to(), overdue_.attempt, /*commit=*/false,
                event.now() + steps_.patience(kAsAfterManyFailures), event);
}

void IntentRecovery::on_reply(size_t, const AtomicStep*, const ClientReply& reply, StepEvent event) {
  if (state_ == State::kAborting) return on_decided(reply, event);
  if (state_ == State::kProbing) on_probed(reply.status, event);
}

void IntentRecovery::on_decided(const ClientReply& reply, StepEvent event) {
  const RegisterName& name = overdue_.name;
  if (reply.status.ok()) {
    state_ = State::kSettling;
    const auto kind =
        reply.outcome == kCommittedOutcome ? AtomicStep::Kind::kApply : AtomicStep::Kind::kRemove;
    steps_.write(reply_to(), {name.bucket, name.key, Delete()}, {kind, overdue_.attempt, /*goes_alone=*/true},
                 event.now() + steps_.patience(kAsAfterManyFailures), event);
  } else if (keys_.probed.size() < kProbedKeysMax && keys_.probed.insert(name.place.identity).second) {
    state_ = State::kProbing;
    probe(event);
  }
}

// The get outlasts the proposer's next abort, so one lost message doesn't make a key count as stuck.
void IntentRecovery::probe(StepEvent event) {
  if (planted(Plant::kHideStuckIntent)) return on_probed({}, event);
  if (!steps_.may_repeat() || steps_.is_dropped(overdue_.name.bucket)) return on_probed({}, event);
  steps_.get(reply_to(), overdue_.name.bucket, overdue_.name.key, event.now() + steps_.patience(1), event);
}

void IntentRecovery::on_probed(const Status& status, StepEvent event) {
  const KeyIdentity& key = overdue_.name.place.identity;
  if (!status.ok()) {
    if (status.code() != StatusCode::kOverloaded) keys_.stuck.insert(key);
    return steps_.pause(reply_to(), kAsAfterManyFailures, Time::max(), event);
  }
  keys_.probed.erase(key);
  keys_.stuck.erase(key);
}

}  // namespace ringkv
