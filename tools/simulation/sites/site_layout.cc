#include "tools/simulation/sites/site_layout.h"

#include <algorithm>
#include <iterator>

#include "base/environment/random.h"
#include "base/text.h"
#include "tools/simulation/nemesis/ring_operator.h"

namespace ringkv::simulation {
namespace {

using Fate = SiteLayout::Fate;

constexpr const char* kSiteNames[] = {"eu", "us", "ap"};
constexpr const char* kRacksOfSite[] = {"a", "b", "c"};
constexpr uint32_t kRoundTripsMs[] = {2, 20, 150, 150, 300};
constexpr Duration kRoundTripWithOverloadMax = std::chrono::milliseconds(20);
constexpr const char* kFateTexts[] = {"stays", "joins", "leaves", "dies"};

std::vector<SiteLayout::Site> drawn_sites(std::string_view copies, Random& random) {
  const std::string_view drawn = kSiteLayouts[random.below(std::size(kSiteLayouts))];
  std::string digits(copies.empty() ? drawn : copies);
  std::erase(digits, '+');
  if (random.one_in(2)) std::reverse(digits.begin(), digits.end());
  std::vector<SiteLayout::Site> sites;
  for (const char digit : digits)
    sites.push_back({kSiteNames[sites.size()], static_cast<uint32_t>(digit - '0')});
  return sites;
}

void draw_fate(SiteLayout& layout, Random& random) {
  const auto fate = static_cast<Fate>(random.below(std::size(kFateTexts)));
  const size_t site = random.below(layout.sites.size());
  Faults& faults = layout.faults;
  if (faults.members == Duration::zero() || (fate == Fate::kDies && faults.gone == Duration::zero())) return;
  layout.fate = fate;
  layout.fated_site = layout.sites[fate == Fate::kJoins ? layout.sites.size() - 1 : site].name;
  if (fate != Fate::kLeaves && fate != Fate::kDies) return;
  // The few voters that remain must keep their disks.
  faults.wipe = faults.restore = faults.rot = faults.damage = faults.flip = faults.gone = Duration::zero();
}

// A site has one member for each copy, or one more. Hosts matter only where it has fewer racks than copies.
void draw_machines(SiteLayout& layout, Random& random) {
  std::vector<SiteLayout::Machine> spares;
  for (const SiteLayout::Site& site : layout.sites) {
    const uint64_t members = site.copies + random.below(2);
    const uint64_t machines = members + (layout.faults.members > Duration::zero() ? random.below(2) : 0);
    const uint64_t racks = 1 + random.below(std::size(kRacksOfSite));
    const bool shares_host = random.one_in(2);
    const bool joins_later = layout.fate == Fate::kJoins && site.name == layout.fated_site;
    for (uint64_t i = 0; i < machines; ++i) {
      SiteLayout::Machine machine{.site = site, .rack = kRacksOfSite[i % racks]};
      if (shares_host && (i == 0 || i == racks)) machine.host = shared_host(site.name, machine.rack);
      (i < members && !joins_later ? layout.machines : spares).push_back(machine);
    }
  }
  layout.first_members = static_cast<uint32_t>(layout.machines.size());
  layout.machines.insert(layout.machines.end(), spares.begin(), spares.end());
}

}  // namespace

uint32_t SiteLayout::copies() const {
  uint32_t sum = 0;
  for (const Site& site : sites) sum += site.copies;
  return sum;
}

std::string SiteLayout::text() const {
  std::string text = cat(round_trip.count() / 1000, " ms between sites");
  if (fate != Fate::kStays) text += cat("; ", fated_site, " ", kFateTexts[static_cast<size_t>(fate)]);
  for (const Site& site : sites) text += cat("; ", site.copies, " copies in ", site.name);
  for (size_t i = 0; i < machines.size(); ++i) {
    const Machine& machine = machines[i];
    text += cat("; n", i + 1, " in ", machine.site.name, "/", machine.rack, machine.host.empty() ? "" : "/",
                machine.host, i < first_members ? "" : " (spare)");
  }
  return text;
}

SiteLayout drawn_layout(std::string_view copies, const Faults& allowed, uint64_t seed) {
  SeededRandom random(seed);
  SiteLayout layout{.sites = drawn_sites(copies, random), .faults = allowed};
  layout.round_trip = std::chrono::milliseconds(kRoundTripsMs[random.below(std::size(kRoundTripsMs))]);
  // A process with tiny bounds could not pass all the last reads over a long link in time.
  if (layout.round_trip > kRoundTripWithOverloadMax) layout.faults.overload = 0;
  layout.between_cuts = allowed.partition * (random.one_in(2) ? 1 : 3);
  draw_fate(layout, random);
  draw_machines(layout, random);
  return layout;
}

}  // namespace ringkv::simulation
