// A check of the indexes looks up only the keys that it has a reason to doubt.
#include <gtest/gtest.h>

#include "tests/simulation/indexes/indexed_ring.h"

namespace ringkv::simulation {
namespace {

class IndexChecks : public testing::Test, public IndexedRing {
 protected:
  static constexpr size_t kRows = 2000;

  IndexChecks() { fill("123", kRows); }

  double look_ups_at(char name) { return at(name).figures().at("indexes.check_lookups"); }
  uint64_t corrections_of(const Reply& scrub) {
    return get_body<ScrubReport>(end(scrub).body).index_corrections;
  }
  bool has_read() { return at('3').life()->index_check().bytes_read() > 0; }
  // Returns after the first step of n3's check. Its later steps are slow too.
  Reply begin_slow_scrub() {
    at('3').delay_disk(Lane::kRead, kSecond);
    Reply scrub = begin('3', ClientScrub(), 600 * kSecond);
    await("a step", [this] { return has_read(); });
    return scrub;
  }
  bool walks(char name, const std::string& subject) {
    const std::vector<TaskProgress> tasks = at(name).life()->index_check().describe();
    return !tasks.empty() && tasks.front().subject == subject;
  }
};

TEST_F(IndexChecks, LookNothingUpInASoundIndex) {
  EXPECT_EQ(corrections_of(begin('3', ClientScrub())), 0U);

  EXPECT_EQ(look_ups_at('3'), 0);
}

TEST_F(IndexChecks, LookUpOnlyTheNeighboursOfAFault) {
  lose_entry('3');

  EXPECT_EQ(corrections_of(begin('3', ClientScrub())), 1U);

  EXPECT_EQ(state_of_entries(at('3')), "exact");
  EXPECT_LE(look_ups_at('3'), 10);
}

// The check pauses for the writes, so that none of them races with a step.
TEST_F(IndexChecks, FollowWritesBetweenTheirSteps) {
  const Reply scrub = begin_slow_scrub();
  EXPECT_EQ(ask_at('3', ClientPauseTasks{}).status, Status());
  at('3').delay_disk(Lane::kRead, Duration());
  pass(3 * kSecond);
  ASSERT_TRUE(walks('3', "sums of records"));
  std::vector<ClientPut> puts;
  for (size_t i = 0; i < 100; ++i) puts.push_back(row_put(cat("filler0-", i), 'b'));

  write("123", std::move(puts));
  EXPECT_EQ(ask_at('3', ClientPauseTasks{false}).status, Status());

  EXPECT_EQ(corrections_of(scrub), 0U);
  EXPECT_EQ(look_ups_at('3'), 0);
}

TEST_F(IndexChecks, EndAlthoughEveryBootMakesOnlyOneStep) {
  lose_entry('3');
  begin_slow_scrub();

  for (int boot = 0; boot < 30 && state_of_entries(at('3')) != "exact"; ++boot) {
    at('3').kill();
    at('3').start();
    await("the store", [this] { return at('3').life() != nullptr; });
    await("a step", [this] { return has_read() || at('3').life()->index_check().is_done(); });
    pass(kSecond / 10);
  }

  EXPECT_EQ(state_of_entries(at('3')), "exact");
}

TEST_F(IndexChecks, LookUpOnlyTheEntriesOfADroppedPartition) {
  move_to("123+4");

  hand_over('1');
  pass(5 * kSecond);

  const size_t kept = entries_on(at('1')).size();
  EXPECT_EQ(state_of_entries(at('1')), "exact");
  EXPECT_GT(kept, 0U);
  EXPECT_EQ(look_ups_at('1'), kRows - kept);
}

}  // namespace
}  // namespace ringkv::simulation
