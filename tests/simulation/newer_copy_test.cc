// A node runs from an older copy of its directory, and is then given the newer one back.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class NewerCopy : public testing::Test {
 protected:
  // Only the newer copy holds v2, which has replaced v1. The other owners have retired the boot of v2.
  void SetUp() override {
    ring_.found();
    ASSERT_EQ(ask(ClientPut{.key = "k", .change = PutValue{"v1"}, .w = 3}).status, Status());
    settle();
    node_.kill();
    const SimulatedNode::DiskCopy older = node_.copy_disk();
    start();
    const Actor abandoned = node_.life()->store().actor();
    ASSERT_EQ(ask(ClientPut{.key = "other", .change = PutValue{"v"}, .w = 3}).status, Status());
    for (const char* other : {"n2", "n3"}) ring_.network().cut({"n1", other});
    ASSERT_EQ(ask(ClientPut{.key = "k", .change = PutValue{"v2"}, .w = 1}).status, Status());
    node_.cut_power();
    newer_ = node_.copy_disk();
    ring_.pass(std::chrono::seconds(30));
    ring_.network().heal_all();

    node_.put_back(older);
    start();
    // Its tombstone waits for that boot, so the boot is retired.
    ASSERT_EQ(ask(ClientPut{.key = "other", .change = Delete()}).status, Status());
    const auto is_retired = [&] {
      return ring_.node(2).life()->store().floors().outgrown().covers(Dot{abandoned, 1});
    };
    ASSERT_TRUE(ring_.pass_until(is_retired, std::chrono::minutes(3)));
    settle();
    node_.kill();
  }

  void settle() { ring_.pass(std::chrono::seconds(30)); }
  void start() {
    node_.start();
    settle();
  }
  ClientReply ask(const ClientRequest::Body& request) { return ring_.ask(client_, request); }
  std::vector<std::string> values_at_the_others() {
    return std::get<GetResult>(ring_.ask(client_of_n2_, ClientGet{.key = "k"}).body).values;
  }

  SmallRing ring_{3, nullptr, [](SimulatedNode::Settings& settings) {
                    settings.round_interval = std::chrono::seconds(5);
                  }};
  SimulatedNode& node_ = ring_.node(1);
  SimulatedClient client_{ring_.world(),
                          ring_.network(),
                          {.name = "c1", .nodes = node_.client_addresses(), .route = false, .seed = 1}};
  SimulatedClient client_of_n2_{
      ring_.world(),
      ring_.network(),
      {.name = "c2", .nodes = ring_.node(2).client_addresses(), .route = false, .seed = 2}};
  SimulatedNode::DiskCopy newer_;
};

TEST_F(NewerCopy, IsRefusedAndTheReplacedValueStays) {
  for (const uint32_t other : {2U, 3U}) {
    ring_.node(other).cut_power();
    ring_.node(other).start();
    settle();
  }
  node_.put_back(newer_);

  start();

  EXPECT_EQ(values_at_the_others(), std::vector<std::string>{"v1"});
  EXPECT_FALSE(node_.serving());
  EXPECT_NE(node_.start_failure().message().find("is newer than a copy"), std::string::npos)
      << node_.start_failure().to_string();
}

TEST_F(NewerCopy, DoesNotLockOutTheDirectoryThatLastRan) {
  const SimulatedNode::DiskCopy last = node_.copy_disk();
  node_.put_back(newer_);
  start();
  if (node_.running()) node_.kill();
  node_.put_back(last);

  start();

  EXPECT_TRUE(node_.serving());
  EXPECT_EQ(values_at_the_others(), std::vector<std::string>{"v1"});
}

}  // namespace
}  // namespace ringkv::simulation
