#include "replication/convergence/missing_writes.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <vector>

#include "tests/replication/support/report_sites.h"

namespace ringkv {
namespace {

TEST(HintWaitsWithSites, EachSiteIsAmongTheLongestWaits) {
  RingDescription description = ring_with_site_sizes({{"eu", 1}, {"us", 1}});
  HintCounts hints;
  for (uint64_t id = 10; id < 30; ++id) {
    description.members.push_back({.node = NodeId{id},
                                   .disk = DiskId{id},
                                   .name = std::string("x").append(std::to_string(id)),
                                   .rack = "a",
                                   .site = "eu"});
    hints[NodeId{id}].hints = 1;
  }
  const Ring ring(description);
  const RingView view(NodeId{1}, ring, &token_of);
  MissingWrites missing;
  missing.tick(view, false, hints, Time());
  hints[NodeId{2}].hints = 1;
  missing.tick(view, false, hints, Time() + std::chrono::seconds(5));
  const std::vector<HintWait> waits = missing.longest_hint_waits(Time() + std::chrono::seconds(6));
  EXPECT_EQ(waits.size(), kHintWaitsMax);
  EXPECT_EQ(std::count(waits.begin(), waits.end(), HintWait{NodeId{2}, 1000}), 1);
}

}  // namespace
}  // namespace ringkv
