// Nodes that don't know which boots are retired take every write, and none of those writes is lost.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "tests/simulation/marks/aged_key.h"

namespace ringkv::simulation {
namespace {

class OutOfDate : public AgedKey {
 protected:
  static constexpr uint32_t kNodes = 5;

  // The plain value, the counter and the set have the same owners.
  OutOfDate() : AgedKey(kNodes) {
    std::vector<std::string> keys;
    for (uint32_t i = 0; keys.size() < 2; ++i) {
      if (place_of_key(cat("k", i)).partition == place_of_key(key_).partition) keys.push_back(cat("k", i));
    }
    counter_ = keys[0];
    set_ = keys[1];
  }

  void write_all_kinds(const std::string& name, int64_t amount, uint32_t w = 1) {
    write(first_, {.change = PutValue{name}, .w = w});
    update(first_, {Change::increment(amount)}, counter_);
    update(first_, {Change::set_add(name)}, set_);
  }

  // Afterwards the counter is 2 and has a folded sum, and all three keys have a mark.
  void age() {
    write_all_kinds("aged", 1);
    ring_.retire(first_);
    ring_.retire(first_);
    write_all_kinds("aged", 1);
    ring_.pull_everywhere();
  }

  void write_on_old_copies(const AgeingRing::Nodes& group, uint32_t w) {
    const AgeingRing::Disks disks = ring_.copy_disks(group);
    age();
    ring_.cut_off(group);
    ring_.restore(disks);
    write_all_kinds("apart", 10, w);
    ring_.end_boots(first_, AgeingRing::kBootsOfABatch);
    ring_.pull(first_);
  }

  void expect_shown(const Values& values, const std::string& count, const std::vector<ValueEntry>& members) {
    EXPECT_EQ(got().values, values);
    EXPECT_EQ(got(counter_).values, Values{count});
    EXPECT_EQ(got(set_).entries, members);
  }

  // The writes must be there at once, and also when their own boot is retired and folded.
  void expect_nothing_lost(const Values& values) {
    ring_.heal();
    ring_.pull_everywhere();
    expect_shown(values, "12", {{"aged"}, {"apart"}});

    ring_.close_everywhere();
    ring_.retire(second_);
    ring_.retire(second_);
    update(first_, {Change::increment(100)}, counter_);
    update(first_, {Change::set_add("last")}, set_);
    expect_shown(values, "112", {{"aged"}, {"apart"}, {"last"}});
  }

  std::string counter_;
  std::string set_;
};

TEST_F(OutOfDate, ALoneRestartedNodeLosesNothing) {
  age();
  ring_.cut_off({first_});
  ring_.restart(first_);
  write_all_kinds("apart", 10);

  expect_nothing_lost({"apart"});
}

TEST_F(OutOfDate, ALoneOldCopyLosesNothing) {
  write_on_old_copies({first_}, 1);

  expect_nothing_lost({"aged", "apart"});
}

TEST_F(OutOfDate, ARestoredPairLosesNothing) {
  write_on_old_copies({first_, second_}, 2);

  expect_nothing_lost({"aged", "apart"});
}

TEST_F(OutOfDate, ARestoredMajorityLosesNothing) {
  uint32_t other = 1;
  while (other == first_ || other == second_ || other == third_) ++other;
  write_on_old_copies({first_, second_, other}, 2);

  expect_nothing_lost({"aged", "apart"});
}

// The whole cluster is rolled back and retires other boots. Then one disk returns with the first branch.
TEST_F(OutOfDate, ASecondBranchOfTheListIsTakenInByTheNextBatch) {
  ring_.retire(first_);
  const AgeingRing::Disks before = ring_.copy_disks(ring_.all());
  write_all_kinds("aged", 2);
  const Actor first_branch = ring_.store(first_).actor();
  ring_.retire(first_);
  const AgeingRing::Disks branch = ring_.copy_disks({third_});
  ring_.restore(before);
  write_all_kinds("apart", 10);
  const Actor second_branch = ring_.store(first_).actor();
  ring_.retire(first_);

  ring_.restore(branch);
  ring_.pull_everywhere();
  ring_.close_everywhere();

  for (const uint32_t node : ring_.all()) {
    const RetiredBoots& retired = ring_.store(node).retired();
    EXPECT_GT(retired.size(), retired.head().number) << node;
    EXPECT_TRUE(retired.covers(retired.head(), first_branch)) << node;
    EXPECT_TRUE(retired.covers(retired.head(), second_branch)) << node;
  }
  EXPECT_EQ(ring_.store(third_).floors().floor(place_of_key(key_).partition).entries().size(), 1U);
  expect_nothing_lost({"aged", "apart"});
}

}  // namespace
}  // namespace ringkv::simulation
