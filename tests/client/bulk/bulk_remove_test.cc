#include "ringkv/bulk_remove.h"

#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"
#include "base/requests/whole_key_codec.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

// The key takes the place of the token. Like some real cursors, this one names no bucket.
std::string cursor_at(std::string key) {
  key.resize(sizeof(uint64_t));
  return base64(key);
}

// Exports return two keys a page. The member n1 may hold hints for n2.
class KeySetStore final : public Store {
 public:
  std::set<std::string> keys = {"a1", "a2", "a3", "a4", "a5", "b"};
  std::map<std::string, std::deque<Status>> failures;  // the next answers to deletes of a key
  std::deque<Status> export_failures;
  std::string degraded;
  uint64_t generation = 0;
  uint64_t hints = 0;

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    if (const auto* asked = get_body_if<ClientSurvey>(&request.body))
      return done({.body = survey_for(*asked)});
    if (const auto* scan = std::get_if<ClientScan>(&request.body)) return done(export_for(*scan));
    const std::string& key = std::get<ClientPut>(request.body).key;
    std::deque<Status>& answers = failures[key];
    if (answers.empty()) {
      keys.erase(key);
      return done({.body = PutReceipt()});
    }
    done({.status = answers.front()});
    answers.pop_front();
  }

  Survey survey_for(const ClientSurvey& asked) const {
    return {.owners = 3,
            .buckets = {{{.name = asked.bucket}, generation}},
            .members = {{"n1", true}, {"n2", true, asked.node == "n1" ? hints : 0}}};
  }

  ClientReply export_for(const ClientScan& scan) {
    EXPECT_TRUE(scan.exported && scan.exported->all_acknowledged);
    if (!export_failures.empty()) {
      const Status failure = export_failures.front();
      export_failures.pop_front();
      return {.status = failure};
    }
    const std::string position = from_base64(scan.after).value_or("");
    std::vector<std::string> found;
    for (auto key = keys.upper_bound(position.substr(0, 2)); key != keys.end() && found.size() < 2; ++key) {
      if (key->starts_with(scan.prefix)) found.push_back(*key);
    }
    EncodedExport page;
    encode_export_start(found.size() == 2 ? cursor_at(found.back()) : "", degraded, page.bytes);
    for (const std::string& key : found) encode_exported_key({0, std::string(32, '0'), {key}}, page.bytes);
    return {.body = page};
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

  EXPECT_EQ(cursor, cursor_at("a2"));
}

TEST(RemovePrefix, RepeatsAFailedPage) {
  KeySetStore store;
  store.export_failures = {unavailable("too few owners")};
  EXPECT_EQ(remove_prefix(store, "a").status(), Status());
  EXPECT_EQ(store.keys, std::set<std::string>{"b"});
}

TEST(RemovePrefix, DeletesTheKeysThatHintsDeliverWhileItWaits) {
  KeySetStore store;
  store.hints = 1;
  const auto deliver = [&store](const BackupProgress&) {
    store.keys.insert("a0");
    store.hints = 0;
    return true;
  };

  const Result<RemoveProgress> done = remove_prefix(store, "a", {.hints = {.on_progress = deliver}});

  ASSERT_EQ(done.status(), Status());
  EXPECT_EQ(done->removed, 6U);
}

TEST(RemovePrefix, DeletesWhatItFindsAndFailsIfHintsRemain) {
  KeySetStore store;
  store.hints = 1;
  EXPECT_EQ(remove_prefix(store, "a", {.hints = {.timeout = {}}}).status().code(), StatusCode::kUnavailable);
  EXPECT_EQ(store.keys, std::set<std::string>{"b"});
}

TEST(RemovePrefix, FailsAfterAPageOfTooFewOwnersUnlessItIsLenient) {
  KeySetStore store;
  store.degraded = "read from 2 owners";
  EXPECT_EQ(remove_prefix(store, "a").status().code(), StatusCode::kUnavailable);
  EXPECT_EQ(store.keys, std::set<std::string>{"b"});

  const Result<RemoveProgress> lenient = remove_prefix(store, "a", {.strict = false});

  ASSERT_EQ(lenient.status(), Status());
  EXPECT_EQ(lenient->gaps.shortfall, store.degraded);
}

TEST(RemovePrefix, DeletesNothingInABucketThatWasCreatedAgainMeanwhile) {
  KeySetStore store;
  const auto create_again = [&store](const RemoveProgress&) {
    store.generation = 7;
    return true;
  };

  const Status status =
      remove_prefix(store, "a", {.remove = {.bucket = "tmp"}, .on_progress = create_again}).status();

  EXPECT_EQ(status.reason(), StatusReason::kNoSuchBucket);
  EXPECT_EQ(store.keys, (std::set<std::string>{"a3", "a4", "a5", "b"}));
}

TEST(RemovePrefix, ResumesOnlyInTheBucketOfItsCursor) {
  KeySetStore store;
  store.generation = 5;
  RemovePrefixOptions options{.remove = {.bucket = "tmp"},
                              .on_progress = [](const RemoveProgress&) { return false; }};
  options.after = remove_prefix(store, "a", options)->after;
  options.after = remove_prefix(store, "a", options)->after;
  store.generation = 7;

  EXPECT_EQ(remove_prefix(store, "a", options).status().reason(), StatusReason::kNoSuchBucket);

  EXPECT_EQ(store.keys, (std::set<std::string>{"a5", "b"}));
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
