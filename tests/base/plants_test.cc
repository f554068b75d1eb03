#include "base/plants.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(Plants, NoneStandsInAProgramForUse) {
#define RINGKV_PLANT(enumerator, name, what, caught_by) planted(Plant::enumerator),
  const bool switched_on[] = {
#include "base/plant_table.inc"
  };
#undef RINGKV_PLANT
  for (const bool on : switched_on) EXPECT_FALSE(on);
}

}  // namespace
}  // namespace ringkv
