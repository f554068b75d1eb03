// Nothing that comes over a connection is believed unless that connection has proved a member's key.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "tests/simulation/support/scripted_peer.h"
#include "tests/simulation/support/secure_ring.h"

namespace ringkv::simulation {
namespace {

class UnprovenPeers : public testing::Test, protected SecureRing {
 protected:
  explicit UnprovenPeers(Kind kind = Kind::kOwnCa) : SecureRing(kind) {}

  PeerHello hello_as(uint32_t number) { return ScriptedPeer::hello_as(node(number), ring_at(1)); }
  // Without TLS, a node that nobody knows is welcomed if it claims a later ring.
  PeerHello hello_of_a_stranger() {
    PeerHello hello = hello_as(5);
    hello.node = {0x57};
    hello.epoch += 100;
    return hello;
  }

  std::string forged_ring() {
    RingDescription forged = ring_at(1);
    ++forged.epoch;
    forged.buckets.push_back({.name = "forged"});
    return encode_ring_description(forged);
  }
  void send_ring() { peer().send(RingChosen{ring_at(1).lineage, ring_at(1).epoch + 1, forged_ring()}); }
  // A voter that accepts this hands the forged ring to the next proposer, which must then choose it.
  void send_proposal(const PeerHello& as) {
    peer().send(Accept{
        ring_at(1).epoch + 1, node(1).life()->ring().digest(), {1000, as.node, as.boot}, forged_ring()});
    EXPECT_EQ(operate(1, ClientCreateBucket{{.name = cat("b", ring_at(1).epoch)}}).status, Status());
  }
  bool is_forged() { return ring_at(1).find_bucket("forged") != nullptr; }

  void expect_no_effect(const PeerHello& hello, const std::string& reason, bool encrypted = true) {
    EXPECT_PRED2(mentions, peer().greet(node(1), hello, encrypted).message(), reason);
    send_ring();
    EXPECT_FALSE(peer().greet(node(1), hello, encrypted).ok());
    send_proposal(hello);
    EXPECT_FALSE(is_forged());
  }

  ScriptedPeer& peer() { return peer_; }

 private:
  ScriptedPeer peer_{*this};
};

// These two show that the messages of the other tests would do harm.
TEST_F(UnprovenPeers, DifferFromAHolderOfTheKeyWhoseRingIsAdopted) {
  take_down(3);
  peer().copy_keys_of(node(3));
  ASSERT_EQ(peer().greet(node(1), hello_as(3)), Status());
  send_ring();
  EXPECT_TRUE(is_forged());
}

TEST_F(UnprovenPeers, DifferFromAHolderOfTheKeyWhoseProposalIsAccepted) {
  take_down(3);
  peer().copy_keys_of(node(3));
  ASSERT_EQ(peer().greet(node(1), hello_as(3)), Status());
  send_proposal(hello_as(3));
  EXPECT_TRUE(is_forged());
}

TEST_F(UnprovenPeers, AStrangerThatClaimsALaterRingChangesNothing) {
  expect_no_effect(hello_of_a_stranger(), "isn't in the ring");
  expect_no_effect(hello_of_a_stranger(), "isn't in the ring", /*encrypted=*/false);
}

TEST_F(UnprovenPeers, AStrangerUnderAMembersIdChangesNothing) {
  take_down(3);
  expect_no_effect(hello_as(3), "is not the key of n3");
  expect_no_effect(hello_as(3), "does not use TLS", /*encrypted=*/false);

  ASSERT_EQ(start(3), Status());
  EXPECT_LT(node(3).member_state().generation, 1000U) << "the greeting was not remembered";
  EXPECT_TRUE(settles_as({1, 2, 3}));
}

TEST_F(UnprovenPeers, AMembersKeyUnderAnotherIdChangesNothing) {
  take_down(3);
  peer().copy_keys_of(node(2));
  expect_no_effect(hello_as(3), "it proved the key of n2, not the key of n3");
}

TEST_F(UnprovenPeers, ARemovedNodeChangesNothingWithItsKeyAndThatOfTheCa) {
  ASSERT_EQ(start(4), Status());
  ASSERT_TRUE(settles_as({1, 2, 3, 4}));
  peer().copy_keys_of(node(4));
  PeerHello hello = hello_as(4);
  ASSERT_EQ(carry_out(PlanLeave{"n4"}), Status());
  ASSERT_TRUE(settles_as({1, 2, 3}));

  expect_no_effect(hello, "is not a member");
  ++hello.lineage;
  expect_no_effect(hello, "isn't in the ring");
}

TEST_F(UnprovenPeers, TheFormerKeyOfAWipedMemberChangesNothing) {
  peer().copy_keys_of(node(3));
  const PeerHello of_old_disk = hello_as(3);
  take_down(3);
  node(3).wipe();
  ASSERT_EQ(start(3), Status());
  ASSERT_TRUE(settles_as({1, 2, 3}));

  expect_no_effect(of_old_disk, "this data directory was replaced");
  expect_no_effect(hello_as(3), "is not the key of n3");
}

TEST_F(UnprovenPeers, ARefusalAtAMembersAddressExpelsNobody) {
  node(3).kill();
  peer().listen(node(3).peer_address(), not_found("you were removed"));
  pass(std::chrono::seconds(5));
  ASSERT_TRUE(node(1).serving());

  node(2).kill();
  EXPECT_EQ(start(2), Status());
  EXPECT_GT(peer().greetings_heard(), 0U);
}

TEST_F(UnprovenPeers, AWelcomeAtAMembersAddressEarnsNoMessage) {
  node(3).kill();
  peer().listen(node(3).peer_address(), identity_of(hello_as(3)));
  pass(std::chrono::seconds(5));

  EXPECT_EQ(operate(1, ClientPut{.key = "k", .change = PutValue{"v"}, .operation = {1, 1}}).status, Status());

  EXPECT_GT(peer().greetings_heard(), 0U);
  EXPECT_TRUE(peer().frames_heard().empty());
  EXPECT_FALSE(node(1).can_reach(node(3).node()));
}

TEST_F(UnprovenPeers, ANodeThatWasAwayLearnsNewKeysFromAMemberThatItKnows) {
  take_down(3);
  ASSERT_EQ(start(4), Status());
  ASSERT_EQ(start(5), Status());
  pass(std::chrono::seconds(5));
  take_down(2);
  node(2).wipe();
  ASSERT_EQ(start(2), Status());
  node(1).kill();

  EXPECT_EQ(start(3), Status()) << "the members that it does not know can't expel it";
  pass(std::chrono::seconds(10));
  EXPECT_EQ(ring_at(3).members.size(), 3U) << "nor can they give it a ring";

  ASSERT_EQ(start(1), Status());
  EXPECT_TRUE(settles_as({1, 2, 3, 4, 5}));
}

TEST_F(UnprovenPeers, AReplacedDirectoryIsToldSoByMembersThatHaveMoved) {
  const SimulatedNode::DiskCopy old = node(3).copy_disk();
  take_down(3);
  node(3).wipe();
  ASSERT_EQ(start(3), Status());
  ASSERT_TRUE(settles_as({1, 2, 3}));
  for (const uint32_t number : {1, 2}) {
    node(number).kill();
    node(number).move();
    ASSERT_EQ(start(number), Status());
  }

  node(4).take_copy(old);

  EXPECT_PRED2(mentions, start(4).message(), "this data directory was replaced");
}

TEST_F(UnprovenPeers, AForcedRingRefusesTheLostMembersAndKeepsTheTokens) {
  const SimulatedCredentials& shop = make_token("shop", "write");
  peer().copy_keys_of(node(3));
  PeerHello hello = hello_as(3);
  node(2).kill();
  take_down(3);

  ASSERT_EQ(operate(1, ClientForceRing{{"n2", "n3"}, true}).status, Status());
  pass(std::chrono::seconds(10));

  EXPECT_EQ(security_at(1).mode, TlsMode::kRequired);
  EXPECT_EQ(security_at(1).keys.size(), 1U);
  EXPECT_PRED2(mentions, warnings(), "former members (n2, n3)");
  EXPECT_EQ(start(2).code(), StatusCode::kForbidden);
  hello.lineage = ring_at(1).lineage + 1;
  EXPECT_FALSE(peer().greet(node(1), hello).ok());
  send_ring();
  EXPECT_FALSE(is_forged());
  EXPECT_EQ(ask(client_of(1, &shop), ClientSecurity{SecurityAction::kWhoAmI}).status, Status());
  node(2).wipe();
  EXPECT_PRED2(mentions, start(2).message(), "was revoked");  // n1 may have missed its revocation
  join_token() = make_join_token().token;
  EXPECT_EQ(start(2), Status());
}

class PlainPeers : public UnprovenPeers {
 protected:
  PlainPeers() : UnprovenPeers(Kind::kPlain) {}
};

TEST_F(PlainPeers, AreHeardWhileTheModeIsOff) {
  ASSERT_EQ(peer().greet(node(1), hello_of_a_stranger(), /*encrypted=*/false), Status());
  pass(std::chrono::seconds(10));
  send_ring();
  EXPECT_TRUE(is_forged());
}

TEST_F(PlainPeers, AreNotHeardTenSecondsAfterTlsWasEnabled) {
  ASSERT_EQ(peer().greet(node(1), hello_of_a_stranger(), /*encrypted=*/false), Status());
  ASSERT_EQ(act(1, SecurityAction::kEnableTls), Status());
  pass(std::chrono::seconds(10));
  send_ring();
  EXPECT_FALSE(is_forged());
}

}  // namespace
}  // namespace ringkv::simulation
