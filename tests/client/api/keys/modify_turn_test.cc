#include "client/api/keys/modify_turn.h"

#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

class ModifyTurnTest : public testing::Test {
 protected:
  ModifyTurnTest() {
    EXPECT_TRUE(held_.emplace(store_, "", "k").await(*std::make_shared<Waiter>(), Duration()).run());
  }

  bool modify(const std::string& key, std::chrono::milliseconds timeout) {
    const auto function = [](const std::vector<std::string>& /*values*/) { return std::string("v"); };
    return store_.modify(key, function, {.timeout = timeout, .attempts = 2}).ok();
  }

  ScriptedStore store_{std::vector<ClientReply>{{.body = GetResult()}, {.body = PutReceipt()}}};
  std::optional<ModifyTurn> held_;
};

TEST_F(ModifyTurnTest, ACallWaitsWhileAnotherThreadHasTheTurnOfItsKey) {
  std::future<bool> modified =
      std::async(std::launch::async, [this] { return modify("k", std::chrono::hours(1)); });
  EXPECT_EQ(modified.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);

  held_.reset();

  EXPECT_TRUE(modified.get());
  EXPECT_FALSE(ModifyTurn(store_, "", "k").is_contended());
}

TEST_F(ModifyTurnTest, AnotherKeyDoesNotWait) { EXPECT_TRUE(modify("other", std::chrono::hours(1))); }

TEST_F(ModifyTurnTest, AWaitEndsWithItsPatience) {
  ModifyTurn second(store_, "", "k");

  EXPECT_FALSE(second.await(*std::make_shared<Waiter>(), std::chrono::milliseconds(1)).run());
  held_.reset();

  EXPECT_TRUE(second.is_contended());
}

}  // namespace
}  // namespace ringkv
