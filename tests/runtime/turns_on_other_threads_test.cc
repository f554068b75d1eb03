// Brief work on the loop's thread, and turns on the threads of callers.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "runtime/asio_runtime.h"
#include "runtime/work_lane.h"
#include "tests/runtime/support/loop_fixture.h"
#include "tests/runtime/support/raw_socket.h"

namespace ringkv {
namespace {

using std::this_thread::get_id;

class TurnsOnOtherThreads : public testing::Test, private LoopHandler {
 protected:
  using Task = std::function<void()>;

  void TearDown() override { runtime.stop(); }

  void start() {
    runtime.set_transport_handler(events);
    runtime.admit_callers([this] { return is_idle; });
    address = *runtime.listen("127.0.0.1:0", kClientListener);
    runtime.start(*this);
    loop_thread = thread_of_a_post();
  }

  std::thread::id thread_of_a_post() {
    const auto thread = std::make_shared<std::promise<std::thread::id>>();
    runtime.post([thread] { thread->set_value(get_id()); });
    return thread->get_future().get();
  }

  // Returns the thread that has done the work, once its continuation has run.
  std::future<std::thread::id> post_brief_work(const Task& work, BriefWork kind = BriefWork::kWrite) {
    const auto worker = std::make_shared<std::thread::id>();
    const auto done = std::make_shared<std::promise<std::thread::id>>();
    const Task noted = [worker, work] {
      *worker = get_id();
      work();
    };
    runtime.post([this, kind, noted, worker, done] {
      at_turn_end = [this, kind, noted, worker, done] {
        runtime.run_brief(kind, noted, [worker, done] { done->set_value(*worker); });
      };
    });
    return done->get_future();
  }

  // A tick of the loop may be in the way.
  void call(const Task& task) {
    while (!runtime.run_on_this_thread(task)) std::this_thread::yield();
  }

  void write(const Task& work, const Task& then, BriefWork kind = BriefWork::kWrite) {
    const Task task = [&] { at_turn_end = [&] { runtime.run_brief(kind, work, then); }; };
    while (!runtime.write_on_this_thread(task)) std::this_thread::yield();
  }

  // A sync during which `arrive` runs is followed at once by another. Returns the thread of the second one,
  // or nothing if the machine was so slow that the pause may have ended before it.
  std::optional<std::thread::id> thread_of_sync_after(const Task& arrive) {
    const Time began_at = runtime.now();
    post_brief_work(arrive, BriefWork::kSync).wait();
    const std::thread::id thread = post_brief_work([] {}, BriefWork::kSync).get();
    if (runtime.now() - began_at >= std::chrono::milliseconds(20)) return std::nullopt;
    return thread;
  }

  void expect_that_it_pauses_syncs(const Task& arrive) {
    std::optional<std::thread::id> thread;
    while (!thread) thread = thread_of_sync_after(arrive);
    EXPECT_NE(*thread, loop_thread);
  }

  EventLog events;
  AsioRuntime runtime{"test", 1};
  Address address;
  std::thread::id loop_thread;
  // These two are used on the loop.
  Task at_turn_end;
  bool is_idle = true;

 private:
  void on_tick(Time /*now*/) override {}
  void on_turn_end() override {
    if (at_turn_end) std::exchange(at_turn_end, nullptr)();
  }
};

TEST_F(TurnsOnOtherThreads, TheLoopDoesBriefWorkAfterItsOutputHasLeft) {
  start();
  RawSocket other(address);
  ASSERT_TRUE(events.wait_until([this] { return !events.accepted.empty(); }));
  std::string received;
  std::promise<std::thread::id> worker;

  runtime.post([&] {
    runtime.transport().output(events.accepted[0]) += "copy";
    at_turn_end = [&] {
      runtime.run_brief(
          BriefWork::kWrite,
          [&] {
            received = other.receive(4);
            worker.set_value(get_id());
          },
          [] {});
    };
  });

  EXPECT_EQ(worker.get_future().get(), loop_thread);
  runtime.stop();
  EXPECT_EQ(received, "copy");
}

TEST_F(TurnsOnOtherThreads, BriefWorkKeepsTheOrderOfTheCommitLane) {
  start();
  std::vector<int> order;
  std::promise<void> done;

  runtime.post([&] {
    at_turn_end = [&] {
      runtime.run_brief(BriefWork::kWrite, [&] { order.push_back(1); }, [] {});
      runtime.run(Lane::kCommit, [&] { order.push_back(2); }, [] {});
      runtime.run_brief(BriefWork::kWrite, [&] { order.push_back(3); }, [&] { done.set_value(); });
    };
  });

  done.get_future().wait();
  EXPECT_EQ(order, (std::vector<int>{1, 2, 3}));
}

TEST_F(TurnsOnOtherThreads, TheLoopServesWhileBriefWorkHangs) {
  start();
  std::promise<void> hangs;
  std::promise<void> release;
  std::future<std::thread::id> worker = post_brief_work([&] {
    hangs.set_value();
    release.get_future().wait();
  });
  hangs.get_future().wait();

  RawSocket other(address);
  EXPECT_TRUE(other.send("ping"));
  EXPECT_TRUE(events.wait_until(
      [this] { return !events.accepted.empty() && events.received[events.accepted[0]] == "ping"; }));
  release.set_value();

  EXPECT_EQ(worker.get(), loop_thread);
}

TEST_F(TurnsOnOtherThreads, TheCommitThreadTakesOverAfterSlowWork) {
  start();

  // The pause after this work lasts ten seconds.
  EXPECT_EQ(post_brief_work([] { std::this_thread::sleep_for(std::chrono::milliseconds(500)); }).get(),
            loop_thread);

  EXPECT_NE(post_brief_work([] {}).get(), loop_thread);
}

TEST_F(TurnsOnOtherThreads, TheLoopMakesALoneSyncAndServesWhileItHangs) {
  start();

  const Task hang = [this] { EXPECT_NE(thread_of_a_post(), loop_thread); };

  EXPECT_EQ(post_brief_work(hang, BriefWork::kSync).get(), loop_thread);
}

TEST_F(TurnsOnOtherThreads, APostDuringASyncLeavesTheNextSyncToTheCommitThread) {
  start();

  expect_that_it_pauses_syncs([this] { runtime.post([] {}); });
}

TEST_F(TurnsOnOtherThreads, InputDuringASyncLeavesTheNextSyncToTheCommitThread) {
  start();
  RawSocket other(address);
  ASSERT_TRUE(events.wait_until([this] { return !events.accepted.empty(); }));

  expect_that_it_pauses_syncs([&] { EXPECT_TRUE(other.send("get")); });
}

// A write that hangs would keep the caller beyond its deadline.
TEST_F(TurnsOnOtherThreads, ACallerDoesNoBriefWork) {
  start();
  std::promise<std::thread::id> worker;

  call([&] {
    at_turn_end = [&] { runtime.run_brief(BriefWork::kWrite, [&] { worker.set_value(get_id()); }, [] {}); };
  });

  EXPECT_NE(worker.get_future().get(), get_id());
  runtime.stop();
}

TEST_F(TurnsOnOtherThreads, NoCallerIsAdmittedWhileAnotherCallAwaitsItsAnswer) {
  start();
  call([this] { is_idle = false; });

  for (int i = 0; i < 100; ++i) EXPECT_FALSE(runtime.run_on_this_thread([] { FAIL(); }));
}

TEST_F(TurnsOnOtherThreads, ACallerReadsItsReplyButRunsNoPostedTask) {
  std::thread::id reader;
  events.use_bytes = [&](ConnectionId /*connection*/, std::string_view bytes) {
    reader = get_id();
    is_idle = true;
    return bytes.size();
  };
  start();
  RawSocket other(address);
  ASSERT_TRUE(events.wait_until([this] { return !events.accepted.empty(); }));

  // The loop's thread reads the first reply, and then steps aside.
  const auto give_up_at = runtime.now() + kPatience;
  for (bool has_read = false; !has_read;) {
    ASSERT_LT(runtime.now(), give_up_at);
    call([&] { is_idle = !other.send("reply"); });
    call([&] { has_read = reader == get_id(); });
  }

  std::promise<std::thread::id> ran_on;
  call([&] {
    is_idle = false;
    runtime.post([&] { ran_on.set_value(get_id()); });
  });
  EXPECT_EQ(ran_on.get_future().get(), loop_thread);
  runtime.stop();
}

TEST_F(TurnsOnOtherThreads, AWritingCallerDoesBriefWorkAndItsContinuation) {
  start();
  std::vector<std::thread::id> threads;
  const Task note = [&] { threads.push_back(get_id()); };

  write(note, note);
  write(note, note, BriefWork::kSync);

  runtime.stop();
  EXPECT_EQ(threads, std::vector(4, get_id()));
}

TEST_F(TurnsOnOtherThreads, TheLoopServesWhileAWritingCallerHangsAndKeepsTheCallbacks) {
  start();
  std::thread::id continued_on;

  write(
      [&] {
        std::this_thread::sleep_for(3 * WorkLane::kLoanOverdueAfter);
        runtime.post([this] { is_idle = false; });
        EXPECT_EQ(thread_of_a_post(), loop_thread);
      },
      [&] { continued_on = get_id(); });

  runtime.stop();
  EXPECT_EQ(continued_on, loop_thread);
}

TEST_F(TurnsOnOtherThreads, StopWaitsForAWritingCaller) {
  start();
  std::future<void> stopped;
  bool has_continued = false;

  write(
      [&] {
        stopped = std::async(std::launch::async, [this] { runtime.stop(); });
        EXPECT_EQ(stopped.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
      },
      [&] { has_continued = true; });

  stopped.wait();
  EXPECT_TRUE(has_continued);
  EXPECT_FALSE(runtime.write_on_this_thread([] { FAIL(); }));
}

}  // namespace
}  // namespace ringkv
