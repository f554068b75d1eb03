#include "replication/topology/join_batch.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/replication/support/ring_samples.h"

namespace ringkv {
namespace {

JoinCandidate candidate(uint64_t id, const std::string& name, bool plan_only = false) {
  return {joiner(id, name), plan_only, [](RingEdit edit) { return edit; }};
}

RingDescription ring_that_batches(bool open) {
  RingDescription ring = ring_of({"a1", "a2", "a3", "a4", "a5", "a6"});
  ring.open = open;
  return ring;
}

// "-" stands for a candidate that must wait for a later epoch.
std::vector<std::string> outcomes_of(const JoinBatch& batch) {
  std::vector<std::string> outcomes;
  for (const std::optional<Status>& outcome : batch.outcomes)
    outcomes.emplace_back(!outcome ? "-" : outcome->ok() ? "ok" : "refused");
  return outcomes;
}

TEST(JoinBatch, ASmallClusterAdmitsOneNodeWithItsVote) {
  const JoinBatch batch = join_batch(ring_of_one(), {candidate(50, "x"), candidate(51, "y")});

  EXPECT_EQ(outcomes_of(batch), (std::vector<std::string>{"ok", "-"}));
  EXPECT_EQ(names_in(batch.ring.members), (std::vector<std::string>{"n2", "x"}));
  EXPECT_TRUE(batch.ring.find_member("x")->voter);
}

TEST(JoinBatch, ARefusedNodeKeepsNobodyOut) {
  JoinCandidate unproven = candidate(53, "unproven");
  unproven.guard = [](const RingEdit&) -> RingEdit {
    return [](const RingDescription&) -> Result<RingDescription> { return forbidden("no token"); };
  };
  for (const bool open : {false, true}) {
    const JoinBatch batch = join_batch(ring_that_batches(open),
                                       {candidate(50, "x"), candidate(51, "x"), unproven, candidate(52, "y"),
                                        candidate(54, "planned", true), candidate(11, "a1")});

    EXPECT_EQ(outcomes_of(batch), (std::vector<std::string>{"ok", "refused", "refused", "ok", "ok", "ok"}));
    const RingDescription ring = stepped(batch.ring);
    ASSERT_EQ(ring.members.size(), kSmallClusterMembers + 2);
    EXPECT_EQ(ring.find_member("x")->node, NodeId{50});
    EXPECT_FALSE(ring.find_member("x")->voter || ring.find_member("y")->voter);
    EXPECT_EQ(names_in(ring.waiting), std::vector<std::string>{"planned"});
    EXPECT_EQ(ring.change.has_value(), open);
    const OwnerTable& owners = ring.change ? ring.change->owners : ring.owners;
    EXPECT_EQ(std::set(owners.begin(), owners.end()).size(), ring.members.size());
  }
}

}  // namespace
}  // namespace ringkv
