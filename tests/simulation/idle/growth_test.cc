// This test measures the cost of an idle node as its cluster grows, for docs/internals/simulator.md.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <vector>

#include "tests/long_run.h"
#include "tests/simulation/idle/idle_ring.h"

namespace ringkv::simulation {
namespace {

// RINGKV_MEMBERS may list other sizes, such as "25 100 200".
std::vector<uint32_t> cluster_sizes() {
  const char* const given = std::getenv("RINGKV_MEMBERS");
  const char* const usual = is_long_run() ? "25 100" : "25";
  std::istringstream words(given != nullptr ? given : usual);
  std::vector<uint32_t> sizes;
  for (uint32_t members = 0; words >> members;) sizes.push_back(members);
  return sizes;
}

TEST(IdleCluster, CostsANodeLittleForEachFurtherMember) {
  const std::vector<uint32_t> sizes = cluster_sizes();
  ASSERT_FALSE(sizes.empty());
  for (const uint32_t members : sizes) {
    IdleRing ring(members);

    const IdleRing::Cost cost = ring.measure(std::chrono::seconds(10));

    std::cout << members << " members: " << cost.connections << " connections, " << cost.bytes_per_second
              << " bytes/s sent, " << cost.ticks_per_second << " ticks/s, ring of " << ring.ring_bytes()
              << " bytes\n";
    EXPECT_EQ(cost.connections, 4.0 * (members - 1));
    EXPECT_LT(cost.bytes_per_second, 2500 + 30 * members);
    EXPECT_LT(cost.ticks_per_second, 15);
    EXPECT_LT(ring.ring_bytes(), 4500 + 50 * members);
  }
}

}  // namespace
}  // namespace ringkv::simulation
