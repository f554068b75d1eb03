#include "ports/redis/command_order.h"

#include <algorithm>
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
  const size_t keys_named = keys.size();
  keys_ += keys_named;
  // A command that names a key twice must not wait for itself.
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  if (planted(Plant::kReorderRespCommands)) keys.clear();
  Entry& entry = entries_.emplace(number, Entry{std::move(keys), keys_named}).first->second;
  for (const size_t key : entry.keys) {
    if (!key_order_.enter(key, number)) ++entry.waits_for;
  }
  if (entry.waits_for == 0) startable_.push_back(number);
}

std::optional<CommandOrder::Number> CommandOrder::take_startable() {
  if (startable_.empty()) return std::nullopt;
  const Number number = startable_.front();
  startable_.pop_front();
  return number;
}

std::optional<CommandOrder::Number> CommandOrder::next_behind(Number started) const {
  const Keys& keys = entries_.at(started).keys;
  const std::optional<Number> next = keys.size() == 1 ? key_order_.first_waiting(keys.front()) : std::nullopt;
  return next && entries_.at(*next).keys.size() == 1 ? next : std::nullopt;
}

void CommandOrder::join(Number started, Number next) {
  Entry& entry = entries_.at(started);
  key_order_.give_up(entry.keys.front(), next);
  entry.keys_named += entries_.extract(next).mapped().keys_named;
  ++entry.unfinished;
  joined_.emplace(next, started);
}

void CommandOrder::leave(Number number) {
  if (keyless_ == number) return keyless_.reset();
  if (const auto joined = joined_.extract(number)) number = joined.mapped();
  const auto place = entries_.find(number);
  if (--place->second.unfinished > 0) return;
  const auto left = entries_.extract(place);
  const Entry& entry = left.mapped();
  keys_ -= entry.keys_named;
  std::ptrdiff_t freed = 0;
  for (const size_t key : entry.keys) {
    const std::optional<Number> next = key_order_.leave(key);
    if (!next || --entries_.at(*next).waits_for > 0) continue;
    startable_.push_back(*next);
    ++freed;
  }
  std::sort(startable_.end() - freed, startable_.end());
  if (keyless_ && entries_.empty()) startable_.push_back(*keyless_);
}

}  // namespace ringkv
