// A store in memory with an io_context, for the tests of ringkv/asio.h.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <utility>

#include "ringkv/admin.h"
#include "ringkv/asio.h"
// This needs the includes above.
#include <boost/asio/io_context.hpp>

namespace ringkv {

namespace asio = boost::asio;

class AsioFixture : public testing::Test {
 protected:
  AsioFixture() {
    EXPECT_EQ(Admin(*db_).create_bucket({.name = "exact", .conflict = "consistent"}), Status());
    EXPECT_EQ(Admin(*db_).create_bucket({.name = "ordered", .separator = "/"}), Status());
  }

  // Runs a coroutine, and all that it starts, to the end.
  template <class Function>
  void run(const Function& function) {
    bool has_ended = false;
    asio::co_spawn(io_, function(), [&has_ended](const std::exception_ptr& thrown) {
      has_ended = true;
      if (thrown) std::rethrow_exception(thrown);
    });
    io_.restart();
    io_.run();
    EXPECT_TRUE(has_ended);
  }

  asio::awaitable<void> sleep(std::chrono::milliseconds time) {
    asio::steady_timer timer(io_, time);
    co_await timer.async_wait(asio::use_awaitable);
  }

  const std::unique_ptr<Db> db_ = *Db::open({.in_memory = true});
  asio::io_context io_;
  const AsioStore store_{io_.get_executor(), *db_};
  const AsioStore exact_ = store_.bucket("exact");
  const AsioStore ordered_ = store_.bucket("ordered");
};

}  // namespace ringkv
