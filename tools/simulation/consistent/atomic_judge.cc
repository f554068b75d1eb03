#include "tools/simulation/consistent/atomic_judge.h"

#include <algorithm>

#include "base/text.h"
#include "replication/atomic/intent.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {

void AtomicJudge::on_intent(std::string_view key, const Version& version, Step now) {
  const std::string slot = intent_holder(version).slot_key();
  slots_.try_emplace(slot, now);
  slots_of_shops_[std::string(group_of_key(key, kGroupSeparator))].try_emplace(slot, now);
}

std::vector<AtomicJudge::Dependency> AtomicJudge::dependencies_of(const AtomicShop& shop) const {
  std::vector<Dependency> dependencies;
  const Step opened = shop.calls().front().facts.invoked;
  for (const AtomicShop::Key& key : shop.keys())
    dependencies.push_back({key.bucket, key.name, opened, opened});
  const auto slots = slots_of_shops_.find(shop.name());
  if (slots == slots_of_shops_.end()) return dependencies;
  for (const auto& [slot, since] : slots->second)
    dependencies.push_back({kSlotBucket, slot, slots_.at(slot), since});
  return dependencies;
}

Step AtomicJudge::judged_until(const AtomicShop& shop, const Ring& ring) const {
  Step until = kNever;
  for (const Dependency& one : dependencies_of(shop)) {
    if (const auto lapse =
            lapses_.first_after(ring.partition(group_in_run(one.bucket, one.key)), one.first_used))
      until = std::min(until, std::max(lapse->from, one.needed_from));
  }
  return until;
}

std::vector<AtomicCall> AtomicJudge::history_of(const AtomicShop& shop) const {
  std::vector<AtomicCall> calls;
  for (const AtomicShop::Call& call : shop.calls()) {
    if (!std::holds_alternative<ClientScan>(call.request.body)) {
      calls.push_back(with_expiry(call));
      continue;
    }
    // A range is no snapshot, so it may read each key at another moment.
    for (const KeyAccess& access : call.facts.accesses) calls.emplace_back(call.facts).accesses = {access};
  }
  return calls;
}

std::optional<Violation> AtomicJudge::check(const AtomicShop& shop, const Ring& ring) {
  const Step until = judged_until(shop, ring);
  for (const AtomicShop::Call& call : shop.calls()) count(call, until);
  const std::optional<std::string> wrong = check_serializable(history_of(shop), until);
  if (!wrong) return std::nullopt;
  return Violation{"I16", cat(shop.name(), ": ", *wrong)};
}

void AtomicJudge::count(const AtomicShop::Call& call, Step judged_until) {
  const AtomicCall& facts = call.facts;
  if (facts.has_answer())
    sightings_.saw(facts.completed > judged_until ? sighting::kAtomicExcused : sighting::kAtomicJudged);
  if (!facts.writes() || !std::get<ClientPut>(call.request.body).is_atomic()) return;
  constexpr std::string_view kByOutcome[] = {sighting::kAtomicUnknown, sighting::kAtomicCommitted,
                                             sighting::kAtomicRefused, sighting::kAtomicFailed};
  sightings_.saw(kByOutcome[static_cast<size_t>(facts.outcome)]);
}

// The time to live counts from some node's time during the call.
AtomicCall AtomicJudge::with_expiry(const AtomicShop::Call& call) const {
  AtomicCall facts = call.facts;
  for (KeyAccess& access : facts.accesses) {
    if (call.ttl_ms == 0 || access.key != AtomicShop::kExpiringItem) continue;
    const uint64_t from_ms =
        clocks_.between(facts.invoked, facts.has_answer() ? facts.completed : kNever).earliest_ms;
    access.may_expire =
        clocks_.first_reached(from_ms + call.ttl_ms - ClockReadings::kPrecisionMs, facts.invoked);
  }
  return facts;
}

}  // namespace ringkv::simulation
