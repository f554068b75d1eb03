#include "tools/simulation/sites/site_links.h"

namespace ringkv::simulation {

void SiteLinks::add(const std::string& machine, const std::string& site) {
  for (const auto& [other, other_site] : sites_) {
    if (other_site != site) network_.set_round_trip(machine, other, round_trip_);
  }
  sites_[machine] = site;
  update_cuts();
}

void SiteLinks::cut_off(const std::string& site) {
  cut_off_.insert(site);
  update_cuts();
}

void SiteLinks::heal(const std::string& site) {
  cut_off_.erase(site);
  update_cuts();
}

void SiteLinks::heal_all() {
  cut_off_.clear();
  update_cuts();
}

void SiteLinks::update_cuts() {
  for (const auto& [from, from_site] : sites_) {
    for (const auto& [to, to_site] : sites_) {
      const Way way{from, to};
      if (from_site != to_site && (is_cut_off(from_site) || is_cut_off(to_site))) {
        if (cuts_.insert(way).second) network_.cut(way);
      } else if (cuts_.erase(way) > 0) {
        network_.heal(way);
      }
    }
  }
}

}  // namespace ringkv::simulation
