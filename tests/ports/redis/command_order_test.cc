#include "ports/redis/command_order.h"

#include <gtest/gtest.h>

#include <optional>
#include <vector>

namespace ringkv {
namespace {

using CommandNumbers = std::vector<CommandOrder::Number>;

CommandNumbers take_all_startable(CommandOrder& order) {
  CommandNumbers numbers;
  while (const std::optional<CommandOrder::Number> number = order.take_startable())
    numbers.push_back(*number);
  return numbers;
}

TEST(CommandOrder, RunsOneKeyInOrderAndDifferentKeysAtOnce) {
  CommandOrder order;
  order.enter(0, {7});
  order.enter(1, {7});
  order.enter(2, {8});
  order.enter(3, {7});
  EXPECT_EQ(take_all_startable(order), (CommandNumbers{0, 2}));

  order.leave(2);
  EXPECT_EQ(take_all_startable(order), CommandNumbers());
  order.leave(0);
  EXPECT_EQ(take_all_startable(order), CommandNumbers{1});
  order.leave(1);
  EXPECT_EQ(take_all_startable(order), CommandNumbers{3});
}

TEST(CommandOrder, ACommandWaitsForAllItsKeysButNotForItself) {
  CommandOrder order;
  order.enter(0, {7});
  order.enter(1, {8});
  order.enter(2, {7, 8, 7, 9});
  order.enter(3, {9});
  EXPECT_EQ(take_all_startable(order), (CommandNumbers{0, 1}));

  order.leave(0);
  EXPECT_EQ(take_all_startable(order), CommandNumbers());
  order.leave(1);
  EXPECT_EQ(take_all_startable(order), CommandNumbers{2});
  order.leave(2);
  EXPECT_EQ(take_all_startable(order), CommandNumbers{3});
}

TEST(CommandOrder, CommandsThatWaitedForTheSameOneStartInTheOrderOfTheirArrival) {
  CommandOrder order;
  order.enter(0, {7, 8});
  order.enter(1, {8});
  order.enter(2, {7});
  EXPECT_EQ(take_all_startable(order), CommandNumbers{0});

  order.leave(0);
  EXPECT_EQ(take_all_startable(order), (CommandNumbers{1, 2}));
}

TEST(CommandOrder, ACommandWithoutAKeyRunsAlone) {
  CommandOrder order;
  order.enter(0, {7});
  order.enter(1, {});
  EXPECT_EQ(take_all_startable(order), CommandNumbers{0});
  EXPECT_FALSE(order.has_room());

  order.leave(0);
  EXPECT_EQ(take_all_startable(order), CommandNumbers{1});
  EXPECT_FALSE(order.has_room());
  order.leave(1);
  EXPECT_TRUE(order.has_room());
}

TEST(CommandOrder, Takes128CommandsAtOnce) {
  CommandOrder order;
  for (CommandOrder::Number number = 0; order.has_room(); ++number) order.enter(number, {number});
  EXPECT_EQ(take_all_startable(order).size(), 128U);

  order.leave(5);
  EXPECT_TRUE(order.has_room());
}

}  // namespace
}  // namespace ringkv
