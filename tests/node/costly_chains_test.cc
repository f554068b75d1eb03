// The work that one commit or read sets off stops when its slice is used up, and goes on later.
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "replication/coordinator/shared_stamps.h"
#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

// Each answer to a costly request takes a third of a slice.
class CostlyChains : public testing::Test, public NodeFixture {
 protected:
  static constexpr int kRequests = 30;

  CostlyChains() { EXPECT_EQ(put("small", "v"), Status()); }

  void begin_costly(ClientRequest::Body body) {
    node->submit(this_process(), {std::move(body), std::chrono::seconds(5)},
                 [this](const ClientReply& reply) {
                   EXPECT_EQ(reply.status, Status());
                   ++answered_;
                   turns.work();
                 });
  }
  void begin_large_put(const std::string& key) {
    node->submit(this_process(), {ClientPut{.key = key, .change = PutValue{large_}}, std::chrono::seconds(5)},
                 [](const ClientReply&) {});
  }
  void expect_three_a_turn() {
    EXPECT_EQ(get("small"), std::vector<std::string>{"v"});
    while (answered_ < kRequests) {
      const int before = answered_;
      ASSERT_TRUE(turns.resume());
      ASSERT_LE(answered_, before + 3);
    }
  }

  const std::string large_ = std::string(100'000, 'v');
  int answered_ = 0;
};

TEST_F(CostlyChains, OfGetsThatHaveWaitedForACommit) {
  constexpr int kKeys = 4;  // More would fill the admission window.
  for (int i = 0; i < kKeys; ++i) begin_large_put(cat(i));
  node->on_turn_end();
  for (int i = 0; i < kRequests; ++i) begin_costly(ClientGet{.key = cat(i % kKeys)});
  ASSERT_EQ(answered_, 0);

  turn();

  EXPECT_EQ(answered_, 4);  // The commit's own step comes before the slice.
  expect_three_a_turn();
}

TEST_F(CostlyChains, OfGetsThatOneAnswerSetsOff) {
  for (int i = 0; i < kRequests; ++i) ASSERT_EQ(put(cat(i), large_), Status());

  node->submit(this_process(), {ClientGet{.key = "small"}, std::chrono::seconds(5)},
               [this](const ClientReply&) {
                 for (int i = 0; i < kRequests; ++i) begin_costly(ClientGet{.key = cat(i)});
               });

  EXPECT_EQ(answered_, 4);
  expect_three_a_turn();
}

TEST_F(CostlyChains, OfUpdatesThatHaveWaitedForTheirKey) {
  ASSERT_EQ(put("large", large_), Status());
  kill();
  start();
  const auto stamps = [this] { return node->life()->store().counter(); };
  disk.set_blocking_share(1, 0);
  // These are too many to share a stamp with other updates.
  std::vector<Operation> operations(SharedStamps::kCarriedOperationsMax, Operation::append(""));
  operations.push_back(Operation::append("v"));
  for (int i = 0; i < kRequests; ++i)
    begin_costly(ClientPut{.key = "large", .change = EncodedUpdate{encode_update(operations, false)}});
  node->on_turn_end();
  disk.set_blocking_share(0, 0);
  turns.each_check_finds_work = true;

  turn();

  EXPECT_EQ(stamps(), 4U);
  turns.resume();
  EXPECT_EQ(stamps(), 7U);
  while (turns.resume()) work();
  work();
  EXPECT_EQ(get("large"), std::vector<std::string>{large_ + std::string(kRequests, 'v')});
}

TEST_F(CostlyChains, OfWritesThatHaveWaitedForAdmission) {
  const auto waiting = [this] { return node->metrics().statistics().at("admission.waiting"); };
  for (int i = 0; i < 200; ++i) begin_costly(ClientPut{.key = cat(i), .change = PutValue{"v"}});
  const double before = waiting();
  ASSERT_GT(before, 100);
  node->on_turn_end();
  turns.next_turn();

  turn();

  EXPECT_GE(waiting(), before - 10);
  while (turns.resume()) work();
  EXPECT_EQ(answered_, 200);
}

}  // namespace
}  // namespace ringkv
