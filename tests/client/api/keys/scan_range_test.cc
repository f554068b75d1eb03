#include <gtest/gtest.h>

#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/packed_entries.h"
#include "ringkv/store.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

static_assert(std::input_iterator<ScanRange::Iterator>);

class ScanAll : public testing::Test {
 protected:
  using Replies = std::vector<ClientReply>;
  using Words = std::vector<std::string>;

  static ClientReply page(const Words& keys, const std::string& after) {
    ScanPage page{.after = after};
    for (const std::string& key : keys) page.entries.push_back({.key = key});
    return {.body = std::move(page)};
  }
  // Each key, or each error.
  static Words walk(ScanRange range) {
    Words seen;
    for (const auto& entry : range) seen.push_back(entry.ok() ? entry->key : entry.status().to_string());
    return seen;
  }
};

TEST_F(ScanAll, FollowsTheCursorThroughEmptyPages) {
  ScriptedStore store(
      Replies{page({}, "1"), page({"a", "b"}, "2"), page({}, "3"), page({"c"}, "4"), page({}, "")});

  EXPECT_EQ(walk(store.scan_all({.prefix = "p", .after = "0"})), (Words{"a", "b", "c"}));

  ASSERT_EQ(store.asked.size(), 5U);
  for (size_t i = 0; i < store.asked.size(); ++i) {
    EXPECT_EQ(store.request<ClientScan>(i).after, std::to_string(i));
    EXPECT_EQ(store.request<ClientScan>(i).prefix, "p");
  }
}

TEST_F(ScanAll, BeginsWithASmallPageAndGrows) {
  for (const bool read_ahead : {false, true}) {
    ScriptedStore store(Replies{page(Words(100, "a"), "1"), page(Words(1000, "b"), "2"), page({"c"}, "")});

    EXPECT_EQ(walk(store.scan_all({.read_ahead = read_ahead})).size(), 1101U);

    EXPECT_EQ(store.request<ClientScan>(0).limit, 100U);
    EXPECT_EQ(store.request<ClientScan>(1).limit, 1000U);
    EXPECT_EQ(store.request<ClientScan>(2).limit, 0U);
  }
}

TEST_F(ScanAll, KeepsTheCallersLimitAndTheDefaultOfAnIndex) {
  for (const ScanOptions& options : {ScanOptions{.limit = 500}, ScanOptions{.index = {.name = "by_age"}}}) {
    ScriptedStore store(Replies{page(Words(100, "a"), "1"), page({}, "")});

    walk(store.scan_all(options));

    EXPECT_EQ(store.request<ClientScan>(0).limit, options.limit);
    EXPECT_EQ(store.request<ClientScan>(1).limit, options.limit);
  }
}

TEST_F(ScanAll, UnpacksEntriesIntoOneBufferAndKeepsNothingOfTheLastEntry) {
  const std::string value(100, 'v');
  ClientReply first = page({"d"}, "1");
  for (const char* key : {"a", "b", "c"}) pack_entry({key, value}, first.outcome);
  first.counted_keys = 99;
  ScriptedStore store(Replies{first, page({}, "")});
  ScanRange range = store.scan_all({.values = true});

  auto at = range.begin();
  const char* memory = (*at)->values.at(0).data();
  (*at)->expires_at_ms = 1;
  (*at)->values.emplace_back("added");
  ++at;
  EXPECT_EQ((*at)->values.at(0).data(), memory);
  const ScanEntry moved = *std::move(*at);
  ++at;

  EXPECT_EQ(moved.key, "b");
  EXPECT_EQ(moved.values, Words{value});
  EXPECT_EQ(moved.expires_at_ms, 0U);
  EXPECT_EQ((*at)->values, Words{value});
  EXPECT_EQ(walk(std::move(range)), (Words{"c", "d"}));
  EXPECT_TRUE(store.request<ClientScan>(0).packs_entries);
  EXPECT_EQ(store.request<ClientScan>(1).limit, 1000U);
}

TEST_F(ScanAll, IsEmptyForAnEmptyStore) {
  ScriptedStore store(Replies{page({}, "")});

  EXPECT_EQ(walk(store.scan_all()), Words{});
}

TEST_F(ScanAll, EndsWithTheErrorOfAPageThatFails) {
  ScriptedStore store(Replies{page({"a"}, "1"), {.status = unavailable("down")}, page({"b"}, "")});

  EXPECT_EQ(walk(store.scan_all()), (Words{"a", "UNAVAILABLE: down"}));
}

TEST_F(ScanAll, ReadsOnePageAheadIfAsked) {
  ScriptedStore store(
      Replies{page({"a"}, "1"), page({}, "2"), page({"b"}, "3"), {.status = unavailable("down")}});
  ScanRange range = store.scan_all({.read_ahead = true});

  EXPECT_EQ((*range.begin())->key, "a");
  EXPECT_EQ(store.asked.size(), 2U);
  EXPECT_EQ(walk(std::move(range)), (Words{"a", "b", "UNAVAILABLE: down"}));
  ASSERT_EQ(store.asked.size(), 4U);
  EXPECT_EQ(store.request<ClientScan>(3).after, "3");
}

TEST_F(ScanAll, FetchesAPageOnlyWhenItIsReached) {
  ScriptedStore store(Replies{page({"a"}, "1")});
  ScanRange range = store.scan_all();
  EXPECT_TRUE(store.asked.empty());

  EXPECT_EQ((*range.begin())->key, "a");
  EXPECT_EQ((*range.begin())->key, "a");
  EXPECT_EQ(store.asked.size(), 1U);
}

}  // namespace
}  // namespace ringkv
