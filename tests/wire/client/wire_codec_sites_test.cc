// Tests the fields that sites add to the client protocol.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "wire/client/wire_codec.h"

namespace ringkv {
namespace {

class SitesWire : public testing::Test {
 protected:
  Frame frame() const { return read_frame(bytes_, kFrameBytesMax)->value_or(Frame()); }

  template <class Body>
  Body sent(const Body& body) {
    bytes_.clear();
    EXPECT_TRUE(codec_.encode(ClientRequest{body, {}}, 1, 1, bytes_).ok());
    return get_body<Body>(codec_.decode_client_request(frame())->body);
  }
  ClientReply answered(const ClientReply& reply) {
    bytes_.clear();
    codec_.encode(reply, 1, bytes_);
    return *codec_.decode_client_reply(frame());
  }
  template <class Body>
  Body reported(const Body& body) {
    return get_body<Body>(answered({.body = body}).body);
  }

  WireCodec codec_;
  std::string bytes_;
};

TEST_F(SitesWire, EveryRequestForKeysKeepsItsScopeAndSite) {
  for (const AskedScope& asked :
       {AskedScope{Scope::kLocal, 7}, AskedScope{Scope::kGlobal}, AskedScope{{}, 2}, AskedScope{}}) {
    EXPECT_EQ(sent(ClientPut{.key = "k", .scope = asked}).scope, asked);
    EXPECT_EQ(sent(ClientPut{.key = "k", .change = EncodedUpdate{"u"}, .scope = asked}).scope, asked);
    EXPECT_EQ(sent(ClientPut{.key = "k", .if_revision = 1, .scope = asked}).scope, asked);
    EXPECT_EQ(sent(ClientGet{.key = "k", .scope = asked}).scope, asked);
    EXPECT_EQ(sent(ClientScan{.scope = asked}).scope, asked);
    EXPECT_EQ(sent(ClientScan{.reverse = true, .scope = asked}).scope, asked);
    EXPECT_EQ(sent(ClientWaitingScan{{.scope = asked}, 1}).scan.scope, asked);
    EXPECT_EQ(sent(ClientWatch{.key = "k", .site = asked.site}).site, asked.site);
  }
}

TEST_F(SitesWire, ARequestWithoutAScopeHasOnlyItsOldFields) {
  sent(ClientGet{.key = "k"});
  EXPECT_EQ(frame().message, "\x1a\x03\x12\x01k");
  sent(ClientPut{.key = "k"});
  EXPECT_EQ(frame().message, "\x12\x03\x12\x01k");
}

TEST_F(SitesWire, ALocalBucketKeepsItsSizeLimit) {
  EXPECT_EQ(sent(ClientCreateBucket{{.name = "b", .scope = Scope::kLocal, .max_bytes = 7}}).bucket.max_bytes,
            7U);
  EXPECT_EQ(sent(ClientChangeBucket{"b", {.scope = Scope::kLocal, .max_bytes = 7}}).change.max_bytes, 7U);
}

TEST_F(SitesWire, ABucketKeepsItsScope) {
  EXPECT_EQ(sent(ClientCreateBucket{{.name = "b", .scope = Scope::kLocal}}).bucket.scope, Scope::kLocal);
  EXPECT_EQ(sent(ClientChangeBucket{"b", {.r = 1, .scope = Scope::kLocal}}).change.scope, Scope::kLocal);
  EXPECT_EQ(sent(ClientChangeBucket{"b", {.scope = Scope::kGlobal}}).change.scope, Scope::kGlobal);
  EXPECT_FALSE(sent(ClientChangeBucket{"b", {.r = 1}}).change.scope.has_value());
}

TEST_F(SitesWire, APlanKeepsItsSitesAndHosts) {
  for (const PlanStep& step : std::vector<PlanStep>{PlanReplicas{3, "us"}, PlanHost{"n1", "big"}}) {
    const std::vector<PlanStep> steps = {PlanJoin{"n4"}, step};
    EXPECT_TRUE(sent(ClientPlan{steps}).steps == steps);
  }
}

TEST_F(SitesWire, ARenameAndARoutingRequestKeepTheirNames) {
  const ClientRenameSite rename = sent(ClientRenameSite{"default", "eu"});
  EXPECT_EQ(rename.name + " " + rename.new_name, "default eu");
  EXPECT_EQ(sent(ClientRouting{7}).site, 7U);
  EXPECT_EQ(sent(ClientRouting{.site_name = "us"}).site_name, "us");
}

TEST_F(SitesWire, AWelcomeWithoutASiteComesFromTheFirstSite) {
  for (const SiteNumber site : {SiteNumber{7}, kNoSite}) {
    bytes_.clear();
    codec_.encode(Welcome{.site = site}, 1, bytes_);
    EXPECT_EQ(codec_.decode_welcome(frame())->site, site);
  }
  EXPECT_EQ(codec_.decode_welcome({.type = FrameType::kWelcome})->site, kFirstSite);
}

TEST_F(SitesWire, RoutesAndRefusalsComeBack) {
  const RoutingTable table = reported(RoutingTable{
      .addresses = {{NodeId{1}, "n1:1", "big"}}, .site = 7, .copies = 5, .local_buckets = {"", "carts"}});
  EXPECT_EQ(table.addresses.at(0).host, "big");
  EXPECT_EQ(table.site, 7U);
  EXPECT_EQ(table.copies, 5U);
  EXPECT_EQ(table.local_buckets, (std::vector<std::string>{"", "carts"}));
  EXPECT_EQ(answered({.status = unavailable("no").with_reason(StatusReason::kOtherSite)}).status.reason(),
            StatusReason::kOtherSite);
}

TEST_F(SitesWire, TheStatusKeepsItsSites) {
  const ClusterStatus status =
      reported(ClusterStatus{.members = {{.site = "us", .host = "big"}},
                             .sites = {{"us", "serving", true, 3, 4, 2, 1, 0.15, 0.0}, {}}});
  EXPECT_EQ(status.members.at(0).site + " " + status.members.at(0).host, "us big");
  const SiteInfo& site = status.sites.at(0);
  EXPECT_EQ(site.name + " " + site.state, "us serving");
  EXPECT_TRUE(site.is_own);
  EXPECT_EQ((std::vector<uint32_t>{site.replicas, site.nodes, site.nodes_up, site.voters}),
            (std::vector<uint32_t>{3, 4, 2, 1}));
  EXPECT_EQ(site.round_trip_seconds, 0.15);
  EXPECT_EQ(site.lag_seconds, 0.0);
  EXPECT_FALSE(status.sites.at(1).lag_seconds.has_value());
}

TEST_F(SitesWire, TheOtherReportsKeepTheirSites) {
  const RingSite site = reported(RingInfo{.sites = {{"us", 3, {"n4"}}}}).sites.at(0);
  EXPECT_EQ(site.name + " " + site.owners.at(0), "us n4");
  EXPECT_EQ(site.replicas, 3U);
  const ForceReport force = reported(ForceReport{.lost_sites = {"us"}, .warnings = {"lost"}});
  EXPECT_EQ(force.lost_sites.at(0) + " " + force.warnings.at(0), "us lost");
  EXPECT_EQ(reported(Explanation{.replicas = {{.site = "us"}}}).replicas.at(0).site, "us");
  EXPECT_TRUE(reported(PlanOutline{{}, {{.crosses_sites = true}}}).shares.at(0).crosses_sites);
}

}  // namespace
}  // namespace ringkv
