#include "replication/topology/labels.h"

#include <gtest/gtest.h>

#include "tests/replication/support/ring_samples.h"

namespace ringkv {
namespace {

constexpr NodeId kNode{11};

RingDescription ring() {
  RingDescription ring = ring_of({"n1", "n3"});
  ring.epoch = 7;
  ring.members[0].weight = 1.5;
  return ring;
}

TEST(Labels, WhatIsNotGivenIsTheRings) {
  EXPECT_TRUE(check_labels({}, ring(), kNode).ok());
  EXPECT_TRUE(check_labels({.rack = "b", .weight = 1.5}, ring(), kNode).ok());
}

TEST(Labels, AnotherOneIsRefusedWithBoth) {
  const Status rack = check_labels({.rack = "z", .weight = 1.5}, ring(), kNode);
  EXPECT_EQ(rack.code(), StatusCode::kInvalidArgument);
  for (const char* said :
       {"n1 has rack b in the ring (epoch 7)", "--rack z", "--rack b", "`kvctl plan rack n1 z`"})
    EXPECT_NE(rack.message().find(said), std::string::npos) << rack.message();
  const Status weight = check_labels({.rack = {}, .weight = 1.0}, ring(), kNode);
  EXPECT_EQ(weight.code(), StatusCode::kInvalidArgument);
  for (const char* said : {"weight 1.5", "--weight 1:", "`kvctl plan weight n1 1`"})
    EXPECT_NE(weight.message().find(said), std::string::npos) << weight.message();
}

// It may be needed for the change to end.
TEST(Labels, WhileAChangeIsUnderWayBothAreRight) {
  RingDescription changing = ring();
  changing.change = {.members = changing.members, .owners = changing.owners, .replicas = changing.replicas};
  changing.change->members[0].rack = "z";
  EXPECT_TRUE(check_labels({.rack = "b", .weight = {}}, changing, kNode).ok());
  EXPECT_TRUE(check_labels({.rack = "z", .weight = {}}, changing, kNode).ok());
  EXPECT_FALSE(check_labels({.rack = "y", .weight = {}}, changing, kNode).ok());
}

TEST(Labels, AnotherSiteNeedsALeaveAndAnotherHostAPlan) {
  EXPECT_TRUE(check_labels({.site = "default", .host = "n1"}, ring(), kNode).ok());
  const Status site = check_labels({.site = "us"}, ring(), kNode);
  EXPECT_EQ(site.code(), StatusCode::kInvalidArgument);
  for (const char* said : {"n1 is in site default", "--site us", "renamed", "`kvctl plan leave n1`"})
    EXPECT_NE(site.message().find(said), std::string::npos) << site.message();
  const Status host = check_labels({.host = "big"}, ring(), kNode);
  EXPECT_EQ(host.code(), StatusCode::kInvalidArgument);
  for (const char* said : {"n1 has host n1", "`kvctl plan host n1 big`"})
    EXPECT_NE(host.message().find(said), std::string::npos) << host.message();
}

TEST(Labels, TheFirstSiteAndTheOwnNameAreNoLabels) {
  Member member{.name = "n1"};
  set_site_and_host(member, "default", "n1");
  EXPECT_EQ(member.site + "/" + member.host, "default/");
  set_site_and_host(member, "", "big");
  EXPECT_EQ(member.site + "/" + member.host, "default/big");
  set_site_and_host(member, "eu", "");
  EXPECT_EQ(member.site + "/" + member.host, "eu/");
}

TEST(Labels, AReplacementHasTheMembersSiteAndHostOrGivesNone) {
  const Member member{.name = "n1", .site = "eu", .host = "big"};
  EXPECT_TRUE(check_same_site_and_host(member, "", "").ok());
  EXPECT_TRUE(check_same_site_and_host(member, "eu", "big").ok());
  EXPECT_EQ(check_same_site_and_host(member, "us", "").code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(check_same_site_and_host(member, "", "n1").code(), StatusCode::kInvalidArgument);
}

TEST(Labels, WithKeepOnlyAnotherSiteIsRefused) {
  LabelsGiven given{.rack = "z", .weight = 2.0, .host = "big", .keep = true};
  EXPECT_TRUE(check_labels(given, ring(), kNode).ok());
  EXPECT_EQ(unused_labels(given, ring(), kNode), (UnusedLabels{.rack = "z", .host = "big", .weight = 2}));
  given.site = "us";
  EXPECT_EQ(check_labels(given, ring(), kNode).code(), StatusCode::kInvalidArgument);
}

TEST(Labels, OnlyKeptLabelsThatDifferAreUnused) {
  EXPECT_EQ(unused_labels({.rack = "b", .weight = 1.5, .host = "n1", .keep = true}, ring(), kNode),
            UnusedLabels());
  EXPECT_EQ(unused_labels({.rack = "z", .weight = {}}, ring(), kNode), UnusedLabels());
}

// The labels come by gossip, so they may be older than the ring.
TEST(Labels, AWarningNamesThePlanUnlessTheRingHasTheLabelByNow) {
  EXPECT_EQ(
      label_warnings({.rack = "b", .weight = 2}, ring(), kNode),
      std::vector<std::string>{"n1 was started with --weight 2 but keeps weight 1.5 from the ring; to adopt "
                               "the new label, run `kvctl plan weight n1 2` and `kvctl plan commit`"});
}

TEST(Labels, WhoIsNoMemberIsJudgedElsewhere) {
  EXPECT_TRUE(check_labels({.rack = "z", .weight = {}}, ring(), NodeId{99}).ok());
}

}  // namespace
}  // namespace ringkv
