#include "replication/convergence/usual_latency.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(UsualLatency, IsKeptForEachLevelOfLoad) {
  UsualLatency usual;
  EXPECT_EQ(usual.p99_us(300), std::nullopt);
  usual.add({.requests_per_second = 300, .p99_us = 2'800});
  for (int i = 0; i < 60; ++i) usual.add({.requests_per_second = 20'000, .p99_us = 40'000});
  EXPECT_EQ(usual.p99_us(300), 2'800U);
  EXPECT_EQ(usual.p99_us(20'000), 40'000U);
  EXPECT_EQ(usual.p99_us(5'000), 2'800U);
}

TEST(UsualLatency, OfAHeavyLoadIsNotTakenForThatOfALightOne) {
  UsualLatency usual;
  usual.add({.requests_per_second = 20'000, .p99_us = 40'000});
  EXPECT_EQ(usual.p99_us(15'000), 40'000U);
  EXPECT_EQ(usual.p99_us(300), UsualLatency::kLightLoadUs);
}

TEST(UsualLatency, OneStallRaisesItByATenth) {
  UsualLatency usual;
  usual.add({.requests_per_second = 300, .p99_us = 2'000});
  usual.add({.requests_per_second = 300, .p99_us = 30'000'000});
  EXPECT_EQ(usual.p99_us(300), 2'200U);
}

}  // namespace
}  // namespace ringkv
