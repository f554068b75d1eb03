#include "runtime/asio_runtime.h"

#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <future>
#include <string>
#include <thread>

#include "base/environment/listeners.h"
#include "tests/runtime/support/loop_fixture.h"

namespace ringkv {
namespace {

class CountingLoop final : public LoopHandler {
 public:
  void on_tick(Time) override {
    if (++ticks == 3) three_ticks.set_value();
  }
  void on_turn_end() override { ++turns; }
  Time tick_due_at() const override { return due_at; }
  Duration rest_max() const override { return rest; }

  Duration rest = kLoopRestMax;
  Time due_at = Time::min();
  int ticks = 0;
  int turns = 0;
  std::promise<void> three_ticks;
};

TEST(AsioRuntime, PostsOfAThreadRunInOrderOnOneThread) {
  CountingLoop loop;
  AsioRuntime runtime("test", 0);
  runtime.start(loop);
  constexpr int kPosts = 10'000;
  std::vector<std::pair<int, int>> seen;  // thread, number: touched by the loop only
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 4; ++thread) {
    threads.emplace_back([&, thread] {
      for (int i = 0; i < kPosts; ++i) runtime.post([&, thread, i] { seen.emplace_back(thread, i); });
    });
  }
  for (std::thread& thread : threads) thread.join();

  runtime.stop();

  ASSERT_EQ(seen.size(), 4U * kPosts);
  std::vector<int> next(4, 0);
  for (const auto& [thread, i] : seen) EXPECT_EQ(i, next[static_cast<size_t>(thread)]++);
}

TEST(AsioRuntime, TicksByItselfAndEndsEachTurn) {
  CountingLoop loop;
  AsioRuntime runtime("test", 0);
  runtime.start(loop);

  EXPECT_EQ(loop.three_ticks.get_future().wait_for(kPatience), std::future_status::ready);

  runtime.stop();
  EXPECT_GE(loop.turns, loop.ticks);
}

// A loaded machine can only make the three ticks later.
TEST(AsioRuntime, LeavesOutTicksThatItsHandlerDoesNotNeed) {
  CountingLoop loop;
  loop.due_at = Time::max();
  AsioRuntime runtime("test", 0);
  const Time started_at = runtime.now();
  runtime.start(loop);

  ASSERT_EQ(loop.three_ticks.get_future().wait_for(kPatience), std::future_status::ready);

  EXPECT_GT(runtime.now() - started_at, 2 * kLoopRestMax);
}

TEST(AsioRuntime, RestsAsLongAsItsHandlerAllows) {
  CountingLoop loop;
  loop.due_at = Time::max();
  loop.rest = 2 * kLoopRestMax;
  AsioRuntime runtime("test", 0);
  const Time started_at = runtime.now();
  runtime.start(loop);

  ASSERT_EQ(loop.three_ticks.get_future().wait_for(kPatience), std::future_status::ready);

  EXPECT_GE(runtime.now() - started_at, 3 * loop.rest);
}

int threads_named(const std::string& wanted) {
  int count = 0;
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task")) {
    std::string name;
    std::ifstream(thread.path() / "comm") >> name;
    if (name == wanted) ++count;
  }
  return count;
}

TEST(AsioRuntime, StartsThreadsOnDemandAndEndsIdleReadWorkers) {
  CountingLoop loop;
  AsioRuntime runtime("lazy", 4);
  runtime.start(loop);
  const auto comes_to = [&](int workers) {
    for (const Time until = runtime.now() + kPatience; runtime.now() < until;) {
      if (threads_named("lazy-read") == workers) return true;
      std::this_thread::sleep_for(kLoopTick);
    }
    return false;
  };
  EXPECT_EQ(threads_named("lazy-connect"), 0);
  EXPECT_EQ(threads_named("lazy-read"), 1);

  for (const int reads : {3, 9}) {
    std::promise<void> release;
    runtime.post([&runtime, reads, released = release.get_future().share()] {
      for (int i = 0; i < reads; ++i) runtime.run(Lane::kRead, [released] { released.wait(); }, [] {});
    });
    EXPECT_TRUE(comes_to(std::min(reads, 4)));
    release.set_value();
    EXPECT_TRUE(comes_to(1));
  }
}

// Commits begin and answers leave only at the end of a turn.
TEST(AsioRuntime, TasksThatPostThemselvesAgainDoNotHoldUpTheTurn) {
  CountingLoop loop;
  AsioRuntime runtime("test", 0);
  constexpr int kTasks = 1000, kRounds = 10;
  int runs = 0;
  std::promise<int> turns;
  std::function<void()> again = [&] {
    if (++runs == kTasks * kRounds) turns.set_value(loop.turns);
    if (runs < kTasks * kRounds) runtime.post(again);
  };
  for (int i = 0; i < kTasks; ++i) runtime.post(again);
  runtime.start(loop);
  EXPECT_GE(turns.get_future().get(), kRounds - 1);
  runtime.stop();
}

TEST(AsioRuntime, AFloodOfPostsDoesNotHoldUpTheTurn) {
  CountingLoop loop;
  AsioRuntime runtime("test", 0);
  std::promise<int> turns;
  for (int i = 0; i < 10'000; ++i) runtime.post([] {});
  runtime.post([&] { turns.set_value(loop.turns); });
  runtime.start(loop);
  EXPECT_GE(turns.get_future().get(), 10);
  runtime.stop();
}

TEST(AsioRuntime, APostponedStepFollowsTheEndOfTheNextTurn) {
  CountingLoop loop;
  AsioRuntime runtime("test", 0);
  std::promise<int> turns;
  runtime.post([&] { runtime.turns().postpone([&] { turns.set_value(loop.turns); }); });
  runtime.start(loop);
  EXPECT_EQ(turns.get_future().get(), 2);
  runtime.stop();
}

TEST(AsioRuntime, WorkRunsElsewhereAndItsContinuationOnTheLoop) {
  CountingLoop loop;
  AsioRuntime runtime("test", 2);
  runtime.start(loop);
  std::promise<std::thread::id> loop_thread, then_thread;
  std::thread::id work_thread;

  runtime.post([&] {
    loop_thread.set_value(std::this_thread::get_id());
    runtime.run(
        Lane::kRead, [&] { work_thread = std::this_thread::get_id(); },
        [&] { then_thread.set_value(std::this_thread::get_id()); });
  });

  const std::thread::id loop_id = loop_thread.get_future().get();
  EXPECT_EQ(then_thread.get_future().get(), loop_id);
  EXPECT_NE(work_thread, loop_id);
}

TEST(AsioRuntime, TheCommitLaneKeepsOrder) {
  CountingLoop loop;
  AsioRuntime runtime("test", 2);
  runtime.start(loop);
  std::vector<int> worked, continued;

  runtime.post([&] {
    for (int i = 0; i < 1000; ++i) {
      runtime.run(Lane::kCommit, [&, i] { worked.push_back(i); }, [&, i] { continued.push_back(i); });
    }
  });
  runtime.stop();

  ASSERT_EQ(worked.size(), 1000U);
  EXPECT_TRUE(std::is_sorted(worked.begin(), worked.end()));
  EXPECT_EQ(continued, worked);
}

TEST(AsioRuntime, StopFinishesWhatWasHandedOverAndComesTwice) {
  CountingLoop loop;
  AsioRuntime runtime("test", 1);
  runtime.start(loop);
  std::promise<void> release;
  bool continued = false;
  runtime.post(
      [&] { runtime.run(Lane::kRead, [&] { release.get_future().wait(); }, [&] { continued = true; }); });
  std::thread releaser([&] { release.set_value(); });

  runtime.stop();
  runtime.stop();

  releaser.join();
  EXPECT_TRUE(continued);
}

TEST(AsioRuntime, APortInUseIsRefusedByNumber) {
  AsioRuntime runtime("test", 0);
  const Result<Address> first = runtime.listen("127.0.0.1:0", kClientListener);
  ASSERT_TRUE(first.ok());

  const Result<Address> second = runtime.listen(*first, kPeerListener);

  ASSERT_FALSE(second.ok());
  EXPECT_EQ(second.status().code(), StatusCode::kUnavailable);
  EXPECT_NE(second.status().message().find("port " + first->substr(first->find(':') + 1) + " is in use"),
            std::string::npos)
      << second.status().message();
}

TEST(AsioRuntime, AnAddressThatIsNoneOrNotOursIsRefused) {
  AsioRuntime runtime("test", 0);
  EXPECT_EQ(runtime.listen("7401", kClientListener).status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(runtime.listen("192.0.2.1:0", kClientListener).status().code(), StatusCode::kUnavailable);
}

}  // namespace
}  // namespace ringkv
