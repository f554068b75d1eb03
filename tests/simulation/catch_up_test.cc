// A node returns after missing more writes than fit into hints.
#include <gtest/gtest.h>

#include <sstream>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class CatchUp : public testing::Test {
 protected:
  static constexpr int kKeys = 900;
  static constexpr size_t kValueBytes = 4'000;  // SmallRing's budget holds about 250 such hints
  static constexpr Duration kRequestPause = std::chrono::milliseconds(20);

  // n3 is down while all keys are written, and starts again under a light load.
  void miss_writes(int keys = kKeys) {
    ring_.found();
    ring_.node(3).kill();
    for (int number = 0; number < keys; ++number) {
      const ClientPut put{.key = cat("key ", number), .change = PutValue{std::string(kValueBytes, 'v')}};
      ASSERT_TRUE(ring_.ask(client_, put).status.ok());
    }
    pass_under_load(std::chrono::seconds(8));
    ring_.node(3).start();
  }
  void pass_under_load(Duration duration) {
    for (Duration passed{}; passed < duration; passed += kRequestPause) {
      client_.submit({ClientGet{.key = "absent"}, std::chrono::seconds(5)}, [](const ClientReply&) {});
      client_.end_turn();
      ring_.pass(kRequestPause);
    }
  }
  uint64_t keys_at_n3() {
    return ring_.node(3).serving() ? ring_.node(3).life()->store().leaves().keys() : 0;
  }
  uint64_t hints_delivered() {
    return ring_.node(1).life()->convergence().statistics().hints_delivered +
           ring_.node(2).life()->convergence().statistics().hints_delivered;
  }

  std::stringstream trace_;
  SmallRing ring_{3, &trace_};
  SimulatedClient client_{
      ring_.world(), ring_.network(), {"client", ring_.node(1).client_addresses(), false, 1}};
};

TEST_F(CatchUp, HintsArriveNoFasterThanThePace) {
  miss_writes();
  // Hints get the whole pace while anti-entropy waits. A window also allows for one tick and one burst of 10
  // ms each.
  constexpr Duration kWindow = std::chrono::milliseconds(100);
  constexpr uint64_t kHintsPerWindow =
      TransferPace::kLeast / (kValueBytes + kTransferCostOfRecord) * 120 / 1000;
  for (int window = 0; window < 200 && hints_delivered() < 200; ++window) {
    const uint64_t before = hints_delivered();
    pass_under_load(kWindow);
    EXPECT_LE(hints_delivered() - before, kHintsPerWindow) << "window " << window;
  }
  EXPECT_GE(hints_delivered(), 200U);
}

TEST_F(CatchUp, HintsAndAntiEntropyShareThePaceAndBringEverything) {
  miss_writes();
  for (int step = 0; step < 500 && keys_at_n3() == 0; ++step) pass_under_load(kRequestPause);
  pass_under_load(std::chrono::seconds(1));
  // Beyond the pace there are the first burst and the answers that were under way.
  EXPECT_LE(keys_at_n3() * kValueBytes, TransferPace::kLeast * 5 / 4);
  pass_under_load(std::chrono::seconds(5));
  EXPECT_EQ(keys_at_n3(), uint64_t{kKeys});
  EXPECT_EQ(ring_.node(1).life()->hints().total().hints, 0U);
}

TEST_F(CatchUp, SendsEachMissedWriteOnce) {
  miss_writes(200);
  // Only n1 has hints, so n3 knows of them once n1 has answered a comparison. Chance decides whom it asks
  // first.
  bool has_n1_answered = false;
  ring_.network().set_interceptor(
      [&](const SimulatedNetwork::Way& way, const Frame& frame, const std::function<void()>& release) {
        if (way.to != "n3" || frame.type != FrameType::kRoundDigests || has_n1_answered) return false;
        has_n1_answered = way.from == "n1";
        if (!has_n1_answered) ring_.world().events.after(std::chrono::seconds(1), release);
        return !has_n1_answered;
      });
  pass_under_load(std::chrono::seconds(5));
  ring_.network().set_interceptor(nullptr);
  EXPECT_EQ(keys_at_n3(), 200U);
  EXPECT_EQ(hints_delivered(), 200U);
  const ConvergenceStatistics& statistics = ring_.node(3).life()->convergence().statistics();
  EXPECT_EQ(statistics.keys_received, 0U);
  EXPECT_GE(statistics.rounds, 2U) << "the pulls go on as soon as the hints have arrived";
}

TEST_F(CatchUp, GetsAskTheOtherOwnersWhileHintsArrive) {
  miss_writes(200);
  ring_.node(1).delay_disk(Lane::kRead, std::chrono::seconds(1));
  ring_.node(2).delay_disk(Lane::kRead, std::chrono::seconds(1));
  ASSERT_TRUE(ring_.pass_until([this] {
    return ring_.node(3).serving() && !ring_.node(3).life()->coordinator().environment().catching_up.empty();
  }));
  int answers = 0;
  for (int number = 0; number < 20; ++number) {
    ring_.node(3).submit_as(this_process(), {ClientGet{.key = cat("key ", number)}, std::chrono::seconds(30)},
                            [&answers](const ClientReply& reply) {
                              EXPECT_TRUE(std::get<GetResult>(reply.body).found());
                              ++answers;
                            });
  }
  ASSERT_TRUE(ring_.pass_until([&answers] { return answers == 20; }));
  Metrics metrics;
  ring_.node(3).life()->coordinator().statistics().add_to(metrics);
  EXPECT_EQ(metrics.statistics().at("get.read_repairs"), 0);
}

TEST_F(CatchUp, DoesNotWaitForHintsOnAHangingDisk) {
  miss_writes(200);
  ring_.node(1).delay_disk(Lane::kRead, std::chrono::minutes(5));
  ring_.pass(std::chrono::seconds(3));
  EXPECT_EQ(keys_at_n3(), 0U);
  EXPECT_TRUE(ring_.pass_until([this] { return keys_at_n3() == 200; }, std::chrono::seconds(30)));
}

TEST_F(CatchUp, TheLogSaysOnceThatTheHintBudgetIsFullAndOnceThatTheHintsHaveDrained) {
  miss_writes();
  const uint64_t refused = ring_.node(1).life()->convergence().statistics().hints_overflown;
  ring_.pass(std::chrono::seconds(10));
  std::vector<std::string> lines;
  for (std::string line; std::getline(trace_, line);) {
    if (line.find(" n1 [hints] ") != std::string::npos) lines.push_back(line);
  }
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_NE(lines[0].find("the hints for n3 have filled their budget"), std::string::npos) << lines[0];
  EXPECT_GT(refused, 500U);
  EXPECT_NE(lines[1].find(cat("have drained; ", refused, " were refused")), std::string::npos) << lines[1];
}

}  // namespace
}  // namespace ringkv::simulation
