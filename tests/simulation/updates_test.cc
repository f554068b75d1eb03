// Counters, hashes and sets on whole nodes: restarts, partitions, purges, expiry, repetitions and upgrades.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/requests/whole_key_codec.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

class Updates : public testing::Test {
 protected:
  using Change = ringkv::Operation;
  static constexpr int64_t kLargest = std::numeric_limits<int64_t>::max();

  // With r = w = 1, both sides of a partition can update the key.
  Updates() { use_bucket({.name = "loose", .r = 1, .w = 1}); }

  void use_bucket(const BucketInfo& bucket) {
    EXPECT_EQ(ring_.ask_at(1, ClientCreateBucket{bucket}).status, Status());
    bucket_ = bucket.name;
    const std::vector<uint32_t> owners = ring_.owners_of(bucket_, "k");
    first_ = owners.at(0);
    second_ = owners.at(1);
    third_ = owners.at(2);
  }

  ClientPut request(const std::vector<Change>& changes, uint32_t w = 0) const {
    return {.bucket = bucket_, .key = "k", .change = EncodedUpdate{encode_update(changes, false)}, .w = w};
  }
  // Returns the number of the last result.
  static int64_t number_in(const ClientReply& reply) {
    EXPECT_EQ(reply.status, Status());
    const Result<UpdateOutcome> outcome = decode_outcome(reply.outcome);
    return outcome.ok() ? outcome->results.back().number : -1;
  }
  int64_t update(uint32_t node, const std::vector<Change>& changes) {
    const int64_t number = number_in(ring_.ask_at(node, request(changes)));
    ring_.pass(std::chrono::milliseconds(100));
    return number;
  }
  Status status_of(const Change& change) { return ring_.ask_at(first_, request({change})).status; }

  GetResult got() {
    const ClientReply reply = ring_.ask_at(third_, ClientGet{.bucket = bucket_, .key = "k", .r = 3});
    EXPECT_EQ(reply.status, Status());
    return reply.status.ok() ? std::get<GetResult>(reply.body) : GetResult();
  }
  std::string shown() {
    const GetResult result = got();
    EXPECT_LE(result.values.size(), 1U);
    return result.found() ? result.values.front() : "absent";
  }
  std::vector<VersionInfo> stored_at(uint32_t node) {
    const ClientReply reply = ring_.ask_at(node, ClientLocalGet{ring_.node(node).name(), bucket_, "k"});
    return get_body<LocalRecord>(reply.body).versions;
  }
  size_t shares() {
    size_t count = 0;
    for (const VersionInfo& version : stored_at(first_)) {
      for (const std::string& line : version.state) count += line.starts_with("share ") ? 1 : 0;
    }
    return count;
  }

  // Two owners stamp an update each, in this order, and neither sees the other's.
  void concurrently(const std::vector<Change>& earlier, const std::vector<Change>& later) {
    ring_.cut_off(first_);
    ring_.settle();
    update(first_, earlier);
    ring_.pass(std::chrono::seconds(1));
    update(second_, later);
    ring_.heal();
  }

  // The first owner applies an increment, but no other owner hears of it in time. Returns its repetition.
  ClientPut increment_with_unknown_outcome() {
    ring_.cut_off(first_);
    ClientPut put = request({Change::increment(10)}, 2);
    const ClientReply reply = ring_.ask_at(first_, put);
    EXPECT_EQ(reply.status.code(), StatusCode::kUnknownOutcome) << reply.status.to_string();
    const OperationName name = operation_named_in(reply).value_or(OperationName());
    put.operation = name.operation;
    put.first_tried = name.boot;
    ring_.heal();
    return put;
  }

  TypedRing ring_;
  std::string bucket_;
  // The key's owners.
  uint32_t first_ = 0;
  uint32_t second_ = 0;
  uint32_t third_ = 0;
};

TEST_F(Updates, ThatOverlapAtAllNodesAreAppliedOneAfterTheOther) {
  Change claim = Change::hash_set("owner", "me");
  claim.if_absent = true;
  std::set<int64_t> counts;
  int64_t claims = 0;

  for (uint32_t i = 0; i < 60; ++i) {
    SimulatedClient& client = ring_.client(1 + i % 3);
    client.submit({request({claim, Change::hash_increment("count")}, 2), std::chrono::seconds(5)},
                  [&](const ClientReply& reply) {
                    counts.insert(number_in(reply));
                    if (reply.status.ok()) claims += decode_outcome(reply.outcome)->results.front().number;
                  });
    client.end_turn();
  }
  ring_.settle();

  EXPECT_EQ(claims, 1);
  EXPECT_EQ(counts.size(), 60U);
  EXPECT_EQ(got().entries, (std::vector<ValueEntry>{{"count", "60"}, {"owner", "me"}}));
}

TEST_F(Updates, SeeWhatTheirOwnerHasMissed) {
  use_bucket({.name = "quorum"});
  update(first_, {Change::increment(1)});
  ring_.cut_off(first_);
  ring_.settle();
  // Neither a copy nor anti-entropy brings the write, and the second owner stays out of reach.
  const std::string first = ring_.node(first_).name();
  ring_.network().set_interceptor([first](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
    return frame.type == FrameType::kRoundCompare ||
           (frame.type == FrameType::kReplicaPut && way.to == first);
  });
  update(second_, {Change::increment(10)});
  ring_.network().heal_all();
  ring_.cut(first_, second_);
  const NodeId third = ring_.node(third_).identity().node;
  ASSERT_TRUE(ring_.pass_until([&] { return ring_.node(first_).can_reach(third); }));
  ASSERT_EQ(stored_at(first_).at(0).value, "1");

  EXPECT_EQ(update(first_, {Change::increment(100)}), 111);
}

TEST_F(Updates, ThatWriteNothingAreAnsweredOnlyOnceWhatTheySawIsConfirmed) {
  update(first_, {Change::read()});
  ring_.cut_off(first_);
  update(first_, {Change::set("only here")});
  Change claim = Change::set("mine");
  claim.if_absent = true;

  EXPECT_EQ(ring_.ask_at(first_, request({claim}, 2)).status.code(), StatusCode::kUnavailable);

  ring_.heal();
  EXPECT_EQ(number_in(ring_.ask_at(first_, request({claim}, 2))), 0);
  EXPECT_EQ(shown(), "only here");
}

TEST_F(Updates, WhoseReadOutlastsTheirDeadlineWriteNothing) {
  use_bucket({.name = "quorum"});
  update(first_, {Change::increment(5)});
  SimulatedNode& owner = ring_.node(first_);
  for (const uint32_t other : {second_, third_})
    ring_.network().delay({ring_.node(other).name(), owner.name()}, std::chrono::milliseconds(5));

  // Depending on the moment, the owner meets the replies or its clock's tick first when it goes on.
  for (int moment_ms = 0; moment_ms < 10; ++moment_ms) {
    ring_.pass(std::chrono::milliseconds(moment_ms));
    Status status;
    owner.submit(request({Change::increment()}), "an update",
                 [&status](const ClientReply& reply) { status = reply.status; });
    ring_.pass(std::chrono::milliseconds(4));
    owner.freeze(std::chrono::seconds(6));
    ring_.settle();
    EXPECT_EQ(status.code(), StatusCode::kUnavailable) << status.to_string();
  }

  EXPECT_EQ(shown(), "5");
}

TEST_F(Updates, KeepOneShareForEachBootUntilTheKeyIsSet) {
  for (int64_t boot = 1; boot <= 3; ++boot) {
    update(first_, {Change::increment()});
    EXPECT_EQ(update(third_, {Change::increment()}), 2 * boot);
    EXPECT_EQ(shares(), static_cast<size_t>(boot));
    ring_.restart(first_);
  }

  update(first_, {Change::set("5")});

  EXPECT_EQ(shares(), 0U);
  EXPECT_EQ(update(first_, {Change::increment()}), 6);
}

TEST_F(Updates, AtTwoOwnersCountTheSharesOfEarlierBootsOnce) {
  update(first_, {Change::increment(1)});
  ring_.restart(first_);
  update(first_, {Change::increment(10)});

  concurrently({Change::increment(100)}, {Change::increment(1000)});

  EXPECT_EQ(shown(), "1111");
  EXPECT_EQ(update(third_, {Change::increment(10'000)}), 11'111);
  EXPECT_EQ(stored_at(second_).size(), 1U);
}

TEST_F(Updates, CountFromZeroAfterADelete) {
  update(first_, {Change::increment(5)});
  update(second_, {Change::remove()});
  EXPECT_EQ(update(third_, {Change::increment()}), 1);

  update(second_, {Change::remove()});
  ring_.ask_at(first_, ClientPurge{ring_.node(first_).name()});
  ASSERT_TRUE(stored_at(first_).empty());

  EXPECT_EQ(update(third_, {Change::increment()}), 1);
  EXPECT_EQ(shown(), "1");
}

TEST_F(Updates, DoNotReviveWhatWasDeletedAndPurgedDuringTheirRead) {
  use_bucket({.name = "quorum"});
  update(first_, {Change::increment(5)});
  const std::string context = got().context.bytes();
  const std::string owner = ring_.node(first_).name();
  for (const uint32_t other : {second_, third_})
    ring_.network().delay({ring_.node(other).name(), owner}, std::chrono::milliseconds(300));
  SimulatedClient updater(ring_.world(), ring_.network(),
                          {"updater", ring_.node(first_).client_addresses(), false, 1});
  std::optional<ClientReply> reply;
  updater.submit({request({Change::increment()}), std::chrono::seconds(5)},
                 [&reply](const ClientReply& answer) { reply = answer; });
  updater.end_turn();
  ring_.pass(std::chrono::milliseconds(50));

  ring_.ask_at(first_,
               ClientPut{.bucket = bucket_, .key = "k", .change = Delete(), .context = context, .w = 1});
  ring_.ask_at(first_, ClientPurge{owner});
  ASSERT_TRUE(stored_at(first_).empty());
  ASSERT_FALSE(reply.has_value());

  ASSERT_TRUE(ring_.pass_until([&reply] { return reply.has_value(); }));
  EXPECT_EQ(number_in(*reply), 1);
  EXPECT_EQ(shown(), "1");
}

TEST_F(Updates, SurviveAConcurrentDeleteWithAllThatTheirOwnerHadSeen) {
  update(first_, {Change::increment(5)});

  concurrently({Change::increment()}, {Change::remove()});

  EXPECT_EQ(shown(), "6");
}

TEST_F(Updates, OfASetRemoveOnlyTheAddsThatTheySaw) {
  update(first_, {Change::set_add("gone"), Change::set_add("added again")});

  concurrently({Change::set_add("added again"), Change::set_add("left")},
               {Change::set_remove("gone"), Change::set_remove("added again"), Change::set_add("right")});

  EXPECT_EQ(got().entries, (std::vector<ValueEntry>{{"added again"}, {"left"}, {"right"}}));
}

TEST_F(Updates, OfAHashMergeFieldByField) {
  update(first_, {Change::hash_increment("kept", 5), Change::hash_set("gone", "v")});

  concurrently(
      {Change::hash_increment("kept"), Change::hash_increment("sum", 1), Change::hash_set("s", "old")},
      {Change::hash_delete("kept"), Change::hash_delete("gone"), Change::hash_increment("sum", 10),
       Change::hash_set("s", "new")});

  EXPECT_EQ(got().entries, (std::vector<ValueEntry>{{"kept", "6"}, {"s", "new"}, {"sum", "11"}}));
}

TEST_F(Updates, LoseAnIncrementOnlyToALaterSet) {
  update(first_, {Change::increment(5)});

  concurrently({Change::set("100")}, {Change::increment()});
  EXPECT_EQ(shown(), "101");

  concurrently({Change::increment()}, {Change::set("200")});
  EXPECT_EQ(shown(), "200");
}

TEST_F(Updates, KeepTheExpiryOfTheirKey) {
  update(first_, {Change::increment(5), Change::expire(std::chrono::seconds(10))});
  const uint64_t expiry = got().expires_at_ms;
  ASSERT_NE(expiry, 0U);

  update(second_, {Change::increment()});
  EXPECT_EQ(got().expires_at_ms, expiry);

  ring_.pass(std::chrono::seconds(11));
  EXPECT_EQ(shown(), "absent");
  EXPECT_EQ(update(first_, {Change::increment()}), 1);
  EXPECT_EQ(got().expires_at_ms, 0U);
}

TEST_F(Updates, DoNotJoinASiblingThatHasExpired) {
  update(first_, {Change::read()});
  concurrently({Change::increment(10), Change::expire(std::chrono::seconds(30))}, {Change::increment()});
  ASSERT_EQ(shown(), "11");

  ring_.pass(std::chrono::seconds(10));

  EXPECT_EQ(shown(), "1");
  EXPECT_EQ(update(first_, {Change::increment()}), 2);
}

TEST_F(Updates, OfTheExpiryNeverUndoAConcurrentSet) {
  update(first_, {Change::set("old")});

  concurrently({Change::set("new")}, {Change::expire(std::chrono::hours(1))});

  // Nothing tells whether the set has seen the old value, so that stays as a sibling.
  const std::vector<std::string> values = got().values;
  EXPECT_EQ(std::set(values.begin(), values.end()), (std::set<std::string>{"new", "old"}));
  EXPECT_EQ(RespCaller(ring_, third_).call({"SELECT loose", "GET k", "PERSIST k"}),
            (RespCaller::Lines{"+OK", "new", ":1"}));
}

// A restore makes the last sibling the latest.
TEST_F(Updates, OfTheExpiryLeaveAConcurrentSetLastInAnExport) {
  update(first_, {Change::set("old")});
  concurrently({Change::set("new")}, {Change::expire(std::chrono::hours(1))});

  const ClientReply reply = ring_.ask_at(
      first_,
      ClientScan{.bucket = bucket_, .values = true, .exported = ExportRange{.last_token = UINT64_MAX}});

  ASSERT_EQ(reply.status, Status());
  const Result<ExportPage> page = decode_export_page(std::get<EncodedExport>(reply.body).bytes);
  EXPECT_EQ(page->keys.at(0).whole.siblings.back().value, "new");
}

TEST_F(Updates, OfTheExpiryThatRaceAgainAndAgainDoNotMultiplyTheValue) {
  update(first_, {Change::set("v")});

  for (int race = 0; race < 4; ++race)
    concurrently({Change::expire(std::chrono::hours(1))}, {Change::expire(std::chrono::hours(2))});

  EXPECT_EQ(shown(), "v");
  EXPECT_EQ(stored_at(first_).size(), 2U);
}

TEST_F(Updates, ThatAreRepeatedAtTheSameBootGetTheirFirstResults) {
  update(first_, {Change::increment(1)});
  const ClientPut repetition = increment_with_unknown_outcome();

  EXPECT_EQ(number_in(ring_.ask_at(first_, repetition)), 11);
  EXPECT_EQ(number_in(ring_.ask_at(first_, repetition)), 11);

  EXPECT_EQ(shown(), "11");
}

TEST_F(Updates, ThatAreRepeatedAtAnotherBootStayUnknown) {
  update(first_, {Change::increment(1)});
  const ClientPut repetition = increment_with_unknown_outcome();
  ring_.restart(first_);

  for (const uint32_t node : {first_, second_})
    EXPECT_EQ(ring_.ask_at(node, repetition).status.code(), StatusCode::kUnknownOutcome);

  EXPECT_EQ(shown(), "11");
}

TEST_F(Updates, NeverIncrementPast64BitsThoughAJoinMay) {
  update(first_, {Change::increment(kLargest - 2)});
  EXPECT_EQ(status_of(Change::increment(3)).code(), StatusCode::kInvalidArgument);

  concurrently({Change::increment(2)}, {Change::increment(2)});

  EXPECT_EQ(shown(), "9223372036854775809");
  EXPECT_EQ(status_of(Change::increment(-1)).code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(update(first_, {Change::increment(-2)}), kLargest);
}

TEST_F(Updates, OfCountersHashesAndSetsAreRefusedWhereTheLastWriterWins) {
  use_bucket({.name = "lww", .conflict = "lww"});

  for (const Change& change : {Change::increment(), Change::hash_set("f", "v"), Change::set_add("m")}) {
    const Status status = status_of(change);
    EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
    EXPECT_NE(status.message().find("last-writer-wins"), std::string::npos) << status.message();
  }

  EXPECT_EQ(shown(), "absent");
  EXPECT_EQ(update(first_, {Change::set("a"), Change::append("b")}), 2);
}

}  // namespace
}  // namespace ringkv::simulation
