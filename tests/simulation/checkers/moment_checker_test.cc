#include "tools/simulation/checkers/moment_checker.h"

#include <gtest/gtest.h>

namespace ringkv::simulation {
namespace {

// One transfer runs from step 10 to step 20. Returns the backups that pass.
std::string allowed_at(Step moment, RegisterCall::Outcome outcome = RegisterCall::Outcome::kOk) {
  const AtomicCall transfer{
      0, {{KeyAccess::Kind::kAdd, 0, -5}, {KeyAccess::Kind::kAdd, 1, 5}}, 10, 20, outcome};
  std::string allowed;
  if (!check_moment({transfer}, {std::nullopt, std::nullopt}, moment)) allowed += "none ";
  if (!check_moment({transfer}, {-5, std::nullopt}, moment)) allowed += "half ";
  if (!check_moment({transfer}, {-5, 5}, moment)) allowed += "whole ";
  return allowed;
}

TEST(MomentChecker, LeavesAChoiceOnlyForATransferUnderWay) {
  EXPECT_EQ(allowed_at(5), "none ");
  EXPECT_EQ(allowed_at(15), "none whole ");
  EXPECT_EQ(allowed_at(25), "whole ");
}

TEST(MomentChecker, IgnoresAFailureAfterTheMoment) {
  EXPECT_EQ(allowed_at(15, RegisterCall::Outcome::kFailed), "none whole ");
  EXPECT_EQ(allowed_at(25, RegisterCall::Outcome::kFailed), "none ");
}

TEST(MomentChecker, JudgesANoteByItsPutAndItsDelete) {
  const auto verdicts = [](bool is_in_backup, bool is_owed) {
    std::string text;
    for (const Step moment : {5, 15, 25, 35, 45})
      text += check_note({{10, 20}, {30, 40}}, is_in_backup, moment, is_owed) ? "x" : ".";
    return text;
  };

  EXPECT_EQ(verdicts(/*is_in_backup=*/true, /*is_owed=*/true), "x...x");
  EXPECT_EQ(verdicts(/*is_in_backup=*/false, /*is_owed=*/true), "..x..");
  EXPECT_EQ(verdicts(/*is_in_backup=*/true, /*is_owed=*/false), "x....");
  EXPECT_EQ(verdicts(/*is_in_backup=*/false, /*is_owed=*/false), ".....");
}

}  // namespace
}  // namespace ringkv::simulation
