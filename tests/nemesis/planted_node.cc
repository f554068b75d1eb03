// Makes kvnode_planted: a kvnode with the fault that the variable NEMESIS_PLANT names (base/plants.h).
#include <cstdlib>
#include <iostream>

#include "tools/simulation/plants.h"

namespace {

bool sow_from_environment() {
  const char* name = std::getenv("NEMESIS_PLANT");
  const ringkv::Result<ringkv::Plant> plant = ringkv::simulation::plant_from(name == nullptr ? "" : name);
  if (!plant.ok()) {
    std::cerr << "kvnode_planted: " << plant.status().message() << '\n';
    std::_Exit(2);
  }
  ringkv::simulation::sow(*plant);
  return true;
}

[[maybe_unused]] const bool kSown = sow_from_environment();

}  // namespace
