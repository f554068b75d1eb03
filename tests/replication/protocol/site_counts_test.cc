#include "replication/protocol/site_counts.h"

#include <gtest/gtest.h>

#include "replication/coordinator/admission.h"
#include "replication/protocol/request_scope.h"
#include "tests/replication/support/site_samples.h"

namespace ringkv {
namespace {

RingDescription three_and_three() { return ring_in_sites({"eu1", "eu2", "eu3", "us1", "us2", "us3"}); }

TEST(SiteCounts, FollowTheSmallestLocalQuorum) {
  RingDescription description = three_and_three();
  description.buckets[0].write_quorum = 1;
  EXPECT_EQ(site_count(Ring(description), 3, LocalQuorums::kWrites), 2U) << "a global bucket doesn't matter";
  EXPECT_EQ(site_count(Ring(description), 2, LocalQuorums::kWrites), 1U);
  EXPECT_EQ(site_count(Ring(description), 1, LocalQuorums::kWrites), 0U);
  description.buckets[0].is_local = true;
  EXPECT_EQ(site_count(Ring(description), 3, LocalQuorums::kWrites), 3U);
  EXPECT_EQ(site_count(Ring(description), 3, LocalQuorums::kReads), 2U);
  EXPECT_EQ(site_count(Ring(description), 1, LocalQuorums::kWrites), 1U);
  EXPECT_EQ(site_count(Ring(ring_of({"n1", "n3"})), 3, LocalQuorums::kWrites), 0U);
}

TEST(SiteCounts, AreLoweredByLostMembers) {
  RingDescription description = three_and_three();
  const auto has_counts = [&description] {
    const Ring ring(description);
    return each_site_has_its_count(ring, ring.read_list(0), LocalQuorums::kWrites, [](NodeId node) {
      return node != site_member("us1").node && node != site_member("us2").node;
    });
  };
  description.members[3].lost = true;
  EXPECT_FALSE(has_counts());
  description.members[4].lost = true;
  EXPECT_TRUE(has_counts());
}

TEST(RequestScope, ABucketsQuorumsApplyOnlyInItsOwnScope) {
  const Ring ring(three_and_three());
  const RingView view(site_member("us1").node, ring, &token_of);
  const BucketDescription local{.write_quorum = 1, .is_local = true};
  const auto needed = [&](const AskedScope& asked) {
    return write_targets(view, 0, 0, local, *scope_of(view, local, asked))->needed;
  };
  EXPECT_EQ(needed({}), 1U);
  EXPECT_EQ(needed({.scope = Scope::kGlobal, .site = kFirstSite}), 4U);
  EXPECT_EQ(scope_of(view, local, {.site = kFirstSite}).status().reason(), StatusReason::kOtherSite);
}

TEST(RequestScope, AFallbackNodeStandsInOnlyForItsOwnSite) {
  const Ring ring(ring_in_sites({"eu1", "eu2", "eu3", "eu4", "eu5", "us1", "us2", "us3"}));
  RingView view(site_member("eu1").node, ring, &token_of);
  const auto check = [&](std::vector<NodeId> unreachable) {
    std::sort(unreachable.begin(), unreachable.end());
    view.set_view({.unreachable = std::move(unreachable)});
    return check_reachable(view, "k", *write_targets(view, 0, 5, {}, {}), /*stand_ins=*/true).code();
  };
  std::vector<NodeId> in_europe = view.owners_of(0, kFirstSite);
  std::erase(in_europe, view.self());
  EXPECT_EQ(check({in_europe[0], in_europe[1]}), StatusCode::kOk);
  EXPECT_EQ(check({site_member("us1").node, site_member("us2").node}), StatusCode::kUnavailable);
}

}  // namespace
}  // namespace ringkv
