#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <vector>

#include "ringkv/store.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

std::vector<ClientReply> three_pages() {
  return {{.body = ScanPage{.after = "one"}, .counted_keys = 100},
          {.body = ScanPage{.after = "two"}, .counted_keys = 2},
          {.body = ScanPage(), .counted_keys = 10}};
}

TEST(Count, AddsUpItsPagesAndGivesEachTheTimeout) {
  ScriptedStore store(three_pages());

  EXPECT_EQ(*store.count({.bucket = "b", .prefix = "p", .timeout = std::chrono::seconds(2)}), 112U);

  const auto& last = store.request<ClientScan>(2);
  EXPECT_TRUE(last.counts);
  EXPECT_EQ(last.bucket + last.prefix + last.after, "bptwo");
  EXPECT_EQ(store.asked.back().timeout, std::chrono::seconds(2));
}

TEST(Count, CallsBackOnceWithTheSum) {
  ScriptedStore store(three_pages());
  std::vector<uint64_t> sums;

  store.count({}, [&sums](const Result<uint64_t>& keys) { sums.push_back(*keys); });

  EXPECT_EQ(sums, std::vector<uint64_t>{112});
}

TEST(Count, FailsWithAnyOfItsPages) {
  std::vector<ClientReply> pages = three_pages();
  pages.back() = {.status = unavailable("too few owners")};
  ScriptedStore store(pages);

  EXPECT_EQ(store.count().status(), pages.back().status);
}

}  // namespace
}  // namespace ringkv
