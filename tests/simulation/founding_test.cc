// Empty nodes that may found a cluster, and must never found a second one (node/membership/founder.h).
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "tests/long_run.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kFounderListens = std::chrono::seconds(3);

// Machines that keep their flags whatever happens to their disks.
class FoundingRing : public SmallRing {
 public:
  // With zero `expected`, n1 has --bootstrap and the others have --join.
  FoundingRing(uint32_t machines, uint32_t expected, uint64_t seed = 0, std::ostream* trace = nullptr,
               const SimulatedSecret& secret = {})
      : SmallRing(machines, trace,
                  [=](SimulatedNode::Settings& settings) {
                    settings.founding_rules = {.nodes_expected = expected, .listen_for = kFounderListens};
                    settings.bootstrap = settings.bootstrap && expected == 0;
                    settings.seed += 100 * seed;
                    settings.tls = !secret.authorities.empty();
                    settings.cluster_secret = secret;
                  }),
        machines_(machines) {}

  // Cuts both directions between the machines in `side` and all others.
  void split(const std::set<uint32_t>& side) {
    for (const uint32_t inside : side) {
      for (uint32_t outside = 1; outside <= machines_; ++outside) {
        if (side.contains(outside)) continue;
        cuts_.emplace_back(node(inside).name(), node(outside).name());
        cuts_.emplace_back(node(outside).name(), node(inside).name());
      }
    }
    for (const auto& [from, to] : cuts_) network().cut({from, to});
  }
  void heal() {
    for (const auto& [from, to] : std::exchange(cuts_, {})) network().heal({from, to});
  }
  void restart_empty(uint32_t number) {
    if (node(number).running()) node(number).kill();
    node(number).wipe();
    node(number).start();
  }
  // Returns whether the node has acknowledged a put within a second.
  bool takes_put(uint32_t number) {
    if (!node(number).serving()) return false;
    const auto acknowledged = std::make_shared<bool>(false);
    node(number).ask(
        ClientPut{.key = "k" + std::to_string(++puts_), .change = PutValue{"v"}, .operation = {1, puts_}},
        "puts", [acknowledged](const Status& status) { *acknowledged = status.ok(); });
    return pass_until([&] { return *acknowledged; }, std::chrono::seconds(1));
  }
  Status status_of(uint32_t number, const ClientRequest::Body& request) {
    std::optional<Status> answer;
    node(number).ask(request, "asks", [&answer](const Status& status) { answer = status; });
    CHECK(pass_until([&] { return answer.has_value(); }));
    return *answer;
  }
  std::set<ClusterId> clusters_served() {
    std::set<ClusterId> clusters;
    for (uint32_t number = 1; number <= machines_; ++number) {
      if (node(number).serving()) clusters.insert(node(number).identity().cluster);
    }
    return clusters;
  }
  // Restarts the nodes that have given up, as a service manager does.
  bool becomes_one_cluster() {
    return pass_until(
        [this] {
          bool all = true;
          for (uint32_t number = 1; number <= machines_; ++number) {
            if (!node(number).running()) node(number).start();
            all = all && knows(number, machines_);
          }
          return all && clusters_served().size() == 1;
        },
        std::chrono::minutes(2));
  }

 private:
  const uint32_t machines_;
  std::vector<std::pair<std::string, std::string>> cuts_;
  uint64_t puts_ = 0;
};

class Bootstrap : public testing::Test {
 protected:
  Bootstrap() {
    ring_.found();
    EXPECT_TRUE(ring_.takes_put(1));
  }

  bool n1_stops_without_serving() {
    return ring_.pass_until([this] { return ring_.node(1).serving() || !ring_.node(1).running(); }) &&
           ring_.node(1).was_refused() && !ring_.node(1).running();
  }
  bool was_logged(const std::string& text) const { return trace_.str().find(text) != std::string::npos; }

  std::ostringstream trace_;
  FoundingRing ring_{3, 0, 0, &trace_};
};

TEST_F(Bootstrap, AWipedFounderStopsBeforeItServes) {
  ring_.node(1).cut_power();
  // The members dial ever less often, so the start is tried at many points of their rhythm.
  for (int away_ms = 0; away_ms < 6000; away_ms += 370) {
    ring_.pass(std::chrono::milliseconds(away_ms));
    ring_.restart_empty(1);
    ASSERT_TRUE(n1_stops_without_serving()) << "after " << away_ms << " ms";
  }
  EXPECT_TRUE(was_logged("n1 does not found a second cluster"));
  EXPECT_FALSE(ring_.node(1).identity().cluster) << "the directory can still join";
}

TEST_F(Bootstrap, AFounderThatWasCutOffStopsWhenTheMembersReachItAndStaysStopped) {
  ring_.split({1});
  ring_.restart_empty(1);
  ASSERT_TRUE(ring_.pass_until([this] { return ring_.node(1).serving(); }));
  ring_.node(1).kill();
  ring_.node(1).start();
  ASSERT_TRUE(ring_.pass_until([this] { return ring_.node(1).serving(); }));

  ring_.heal();

  EXPECT_TRUE(ring_.pass_until([this] { return !ring_.node(1).running(); }, kFounderListens));
  EXPECT_TRUE(was_logged("n1 has founded a second cluster and stops serving"));
  ring_.node(1).start();
  EXPECT_TRUE(n1_stops_without_serving());

  ring_.node(2).kill();
  ring_.node(3).kill();
  ring_.node(1).start();
  EXPECT_TRUE(ring_.pass_until([this] { return ring_.node(1).serving(); })) << "the old cluster is gone";
}

TEST_F(Bootstrap, AWipedFounderThatNobodyReachesServesNoKeys) {
  ring_.split({1});
  ring_.restart_empty(1);

  for (int start = 0; start < 2; ++start) {
    ASSERT_TRUE(ring_.pass_until([this] { return ring_.node(1).serving(); }));
    EXPECT_EQ(ring_.status_of(1, ClientGet{.key = "k1"}).code(), StatusCode::kUnavailable);
    EXPECT_EQ(ring_.status_of(1, ClientScan()).code(), StatusCode::kUnavailable);
    EXPECT_FALSE(ring_.takes_put(1));
    ring_.node(1).kill();
    ring_.node(1).start();
  }
}

TEST(NewCluster, ServesKeysOnceAMajorityOfNHasJoined) {
  SmallRing ring(3, nullptr, [](SimulatedNode::Settings& settings) { settings.replicas = 5; });
  SimulatedClient client(ring.world(), ring.network(),
                         {.name = "c1", .nodes = ring.node(2).client_addresses(), .route = false});
  const ClientPut put{.key = "k", .change = PutValue{"v"}, .operation = {1, 1}};
  ring.node(1).start();
  ring.node(2).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(2, 2); }));
  EXPECT_EQ(ring.ask(client, put).status.code(), StatusCode::kUnavailable);

  ring.node(3).start();

  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(2, 3) && ring.knows(3, 3); }));
  EXPECT_TRUE(ring.ask(client, put).status.ok());
}

TEST(BootstrapExpect, NobodyServesUntilAllHaveMet) {
  FoundingRing ring(3, 3);
  ring.node(1).start();
  ring.node(2).start();
  ring.pass(std::chrono::minutes(1));
  EXPECT_TRUE(ring.node(1).running() && ring.node(2).running());
  EXPECT_TRUE(ring.clusters_served().empty());

  ring.node(3).start();

  EXPECT_TRUE(ring.becomes_one_cluster());
  EXPECT_TRUE(ring.takes_put(2));
}

TEST(BootstrapExpect, TheFounderAloneAcknowledgesNothing) {
  FoundingRing ring(3, 3);
  for (const uint32_t number : {1, 2, 3}) ring.node(number).start();
  ASSERT_TRUE(ring.pass_until([&] { return !ring.clusters_served().empty(); }));
  uint32_t founder = 1;
  while (!ring.node(founder).serving()) ++founder;
  ring.split({founder});
  ASSERT_TRUE(ring.knows(founder, 1));

  SimulatedClient client(ring.world(), ring.network(),
                         {.name = "c1", .nodes = ring.node(founder).client_addresses(), .route = false});
  const auto is_changing = [&] {
    return get_body<ClusterStatus>(ring.ask(client, ClientStatus()).body).change_under_way;
  };

  EXPECT_FALSE(ring.takes_put(founder));
  EXPECT_TRUE(ring.status_of(founder, ClientGet{.key = "k1"}).ok());
  EXPECT_TRUE(is_changing()) << "`kvctl wait joined` must wait";

  ring.heal();
  EXPECT_TRUE(ring.becomes_one_cluster());
  EXPECT_TRUE(ring.takes_put(founder));
  EXPECT_FALSE(is_changing());
}

TEST(BootstrapExpect, EachNodeRejoinsAfterAWipe) {
  FoundingRing ring(3, 3);
  ASSERT_TRUE(ring.becomes_one_cluster());
  ASSERT_TRUE(ring.takes_put(1));
  const std::set<ClusterId> first = ring.clusters_served();
  for (const uint32_t number : {1, 2, 3}) {
    ring.restart_empty(number);
    ASSERT_TRUE(ring.becomes_one_cluster());
    EXPECT_EQ(ring.clusters_served(), first);
    ASSERT_TRUE(ring.pass_until([&] {
      return ring.node(number).life()->ring().description().find_member(ring.node(number).name())->voter;
    }));
    ring.pass(std::chrono::seconds(20));
  }
}

TEST(BootstrapExpect, AWipedMemberWithAWrongListDoesNotHelpToFoundASecondCluster) {
  std::vector<Address> list_of_n1 = {"n2:7400", "n3:7400"};
  SmallRing ring(5, nullptr, [&](SimulatedNode::Settings& settings) {
    settings.bootstrap = false;
    settings.founding_rules = {.nodes_expected = 3, .listen_for = kFounderListens};
    settings.others = [&list_of_n1, name = settings.name]() -> std::vector<Address> {
      if (name == "n1") return list_of_n1;
      if (name <= "n3") return {"n1:7400", "n2:7400", "n3:7400"};
      return {"n1:7400", "n4:7400", "n5:7400"};
    };
  });
  for (const uint32_t number : {1, 2, 3}) ring.node(number).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(1, 3) && ring.knows(2, 3) && ring.knows(3, 3); }));
  ring.pass(std::chrono::seconds(5));
  list_of_n1 = {"n4:7400", "n5:7400"};

  // Each wipe draws other node ids, and so another founder.
  for (int wipe = 0; wipe < 6; ++wipe) {
    for (const uint32_t number : {1, 4, 5}) {
      if (ring.node(number).running()) ring.node(number).kill();
      ring.node(number).wipe();
      ring.node(number).start();
    }
    ring.pass(std::chrono::seconds(20));
    for (const uint32_t number : {1, 4, 5}) ASSERT_FALSE(ring.node(number).serving()) << "n" << number;
  }
}

// Of seven members, the three that every --join lists lose their disks. The others greet them, and then stop.
class WipedSeeds : public testing::Test {
 protected:
  void SetUp() override {
    for (uint32_t number = 1; number <= 7; ++number) ring_.node(number).start();
    ASSERT_TRUE(ring_.pass_until([this] { return ring_.knows(7, 7); }, std::chrono::minutes(2)));
    ring_.pass(std::chrono::seconds(20));
    for (const uint32_t number : {1, 2, 3}) {
      ring_.node(number).kill();
      ring_.node(number).wipe();
      ring_.node(number).start();
    }
    ring_.pass(kFounderListens);
    for (const uint32_t number : {4, 5, 6, 7}) ring_.node(number).kill();
  }

  void restart_seeds() {
    for (const uint32_t number : {1, 2, 3}) {
      ring_.node(number).cut_power();
      ring_.node(number).start();
    }
  }
  size_t seeds_serving_after_a_while() {
    ring_.pass(std::chrono::seconds(30));
    size_t serving = 0;
    for (const uint32_t number : {1, 2, 3}) serving += ring_.node(number).serving() ? 1 : 0;
    return serving;
  }

  std::vector<Address> seeds_ = {"n1:7400", "n2:7400", "n3:7400"};
  SmallRing ring_{7, nullptr, [this](SimulatedNode::Settings& settings) {
                    settings.bootstrap = false;
                    settings.founding_rules = {.nodes_expected = 3, .listen_for = kFounderListens};
                    settings.others = [this] { return seeds_; };
                  }};
};

TEST_F(WipedSeeds, FoundNothingOnceAMemberHasGreetedThem) {
  EXPECT_EQ(seeds_serving_after_a_while(), 0U);
  restart_seeds();
  EXPECT_EQ(seeds_serving_after_a_while(), 0U);
}

TEST_F(WipedSeeds, CanStillJoin) {
  for (const uint32_t number : {4, 5, 6, 7}) ring_.node(number).start();
  seeds_.emplace_back("n4:7400");
  restart_seeds();

  EXPECT_EQ(seeds_serving_after_a_while(), 3U);
  EXPECT_EQ(ring_.node(1).identity().cluster, ring_.node(4).identity().cluster);
}

// One random story. Any number of disks may be wiped, except the last one of a cluster that has acknowledged
// a put.
void check_founding_story(uint64_t seed, const SimulatedSecret& secret, uint64_t& stories_with_puts) {
  SeededRandom random(seed);
  const auto machines = static_cast<uint32_t>(3 + random.below(3));
  FoundingRing ring(machines, 3, seed, nullptr, secret);
  ClusterId acknowledged;
  const auto other_disk_remains = [&](uint32_t wiped) {
    for (uint32_t number = 1; number <= machines; ++number) {
      if (number != wiped && ring.node(number).identity().cluster == acknowledged) return true;
    }
    return !acknowledged;
  };
  const auto any_node = [&] { return static_cast<uint32_t>(1 + random.below(machines)); };
  for (int step = 0; step < 40; ++step) {
    const uint32_t number = any_node();
    const uint64_t action = random.below(8);
    if (action == 0 && ring.node(number).running()) ring.node(number).cut_power();
    if (action == 1 && other_disk_remains(number)) ring.restart_empty(number);
    if (action >= 2 && action <= 5) ring.heal();
    if (action == 4 || action == 5) {
      const std::set<uint32_t> side = {number, any_node(), any_node(), any_node()};
      ring.split(side);
      for (const uint32_t inside : side) {
        if (action == 5 && other_disk_remains(inside)) ring.restart_empty(inside);
      }
    }
    ring.pass(std::chrono::milliseconds(random.below(random.one_in(2) ? 400 : 6000)));
    for (uint32_t each = 1; each <= machines; ++each) {
      if (!ring.node(each).running() && !random.one_in(4)) ring.node(each).start();
      const ClusterId cluster = ring.node(each).identity().cluster;
      ASSERT_TRUE(!acknowledged || !ring.node(each).serving() || cluster == acknowledged)
          << "n" << each << " serves a second cluster; seed " << seed << ", step " << step;
      if (!acknowledged && ring.takes_put(each)) acknowledged = cluster;
    }
  }
  if (acknowledged) ++stories_with_puts;
}

void check_founding_stories(const SimulatedSecret& secret) {
  const uint64_t seeds = is_long_run() ? 2000 : seeds_to_run(60);
  uint64_t stories_with_puts = 0;
  for (uint64_t seed = 1; seed <= seeds && !testing::Test::HasFailure(); ++seed)
    check_founding_story(seed, secret, stories_with_puts);
  EXPECT_GT(stories_with_puts, seeds / 2);
}

TEST(BootstrapExpect, WipesAndPartitionsNeverMakeASecondCluster) { check_founding_stories({}); }

TEST(BootstrapExpect, WipesAndPartitionsNeverMakeASecondClusterFromOneSecret) {
  check_founding_stories(SimulatedSecretFolder(1).secret());
}

TEST(BootstrapExpect, RestartsAndPartitionsDuringTheFoundingEndInOneCluster) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    SeededRandom random(seed);
    FoundingRing ring(3, 3, seed);
    for (const uint32_t number : {1, 2, 3}) ring.node(number).start();
    ring.pass(kFounderListens);
    for (int step = 0; step < 6; ++step) {
      ring.pass(std::chrono::milliseconds(random.below(150)));
      SimulatedNode& node = ring.node(static_cast<uint32_t>(1 + random.below(3)));
      ring.heal();
      if (random.one_in(2)) ring.split({static_cast<uint32_t>(1 + random.below(3))});
      if (node.running()) node.cut_power();
      node.start();
    }
    ring.heal();
    ASSERT_TRUE(ring.becomes_one_cluster()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace ringkv::simulation
