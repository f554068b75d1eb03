#include "node/admission/fair_queue.h"

namespace ringkv {

template <class Change>
void FairQueue::change_party(PartyId id, Change change) {
  const auto found = parties_.try_emplace(id).first;
  Party& party = found->second;
  if (!party.waiting.empty()) {
    by_running_.erase({party.running, party.turn, id});
    by_refusable_bytes_.erase({party.refusable_bytes, id});
  }
  change(party);
  if (!party.waiting.empty()) {
    by_running_.emplace(party.running, party.turn, id);
    by_refusable_bytes_.emplace(party.refusable_bytes, id);
  } else if (party.running == 0) {
    parties_.erase(found);
  }
}

void FairQueue::add(const Entry& entry) {
  ++size_;
  if (entry.refused_at) {
    refusals_.emplace(*entry.refused_at, entry.number);
    refusable_bytes_ += entry.bytes;
  } else {
    ++patient_[entry.connection];
    patient_bytes_ += entry.bytes;
  }
  change_party(entry.party, [&entry](Party& party) {
    party.waiting.emplace(entry.connection, entry.number);
    if (!entry.refused_at) return;
    party.refusable.emplace_hint(party.refusable.end(), entry.number, entry.connection);
    party.refusable_bytes += entry.bytes;
  });
}

void FairQueue::remove(const Entry& entry) {
  --size_;
  if (entry.refused_at) {
    refusals_.erase({*entry.refused_at, entry.number});
    refusable_bytes_ -= entry.bytes;
  } else {
    if (--patient_.at(entry.connection) == 0) patient_.erase(entry.connection);
    patient_bytes_ -= entry.bytes;
  }
  change_party(entry.party, [&entry](Party& party) {
    party.waiting.erase({entry.connection, entry.number});
    if (party.refusable.erase(entry.number) > 0) party.refusable_bytes -= entry.bytes;
  });
}

void FairQueue::on_started(PartyId party, size_t weight) {
  change_party(party, [this, weight](Party& changed) {
    changed.running += weight;
    changed.turn = ++turns_;
  });
}

void FairQueue::on_ended(PartyId party, size_t weight) {
  change_party(party, [weight](Party& changed) { changed.running -= weight; });
}

std::optional<FairQueue::Number> FairQueue::take_turn(bool has_free_place) {
  if (by_running_.empty()) return std::nullopt;
  Party& party = parties_.at(std::get<2>(*by_running_.begin()));
  if (!has_free_place && party.running > 0) return std::nullopt;
  auto next = party.waiting.upper_bound({party.last_connection, UINT64_MAX});
  if (next == party.waiting.end()) next = party.waiting.begin();
  party.last_connection = next->first;
  return next->second;
}

std::vector<FairQueue::Number> FairQueue::waiting_of(PartyId party, uint64_t connection) const {
  std::vector<Number> numbers;
  if (is_idle(party)) return numbers;
  const auto& waiting = parties_.at(party).waiting;
  for (auto at = waiting.lower_bound({connection, 0}); at != waiting.end() && at->first == connection; ++at)
    numbers.push_back(at->second);
  return numbers;
}

std::optional<FairQueue::Number> FairQueue::overdue(Time now) const {
  if (refusals_.empty() || refusals_.begin()->first > now) return std::nullopt;
  return refusals_.begin()->second;
}

// The first request of a connection is spared if that is easy, because a quiet client may share the flood's
// address.
std::optional<FairQueue::Number> FairQueue::surplus() const {
  constexpr int kLookedAtMax = 8;
  if (refusable_bytes_ <= kBytesMax) return std::nullopt;
  const Party& party = parties_.at(by_refusable_bytes_.rbegin()->second);
  auto request = party.refusable.rbegin();
  for (int i = 0; i < kLookedAtMax && request != party.refusable.rend(); ++i, ++request) {
    if (party.waiting.lower_bound({request->second, 0})->second != request->first) return request->first;
  }
  return party.refusable.rbegin()->first;
}

}  // namespace ringkv
