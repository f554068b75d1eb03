// Cuts of a key that only the fewest owners have, while it moves or lies in several sites.
#include <gtest/gtest.h>

#include "client/api/calls/reply_result.h"
#include "tests/simulation/backups/moment_ring.h"
#include "tests/simulation/consistent/scripted_ring.h"
#include "tests/simulation/sites/scripted_sites.h"

namespace ringkv::simulation {
namespace {

std::string backed_up_at(ScriptedNodes& ring, char keeper) {
  ring.pass(backup::kCutTryPause);
  const Result<CutReport> cut = result_from<CutReport>(ring.ask_at(keeper, ClientCut()));
  if (!cut.ok()) return "no cut";
  SimulatedBackup copy(*cut, {ring.bucket()});
  EXPECT_EQ(copy_rest(ring, keeper, copy), Status());
  return copy.value_of(ring.bucket(), ScriptedNodes::kKey).value_or("-") +
         (copy.is_degraded() ? ", degraded" : "");
}

TEST(MomentMoves, ShowTheLastWriteInEachPhase) {
  ScriptedRing ring(5, "123");
  EXPECT_TRUE(ring.write("12", put_of("before")).is_ok());

  ring.begin_move("345");
  EXPECT_EQ(backed_up_at(ring, '4'), "before");

  ring.take_over("45");
  EXPECT_TRUE(ring.write("1245", put_of("during")).is_ok());
  EXPECT_EQ(backed_up_at(ring, '3'), "during");

  ring.allow_switch();
  ring.finish_move();
  EXPECT_TRUE(ring.write("34", put_of("after")).is_ok());
  EXPECT_EQ(backed_up_at(ring, '1'), "after");
}

TEST(MomentSites, ShowALocalWriteThatHasNotLeftItsSite) {
  ScriptedSites ring("123|456", "123|456");
  EXPECT_EQ(ring.put("56"), Status());

  EXPECT_EQ(backed_up_at(ring, '1'), "1");
}

TEST(MomentSites, GiveOnlyTheLargerOneACutWhileTheyAreApart) {
  ScriptedSites ring("123|45", "123|45");
  EXPECT_EQ(ring.put("12"), Status());

  ring.isolate("45");

  EXPECT_EQ(backed_up_at(ring, '3'), "1, degraded");
  EXPECT_EQ(backed_up_at(ring, '4'), "no cut");
}

TEST(MomentSites, AreAllInTheCutAcrossALongLink) {
  ScriptedSites ring("123|45", "123|45");
  EXPECT_EQ(ring.put("45"), Status());
  for (const char* near : {"n1", "n2", "n3"}) {
    for (const char* far : {"n4", "n5"})
      ring.network().set_round_trip(near, far, std::chrono::milliseconds(300));
  }
  ring.pass(std::chrono::seconds(60));

  EXPECT_EQ(backed_up_at(ring, '1'), "1");
}

}  // namespace
}  // namespace ringkv::simulation
