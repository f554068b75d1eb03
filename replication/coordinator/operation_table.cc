#include "replication/coordinator/operation_table.h"

#include <algorithm>

#include "base/plants.h"

namespace ringkv {

OperationTable::OperationTable(size_t entries_max) : entries_max_(entries_max), forgotten_up_to_(kTraces) {}

OperationTable::Entry* OperationTable::find(const ScopedOperation& operation) {
  const auto at = entries_.find(operation);
  if (planted(Plant::kForgetOperations)) return nullptr;
  return at == entries_.end() ? nullptr : &at->second;
}

bool OperationTable::may_have_forgotten(const ScopedOperation& operation) const {
  return operation.id.sequence <= forgotten_up_to_[trace_of(operation)];
}

void OperationTable::note_overtaken(const ScopedOperation& operation) {
  if (!overtaken_.insert(operation).second) return;
  overtaken_in_order_.push_back(operation);
  if (overtaken_in_order_.size() <= kOvertakenMax) return;
  overtaken_.erase(overtaken_in_order_.front());
  overtaken_in_order_.pop_front();
}

void OperationTable::begin(const ScopedOperation& operation, const Entry& entry, Time deadline) {
  if (expiries_count_ >= entries_max_) drop_first_of(oldest());
  entries_[operation] = entry;
  const Duration kept_until = (deadline + kKeptAfterDeadline).time_since_epoch();
  const Time at((kept_until + kExpiryStep - Duration(1)) / kExpiryStep * kExpiryStep);
  expiries_[at].push_back({operation, entry.request, ++last_serial_});
  ++expiries_count_;
}

void OperationTable::decide(const ScopedOperation& operation, Outcome outcome, uint32_t acknowledged,
                            std::string seen) {
  Entry* entry = find(operation);
  if (entry == nullptr) return;
  entry->outcome = outcome;
  entry->acknowledged = acknowledged;
  entry->seen = std::move(seen);
}

void OperationTable::keep_outcome(const ScopedOperation& operation, const std::string& outcome) {
  if (outcome.empty()) return;
  const auto [kept, is_new] = outcomes_.try_emplace(operation);
  if (is_new) outcomes_in_order_.push_back(operation);
  outcome_bytes_ += outcome.size() - kept->second.size();
  kept->second = outcome;
  while (outcome_bytes_ > kOutcomeBytesMax || outcomes_.size() > entries_max_) {
    outcome_bytes_ -= outcomes_.extract(outcomes_in_order_.front()).mapped().size();
    outcomes_in_order_.pop_front();
  }
}

std::string OperationTable::outcome_of(const ScopedOperation& operation) const {
  const auto kept = outcomes_.find(operation);
  return kept == outcomes_.end() ? std::string() : kept->second;
}

void OperationTable::forget_who_acknowledged() {
  for (auto& [operation, entry] : entries_) entry.acknowledged = 0;
}

void OperationTable::tick(Time now) {
  while (!expiries_.empty() && expiries_.begin()->first <= now) drop_first_of(expiries_.begin());
}

// Among like time-outs that is the soonest to go; so it will do to look at the first of each stretch of time.
// Were it always the soonest of all, a burst with long time-outs would leave all others one entry for a day.
OperationTable::Expiries::iterator OperationTable::oldest() {
  auto oldest = expiries_.begin();
  const Time last = expiries_.rbegin()->first;
  for (auto step = oldest; step->first + kKeptAfterDeadline < last;) {
    step = expiries_.upper_bound(step->first + kKeptAfterDeadline);
    if (step->second.front().serial < oldest->second.front().serial) oldest = step;
  }
  return oldest;
}

void OperationTable::drop_first_of(Expiries::iterator step) {
  const Expiry dropped = step->second.front();
  step->second.pop_front();
  if (step->second.empty()) expiries_.erase(step);
  --expiries_count_;
  const auto at = entries_.find(dropped.operation);
  // A later try of a forgotten operation has an expiry of its own.
  if (at == entries_.end() || at->second.request != dropped.request) return;
  entries_.erase(at);
  uint64_t& trace = forgotten_up_to_[trace_of(dropped.operation)];
  trace = std::max(trace, dropped.operation.id.sequence);
}

uint32_t bits_of(const std::vector<NodeId>& list, const std::vector<NodeId>& chosen) {
  uint32_t bits = 0;
  for (size_t i = 0; i < list.size() && i < 32; ++i) {
    if (std::find(chosen.begin(), chosen.end(), list[i]) != chosen.end()) bits |= uint32_t{1} << i;
  }
  return bits;
}

std::vector<NodeId> chosen_by(uint32_t bits, const std::vector<NodeId>& list) {
  std::vector<NodeId> chosen;
  for (size_t i = 0; i < list.size() && i < 32; ++i) {
    if ((bits >> i & 1) != 0) chosen.push_back(list[i]);
  }
  return chosen;
}

}  // namespace ringkv
