// Blocking calls may run on their callers' threads. That must not change order, results or callbacks.
#include <gtest/gtest.h>

#include <atomic>
#include <cstdint>
#include <fstream>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "ringkv/client.h"
#include "ringkv/db.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

enum class CallsGoTo : uint8_t { kDb, kInlineDb, kClient };

class CallsOfManyThreads : public testing::TestWithParam<CallsGoTo> {
 protected:
  void SetUp() override {
    Options options;
    options.data_directory = (directory_.path() / "n1").string();
    options.bootstrap = true;
    options.replicas = 1;
    options.name = "n1";
    options.client_address = "127.0.0.1:0";
    options.durability = Durability::kBuffered;
    options.inline_writes = GetParam() == CallsGoTo::kInlineDb;
    Result<std::unique_ptr<Db>> db = Db::open(options);
    ASSERT_TRUE(db.ok()) << db.status().to_string();
    db_ = *std::move(db);
    if (GetParam() != CallsGoTo::kClient) return;
    Result<std::unique_ptr<Client>> client = Client::connect({.nodes = {db_->client_address()}});
    ASSERT_TRUE(client.ok()) << client.status().to_string();
    client_ = *std::move(client);
  }

  Store& store() { return client_ ? static_cast<Store&>(*client_) : *db_; }

 private:
  TempDirectory directory_;
  std::unique_ptr<Db> db_;
  std::unique_ptr<Client> client_;
};

TEST_P(CallsOfManyThreads, CallbacksNeverRunOnTheThreadOfABlockingCall) {
  std::atomic<bool> is_over = false;
  std::thread blocking([&] {
    for (int i = 0; !is_over; ++i) {
      const std::string value = std::to_string(i);
      ASSERT_TRUE(store().put("blocking", value).ok());
      ASSERT_EQ(store().get("blocking")->values, std::vector<std::string>{value});
    }
  });

  for (int i = 0; i < 40; ++i) {
    // The pause lets the other thread take over the loop.
    std::this_thread::sleep_for(std::chrono::milliseconds(i));
    const auto called_on = std::make_shared<std::promise<std::thread::id>>();
    store().put("other", "v", {}, [called_on](const Result<PutReceipt>& receipt) {
      EXPECT_TRUE(receipt.ok());
      called_on->set_value(std::this_thread::get_id());
    });
    EXPECT_NE(called_on->get_future().get(), blocking.get_id());
  }
  is_over = true;
  blocking.join();
}

TEST_P(CallsOfManyThreads, ABlockingPutDoesNotOvertakeAnEarlierOneWithACallback) {
  for (int i = 0; i < 300; ++i) {
    store().put("k", "earlier", {}, [](const Result<PutReceipt>& receipt) { EXPECT_TRUE(receipt.ok()); });
    ASSERT_TRUE(store().put("k", "later").ok());
    ASSERT_EQ(store().get("k")->values, std::vector<std::string>{"later"});
  }
}

TEST_P(CallsOfManyThreads, EveryIncrementCounts) {
  std::vector<std::thread> threads(3);
  for (std::thread& thread : threads) {
    thread = std::thread([this] {
      for (int i = 0; i < 500; ++i) ASSERT_TRUE(store().increment("n", 1).ok());
    });
  }
  for (std::thread& thread : threads) thread.join();

  EXPECT_EQ(*store().increment("n", 1), 1501);
}

INSTANTIATE_TEST_SUITE_P(DbAndClient, CallsOfManyThreads,
                         testing::Values(CallsGoTo::kDb, CallsGoTo::kInlineDb, CallsGoTo::kClient));

class InlineWrites : public testing::Test {
 protected:
  std::unique_ptr<Db> open(bool inline_writes) {
    Options options;
    options.data_directory = (directory_.path() / "n1").string();
    options.bootstrap = true;
    options.replicas = 1;
    options.durability = Durability::kBuffered;
    options.inline_writes = inline_writes;
    return *Db::open(options);
  }

 private:
  TempDirectory directory_;
};

// Returns -1 if the kernel doesn't count them.
int64_t bytes_written_by_this_thread() {
  std::ifstream counts("/proc/thread-self/io");
  int64_t count = 0;
  for (std::string name; counts >> name >> count;) {
    if (name == "wchar:") return count;
  }
  return -1;
}

bool is_put_written_by_this_thread(Db& db, Durability durability) {
  std::this_thread::sleep_for(std::chrono::milliseconds(1));  // The loop ends its turn meanwhile.
  const int64_t before = bytes_written_by_this_thread();
  EXPECT_TRUE(db.put("k", std::string(1000, 'v'), {.durability = durability}).ok());
  return bytes_written_by_this_thread() >= before + 1000;
}

TEST_F(InlineWrites, TheCallerWritesToTheDiskOnlyWithTheOption) {
  if (bytes_written_by_this_thread() < 0) GTEST_SKIP() << "the kernel has no I/O accounting";
  for (const bool inline_writes : {false, true}) {
    const std::unique_ptr<Db> db = open(inline_writes);
    for (const Durability durability : {Durability::kBuffered, Durability::kSynced}) {
      bool has_written = false;
      for (int i = 0; i < (inline_writes ? 10'000 : 50) && !has_written; ++i)
        has_written = is_put_written_by_this_thread(*db, durability);
      EXPECT_EQ(has_written, inline_writes);
    }
  }
}

TEST_F(InlineWrites, WorkFromADestructorAtTheEndOfAThread) {
  const std::unique_ptr<Db> db = open(true);
  const auto write = [](Db* to) {
    for (int i = 0; i < 100; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
      EXPECT_TRUE(to->increment("n", 1).ok());
    }
  };
  std::thread([&] {
    thread_local const std::unique_ptr<Db, decltype(write)> writes_last(db.get(), write);
    write(db.get());
  }).join();
  EXPECT_EQ(*db->increment("n", 1), 201);
}

TEST_F(InlineWrites, ACloseAmongWritersKeepsExactlyTheAcknowledgedWrites) {
  std::atomic<int64_t> acknowledged = 0;
  for (size_t count = 1; count <= 3; ++count) {
    const std::unique_ptr<Db> db = open(true);
    const int64_t enough = acknowledged + 200;
    std::vector<std::thread> writers(count);
    for (std::thread& writer : writers) {
      writer = std::thread([&] {
        while (db->increment("n", 1).ok()) ++acknowledged;
      });
    }
    for (int i = 0; i < 10'000 && acknowledged < enough; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(1));

    EXPECT_TRUE(db->close().ok());
    for (std::thread& writer : writers) writer.join();
  }

  EXPECT_GE(acknowledged, 600);
  EXPECT_EQ(*open(true)->increment("n", 1), acknowledged + 1);
}

}  // namespace
}  // namespace ringkv
