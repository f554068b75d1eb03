// Clusters that are founded from a cluster secret: who is believed, who is admitted, and where the keys go.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tests/simulation/support/scripted_peer.h"
#include "tests/simulation/support/secure_ring.h"
#include "tests/simulation/support/steady_load.h"
#include "tools/simulation/machines/secret_checker.h"

namespace ringkv::simulation {
namespace {

class SecretFounders : public testing::Test, protected SecureRing {
 protected:
  using Numbers = std::vector<uint32_t>;

  SecretFounders() : SecureRing(Kind::kSecret) {}

  void start_all(const Numbers& numbers) {
    for (const uint32_t number : numbers) node(number).start();
  }
  void wipe_and_start(uint32_t number) {
    if (node(number).running()) node(number).kill();
    node(number).wipe();
    node(number).start();
  }
  void give(const SimulatedSecret& secret, const Numbers& numbers) {
    for (const uint32_t number : numbers) node(number).keyring().use_secret(secret);
  }
  // Whether any of these nodes founds or joins a cluster within a minute.
  bool any_gets_a_cluster(const Numbers& numbers) {
    return pass_until([&] {
      return std::any_of(numbers.begin(), numbers.end(),
                         [this](uint32_t number) { return node(number).life() != nullptr; });
    });
  }
};

TEST_F(SecretFounders, FoundAClusterThatRequiresTheTokensOfTheSecret) {
  start_all({1, 2, 3});
  ASSERT_TRUE(settles_as({1, 2, 3}));

  const SimulatedCredentials admin{secret_folder().ca_pem(), secret_folder().admin_token()};
  const SimulatedCredentials other{admin.ca_pem, SimulatedSecretFolder(2).admin_token()};
  for (const uint32_t number : {1, 2, 3}) {
    EXPECT_EQ(ask(client_of(number, &admin), ClientPut{.key = "k", .change = PutValue{"v"}}).status,
              Status());
    EXPECT_EQ(node(number).keyring().kept_join_token(), "");
  }
  EXPECT_FALSE(ask(client_of(1, &other), ClientGet{.key = "k"}).status.ok());
  EXPECT_FALSE(ask(client_of(1, nullptr), ClientGet{.key = "k"}).status.ok());
  EXPECT_PRED2(mentions,
               operate(1, ClientSecurity{.action = SecurityAction::kCreateJoinToken, .ttl_ms = 3'600'000})
                   .status.message(),
               "has no join tokens");
}

TEST_F(SecretFounders, DoNotCountANodeWithAnotherSecret) {
  give(SimulatedSecretFolder(2).secret(), {3});
  start_all({1, 2, 3});
  ASSERT_FALSE(any_gets_a_cluster({1, 2, 3}));

  give(secret_folder().secret(), {3});
  EXPECT_TRUE(settles_as({1, 2, 3}));
}

TEST_F(SecretFounders, AreNotStoppedByAStrangerThatClaimsAClusterAndRefusesThem) {
  ScriptedPeer stranger(*this);
  stranger.listen(
      "n3:7400",
      PeerWelcome{.cluster = {0x57}, .node = {0x57}, .disk = {0x57}, .boot = {0x57}, .name = "n3"});
  stranger.answer_joins({forbidden("go away"), {}, {}});
  start_all({1, 2});

  EXPECT_FALSE(any_gets_a_cluster({1, 2}));
  EXPECT_GT(stranger.greetings_heard(), 0U);
  EXPECT_TRUE(stranger.frames_heard().empty()) << "nobody asks it to join";
  EXPECT_TRUE(node(1).running() && node(2).running());
}

// n1, n2 and n3 have founded the cluster.
class SecretCluster : public SecretFounders {
 protected:
  void SetUp() override {
    network().set_interceptor(
        [this](const SimulatedNetwork::Way& way, const Frame& frame, const std::function<void()>&) {
          note_leak(check_no_ca_key_in_frame(way.from, frame));
          return false;
        });
    start_all({1, 2, 3});
    ASSERT_TRUE(settles_as({1, 2, 3}));
  }

  // Returns a line for each key that has been sent or is stored.
  std::string leaks() {
    for (const uint32_t number : {1, 2, 3, 4, 5}) {
      note_leak(check_no_ca_key_in_tls_files(node(number)));
      note_leak(check_no_ca_key_in_store(node(number)));
    }
    return leaks_;
  }
  void begin_rotation() {
    secret_folder().append();
    give(secret_folder().secret(), {1, 2, 3});
    ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  }
  SimulatedSecret only_the_newest_ca() { return {{secret_folder().secret().authorities.back()}}; }
  // The stranger asks n1 to admit it, and answers when n1 dials back.
  Status join_with(ScriptedPeer& stranger, const SecretProof& proof) {
    JoinRequest request{.protocol = kProtocolVersion,
                        .format = kFormatVersion,
                        .node = {0x57},
                        .disk = {0x57},
                        .boot = {0x57},
                        .name = "stranger",
                        .rack = "d",
                        .peer_address = "scripted:7400",
                        .client_address = "scripted:7401",
                        .features = supported_features()};
    request.secret_proof = proof;
    stranger.listen(
        request.peer_address,
        PeerWelcome{.node = request.node, .disk = request.disk, .boot = request.boot, .name = request.name});
    return stranger.join(node(1), request);
  }

 private:
  void note_leak(const std::optional<Violation>& leak) {
    if (leak) leaks_ += leak->what + "\n";
  }

  std::string leaks_;
};

TEST_F(SecretCluster, TakesBackEachWipedNodeAndWarnsOfNoLostKey) {
  const ClusterId cluster = ring_at(1).cluster;
  for (const uint32_t number : {1, 2, 3}) {
    wipe_and_start(number);
    ASSERT_TRUE(settles_as({1, 2, 3}));
    EXPECT_EQ(ring_at(number).cluster, cluster);
    pass(std::chrono::seconds(20));
  }
  EXPECT_EQ(warnings(), "");
}

TEST_F(SecretCluster, IsNotFoundedAgainWhileAMemberIsSilent) {
  ASSERT_EQ(start(4), Status());
  ASSERT_EQ(start(5), Status());
  ASSERT_TRUE(settles_as({1, 2, 3, 4, 5}));
  const ClusterId cluster = ring_at(1).cluster;
  for (const uint32_t number : {3, 4, 5}) node(number).kill();

  wipe_and_start(1);
  wipe_and_start(2);
  ASSERT_FALSE(any_gets_a_cluster({1, 2}));

  start_all({3, 4, 5});
  ASSERT_TRUE(settles_as({1, 2, 3, 4, 5}));
  EXPECT_EQ(ring_at(1).cluster, cluster);
}

TEST_F(SecretCluster, IsNotFoundedAgainByAllItsSeedsWhileAnotherMemberDialsThem) {
  ASSERT_EQ(start(4), Status());
  ASSERT_TRUE(settles_as({1, 2, 3, 4}));

  for (const uint32_t number : {1, 2, 3}) wipe_and_start(number);

  EXPECT_FALSE(any_gets_a_cluster({1, 2, 3}));
}

TEST_F(SecretCluster, RefusesAProofThatAStrangerRelays) {
  take_down(3);
  ScriptedPeer stranger(*this);
  stranger.listen("n3:7400", unavailable("not now"));
  node(4).start();
  ASSERT_TRUE(pass_until([&] { return !stranger.proof_heard().empty(); }));
  ASSERT_TRUE(pass_until([this] { return node(4).serving() && !ring_at(1).change; }));

  EXPECT_PRED2(mentions, join_with(stranger, stranger.proof_heard()).message(),
               "has not proved this cluster's secret");
  EXPECT_EQ(ring_at(1).security.find_key(DiskId{0x57}), nullptr);
}

// This shows that only the proof is wrong with the request in the previous test.
TEST_F(SecretCluster, AdmitsAStrangerThatSignsForItsOwnKey) {
  ScriptedPeer holder(*this);
  holder.keyring().use_secret(secret_folder().secret());
  const VerifiedIdentity n1{.name = node(1).keyring().certificate().fingerprint, .encrypted = true};

  EXPECT_EQ(join_with(holder, make_secret_proof(holder.keyring(), ProofRole::kAnswerer, n1)).code(),
            StatusCode::kForbidden);
  EXPECT_EQ(join_with(holder, make_secret_proof(holder.keyring(), ProofRole::kAsker, n1)), Status());
}

TEST_F(SecretCluster, AdmitsNobodyByTheFormerCa) {
  begin_rotation();
  ASSERT_EQ(act(1, SecurityAction::kFinishRotation), Status());

  node(4).start();
  ASSERT_FALSE(any_gets_a_cluster({4}));

  give(secret_folder().secret(), {4});
  EXPECT_TRUE(settles_as({1, 2, 3, 4}));
}

TEST_F(SecretCluster, AdmitsByTheSecondCaOnlyOnceTheRotationIsFinished) {
  begin_rotation();
  give(only_the_newest_ca(), {4});

  node(4).start();
  ASSERT_FALSE(any_gets_a_cluster({4}));

  ASSERT_EQ(act(1, SecurityAction::kFinishRotation), Status());
  EXPECT_TRUE(settles_as({1, 2, 3, 4}));
}

TEST_F(SecretCluster, FinishesARotationOnlyWhenEveryMemberHasTheNewSecret) {
  EXPECT_PRED2(mentions, act(1, SecurityAction::kRotateCa).message(), "has no newer CA");
  secret_folder().append();
  give(secret_folder().secret(), {1, 2});
  ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  EXPECT_PRED2(mentions, act(1, SecurityAction::kFinishRotation).message(), "the cluster.secret of n3 lacks");

  take_down(3);
  give(secret_folder().secret(), {3});
  EXPECT_PRED2(mentions, act(1, SecurityAction::kFinishRotation).message(), "n3");

  ASSERT_EQ(start(3), Status());
  ASSERT_TRUE(settles_as({1, 2, 3}));
  EXPECT_EQ(act(1, SecurityAction::kFinishRotation), Status());
}

TEST_F(SecretCluster, IsNotRotatedBackByANodeWithAnOldSecret) {
  const SimulatedSecret old = secret_folder().secret();
  begin_rotation();
  ASSERT_EQ(act(1, SecurityAction::kFinishRotation), Status());
  give(old, {2});

  EXPECT_PRED2(mentions, act(2, SecurityAction::kRotateCa).message(), "secret is older than");
  EXPECT_PRED2(mentions, warnings(), "n2 has a cluster secret that lacks a CA");
}

TEST_F(SecretCluster, RotatesUnderLoadWithoutAFailedRequest) {
  SimulatedCredentials admin{secret_folder().ca_pem(), secret_folder().admin_token()};
  const SimulatedCredentials outdated = admin;
  SteadyLoad load(*this, &admin);

  begin_rotation();
  admin.ca_pem = secret_folder().ca_pem();
  ASSERT_EQ(act(2, SecurityAction::kFinishRotation), Status());
  secret_folder().prune();
  give(secret_folder().secret(), {1, 2, 3});
  pass(std::chrono::seconds(1));

  EXPECT_EQ(load.finish(), "");
  admin.ca_pem = secret_folder().ca_pem();
  for (const uint32_t number : {1, 2, 3}) {
    EXPECT_EQ(ask(client_of(number, &admin), ClientGet{.key = "k"}).status, Status());
    EXPECT_FALSE(ask(client_of(number, &outdated), ClientGet{.key = "k"}).status.ok());
  }
  EXPECT_EQ(warnings(), "");
}

TEST_F(SecretCluster, NeitherSendsNorStoresAKeyOfTheSecret) {
  ASSERT_EQ(start(4), Status());
  ASSERT_TRUE(settles_as({1, 2, 3, 4}));
  begin_rotation();
  pass(std::chrono::seconds(5));

  EXPECT_FALSE(has_ca_keys(4)) << "n4 has not been given the new secret";
  EXPECT_EQ(leaks(), "");
}

TEST_F(SecretCluster, HasNoMemberThatStartsWithoutTheSecret) {
  node(3).kill();
  give({}, {3});
  EXPECT_PRED2(mentions, start(3).message(), "every start needs --cluster-secret-file");
}

// A former member of such a cluster may have its CA's key.
class SecretWithoutFounding : public testing::Test, protected SecureRing {
 protected:
  SimulatedSecret secret_with_the_ca() { return {security_at(1).authority_certificates()}; }
};

TEST_F(SecretWithoutFounding, AdmitsNobodyEvenWithTheKeyOfTheClustersCa) {
  join_token().clear();
  node(4).keyring().use_secret(secret_with_the_ca());

  EXPECT_PRED2(mentions, start(4).message(), "needs a join token");
  EXPECT_TRUE(settles_as({1, 2, 3}));
}

TEST_F(SecretWithoutFounding, StopsTheStartOfAMember) {
  node(3).kill();
  node(3).keyring().use_secret(secret_with_the_ca());
  EXPECT_PRED2(mentions, start(3).message(), "was not founded from a cluster secret");
}

}  // namespace
}  // namespace ringkv::simulation
