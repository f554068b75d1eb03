// Nodes of different releases in one ring (base/ring/features.h).
#include <gtest/gtest.h>

#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "node/monitoring/views.h"
#include "tests/simulation/support/scripted_peer.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

Features features_of_0_7() {
  Features features = standard_features();
  features.insert(
      {"cluster-secret", "consistent-buckets", "cuts", "fingerprints", "sites", "tls", "vote-batches"});
  return features;
}

Status too_old(const std::string& name) {
  return invalid_argument("node " + name +
                          " runs a release before 0.8.0: upgrade the cluster to 0.8.0 first, or stop all "
                          "nodes and upgrade them together");
}

class MixedReleases : public testing::Test {
 protected:
  // n1 to n3 form the ring. n4 is not started.
  MixedReleases() {
    for (const uint32_t number : {1, 2, 3}) ring_.node(number).start();
    EXPECT_TRUE(all_serve());
  }

  bool all_serve() {
    const bool serve =
        ring_.pass_until([&] { return ring_.knows(1, 3) && ring_.knows(2, 3) && ring_.knows(3, 3); });
    ring_.pass(std::chrono::seconds(3));
    return serve;
  }
  // The node also gets the features that every peer has.
  void restart_with(uint32_t number, Features features) {
    features.merge(standard_features());
    features.insert(kFirstOwnerFeature);
    if (ring_.node(number).running()) ring_.node(number).kill();
    ring_.node(number).install(features);
    ring_.node(number).start();
    ring_.pass(std::chrono::seconds(5));
  }
  void upgrade_all() {
    for (const uint32_t number : {1, 2, 3}) restart_with(number, {"counters"});
  }
  Status use_at(uint32_t number) {
    std::optional<Status> outcome;
    ring_.node(number).use_feature("counters", [&](const Status& status) { outcome = status; });
    ring_.pass(std::chrono::seconds(6));
    return outcome.value_or(corruption("no answer"));
  }
  const Ring& ring_at(uint32_t number) { return ring_.node(number).life()->ring(); }
  const ClusterView& view_at(uint32_t number) {
    return ring_.node(number).life()->ring_view().cluster_view();
  }
  NodeId id_of(uint32_t number) { return ring_.node(number).identity().node; }
  bool was_told_to_upgrade(const std::string& name) const {
    return trace_.str().find(
               "node " + name +
               " runs a release without features that this cluster uses (counters): upgrade it") !=
           std::string::npos;
  }

  std::ostringstream trace_;
  SmallRing ring_{4, &trace_};
};

TEST_F(MixedReleases, TheViewFollowsAMemberThatGoesBackAndIsUpgradedAgain) {
  ASSERT_TRUE(view_at(1).all_run_this_release());

  restart_with(3, {});
  EXPECT_TRUE(view_at(1).runs_this_release(id_of(1)));
  EXPECT_TRUE(view_at(1).runs_this_release(id_of(2)));
  EXPECT_FALSE(view_at(1).runs_this_release(id_of(3)));
  EXPECT_FALSE(view_at(1).all_run_this_release());

  restart_with(3, {kThisReleaseFeature});
  for (const uint32_t number : {1, 2, 3}) EXPECT_TRUE(view_at(number).all_run_this_release()) << number;
}

TEST_F(MixedReleases, AMemberThatIsDownCountsAsUpgradedOnlyWhereItHasBeenHeard) {
  const NodeId n3 = id_of(3);
  ring_.node(3).kill();

  restart_with(1, {kThisReleaseFeature});

  EXPECT_EQ(view_at(1).not_upgraded, std::vector<NodeId>{n3});
  EXPECT_TRUE(view_at(2).all_run_this_release());
}

TEST_F(MixedReleases, AFeatureIsFirstUsedWhenTheLastMemberHasBeenUpgraded) {
  const std::string before = ring_at(1).encoded();
  restart_with(1, {"counters"});
  restart_with(2, {"counters"});
  ASSERT_EQ(use_at(1), forbidden("the feature counters needs a newer release on n3"));
  restart_with(3, {"counters"});
  ASSERT_TRUE(all_serve());
  EXPECT_EQ(ring_at(3).encoded(), before) << "an upgrade alone changes nothing";

  EXPECT_EQ(use_at(1), Status());

  for (const uint32_t number : {1, 2, 3})
    EXPECT_TRUE(ring_at(number).description().features.contains("counters"));
}

TEST_F(MixedReleases, AFeatureThatWasNeverUsedAllowsADowngrade) {
  upgrade_all();
  restart_with(3, {});
  EXPECT_TRUE(all_serve());
  EXPECT_EQ(use_at(1), forbidden("the feature counters needs a newer release on n3"));
}

TEST_F(MixedReleases, AFeatureWaitsForAMemberThatHasNotBeenHeard) {
  ring_.node(3).kill();
  restart_with(1, {"counters"});
  restart_with(2, {"counters"});
  EXPECT_EQ(use_at(1),
            unavailable(
                "the feature counters can't be used until these members run and report their features: n3"));
}

TEST_F(MixedReleases, AFeatureInUseKeepsADowngradedMemberFromStarting) {
  upgrade_all();
  ASSERT_EQ(use_at(2), Status());
  ring_.node(1).kill();
  ring_.node(2).kill();

  restart_with(3, {});

  EXPECT_FALSE(ring_.node(3).running());
  EXPECT_TRUE(was_told_to_upgrade("n3"));
}

TEST_F(MixedReleases, AFeatureInUseKeepsOutAMemberThatWasDowngradedWhileItWasAway) {
  upgrade_all();
  ring_.node(3).kill();
  ASSERT_EQ(use_at(1), Status());

  restart_with(3, {});
  EXPECT_FALSE(ring_.node(3).running());
  EXPECT_TRUE(was_told_to_upgrade("n3"));

  restart_with(3, {"counters"});
  ASSERT_TRUE(all_serve());
  EXPECT_TRUE(ring_at(3).description().features.contains("counters"));
}

TEST_F(MixedReleases, AFeatureInUseKeepsAnOlderReleaseFromJoining) {
  upgrade_all();
  ASSERT_EQ(use_at(1), Status());

  restart_with(4, {});
  EXPECT_FALSE(ring_.node(4).running());
  EXPECT_TRUE(was_told_to_upgrade("n4"));

  restart_with(4, {"counters", "later"});
  EXPECT_TRUE(ring_.pass_until([&] { return ring_.knows(4, 4); }));
}

TEST_F(MixedReleases, AMemberThatIsDowngradedWhileTheFeatureIsRecordedStopsServing) {
  upgrade_all();
  ring_.network().cut({"n1", "n3"});
  ring_.network().cut({"n3", "n1"});
  restart_with(3, {});
  ASSERT_TRUE(ring_.node(3).serving()) << "n2 has accepted it, and n1 still believes in its features";

  ASSERT_EQ(use_at(1), Status());

  EXPECT_FALSE(ring_.node(3).serving());
  EXPECT_TRUE(was_told_to_upgrade("n3"));
}

// The code matters too: a running member of 0.7.0 would stop if it were FORBIDDEN.
TEST_F(MixedReleases, APeerOfRelease070CanNeitherGreetNorJoin) {
  ring_.node(3).kill();
  ScriptedPeer old(ring_);
  PeerHello hello = ScriptedPeer::hello_as(ring_.node(3), ring_at(1).description());
  hello.features = features_of_0_7();
  const JoinRequest join{.protocol = kProtocolVersion,
                         .format = kFormatVersion,
                         .node = {0x57},
                         .disk = {0x57},
                         .boot = {0x57},
                         .name = "n4",
                         .rack = "d",
                         .peer_address = "scripted:7400",
                         .client_address = "scripted:7401",
                         .features = features_of_0_7()};

  EXPECT_EQ(old.greet(ring_.node(1), hello, false), too_old("n3"));
  EXPECT_EQ(old.join(ring_.node(1), join, false), too_old("n4"));

  hello.features.insert(kFirstOwnerFeature);
  EXPECT_EQ(old.greet(ring_.node(1), hello, false), Status());
}

// A member admits a joiner only after it has reached it back.
TEST_F(MixedReleases, AJoinerKeepsAMemberOfRelease070FromAdmittingIt) {
  PeerHello hello = ScriptedPeer::hello_as(ring_.node(1), ring_at(1).description());
  hello.channel = PeerChannel::kIdentify;
  hello.features = features_of_0_7();
  for (const uint32_t number : {1, 2, 3}) ring_.node(number).kill();
  ring_.node(4).start();
  ring_.pass(std::chrono::seconds(1));
  ScriptedPeer old(ring_);
  ASSERT_EQ(old.greet(ring_.node(4), hello, false), Status()) << "a node that was not asked ends no join";

  hello.to = ring_.node(4).identity().node;
  EXPECT_FALSE(old.greet(ring_.node(4), hello, false).ok());

  EXPECT_EQ(ring_.node(4).start_failure(), too_old("n1"));
}

TEST_F(MixedReleases, ClientsGetTheRingWithoutItsFeatures) {
  upgrade_all();
  ASSERT_EQ(use_at(1), Status());
  ASSERT_EQ(ring_at(1).encoded()[0], 4);

  EXPECT_EQ(routing_table(ring_at(1), StateGossip({}, Duration(1), ring_.random())).description[0], 1);
}

TEST(SupportedFeatures, FitIntoAGreetingAndARing) {
  EXPECT_LE(supported_features().size(), kFeaturesMax);
  for (const std::string& feature : supported_features()) {
    EXPECT_LE(feature.size(), kFeatureBytesMax) << feature;
    EXPECT_EQ(check_name("feature", feature), Status());
  }
}

}  // namespace
}  // namespace ringkv::simulation
