#include "tools/simulation/history/cold_ledger.h"

#include <gtest/gtest.h>

namespace ringkv::simulation {
namespace {

class ColdLedgerTest : public testing::Test {
 protected:
  void write(ColdLedger::Write write) {
    ledger_.asked("k", write, history_.mark());
    ledger_.acknowledged("k", 2);
  }
  std::string broken_by(const ColdLedger::Shown& shown) const {
    return ledger_.check(shown, DiskLosses(history_)).value_or(Violation()).invariant;
  }

  History history_;
  ColdLedger ledger_;
};

TEST_F(ColdLedgerTest, AValueIsOwedUntilTwoDisksWereLostAfterIt) {
  history_.lose_disk("n1");
  write(ColdLedger::Write::kPut);
  history_.lose_disk("n2");
  EXPECT_EQ(broken_by({{"k", "k"}}), "");
  EXPECT_EQ(broken_by({}), "I1");
  history_.lose_disk("n3");
  EXPECT_EQ(broken_by({}), "");
  EXPECT_TRUE(ledger_.check_erasure("k")) << "who still has it must keep it";
}

TEST_F(ColdLedgerTest, WhatWasDeletedStaysAway) {
  write(ColdLedger::Write::kDelete);
  EXPECT_FALSE(ledger_.check_erasure("k"));
  EXPECT_EQ(broken_by({}), "");
  EXPECT_EQ(broken_by({{"k", "k"}}), "I2");
}

TEST_F(ColdLedgerTest, AnUnknownOutcomeIsShownAtMostOnceAndAsItWasWritten) {
  ledger_.asked("k", ColdLedger::Write::kPut, history_.mark());
  EXPECT_EQ(broken_by({}), "");
  EXPECT_EQ(broken_by({{"k", "k"}}), "");
  EXPECT_EQ(broken_by({{"k", "k"}, {"k", "k"}}), "I5");
  EXPECT_EQ(broken_by({{"k", "other"}}), "I6");
}

}  // namespace
}  // namespace ringkv::simulation
