#include "tools/simulation/plants.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

constexpr NamedPlant kPlants[] = {
#define RINGKV_PLANT(enumerator, name, what, caught_by) \
  {name, Plant::enumerator, what, std::string_view(caught_by) == "seeds"},
#include "base/plant_table.inc"
#undef RINGKV_PLANT
};

Result<Plant> plant_from(std::string_view name) {
  const auto* const found = std::find_if(std::begin(kPlants), std::end(kPlants),
                                         [name](const NamedPlant& named) { return named.name == name; });
  if (found != std::end(kPlants)) return found->plant;
  std::vector<std::string> names;
  for (const NamedPlant& named : kPlants) names.emplace_back(named.name);
  const auto meant = nearest(name, names);
  return invalid_argument(
      cat("there is no plant '", escaped(name), "'", meant ? cat("; did you mean ", *meant, "?") : ""));
}

}  // namespace

std::span<const NamedPlant> named_plants() { return kPlants; }

Status sow(std::string_view name) {
  const Result<Plant> plant = plant_from(name);
  if (!plant.ok()) return plant.status();
#ifdef RINGKV_PLANTS
  sown_plant = *plant;
  return {};
#else
  return invalid_argument(
      "this build has no planted faults; `tools/build kvsim` makes a kvsim that has them");
#endif
}

}  // namespace ringkv::simulation
