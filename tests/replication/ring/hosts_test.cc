#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "base/text.h"
#include "replication/ring/placer.h"
#include "replication/ring/preference_list.h"

namespace ringkv {
namespace {

constexpr uint32_t kHostPartitions = 256;

// Host i has `sizes[i]` nodes, and lies in rack i % racks.
std::vector<Member> members_on_hosts(const std::vector<size_t>& sizes, size_t racks) {
  std::vector<Member> members;
  for (size_t host = 0; host < sizes.size(); ++host) {
    for (size_t node = 0; node < sizes[host]; ++node)
      members.push_back(
          {.name = cat("h", host, "n", node), .rack = cat("r", host % racks), .host = cat("h", host)});
  }
  return members;
}

// Returns the most copies of one partition on one host.
size_t most_on_a_host(const OwnerTable& table, const std::vector<Member>& members, uint32_t copies) {
  const std::vector<uint16_t> lists = preference_lists(table, members, copies);
  EXPECT_EQ(lists.size(), size_t{copies} * table.size());
  std::map<std::pair<size_t, std::string>, size_t> on_host;
  size_t most = 0;
  for (size_t i = 0; i < lists.size(); ++i)
    most = std::max(most, ++on_host[{i / copies, members[lists[i]].host}]);
  return most;
}

TEST(Hosts, NoTwoCopiesShareAHostWhileThereAreEnoughHosts) {
  for (const size_t racks : {1, 2, 3}) {
    for (const std::vector<size_t>& sizes : {std::vector<size_t>{4, 4, 4}, {6, 1, 1}, {3, 2, 2, 1}}) {
      const std::vector<Member> members = members_on_hosts(sizes, racks);
      EXPECT_EQ(most_on_a_host(place_balanced({}, {}, members, kHostPartitions, 3), members, 3), 1U);
      EXPECT_EQ(most_on_a_host(place_hashed(members, kHostPartitions), members, 3), 1U);
    }
  }
}

TEST(Hosts, FewerHostsThanCopiesShareThemEvenly) {
  const std::vector<Member> members = members_on_hosts({4, 4}, 1);
  EXPECT_EQ(most_on_a_host(place_balanced({}, {}, members, kHostPartitions, 3), members, 3), 2U);
  EXPECT_EQ(most_on_a_host(place_balanced({}, {}, members, kHostPartitions, 4), members, 4), 2U);
}

// With three hosts, each holds everything, and its nodes divide that.
TEST(Hosts, ANewHostTakesItsShareAndTheNodesOfAHostAreEven) {
  const std::vector<Member> before = members_on_hosts({4, 4}, 1);
  const std::vector<Member> after = members_on_hosts({4, 4, 2}, 1);
  const OwnerTable table =
      place_balanced(before, place_balanced({}, {}, before, kHostPartitions, 3), after, kHostPartitions, 3);
  std::vector<double> held(after.size(), 0);
  for (const uint16_t owner : preference_lists(table, after, 3)) ++held[owner];
  for (size_t node = 0; node < after.size(); ++node) {
    const double share = kHostPartitions / (node < before.size() ? 4.0 : 2.0);
    EXPECT_NEAR(held[node], share, share / 10) << after[node].name;
  }
}

}  // namespace
}  // namespace ringkv
