#include "ports/gatekeeper.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "base/environment/listeners.h"
#include "tests/node/support/secure_ring.h"

namespace ringkv {
namespace {

class GatekeeperTest : public testing::Test {
 protected:
  void adopt() { gatekeeper.on_ring(ring.description); }
  void adopt(TlsMode mode) {
    ring.description.security.mode = mode;
    adopt();
  }

  // The caller's name, or the refusal.
  std::string log_in(const Remote& remote, const std::string& token = "",
                     ListenerId door = kClientListener.id) const {
    const Result<Caller> caller = gatekeeper.log_in(remote, door, token);
    return caller.ok() ? caller->principal.name : caller.status().to_string();
  }

  MovingClock clock;
  SecureRing ring;
  const std::string shop = ring.add_token("shop", {"write:carts"});
  bool serving = true;
  std::vector<AuditEvent> refusals;
  Gatekeeper gatekeeper{{.wall_now = [this] { return clock.wall_now(); },
                         .has_keyring = true,
                         .is_serving = [this] { return serving; },
                         .audit = [this](const AuditEvent& event) { refusals.push_back(event); }}};
};

TEST_F(GatekeeperTest, ANodeWithAKeyAdmitsOnlyGuestsUntilItKnowsItsRing) {
  EXPECT_TRUE(log_in(plain_client()).starts_with("UNAVAILABLE"));
  EXPECT_TRUE(log_in(tls_client(), shop).starts_with("UNAVAILABLE"));
  EXPECT_EQ(gatekeeper.admit_guest(plain_client(), kHttpListener.id)->principal.role, Role::kNone);
}

TEST_F(GatekeeperTest, ModeOffIgnoresTokens) {
  ring = SecureRing(TlsMode::kOff);
  adopt();
  EXPECT_EQ(log_in(plain_client(), shop), "anonymous");
  EXPECT_EQ(log_in(tls_client(), "nonsense"), "anonymous");
}

TEST_F(GatekeeperTest, ModeOptionalAdmitsEverybodyButChecksATokenThatIsSent) {
  adopt(TlsMode::kOptional);
  EXPECT_EQ(log_in(plain_client()), "anonymous");
  EXPECT_EQ(log_in(tls_client("a stranger's key")), "anonymous");
  EXPECT_EQ(log_in(tls_client(), shop), "shop");
  EXPECT_EQ(log_in(tls_client(), "nonsense"), "FORBIDDEN: wrong token");
  EXPECT_TRUE(log_in(plain_client(), shop).starts_with("FORBIDDEN: a token must not be sent without TLS"));
}

TEST_F(GatekeeperTest, ModeRequiredSaysWhatIsMissingAndAuditsEachRefusal) {
  adopt();
  EXPECT_TRUE(log_in(plain_client()).starts_with("FORBIDDEN: this cluster requires TLS and a token"));
  EXPECT_TRUE(log_in(tls_client()).starts_with("FORBIDDEN: this cluster requires a token"));
  EXPECT_NE(log_in(tls_client("a stranger's key")).find("is not the key of a member"), std::string::npos);
  EXPECT_FALSE(gatekeeper.admit_guest(plain_client(), kHttpListener.id).ok());
  EXPECT_TRUE(gatekeeper.admit_guest(tls_client(), kHttpListener.id).ok());
  EXPECT_EQ(refusals.size(), 4U);
}

TEST_F(GatekeeperTest, AMembersKeyCountsOnlyOnTheNativePortAndWithoutAToken) {
  adopt();
  EXPECT_TRUE(
      gatekeeper.log_in(tls_client("key of n2"), kClientListener.id, "")->principal.has(Role::kAdmin));
  EXPECT_EQ(log_in(tls_client("key of n2"), shop), "shop");
  EXPECT_EQ(log_in(tls_client("key of n2"), "nonsense"), "FORBIDDEN: wrong token");
  EXPECT_TRUE(log_in(tls_client("key of n2"), "", kHttpListener.id).starts_with("FORBIDDEN"));
}

TEST_F(GatekeeperTest, ARemovedMembersKeyIsRefusedByName) {
  adopt();
  ring.remove_n2();
  for (const TlsMode mode : {TlsMode::kOptional, TlsMode::kRequired}) {
    adopt(mode);
    EXPECT_TRUE(log_in(tls_client("key of n2")).starts_with("FORBIDDEN: the client's key belonged to n2"));
  }
}

TEST_F(GatekeeperTest, EveryBadTokenGetsTheSameAnswer) {
  const std::string revoked = ring.add_token("revoked", {"admin"});
  std::string brief = ring.add_token("brief", {"admin"}, clock.wall_ms() + 1);
  ring.revoke("revoked");
  adopt();
  EXPECT_EQ(log_in(tls_client(), brief), "brief");
  clock.advance(std::chrono::milliseconds(1));

  for (const std::string& token : {revoked, shop.substr(0, shop.size() - 1) + "f", shop + "0"})
    EXPECT_EQ(log_in(tls_client(), token), "FORBIDDEN: wrong token");
  EXPECT_EQ(log_in(tls_client(), brief), "FORBIDDEN: wrong token: it has expired");
  brief.back() = brief.back() == '0' ? '1' : '0';
  EXPECT_EQ(log_in(tls_client(), brief), "FORBIDDEN: wrong token");
}

// A client gives up on a wrong token, but asks another node when this one is unavailable.
TEST_F(GatekeeperTest, ANodeThatDoesNotServeKeepsItsRingButCallsNoTokenWrong) {
  adopt();
  serving = false;
  EXPECT_EQ(log_in(tls_client(), shop), "shop");
  EXPECT_TRUE(log_in(tls_client()).starts_with("FORBIDDEN"));
  EXPECT_TRUE(log_in(tls_client(), ring.add_token("new", {"read"})).starts_with("UNAVAILABLE"));
}

}  // namespace
}  // namespace ringkv
