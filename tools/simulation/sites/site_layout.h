// A seed draws these for a run with sites: the sites, their machines, and what happens to one site as a
// whole.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "tools/simulation/world/faults.h"

namespace ringkv::simulation {

inline constexpr std::string_view kSiteLayouts[] = {"3+3", "3+2", "1+1+1"};

struct SiteLayout {
  struct Site {
    std::string name;
    uint32_t copies = 0;
  };
  struct Machine {
    Site site;
    std::string rack;
    std::string host;  // It is empty unless the host is shared.
  };
  enum class Fate : uint8_t { kStays, kJoins, kLeaves, kDies };

  std::vector<Site> sites;
  std::vector<Machine> machines;  // The members of the first ring come first, and the others are spares.
  uint32_t first_members = 0;
  Duration round_trip{};
  Duration between_cuts{};  // It is zero if no site is ever cut off.
  Fate fate = Fate::kStays;
  std::string fated_site;
  Faults faults;  // that the run may still have

  uint32_t copies() const;
  std::string text() const;
};

// `copies` is one of kSiteLayouts, or empty to let the seed choose. Sites are cut off if `partition` is
// allowed. They join and leave if `members` is, and die if `gone` is too.
SiteLayout drawn_layout(std::string_view copies, const Faults& allowed, uint64_t seed);

}  // namespace ringkv::simulation
