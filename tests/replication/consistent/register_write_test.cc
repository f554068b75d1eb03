#include "replication/consistent/register_write.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>

#include "base/requests/revision_context.h"

namespace ringkv {
namespace {

constexpr KeyTag kRegisterTag{9};
constexpr Dot kRegisterDot{{NodeId{1}, Boot{1}}, 50};
constexpr uint64_t kRegisterNowMs = 1000;

Result<RegisterWrite> register_write(ClientPut put) {
  put.key = "k";
  return decode_register_write(put, {.name = "b", .conflict = BucketConflict::kConsistent}, kRegisterTag,
                               kRegisterNowMs * 1000, {});
}

Version state_at(uint64_t revision, std::string value, uint64_t expires_at_ms = 0) {
  return {.time = revision,
          .expires_at_ms = expires_at_ms,
          .value = std::move(value),
          .revision = revision,
          .owner_mark = 1};
}

WriteEffect effect_of_write(ClientPut put, const std::optional<Version>& found) {
  return apply_write(*register_write(std::move(put)), unchanged_state(found, 50, kRegisterNowMs), 50,
                     kRegisterNowMs);
}

TEST(RegisterWrite, GetsTheBallotAsItsRevisionIfItsConditionHolds) {
  const WriteEffect effect =
      effect_of_write({.change = PutValue{"new"}, .if_revision = 7}, state_at(7, "old"));
  EXPECT_EQ(effect.verdict.revision, 50U);
  EXPECT_EQ(effect.next.value().value, "new");
  EXPECT_EQ(effect.next.value().revision, 50U);
}

TEST(RegisterWrite, AFalseConditionNamesThePresentRevisionAndChangesNothing) {
  const WriteEffect effect = effect_of_write({.change = PutValue{"new"}, .context = ""}, state_at(7, "old"));
  EXPECT_EQ(effect.verdict.status.code(), StatusCode::kConditionFailed);
  EXPECT_EQ(effect.verdict.status.revision(), 7U);
  EXPECT_FALSE(effect.next);
}

TEST(RegisterWrite, AnExpiredValueIsAbsentAndBecomesAMarkerWithItsRevision) {
  const Version expired = state_at(7, "old", kRegisterNowMs);
  EXPECT_TRUE(effect_of_write({.change = PutValue{"new"}, .if_revision = 0}, expired).next);
  EXPECT_EQ(unchanged_state(expired, 50, kRegisterNowMs),
            (Version{.expires_at_ms = kMarkerExpiryMs, .revision = 7}));
}

// Otherwise the retry of an expired put would get the receipt of a delete, with revision 0.
TEST(RegisterWrite, OnlyTheMarkerOfADeleteKeepsItsOperationId) {
  Version found = state_at(7, "old", kRegisterNowMs);
  found.operation = {3, 4};
  EXPECT_EQ(unchanged_state(found, 50, kRegisterNowMs).operation, OperationId());
  found.expires_at_ms = kMarkerExpiryMs;
  EXPECT_EQ(unchanged_state(found, 50, kRegisterNowMs).operation, found.operation);
}

TEST(RegisterWrite, ADeleteWritesAMarkerAndShowsRevisionZero) {
  const WriteEffect effect = effect_of_write({.change = Delete()}, state_at(7, "old"));
  EXPECT_EQ(effect.verdict.revision, 0U);
  EXPECT_EQ(effect.next,
            (Version{.dot = kRegisterDot, .time = 50, .expires_at_ms = kMarkerExpiryMs, .revision = 50}));
}

TEST(RegisterWrite, ACounterStaysAPlainStringWithItsExpiry) {
  const WriteEffect effect = effect_of_write(
      {.change = EncodedUpdate{encode_update({Operation::increment(2)}, false)}}, state_at(7, "40", 5000));
  EXPECT_EQ(effect.next,
            (Version{.dot = kRegisterDot, .time = 50, .expires_at_ms = 5000, .value = "42", .revision = 50}));
}

TEST(RegisterWrite, RefusesAContextThatContradictsTheCondition) {
  const std::string context = encode_revision_context(7, kRegisterTag);
  EXPECT_EQ(register_write({.context = context, .if_revision = 7})->if_revision, 7U);
  EXPECT_EQ(register_write({.context = context, .if_revision = 8}).status().code(),
            StatusCode::kInvalidArgument);
}

WriteEffect effect_of_bounded(const std::vector<Operation>& operations, const std::optional<Version>& found) {
  return effect_of_write({.change = EncodedUpdate{encode_update(operations, /*keep_going=*/true)}}, found);
}

TEST(RegisterWrite, ABoundSeesTheEarlierOperationsAndIncludesItsLimit) {
  const std::vector<Operation> take = {Operation::increment(-1), Operation::at_least(0),
                                       Operation::at_most(0)};
  EXPECT_EQ(effect_of_bounded(take, state_at(7, "1")).next.value().value, "0");
  for (const char* stock : {"0", "2"}) {
    const WriteEffect effect = effect_of_bounded(take, state_at(7, stock));
    EXPECT_EQ(effect.verdict.status.code(), StatusCode::kConditionFailed);
    EXPECT_EQ(effect.verdict.status.reason(), StatusReason::kOutOfBounds);
    EXPECT_EQ(effect.verdict.status.revision(), 7U);
    EXPECT_FALSE(effect.next);
  }
}

TEST(RegisterWrite, ABoundTakesWhatIsAbsentForZeroAndReturnsTheNumber) {
  const WriteEffect effect = effect_of_bounded({Operation::at_most(0), Operation::hash_increment("a", 3),
                                                Operation::at_least(1, "a"), Operation::at_most(0, "b")},
                                               {});
  EXPECT_EQ(decode_outcome(effect.verdict.outcome)->results,
            (std::vector<OperationResult>{{}, {.number = 3}, {.number = 3}, {}}));
  EXPECT_FALSE(effect_of_bounded({Operation::at_least(0)}, {}).next);
}

TEST(RegisterWrite, ABoundThatFindsNoNumberIsNotSkipped) {
  for (const Operation& bound : {Operation::at_least(0), Operation::at_least(0, "field")}) {
    const WriteEffect effect = effect_of_bounded({Operation::append("x"), bound}, state_at(7, "1"));
    EXPECT_EQ(effect.verdict.status.code(), StatusCode::kInvalidArgument);
    EXPECT_FALSE(effect.next);
  }
}

}  // namespace
}  // namespace ringkv
