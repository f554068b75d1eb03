#include <gtest/gtest.h>

#include "base/text.h"
#include "replication/topology/ring_force.h"
#include "replication/topology/site_edits.h"
#include "tests/replication/support/site_samples.h"

namespace ringkv {
namespace {

RingDescription europe() { return ring_in_sites({"eu1", "eu2", "eu3", "eu4"}); }
RingDescription europe_and_america() {
  return ring_in_sites({"eu1", "eu2", "eu3", "eu4", "us1", "us2", "us3"});
}

TEST(SitePlans, ANewSiteMovesNothingInTheOthers) {
  const Ring before(europe());
  const RingDescription begun = *with_site_plan_begun(
      europe(), {PlanJoin{"ap1"}, PlanJoin{"ap2"}, PlanJoin{"ap3"}, PlanReplicas{2, "ap"}});
  EXPECT_FALSE(Ring(begun).sites().back().serves());
  EXPECT_FALSE(Ring(begun).lists_shrink());
  const Ring after(ended(begun));
  EXPECT_EQ(total_replicas(after.description()), 5U);
  EXPECT_TRUE(after.sites().back().serves());
  for (Partition partition = 0; partition < after.partitions(); ++partition) {
    EXPECT_EQ(owners_in_site(after, partition, "eu"), owners_in_site(before, partition, "eu"));
    EXPECT_EQ(owners_in_site(after, partition, "ap").size(), 2U);
    EXPECT_EQ(after.member(after.preference_list(partition).front()).site, partition % 2 == 0 ? "eu" : "ap");
  }
}

TEST(SitePlans, TheOldestSiteCanLeaveAndItsNumberIsNotUsedAgain) {
  const RingDescription both = europe_and_america();
  RingDescription ring =
      *with_site_plan_begun(both, {PlanLeave{"eu1"}, PlanLeave{"eu2"}, PlanLeave{"eu3"}, PlanLeave{"eu4"}});
  EXPECT_TRUE(Ring(ring).lists_shrink());
  ring = ended(ring);
  EXPECT_EQ(Ring(ring).site_of(0), kNoSite);
  EXPECT_EQ(ring.first_site, site_named(both, "us").number);
  for (const char* name : {"eu1", "eu2", "eu3", "eu4"}) ring = stepped(*removed(name)(ring));
  ring = ended(*with_site_plan_begun(ring, {PlanJoin{"eu1"}}));
  EXPECT_GT(site_named(ring, "eu").number, ring.first_site);
}

TEST(SitePlans, ListsShrinkIfOneSiteShrinksWhileAnotherGrows) {
  const Ring ring(
      *with_site_plan_begun(europe_and_america(), {PlanReplicas{4, "eu"}, PlanReplicas{2, "us"}}));
  EXPECT_EQ(ring.next_preference_list(0).size(), ring.preference_list(0).size());
  EXPECT_TRUE(ring.lists_shrink());
}

TEST(SitePlans, RefusesWhatCannotBe) {
  const auto message = [](const RingDescription& ring, const std::vector<PlanStep>& steps) {
    return planned(steps)(ring).status().message();
  };
  RingDescription ring = stepped(*waits(site_member("us4"))(europe_and_america()));
  EXPECT_EQ(message(ring, {PlanReplicas{2}}),
            "each of the sites eu and us has its own copies: name one with --site");
  EXPECT_TRUE(message(ring, {PlanReplicas{2, "ap"}}).starts_with("site 'ap' would have no members"));
  EXPECT_EQ(message(ring, {PlanReplace{"eu1", "us4"}}),
            "us4 is in site us, so it can't replace eu1 in site eu");
  EXPECT_TRUE(message(ring, {PlanHost{"eu1", "eu2"}}).ends_with("a host must lie in one rack of one site"));
  ring = stepped(*new_bucket({.name = "carts", .w = 3, .scope = Scope::kLocal})(ring));
  EXPECT_NE(message(ring, {PlanReplicas{2, "us"}}).find("2 copies in a site"), std::string::npos);
  EXPECT_FALSE(new_bucket({.name = "four", .w = 4, .scope = Scope::kLocal})(ring).ok());
  EXPECT_TRUE(new_bucket({.name = "four", .w = 4})(ring).ok());
  EXPECT_FALSE(new_bucket({.name = "exact", .conflict = "consistent", .scope = Scope::kLocal})(ring).ok());
}

TEST(SitePlans, ABucketBecomesGlobalOnlyIfItsQuorumsOverlapOrAreGivenAgain) {
  const RingDescription ring =
      *new_bucket({.name = "b", .r = 2, .w = 2, .scope = Scope::kLocal})(europe_and_america());
  EXPECT_EQ(changed_bucket("b", {.scope = Scope::kGlobal})(ring).status().code(),
            StatusCode::kInvalidArgument);
  EXPECT_TRUE(changed_bucket("b", {.r = 2, .w = 2, .scope = Scope::kGlobal})(ring).ok());
}

TEST(SitePlans, AForcedRingDoesNotBringBackASiteThatHasLeft) {
  const RingDescription begun =
      *with_site_plan_begun(europe_and_america(), {PlanLeave{"us1"}, PlanLeave{"us2"}, PlanLeave{"us3"}});
  for (const RingDescription& ring : {stepped(*switched(begun.epoch)(begun)), ended(begun)})
    EXPECT_EQ(forced_ring(ring, {"eu4"}, 0, 0).find_member("us1")->status, MemberStatus::kLeaving);
}

TEST(SitePlans, AJoinerThatAForcedRingTakesBackDoesNotSaveItsSite) {
  const RingDescription begun = *with_site_plan_begun(europe_and_america(), {PlanJoin{"us4"}});
  EXPECT_EQ(force_report(begun, {"us1", "us2", "us3"}).lost_sites, std::vector<std::string>{"us"});
}

TEST(SitePlans, AClusterHasAtMostEightSites) {
  std::vector<PlanStep> steps;
  for (uint32_t site = 1; site < kSitesMax; ++site) steps.emplace_back(PlanJoin{cat("s", site, "n")});
  EXPECT_TRUE(with_site_plan_begun(europe(), steps).ok());
  steps.emplace_back(PlanJoin{"us1"});
  EXPECT_EQ(with_site_plan_begun(europe(), steps).status().message(), "a cluster can have at most 8 sites");
}

TEST(SitePlans, ANodeOfANewSiteJoinsARingWithDataOnlyByAPlan) {
  EXPECT_EQ(begun_join(site_member("us1"))(europe()).status().code(), StatusCode::kUnavailable);
  EXPECT_TRUE(begun_join(site_member("eu5"))(europe()).ok());
  EXPECT_EQ(*site_of_joiner(europe(), ""), "eu");
  EXPECT_EQ(site_of_joiner(europe_and_america(), "").status().code(), StatusCode::kInvalidArgument);
}

TEST(SitePlans, AJoinerMustNameItsSiteWhileNodesWaitToAddAnother) {
  EXPECT_EQ(*site_of_joiner(stepped(*waits(site_member("eu5"))(europe())), ""), "eu");
  const RingDescription waiting = stepped(*waits(site_member("us1"))(europe()));
  for (const RingDescription& ring : {waiting, stepped(*planned({PlanJoin{"us1"}})(waiting))}) {
    EXPECT_TRUE(site_of_joiner(ring, "").status().message().starts_with(
        "this cluster has the site eu, and nodes wait to add us, so"));
    EXPECT_EQ(*site_of_joiner(ring, "eu"), "eu");
  }
}

TEST(SitePlans, ARenameKeepsTheNumberAndTheOwners) {
  const RingDescription before = europe_and_america();
  const RingDescription after = stepped(*renamed_site("us", "west")(before));
  EXPECT_EQ(site_tables(after), site_tables(before));
  EXPECT_EQ(site_named(after, "west").number, site_named(before, "us").number);
  EXPECT_EQ(renamed_site("us", "eu")(before).status().message(), "site eu exists already");
  EXPECT_EQ(renamed_site("ap", "x")(before).status().message(),
            "there is no site 'ap'; the cluster has eu and us");
}

TEST(SitePlans, NoSiteLosesACopyByAutomaticRemoval) {
  EXPECT_TRUE(check_auto_removal(europe_and_america(), {"eu4"}).ok());
  EXPECT_TRUE(
      check_auto_removal(europe_and_america(), {"us3"}).message().ends_with("copies of a key in site us"));
}

TEST(SitePlans, AClientGetsOneSiteInTheFirstFormat) {
  const RingDescription begun =
      *with_site_plan_begun(europe_and_america(), {PlanJoin{"ap1"}, PlanJoin{"us4"}});
  const RingDescription moved = stepped(*switched(begun.epoch)(begun));
  for (const RingDescription& ring : {begun, moved}) {
    const Ring whole(ring);
    const Ring shown(ring_for_clients(ring, site_named(ring, "us").number));
    EXPECT_EQ(shown.encoded()[0], 1);
    for (Partition partition = 0; partition < whole.partitions(); ++partition) {
      std::vector<std::string> read;
      for (const uint16_t position : whole.read_list(partition)) {
        if (whole.member(position).site == "us") read.push_back(whole.member(position).name);
      }
      EXPECT_EQ(owners_in_site(shown, partition, "default"), read);
    }
  }
  const RingDescription of_joining = ring_for_clients(begun, site_named(*begun.change, "ap").number);
  EXPECT_EQ(names_in(of_joining.members), std::vector<std::string>{"ap1"});
}

TEST(SitePlans, ARingWithBrokenSitesIsNotDecoded) {
  const auto fault = [](const RingDescription& ring) {
    return decode_ring_description(encode_ring_description(ring)).status().message();
  };
  RingDescription ring = *with_site_plan_begun(europe_and_america(), {PlanHost{"us1", "big"}});
  EXPECT_EQ(encode_ring_description(ring)[0], 9);
  EXPECT_EQ(*decode_ring_description(encode_ring_description(ring)), ring);
  RingDescription broken = ring;
  broken.other_sites[0].owners[5] = 0;
  EXPECT_EQ(fault(broken), "ring description: the table of site us has owners in another site");
  broken = ring;
  broken.other_sites[0].owners.clear();
  EXPECT_EQ(fault(broken), "ring description: sites have different numbers of partitions");
  broken = ring;
  broken.other_sites[0].number = broken.first_site;
  EXPECT_EQ(fault(broken), "ring description: sites aren't in order of number");
  broken = ring;
  ++broken.change->other_sites[0].number;
  EXPECT_EQ(fault(broken), "ring description: site us changes its number");
}

}  // namespace
}  // namespace ringkv
