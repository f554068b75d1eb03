// Writes that wait at their proposer until a majority answers.
#include <gtest/gtest.h>

#include <chrono>

#include "tests/simulation/consistent/scripted_ring.h"

namespace ringkv::simulation {
namespace {

TEST(WaitingWrites, AValueThatHasExpiredMeanwhileMakesNoConditionFalse) {
  ScriptedRing ring(3, "123");
  ClientPut brief = put_of("brief", kIfAbsent);
  brief.ttl_ms = 100;
  const ScriptedRing::Call& first = ring.begin('1', brief);
  const ScriptedRing::Call& second = ring.begin('1', put_of("lasting", kIfAbsent));
  ring.pass(std::chrono::milliseconds(200));

  ring.flow("123");

  EXPECT_TRUE(first.is_ok());
  EXPECT_EQ(second.status, Status());
  EXPECT_EQ(ring.get("12").value, "lasting");
  EXPECT_EQ(ring.violation(), "");
}

}  // namespace
}  // namespace ringkv::simulation
