#include "node/doors/resp/command_order.h"

#include <utility>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {

void CommandOrder::enter(Number number, Keys keys) {
  CHECK(has_room());
  if (keys.empty()) {
    keyless_ = number;
    if (entries_.empty()) startable_.push_back(number);
    return;
  }
  Entry& entry = entries_.emplace(number, Entry{std::move(keys)}).first->second;
  keys_ += entry.keys.size();
  for (const size_t key : entry.keys) {
    const Number before = std::exchange(last_of_key_.try_emplace(key, number).first->second, number);
    if (before == number || planted(Plant::kReorderRespCommands)) continue;
    entries_.at(before).followers.push_back(number);
    ++entry.waits_for;
  }
  if (entry.waits_for == 0) startable_.push_back(number);
}

std::optional<CommandOrder::Number> CommandOrder::take_startable() {
  if (startable_.empty()) return std::nullopt;
  const Number number = startable_.front();
  startable_.pop_front();
  return number;
}

void CommandOrder::leave(Number number) {
  if (keyless_ == number) return keyless_.reset();
  const auto left = entries_.extract(number);
  const Entry& entry = left.mapped();
  keys_ -= entry.keys.size();
  for (const size_t key : entry.keys) {
    const auto last = last_of_key_.find(key);
    if (last != last_of_key_.end() && last->second == number) last_of_key_.erase(last);
  }
  for (const Number follower : entry.followers) {
    if (--entries_.at(follower).waits_for == 0) startable_.push_back(follower);
  }
  if (keyless_ && entries_.empty()) startable_.push_back(*keyless_);
}

}  // namespace ringkv
