// What wrong clocks may leave behind in the tokens and in the time of the last backup.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "tests/simulation/support/secure_ring.h"

namespace ringkv::simulation {
namespace {

class WrongClocks : public testing::Test, protected SecureRing {
 protected:
  static constexpr uint64_t kDayMs = 86'400'000;

  void set_clock(uint32_t number, int days_ahead) {
    node(number).clock().set_wrong_by(std::chrono::hours(24 * days_ahead));
    pass(std::chrono::seconds(3));
  }
  void set_all_clocks(int days_ahead) {
    for (const uint32_t number : {1, 2, 3}) set_clock(number, days_ahead);
  }
  StatusCode log_in(uint32_t number, const SimulatedCredentials& credentials) {
    return ask(client_of(number, &credentials), ClientSecurity{SecurityAction::kWhoAmI}).status.code();
  }
  ClientReply create_token(uint32_t number, const std::string& name, std::optional<uint64_t> ttl_ms = {}) {
    return operate(number, ClientSecurity{SecurityAction::kCreateToken, name, {"read"}, ttl_ms});
  }
  ClientReply create_join_token(uint32_t number, uint64_t ttl_ms) {
    return operate(number, ClientSecurity{.action = SecurityAction::kCreateJoinToken, .ttl_ms = ttl_ms});
  }
  void note_backup(uint32_t number, uint64_t started_at_ms) {
    ASSERT_EQ(operate(number, ClientSurvey{.finished_backup_ms = started_at_ms}).status, Status());
    pass(std::chrono::seconds(10));
  }
  uint64_t last_backup_at(uint32_t number) {
    return get_body<ClusterStatus>(operate(number, ClientStatus{}).body).last_backup_ms.value_or(0);
  }
};

TEST_F(WrongClocks, OneThatIsAheadEndsNoToken) {
  const SimulatedCredentials& shop = make_token("shop", "write", 30 * kDayMs);
  set_clock(3, 40);

  EXPECT_EQ(create_token(3, "reports").status, Status());
  EXPECT_EQ(create_token(3, "shop").status.code(), StatusCode::kInvalidArgument);

  EXPECT_EQ(log_in(3, shop), StatusCode::kOk);
  EXPECT_EQ(report(3, {SecurityAction::kListTokens}).tokens.size(), 2U);
}

TEST_F(WrongClocks, OneThatIsBehindRevivesNoToken) {
  const SimulatedCredentials& shop = make_token("shop", "write", 1000);
  set_clock(3, -40);
  EXPECT_EQ(log_in(3, shop), StatusCode::kForbidden);
}

TEST_F(WrongClocks, OneDoesNotChangeTheExpiryOfNewTokens) {
  for (const int days_ahead : {40, -40}) {
    set_clock(3, days_ahead);
    const uint64_t earliest = now_ms() + kDayMs - 1000;

    ASSERT_EQ(create_token(3, cat("token", days_ahead), kDayMs).status, Status());
    ASSERT_EQ(create_join_token(3, kDayMs).status, Status());

    for (const uint64_t expiry :
         {security_at(3).tokens.front().expires_at_ms, security_at(3).join_tokens.back().expires_at_ms}) {
      EXPECT_GE(expiry, earliest);
      EXPECT_LE(expiry, now_ms() + kDayMs + 1000);
    }
  }
}

TEST_F(WrongClocks, OneAtTheFounderKeepsItsJoinTokenInUse) {
  set_clock(1, 40);
  EXPECT_EQ(node(1).keyring().kept_join_token(), join_token());
  take_down(2);
  EXPECT_EQ(start(4), Status());
}

TEST_F(WrongClocks, EvenAllOfThemEraseNoTokenWhileThereIsRoom) {
  const SimulatedCredentials& shop = make_token("shop", "write", 30 * kDayMs);
  set_all_clocks(40);
  ASSERT_EQ(log_in(2, shop), StatusCode::kForbidden);
  ASSERT_EQ(create_token(1, "reports").status, Status());
  ASSERT_EQ(create_join_token(1, kDayMs).status, Status());

  set_all_clocks(0);

  EXPECT_EQ(log_in(2, shop), StatusCode::kOk);
  EXPECT_EQ(start(4), Status());
}

TEST_F(WrongClocks, AreNotNeededForAnExpiredTokenToGiveUpItsName) {
  make_token("shop", "write", 1000);
  pass(std::chrono::seconds(1));
  EXPECT_EQ(create_token(2, "shop").status, Status());
  EXPECT_EQ(security_at(2).tokens.size(), 1U);
}

TEST_F(WrongClocks, OnlyAMajorityMakesRoomInAFullList) {
  const uint64_t first_to_expire = make_join_token(600'000).id;
  while (security_at(1).join_tokens.size() < kJoinTokensMax) make_join_token(kDayMs);
  set_clock(3, 40);
  EXPECT_EQ(create_join_token(3, kDayMs).status.code(), StatusCode::kInvalidArgument);

  set_clock(2, 40);

  EXPECT_EQ(create_join_token(3, kDayMs).status, Status());
  EXPECT_EQ(security_at(3).join_tokens.size(), kJoinTokensMax);
  EXPECT_EQ(security_at(3).find_join_token(first_to_expire), nullptr);
}

TEST_F(WrongClocks, OneDoesNotMoveTheTimeOfABackup) {
  set_clock(3, 40);
  note_backup(3, now_ms() + 40 * kDayMs);
  EXPECT_LE(last_backup_at(3), now_ms());

  set_clock(3, -40);
  const uint64_t started_at_ms = now_ms() - 1000;
  note_backup(3, started_at_ms);
  EXPECT_EQ(last_backup_at(1), started_at_ms);
}

TEST_F(WrongClocks, TheNextBackupReplacesATimeInTheFuture) {
  set_all_clocks(40);
  note_backup(1, now_ms() + 40 * kDayMs);
  ASSERT_GT(last_backup_at(3), now_ms() + 39 * kDayMs);
  take_down(3);
  set_all_clocks(0);

  const uint64_t started_at_ms = now_ms();
  note_backup(2, started_at_ms);
  ASSERT_EQ(start(3), Status());
  pass(std::chrono::seconds(10));

  for (const uint32_t number : {1, 2, 3}) EXPECT_EQ(last_backup_at(number), started_at_ms) << number;
}

}  // namespace
}  // namespace ringkv::simulation
