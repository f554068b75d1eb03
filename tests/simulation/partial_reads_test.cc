// Reads of single fields of a large hash, on whole nodes.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/update_codec.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

using Lines = RespCaller::Lines;

ClientPut put_of_large_hash(const std::string& bucket) {
  ringkv::Operation fill{.kind = ringkv::Operation::Kind::kHashSet};
  for (int i = 0; i < 1000; ++i) fill.entries.push_back({cat("f", i), cat("value of field ", i)});
  return {.bucket = bucket, .key = "h", .change = EncodedUpdate{encode_update({fill}, false)}};
}

class PartialReads : public testing::Test {
 protected:
  PartialReads() {
    EXPECT_EQ(ring_.ask_at(1, put_of_large_hash("")).status, Status());
    ring_.settle();
  }

  // The owner misses the write, and nobody knows that yet.
  void write_past(uint32_t owner, const std::string& command) {
    const std::string name = ring_.node(owner).name();
    ring_.network().set_interceptor(
        [name](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
          return way.to == name && frame.type == FrameType::kReplicaPut;
        });
    EXPECT_EQ(caller_.call({command}), Lines{":0"});
    ring_.pass(std::chrono::milliseconds(10));
    ring_.network().set_interceptor(nullptr);
  }
  std::string local_value(uint32_t owner) {
    const ClientReply reply = ring_.ask_at(owner, ClientLocalGet{ring_.node(owner).name(), "", "h"});
    return get_body<LocalRecord>(reply.body).versions.at(0).value;
  }

  TypedRing ring_;
  const std::vector<uint32_t> owners_ = ring_.owners_of("", "h");
  RespCaller caller_{ring_, owners_[0]};
};

TEST_F(PartialReads, SeeAWriteThatTheOwnCopyLacksAndRepairIt) {
  RespCaller at_stale_owner(ring_, owners_[1]);
  write_past(owners_[1], "HSET h f7 new");

  EXPECT_EQ(at_stale_owner.call({"HGET h f7", "HLEN h"}), (Lines{"new", ":1000"}));

  EXPECT_TRUE(local_value(owners_[1]) == local_value(owners_[0]));
}

TEST_F(PartialReads, NeverRepairALateOwnerWithAnExcerpt) {
  write_past(owners_[1], "HSET h f7 new");
  ring_.network().delay({ring_.node(owners_[1]).name(), ring_.node(owners_[0]).name()},
                        std::chrono::milliseconds(100));

  EXPECT_EQ(caller_.call({"HGET h f7"}), Lines{"new"});
  ring_.heal();

  EXPECT_TRUE(local_value(owners_[1]) == local_value(owners_[0]));
}

TEST_F(PartialReads, SeeTheEarlierWritesOfTheirTransaction) {
  EXPECT_EQ(caller_.call({"MULTI", "HLEN h", "HSET h g v", "HGET h g", "HLEN h"}).size(), 5U);
  caller_.send({"EXEC", "PING"});
  ring_.pass(std::chrono::seconds(1));

  EXPECT_EQ(caller_.replies(), (Lines{"*4", ":1000", ":1", "v", ":1001", "+PONG"}));
}

// Two of the five nodes don't own the key.
TEST(PartialReadsAtAnyNode, MoveOnlyTheirAnswersBetweenTheNodes) {
  SmallRing ring(5);
  ring.found();
  ring.pass(std::chrono::seconds(30));
  SimulatedClient writer(ring.world(), ring.network(),
                         {.name = "writer", .nodes = ring.node(1).client_addresses()});
  int database = 0;
  for (const char* conflict : {"siblings", "consistent"}) {
    const std::string bucket = cat("db", ++database);
    ASSERT_EQ(ring.ask(writer, ClientCreateBucket{{.name = bucket, .conflict = conflict}}).status, Status());
    ring.pass(std::chrono::seconds(5));
    ASSERT_EQ(ring.ask(writer, put_of_large_hash(bucket)).status, Status());
    ring.pass(std::chrono::seconds(5));
    size_t largest_reply = 0;
    ring.network().set_interceptor([&largest_reply](const auto&, const Frame& frame, const auto&) {
      if (frame.type == FrameType::kReplicaGetReply)
        largest_reply = std::max<size_t>(largest_reply, frame.bytes);
      return false;
    });

    for (uint32_t node = 1; node <= 5; ++node) {
      RespCaller caller(ring, node, cat("redis-", conflict));
      EXPECT_EQ(caller.call({cat("SELECT ", database), "HGET h f7", "HEXISTS h g", "HLEN h", "TYPE h",
                             "TTL h", "EXISTS h"}),
                (Lines{"+OK", "value of field 7", ":0", ":1000", "+hash", ":-1", ":1"}));
    }

    ring.network().set_interceptor(nullptr);
    EXPECT_GT(largest_reply, 0U);
    EXPECT_LT(largest_reply, 500U) << conflict;
  }
}

}  // namespace
}  // namespace ringkv::simulation
