#include "tools/simulation/checkers/register_checker.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace ringkv::simulation {
namespace {

// Builds a history. Each call begins after the one before it has ended, unless lasting() says otherwise.
class RegisterCheckerTest : public testing::Test {
 protected:
  using Kind = RegisterCall::Kind;
  using Outcome = RegisterCall::Outcome;
  using Condition = std::optional<uint64_t>;

  RegisterCall& add(Kind kind, std::string value, uint64_t revision, Condition condition = {}) {
    now_ += 10;
    return calls_.emplace_back(RegisterCall{.id = calls_.size(),
                                            .kind = kind,
                                            .value = std::move(value),
                                            .if_revision = condition,
                                            .invoked = now_,
                                            .completed = now_ + 5,
                                            .outcome = Outcome::kOk,
                                            .revision = revision});
  }
  RegisterCall& put(std::string value, uint64_t revision, Condition condition = {}) {
    return add(Kind::kPut, std::move(value), revision, condition);
  }
  RegisterCall& get(std::string value, uint64_t revision) {
    return add(Kind::kGet, std::move(value), revision);
  }
  RegisterCall& remove(Condition condition = {}) { return add(Kind::kDelete, "", 0, condition); }
  RegisterCall& increment(std::string count, uint64_t revision) {
    return add(Kind::kIncrement, std::move(count), revision);
  }
  void refused(uint64_t condition, uint64_t revision) {
    put("refused " + std::to_string(now_), revision, condition).outcome = Outcome::kConditionFailed;
  }
  static void unknown(RegisterCall& call) { call.outcome = Outcome::kUnknown; }
  // The call is under way until the history ends.
  static void lasting(RegisterCall& call) { call.completed = 1'000'000; }

  std::string verdict() const { return check_register(calls_).value_or("fine"); }
  bool says(const std::string& words) const { return verdict().find(words) != std::string::npos; }

  std::vector<RegisterCall> calls_;
  uint64_t now_ = 0;
};

TEST_F(RegisterCheckerTest, AcceptsCallsOneAfterAnother) {
  get("", 0);
  put("a", 5, 0);
  refused(0, 5);
  put("b", 7, 5);
  get("b", 7);
  remove(7);
  remove();
  refused(7, 0);
  put("c", 9, 0);
  EXPECT_EQ(verdict(), "fine");
}

TEST_F(RegisterCheckerTest, RejectsAStaleGet) {
  put("a", 5);
  put("b", 7);
  get("a", 5);
  EXPECT_TRUE(says("call 2 (get a, revision 5) fits no order")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsGetsThatGoBackDuringAWrite) {
  put("a", 5);
  lasting(put("b", 7));
  get("a", 5);
  get("b", 7);
  EXPECT_EQ(verdict(), "fine");
  get("a", 5);
  EXPECT_TRUE(says("call 4")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsTwoWinnersOfOneCondition) {
  lasting(put("a", 5, 0));
  lasting(put("b", 7, 0));
  EXPECT_TRUE(says("fits no order")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsARevisionThatFallsAfterADelete) {
  put("a", 7);
  remove();
  put("b", 5, 0);
  EXPECT_TRUE(says("fits no order")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsTwoWritesWithOneRevision) {
  put("a", 7);
  put("b", 7);
  EXPECT_TRUE(says("have one revision")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsAFailedWriteThatShows) {
  put("a", 0).outcome = Outcome::kFailed;
  get("a", 5);
  EXPECT_TRUE(says("which had failed")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsAValueThatNobodyHasPut) {
  get("a", 5);
  EXPECT_TRUE(says("nobody has put")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsTheFailureOfATrueCondition) {
  put("a", 5);
  refused(5, 5);
  EXPECT_TRUE(says("had no false condition")) << verdict();
}

TEST_F(RegisterCheckerTest, LetsAnUnknownWriteTakeEffectLateButOnlyOnce) {
  unknown(put("a", 0));
  put("b", 5);
  get("a", 7);
  EXPECT_EQ(verdict(), "fine");
  put("c", 8);
  get("a", 9);
  EXPECT_TRUE(says("under another revision")) << verdict();
}

TEST_F(RegisterCheckerTest, NeedsOneUnknownWriteForEachRevisionThatOnlyARefusalNames) {
  unknown(put("a", 0));
  refused(0, 5);
  EXPECT_EQ(verdict(), "fine");
  refused(0, 7);
  EXPECT_TRUE(says("call 2")) << verdict();
}

TEST_F(RegisterCheckerTest, AnUnknownWriteWithAFalseConditionExplainsNothing) {
  put("a", 5);
  unknown(put("b", 0, 0));
  refused(5, 7);
  EXPECT_TRUE(says("call 2")) << verdict();
}

TEST_F(RegisterCheckerTest, AnUnknownDeleteExplainsOneAbsence) {
  unknown(remove());
  put("a", 5);
  get("", 0);
  EXPECT_EQ(verdict(), "fine");
  put("b", 7);
  get("", 0);
  EXPECT_TRUE(says("call 4")) << verdict();
}

TEST_F(RegisterCheckerTest, AnUnknownConditionalDeleteEndsOnlyItsRevision) {
  put("a", 5);
  unknown(remove(5));
  put("b", 7);
  get("", 0);
  EXPECT_TRUE(says("call 3")) << verdict();
  calls_.erase(calls_.begin() + 2);
  EXPECT_EQ(verdict(), "fine");
}

TEST_F(RegisterCheckerTest, KeepsASlowDeleteForTheAbsenceThatNeedsIt) {
  lasting(remove());
  put("a", 5);
  remove();
  put("b", 7, 0);
  put("c", 9, 0);
  EXPECT_EQ(verdict(), "fine");
  get("", 0);
  EXPECT_TRUE(says("call 5")) << verdict();
}

TEST_F(RegisterCheckerTest, AValueExpiresNoEarlierThanItMayAndStaysGone) {
  put("a", 5).may_expire = 30;
  get("a", 5);
  get("", 0);
  EXPECT_EQ(verdict(), "fine");
  calls_[0].may_expire = 36;
  EXPECT_TRUE(says("call 2")) << verdict();
  calls_[0].may_expire = 30;
  get("a", 5);
  EXPECT_TRUE(says("call 3")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsTheRenewalOfAnExpiredLease) {
  put("a", 5).must_expire = 19;
  put("b", 7, 5);
  EXPECT_TRUE(says("which had expired")) << verdict();
}

TEST_F(RegisterCheckerTest, CountsEachUnknownIncrementAtMostOnce) {
  increment("1", 5);
  unknown(increment("", 0));
  increment("3", 9);
  get("3", 9);
  remove();
  increment("1", 11);
  EXPECT_EQ(verdict(), "fine");
  get("2", 13);
  EXPECT_TRUE(says("call 6")) << verdict();
}

TEST_F(RegisterCheckerTest, RejectsALostIncrement) {
  lasting(increment("1", 5));
  lasting(increment("1", 7));
  EXPECT_TRUE(says("fits no order")) << verdict();
}

TEST_F(RegisterCheckerTest, JudgesOnlyTheAnswersUpToTheGivenTime) {
  put("a", 5);
  get("", 0);
  EXPECT_FALSE(check_register(calls_, 24).has_value());
  EXPECT_TRUE(check_register(calls_, 25).has_value());
}

// Every call overlaps with the next 48, and each tenth is a delete.
TEST_F(RegisterCheckerTest, JudgesALongHistoryOfManyClients) {
  for (uint64_t revision = 1; revision <= 3000; ++revision) {
    RegisterCall& call = revision % 10 == 0 ? remove() : put(std::to_string(revision), revision);
    call.completed = now_ + 480;
  }
  EXPECT_EQ(verdict(), "fine");
  now_ += 1000;
  get("2001", 2001);
  EXPECT_TRUE(says("call 3000")) << verdict();
}

}  // namespace
}  // namespace ringkv::simulation
