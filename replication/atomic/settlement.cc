#include "replication/atomic/settlement.h"

#include <utility>

#include "base/plants.h"

namespace ringkv {

void Settlement::add_key(std::string bucket, std::string key, StepEvent event) {
  keys_.push_back({std::move(bucket), std::move(key)});
  send(keys_.size() - 1, event);
}

void Settlement::send(size_t index, StepEvent event) {
  const Key& key = keys_[index];
  steps_.write(reply_to(index), {key.bucket, key.key, Delete()},
               {step_.kind, step_.attempt, key.failures > 0}, event.now() + steps_.patience(key.failures),
               event);
}

void Settlement::on_reply(size_t index, const AtomicStep*, const ClientReply& reply, StepEvent event) {
  const bool is_settled = reply.status.ok() || steps_.is_dropped(keys_[index].bucket);
  if (!is_settled && steps_.may_repeat() && event.now() < repeat_until_)
    return steps_.pause(reply_to(index), ++keys_[index].failures, repeat_until_, event);
  ++(is_settled ? settled_ : given_up_);
  if (planted(Plant::kReuseSlotEarly)) return;
  if (step_.kind != AtomicStep::Kind::kApply) return;
  if (settled_ == keys_.size()) return slots_.give_back(step_.attempt);
  if (settled_ + given_up_ == keys_.size()) slots_.give_up();
}

}  // namespace ringkv
