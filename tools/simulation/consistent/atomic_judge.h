// Judges the history of each shop by I16. A shop depends on its keys and on the slots that its intents have
// named, so it is judged up to the first lapse of any of them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/record/record.h"
#include "tools/simulation/consistent/atomic_shop.h"
#include "tools/simulation/consistent/clock_readings.h"
#include "tools/simulation/consistent/lapses.h"

namespace ringkv::simulation {

class AtomicJudge {
 public:
  // A key or a slot on which a shop depends.
  struct Dependency {
    std::string_view bucket;
    std::string_view key;
    Step first_used = 0;
    Step needed_from = 0;  // Other shops may have used a slot earlier.
  };

  AtomicJudge(const Lapses& lapses, const ClockReadings& clocks, Sightings& sightings)
      : lapses_(lapses), clocks_(clocks), sightings_(sightings) {}

  // This version, which has an intent, has been written to some disk.
  void on_intent(std::string_view key, const Version& version, Step now);

  std::vector<Dependency> dependencies_of(const AtomicShop& shop) const;
  Step judged_until(const AtomicShop& shop, const Ring& ring) const;
  std::vector<AtomicCall> history_of(const AtomicShop& shop) const;
  // Call it once for each shop. It also counts what was judged and what was excused, as sightings.
  std::optional<Violation> check(const AtomicShop& shop, const Ring& ring);

 private:
  using FirstUses = std::map<std::string, Step>;  // by the slot's key

  void count(const AtomicShop::Call& call, Step judged_until);
  AtomicCall with_expiry(const AtomicShop::Call& call) const;

  const Lapses& lapses_;
  const ClockReadings& clocks_;
  Sightings& sightings_;
  FirstUses slots_;
  std::map<std::string, FirstUses> slots_of_shops_;
};

}  // namespace ringkv::simulation
