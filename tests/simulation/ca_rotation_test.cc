// Who has the key of the cluster's CA, and how the CA is replaced.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "tests/simulation/support/secure_ring.h"
#include "tests/simulation/support/steady_load.h"

namespace ringkv::simulation {
namespace {

class CaKeys : public testing::Test, protected SecureRing {
 protected:
  void add_n4() {
    ASSERT_EQ(start(4), Status());
    ASSERT_TRUE(settles_as({1, 2, 3, 4}));
  }
  void replace_n3_by_n4() {
    take_down(3);
    node(4).begin_anew(true);
    node(4).start();
    pass(std::chrono::seconds(3));
    ASSERT_EQ(carry_out(PlanReplace{"n3", "n4"}), Status());
    ASSERT_TRUE(settles_as({1, 2, 4}));
  }
  std::string root_at(uint32_t number) { return node(number).keyring().certificate().root; }
};

TEST_F(CaKeys, AreErasedByANodeThatLeavesInOrderAndNobodyIsWarned) {
  add_n4();
  ASSERT_EQ(carry_out(PlanLeave{"n4"}), Status());
  ASSERT_TRUE(settles_as({1, 2, 3}));

  EXPECT_TRUE(node(4).has_left());
  EXPECT_EQ(node(4).keyring().files().node_key, "");
  EXPECT_TRUE(node(4).keyring().files().authority_keys.empty());
  EXPECT_EQ(warnings(), "");
}

TEST_F(CaKeys, OfALeaverThatIsNeverHeardAgainAreWarnedOf) {
  add_n4();
  ASSERT_EQ(carry_out(PlanLeave{"n4"}), Status());
  node(4).kill();
  pass(std::chrono::minutes(10));
  ASSERT_TRUE(settles_as({1, 2, 3}));

  EXPECT_PRED2(mentions, warnings(), "former members (n4)");
}

TEST_F(CaKeys, OfAReplacedMemberAreWarnedOfUntilARotationIsFinished) {
  replace_n3_by_n4();
  EXPECT_PRED2(mentions, warnings(), "former members (n3)");

  ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  EXPECT_PRED2(mentions, warnings(), "former members (n3)");

  ASSERT_EQ(act(2, SecurityAction::kFinishRotation), Status());
  EXPECT_EQ(warnings(), "");
  EXPECT_FALSE(node(3).keyring().has_key_of(security_at(1).authorities.at(0).certificate));
}

TEST_F(CaKeys, OfAMemberThatIsReplacedDuringARotationAreStillWarnedOfAfterIt) {
  ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  replace_n3_by_n4();
  ASSERT_EQ(act(1, SecurityAction::kFinishRotation), Status());
  EXPECT_PRED2(mentions, warnings(), "former members (n3)");
}

TEST_F(CaKeys, AreRotatedUnderLoadWithoutAFailedRequest) {
  const std::string old_root = root_at(1);
  SimulatedCredentials& shop = make_token("shop", "write");
  const SimulatedCredentials outdated = shop;
  SteadyLoad load(*this, &shop);

  ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  EXPECT_EQ(root_at(1), old_root) << "clients don't have the second CA yet";
  shop.ca_pem = report(3, {SecurityAction::kTlsCa}).pem;
  ASSERT_EQ(act(2, SecurityAction::kFinishRotation), Status());
  pass(std::chrono::seconds(1));

  EXPECT_EQ(load.finish(), "");
  for (const uint32_t number : {1, 2, 3}) {
    EXPECT_NE(root_at(number), old_root);
    EXPECT_EQ(node(number).keyring().files().authority_keys.size(), 1U);
    EXPECT_EQ(ask(client_of(number, &shop), ClientGet{.key = "k"}).status, Status());
  }
  EXPECT_FALSE(ask(client_of(1, &outdated), ClientGet{.key = "k"}).status.ok());
}

TEST_F(CaKeys, ReachAMemberThatWasDownForAWholeRotation) {
  take_down(3);
  ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  ASSERT_EQ(act(1, SecurityAction::kFinishRotation), Status());
  pass(std::chrono::seconds(1));
  ASSERT_NE(root_at(3), root_at(2));
  node(1).kill();

  ASSERT_EQ(start(3), Status());

  EXPECT_TRUE(pass_until([this] { return root_at(3) == root_at(2); }, std::chrono::seconds(5)));
  EXPECT_EQ(node(3).keyring().files().authority_keys, node(2).keyring().files().authority_keys);
}

TEST_F(CaKeys, ThatNobodyHasAreAskedForSeldomAndArriveWhenTheirHolderReturns) {
  ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  take_down(1);
  for (const uint32_t number : {2, 3}) {
    SimulatedKeyring::Files files = node(number).keyring().files();
    ASSERT_EQ(files.authority_keys.erase(security_at(number).authorities.at(1).certificate), 1U);
    node(number).keyring().set_files(files);
  }
  pass(std::chrono::seconds(30));

  const uint64_t answers_before = node(2).keyring().imports();
  pass(std::chrono::seconds(60));
  const uint64_t answers = node(2).keyring().imports() - answers_before;
  EXPECT_GE(answers, 5U);
  EXPECT_LE(answers, 7U);

  ASSERT_EQ(start(1), Status());
  EXPECT_TRUE(pass_until([this] { return has_ca_keys(2) && has_ca_keys(3); }, std::chrono::seconds(3)));
}

TEST_F(CaKeys, AFinishedRotationVoidsTheJoinTokens) {
  ASSERT_EQ(act(1, SecurityAction::kRotateCa), Status());
  ASSERT_EQ(act(1, SecurityAction::kFinishRotation), Status());
  pass(std::chrono::seconds(1));

  EXPECT_TRUE(security_at(2).join_tokens.empty());
  EXPECT_PRED2(mentions, start(4).message(), "before the CA was rotated");
  join_token() = make_join_token().token;
  add_n4();
}

TEST_F(CaKeys, AreNotGivenToAnAdministrator) {
  SimulatedClient& admin = client_of(1, &make_token("root", "admin"));
  for (const char* at : {"", "n1", "n2"}) {
    const ClientReply reply = ask(admin, ClientSecurity{.action = SecurityAction::kCaKeys, .node = at});
    EXPECT_EQ(reply.status.code(), StatusCode::kForbidden) << at;
  }
}

}  // namespace
}  // namespace ringkv::simulation
