#include "ringkv/store.h"

#include <gtest/gtest.h>

#include "base/requests/admin_requests.h"
#include "base/requests/revision_context.h"
#include "base/requests/whole_key_codec.h"
#include "ringkv/admin.h"
#include "ringkv/whole_keys.h"
#include "tests/client/support/recording_store.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;

TEST(Store, APutCarriesAllThatItsOptionsSay) {
  RecordingStore store;
  store.reply.body = PutReceipt{9, Context("c"), {}, "1.2@3"};
  PutOptions options;
  options.bucket = "b";
  options.context = Context("seen");
  options.w = 2;
  options.durability = Durability::kBuffered;
  options.primary = true;
  options.read_first = true;
  options.ttl = milliseconds(60'000);
  options.timeout = milliseconds(700);

  const Result<PutReceipt> receipt = store.put("k", "v", options);

  ASSERT_TRUE(receipt.ok());
  EXPECT_EQ(receipt->epoch, 9U);
  const auto& put = store.last<ClientPut>();
  EXPECT_EQ(put.bucket, "b");
  EXPECT_EQ(put.key, "k");
  EXPECT_EQ(payload_of(put.change), "v");
  EXPECT_FALSE(put.is_delete());
  EXPECT_EQ(put.context, "seen");
  EXPECT_EQ(put.w, 2U);
  EXPECT_EQ(put.durability, Durability::kBuffered);
  EXPECT_TRUE(put.primary);
  EXPECT_TRUE(put.read_first);
  EXPECT_EQ(put.ttl_ms, 60'000U);
  EXPECT_FALSE(put.operation);
  EXPECT_EQ(store.asked.back().timeout, milliseconds(700));
}

TEST(Store, APutIsBlindUnlessAContextIsGiven) {
  RecordingStore store;
  store.reply.body = PutReceipt{};
  ASSERT_TRUE(store.put("k", "v").ok());
  EXPECT_FALSE(store.last<ClientPut>().context.has_value());
  EXPECT_FALSE(store.last<ClientPut>().read_first);
  ASSERT_TRUE(store.put("k", "v", {.context = Context()}).ok());
  EXPECT_EQ(store.last<ClientPut>().context, "");
}

TEST(Store, ARemoveIsATombstone) {
  RecordingStore store;
  store.reply.body = PutReceipt{};
  ASSERT_TRUE(store.remove("k").ok());
  EXPECT_TRUE(store.last<ClientPut>().is_delete());
  EXPECT_EQ(payload_of(store.last<ClientPut>().change), "");
}

TEST(Store, AGivenOperationIsNamedWithTheBootThatItWasTriedAtFirst) {
  RecordingStore store;
  store.reply.body = PutReceipt{};
  ASSERT_TRUE(store.put("k", "v", {.operation_id = "7.9@b1"}).ok());
  EXPECT_EQ(store.last<ClientPut>().operation, (OperationId{7, 9}));
  EXPECT_EQ(store.last<ClientPut>().first_tried, Boot{0xB1});
}

TEST(Store, WhatIsMalformedIsRefusedAndNotSent) {
  RecordingStore store;
  EXPECT_EQ(store.put("k", "v", {.operation_id = "nonsense"}).status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(store.put("k", "v", {.ttl = milliseconds(0)}).status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(store.remove("k", {.operation_id = "1.2"}).status().code(), StatusCode::kInvalidArgument);
  EXPECT_TRUE(store.asked.empty());
}

TEST(Store, AnEndlessTimeoutDoesNotOverflow) {
  RecordingStore store;
  store.reply.body = GetResult{};
  ASSERT_TRUE(store.get("k", {.timeout = milliseconds::max()}).ok());
  EXPECT_GT(store.asked.back().timeout, std::chrono::hours(1));
}

TEST(Store, GetsExistsAndScansAskForWhatTheySay) {
  RecordingStore store;
  store.reply.body = GetResult{{"v"}, Context("c"), 9, true};
  const Result<GetResult> got = store.get("k", {.bucket = "b", .r = 3});
  ASSERT_TRUE(got.ok());
  EXPECT_TRUE(got->found() && got->unconfirmed);
  EXPECT_EQ(store.last<ClientGet>().bucket, "b");
  EXPECT_EQ(store.last<ClientGet>().r, 3U);
  EXPECT_TRUE(store.last<ClientGet>().values);

  store.reply.body = ExistsAnswer{true};
  EXPECT_TRUE(*store.exists("k"));
  EXPECT_FALSE(store.last<ClientGet>().values);

  store.reply.body = ScanPage{{{"a", {"1"}}}, "cursor"};
  const Result<ScanPage> page =
      store.scan({.bucket = "b", .prefix = "p", .after = "a", .limit = 7, .values = true});
  ASSERT_TRUE(page.ok());
  EXPECT_EQ(page->entries[0].key, "a");
  EXPECT_EQ(page->after, "cursor");
  EXPECT_EQ(store.last<ClientScan>().prefix, "p");
  EXPECT_EQ(store.last<ClientScan>().after, "a");
  EXPECT_EQ(store.last<ClientScan>().limit, 7U);
  EXPECT_TRUE(store.last<ClientScan>().values);
}

TEST(Store, AScanCarriesItsRange) {
  RecordingStore store;
  store.reply.body = ScanPage{{{"g/1", {}}}, ""};
  size_t entries = 0;
  store.scan({.prefix = "g/", .from = "g/1", .until = "g/2", .reverse = true},
             [&entries](const Result<ScanPage>& page) { entries = page->entries.size(); });
  EXPECT_EQ(entries, 1U);
  EXPECT_EQ(store.last<ClientScan>().from, "g/1");
  EXPECT_EQ(store.last<ClientScan>().until, "g/2");
  EXPECT_TRUE(store.last<ClientScan>().reverse);
}

TEST(Store, AnExportBeginsAtItsFirstKeyThoughTheNodeIgnoresIt) {
  EncodedExport sent;
  encode_export_start("", "", sent.bytes);
  for (const ExportedKey& key :
       {ExportedKey{5, "", {"a"}}, ExportedKey{5, "", {"b"}}, ExportedKey{6, "", {"a"}}})
    encode_exported_key(key, sent.bytes);
  RecordingStore store;
  store.reply.body = sent;

  const Result<ExportPage> page = WholeKeys(store).export_page({.first_token = 5, .first_key = "b"});

  ASSERT_TRUE(page.ok()) << page.status().to_string();
  EXPECT_TRUE(page->keys == (std::vector<ExportedKey>{{5, "", {"b"}}, {6, "", {"a"}}}));
}

TEST(Store, EachStepOfAConditionalImportDependsOnTheOneBefore) {
  RecordingStore store;
  store.reply.body = PutReceipt{.context = Context(encode_revision_context(7, KeyTag()))};
  const WholeKey whole{"k", {{std::string(kValueBytesMax, 'a')}, {"b"}}};

  ASSERT_EQ(WholeKeys(store).import_key(whole, {.if_revision = 5}).status(), Status());

  ASSERT_EQ(store.asked.size(), 2U);
  EXPECT_EQ(std::get<ClientPut>(store.asked.front().body).if_revision, std::optional<uint64_t>(5));
  EXPECT_EQ(store.last<ClientPut>().if_revision, std::optional<uint64_t>(7));
  EXPECT_FALSE(store.last<ClientPut>().context.has_value());
}

TEST(Store, AFailureIsPassedOnAndAnotherAnswerIsNotMistaken) {
  RecordingStore store;
  store.reply.status = too_many_siblings("100");
  EXPECT_EQ(store.put("k", "v").status(), too_many_siblings("100"));
  store.reply = {};
  store.reply.body = GetResult{};
  EXPECT_EQ(store.put("k", "v").status().code(), StatusCode::kCorruption);
}

TEST(Store, CallbacksGetTheSameAnswers) {
  RecordingStore store;
  store.reply.body = PutReceipt{9, {}, {}, ""};
  uint64_t epochs = 0;
  store.put("k", "v", {}, [&](const Result<PutReceipt>& receipt) { epochs += receipt->epoch; });
  store.remove("k", {}, [&](const Result<PutReceipt>& receipt) { epochs += receipt->epoch; });
  store.reply.body = GetResult{{}, {}, 1, false};
  store.get("k", {}, [&](const Result<GetResult>& result) { epochs += result->epoch; });
  EXPECT_EQ(epochs, 19U);
  StatusCode refused{};
  store.put("k", "v", {.operation_id = "x"},
            [&](const Result<PutReceipt>& receipt) { refused = receipt.status().code(); });
  EXPECT_EQ(refused, StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace ringkv
