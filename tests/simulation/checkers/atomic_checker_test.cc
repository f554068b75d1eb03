#include "tools/simulation/checkers/atomic_checker.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace ringkv::simulation {
namespace {

class AtomicChecker : public ::testing::Test {
 protected:
  using Fate = RegisterCall::Outcome;

  static KeyAccess adds(size_t key, int64_t amount) { return {KeyAccess::Kind::kAdd, key, amount}; }
  static KeyAccess finds(size_t key, int64_t value) { return {.key = key, .seen = {.value = value}}; }
  static KeyAccess misses(size_t key) { return {.key = key, .seen = {.revision = 0}}; }
  static KeyAccess finds_revision(uint64_t revision) { return {.seen = {.revision = revision}}; }

  // The call's id is the time at which it begins.
  static AtomicCall call(uint64_t from, uint64_t until, std::vector<KeyAccess> accesses,
                         Fate fate = Fate::kOk) {
    return {from, std::move(accesses), from, until, fate};
  }
  static AtomicCall transfer(Fate fate = Fate::kOk) { return call(1, 10, {adds(0, -5), adds(1, 5)}, fate); }
  static bool accepts(std::vector<AtomicCall> calls) { return !check_serializable(std::move(calls)); }
};

TEST_F(AtomicChecker, RejectsATornRead) {
  EXPECT_TRUE(
      accepts({transfer(), call(2, 3, {misses(0), misses(1)}), call(4, 5, {finds(0, -5), finds(1, 5)})}));
  EXPECT_EQ(check_serializable({transfer(), call(2, 3, {finds(0, -5), misses(1)})}),
            "no order of the calls explains the answer to call 2");
}

TEST_F(AtomicChecker, RespectsRealTimeAcrossKeys) {
  EXPECT_TRUE(accepts({transfer(), call(2, 5, {finds(0, -5)}), call(4, 6, {misses(1)})}));
  EXPECT_FALSE(accepts({transfer(), call(2, 3, {finds(0, -5)}), call(4, 6, {misses(1)})}));
  EXPECT_FALSE(accepts({transfer(), call(11, 12, {misses(1)})}));
}

TEST_F(AtomicChecker, RejectsWriteSkew) {
  EXPECT_TRUE(accepts({call(1, 8, {finds(0, 1), adds(1, 1)}), call(2, 9, {misses(1), adds(0, 1)})}));
  EXPECT_FALSE(accepts({call(1, 8, {misses(0), adds(1, 1)}), call(2, 9, {misses(1), adds(0, 1)})}));
}

TEST_F(AtomicChecker, RejectsReadersThatSeeTwoWritesInOppositeOrders) {
  EXPECT_FALSE(accepts({call(1, 9, {adds(0, 1)}), call(2, 9, {adds(1, 1)}),
                        call(3, 9, {finds(0, 1), misses(1)}), call(4, 9, {misses(0), finds(1, 1)})}));
}

TEST_F(AtomicChecker, AnUnknownWriteCountsWhollyAndOnceOrNever) {
  const AtomicCall unknown = transfer(Fate::kUnknown);
  EXPECT_TRUE(accepts({unknown, call(11, 12, {misses(0)})}));
  EXPECT_TRUE(accepts({unknown, call(11, 12, {misses(0)}), call(13, 14, {finds(1, 5)})}));
  EXPECT_FALSE(accepts({unknown, call(11, 12, {finds(1, 5)}), call(13, 14, {misses(0)})}));
  EXPECT_FALSE(accepts({unknown, call(11, 12, {finds(0, -10), finds(1, 10)})}));
}

TEST_F(AtomicChecker, AFailedWriteNeverCounts) {
  EXPECT_FALSE(accepts({transfer(Fate::kFailed), call(11, 12, {finds(1, 5)})}));
}

TEST_F(AtomicChecker, BoundsAndConditionsDecideTheOutcome) {
  const KeyAccess bounded{.kind = KeyAccess::Kind::kAdd, .operand = -3, .bound = 7};
  EXPECT_TRUE(accepts({transfer(), call(11, 12, {bounded}, Fate::kConditionFailed)}));
  EXPECT_FALSE(accepts({transfer(), call(11, 12, {bounded})}));
  EXPECT_FALSE(accepts({call(11, 12, {bounded}, Fate::kConditionFailed)}));
  EXPECT_FALSE(accepts({transfer(), call(11, 12, {{.if_revision = 0}})}));
}

TEST_F(AtomicChecker, ARefusalNeedsAMomentAtWhichTheEarlierConditionsHold) {
  AtomicCall refused = call(2, 9, {{.if_revision = 0}, {.key = 1, .if_revision = 0, .seen = {.revision = 7}}},
                            Fate::kConditionFailed);
  refused.refused = 1;
  EXPECT_TRUE(accepts({call(1, 10, {adds(0, -5)}), call(3, 10, {adds(1, 5)}), refused}));
  EXPECT_FALSE(accepts({transfer(), refused}));
}

TEST_F(AtomicChecker, ARevisionRisesWithEachWriteAndOnlyThen) {
  const AtomicCall first = call(11, 12, {finds_revision(7)});
  EXPECT_TRUE(accepts({transfer(), first, call(13, 14, {adds(0, 1)}), call(15, 16, {finds_revision(8)})}));
  EXPECT_FALSE(accepts({transfer(), first, call(13, 14, {adds(0, 1)}), call(15, 16, {finds_revision(7)})}));
  EXPECT_FALSE(accepts({transfer(), first, call(15, 16, {finds_revision(8)})}));
}

TEST_F(AtomicChecker, AValueExpiresOnlyAfterItsTimeAndForGood) {
  const AtomicCall put = call(1, 2, {{.kind = KeyAccess::Kind::kPut, .operand = 1, .may_expire = 10}});
  EXPECT_TRUE(accepts({put, call(9, 11, {misses(0)})}));
  EXPECT_FALSE(accepts({put, call(8, 9, {misses(0)})}));
  EXPECT_FALSE(accepts({put, call(9, 11, {misses(0)}), call(12, 13, {finds(0, 1)})}));
}

TEST_F(AtomicChecker, ExcusesOnlyTheAnswersAfterALapse) {
  const std::vector<AtomicCall> torn{transfer(), call(11, 13, {finds(0, -5), misses(1)})};
  EXPECT_FALSE(check_serializable(torn, 12).has_value());
  EXPECT_TRUE(check_serializable(torn, 14).has_value());
}

}  // namespace
}  // namespace ringkv::simulation
