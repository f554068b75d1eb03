// Makes kvnode_planted: a kvnode with the fault that the variable NEMESIS_PLANT names (base/plants.h).
#include <cstdlib>
#include <iostream>

#include "tools/simulation/plants.h"

namespace {

bool sow_from_environment() {
  const char* name = std::getenv("NEMESIS_PLANT");
  const ringkv::Status sown = ringkv::simulation::sow(name == nullptr ? "" : name);
  if (!sown.ok()) {
    std::cerr << "kvnode_planted: " << sown.message() << '\n';
    std::_Exit(2);
  }
  return true;
}

[[maybe_unused]] const bool kSown = sow_from_environment();

}  // namespace
