// How conditions reach a Store's requests, and how revisions reach its JSON.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/requests/revision_context.h"
#include "ringkv/json.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

TEST(Conditions, EveryKindOfWriteCarriesItsCondition) {
  ScriptedStore store(std::vector<ClientReply>{{.status = condition_failed("changed", 8)}});

  EXPECT_EQ(store.put("k", "v", {.if_revision = 0}).status().revision(), 8U);
  EXPECT_EQ(store.remove("k", {.if_revision = 1}).status().revision(), 8U);
  EXPECT_EQ(store.increment("k", 1, {.if_revision = 2}).status().revision(), 8U);

  for (size_t i = 0; i < 3; ++i) EXPECT_EQ(store.request<ClientPut>(i).if_revision, i);
}

TEST(Conditions, AFalseConditionFailsOnlyItsOwnEntryOfABatch) {
  ScriptedStore store([](const ClientRequest& request) -> ClientReply {
    if (std::get<ClientPut>(request.body).key == "taken") return {.status = condition_failed("exists", 8)};
    return {.body = PutReceipt{.revision = 9}};
  });

  const auto results = store.put_many({{"taken", "1"}, {"free", "2"}}, {.if_revision = 0});

  EXPECT_EQ(results.at(0).status().code(), StatusCode::kConditionFailed);
  EXPECT_EQ(results.at(1)->revision, 9U);
  ASSERT_EQ(store.asked.size(), 2U);
  EXPECT_EQ(store.request<ClientPut>(1).if_revision, 0U);
}

TEST(Conditions, JsonHasARevisionExactlyForAConsistentBucket) {
  const auto has = [](const std::string& json, const char* text) {
    return json.find(text) != std::string::npos;
  };
  const Context absent(encode_revision_context(0, key_tag_of("b", "k")));
  const NamedKey key{"k", "b"};

  EXPECT_TRUE(has(to_json(key, GetResult{.context = absent}), R"("revision":0)"));
  EXPECT_TRUE(has(to_json(key, WatchResult{.state = {.revision = 7}}), R"("revision":7)"));
  EXPECT_TRUE(has(to_json(PutReceipt{.context = absent}), R"("revision":0)"));
  EXPECT_TRUE(has(to_json(UpdateResult{.receipt = {.revision = 7}}), R"("revision":7)"));
  EXPECT_FALSE(has(to_json(key, GetResult{.context = Context("other")}), "revision"));
  EXPECT_FALSE(has(to_json(PutReceipt{}), "revision"));
}

}  // namespace
}  // namespace ringkv
