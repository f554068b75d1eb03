// Atomic writes that meet limits, sick owners and changes of the ring.
#include <gtest/gtest.h>

#include "base/requests/update_codec.h"
#include "tests/simulation/atomic/atomic_ring.h"

namespace ringkv::simulation {
namespace {

using AtomicLimits = AtomicRing;

TEST_F(AtomicLimits, FullDisksStillDecideAndSettle) {
  hold("n4 apply");
  EXPECT_EQ(write(transfer()), Status());
  for (const char owner : {'1', '2', '3'}) at(owner).set_space({.free_bytes = 1 << 20});
  pass(6 * kSecond);

  ASSERT_EQ(balances(), "9 11");
  const Status refused = write({Entry::remove("g/a"), add("g/b", 9)}, '5');
  EXPECT_EQ(refused.code(), StatusCode::kOutOfSpace);
  EXPECT_EQ(refused.index(), 1U);
  EXPECT_EQ(
      write({Entry::get("g/a"), Entry::remove("g/b"), Entry::update("g/c", {Operation::at_most(0)})}, '5'),
      Status());
  EXPECT_EQ(balances(), "9 -");
}

TEST_F(AtomicLimits, TwoFullDisksEndAWriteAfterThreeAttempts) {
  for (const char owner : {'1', '2'}) at(owner).set_space({.free_bytes = 1 << 20});
  pass(6 * kSecond);

  EXPECT_EQ(write(transfer(), '5').code(), StatusCode::kUnavailable);
  EXPECT_EQ(at('5').figures().at("atomic.attempts"), 3);
  EXPECT_EQ(balances(), "10 10");
}

TEST_F(AtomicLimits, AFullGroupRefusesOnlyIntentsThatAddAKey) {
  hold("n4 apply");
  EXPECT_EQ(write({Entry::put("g/early", "v")}), Status());
  for (int i = 2; i < kGroupKeysMax; ++i) reply_to(submit('5', atomic({add(cat("g/", i), 1)})));
  EXPECT_EQ(value("g/early"), "v");

  const Status refused = write({add("g/a", 5), add("g/late", 1)}, '5');
  EXPECT_EQ(refused.code(), StatusCode::kTooLarge);
  EXPECT_EQ(refused.index(), 1U);
  EXPECT_EQ(write({add("g/a", 90), Entry::get("g/late"), Entry::remove("g/absent")}, '5'), Status());
  EXPECT_EQ(balances(), "100 10");
}

TEST_F(AtomicLimits, AFullBucketRefusesOnlyIntentsThatEnlargeAKey) {
  hold("n4 apply");
  EXPECT_EQ(write({Entry::put("g/early", "v")}), Status());
  EXPECT_EQ(ask_at('1', ClientChangeBucket{"bank", {.max_bytes = 1}}).status, Status());
  pass(13 * kSecond);
  EXPECT_EQ(value("g/early"), "v");

  const Status refused = write({add("g/a", 5), add("g/b", 90)}, '5');
  EXPECT_EQ(refused.reason(), StatusReason::kBucketFull);
  EXPECT_EQ(refused.index(), 1U);
  EXPECT_EQ(write({add("g/a", 1), Entry::remove("g/b"), Entry::get("g/absent")}, '5'), Status());
  EXPECT_EQ(balances(), "11 -");
}

// The updates queue behind the intent, and then share its last round.
TEST_F(AtomicLimits, AFalseBoundFailsAloneInItsRound) {
  hold("n4 apply");
  EXPECT_EQ(write(transfer()), Status());
  std::vector<Call> calls;
  for (const int amount : {-4, -6, -5, -1}) {
    const EncodedUpdate update{encode_update({Operation::increment(amount), Operation::at_least(0)}, true)};
    calls.push_back(submit('5', ClientPut{"bank", "g/a", update}));
  }
  pass(kMoment);
  release("n4 apply");

  for (const size_t i : {1, 3}) {
    EXPECT_EQ(reply_to(calls[i]).status.reason(), StatusReason::kOutOfBounds);
    EXPECT_EQ(reply_to(calls[i]).status.revision(), body_of<PutReceipt>(calls[i - 1]).revision);
  }
  EXPECT_EQ(reply_to(calls[3]).status.revision(), get("g/a").revision);
  EXPECT_EQ(balances(), "0 11");
}

TEST_F(AtomicLimits, ClientsCanUseNeitherStepsNorSlots) {
  const ClientPut step{
      .bucket = "plain", .key = "k", .change = PutValue{"v"}, .step = std::make_shared<AtomicStep>()};
  EXPECT_EQ(reply_to(begin_as_client(step)).status.code(), StatusCode::kForbidden);

  const std::string slots(kSlotBucket);
  const std::vector<ClientRequest::Body> requests = {
      ClientPut{slots, "k", Delete()},
      ClientGet{slots, "k"},
      ClientScan{slots},
      ClientWatch{slots, "k"},
      ClientLocalGet{"n1", slots, "k"},
      ClientDropBucket{slots},
      ClientCreateBucket{{.name = slots}},
      *atomic_put({add("g/a", 1), Entry::remove("k", {.bucket = slots})}, "bank")};
  for (const ClientRequest::Body& request : requests) {
    const Status refused = reply_to(begin_as_client(request)).status;
    EXPECT_EQ(refused.code(), StatusCode::kInvalidArgument) << refused.to_string();
  }
  EXPECT_EQ(balances(), "10 10");
}

using AtomicOwners = AtomicRing;

// The proposer places the first attempt's intents when it wakes up, after the request has ended.
TEST_F(AtomicOwners, ThatFreezeDoNotRepeatAWrite) {
  proposer().freeze(8 * kSecond);
  EXPECT_EQ(write(transfer()), Status());
  EXPECT_TRUE(proposer().frozen());

  pass(10 * kSecond);

  EXPECT_EQ(balances(), "9 11");
}

TEST_F(AtomicOwners, WithAHangingDiskDoNotStopAWrite) {
  proposer().stall_disk(20 * kSecond);
  EXPECT_EQ(ask_at('4', atomic(transfer())).status, Status());
  EXPECT_EQ(balances(), "9 11");

  pass(25 * kSecond);

  EXPECT_EQ(balances(), "9 11");
}

// n3 is cut off, and n2 has caught up with only the key's partition. Most slots therefore have no majority.
TEST_F(AtomicOwners, OfASlotWithoutAMajorityLeaveNoKeyLocked) {
  mail.watch(network());
  replace_disk('2');
  catch_up('2', "13");
  isolate('3');
  mail.open({.rounds = all()});

  int expected = 0;
  for (const char coordinator : {'4', '2', '1'}) {
    ASSERT_EQ(write({Entry::update(kKey, {Operation::increment(1)}, {.bucket = "plain"})}, coordinator),
              Status());
    EXPECT_EQ(value(kKey, "plain"), cat(++expected));
    EXPECT_EQ(at(coordinator).figures().at("atomic.slots"), 1);
  }
  EXPECT_GT(at('4').figures().at("atomic.attempts"), at('4').figures().at("atomic.commits"));
}

// n1 proposes for its slot, so it knows that no try got past the promises.
TEST_F(AtomicOwners, ThatRefuseEveryCommitLeaveNoDoubt) {
  lose_rounds_of_slots();

  EXPECT_EQ(ask_at('1', atomic(transfer()), 2 * kSecond).status.code(), StatusCode::kUnavailable);

  EXPECT_FALSE(is_locked("g/a"));
  EXPECT_EQ(balances(), "10 10");
  EXPECT_EQ(at('1').figures().at("atomic.slots"), 0);
}

// The first commit is stored, but its answer is lost. The next ones are refused.
TEST_F(AtomicOwners, ThatRefuseARepeatedCommitDoNotUndoTheFirst) {
  hold("n4 commit");
  const Call call = begin('4', atomic(transfer()));
  hold("reply to n4");
  release("n4 commit");
  for (const char owner : {'1', '2', '3'}) at(owner).kill();
  pass(5 * kSecond);
  release("reply to n4");
  EXPECT_FALSE(call->has_value());

  for (const char owner : {'1', '2', '3'}) at(owner).start();

  EXPECT_EQ(reply_to(call).status, Status());
  EXPECT_EQ(balances(), "9 11");
}

// One write is committed before the move, and the other one has only one of its intents.
TEST_F(AtomicOwners, HandOverIntentsAndDecisions) {
  hold("n4 apply g/b");
  hold("n5 place g/d");
  EXPECT_EQ(write(transfer()), Status());
  restart('4');
  const Call call = begin('5', atomic({add("g/c", 1), add("g/d", 1)}));

  move_to("345");
  release("n5 place g/d");
  at('3').kill();

  EXPECT_EQ(reply_to(call).status, Status());
  EXPECT_EQ(balances(), "9 11");
  EXPECT_EQ(value("g/c"), "1");
  EXPECT_EQ(value("g/d"), "1");
}

class AtomicDrops : public AtomicRing {
 protected:
  static Entries both_buckets() { return {Entry::put("k", "v", {.bucket = "plain"}), add("g/a", 1)}; }
  void drop_and_create() {
    EXPECT_EQ(ask_at('1', ClientDropBucket{"plain"}).status, Status());
    EXPECT_EQ(ask_at('1', ClientCreateBucket{{.name = "plain", .conflict = "consistent"}}).status, Status());
  }
};

TEST_F(AtomicDrops, FailAWriteThatLacksAnIntent) {
  hold("n4 place k");
  const Call call = begin('4', atomic(both_buckets()));
  drop_and_create();
  release("n4 place k");

  EXPECT_EQ(reply_to(call).status.reason(), StatusReason::kNoSuchBucket);
  EXPECT_EQ(value("g/a"), "10");
  EXPECT_EQ(value("k", "plain"), "-");
}

TEST_F(AtomicDrops, SpareTheDecisionOfACommittedWrite) {
  hold("n4 apply");
  EXPECT_EQ(write(both_buckets()), Status());
  drop_and_create();
  pass(5 * kSecond);

  EXPECT_EQ(at('1').figures().at("bucket_drop.erased"), 1);
  EXPECT_TRUE(is_locked("g/a"));
  EXPECT_EQ(value("g/a"), "11");
  EXPECT_EQ(value("k", "plain"), "-");
  release("n4 apply");
  pass(20 * kSecond);
  EXPECT_EQ(at('4').figures().at("atomic.slots"), 1);
}

}  // namespace
}  // namespace ringkv::simulation
