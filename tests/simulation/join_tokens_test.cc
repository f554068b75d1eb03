// Founding and joining a cluster that requires TLS.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "base/security/secret_tokens.h"
#include "tests/simulation/support/scripted_peer.h"
#include "tests/simulation/support/secure_ring.h"

namespace ringkv::simulation {
namespace {

class JoinTokens : public testing::Test, protected SecureRing {
 protected:
  explicit JoinTokens(Kind kind = Kind::kOwnCa) : SecureRing(kind) {}

  // Also checks that the ring is unchanged.
  void expect_refusal(uint32_t number, const std::string& reason) {
    const uint64_t epoch = ring_at(1).epoch;
    const Status status = start(number);
    EXPECT_EQ(status.code(), StatusCode::kForbidden);
    EXPECT_PRED2(mentions, status.message(), reason);
    EXPECT_EQ(ring_at(1).epoch, epoch);
    EXPECT_TRUE(node(number).keyring().files().authority_keys.empty());
  }
  void expect_n4_joins_with_a_new_token() {
    join_token() = make_join_token().token;
    EXPECT_EQ(start(4), Status());
    EXPECT_TRUE(settles_as({1, 2, 3, 4}));
  }
  void let_n4_wait_for_a_plan() {
    node(4).begin_anew(true);
    node(4).start();
    ASSERT_TRUE(pass_until([this] { return ring_at(1).find_waiting("n4") != nullptr; }));
  }
};

TEST_F(JoinTokens, TheFoundersTokenAdmitsNodesWhoseKeysTheRingThenLists) {
  EXPECT_EQ(security_at(3).mode, TlsMode::kRequired);
  EXPECT_EQ(security_at(3).keys.size(), 3U);
  for (const uint32_t number : {1, 2, 3}) {
    const OwnCertificate own = node(number).keyring().certificate();
    EXPECT_EQ(security_at(3).find_key(node(number).identity().disk)->fingerprint, own.fingerprint);
    EXPECT_EQ(own.root, join_token_from(join_token())->root);
  }
  EXPECT_FALSE(mentions(node(3).life()->ring().encoded(), join_token_from(join_token())->token.secret));
}

TEST_F(JoinTokens, AnyMemberAdmitsAJoinerAndGivesItTheKeyOfTheCa) {
  take_down(1);
  ASSERT_EQ(start(4), Status());
  EXPECT_TRUE(has_ca_keys(4));
}

TEST_F(JoinTokens, MembersNeedNoTokenAfterAPowerCut) {
  join_token().clear();
  for (const uint32_t number : {1, 2, 3}) node(number).cut_power();
  for (const uint32_t number : {1, 2, 3}) node(number).start();
  EXPECT_TRUE(settles_as({1, 2, 3}));
}

TEST_F(JoinTokens, ANodeWithoutOneIsRefusedWithOrWithoutAKey) {
  join_token().clear();
  expect_refusal(4, "n4 needs a join token");
  node(5).set_tls(false);
  expect_refusal(5, "n5 needs a join token");
  expect_n4_joins_with_a_new_token();
}

TEST_F(JoinTokens, OneOfAnotherClusterIsRefused) {
  join_token() = join_token_text({std::string(64, 'a'), join_token_from(join_token())->token});
  expect_refusal(4, "belongs to another cluster");
  expect_n4_joins_with_a_new_token();
}

TEST_F(JoinTokens, OneWithAWrongSecretIsRefused) {
  join_token().back() = join_token().back() == '0' ? '1' : '0';
  expect_refusal(4, "has a wrong secret");
}

TEST_F(JoinTokens, OneThatHasExpiredIsRefused) {
  join_token() = make_join_token(5000).token;
  pass(std::chrono::seconds(5));
  expect_refusal(4, "has expired: ");
  expect_n4_joins_with_a_new_token();
}

TEST_F(JoinTokens, OneThatWasRevokedIsRefusedAndTheFoundersFileGoes) {
  report(2, {.action = SecurityAction::kRevokeJoinToken, .id = join_token_from(join_token())->token.id});
  expect_refusal(4, "was revoked");
  pass(std::chrono::seconds(1));
  EXPECT_EQ(node(1).keyring().kept_join_token(), "");
}

TEST_F(JoinTokens, TheFoundersFileGoesAfter24Hours) {
  for (const uint32_t number : {1, 2, 3}) node(number).clock().set_wrong_by(std::chrono::hours(23));
  pass(std::chrono::seconds(3));
  EXPECT_EQ(node(1).keyring().kept_join_token(), join_token());

  for (const uint32_t number : {1, 2, 3}) node(number).clock().set_wrong_by(std::chrono::hours(24));
  pass(std::chrono::seconds(3));
  EXPECT_EQ(node(1).keyring().kept_join_token(), "");
}

TEST_F(JoinTokens, TheSecretIsNotSentToAServerOfAnotherCa) {
  node(1).kill();
  ScriptedPeer server(*this);
  ASSERT_EQ(server.keyring().use_authorities({*server.keyring().make_authority({7}, now_ms())}), Status());
  server.listen(node(1).peer_address(), unavailable("not now"));

  node(4).start();
  pass(std::chrono::seconds(5));

  EXPECT_TRUE(server.frames_heard().empty());
}

TEST_F(JoinTokens, ANodeThatWaitsForAPlanOutlastsItsToken) {
  join_token() = make_join_token(5000).token;
  let_n4_wait_for_a_plan();
  pass(std::chrono::seconds(10));
  node(4).kill();
  node(4).start();
  pass(std::chrono::seconds(3));
  EXPECT_TRUE(node(4).keyring().files().authority_keys.empty()) << "it is not a member yet";

  ASSERT_EQ(carry_out(PlanJoin{"n4"}), Status());

  ASSERT_TRUE(settles_as({1, 2, 3, 4}));
  EXPECT_TRUE(has_ca_keys(4));
}

TEST_F(JoinTokens, ThePlaceOfANodeThatWaitsBelongsToItsKey) {
  let_n4_wait_for_a_plan();
  node(4).kill();
  node(4).keyring().set_files({});
  expect_refusal(4, "n4 is not the node that asked before");
}

TEST_F(JoinTokens, AWipedNodeNeedsOneAndItsNewKeyReplacesTheOld) {
  const std::string old_key = node(3).keyring().certificate().fingerprint;
  take_down(3);
  node(3).wipe();
  const std::string token = std::exchange(join_token(), "");
  expect_refusal(3, "n3 needs a join token");

  join_token() = token;
  ASSERT_EQ(start(3), Status());

  ASSERT_TRUE(settles_as({1, 2, 3}));
  EXPECT_EQ(security_at(1).keys.size(), 3U);
  EXPECT_FALSE(mentions(node(1).life()->ring().encoded(), old_key));
  EXPECT_PRED2(mentions, warnings(), "former members (n3)");
}

TEST_F(JoinTokens, ANodeWithACopyOfAMembersKeyIsRefused) {
  node(4).keyring().set_files({.node_key = node(2).keyring().files().node_key});
  expect_refusal(4, "has the key of another data directory, that of n2");
}

TEST_F(JoinTokens, AMemberThatHasLostItsKeyDoesNotStart) {
  node(3).kill();
  node(3).keyring().set_files({});
  EXPECT_PRED2(mentions, start(3).message(), "not the key that the ring lists");
  node(3).set_tls(false);
  EXPECT_PRED2(mentions, start(3).message(), "tls/node.key in the data directory is missing");
}

class OperatorsPki : public JoinTokens {
 protected:
  OperatorsPki() : JoinTokens(Kind::kPki) {}

  OperatorFiles files_of(uint32_t number) {
    return node(number).keyring().operator_files().value_or(OperatorFiles());
  }
  void give(uint32_t number, const OperatorFiles& files) { node(number).keyring().use_operator_files(files); }
};

TEST_F(OperatorsPki, AJoinerNeedsAValidCertificateOfItsOwnNameFromATrustedRoot) {
  give(4, pki().issue("n5", now_ms()));
  expect_refusal(4, "does not have the DNS name n4.ring.example");

  give(4, pki().issue("n4", now_ms() + 3'600'000));
  expect_refusal(4, "not yet valid");

  OperatorFiles foreign = SimulatedPki("ring.example", 2).issue("n4", now_ms());
  foreign.roots = files_of(1).roots;
  give(4, foreign);
  expect_refusal(4, "does not chain to a trusted root");

  give(4, pki().issue("n4", now_ms()));
  expect_n4_joins_with_a_new_token();
  EXPECT_TRUE(security_at(4).authorities.empty());
}

TEST_F(OperatorsPki, ACertificateIsNoSubstituteForAJoinToken) {
  join_token().clear();
  expect_refusal(4, "n4 needs a join token");
}

TEST_F(OperatorsPki, TheSecretIsNotSentToAServerOutsideTheDomain) {
  node(1).kill();
  OperatorFiles files = pki().issue("www", now_ms());
  files.certificate.dns_names = {"www.shop.example"};
  ScriptedPeer server(*this);
  server.keyring().use_operator_files(files);
  server.listen(node(1).peer_address(), unavailable("not now"));

  EXPECT_PRED2(mentions, start(4).message(), "no DNS name in --tls-domain");
  EXPECT_TRUE(server.frames_heard().empty());
}

TEST_F(OperatorsPki, AMemberMayComeBackWithANewerCertificateButNotWithAnOlderOne) {
  const uint64_t admitted_ms = files_of(3).certificate.starts_at_ms;
  take_down(3);
  ScriptedPeer holder(*this);
  holder.keyring().use_operator_files(pki().issue("n3", admitted_ms - 1));
  EXPECT_PRED2(mentions, holder.greet(node(1), ScriptedPeer::hello_as(node(3), ring_at(1))).message(),
               "older than the one that n3 was admitted with");
  give(3, pki().issue("n3", admitted_ms - 1));
  EXPECT_PRED2(mentions, start(3).message(), "--tls-cert is older");

  give(3, pki().issue("n3", now_ms()));
  EXPECT_EQ(start(3), Status());
  EXPECT_TRUE(settles_as({1, 2, 3}));
}

TEST_F(OperatorsPki, OneMembersCertificateDoesNotProveAnother) {
  take_down(3);
  ScriptedPeer holder(*this);
  holder.keyring().use_operator_files(files_of(2));
  EXPECT_PRED2(mentions, holder.greet(node(1), ScriptedPeer::hello_as(node(3), ring_at(1))).message(),
               "does not have the DNS name n3.ring.example");
}

TEST_F(OperatorsPki, AWipedMemberNeedsALaterCertificate) {
  const OperatorFiles old = files_of(3);
  take_down(3);
  node(3).wipe();
  give(3, old);
  expect_refusal(3, "needs a certificate that starts later");

  give(3, pki().issue("n3", now_ms()));
  EXPECT_EQ(start(3), Status());
}

TEST_F(OperatorsPki, ARemovedNameNeedsALaterCertificateThanItsLatest) {
  expect_n4_joins_with_a_new_token();
  const OperatorFiles renewed = pki().issue("n4", now_ms());
  give(4, renewed);
  pass(std::chrono::seconds(2));
  ASSERT_EQ(carry_out(PlanLeave{"n4"}), Status());
  ASSERT_TRUE(settles_as({1, 2, 3}));

  node(4).begin_anew(false);
  give(4, renewed);
  expect_refusal(4, "needs a certificate that starts later");

  if (node(4).running()) return;
  give(4, pki().issue("n4", now_ms()));
  expect_n4_joins_with_a_new_token();
}

}  // namespace
}  // namespace ringkv::simulation
