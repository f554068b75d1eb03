#include "tools/simulation/history/update_ledger.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <optional>
#include <string>

namespace ringkv::simulation {
namespace {

class UpdateLedgerTest : public testing::Test {
 protected:
  using Effect = UpdateLedger::Effect;

  size_t ask(UpdateLedger::Asked asked = {}) {
    asked.invoked = history_.mark();
    return ledger_.asked("k", asked);
  }
  void write(const UpdateLedger::Asked& asked = {}) {
    const size_t number = ask(asked);
    ledger_.acknowledged("k", number,
                         {.at = history_.mark(), .owners = 2, .has_removed = asked.removes.has_value()});
  }
  std::string broken_by(const Value& value, bool converged = true) {
    UpdateLedger ledger = ledger_;
    ledger.saw(
        "k",
        {.value = value, .invoked = history_.mark(), .completed = history_.mark(), .converged = converged});
    return ledger.check(DiskLosses(history_)).value_or(Violation()).invariant;
  }

  History history_;
  UpdateLedger ledger_;
};

// The three increments add 1, 4 and 16.
TEST_F(UpdateLedgerTest, AnAcknowledgedIncrementCountsOnceAnUnknownOneAtMostOnceAndARefusedOneNever) {
  write();
  ask();
  ledger_.refused("k", ask());

  EXPECT_EQ(broken_by({.bytes = "1"}), "");
  EXPECT_EQ(broken_by({.bytes = "5"}), "");
  EXPECT_EQ(broken_by({.bytes = "4"}), "I1");
  EXPECT_EQ(broken_by({.bytes = "2"}), "I5");
  EXPECT_EQ(broken_by({.bytes = "9"}), "I5");
  EXPECT_EQ(broken_by({.bytes = "17"}), "I5");
  EXPECT_EQ(broken_by({.bytes = "65"}), "I6");
  EXPECT_EQ(broken_by({.bytes = "-1"}), "I6");
}

TEST_F(UpdateLedgerTest, AnIncrementCountsInOneFieldOnly) {
  write();
  EXPECT_EQ(broken_by({.type = ValueType::kHash, .entries = {{"f0", "1"}}}), "");
  EXPECT_EQ(broken_by({.type = ValueType::kHash, .entries = {{"f0", "1"}, {"f1", "1"}}}), "I5");
}

TEST_F(UpdateLedgerTest, ADeleteExplainsOnlyTheLossOfEarlierIncrements) {
  write();
  write({.effect = Effect::kDeletes});
  write();
  EXPECT_EQ(broken_by({.bytes = "16"}), "");
  EXPECT_EQ(broken_by({.bytes = "1"}), "I1");
}

TEST_F(UpdateLedgerTest, ARemovedMemberStaysAway) {
  write();
  write({.removes = 0});
  EXPECT_EQ(broken_by({.type = ValueType::kSet, .entries = {{"1"}}}), "");
  EXPECT_EQ(broken_by({.type = ValueType::kSet, .entries = {{"0"}, {"1"}}}), "I2");
}

TEST_F(UpdateLedgerTest, BeforeConvergenceOnlyWhatOwnersAcknowledgedIsOwed) {
  write();
  write({.primary = true});
  EXPECT_EQ(broken_by({.bytes = "4"}, false), "");
  EXPECT_EQ(broken_by({.bytes = "1"}, false), "I1");
}

TEST_F(UpdateLedgerTest, AnIncrementIsOwedUntilTwoDisksWereLostAfterIt) {
  write();
  history_.lose_disk("n1");
  EXPECT_EQ(broken_by({.bytes = "0"}), "I1");
  history_.lose_disk("n2");
  EXPECT_EQ(broken_by({.bytes = "0"}), "");
}

}  // namespace
}  // namespace ringkv::simulation
