#include "storage/typed/entry_table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/environment/random.h"
#include "base/requests/partial_read.h"
#include "base/text.h"
#include "storage/typed/state_codec.h"
#include "storage/typed/state_reads.h"

namespace ringkv {
namespace {

using PlainEntries = std::map<std::string, Adds>;

// Makes random changes to a state and to a plain map.
class ChangedHash {
 public:
  explicit ChangedHash(uint64_t seed) : random_(seed) {}

  void change() {
    const std::string name = cat("field", random_.below(600));
    Adds adds;
    for (uint64_t actor = 1 + random_.below(actors); actor <= actors && !random_.one_in(4); actor += 3)
      adds.push_back(new_add({{actor}, {actor}}));
    const auto before = plain.find(name);
    EXPECT_EQ(state.entries.replace(name, adds), before == plain.end() ? Adds() : before->second);
    plain[name] = adds;
    if (adds.empty()) plain.erase(name);
  }

  TypedState state{.type = ValueType::kHash};
  PlainEntries plain;
  uint64_t actors = 1;

 private:
  Add new_add(const Actor& actor) {
    Add add{{actor, ++counter_}, {std::string(random_.below(40), '7'), counter_}};
    if (random_.one_in(5)) add.cell.shares.push_back({add.dot, counter_, counter_ + 1, -5});
    state.seen.raise(actor, counter_);
    return add;
  }

  SeededRandom random_;
  uint64_t counter_ = 0;
};

// The result was not spliced, because its table has nothing but changes.
ValueBytes encoded_anew(const TypedState& like, const PlainEntries& plain) {
  TypedState state{.type = like.type, .seen = like.seen};
  for (const auto& [name, adds] : plain) state.entries.replace(name, adds);
  return encode_state(state);
}

TEST(EntryTable, SplicesLikeAPlainMapThatIsEncodedAnew) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    ChangedHash hash(seed);
    for (int round = 0; round < 40; ++round) {
      if (round % 8 == 7) ++hash.actors;
      for (int i = 0; i < 1 + round % 3 * 25; ++i) hash.change();
      if (round % 4 == 0) hash.state.entries = hash.state.entries.settled();

      const ValueBytes spliced = encode_state(hash.state);

      ASSERT_TRUE(spliced == encoded_anew(hash.state, hash.plain)) << "seed " << seed << ", round " << round;
      const TypedState checked = *decode_state(ValueType::kHash, std::string(spliced));
      hash.state = *decode_state(ValueType::kHash, spliced);
      ASSERT_EQ(hash.state.entries.size(), hash.plain.size());
      ASSERT_EQ(hash.state.entries.content_bytes(), checked.entries.content_bytes());
      ASSERT_EQ(hash.state.entries.index()->offsets, checked.entries.index()->offsets);
      ASSERT_EQ(hash.state.entries.index()->uses, checked.entries.index()->uses);
    }
    for (const auto& [name, adds] : hash.plain) EXPECT_EQ(hash.state.entries.find(name), adds);
    EXPECT_NE(encode_state(hash.state).index(), nullptr) << "the states must become large";
  }
}

TEST(EntryTable, AStateWithAChangedByteIsRefusedOrReadsAndWritesWell) {
  ChangedHash hash(1);
  hash.actors = 5;
  for (int i = 0; i < 12; ++i) hash.change();
  const std::string good(encode_state(hash.state));
  SeededRandom random(1);
  int refused = 0;

  for (int round = 0; round < 5000; ++round) {
    std::string bytes = good;
    bytes[random.below(bytes.size())] = static_cast<char>(random.below(random.one_in(2) ? 4 : 256));
    Result<TypedState> state = decode_state(ValueType::kHash, bytes);
    if (!state.ok()) {
      ++refused;
      continue;
    }
    state->entries.replace(hash.plain.begin()->first, {});
    const Result<TypedState> again = decode_state(ValueType::kHash, encode_state(*state));
    ASSERT_TRUE(again.ok() && *again == *state) << "round " << round;
  }

  EXPECT_GT(refused, 500);
}

class PartialReadsOfASet : public testing::Test {
 protected:
  PartialReadsOfASet() {
    Value value{.type = ValueType::kSet};
    for (int i = 0; i < 1000; ++i) value.entries.push_back({cat("member", i)});
    state_ = state_to_read(value);
  }

  OperationResult read(const PartialRead& part) { return read_state(state_, partial_read(part)); }

  std::optional<TypedState> state_;
};

TEST_F(PartialReadsOfASet, AScanReturnsEachMemberOnceWhileOthersComeAndGo) {
  std::multiset<std::string> seen;
  int pages = 0;
  int64_t cursor = 0;
  do {
    const OperationResult page = read({.what = PartialRead::Of::kPage, .first = cursor, .count = 10});
    for (const ValueEntry& entry : page.value->entries) {
      if (entry.name.starts_with("member")) seen.insert(entry.name);
      state_->entries.replace(entry.name, {});
    }
    state_->entries.replace(cat("new", ++pages), {{{{{1}, {1}}, 1}}});
    cursor = page.number;
  } while (cursor != 0);

  EXPECT_EQ(seen.size(), 1000U);
  EXPECT_EQ(std::set(seen.begin(), seen.end()).size(), 1000U);
  EXPECT_GE(pages, 100);
}

TEST_F(PartialReadsOfASet, ASampleHasDistinctMembersAndMayHaveAnyOfThem) {
  std::set<std::string> ever;
  for (int64_t seed = 0; seed < 200; ++seed) {
    const OperationResult sample = read({.what = PartialRead::Of::kSample, .first = seed, .count = 100});
    std::set<std::string> names;
    for (const ValueEntry& entry : sample.value->entries) names.insert(entry.name);
    ASSERT_EQ(names.size(), 100U);
    ever.merge(names);
  }

  EXPECT_EQ(ever.size(), 1000U);
  EXPECT_EQ(read({.what = PartialRead::Of::kSample, .count = 5000}).value->entries.size(), 1000U);
}

}  // namespace
}  // namespace ringkv
