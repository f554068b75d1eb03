// Many nodes that ask to join at once (node/membership/newcomers.h), and their votes (vote_gate.h).
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/text.h"
#include "replication/topology/join_batch.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::seconds;

constexpr uint32_t kFirstMembers = kSmallClusterMembers;

// The machines stand in five racks. Each asks only one seed: n1, or one of the first `seeds` machines.
class JoiningRing : public SmallRing {
 public:
  explicit JoiningRing(uint32_t machines, uint32_t seeds = 1)
      : SmallRing(machines, nullptr, [seeds](SimulatedNode::Settings& settings) {
          const uint64_t index = settings.seed - 1;
          settings.rack = cat("r", index % 5);
          settings.others = [all = settings.others, seed = index < seeds ? 0 : index % seeds] {
            return std::vector{all().at(seed)};
          };
        }) {}

  void start(uint32_t first, uint32_t last) {
    for (uint32_t number = first; number <= last; ++number) node(number).start();
  }
  const RingDescription& ring_at(uint32_t number) { return node(number).life()->ring().description(); }
  size_t voters_at(uint32_t number) {
    if (node(number).life() == nullptr) return 0;
    const std::vector<Member>& members = ring_at(number).members;
    return static_cast<size_t>(
        std::count_if(members.begin(), members.end(), [](const Member& member) { return member.voter; }));
  }
  // Waits until the first `members` machines serve, are the only members, and all vote.
  bool forms(uint32_t members) {
    return pass_until(
        [&] {
          for (uint32_t number = 1; number <= members; ++number) {
            if (!knows(number, members) || voters_at(number) != members) return false;
          }
          return true;
        },
        std::chrono::minutes(2));
  }
  ClientReply operate(uint32_t number, const ClientRequest::Body& request) {
    const auto answer = std::make_shared<std::optional<ClientReply>>();
    node(number).submit(request, "is asked", [answer](const ClientReply& reply) { *answer = reply; });
    pass_until([&] { return answer->has_value(); });
    return answer->value_or(ClientReply{.status = unavailable("the node did not answer")});
  }
  Status put() { return operate(1, ClientPut{.key = "k", .change = PutValue{"v"}}).status; }
  void cut_apart(uint32_t one, uint32_t other) {
    network().cut({node(one).name(), node(other).name()});
    network().cut({node(other).name(), node(one).name()});
  }
};

TEST(ManyJoiners, AreAdmittedInOneEpochAndGetTheirVotesInAnother) {
  JoiningRing ring(30);

  ring.start(1, 30);

  ASSERT_TRUE(ring.forms(30));
  EXPECT_EQ(ring.ring_at(1).epoch, kFirstMembers + 2);
  EXPECT_TRUE(ring.put().ok());
}

TEST(ManyJoiners, ThatAskDifferentMembersNeedAnEpochForEachOfThem) {
  constexpr uint32_t kSeeds = 3;
  JoiningRing ring(25, kSeeds);
  ring.start(1, kFirstMembers);
  ASSERT_TRUE(ring.forms(kFirstMembers));

  ring.start(kFirstMembers + 1, 25);
  // Joiners that opened their stores at once could get their votes between two admissions.
  for (uint32_t number = kFirstMembers + 1; number <= 25; ++number)
    ring.node(number).delay_disk(Lane::kCommit, std::chrono::milliseconds(100));

  ASSERT_TRUE(ring.forms(25));
  EXPECT_EQ(ring.ring_at(1).epoch, kFirstMembers + kSeeds + 1);
}

TEST(ManyJoiners, JoinAClusterWithDataInOneChange) {
  JoiningRing ring(16);
  ring.start(1, kFirstMembers);
  ASSERT_TRUE(ring.forms(kFirstMembers));
  ASSERT_TRUE(ring.put().ok());
  const uint64_t epoch = ring.ring_at(1).epoch;

  ring.start(kFirstMembers + 1, 16);

  ASSERT_TRUE(ring.forms(16));
  EXPECT_EQ(ring.ring_at(1).epoch, epoch + 4) << "begun, switched, finished, and the votes";
  EXPECT_EQ(std::get<GetResult>(ring.operate(16, ClientGet{.key = "k"}).body).values.size(), 1U);
}

TEST(ManyJoiners, ThatNeverComeUpAreNamedAndCanBeRemoved) {
  constexpr uint32_t kMachines = 2 * kFirstMembers + 2;
  JoiningRing ring(kMachines);
  ring.start(1, kFirstMembers);
  ASSERT_TRUE(ring.forms(kFirstMembers));
  ring.start(kFirstMembers + 1, kMachines);
  ASSERT_TRUE(ring.pass_until([&] { return ring.node(1).proposing(); }));
  for (uint32_t number = kFirstMembers + 1; number <= kMachines; ++number) ring.node(number).kill();
  ring.pass(seconds(30));

  const auto status = get_body<ClusterStatus>(ring.operate(2, ClientStatus{.check_health = true}).body);
  ClientPlan plan;
  for (const MemberInfo& member : status.members) {
    if (member.never_started) plan.steps.emplace_back(PlanLeave{member.name, true});
  }
  ASSERT_EQ(plan.steps.size(), kMachines - kFirstMembers);
  const std::string summary = status.health.value_or(ClusterHealth()).summary;
  EXPECT_NE(summary.find("have never come up; start them, or remove them with `kvctl plan leave"),
            std::string::npos)
      << summary;

  ASSERT_TRUE(ring.operate(2, plan).status.ok());
  ASSERT_TRUE(ring.operate(2, ClientCommitPlan{ring.ring_at(2).epoch, 1}).status.ok());
  EXPECT_TRUE(ring.forms(kFirstMembers));
  EXPECT_TRUE(ring.put().ok());
}

TEST(AnAdmittedJoiner, GetsTheRingFromAMemberThatGreetsItWhenItsSeedIsSilent) {
  JoiningRing ring(4);
  ring.start(1, 3);
  ASSERT_TRUE(ring.forms(3));
  ring.start(4, 4);
  ASSERT_TRUE(ring.pass_until([&] { return ring.node(1).proposing(); }));

  ring.cut_apart(1, 4);

  EXPECT_TRUE(ring.pass_until([&] { return ring.node(4).serving(); }));
}

// The proposer and the new voters would be a majority of the next ring. If they went on alone, the earlier
// voters would still take their own ring for the latest, and answer "not found" for acknowledged writes.
TEST(NewVoters, WaitUntilAMajorityOfTheEarlierOnesHasTheirRing) {
  constexpr uint32_t kMachines = 2 * kFirstMembers + 2;
  JoiningRing ring(kMachines);
  ring.start(1, kFirstMembers);
  ASSERT_TRUE(ring.forms(kFirstMembers));
  ring.start(kFirstMembers + 1, kMachines);
  uint32_t proposer = 0;
  for (const Time end = ring.world().events.now() + seconds(60); proposer == 0;) {
    ASSERT_LT(ring.world().events.now(), end);
    ring.pass(std::chrono::microseconds(20));
    for (uint32_t number = 1; number <= kFirstMembers; ++number) {
      if (ring.voters_at(number) == kMachines) proposer = number;
    }
  }

  for (uint32_t number = 1; number <= kFirstMembers; ++number) {
    if (number != proposer) ring.node(number).freeze(seconds(20));
  }
  ring.pass(seconds(15));

  for (uint32_t number = 1; number <= kMachines; ++number)
    EXPECT_EQ(ring.voters_at(number), number == proposer ? kMachines : kFirstMembers) << "at n" << number;
  ring.node(proposer).kill();
  ring.pass(seconds(10));
  ring.node(proposer).start();
  EXPECT_TRUE(ring.forms(kMachines));
  EXPECT_TRUE(ring.put().ok());
}

}  // namespace
}  // namespace ringkv::simulation
