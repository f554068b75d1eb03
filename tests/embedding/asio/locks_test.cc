// The locks and the single job of ringkv/asio.h.
#include <gtest/gtest.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/embedding/asio/asio_fixture.h"

namespace ringkv {
namespace {

using namespace std::chrono_literals;

class AsioLocks : public AsioFixture {
 protected:
  static bool has_lock_thread() {
    for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
      std::string name;
      if (std::ifstream(task.path() / "comm") >> name && name == "ringkv-lock") return true;
    }
    return false;
  }

  bool is_taken() const { return *db_->bucket("exact").exists("job"); }

  const LockOptions brief_{.lease = 2s};
};

TEST_F(AsioLocks, ALockIsRenewedWithoutAThreadAndThenPassedOn) {
  run([this]() -> asio::awaitable<void> {
    Lock first = exact_.lock("job");
    const auto token = co_await exact_.acquire(first);
    EXPECT_TRUE(first.held());
    EXPECT_FALSE(has_lock_thread());

    Lock refused = exact_.lock("job");
    const auto none = co_await exact_.acquire(refused, 0ms);
    EXPECT_EQ(none.status().code(), StatusCode::kConditionFailed);
    const auto again = co_await exact_.acquire(first);
    EXPECT_EQ(again.status().code(), StatusCode::kInvalidArgument);

    const Status released = co_await exact_.release(first);
    EXPECT_EQ(released, Status());
    Lock second = exact_.lock("job", brief_);
    const auto later = co_await exact_.acquire(second);
    EXPECT_GT(*later, *token);
    while (db_->bucket("exact").get("job")->revision == *later) co_await sleep(20ms);
  });
  EXPECT_FALSE(is_taken());  // The destructor has released it.
}

TEST_F(AsioLocks, TheJobMovesOnWhenItsLockIsLostOrItsCallIsCancelled) {
  std::vector<uint64_t> tokens;
  int stopped = 0;
  int running = 0;
  const auto job = [&](uint64_t token) -> asio::awaitable<void> {
    tokens.push_back(token);
    ++running;
    try {
      co_await sleep(1h);
    } catch (const boost::system::system_error&) {
      --running;
      ++stopped;
    }
  };
  std::array<asio::cancellation_signal, 2> stops;
  const auto start = [&](asio::cancellation_signal& stop) {
    const auto on_end = [](const std::exception_ptr& thrown, const Status& status) {
      EXPECT_FALSE(thrown);
      EXPECT_EQ(status.reason(), StatusReason::kWaitCancelled);
    };
    asio::co_spawn(io_, exact_.run_alone("job", job, brief_),
                   asio::bind_cancellation_slot(stop.slot(), on_end));
  };

  run([&]() -> asio::awaitable<void> {
    start(stops[0]);
    while (tokens.empty()) co_await sleep(10ms);
    const auto removed = co_await exact_.remove("job");
    EXPECT_EQ(removed.status(), Status());
    while (tokens.size() < 2) co_await sleep(10ms);
    EXPECT_GE(stopped, 1);
    EXPECT_EQ(running, 1);

    start(stops[1]);
    const size_t runs = tokens.size();
    stops[0].emit(asio::cancellation_type::terminal);
    while (tokens.size() == runs) co_await sleep(10ms);
    EXPECT_EQ(running, 1);
    stops[1].emit(asio::cancellation_type::terminal);
  });
  EXPECT_EQ(running, 0);
  EXPECT_TRUE(std::is_sorted(tokens.begin(), tokens.end()));
  EXPECT_FALSE(is_taken());
}

TEST_F(AsioLocks, TheCallEndsWithItsJobOrWithAnErrorThatStays) {
  run([this]() -> asio::awaitable<void> {
    const auto returns = [](uint64_t) -> asio::awaitable<void> { co_return; };
    const Status ended = co_await exact_.run_alone("job", returns);
    EXPECT_EQ(ended, Status());
    const Status refused = co_await ordered_.run_alone("job", returns);
    EXPECT_EQ(refused.code(), StatusCode::kInvalidArgument);

    const auto throws = [](uint64_t token) -> asio::awaitable<void> {
      if (token != 0) throw std::runtime_error("oops");
      co_return;
    };
    std::string caught;
    try {
      (void)co_await exact_.run_alone("job", throws);
    } catch (const std::runtime_error& error) {
      caught = error.what();
    }
    EXPECT_EQ(caught, "oops");
    EXPECT_FALSE(is_taken());
  });
}

TEST_F(AsioLocks, TheContextMayEndWhileAJobRuns) {
  asio::io_context io;
  const AsioStore exact = AsioStore(io.get_executor(), *db_).bucket("exact");
  const auto job = [&io](uint64_t) -> asio::awaitable<void> {
    asio::steady_timer timer(io, 1h);
    io.stop();
    co_await timer.async_wait(asio::use_awaitable);
  };
  asio::co_spawn(io, exact.run_alone("job", job), [](const std::exception_ptr&, const Status&) { FAIL(); });
  io.run();
  EXPECT_TRUE(is_taken());
}

TEST_F(AsioLocks, ALonePeerCannotLeave) {
  run([this]() -> asio::awaitable<void> {
    const Status left = co_await store_.leave();
    EXPECT_EQ(left.code(), StatusCode::kForbidden);
  });
}

}  // namespace
}  // namespace ringkv
