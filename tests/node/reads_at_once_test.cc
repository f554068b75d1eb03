#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/key_reads.h"
#include "base/requests/partial_read.h"
#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

class ReadsAtOnce : public testing::Test {
 protected:
  ReadsAtOnce() {
    EXPECT_EQ(fixture_.put("a", "1"), Status());
    EXPECT_EQ(fixture_.put("b", "2"), Status());
  }

  // Returns the values with a space after each.
  std::string read(const std::vector<std::string>& keys, const std::string& bucket = "",
                   const Caller& caller = this_process()) {
    std::vector<KeyOperation> reads;
    reads.reserve(keys.size());
    for (const std::string& key : keys) reads.push_back({key, Operation::read()});
    const std::optional<UpdateOutcome> outcome = fixture_.node->read_at_once(caller, {bucket, reads});
    if (!outcome) return "left to a get";
    std::string text;
    for (const OperationResult& result : outcome->results)
      text += (result.value ? result.value->bytes : "absent") + " ";
    return text;
  }

  uint64_t gets_counted() {
    const Statistics statistics = fixture_.node->metrics().statistics();
    return static_cast<uint64_t>(statistics.at("get.count"));
  }

  NodeFixture fixture_;
};

TEST_F(ReadsAtOnce, GiveOneResultForEachKey) { EXPECT_EQ(read({"b", "none", "a", "b"}), "2 absent 1 2 "); }

TEST_F(ReadsAtOnce, NeverShowAWriteBeforeItsCommit) {
  const auto reply = std::make_shared<std::optional<ClientReply>>();
  fixture_.begin(ClientPut{.key = "a", .change = PutValue{"new"}}, reply);
  EXPECT_EQ(read({"a"}), "1 ");
  fixture_.node->on_turn_end();
  ASSERT_EQ(fixture_.executor.jobs.size(), 1U);
  const auto [write, then] = fixture_.executor.jobs.front();
  fixture_.executor.jobs.clear();

  write();
  EXPECT_EQ(read({"a"}), "left to a get");
  then();
  ASSERT_TRUE(reply->has_value());
  EXPECT_EQ(read({"a"}), "new ");
}

TEST(FirstReads, AreNeverReadAtOnce) {
  NodeFixture fixture;
  const std::vector<KeyOperation> reads = {{"k", Operation::read()}};
  EXPECT_FALSE(fixture.node->read_at_once(this_process(), {"", reads}).has_value());
  fixture.open_ring();
  EXPECT_TRUE(fixture.node->read_at_once(this_process(), {"", reads}).has_value());
}

TEST_F(ReadsAtOnce, JudgeExpiryByTheClockOfNow) {
  ASSERT_EQ(fixture_.ask(ClientPut{.key = "a", .change = PutValue{"brief"}, .ttl_ms = 1000}).status,
            Status());
  EXPECT_EQ(read({"a"}), "brief ");
  fixture_.clock.time += std::chrono::seconds(2);
  EXPECT_EQ(read({"a"}), "absent ");
}

TEST_F(ReadsAtOnce, NeedTheRoleOfAGet) {
  Caller caller = this_process();
  caller.principal = {.name = "other", .grants = {{.role = Role::kRead, .bucket = "other"}}};
  EXPECT_EQ(read({"a"}, "", caller), "left to a get");
  caller.principal.role = Role::kRead;
  EXPECT_EQ(read({"a"}, "", caller), "1 ");
}

TEST_F(ReadsAtOnce, CountAsGetsOnlyIfAllOfThemSucceed) {
  const uint64_t before = gets_counted();
  EXPECT_EQ(read({"a", "b", ""}), "left to a get");
  EXPECT_EQ(gets_counted(), before);
  EXPECT_EQ(read({"a", "b", "c"}), "1 2 absent ");
  EXPECT_EQ(gets_counted(), before + 3);
}

TEST_F(ReadsAtOnce, LeaveOtherBucketsAndLargeBatchesToGets) {
  ASSERT_EQ(fixture_.ask(ClientCreateBucket{{.name = "c", .conflict = "consistent"}}).status, Status());
  EXPECT_EQ(read({"a"}, "c"), "left to a get");
  EXPECT_EQ(read({"a"}, "unknown"), "left to a get");
  EXPECT_EQ(read(std::vector<std::string>(1025, "a")), "left to a get");

  const std::string large(size_t{1} << 20, 'v');
  ASSERT_EQ(fixture_.put("large", large), Status());
  EXPECT_TRUE(read({"large"}) == large + " ");
  EXPECT_TRUE(read({"large", "a"}) == "left to a get");
}

}  // namespace
}  // namespace ringkv
