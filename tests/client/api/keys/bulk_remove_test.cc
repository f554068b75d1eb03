#include "ringkv/bulk_remove.h"

#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <variant>

#include "base/requests/client_message.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

// Scans return two keys a page, and a cursor is the page's last key.
class KeySetStore final : public Store {
 public:
  std::set<std::string> keys = {"a1", "a2", "a3", "a4", "a5", "b"};
  std::map<std::string, std::deque<Status>> failures;  // the next answers to deletes of a key

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    if (const auto* scan = std::get_if<ClientScan>(&request.body)) return done({.body = page_for(*scan)});
    const std::string& key = std::get<ClientPut>(request.body).key;
    std::deque<Status>& answers = failures[key];
    if (answers.empty()) {
      keys.erase(key);
      return done({.body = PutReceipt()});
    }
    done({.status = answers.front()});
    answers.pop_front();
  }

  ScanPage page_for(const ClientScan& scan) const {
    ScanPage page;
    for (auto key = keys.upper_bound(from_base64(scan.after).value_or("")); key != keys.end(); ++key) {
      if (key->starts_with(scan.prefix)) page.entries.push_back({*key, {}});
      if (page.entries.size() == 2) return {page.entries, base64(*key)};
    }
    return page;
  }
};

TEST(RemovePrefix, CanBeStoppedAndResumed) {
  KeySetStore store;
  const Result<RemoveProgress> first =
      remove_prefix(store, "a", {.on_progress = [](const RemoveProgress&) { return false; }});
  ASSERT_TRUE(first.ok());
  EXPECT_EQ(first->removed, 2U);
  EXPECT_NEAR(first->share_done, 'a' / 256.0, 0.01);
  store.keys.insert("a0");

  const Result<RemoveProgress> rest = remove_prefix(store, "a", {.after = first->after});

  ASSERT_TRUE(rest.ok());
  EXPECT_EQ(rest->removed, 3U);
  EXPECT_EQ(rest->share_done, 1);
  EXPECT_EQ(store.keys, (std::set<std::string>{"a0", "b"}));
}

TEST(RemovePrefix, ReportsNoProgressPastAKeyThatStayed) {
  KeySetStore store;
  store.failures["a3"] = {forbidden("no")};
  std::string cursor;
  const auto remember = [&](const RemoveProgress& progress) {
    cursor = progress.after;
    return true;
  };

  EXPECT_EQ(remove_prefix(store, "a", {.on_progress = remember}).status(), forbidden("no"));

  EXPECT_EQ(cursor, base64("a2"));
}

TEST(RemovePrefix, RefusesAnEmptyPrefix) {
  KeySetStore store;
  EXPECT_EQ(remove_prefix(store, "").status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(store.keys.size(), 6U);
}

TEST(RemoveKeys, TriesAgainWhatTheClusterCouldNotTake) {
  KeySetStore store;
  store.failures["b"] = {overloaded("busy")};
  EXPECT_EQ(remove_keys(store, {"a1", "b", "absent"}), Status());
  EXPECT_EQ(store.keys, (std::set<std::string>{"a2", "a3", "a4", "a5"}));
}

TEST(RemoveKeys, GoesOnWhileAnOverloadedClusterTakesOneDeleteInEachTry) {
  KeySetStore store;
  size_t refusals = 0;
  for (const std::string& key : store.keys) store.failures[key].assign(refusals++, overloaded("busy"));
  EXPECT_EQ(remove_keys(store, {"a1", "a2", "a3", "a4", "a5", "b"}), Status());
  EXPECT_TRUE(store.keys.empty());
}

TEST(RemoveKeys, DoesNotWaitForAStoreThatIsClosed) {
  KeySetStore store;
  store.failures["b"] = {unavailable("closed").with_reason(StatusReason::kStoreClosed)};
  EXPECT_EQ(remove_keys(store, {"b"}), unavailable("closed"));
}

TEST(RemoveKeys, DoesNotHideAnUnknownOutcomeBehindALaterRefusal) {
  KeySetStore store;
  store.failures["b"] = {unknown_outcome("timed out"), forbidden("no")};
  EXPECT_EQ(remove_keys(store, {"b"}).code(), StatusCode::kUnknownOutcome);
}

}  // namespace
}  // namespace ringkv
