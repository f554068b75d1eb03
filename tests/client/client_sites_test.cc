// How a client finds its site, and which nodes get its local and global requests.
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "tests/client/support/client_ring_transcript.h"

namespace ringkv {
namespace {

// The nodes n1 to n3 are in the site "us". The node n9 is in the first site.
class ClientSites : public ClientRingTranscript {
 protected:
  static constexpr SiteNumber kUs = 7;

  RoutingTable table_of_us() const {
    RoutingTable routes = table();
    routes.site = kUs;
    routes.copies = 5;
    routes.local_buckets = {"carts"};
    return routes;
  }
  void connect(const ClientOptions& options) {
    make(options);
    pool->connect([this](const Status& status) { connected = status; });
  }
  void greet(uint64_t node) {
    welcomed_site = node == 9 ? kFirstSite : kUs;
    serve(node);
  }
  void fail_dial(uint64_t node) {
    speak_for("n" + std::to_string(node) + ":1");
    fail_connect();
  }
  // The client is given only n9, and names "us".
  void connect_from_afar(bool route = true) {
    connect({.nodes = {"n9:1"}, .route = route, .site = "us"});
    greet(9);
    const Sent asked = sent_one_to(9);
    EXPECT_EQ(get_body<ClientRouting>(asked.request.body).site_name, "us");
    EXPECT_FALSE(connected.has_value());
    answer_from(9, asked.number, {}, table_of_us());
    EXPECT_EQ(connected, Status());
  }
  size_t submit_local_get(const std::string& key) {
    return submit(ClientGet{.key = key, .scope = {Scope::kLocal}});
  }
  static SiteNumber site_in(const Sent& get) { return std::get<ClientGet>(get.request.body).scope.site; }
  static Status other_site() { return unavailable("not here").with_reason(StatusReason::kOtherSite); }

  std::optional<Status> connected;
};

TEST_F(ClientSites, ALocalRequestWaitsForItsOwnerToBeDialed) {
  connect_from_afar();
  const size_t get = submit_local_get(key_of(2));
  EXPECT_TRUE(sent_to(9).empty());

  greet(2);

  const Sent asked = sent_one_to(2);
  EXPECT_EQ(site_in(asked), kNoSite) << "the node assumes its own site";
  answer_from(2, asked.number, {}, GetResult{});
  EXPECT_EQ(code(get), StatusCode::kOk);
}

TEST_F(ClientSites, AScanAndAWatchOfALocalBucketGoToTheOwnSite) {
  connect_from_afar();
  submit(ClientScan{.bucket = "carts"});
  submit(ClientWatch{.bucket = "carts", .key = "k"});
  EXPECT_TRUE(sent_to(9).empty());

  greet(3);
  pass(milliseconds(20));

  EXPECT_EQ(sent_to(3).size(), 2U);
}

TEST_F(ClientSites, AnyNodeOfTheSiteServesWhileTheOwnersAreDown) {
  connect_from_afar();
  submit_local_get(key_of(2));
  fail_dial(2);
  fail_dial(3);

  greet(1);

  EXPECT_EQ(sent_to(1).size(), 1U);
}

TEST_F(ClientSites, OnlyGlobalRequestsFailOverToAnotherSite) {
  connect_from_afar();
  const size_t local = submit(ClientGet{.bucket = "carts", .key = "k"}, milliseconds(200));
  const size_t global = submit(ClientGet{.bucket = "carts", .key = "k", .scope = {Scope::kGlobal}});
  const Sent asked = sent_one_to(9);
  EXPECT_EQ(site_in(asked), kUs);
  answer_from(9, asked.number, {}, GetResult{});
  EXPECT_EQ(code(global), StatusCode::kOk);

  pass(milliseconds(200));

  EXPECT_TRUE(sent_to(9).empty());
  EXPECT_EQ(code(local), StatusCode::kUnavailable);
  EXPECT_EQ(replies[local].value_or(ClientReply()).status.reason(), StatusReason::kOtherSite);
}

// The client's routes don't say yet that the bucket has become local.
TEST_F(ClientSites, ARequestThatAnotherSiteRefusesIsRepeatedOnlyInTheOwn) {
  connect_from_afar();
  const size_t put = submit_put(key_of(2));
  answer_from(9, sent_one_to(9).number, other_site());
  pass(milliseconds(500));
  EXPECT_TRUE(sent_to(9).empty());

  greet(2);

  answer_from(2, sent_one_to(2).number, {}, PutReceipt{});
  EXPECT_EQ(code(put), StatusCode::kOk);
}

TEST_F(ClientSites, WithoutRoutingAnotherSitesRefusalIsReturnedAtOnce) {
  connect_from_afar(/*route=*/false);
  const size_t get = submit_local_get("k");
  answer_from(9, sent_one_to(9).number, other_site());
  EXPECT_EQ(replies[get].value_or(ClientReply()).status, other_site());
  EXPECT_EQ(transport.dialed.size(), 1U);
}

TEST_F(ClientSites, TheFirstNodeThatAnswersGivesTheSiteForGood) {
  connect({.nodes = {"n1:1", "n9:1"}, .route = false});
  greet(1);
  break_connection();
  submit_get();
  pass(milliseconds(100));
  fail_dial(1);

  greet(9);

  EXPECT_EQ(site_in(sent_one_to(9)), kUs);
}

TEST_F(ClientSites, LaterRoutesAreAskedForByNumber) {
  connect_from_afar();
  submit(ClientStatus{});
  ++epoch;
  answer_from(9, sent_one_to(9).number, {}, ClusterStatus{});

  const auto routing = get_body<ClientRouting>(sent_one_to(9).request.body);
  EXPECT_EQ(routing.site, kUs);
  EXPECT_EQ(routing.site_name, "");
}

TEST_F(ClientSites, TheOutlineOfTheRingIsThatOfTheClientsSite) {
  connect_from_afar(/*route=*/false);
  submit(ClientRouting{});
  EXPECT_EQ(get_body<ClientRouting>(sent_one_to(9).request.body).site, kUs);
}

TEST_F(ClientSites, AnUnknownNameFailsTheConnection) {
  connect({.nodes = {"n9:1"}, .site = "mars"});
  greet(9);
  answer_from(9, sent_one_to(9).number, invalid_argument("no such site"));
  EXPECT_EQ(connected, invalid_argument("no such site"));
}

TEST_F(ClientSites, HostsSeparateTheOwnersAndAnUnchangedRingIsKept) {
  addresses[0].host = addresses[1].host = "big";
  const auto routes = *ClientRoutes::from(table(), nullptr);
  EXPECT_EQ(routes->names_of_owners("", key_of(1)), (std::vector<std::string>{"n1", "n3"}));
  EXPECT_EQ(&(*ClientRoutes::from(table(), routes.get()))->ring(), &routes->ring());

  addresses[1].host = "";

  EXPECT_EQ((*ClientRoutes::from(table(), routes.get()))->names_of_owners("", key_of(1)),
            (std::vector<std::string>{"n1", "n2"}));
}

// The site has two of five copies.
TEST_F(ClientSites, AMajorityCountsInTheScopeOfTheGet) {
  ring.buckets.push_back({.name = "carts", .read_quorum = 1});
  const auto routes = *ClientRoutes::from(table_of_us(), nullptr);
  EXPECT_TRUE(routes->reads_below_majority({.r = 2}));
  EXPECT_FALSE(routes->reads_below_majority({.r = 3}));
  EXPECT_FALSE(routes->reads_below_majority({.r = 2, .scope = {Scope::kLocal}}));
  EXPECT_FALSE(routes->reads_below_majority({.bucket = "carts", .r = 2}));
  EXPECT_TRUE(routes->reads_below_majority({.bucket = "carts"}));
  EXPECT_FALSE(routes->reads_below_majority({.bucket = "carts", .scope = {Scope::kGlobal}}));
}

}  // namespace
}  // namespace ringkv
