#include "client/client_node.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;

class ClientNodeTest : public testing::Test {
 protected:
  Welcome welcome(uint64_t cluster = 1) {
    return {kProtocolVersion, ClusterId{cluster}, NodeId{7}, "n1", Boot{9}};
  }
  void fail(ClientLink& link) {
    link.end();
    node.on_failed(now);
  }

  FakeTransport transport;
  SeededRandom random{1};
  ClientGround ground{{.connections = 2}, transport, random};
  ClientNode node{ground, "n1:1", true};
  ClientLink& first = node.links()[0];
  ClientLink& second = node.links()[1];
  Time now{std::chrono::hours(1)};
};

TEST_F(ClientNodeTest, ConnectsAllItsLinksAndUsesThoseThatServe) {
  node.want(now);
  EXPECT_EQ(transport.dialed.size(), 2U);
  EXPECT_TRUE(node.trying());
  EXPECT_EQ(node.usable(), nullptr);
  ASSERT_TRUE(node.welcome(first, welcome()).ok());
  EXPECT_TRUE(node.serving());
  EXPECT_EQ(node.id(), NodeId{7});
  EXPECT_EQ(node.usable(), &first);
  EXPECT_EQ(node.usable(), &first);
  ASSERT_TRUE(node.welcome(second, welcome()).ok());
  first.close();
  EXPECT_EQ(node.usable(), &second);
}

TEST_F(ClientNodeTest, WithTlsTheFirstConnectionIsDialedAloneAndTheOthersFourAtATime) {
  ClientGround tls{{.connections = 300, .ca_pem = "CA"}, transport, random};
  ClientNode many{tls, "n1:1", true};
  many.want(now);
  many.want(now);
  EXPECT_EQ(transport.dialed.size(), 1U);

  size_t served = 0;
  for (ClientLink& link : many.links()) {
    ASSERT_TRUE(many.welcome(link, welcome()).ok());
    many.dial_more(now);
    ASSERT_EQ(transport.dialed.size(), std::min<size_t>(++served + 4, 300));
  }
}

TEST_F(ClientNodeTest, WithTlsALinkWithWaitingRequestsIsDialedAtOnce) {
  ClientGround tls{{.connections = 8, .ca_pem = "CA"}, transport, random};
  ClientNode many{tls, "n1:1", true};
  many.links().back().queue = {1};
  many.want(now);
  EXPECT_TRUE(many.links().back().dialing());
}

// Also while another connection is still tried: two that fail by turns must not have it called without end.
TEST_F(ClientNodeTest, AFailureIsFollowedByARest) {
  node.want(now);
  fail(first);
  node.want(now);
  EXPECT_EQ(transport.dialed.size(), 2U);
  fail(second);
  node.want(now);
  EXPECT_EQ(transport.dialed.size(), 2U);
  now += milliseconds(60);
  node.want(now);
  EXPECT_EQ(transport.dialed.size(), 4U);
}

TEST_F(ClientNodeTest, RestsGrowToASecondAndEndWithAWelcome) {
  for (int i = 0; i < 8; ++i) {
    node.dial(now);
    fail(first);
    fail(second);
    now += std::chrono::seconds(2);
  }
  node.dial(now);
  fail(first);
  fail(second);
  const size_t before = transport.dialed.size();
  node.want(now + milliseconds(490));
  EXPECT_EQ(transport.dialed.size(), before);
  now += milliseconds(1001);
  node.want(now);
  EXPECT_EQ(transport.dialed.size(), before + 2);
  ASSERT_TRUE(node.welcome(first, welcome()).ok());
  fail(second);
  node.want(now + milliseconds(60));
  EXPECT_EQ(transport.dialed.size(), before + 3);
}

TEST_F(ClientNodeTest, WhoBelongsToAnotherClusterOrSpeaksAnotherVersionMustNotServe) {
  node.want(now);
  ASSERT_TRUE(node.welcome(first, welcome()).ok());
  EXPECT_EQ(node.welcome(second, welcome(2)).code(), StatusCode::kForbidden);
  Welcome other_version = welcome();
  other_version.protocol = kProtocolVersion + 1;
  EXPECT_EQ(node.welcome(second, other_version).code(), StatusCode::kForbidden);
  EXPECT_FALSE(second.serving());
}

TEST_F(ClientNodeTest, ANodeOfRelease060MustNotServe) {
  node.want(now);
  Welcome of_0_6 = welcome();
  of_0_6.takes_runs = false;

  EXPECT_EQ(node.welcome(first, of_0_6),
            forbidden("it runs a release before 0.7.0, which this client does not support: upgrade the node, "
                      "or use a client of its release"));
  EXPECT_FALSE(first.serving());
}

}  // namespace
}  // namespace ringkv
