// The faults that `kvsim --plant` knows, by name.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/plants.h"
#include "ringkv/status.h"

namespace ringkv::simulation {

struct NamedPlant {
  std::string_view name;
  Plant plant;
  std::string_view what;       // is done wrong
  bool found_by_seeds = true;  // and so `--plant list` names it
};

std::span<const NamedPlant> named_plants();

// Switches the fault on for the whole process. Call it before the first run.
// INVALID_ARGUMENT: no fault has this name, or the build has no planted faults.
Status sow(std::string_view name);

}  // namespace ringkv::simulation
