#include <gtest/gtest.h>

#include <chrono>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "ringkv/store.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

class Modify : public testing::Test {
 protected:
  using Replies = std::vector<ClientReply>;
  using Siblings = std::vector<std::string>;

  const OperationName operation_{OperationId{5, 6}, Boot{7}};
  const std::string id_ = to_text(operation_);
  const ClientReply read_{.body = GetResult{.values = {"a", "b"}, .context = Context("seen"), .epoch = 4}};
  const ClientReply written_{.body = PutReceipt{.epoch = 9}};
  const ClientReply unknown_{.status = unknown_outcome("timed out").with_operation_id(id_)};

  int calls_ = 0;
  const Store::Modifier join_ = [this](const Siblings& siblings) {
    ++calls_;
    return siblings.at(0) + siblings.at(1);
  };
};

TEST_F(Modify, WritesTheResultWithTheContextAndTheOptions) {
  ScriptedStore store(Replies{read_, written_});

  const auto receipt = store.modify("k", join_,
                                    {.bucket = "b",
                                     .r = 3,
                                     .w = 1,
                                     .durability = Durability::kBuffered,
                                     .primary = true,
                                     .ttl = std::chrono::seconds(2)});

  EXPECT_EQ(receipt->epoch, 9U);
  EXPECT_EQ(store.request<ClientGet>(0).bucket, "b");
  EXPECT_EQ(store.request<ClientGet>(0).r, 3U);
  const auto& put = store.request<ClientPut>(1);
  EXPECT_EQ(put.bucket, "b");
  EXPECT_EQ(payload_of(put.change), "ab");
  EXPECT_EQ(put.context, "seen");
  EXPECT_EQ(put.w, 1U);
  EXPECT_EQ(put.durability, Durability::kBuffered);
  EXPECT_TRUE(put.primary);
  EXPECT_EQ(put.ttl_ms, 2000U);
}

TEST_F(Modify, PassesOnTheLatestExpiry) {
  const GetResult read{.values = {"a", "b"}, .expires_at_ms = 1000, .last_expires_at_ms = 2000};
  ScriptedStore store(Replies{{.body = read}, written_});

  EXPECT_TRUE(store.modify("k", join_).ok());

  EXPECT_EQ(store.request<ClientPut>(1).default_expires_at_ms, 2000U);
  EXPECT_FALSE(store.request<ClientPut>(1).ttl_ms);
}

TEST_F(Modify, SetsNoExpiryIfOneSiblingNeverExpires) {
  const GetResult read{.values = {"a", "b"}, .expires_at_ms = 1000};
  ScriptedStore store(Replies{{.body = read}, written_});

  EXPECT_TRUE(store.modify("k", join_).ok());

  EXPECT_EQ(store.request<ClientPut>(1).default_expires_at_ms, 0U);
}

TEST_F(Modify, RepeatsAnUnknownWriteWithItsIdAndRunsTheFunctionOnce) {
  ScriptedStore store(Replies{read_, unknown_, {.status = unavailable("down")}, written_});

  EXPECT_TRUE(store.modify("k", join_).ok());

  EXPECT_EQ(calls_, 1);
  ASSERT_EQ(store.asked.size(), 4U);
  EXPECT_LT(store.asked[1].timeout, std::chrono::seconds(4)) << "a time-out must leave time for a repeat";
  for (const size_t repeat : {2, 3}) {
    const auto& put = store.request<ClientPut>(repeat);
    EXPECT_EQ(put.operation, operation_.operation);
    EXPECT_EQ(put.first_tried, operation_.boot);
    EXPECT_EQ(payload_of(put.change), "ab");
    EXPECT_EQ(put.context, "seen");
  }
}

TEST_F(Modify, NoLaterFailureTurnsAnUnknownOutcomeIntoAFailedOne) {
  for (const Status& later :
       {unavailable("nothing was written"), overloaded("busy"), invalid_argument("no bucket"),
        out_of_space("full"), condition_failed("changed", 8), unknown_outcome("has no id"),
        unknown_.status}) {
    ScriptedStore store(Replies{read_, unknown_, {.status = later}});
    calls_ = 0;

    const Status status =
        store.modify("k", join_, {.timeout = std::chrono::milliseconds(200), .attempts = 5}).status();

    EXPECT_EQ(status.code(), StatusCode::kUnknownOutcome) << later.to_string();
    EXPECT_EQ(status.operation_id(), id_) << later.to_string();
    EXPECT_EQ(calls_, 1) << later.to_string();
  }
}

TEST_F(Modify, DoesNotRepeatAWriteThatFailedOrHasNoId) {
  for (const Status& first : {unavailable("nothing was written"), unknown_outcome("has no id")}) {
    ScriptedStore store(Replies{read_, {.status = first}, written_});

    EXPECT_EQ(store.modify("k", join_).status(), first);
    EXPECT_EQ(store.asked.size(), 2U);
  }
}

TEST_F(Modify, UsesTheRestOfTheTimeoutAfterATryThatTimedOutAndWroteNothing) {
  bool is_first_try = true;
  ScriptedStore store([&](const ClientRequest& request) -> ClientReply {
    if (std::holds_alternative<ClientGet>(request.body)) return read_;
    if (!std::exchange(is_first_try, false)) return written_;
    std::this_thread::sleep_for(request.timeout * 3 / 5);
    return {.status = unavailable("timed out")};
  });

  EXPECT_TRUE(store.modify("k", join_, {.timeout = std::chrono::seconds(2)}).ok());
  EXPECT_EQ(calls_, 1);
}

TEST_F(Modify, DoesNotRunTheFunctionIfTheReadFails) {
  ScriptedStore store(Replies{{.status = unavailable("down")}});

  EXPECT_EQ(store.modify("k", join_).status(), unavailable("down"));
  EXPECT_EQ(calls_, 0);
}

TEST_F(Modify, RemovesWithTheContext) {
  ScriptedStore store(Replies{read_, written_});

  EXPECT_TRUE(store.modify("k", [](const Siblings&) { return Modification::remove(); }).ok());

  EXPECT_TRUE(store.request<ClientPut>(1).is_delete());
  EXPECT_EQ(store.request<ClientPut>(1).context, "seen");
}

TEST_F(Modify, WritesNothingAfterKeepOrAnException) {
  ScriptedStore store(Replies{read_});
  const auto throws = [](const Siblings&) -> Modification { throw std::runtime_error("no"); };

  const auto kept = store.modify("k", [](const Siblings&) { return Modification::keep(); });
  EXPECT_THROW((void)store.modify("k", throws), std::runtime_error);

  EXPECT_EQ(kept->context, Context("seen"));
  EXPECT_TRUE(kept->acks.empty());
  EXPECT_EQ(store.asked.size(), 2U) << "the two reads";
}

TEST_F(Modify, DoesNotCountTheTimeOfTheFunction) {
  ScriptedStore store(Replies{read_, written_});
  constexpr std::chrono::milliseconds kTimeout{500};
  const auto slow = [&](const Siblings&) {
    std::this_thread::sleep_for(kTimeout);
    return "v";
  };

  EXPECT_TRUE(store.modify("k", slow, {.timeout = kTimeout}).ok());
  EXPECT_GT(store.asked.at(1).timeout, kTimeout / 10);
}

TEST_F(Modify, ReadsAgainAfterAFalseCondition) {
  const ClientReply newer{.body = GetResult{.values = {"c", "d"}, .context = Context("newer")}};
  ScriptedStore store(Replies{read_, {.status = condition_failed("changed", 8)}, newer, written_});

  EXPECT_TRUE(store.modify("k", join_).ok());

  EXPECT_EQ(calls_, 2);
  EXPECT_EQ(payload_of(store.request<ClientPut>(3).change), "cd");
  EXPECT_EQ(store.request<ClientPut>(3).context, "newer");
  EXPECT_FALSE(store.request<ClientPut>(3).first_tried);
}

TEST_F(Modify, ReturnsTheFalseConditionOfItsLastAttempt) {
  for (const uint32_t attempts : {1, 3}) {
    uint64_t revision = 0;
    ScriptedStore store([&](const ClientRequest& request) -> ClientReply {
      if (std::holds_alternative<ClientGet>(request.body)) return read_;
      return {.status = condition_failed("changed", ++revision)};
    });

    const Status status =
        store.modify("k", join_, {.timeout = std::chrono::minutes(1), .attempts = attempts}).status();

    EXPECT_EQ(status.code(), StatusCode::kConditionFailed);
    EXPECT_EQ(status.revision(), attempts);
  }
}

TEST_F(Modify, BeginsNoAttemptForWhichTheTimeIsTooShort) {
  constexpr std::chrono::milliseconds kTimeout{600};
  ScriptedStore store([&](const ClientRequest& request) -> ClientReply {
    if (std::holds_alternative<ClientGet>(request.body)) return read_;
    std::this_thread::sleep_for(kTimeout / 2);
    return {.status = condition_failed("changed", 8)};
  });

  const Status status = store.modify("k", join_, {.timeout = kTimeout, .attempts = 100}).status();

  EXPECT_EQ(status.code(), StatusCode::kConditionFailed);
  EXPECT_EQ(status.revision(), 8U);
  EXPECT_EQ(calls_, 1);
}

TEST_F(Modify, ReturnsTheRevisionThatItReadAfterKeep) {
  ScriptedStore store(Replies{{.body = GetResult{.values = {"a"}, .revision = 7}}});

  EXPECT_EQ(store.modify("k", [](const Siblings&) { return Modification::keep(); })->revision, 7U);
}

TEST_F(Modify, RefusesWrongArgumentsBeforeItReads) {
  ScriptedStore store(Replies{read_});

  EXPECT_EQ(store.modify("k", nullptr).status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(store.modify("k", join_, {.timeout = {}}).status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(store.modify("k", join_, {.attempts = 0}).status().code(), StatusCode::kInvalidArgument);
  EXPECT_TRUE(store.asked.empty());
}

}  // namespace
}  // namespace ringkv
