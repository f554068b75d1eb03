// API tokens in a ring whose members may be cut off from each other.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/simulation/support/secure_ring.h"

namespace ringkv::simulation {
namespace {

class ApiTokens : public testing::Test, protected SecureRing {
 protected:
  void cut_off_n3() {
    for (const char* other : {"n1", "n2"}) {
      network().cut({"n3", other});
      network().cut({other, "n3"});
    }
    pass(std::chrono::seconds(15));
  }
  StatusCode whoami(SimulatedClient& client) {
    return ask(client, ClientSecurity{SecurityAction::kWhoAmI}).status.code();
  }
  std::vector<std::string> revoke(const std::string& name) {
    return report(1, {SecurityAction::kRevokeToken, name}).revocation.value_or(Revocation()).unconfirmed;
  }
};

TEST_F(ApiTokens, WorkAtEveryMemberOnceTheirCreationReturns) {
  const SimulatedCredentials& reader = make_token("reader", "read");
  for (const uint32_t number : {3, 2, 1}) {
    SimulatedClient& client = client_of(number, &reader);
    EXPECT_EQ(ask(client, ClientGet{.key = "k"}).status, Status());
    EXPECT_EQ(ask(client, ClientPut{.key = "k", .change = PutValue{"v"}}).status.code(),
              StatusCode::kForbidden);
  }
}

TEST_F(ApiTokens, ARevokedOneEndsItsWatchesAndShowsThemNoLaterPut) {
  SimulatedClient& client = client_of(2, &make_token("reader", "read"));
  std::vector<StatusCode> answers;
  for (const char* key : {"written", "quiet"}) {
    const std::string cursor = std::get<WatchResult>(ask(client, ClientWatch{.key = key}).body).after;
    client.submit({ClientWatch{"", key, cursor, 60'000}, std::chrono::seconds(5)},
                  [&answers](const ClientReply& reply) { answers.push_back(reply.status.code()); });
    client.end_turn();
  }
  pass(std::chrono::seconds(1));
  ASSERT_TRUE(answers.empty());

  EXPECT_TRUE(revoke("reader").empty());
  EXPECT_EQ(operate(1, ClientPut{.key = "written", .change = PutValue{"v"}}).status, Status());
  pass(std::chrono::milliseconds(500));

  EXPECT_EQ(answers, std::vector(2, StatusCode::kForbidden));
}

TEST_F(ApiTokens, AreNeededAlsoOverTls) {
  SimulatedCredentials& tokenless = make_token("shop", "write");
  tokenless.token.clear();
  EXPECT_EQ(ask(client_of(1, &tokenless), ClientGet{.key = "k"}).status.code(), StatusCode::kForbidden);
  EXPECT_EQ(ask(client_of(1, nullptr), ClientGet{.key = "k"}).status.code(), StatusCode::kForbidden);
}

TEST_F(ApiTokens, ARevokedOneWorksAtACutOffMemberOnlyUntilThatIsInContactAgain) {
  const SimulatedCredentials& shop = make_token("shop", "write");
  SimulatedClient& at_n2 = client_of(2, &shop);
  SimulatedClient& at_n3 = client_of(3, &shop);
  ASSERT_EQ(whoami(at_n2), StatusCode::kOk);
  cut_off_n3();

  EXPECT_EQ(revoke("shop"), std::vector<std::string>{"n3"});

  EXPECT_EQ(whoami(at_n2), StatusCode::kForbidden);
  EXPECT_EQ(whoami(at_n3), StatusCode::kOk);
  network().heal_all();
  ASSERT_TRUE(settles_as({1, 2, 3}));
  EXPECT_EQ(whoami(at_n3), StatusCode::kForbidden);
}

TEST_F(ApiTokens, CannotBeChangedByAMinority) {
  make_token("shop", "write");
  cut_off_n3();
  EXPECT_EQ(operate(3, ClientSecurity{SecurityAction::kRevokeToken, "shop"}).status.code(),
            StatusCode::kUnavailable);
  EXPECT_EQ(operate(3, ClientSecurity{SecurityAction::kCreateToken, "new", {"admin"}}).status.code(),
            StatusCode::kUnavailable);
}

TEST_F(ApiTokens, ExpireOnAnOpenConnection) {
  SimulatedClient& client = client_of(2, &make_token("shop", "write", 5000));
  ASSERT_EQ(whoami(client), StatusCode::kOk);
  pass(std::chrono::seconds(5));
  EXPECT_EQ(whoami(client), StatusCode::kForbidden);
}

TEST_F(ApiTokens, ANewOneOfTheSameNameDoesNotReviveTheRevokedOne) {
  const SimulatedCredentials& old = make_token("shop", "write");
  EXPECT_TRUE(revoke("shop").empty());
  const SimulatedCredentials& renewed = make_token("shop", "write");

  EXPECT_EQ(whoami(client_of(2, &old)), StatusCode::kForbidden);
  EXPECT_EQ(whoami(client_of(2, &renewed)), StatusCode::kOk);
}

TEST_F(ApiTokens, AreNotNeededWithTheKeyOfAMemberUntilThatIsRemoved) {
  ASSERT_EQ(start(4), Status());
  ASSERT_TRUE(settles_as({1, 2, 3, 4}));
  const SimulatedCredentials local{.ca_pem = node(4).keyring().ca_bundle(),
                                   .certificate = node(4).keyring().presented()};
  SimulatedClient& client = client_of(1, &local);
  EXPECT_EQ(ask(client, ClientSecurity{SecurityAction::kListTokens}).status, Status());

  ASSERT_EQ(carry_out(PlanLeave{"n4"}), Status());
  ASSERT_TRUE(settles_as({1, 2, 3}));

  EXPECT_EQ(ask(client, ClientSecurity{SecurityAction::kListTokens}).status.code(), StatusCode::kForbidden);
}

TEST_F(ApiTokens, AnOperationIdCountsOnlyWithinItsToken) {
  constexpr uint64_t kSameSeed = 7;
  SimulatedClient& first = client_of(1, &make_token("first", "write"), kSameSeed);
  SimulatedClient& second = client_of(1, &make_token("second", "write"), kSameSeed);

  const ClientReply one = ask(first, ClientPut{.key = "k", .change = PutValue{"one"}, .context = ""});
  const ClientReply two = ask(second, ClientPut{.key = "k", .change = PutValue{"two"}, .context = ""});

  ASSERT_EQ(one.status, Status());
  ASSERT_EQ(two.status, Status());
  ASSERT_EQ(std::get<PutReceipt>(one.body).operation_id, std::get<PutReceipt>(two.body).operation_id);
  EXPECT_EQ(std::get<GetResult>(ask(first, ClientGet{.key = "k"}).body).values.size(), 2U);
}

}  // namespace
}  // namespace ringkv::simulation
