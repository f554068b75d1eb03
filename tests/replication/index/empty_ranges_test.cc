#include "replication/index/empty_ranges.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/text.h"

namespace ringkv {
namespace {

using namespace std::string_literals;
using Ranges = std::vector<EntryRange>;

const EntryRange kAll{"a", "z"};

void find_empty(EmptyRanges& empty, const Ranges& found) { empty.end_read(empty.begin_read(), found); }

TEST(EmptyRanges, AreLeftOutOfARead) {
  EmptyRanges empty;
  find_empty(empty, {{"a", "c"}, {"e", "g"}});
  find_empty(empty, {{"g", "h"}, {"f", "g"}});

  EXPECT_EQ(empty.to_read(kAll), (Ranges{{"c", "e"}, {"h", "z"}}));
  EXPECT_EQ(empty.to_read({"f", "h"}), Ranges());
  EXPECT_EQ(empty.to_read({"d", "f"}), (Ranges{{"d", "e"}}));
  EXPECT_EQ(empty.size(), 2U);
}

TEST(EmptyRanges, AreSplitByANewEntry) {
  EmptyRanges empty;
  find_empty(empty, {{"a", "x"}});

  empty.on_added("m");
  empty.on_added("a");

  EXPECT_EQ(empty.to_read(kAll), (Ranges{{"a", "a\0"s}, {"m", "m\0"s}, {"x", "z"}}));
}

TEST(EmptyRanges, AreCutByAnEntryThatCameDuringTheirRead) {
  EmptyRanges empty;
  const EmptyRanges::Ticket early = empty.begin_read();
  empty.on_added("m");
  find_empty(empty, {});

  empty.end_read(early, {kAll});

  EXPECT_EQ(empty.to_read(kAll), (Ranges{{"m", "m\0"s}}));
}

TEST(EmptyRanges, LearnNothingFromAReadThatTooManyEntriesHaveOvertaken) {
  EmptyRanges empty;
  const EmptyRanges::Ticket slow = empty.begin_read();
  empty.on_added("m");
  for (int i = 0; i < 2000; ++i) empty.on_added(std::string(1000, 'z'));

  empty.end_read(slow, {kAll});

  EXPECT_EQ(empty.to_read(kAll), Ranges{kAll});
}

// New jobs are added behind a queue's last entry.
TEST(EmptyRanges, StayFewWhenEntriesFloodOne) {
  EmptyRanges empty;
  find_empty(empty, {{"a", "b"}, {"c", "z"}});

  for (int i = 1000; i < 2000; ++i) empty.on_added(cat("d", i));

  EXPECT_EQ(empty.to_read(kAll).front().lower, "b");
  EXPECT_LE(empty.size(), 2U + EmptyRanges::kSplitsMax);
}

TEST(EmptyRanges, ForgetTheOneThatNoReadHasFoundForLongest) {
  EmptyRanges empty;
  for (size_t i = 0; i <= EmptyRanges::kRangesMax; ++i)
    find_empty(empty, {{cat("b", 1000 + i), cat("b", 1000 + i, "x")}});

  EXPECT_EQ(empty.size(), EmptyRanges::kRangesMax);
  EXPECT_EQ(empty.to_read(kAll).front(), (EntryRange{"a", "b1001"}));
}

}  // namespace
}  // namespace ringkv
