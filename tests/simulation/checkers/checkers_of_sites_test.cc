// Histories of key "k" in a ring with three copies in each of two sites: what each scope owes, and what
// receipts must name.
#include <gtest/gtest.h>

#include "base/ring/sites.h"
#include "base/text.h"
#include "tests/simulation/support/story.h"
#include "tools/simulation/history/disk_losses.h"
#include "tools/simulation/history/ring_history.h"

namespace ringkv::simulation {
namespace {

// The owners are n1 to n3 in eu, and n4 to n6 in us. n7 in eu and n8 in us own nothing.
class TwoSitesStory : public testing::Test {
 protected:
  TwoSitesStory() {
    RingDescription ring;
    ring.epoch = 1;
    for (uint64_t id = 1; id <= 8; ++id) {
      ring.members.push_back({.node = NodeId{id},
                              .disk = DiskId{id},
                              .name = cat("n", id),
                              .rack = cat("r", id),
                              .site = id <= 3 || id == 7 ? "eu" : "us"});
    }
    set_site_tables(ring, {{1, 3, {0, 1, 2, 0, 1, 2, 0, 1}}, {2, 3, {3, 4, 5, 3, 4, 5, 3, 4}}});
    ring.features.insert(kSitesFeature);
    ring.buckets = {BucketDescription()};
    ring.secret = std::string(32, 's');
    rings_.note(Ring(ring), history_.mark(), Time());
  }

  // An empty site means the scope global.
  void record(const std::string& site, const ClientRequest::Body& request, ClientReply::Body answer) {
    Operation operation;
    operation.request = {request, std::chrono::seconds(5)};
    operation.client_site = site;
    operation.is_local = !site.empty();
    history_.complete(history_.invoke(operation, Time()), {{}, std::move(answer), 1, kActor.boot, {}},
                      Time());
  }
  void put(const std::string& site, const std::vector<std::string>& owners,
           const std::string& hint_for_n3_at = {}) {
    PutReceipt receipt;
    receipt.epoch = 1;
    receipt.context = Context(context_of(1));
    receipt.operation_id = to_text(OperationName{kOperation, kActor.boot});
    for (const std::string& owner : owners)
      receipt.acks.push_back({owner, Acknowledgement::Kind::kSynced, {}});
    if (!hint_for_n3_at.empty()) receipt.acks.push_back({hint_for_n3_at, Acknowledgement::Kind::kHint, "n3"});
    record(site, ClientPut{.key = "k", .change = PutValue{"v"}}, receipt);
  }
  void get(const std::string& site, const std::vector<std::string>& values) {
    GetResult result;
    result.values = values;
    result.epoch = 1;
    if (!values.empty()) result.context = Context(context_of(1));
    record(site, ClientGet{.key = "k"}, result);
  }
  void lose_eu() {
    for (const char* node : {"n1", "n2", "n3", "n7"}) history_.lose_with_site(node);
  }
  History& history() { return history_; }
  std::string verdict() const {
    const auto violation = check_history(history_, {.copies = 6, .lww_bucket = "lww", .rings = &rings_});
    return violation ? violation->invariant : "";
  }

 private:
  History history_;
  RingHistory rings_;
};

TEST_F(TwoSitesStory, ALocalWriteIsOwedOnlyInItsSite) {
  put("eu", {"n1", "n2"});
  get("us", {});
  get("", {});
  EXPECT_EQ(verdict(), "");
  get("eu", {});
  EXPECT_EQ(verdict(), "I1");
}

TEST_F(TwoSitesStory, AGlobalWriteIsOwedToGlobalReads) {
  put("", {"n1", "n2", "n3", "n4"});
  get("us", {});
  EXPECT_EQ(verdict(), "");
  get("", {});
  EXPECT_EQ(verdict(), "I1");
}

TEST_F(TwoSitesStory, AConfirmedLocalGetBindsOnlyItsSite) {
  put("eu", {"n1", "n2"});
  get("us", {"v"});
  get("", {});
  EXPECT_EQ(verdict(), "");
  get("us", {});
  EXPECT_EQ(verdict(), "I1");
}

TEST_F(TwoSitesStory, ALocalWriteIsOwedEverywhereAfterConvergence) {
  put("eu", {"n1", "n2"});
  history().heal();
  get("us", {});
  EXPECT_EQ(verdict(), "I1");
}

TEST_F(TwoSitesStory, ADeadSiteMayTakeWhatOnlyItHeld) {
  put("eu", {"n1", "n2"});
  lose_eu();
  history().heal();
  get("us", {});
  EXPECT_EQ(verdict(), "");
  EXPECT_FALSE(DiskLosses(history()).outlives_site({"n1", "n2"}, 0, 2));
}

TEST_F(TwoSitesStory, ADeadSiteDoesNotTakeWhatWasShipped) {
  put("eu", {"n1", "n2", "n4"});
  lose_eu();
  history().heal();
  get("us", {});
  EXPECT_EQ(verdict(), "I1");
  EXPECT_TRUE(DiskLosses(history()).outlives_site({"n1", "n2", "n4"}, 0, 2));
  history().lose_disk("n4");
  EXPECT_FALSE(DiskLosses(history()).outlives_site({"n1", "n2", "n4"}, 0, 2));
}

TEST_F(TwoSitesStory, AFarAcknowledgementDoesNotCountForALocalPut) {
  put("eu", {"n1", "n4"});
  EXPECT_EQ(verdict(), "I11");
}

TEST_F(TwoSitesStory, AFallbackNodeCountsInItsOwnersSite) {
  put("", {"n1", "n2", "n4"}, "n7");
  EXPECT_EQ(verdict(), "");
}

TEST_F(TwoSitesStory, AFallbackNodeInAnotherSiteDoesNotCount) {
  put("", {"n1", "n2", "n4"}, "n8");
  EXPECT_EQ(verdict(), "I11");
}

}  // namespace
}  // namespace ringkv::simulation
