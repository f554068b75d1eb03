// Every call passes its scope on to each request that it makes.
#include <gtest/gtest.h>

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"
#include "ringkv/bulk_remove.h"
#include "ringkv/split_key.h"
#include "ringkv/store.h"

namespace ringkv {
namespace {

class ScopeCountingStore final : public Store {
 public:
  // Returns the number of requests that the last call has made, all of which must have been local.
  template <class Outcome>
  size_t local_requests_of(const Outcome&) {
    for (const std::optional<Scope>& scope : scopes_) EXPECT_EQ(scope, Scope::kLocal);
    return std::exchange(scopes_, {}).size();
  }

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    if (holds_body<ClientSurvey>(request.body)) return done({.body = Survey{.buckets = {SurveyedBucket()}}});
    if (const auto* scan = std::get_if<ClientScan>(&request.body)) {
      scopes_.push_back(scan->scope.scope);
      return done({.body = ScanPage{{{.key = "k"}}, ""}});
    }
    if (const auto* get = std::get_if<ClientGet>(&request.body)) {
      scopes_.push_back(get->scope.scope);
      return done({.body = GetResult{}});
    }
    scopes_.push_back(std::get<ClientPut>(request.body).scope.scope);
    done({.body = PutReceipt{}});
  }

  std::vector<std::optional<Scope>> scopes_;
};

TEST(ScopeOfCalls, ReachesTheRequestOfASingleCall) {
  ScopeCountingStore store;
  EXPECT_EQ(store.local_requests_of(store.put("k", "v", {.scope = Scope::kLocal})), 1U);
  EXPECT_EQ(store.local_requests_of(store.remove("k", {.scope = Scope::kLocal})), 1U);
  EXPECT_EQ(store.local_requests_of(store.get("k", {.scope = Scope::kLocal})), 1U);
  EXPECT_EQ(store.local_requests_of(store.exists("k", {.scope = Scope::kLocal})), 1U);
  EXPECT_EQ(store.local_requests_of(store.scan({.scope = Scope::kLocal})), 1U);
  EXPECT_EQ(store.local_requests_of(store.increment("k", 1, {.scope = Scope::kLocal})), 1U);
}

TEST(ScopeOfCalls, ReachesAllRequestsOfAComposedCall) {
  ScopeCountingStore store;
  const auto write = [](const std::vector<std::string>&) { return Modification("v"); };
  EXPECT_EQ(store.local_requests_of(store.modify("k", write, {.scope = Scope::kLocal})), 2U);
  EXPECT_EQ(store.local_requests_of(store.get_many({"a", "b"}, {.scope = Scope::kLocal})), 2U);
  EXPECT_EQ(store.local_requests_of(store.put_many({{"a", "v"}, {"b", "v"}}, {.scope = Scope::kLocal})), 2U);
  EXPECT_EQ(store.local_requests_of(remove_prefix(store, "k", {.remove = {.scope = Scope::kLocal}})), 2U);
  SplitKey split(store, "k", 3, {.scope = Scope::kLocal});
  EXPECT_EQ(store.local_requests_of(split.increment()), 1U);
  EXPECT_EQ(store.local_requests_of(split.put("v")), 1U);
  EXPECT_EQ(store.local_requests_of(split.sum()), 3U);
}

}  // namespace
}  // namespace ringkv
