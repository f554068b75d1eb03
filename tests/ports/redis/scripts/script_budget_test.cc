#include "ports/redis/scripts/script_budget.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

TEST(ScriptBudget, LongScriptsGetAThirdOfTheTime) {
  constexpr Duration kStep = std::chrono::milliseconds(10);
  ScriptBudget budget;
  Duration spent{};
  for (Time now; now < Time(std::chrono::seconds(30)); now += kStep) {
    if (!budget.has_credit(now)) continue;
    budget.charge(kStep, 0);
    spent += kStep;
  }

  EXPECT_GE(spent, std::chrono::seconds(10));
  EXPECT_LE(spent, std::chrono::seconds(10) + ScriptBudget::kCreditMax + kStep);
}

TEST(ScriptBudget, ShortScriptsCostNoCreditButFillTheTurn) {
  ScriptBudget budget;
  for (int i = 0; i < 4999; ++i) budget.charge(std::chrono::microseconds(100), 100);
  EXPECT_FALSE(budget.is_turn_over());

  budget.charge(std::chrono::microseconds(100), 100);
  EXPECT_TRUE(budget.is_turn_over());
  EXPECT_TRUE(budget.has_credit(Time()));

  budget.on_turn_end();
  EXPECT_FALSE(budget.is_turn_over());
}

TEST(ScriptBudget, ADebtIsBoundedAndShortensTheAllowance) {
  ScriptBudget budget;
  budget.charge(ScriptBudget::kCreditMax, 0);
  const Duration without_debt = budget.allowance().time;

  budget.charge(std::chrono::hours(1), 0);

  EXPECT_LT(budget.allowance().time, without_debt);
  EXPECT_FALSE(budget.has_credit(Time(std::chrono::milliseconds(700))));
  EXPECT_TRUE(budget.has_credit(Time(std::chrono::milliseconds(800))));
}

}  // namespace
}  // namespace ringkv
