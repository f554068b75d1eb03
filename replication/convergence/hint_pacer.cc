#include "replication/convergence/hint_pacer.h"

#include <algorithm>

#include "base/plants.h"

namespace ringkv {
namespace {

// After a pause, hints worth this much time pass at once.
constexpr Duration kHintBurst = std::chrono::milliseconds(10);

}  // namespace

void HintPacer::on_hint(NodeId from, const ReplicaPut& hint, Time now, bool has_whole_pace) {
  const Duration at_whole_pace = pace_.charge_hint(hint.record->size(), now);
  const Duration cost = has_whole_pace ? at_whole_pace : at_whole_pace * 4 / 3;
  paid_at_ = std::min(std::max(paid_at_, now - kHintBurst) + cost, now + kDelayMax);
  if (planted(Plant::kUnpacedHints)) return;
  if (paid_at_ <= now || delayed_.size() >= kDelayedMax) return;
  delayed_.try_emplace({from, hint.request}, Delayed{paid_at_, std::nullopt});
}

bool HintPacer::delays(NodeId to, const ReplicaPutAck& ack) {
  const auto delayed = delayed_.find({to, ack.request});
  if (delayed == delayed_.end() || !ack.status.ok()) return false;
  delayed->second.ack = ack;
  return true;
}

void HintPacer::tick(Time now, MessageOutbox& outbox) {
  std::erase_if(delayed_, [&](const auto& entry) {
    const Delayed& delayed = entry.second;
    if (now < delayed.due) return false;
    if (delayed.ack) outbox.send(entry.first.first, *delayed.ack);
    return true;
  });
}

}  // namespace ringkv
