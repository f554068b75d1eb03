// Right and wrong histories of one key. They also test key_model.h.
#include "tools/simulation/checkers/order_checker.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace ringkv::simulation {
namespace {

class OrderChecker : public testing::Test {
 protected:
  using Kind = KeyCall::Kind;
  using Port = KeyCall::Port;
  using Refusal = KeyCall::Refusal;
  using Values = std::vector<std::string>;
  using Calls = std::vector<KeyCall>;

  static KeyCall at(int from_ms, int to_ms, KeyCall call) {
    call.invoked = Time() + std::chrono::milliseconds(from_ms);
    call.completed = Time() + std::chrono::milliseconds(to_ms);
    return call;
  }
  static KeyCall blind_put(const std::string& value) { return {.kind = Kind::kPut, .value = value}; }
  static KeyCall put(const std::string& value) {
    return {.kind = Kind::kPut, .value = value, .reads_first = true};
  }
  static KeyCall put_over(const Values& seen, const std::string& value) {
    return {.kind = Kind::kPut, .value = value, .context = KeyCall::Shown{seen}};
  }
  static KeyCall plain_delete() { return {.kind = Kind::kDelete}; }
  static KeyCall update(Kind kind, const std::string& value, int64_t number, Port port = Port::kLibrary) {
    return {.kind = kind, .port = port, .value = value, .answer = {.number = number}};
  }
  static KeyCall expire(uint64_t days, int64_t number = 1) {
    return {.kind = Kind::kExpire, .expiry_days = days, .answer = {.number = number}};
  }
  static KeyCall refused(Kind kind, Refusal refusal) {
    return {.kind = kind, .value = "1", .answer = {refusal}};
  }
  static KeyCall get(const Values& values, uint64_t days = 0) {
    return {.answer = {.values = values, .expiry_days = days}};
  }
  static KeyCall redis_get(const std::string& value) {
    return {.port = Port::kRedis, .answer = {.values = Values{value}}};
  }

  // The calls of `then` follow each other, long after those of `calls`.
  static bool fits(Calls calls, const Calls& then = {}, bool last_writer_wins = false) {
    int now_ms = 1000;
    for (const KeyCall& call : then) {
      calls.push_back(at(now_ms, now_ms + 1, call));
      now_ms += 1000;
    }
    return !check_order(std::move(calls), last_writer_wins);
  }
  static bool fits_lww(const Calls& calls, const Calls& then) { return fits(calls, then, true); }

  const Calls siblings_ = {at(0, 1, put_over({}, "10")), at(2, 3, put_over({}, "20"))};
};

TEST_F(OrderChecker, FindsADeleteThatAnExpireHasUndone) {
  const Calls race = {at(0, 1, put("a")), at(2, 5, plain_delete()), at(3, 6, expire(1))};

  EXPECT_TRUE(fits(race, {get({})}));
  EXPECT_FALSE(fits(race, {get({"a"}, 1)}));
  EXPECT_TRUE(fits_lww(race, {get({})}));
  EXPECT_FALSE(fits_lww(race, {get({"a"}, 1)}));
}

TEST_F(OrderChecker, FindsAPutThatAnExpireHasUndone) {
  const Calls race = {at(0, 1, put("a")), at(2, 5, put("b")), at(3, 6, expire(1))};

  EXPECT_TRUE(fits_lww(race, {get({"b"})}));
  EXPECT_TRUE(fits_lww(race, {get({"b"}, 1)}));
  EXPECT_FALSE(fits_lww(race, {get({"a"}, 1)}));
  EXPECT_FALSE(fits(race, {get({"a", "b"}, 1)}));
}

TEST_F(OrderChecker, RespectsRealTime) {
  EXPECT_TRUE(fits_lww({at(0, 2, put("a")), at(2, 3, put("b"))}, {get({"a"})}));
  EXPECT_FALSE(fits_lww({at(0, 1, put("a")), at(2, 3, put("b"))}, {get({"a"})}));
  EXPECT_FALSE(fits({at(0, 1, get({"a"})), at(2, 3, put("a"))}));
}

TEST_F(OrderChecker, LetsAPutMissOnlyConcurrentPuts) {
  EXPECT_TRUE(fits({at(0, 3, put("a")), at(2, 5, put("b"))}, {get({"a", "b"})}));
  EXPECT_FALSE(fits({at(0, 1, put("a")), at(2, 5, put("b"))}, {get({"a", "b"})}));
  EXPECT_FALSE(fits({at(0, 3, update(Kind::kSet, "a", 1)), at(2, 5, put("b"))}, {get({"a", "b"})}));
  EXPECT_FALSE(fits_lww({at(0, 3, put("a")), at(2, 5, put("b"))}, {get({"a", "b"})}));
}

TEST_F(OrderChecker, LetsABlindPutMissAPutThatHasJustEnded) {
  EXPECT_TRUE(fits({at(0, 1, put("a")), at(2, 5, blind_put("b"))}, {get({"a", "b"})}));
  EXPECT_FALSE(fits({at(0, 1, put("a"))}, {blind_put("b"), get({"a", "b"})}));
}

TEST_F(OrderChecker, LetsNoPutMissAnotherAfterTheFirstUpdate) {
  const KeyCall first = at(0, 1, update(Kind::kSet, "first", 1));

  EXPECT_TRUE(fits({first, at(2, 5, put("a")), at(3, 6, blind_put("b"))}, {get({"a"})}));
  EXPECT_FALSE(fits({first, at(2, 5, put("a")), at(3, 6, blind_put("b"))}, {get({"a", "b"})}));
}

TEST_F(OrderChecker, LetsAContextReplaceExactlyWhatItHasSeen) {
  EXPECT_TRUE(fits(siblings_, {expire(1), put_over({"10"}, "30"), get({"20", "30"}, 1)}));
  EXPECT_FALSE(fits(siblings_, {expire(1), put_over({"10"}, "30"), get({"10", "20", "30"}, 1)}));
  EXPECT_FALSE(fits(siblings_, {put_over({"10"}, "30"), get({"30"})}));
  EXPECT_TRUE(fits(siblings_, {{.kind = Kind::kDelete, .context = KeyCall::Shown{{"20"}}}, get({"10"})}));
  EXPECT_TRUE(fits_lww(siblings_, {put_over({"10"}, "30"), get({"30"})}));
}

TEST_F(OrderChecker, LetsNoContextHideAnUpdate) {
  const Calls appended = {at(0, 1, put("a")), at(4, 5, update(Kind::kAppend, "b", 2))};
  KeyCall stale = put_over({"a"}, "c");
  EXPECT_FALSE(fits(appended, {stale, get({"c"})}));
  EXPECT_TRUE(fits(appended, {stale, get({"ab", "c"})}));

  stale.answer.refusal = Refusal::kStaleContext;
  EXPECT_TRUE(fits(appended, {stale, get({"ab"})}));
  EXPECT_FALSE(fits(appended, {stale, get({"c"})}));
  EXPECT_FALSE(fits({at(0, 1, put("a")), at(4, 5, put("b"))}, {stale}));

  stale.context = {{"ab"}, Time() + std::chrono::milliseconds(6)};
  EXPECT_FALSE(fits(appended, {stale}));
}

TEST_F(OrderChecker, KeepsAllSiblingsWhenTheExpiryChanges) {
  EXPECT_TRUE(fits(siblings_, {expire(0, 0), expire(2), get({"10", "20"}, 2), expire(0), get({"10", "20"})}));
  EXPECT_FALSE(fits(siblings_, {expire(2), get({"20"}, 2)}));
  EXPECT_FALSE(fits(siblings_, {expire(2), get({"10", "20"})}));
}

TEST_F(OrderChecker, LeavesNoSiblingAfterASetOrARemoval) {
  EXPECT_TRUE(fits(siblings_, {update(Kind::kSet, "a", 1), get({"a"})}));
  EXPECT_TRUE(fits(siblings_, {update(Kind::kRemove, "", 1), get({})}));
  EXPECT_FALSE(fits(siblings_, {update(Kind::kRemove, "", 1), get({"10"})}));
  EXPECT_FALSE(fits(siblings_, {plain_delete(), get({"10"})}));
}

TEST_F(OrderChecker, RefusesAnUpdateThatNeedsTheValueOfSiblings) {
  EXPECT_TRUE(fits(siblings_, {refused(Kind::kIncrement, Refusal::kTooManySiblings), get({"10", "20"})}));
  EXPECT_FALSE(fits(siblings_, {update(Kind::kIncrement, "1", 21)}));
  EXPECT_FALSE(fits({}, {put("10"), refused(Kind::kIncrement, Refusal::kTooManySiblings)}));
}

TEST_F(OrderChecker, ShowsTheLatestSiblingToRedisClients) {
  EXPECT_TRUE(
      fits(siblings_, {redis_get("20"), update(Kind::kIncrement, "1", 21, Port::kRedis), get({"21"})}));
  EXPECT_FALSE(fits(siblings_, {redis_get("10")}));
}

TEST_F(OrderChecker, LetsOnlyOneCallerMeetACondition) {
  KeyCall first = at(0, 3, update(Kind::kSet, "a", 1));
  KeyCall second = at(1, 4, update(Kind::kSet, "b", 1));
  first.condition = second.condition = KeyCall::Condition::kIfAbsent;
  EXPECT_FALSE(fits({first, second}));

  second.answer.number = 0;
  EXPECT_TRUE(fits({first, second}, {get({"a"})}));
}

TEST_F(OrderChecker, FollowsTypedValues) {
  EXPECT_TRUE(fits({}, {update(Kind::kIncrement, "5", 5), update(Kind::kAppend, "x", 2),
                        refused(Kind::kIncrement, Refusal::kNotAnInteger), get({"5x"})}));
  EXPECT_TRUE(fits({}, {update(Kind::kAddMember, "m", 1), refused(Kind::kAppend, Refusal::kWrongType),
                        get({R"(["m"])"}), update(Kind::kRemoveMember, "m", 1), get({})}));
  EXPECT_FALSE(
      fits({at(0, 3, update(Kind::kIncrement, "1", 1)), at(1, 4, update(Kind::kIncrement, "1", 1))}));
}

TEST_F(OrderChecker, LetsGetsDisagreeAboutConcurrentPutsOnlyUntilTheFirstUpdate) {
  Calls calls = {at(10, 20, put("a")), at(10, 20, put("b")), at(11, 19, get({"a"})), at(11, 19, get({"b"}))};
  EXPECT_TRUE(fits(calls, {get({"a", "b"})}));

  calls.push_back(at(0, 1, update(Kind::kSet, "c", 1)));
  EXPECT_FALSE(fits(calls, {get({"a", "b"})}));
}

TEST_F(OrderChecker, LetsADeleteMissAConcurrentPutOnlyUntilTheFirstUpdate) {
  Calls calls = {at(2, 3, put("a")), at(10, 20, plain_delete()), at(11, 12, put_over({}, "b")),
                 at(13, 14, get({"a", "b"}))};
  EXPECT_TRUE(fits(calls, {get({"b"})}));

  calls.push_back(at(0, 1, update(Kind::kSet, "c", 1)));
  EXPECT_FALSE(fits(calls, {get({"b"})}));
}

TEST_F(OrderChecker, MarksTheAnswerThatNoOrderExplains) {
  const std::string text = check_order({at(0, 1, put("a")), at(2, 3, get({"b"}))}, false).value_or("");

  EXPECT_NE(text.find("put a after a read -> ok\n    > "), std::string::npos) << text;
  EXPECT_TRUE(text.ends_with("get -> (b)")) << text;
}

}  // namespace
}  // namespace ringkv::simulation
