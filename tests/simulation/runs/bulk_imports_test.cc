// These tests check what a run of imports writes, when it is answered, and when it is refused.
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "base/requests/run_limits.h"
#include "base/requests/update_codec.h"
#include "tests/simulation/runs/run_ring.h"

namespace ringkv::simulation {
namespace {

const RunRing::Keys kOnlyImported{RunRing::kImported};

size_t copies_in(const RunRing::Answer& answer) {
  const auto* receipt = answer->has_value() ? std::get_if<PutReceipt>(&(*answer)->body) : nullptr;
  return receipt == nullptr ? 0 : receipt->acks.size();
}

TEST(BulkImports, ReplaceValuesSiblingsTombstonesAndTypedValues) {
  using Change = ringkv::Operation;
  RunRing ring;
  const RunRing::Keys keys = ring.new_keys(6);
  const auto update = [&](const std::string& key, const Change& change) {
    return ring.write('1', {.key = key, .change = EncodedUpdate{encode_update({change}, false)}});
  };
  for (const size_t i : {0, 1, 2})
    ASSERT_EQ(ring.write('2', {.key = keys[i], .change = PutValue{"old"}}), Status());
  ASSERT_EQ(ring.write('3', {.key = keys[1], .change = PutValue{"sibling"}, .context = ""}), Status());
  ASSERT_EQ(ring.write('3', {.key = keys[2], .change = Delete()}), Status());
  ASSERT_EQ(update(keys[3], Change::increment(7)), Status());
  ASSERT_EQ(update(keys[4], Change::hash_set("field", "old")), Status());

  ASSERT_EQ(ring.write('4', RunRing::run_of(keys)), Status());

  for (const char owner : {'1', '2', '3'}) {
    for (const std::string& key : keys) EXPECT_EQ(ring.held_by(owner, key), kOnlyImported) << owner << key;
  }
}

TEST(BulkImports, KeepSiblingsAndReplaceAHashAsAWhole) {
  RunRing ring;
  const RunRing::Keys keys = ring.new_keys(2);
  const std::string old_field = encode_update({ringkv::Operation::hash_set("old", "1")}, false);
  ASSERT_EQ(ring.write('1', {.key = keys[1], .change = EncodedUpdate{old_field}}), Status());
  const WholeKey hash{
      .key = keys[1], .siblings = {{""}}, .type = ValueType::kHash, .entries = {{"new", "2"}}};

  ASSERT_EQ(ring.write('1', RunRing::run_of_whole({{.key = keys[0], .siblings = {{"a"}, {"b"}}}, hash})),
            Status());

  EXPECT_EQ(ring.held_by('3', keys[0]), (RunRing::Keys{"a", "b"}));
  const ClientReply got = ring.ask_in("123", '2', ClientGet{.bucket = ring.bucket(), .key = keys[1]});
  EXPECT_EQ(std::get<GetResult>(got.body).entries, hash.entries);
}

TEST(BulkImports, FailIfTheirStamperHasMissedAnAcknowledgedWrite) {
  RunRing ring;
  ASSERT_EQ(ring.write('2', {.key = "k", .change = PutValue{"missed"}}, "23"), Status());
  ring.mail.also_lost = of_type(FrameType::kReplicaPut);  // the hint for n1

  EXPECT_EQ(ring.write('1', RunRing::run_of({"k"})).code(), StatusCode::kUnknownOutcome);

  EXPECT_EQ(ring.held_by('2', "k").size(), 2U);
}

// Only n3 holds the old value, so the other two copies are good.
TEST(BulkImports, FailIfAnyOwnerKeepsAVersion) {
  RunRing ring;
  ASSERT_EQ(ring.write('3', {.key = "k", .change = PutValue{"missed"}, .w = 1}, "3"), Status());
  ring.mail.also_lost = of_type(FrameType::kReplicaPut);

  EXPECT_EQ(ring.write('1', RunRing::run_of({"k"})).code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(ring.write('1', RunRing::run_of(ring.new_keys(1))), Status());
}

TEST(BulkImports, WaitForASlowOwner) {
  RunRing ring;
  const RunRing::Answer answer = ring.begin('1', RunRing::run_of({"k"}));
  ring.flow("12");
  EXPECT_FALSE(answer->has_value());

  ring.flow("123");

  EXPECT_EQ(copies_in(answer), 3U);
}

TEST(BulkImports, WaitNoLongerThanASecond) {
  RunRing ring;
  const RunRing::Answer answer = ring.begin('1', RunRing::run_of({"k"}));
  ring.flow("12", std::chrono::milliseconds(990));
  EXPECT_FALSE(answer->has_value());

  ring.flow("12", std::chrono::milliseconds(50));

  EXPECT_EQ(copies_in(answer), 2U);
}

TEST(BulkImports, DoNotWaitUntilTheirDeadline) {
  RunRing ring;
  const RunRing::Answer answer = ring.begin('1', RunRing::run_of({"k"}), std::chrono::milliseconds(400));
  ring.flow("12");
  EXPECT_EQ(copies_in(answer), 2U);
}

TEST(BulkImports, DoNotWaitForAnUnreachableOwner) {
  RunRing ring;
  ring.isolate('3');
  const RunRing::Answer answer = ring.begin('1', RunRing::run_of({"k"}));
  ring.flow("12");
  EXPECT_EQ(copies_in(answer), 2U);
}

TEST(BulkImports, LeaveNoHintsSoAntiEntropyFillsAnOwner) {
  RunRing ring;
  ring.isolate('3');
  ASSERT_EQ(ring.write('1', RunRing::run_of({"k"})), Status());
  ring.flow("124", std::chrono::seconds(5));
  for (const char name : {'1', '2', '4'}) EXPECT_EQ(ring.at(name).figures().at("hints.stored"), 0) << name;
  ring.reconnect();
  ASSERT_FALSE(ring.holds_record('3'));

  ring.pull("3", "1");

  EXPECT_EQ(ring.held_by('3', "k"), kOnlyImported);
}

// n1 and n3 are a quorum of the present list only. n4 has not taken the partition over, so it doesn't count.
TEST(BulkImports, NeedAQuorumOfBothListsIfTheRingChangesMeanwhile) {
  RunRing ring;
  const RunRing::Answer answer = ring.begin('1', RunRing::run_of({"k"}), std::chrono::seconds(30));
  ring.flow("1");
  ring.begin_move("124");
  ring.flow("134", std::chrono::seconds(2));
  EXPECT_FALSE(answer->has_value());
  EXPECT_EQ(ring.held_by('4', "k"), kOnlyImported);

  ring.flow("1234");

  EXPECT_EQ(copies_in(answer), 3U);
}

TEST(BulkImports, GoToTheNextOwnerIfTheFirstIsIncomplete) {
  for (const char asked : {'4', '2', '1'}) {
    RunRing ring;
    ring.replace_disk('1');
    ASSERT_FALSE(ring.is_complete('1'));

    EXPECT_EQ(ring.write(asked, RunRing::run_of({"k"})), Status()) << asked;

    EXPECT_EQ(ring.held_by('3', "k"), kOnlyImported) << asked;
  }
}

TEST(BulkImports, AreRefusedByAFullBucketUnlessTheyIgnoreItsLimit) {
  RunRing ring;
  ASSERT_EQ(ring.ask_at('1', ClientChangeBucket{ring.bucket(), {.max_bytes = 1}}).status, Status());
  ring.pass(std::chrono::seconds(13));
  ClientPut run = RunRing::run_of({"k", ring.new_keys(1).front()});

  EXPECT_EQ(ring.write('1', run).reason(), StatusReason::kBucketFull);
  EXPECT_FALSE(ring.holds_record('1'));

  run.ignore_size_limit = true;
  EXPECT_EQ(ring.write('1', run), Status());
}

TEST(BulkImports, AreRefusedByAConsistentBucket) {
  RunRing ring({.name = "b", .conflict = "consistent"});
  EXPECT_EQ(ring.write('1', RunRing::run_of({"k"})),
            invalid_argument("bucket 'b' is consistent, so it takes no bulk import"));
  EXPECT_FALSE(ring.holds_record('1'));
}

TEST(BulkImports, WithAKeyOfAnotherPartitionWriteNothing) {
  RunRing ring;
  std::string stranger = "s";
  while (ring.is_in_partition(stranger)) stranger += "s";

  EXPECT_EQ(ring.write('1', RunRing::run_of({"k", stranger})),
            invalid_argument(cat("key '", stranger, "' is not in the partition of its bulk import")));

  EXPECT_FALSE(ring.holds_record('1'));
}

TEST(BulkImports, ThatAreMalformedEmptyOrTooLargeWriteNothing) {
  RunRing ring({.name = "b", .conflict = "lww"});
  const std::string other = ring.new_keys(1).front();
  const auto beside_k = [&](const WholeKey& whole) {
    return ring.write('4', RunRing::run_of_whole({{.key = "k", .siblings = {{"v"}}}, whole})).code();
  };
  const std::string bytes(payload_of(RunRing::run_of({"k", other}).change));
  ClientPut with_context = RunRing::run_of({"k"});
  with_context.context = "";

  for (const std::string& malformed : {bytes.substr(0, bytes.size() - 1), bytes + "x"})
    EXPECT_EQ(ring.write('4', {.key = "k", .change = EncodedRun{malformed}}),
              invalid_argument("the bulk import is malformed"));
  EXPECT_EQ(ring.write('4', RunRing::run_of({})),
            invalid_argument("a bulk import has 0 keys, and it must have 1 to 512"));
  EXPECT_EQ(ring.write('4', RunRing::run_of(RunRing::Keys(kRunKeysMax + 1, "k"))),
            invalid_argument("a bulk import has 513 keys, and it must have 1 to 512"));
  EXPECT_EQ(ring.write('4', with_context), invalid_argument("a bulk import has no context"));
  EXPECT_EQ(beside_k({.key = other, .siblings = {{std::string(kRunBytesMax, 'v')}}}), StatusCode::kTooLarge);
  EXPECT_EQ(beside_k({.key = other}), StatusCode::kInvalidArgument);
  EXPECT_EQ(beside_k({.key = "", .siblings = {{"v"}}}), StatusCode::kInvalidArgument);
  EXPECT_EQ(
      beside_k({.key = other, .siblings = {{""}}, .type = ValueType::kSet, .entries = {{"member", ""}}}),
      StatusCode::kInvalidArgument);

  EXPECT_FALSE(ring.holds_record('1'));
}

}  // namespace
}  // namespace ringkv::simulation
