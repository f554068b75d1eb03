#include "client/api/admin/drop_progress.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ringkv {
namespace {

Statistics drop_figures(double epoch, double erased, double left) {
  return {
      {"bucket_drop.epoch", epoch}, {"bucket_drop.erased", erased}, {"bucket_drop.partitions_left", left}};
}

TEST(DropProgressOf, CountsAMemberThatHasNotHeardOfTheDropAsWorking) {
  const DropProgress progress = drop_progress_of({{"done", 100, drop_figures(9, 40, 0)},
                                                  {"halfway", 200, drop_figures(9, 30, 100)},
                                                  {"behind", 100, drop_figures(5, 777, 0)},
                                                  {"down", 100, unavailable("it is down")}});

  EXPECT_EQ(progress.erased, 70U);
  EXPECT_EQ(progress.share_done, 0.5);
  EXPECT_EQ(progress.working, (std::vector<std::string>{"halfway", "behind"}));
  EXPECT_EQ(progress.unknown, std::vector<std::string>{"down"});
}

TEST(DropProgressOf, IsDoneWhereNothingWasEverDropped) {
  const DropProgress progress = drop_progress_of({{"old release", 100, Statistics()}});
  EXPECT_EQ(progress.share_done, 1);
  EXPECT_TRUE(progress.working.empty());
}

}  // namespace
}  // namespace ringkv
