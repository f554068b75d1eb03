// Faults planted in the code, so that the simulator and some tests can be seen to find them.
//
// Only a build with RINGKV_PLANTS contains them. In any other build, planted() is false at compile time, and
// nothing is left of the code that it guards. A fault stands on a line of its own, never inside a rule's
// expression, so that the rule reads without it.
#pragma once

#include <cstdint>

namespace ringkv {

enum class Plant : uint16_t {
  kNone,
#define RINGKV_PLANT(enumerator, name, what, caught_by) enumerator,
#include "base/plant_table.inc"
#undef RINGKV_PLANT
};

#ifdef RINGKV_PLANTS
// Only simulation::sow() writes this variable, and neither kvnode nor the library contains that function.
inline Plant sown_plant = Plant::kNone;
inline bool planted(Plant plant) { return __builtin_expect(sown_plant == plant, false); }
#else
consteval bool planted(Plant) { return false; }
#endif

}  // namespace ringkv
