#include "tools/simulation/sites/site_run.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kSiteCutMax = std::chrono::seconds(30);

}  // namespace

SiteRun::SiteRun(const Cluster& cluster, const SiteLayout& layout)
    : world_(cluster.world),
      layout_(layout),
      nemesis_(cluster.nemesis),
      links_(cluster.network, layout.round_trip),
      operator_(cluster.world, layout, cluster.nodes, cluster.rings, cluster.nemesis) {
  world_.trace.remark(world_.events.now(), "sites", "layout", layout.text());
  for (const SimulatedNode* node : cluster.nodes) links_.add(node->name(), node->site());
}

void SiteRun::begin(Strikes& strikes, Duration duration) {
  operator_.meet_fate_at(world_.events.now() + world_.up_to(duration / 2));
  strikes.add("partition:site", layout_.between_cuts, [this] { cut_off_any_site(); });
}

void SiteRun::cut_off_any_site() {
  const std::string& site = layout_.sites[world_.random.below(layout_.sites.size())].name;
  if (links_.is_cut_off(site)) return;
  links_.cut_off(site);
  world_.sightings.saw(sighting::kSiteCutOff);
  world_.events.after(world_.up_to(kSiteCutMax), [this, &site] {
    if (!nemesis_.at_peace()) links_.heal(site);
  });
}

}  // namespace ringkv::simulation
