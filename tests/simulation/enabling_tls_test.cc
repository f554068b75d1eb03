// A running plain cluster enables TLS, and then requires it.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "tests/simulation/support/secure_ring.h"
#include "tests/simulation/support/steady_load.h"

namespace ringkv::simulation {
namespace {

class EnablingTls : public testing::Test, protected SecureRing {
 protected:
  explicit EnablingTls(Kind kind = Kind::kPlain) : SecureRing(kind) {}

  void expect_refusal(const std::string& reason) {
    const std::string before = node(1).life()->ring().encoded();
    EXPECT_PRED2(mentions, act(1, SecurityAction::kEnableTls).message(), reason);
    EXPECT_EQ(node(1).life()->ring().encoded(), before);
  }
  void bring_back_n3() {
    ASSERT_EQ(start(3), Status());
    ASSERT_TRUE(settles_as({1, 2, 3}));
  }
  void enable_under_load() {
    SteadyLoad plain(*this, nullptr);
    ASSERT_EQ(act(2, SecurityAction::kEnableTls), Status());
    pass(std::chrono::seconds(11));
    EXPECT_EQ(plain.finish(), "");
    for (const uint32_t number : {1, 2, 3}) EXPECT_EQ(security_at(number).mode, TlsMode::kOptional);
  }
};

TEST_F(EnablingTls, AndRequiringItFailNoRequest) {
  ASSERT_FALSE(node(1).life()->ring().description().features.contains(kTlsFeature))
      << "keys alone record nothing";
  enable_under_load();
  for (const uint32_t number : {1, 2, 3}) EXPECT_TRUE(has_ca_keys(number));

  const SimulatedCredentials& shop = make_token("shop", "write");
  EXPECT_PRED2(mentions, act(1, SecurityAction::kRequireTls).message(), "in the last minute");
  pass(std::chrono::seconds(60));
  SteadyLoad moved(*this, &shop);
  ASSERT_EQ(act(1, SecurityAction::kRequireTls), Status());
  pass(std::chrono::seconds(3));

  EXPECT_EQ(moved.finish(), "");
  EXPECT_EQ(ask(client_of(3, nullptr), ClientGet{.key = "k"}).status.code(), StatusCode::kForbidden);
}

TEST_F(EnablingTls, IsRefusedWhileAMemberIsDown) {
  take_down(3);
  expect_refusal("n3: it is down");
  bring_back_n3();
  EXPECT_EQ(act(1, SecurityAction::kEnableTls), Status());
}

TEST_F(EnablingTls, IsRefusedWhileAMemberHasNoKey) {
  node(3).kill();
  node(3).set_tls(false);
  bring_back_n3();
  expect_refusal("n3 has no key");
}

TEST_F(EnablingTls, LeavesNoNodeWaitingForAPlanWithoutAKeyInTheRing) {
  node(4).begin_anew(true);
  node(4).start();
  ASSERT_TRUE(pass_until([this] { return ring_at(1).find_waiting("n4") != nullptr; }));
  ASSERT_EQ(operate(1, ClientPlan{{PlanJoin{"n4"}}}).status, Status());
  expect_refusal("a plan is drafted");
  ASSERT_EQ(operate(1, ClientCancelPlan{ring_at(1).epoch}).status, Status());

  ASSERT_EQ(act(1, SecurityAction::kEnableTls), Status());

  ASSERT_TRUE(pass_until([this] { return !node(4).running(); }));
  EXPECT_PRED2(mentions, node(4).start_failure().message(), "n4 needs a join token");
  join_token() = make_join_token().token;
  node(4).start();
  pass(std::chrono::seconds(3));
  ASSERT_EQ(carry_out(PlanJoin{"n4"}), Status());
  EXPECT_TRUE(settles_as({1, 2, 3, 4}));
}

TEST_F(EnablingTls, ACopyOfADirectoryFromBeforeIsRefusedBeforeItServes) {
  const SimulatedNode::DiskCopy copy = node(3).copy_disk();
  ASSERT_EQ(act(1, SecurityAction::kEnableTls), Status());
  for (const uint32_t number : {1, 2}) {
    node(number).kill();
    node(number).move();
    ASSERT_EQ(start(number), Status());
  }
  ASSERT_TRUE(settles_as({1, 2, 3}));
  // Otherwise the start would wait for this seed, whatever the others answer.
  ASSERT_EQ(start(5).code(), StatusCode::kForbidden);

  node(4).take_copy(copy);

  EXPECT_PRED2(mentions, start(4).message(), "is a copy");
  EXPECT_TRUE(node(3).serving());
}

class EnablingTlsWithPki : public EnablingTls {
 protected:
  EnablingTlsWithPki() : EnablingTls(Kind::kPlainWithPki) {}
};

TEST_F(EnablingTlsWithPki, FailsNoRequest) {
  enable_under_load();
  EXPECT_EQ(security_at(3).domain, "ring.example");
}

TEST_F(EnablingTlsWithPki, IsRefusedWhileAMemberHasACertificateOfAnotherRoot) {
  node(3).keyring().use_operator_files(SimulatedPki("ring.example", 2).issue("n3", now_ms()));
  expect_refusal("n3: its certificate is not valid");
}

// Returns whether the member died with the old ring although TLS was enabled.
bool crash_while_enabling(uint32_t victim, Duration after) {
  SecureRing ring(SecureRing::Kind::kPlain);
  SteadyLoad plain(ring, nullptr, {2});
  ring.node(1).ask(ClientSecurity{SecurityAction::kEnableTls}, "enables TLS");
  ring.pass(after);
  const bool had_old_ring = !ring.security_at(victim).is_on();
  ring.node(victim).cut_power();
  ring.pass(std::chrono::seconds(2));
  EXPECT_EQ(plain.finish(), "");
  ring.pass(std::chrono::seconds(10));
  const bool has_missed_it = had_old_ring && ring.security_at(2).is_on();

  ring.node(victim).move();
  EXPECT_EQ(ring.start(victim), Status());

  EXPECT_TRUE(ring.settles_as({1, 2, 3}));
  EXPECT_EQ(ring.act(2, SecurityAction::kEnableTls), Status());
  EXPECT_TRUE(ring.settles_as({1, 2, 3}));
  for (const uint32_t number : {1, 2, 3})
    EXPECT_TRUE(ring.security_at(number).is_on() && ring.has_ca_keys(number));
  return has_missed_it;
}

TEST(EnablingTlsWithACrash, FailsNoRequestElsewhereAndTheMemberReturnsAtAnotherAddress) {
  int missed = 0;
  for (const uint32_t victim : {1, 3}) {
    for (const int after_ms : {0, 2, 4, 6, 8, 11, 15, 20, 40}) {
      SCOPED_TRACE(cat("n", victim, " after ", after_ms, " ms"));
      missed += crash_while_enabling(victim, std::chrono::milliseconds(after_ms)) ? 1 : 0;
    }
  }
  EXPECT_GT(missed, 0) << "no crash came at the moment that matters most";
}

}  // namespace
}  // namespace ringkv::simulation
