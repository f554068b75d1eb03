#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <random>
#include <string>
#include <vector>

#include "storage/record/record_codec.h"
#include "storage/typed/apply_update.h"
#include "storage/typed/state_codec.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

using namespace std::string_literals;

constexpr int64_t kLargest = std::numeric_limits<int64_t>::max();
constexpr uint64_t kTypedNowMs = 1000;

// One life of one owner of a key. It stamps as the replica does.
class TypedOwner {
 public:
  explicit TypedOwner(uint64_t number) : actor_{{number}, {number}} {}

  std::vector<OperationResult> update(const std::vector<Operation>& operations) {
    const HybridTime time = next_time(now_ms * 1000, record.context, nullptr, {});
    const Dot dot{actor_, counter_ + 1};
    record.context.vector.read_marks_by(retired);
    const Mark mark = retired == nullptr ? Mark() : retired->head();
    Result<AppliedUpdate> applied = apply_update({operations, true}, record,
                                                 {dot, time, now_ms, 0, bucket_ttl_ms, conflict, retired,
                                                  mark, mark ? retired->before(mark) : Mark()});
    EXPECT_EQ(applied.status(), Status());
    if (applied->outcome.written) {
      ++counter_;
      record =
          stamped(record, {{dot, applied->kind, time, applied->expires_at_ms, applied->value}, {}}, conflict);
    }
    return applied->outcome.results;
  }
  OperationResult apply(const Operation& operation) { return update({operation}).at(0); }
  void hear(const TypedOwner& other) { record = merge(record, other.record); }

  std::string shown() const {
    const std::optional<Value> value = *joined_value(record, now_ms);
    return value ? shown_value(*value) : "absent";
  }
  uint64_t expiry() const { return (*joined_value(record, now_ms))->expires_at_ms; }

  Record record;
  uint64_t now_ms = kTypedNowMs;
  uint64_t bucket_ttl_ms = 0;
  Conflict conflict = Conflict::kSiblings;
  const RetiredBoots* retired = nullptr;  // The owner has closed all of it.

 private:
  Actor actor_;
  uint64_t counter_ = 0;
};

class TypedValues : public testing::Test {
 protected:
  void meet() {
    a_.hear(b_);
    b_.hear(a_);
  }

  TypedOwner a_{1};
  TypedOwner b_{2};
};

// Both owners hold two siblings of retired boots. The first expires, and the second has put that off.
class SiblingsOfRetiredBoots : public TypedValues {
 protected:
  void write_siblings(const Operation& first, const Operation& second) {
    TypedOwner early(8);
    TypedOwner late(9);
    early.update({first, Operation::expire(std::chrono::milliseconds(500))});
    late.now_ms += 1;
    late.update({second, Operation::expire(std::chrono::hours(1))});
    retired_.add({{}, {{{8}, {8}}, {{9}, {9}}}});
    retired_.add({retired_.head(), {}});
    for (TypedOwner* owner : {&a_, &b_}) {
      owner->hear(early);
      owner->hear(late);
      owner->retired = &retired_;
    }
  }
  size_t shares() const { return state_of(a_.record.versions.at(0))->cell.shares.size(); }

  RetiredBoots retired_;
};

TEST_F(SiblingsOfRetiredBoots, AreFoldedByTwoOwnersAndCountOnce) {
  write_siblings(Operation::increment(1), Operation::increment(10));
  a_.apply(Operation::increment(100));
  b_.apply(Operation::increment(1000));
  EXPECT_EQ(shares(), 2U);

  meet();

  EXPECT_EQ(a_.shown(), "1111");
}

TEST_F(SiblingsOfRetiredBoots, KeepTheIncrementsThatOnlyOneOwnerSawInTime) {
  write_siblings(Operation::increment(1), Operation::increment(10));
  b_.apply(Operation::increment(100));
  a_.now_ms += 1000;
  a_.apply(Operation::increment(1000));
  a_.apply(Operation::increment(1000));

  meet();

  EXPECT_EQ(a_.shown(), "2111");
}

TEST_F(SiblingsOfRetiredBoots, KeepTheMembersThatOnlyOneOwnerSawInTime) {
  write_siblings(Operation::set_add("early"), Operation::set_add("late"));
  b_.apply(Operation::set_add("b"));
  a_.now_ms += 1000;
  a_.apply(Operation::set_add("a"));
  a_.apply(Operation::set_add("a"));

  meet();

  EXPECT_EQ(a_.shown(), R"(["a","b","early","late"])");
}

TEST_F(SiblingsOfRetiredBoots, AreFoldedAfterTheNextBatchThoughOneHadExpired) {
  write_siblings(Operation::increment(1), Operation::increment(10));
  a_.now_ms += 1000;
  a_.apply(Operation::increment(100));
  retired_.add({retired_.head(), {}});

  EXPECT_EQ(a_.apply(Operation::increment(100)).number, 210);

  EXPECT_TRUE(is_mark(state_of(a_.record.versions.at(0))->cell.shares.at(0).first.actor));
}

TEST_F(TypedValues, ConcurrentIncrementsCountOnceOnTopOfASet) {
  a_.apply(Operation::set("5"));
  EXPECT_EQ(a_.record.versions.at(0).kind, VersionKind::kValue);
  EXPECT_EQ(a_.apply(Operation::increment()).number, 6);
  meet();
  a_.apply(Operation::increment(10));
  b_.apply(Operation::increment(100));
  meet();

  EXPECT_EQ(a_.record.versions.size(), 2U);
  EXPECT_EQ(b_.shown(), "116");
  EXPECT_EQ(b_.apply(Operation::increment(-16)).number, 100);
  EXPECT_EQ(b_.record.versions.size(), 1U);
}

TEST_F(TypedValues, ASetAndAnIncrementInOneUpdateBothCountAfterAJoin) {
  b_.apply(Operation::increment(100));
  meet();
  b_.apply(Operation::expire(std::chrono::hours(1)));
  EXPECT_EQ(a_.update({Operation::set("5"), Operation::increment()}).at(1).number, 6);
  meet();

  EXPECT_EQ(b_.shown(), "6");
}

TEST_F(TypedValues, OnlyTheShortestDecimalFormIsAnInteger) {
  for (const char* text : {"", "01", "+1", "-0", " 1", "1 ", "1.0", "9223372036854775808"}) {
    a_.apply(Operation::set(text));
    EXPECT_EQ(a_.apply(Operation::increment()).fault, OperationFault::kNotAnInteger) << text;
    EXPECT_EQ(a_.shown(), text);
  }
}

TEST_F(TypedValues, AJoinedSumPast64BitsIsShownAndTakesOnlyWhatBringsItBack) {
  a_.apply(Operation::increment(kLargest));
  EXPECT_EQ(a_.apply(Operation::increment()).fault, OperationFault::kOverflow);
  b_.apply(Operation::increment(kLargest));
  meet();

  EXPECT_EQ(a_.shown(), "18446744073709551614");
  EXPECT_EQ(a_.apply(Operation::increment(-1)).fault, OperationFault::kOverflow);
  EXPECT_EQ(a_.apply(Operation::increment(-kLargest)).number, kLargest);
}

TEST_F(TypedValues, ARemovalTakesOnlyTheAddsThatItSaw) {
  a_.update({Operation::set_add("again"), Operation::set_add("gone"), Operation::set_add("kept")});
  meet();
  a_.update({Operation::set_remove("again"), Operation::set_remove("gone")});
  EXPECT_EQ(b_.apply(Operation::set_add("again")).number, 0);
  meet();

  EXPECT_EQ(a_.shown(), R"(["again","kept"])");
}

TEST_F(TypedValues, ASetThatConcurrentRemovalsEmptiedIsAbsentAndStaysEmpty) {
  a_.update({Operation::set_add("x"), Operation::set_add("y")});
  meet();
  TypedOwner late{3};
  late.hear(a_);
  late.apply(Operation::set_add("w"));
  a_.apply(Operation::set_remove("x"));
  b_.apply(Operation::set_remove("y"));
  meet();

  EXPECT_EQ(a_.shown(), "absent");
  a_.apply(Operation::set_add("z"));
  a_.hear(late);
  EXPECT_EQ(a_.shown(), R"(["w","z"])");
}

TEST_F(TypedValues, FieldsMergeOneByOne) {
  a_.update({Operation::hash_set("name", "old"), Operation::hash_increment("visits", 1)});
  meet();
  a_.update({Operation::hash_set("name", "earlier"), Operation::hash_increment("visits", 10)});
  b_.now_ms += 1;
  b_.update({Operation::hash_set("name", "later\xff"), Operation::hash_increment("visits", 100)});
  meet();

  EXPECT_EQ(a_.shown(), "{\"name\":\"later\xef\xbf\xbd\",\"visits\":\"111\"}");
  EXPECT_EQ(a_.apply(Operation::read()).value->entries.at(0).value, "later\xff");
}

TEST_F(TypedValues, ATouchDoesNotUndoAConcurrentSet) {
  a_.apply(Operation::set("old"));
  meet();
  a_.apply(Operation::set("new"));
  b_.now_ms += 1;
  b_.apply(Operation::expire(std::chrono::seconds(5)));
  meet();

  EXPECT_EQ(a_.shown(), "new");
  EXPECT_EQ(a_.expiry(), kTypedNowMs + 5001);
}

TEST_F(TypedValues, TheBucketsTtlAppliesWhereAKeyIsMadeAndUpdatesKeepIt) {
  a_.bucket_ttl_ms = 50;
  a_.apply(Operation::increment());
  a_.now_ms += 49;
  EXPECT_EQ(a_.apply(Operation::increment()).number, 2);
  EXPECT_EQ(a_.expiry(), kTypedNowMs + 50);
  a_.now_ms += 1;

  EXPECT_EQ(a_.apply(Operation::increment()).number, 1);
}

TEST_F(TypedValues, AnOperationWithAFaultChangesNothing) {
  a_.apply(Operation::hash_set("f", "v"));
  const Record before = a_.record;
  const Operation too_large{.kind = Operation::Kind::kHashSet,
                            .entries = {{"f", "w"}, {"g", std::string(kValueEntriesBytesMax, 'x')}}};

  const std::vector<OperationResult> results =
      a_.update({too_large, Operation::set_add("m"), Operation::hash_increment("f"),
                 Operation::set("v", {Expiry::Kind::kAfter, kLargest}), Operation::read()});

  EXPECT_EQ(results.at(0).fault, OperationFault::kTooLarge);
  EXPECT_EQ(results.at(1).fault, OperationFault::kWrongType);
  EXPECT_EQ(results.at(2).fault, OperationFault::kNotAnInteger);
  EXPECT_EQ(results.at(3).fault, OperationFault::kInvalidExpiry);
  EXPECT_EQ(results.at(4).value->entries, (std::vector<ValueEntry>{{"f", "v"}}));
  EXPECT_EQ(a_.record, before);
}

TEST_F(TypedValues, AJoinMayExceedTheLimitAndThenOnlyShrinks) {
  for (TypedOwner* owner : {&a_, &b_}) {
    Operation add{.kind = Operation::Kind::kSetAdd};
    for (size_t i = 0; i < kValueEntriesMax; ++i)
      add.entries.push_back({(owner == &a_ ? "a" : "b") + std::to_string(i)});
    EXPECT_EQ(owner->apply(add).number, int64_t{kValueEntriesMax});
  }
  meet();

  EXPECT_EQ(a_.apply(Operation::set_add("c")).fault, OperationFault::kTooLarge);
  EXPECT_EQ(a_.apply(Operation::set_remove("b0")).number, 1);
  EXPECT_EQ(a_.apply(Operation::read()).value->entries.size(), 2 * kValueEntriesMax - 1);
}

TEST_F(TypedValues, ALastWriterWinsBucketGetsOnlyPlainValues) {
  a_.conflict = Conflict::kLastWriterWins;
  EXPECT_EQ(a_.apply(Operation::increment()).fault, OperationFault::kLastWriterWins);
  a_.apply(Operation::set("v"));
  a_.apply(Operation::expire(std::chrono::seconds(1)));

  EXPECT_EQ(a_.record.versions.at(0).kind, VersionKind::kValue);
  EXPECT_EQ(a_.expiry(), kTypedNowMs + 1000);
}

TEST_F(TypedValues, TheLargestStringCanGetAnExpiry) {
  a_.apply(Operation::set(std::string(kValueBytesMax, 'x')));
  EXPECT_EQ(a_.apply(Operation::append("x")).fault, OperationFault::kTooLarge);
  a_.apply(Operation::expire(std::chrono::seconds(1)));

  std::string bytes;
  encode_record(a_.record, {}, 0, bytes);
  EXPECT_TRUE(within_limits(a_.record));
  EXPECT_TRUE(*decode_record(bytes) == a_.record);
}

// Owners restart and hear old records in any order. Each increment is another power of two.
TEST(TypedValuesAtRandom, NoIncrementOrAddIsLostOrCountedTwice) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    uint64_t lives = 3;
    std::vector<TypedOwner> owners = {TypedOwner(1), TypedOwner(2), TypedOwner(3)};
    std::vector<TypedOwner> sent;
    constexpr int kSteps = 40;
    for (int step = 0; step < kSteps; ++step) {
      TypedOwner& owner = owners[random() % owners.size()];
      if (random() % 8 == 0) owner = TypedOwner(++lives);
      while (!sent.empty() && random() % 2 == 0) owner.hear(sent[random() % sent.size()]);
      owner.now_ms = kTypedNowMs + random() % 10;
      owner.update({Operation::hash_increment("sum", int64_t{1} << step),
                    Operation::hash_set(std::to_string(step), "")});
      sent.push_back(owner);
    }
    std::shuffle(sent.begin(), sent.end(), random);
    TypedOwner last(0);
    for (const TypedOwner& one : sent) last.hear(one);

    const std::vector<ValueEntry> entries = last.apply(Operation::read()).value->entries;
    ASSERT_EQ(entries.size(), kSteps + 1U) << seed;
    ASSERT_EQ(entries.back().value, std::to_string((int64_t{1} << kSteps) - 1)) << seed;
  }
}

// These bytes must open in every later release.
std::string format_2_record() {
  const std::string actor = "\x01\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\0"s;
  const std::string cell =
      "\x01"
      "5"
      "\x0a\x01\0\x03\x03\x14\xfe"s +
      std::string(15, '\xff');  // 5, and a share of -2
  const std::string counter = "\0\x01"s + actor + cell;
  const std::string hash = "\x07\x01"s + actor +
                           "\x01\0\x04\x01\x01"
                           "f"
                           "\x01\0\x04"s +
                           cell;
  const std::string set = "\0\x01"s + actor +
                          "\x01\0\x05\x01\x01"
                          "m"
                          "\x01\0\x05"s;
  const std::string head = "\x02"s + std::string(16, '\0') + "\0\x16\0\0\0\0\0\0\0\0\x01"s + actor +
                           "\x01\0\x05\x03\0\x03\0\x04\0\x05"s;
  const auto size = [](const std::string& state) { return static_cast<char>(state.size()); };
  return head + "\x40\x02" + size(counter) + "\x80\x01" + size(hash) + "\xc0\0"s + size(set) + counter +
         hash + set;
}

TEST(RecordFormat2, TheFixtureOpensAndIsWrittenTheSame) {
  const Result<Record> record = decode_record(format_2_record());
  ASSERT_EQ(record.status(), Status());

  std::vector<std::string> shown;
  for (const Version& version : record->versions) {
    shown.push_back(view_of(version).value);
    EXPECT_EQ(encode_state(*state_of(version)), version.value);
  }
  EXPECT_EQ(shown, (std::vector<std::string>{"3", R"({"f":"3"})", R"(["m"])"}));
  EXPECT_EQ((*joined_value(*record, 0))->type, ValueType::kSet);  // the latest version's type wins
  std::string bytes;
  encode_record(*record, {}, 0, bytes);
  EXPECT_EQ(bytes, format_2_record());
}

TEST(RecordFormat2, FormatOneHasNoTypedVersionsAndACutStateIsRefused) {
  std::string bytes = format_2_record();
  const Record record = *decode_record(bytes);
  bytes[0] = 1;
  EXPECT_EQ(decode_record(bytes).status().code(), StatusCode::kCorruption);

  for (const Version& version : record.versions) {
    for (size_t size = 0; size < version.value.size(); ++size)
      EXPECT_EQ(decode_state(type_of(version.kind), std::string(version.value.view().substr(0, size)))
                    .status()
                    .code(),
                StatusCode::kCorruption);
  }
}

TEST(TypedJoin, AnAddThatOnlyAnUnknownMarkCoversStaysOnce) {
  const Add add{{{{1}, {1}}, 1}};
  Record record;
  for (const uint64_t writer : {2, 3}) {
    TypedState state{.type = ValueType::kSet};
    state.entries.replace("m", {add});
    state.seen.raise({NodeId(), Boot{7}}, 1);
    record.versions.push_back({{{{writer}, {writer}}, 1}, VersionKind::kSet, writer, 0, encode_state(state)});
  }
  const TypedState joined = **joined_state(record, kTypedNowMs);
  EXPECT_EQ(joined.entries.find("m"), std::vector<Add>{add});
  EXPECT_EQ(decode_state(ValueType::kSet, encode_state(joined)).status(), Status());
}

}  // namespace
}  // namespace ringkv
