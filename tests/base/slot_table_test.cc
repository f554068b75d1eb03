#include "base/slot_table.h"

#include <gtest/gtest.h>

#include <map>

namespace ringkv {
namespace {

TEST(SlotTable, FindsExactlyItsLiveRecordsWhileSlotsAreReused) {
  SlotTable<uint64_t> table;
  std::map<uint64_t, const uint64_t*> live;
  uint64_t last = 0;
  const auto next = [&last] { return ++last; };
  for (uint64_t step = 1; step <= 5000; ++step) {
    const uint64_t added = table.add(next, step);
    live[added] = &table.at(added);
    const auto chosen = live.lower_bound(step * 7919 % last);
    if (step % 3 == 0) {
      live[table.renumber(chosen->first, next)] = chosen->second;
    } else {
      table.erase(chosen->first);
    }
    live.erase(chosen);
  }
  ASSERT_EQ(table.numbers().size(), live.size());
  for (uint64_t number = 0; number <= last; ++number)
    ASSERT_EQ(table.find(number), live.contains(number) ? live[number] : nullptr) << number;
}

TEST(SlotTable, WakesARecordOnceAtItsEarliestTime) {
  using Numbers = std::vector<uint64_t>;
  SlotTable<int> table;
  uint64_t last = 0;
  const auto at = [](int seconds) { return Time(std::chrono::seconds(seconds)); };
  for (const int seconds : {5, 3, 1}) table.wake_by(table.add([&last] { return ++last; }), at(seconds));
  EXPECT_EQ(table.wake_by(1, at(2)), at(5));
  EXPECT_EQ(table.wake_by(2, at(9)), at(9));
  table.erase(3);

  EXPECT_EQ(table.take_due(at(2)), Numbers{1});
  EXPECT_EQ(table.none_due_before(), at(3));
  EXPECT_EQ(table.take_due(at(10)), Numbers{2});
}

}  // namespace
}  // namespace ringkv
