#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/store.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

using BatchReplies = std::vector<ClientReply>;

TEST(GetMany, HasAResultForEachKeyInOrder) {
  ScriptedStore store([](const ClientRequest& request) -> ClientReply {
    const std::string& key = std::get<ClientGet>(request.body).key;
    if (key == "down") return {.status = unavailable(key)};
    return {.body = GetResult{.values = {key}}};
  });

  const auto results = store.get_many({"a", "down", "b", "a"});

  ASSERT_EQ(results.size(), 4U);
  EXPECT_EQ(results[0]->values.at(0), "a");
  EXPECT_EQ(results[1].status(), unavailable("down"));
  EXPECT_EQ(results[2]->values.at(0), "b");
  EXPECT_EQ(results[3]->values.at(0), "a");
  EXPECT_TRUE(store.get_many({}).empty());
}

TEST(PutMany, ReportsFailedAndUnknownWritesAndDoesNotRepeatThem) {
  ScriptedStore store(BatchReplies{{.status = unavailable("down")},
                                   {.status = unknown_outcome("timed out").with_operation_id("1.2@3")},
                                   {.body = PutReceipt{}}});

  const auto results = store.put_many({{"a", "1"}, {"b", "2"}, {"c", "3"}});

  EXPECT_EQ(results.at(0).status(), unavailable("down"));
  EXPECT_EQ(results.at(1).status().operation_id(), "1.2@3");
  EXPECT_TRUE(results.at(2).ok());
  EXPECT_EQ(store.asked.size(), 3U);
}

TEST(PutMany, PrefersTheContextOfAnEntry) {
  ScriptedStore store(BatchReplies{{.body = PutReceipt{}}});

  store.put_many({{"a", "1", Context("own")}, {"b", "2"}}, {.context = Context()});

  EXPECT_EQ(store.request<ClientPut>(0).context, "own");
  EXPECT_EQ(store.request<ClientPut>(1).context, "");
}

TEST(PutMany, RefusesAnOperationId) {
  ScriptedStore store(BatchReplies{{.body = PutReceipt{}}});

  const Status status = store.put_many({{"a", "1"}}, {.operation_id = "1.2@3"}).at(0).status();

  EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
  EXPECT_NE(status.message().find("operation_id"), std::string::npos);
  EXPECT_TRUE(store.asked.empty());
}

TEST(PutMany, SendsNoFurtherWriteOfAKeyAfterAnUnknownOutcome) {
  ScriptedStore store(BatchReplies{{.status = unknown_outcome("timed out")}, {.body = PutReceipt{}}});

  const auto results = store.put_many({{"k", "1"}, {"k", "2"}, {"other", "3"}, {"k", "4"}});

  EXPECT_EQ(results.at(0).status().code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(results.at(1).status().code(), StatusCode::kUnavailable);
  EXPECT_TRUE(results.at(2).ok());
  EXPECT_EQ(results.at(3).status().code(), StatusCode::kUnavailable);
  EXPECT_EQ(store.asked.size(), 2U);
}

TEST(PutMany, KeepsTheOrderOfAKeysWritesWhenOneIsSentAgain) {
  std::string applied;
  bool refuse = true;
  ScriptedStore store([&](const ClientRequest& request) -> ClientReply {
    if (std::exchange(refuse, false)) return {.status = overloaded("busy")};
    applied += payload_of(std::get<ClientPut>(request.body).change);
    return {.body = PutReceipt{}};
  });

  for (const auto& result : store.put_many({{"k", "1"}, {"k", "2"}, {"k", "3"}})) EXPECT_TRUE(result.ok());

  EXPECT_EQ(applied, "123");
}

TEST(PutMany, GivesUpOnAStoreThatStaysOverloaded) {
  ScriptedStore store(BatchReplies{{.status = overloaded("busy")}});
  const std::vector<PutEntry> entries(1000, {"k", "v"});

  for (const auto& result : store.put_many(entries, {.timeout = std::chrono::milliseconds(50)}))
    EXPECT_EQ(result.status(), overloaded("busy"));

  EXPECT_LT(store.asked.size(), 1010U) << "the whole batch waits for one timeout, not each entry";
}

}  // namespace
}  // namespace ringkv
