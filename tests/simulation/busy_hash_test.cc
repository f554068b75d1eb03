// Puts and deletes without a context, while another client keeps updating the hash that they replace.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

class BusyHash : public testing::Test {
 protected:
  using Lines = RespCaller::Lines;

  // Sends the write through that node, while increments of another field are under way.
  void write_beside_increments(uint32_t node, const ClientPut& write) {
    ASSERT_EQ(updater_.call({"DEL cart", "HSET cart user ada"}).at(1), ":1");
    // The reads keep the increments from sharing one stamp.
    for (int i = 0; i < 50; ++i) updater_.send({"HINCRBY cart requests 1", "EXISTS cart"});
    ring_.pass(std::chrono::microseconds(5000 + 137 * ++rounds_));
    EXPECT_EQ(ring_.ask_at(node, write).status, Status());
    updater_.replies();
  }

  TypedRing ring_;
  const std::vector<uint32_t> owners_ = ring_.owners_of("", "cart");
  RespCaller updater_{ring_, owners_[0]};
  int rounds_ = 0;
};

TEST_F(BusyHash, LosesItsOldFieldToADeleteThroughAnyNode) {
  for (const uint32_t node : owners_) {
    for (int round = 0; round < 10; ++round) {
      write_beside_increments(node, {.key = "cart", .change = Delete()});

      ASSERT_EQ(updater_.call({"HEXISTS cart user"}), Lines{":0"}) << "through n" << node;
    }
  }
}

TEST_F(BusyHash, IsReplacedByAPutThroughAnyNode) {
  for (const uint32_t node : owners_) {
    for (int round = 0; round < 10; ++round) {
      write_beside_increments(node,
                              {.key = "cart", .change = PutValue{"plain"}, .read_first = round % 2 == 0});

      ASSERT_EQ(updater_.call({"GET cart"}), Lines{"plain"}) << "through n" << node;
    }
  }
}

TEST_F(BusyHash, IsDeletedThroughAnOwnerThatHasNotGotItYet) {
  ring_.network().delay({ring_.node(owners_[0]).name(), ring_.node(owners_[2]).name()},
                        std::chrono::milliseconds(150));

  write_beside_increments(owners_[2], {.key = "cart", .change = Delete()});

  EXPECT_EQ(updater_.call({"HEXISTS cart user"}), Lines{":0"});
}

// That owner is never asked for a permit, so it hears of no update.
TEST_F(BusyHash, LosesItsOldFieldToADeleteThroughAnOwnerThatKnowsOfNoUpdates) {
  const std::string name = ring_.node(owners_[2]).name();
  ring_.network().set_interceptor([name](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
    return way.to == name && frame.type == FrameType::kPermitWanted;
  });

  for (int round = 0; round < 10; ++round) {
    write_beside_increments(owners_[2], {.key = "cart", .change = Delete()});

    ASSERT_EQ(updater_.call({"HEXISTS cart user"}), Lines{":0"});
  }
}

TEST_F(BusyHash, DoesNotMakeTheKeysOfOtherBucketsDependOnTheirFirstOwner) {
  ASSERT_EQ(ring_.ask_at(1, ClientCreateBucket{{.name = "plain"}}).status, Status());
  const std::vector<uint32_t> owners = ring_.owners_of("plain", "k");
  ASSERT_EQ(updater_.call({"HSET cart user ada"}), Lines{":1"});
  ring_.node(owners[0]).freeze(std::chrono::seconds(30));

  EXPECT_EQ(ring_.ask_at(owners[1], ClientPut{.bucket = "plain", .key = "k", .change = PutValue{"v"}}).status,
            Status());
  EXPECT_EQ(ring_.ask_at(owners[2], ClientPut{.bucket = "plain", .key = "k", .change = Delete()}).status,
            Status());
}

}  // namespace
}  // namespace ringkv::simulation
