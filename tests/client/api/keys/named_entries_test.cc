#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "ringkv/store.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

using Texts = std::vector<std::string>;

std::vector<ClientReply> always(GetResult result) { return {{.body = std::move(result)}}; }

GetResult two_fields() {
  return {.values = {R"({"a":"1","c":"3"})"}, .type = ValueType::kHash, .entries = {{"a", "1"}, {"c", "3"}}};
}

TEST(NamedEntries, AreSentByEveryKindOfGet) {
  ScriptedStore store(always(two_fields()));
  const GetOptions options{.entries = {"c", "absent", "a", "c"}};

  std::vector<Result<GetResult>> results = store.get_many({"k"}, options);
  results.push_back(store.get("k", options));
  store.get("k", options, [&results](Result<GetResult> result) { results.push_back(std::move(result)); });

  for (size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(store.request<ClientGet>(i).entries, options.entries);
    EXPECT_EQ(results.at(i)->entries, (std::vector<ValueEntry>{{"a", "1"}, {"c", "3"}}));
    EXPECT_EQ(results.at(i)->values, Texts{R"({"a":"1","c":"3"})"});
  }
}

TEST(NamedEntries, AreNotSentBeyondTheirLimitsOrByExists) {
  ScriptedStore store(always(two_fields()));

  EXPECT_EQ(store.get("k", {.entries = Texts(kGetEntriesMax + 1)}).status().code(), StatusCode::kTooLarge);
  EXPECT_EQ(store.get("k", {.entries = {"a", std::string(kGetEntriesBytesMax, 'b')}}).status().code(),
            StatusCode::kTooLarge);
  EXPECT_EQ(store.exists("k", {.entries = {"a"}}).status().code(), StatusCode::kInvalidArgument);
  EXPECT_TRUE(store.asked.empty());
}

}  // namespace
}  // namespace ringkv
