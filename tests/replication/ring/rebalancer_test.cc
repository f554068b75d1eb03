#include "replication/ring/rebalancer.h"

#include <gtest/gtest.h>

#include "tests/replication/support/placement_measure.h"

namespace ringkv {
namespace {

// The table of three nodes in three racks, after a fourth node in the first rack has got one partition.
TrialTable table_with_a_joiner(uint32_t partitions) {
  std::vector<uint32_t> owners(partitions);
  for (uint32_t i = 0; i < partitions; ++i) owners[i] = i % 3;
  const auto lists = preference_lists(OwnerTable(owners.begin(), owners.end()), nodes(3, 3), 3);
  owners[3] = 3;
  const std::vector<uint32_t> rack_of = {0, 1, 2, 0};
  return TrialTable({.rack_of = rack_of,
                     .targets = target_loads({.rack_of = rack_of, .weights = {1, 1, 1, 1}}, partitions, 3),
                     .allowances = {0, 0, 0, partitions / 2},
                     .lists_before = {lists.begin(), lists.end()}},
                    owners);
}

// The node that drafts a plan answers no request meanwhile, and clients give it up after two seconds.
TEST(Rebalancer, AJoinTakesFewTrialsInARingOfAnySize) {
  for (const uint32_t partitions : {1024U, kPartitionsDefault, 65536U}) {
    SCOPED_TRACE(partitions);
    TrialTable table = table_with_a_joiner(partitions);
    Rebalancer(table, TrialTable::kImbalanceOne).take();
    EXPECT_LE(std::abs(table.excess(3)), table.target(3) / 100);
    EXPECT_LE(table.trials(), std::max(150'000U, 8 * partitions));
  }
}

}  // namespace
}  // namespace ringkv
