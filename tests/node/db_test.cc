#include "ringkv/db.h"

#include <gtest/gtest.h>

#include <array>
#include <future>
#include <set>
#include <thread>

#include "client/api/calls/call_backlog.h"
#include "client/api/calls/own_thread.h"
#include "ringkv/admin.h"
#include "ringkv/client.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

Options options_in(const TempDirectory& directory, const std::string& name = "n1") {
  Options options;
  options.data_directory = (directory.path() / name).string();
  options.bootstrap = true;
  options.replicas = 1;
  options.name = name;
  options.memory_bytes = uint64_t{32} << 20;
  return options;
}

TEST(Db, KeepsWhatWasPutOverARestart) {
  const TempDirectory directory;
  {
    auto db = Db::open(options_in(directory));
    ASSERT_TRUE(db.ok()) << db.status().to_string();
    ASSERT_TRUE((*db)->put("k", std::string("v\0w", 3)).ok());
    ASSERT_TRUE((*db)->put("gone", "x").ok());
    ASSERT_TRUE((*db)->remove("gone").ok());
  }
  auto db = Db::open(options_in(directory));
  ASSERT_TRUE(db.ok()) << db.status().to_string();
  EXPECT_EQ((*db)->get("k")->values, std::vector<std::string>{std::string("v\0w", 3)});
  EXPECT_FALSE((*db)->get("gone")->found());
  EXPECT_TRUE(*(*db)->exists("k"));
  EXPECT_EQ((*db)->scan()->entries.size(), 1U);
  EXPECT_EQ((*db)->epoch(), 2U);  // the first put has opened the ring
}

TEST(Db, ADirectoryIsOpenOnce) {
  const TempDirectory directory;
  auto first = Db::open(options_in(directory));
  ASSERT_TRUE(first.ok());
  auto second = Db::open(options_in(directory));
  ASSERT_FALSE(second.ok());
  EXPECT_EQ(second.status().code(), StatusCode::kForbidden);
  EXPECT_NE(second.status().message().find(std::to_string(getpid())), std::string::npos);
}

TEST(Db, WrongOptionsAreRefusedByName) {
  const TempDirectory directory;
  const auto refused = [&](const std::function<void(Options&)>& change) {
    Options options = options_in(directory, "fresh");
    change(options);
    auto db = Db::open(options);
    EXPECT_FALSE(db.ok());
    std::filesystem::remove_all(options.data_directory);
    return db.status().to_string();
  };
  EXPECT_NE(refused([](Options& o) { o.data_directory = ""; }).find("data directory"), std::string::npos);
  EXPECT_NE(refused([](Options& o) { o.bootstrap = false; }).find("Use Options::bootstrap to"),
            std::string::npos);
  EXPECT_NE(refused([](Options& o) { o.partitions = 1000; }).find("power of two"), std::string::npos);
  EXPECT_NE(refused([](Options& o) { o.weight = 0; }).find("weight"), std::string::npos);
  EXPECT_NE(refused([](Options& o) { o.name = "no spaces"; }).find("name"), std::string::npos);
  EXPECT_NE(refused([](Options& o) { o.memory_bytes = 1; }).find(": Options::memory_bytes must"),
            std::string::npos);
  EXPECT_NE(refused([](Options& o) { o.client_address = "127.0.0.1"; }).find("127.0.0.1"), std::string::npos);
}

TEST(Db, AnotherNamesDirectoryIsRefusedNamingBoth) {
  const TempDirectory directory;
  ASSERT_TRUE(Db::open(options_in(directory)).ok());
  Options options = options_in(directory);
  options.name = "n2";
  const auto db = Db::open(options);
  ASSERT_FALSE(db.ok());
  EXPECT_NE(db.status().message().find("n1"), std::string::npos);
  EXPECT_NE(db.status().message().find("n2"), std::string::npos);
}

// The ring's hold; a default isn't something given.
TEST(Db, AnotherLabelThanTheRingsIsRefusedNamingBoth) {
  const TempDirectory directory;
  Options options = options_in(directory);
  options.rack = "a";
  options.weight = 2;
  ASSERT_TRUE(Db::open(options).ok());
  options.rack = "b";
  const auto rack = Db::open(options);
  ASSERT_FALSE(rack.ok());
  EXPECT_EQ(rack.status().code(), StatusCode::kInvalidArgument);
  EXPECT_NE(rack.status().message().find("rack a"), std::string::npos) << rack.status().message();
  EXPECT_NE(rack.status().message().find("Options::rack b"), std::string::npos) << rack.status().message();
  options.rack.reset();
  options.weight = 1;
  EXPECT_EQ(Db::open(options).status().code(), StatusCode::kInvalidArgument);
  EXPECT_TRUE(Db::open(options_in(directory)).ok());
}

TEST(Db, ServesClientsOfOtherProcessesToo) {
  const TempDirectory directory;
  Options options = options_in(directory);
  options.client_address = "127.0.0.1:0";
  auto db = Db::open(options);
  ASSERT_TRUE(db.ok()) << db.status().to_string();
  auto client = Client::connect({.nodes = {(*db)->client_address()}, .connections = 3});
  ASSERT_TRUE(client.ok()) << client.status().to_string();
  for (int i = 0; i < 20; ++i) ASSERT_TRUE((*client)->put("k" + std::to_string(i), "v").ok());
  EXPECT_EQ((*db)->scan()->entries.size(), 20U);
  EXPECT_EQ(Admin(**client).status()->members[0].keys, 20U);
}

TEST(Db, CallbacksComeOnceAndFromManyThreadsNothingIsLost) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  ASSERT_TRUE(db.ok());
  constexpr int kThreads = 4;
  constexpr int kPuts = 200;
  std::atomic<int> answered = 0;
  std::promise<void> all;
  std::vector<std::thread> threads;
  for (int t = 0; t < kThreads; ++t) {
    threads.emplace_back([&, t] {
      for (int i = 0; i < kPuts; ++i) {
        (*db)->put("k" + std::to_string(t * kPuts + i), "v", {}, [&](Result<PutReceipt> receipt) {
          EXPECT_TRUE(receipt.ok());
          if (++answered == kThreads * kPuts) all.set_value();
        });
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  ASSERT_EQ(all.get_future().wait_for(std::chrono::seconds(60)), std::future_status::ready);
  EXPECT_EQ(Admin(**db).status()->members[0].keys, static_cast<uint64_t>(kThreads * kPuts));
}

TEST(Db, WritesOfOneKeyFollowEachOtherAndCloseFinishesThemAll) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  int stored = 0;
  for (int i = 1; i <= 50; ++i) {
    (*db)->put("k", std::to_string(i), {}, [&stored, i](const Result<PutReceipt>& put) {
      if (put.ok() && stored + 1 == i) stored = i;
    });
  }
  ASSERT_TRUE((*db)->close().ok());
  EXPECT_EQ(stored, 50);
  EXPECT_EQ((*Db::open(options_in(directory)))->get("k")->values, std::vector<std::string>{"50"});
}

// The delete asks another owner first; a put that didn't wait for it would be stamped before it.
TEST(Db, APutThatIsCalledBehindADeleteStays) {
  const TempDirectory directory;
  Options options = options_in(directory);
  options.replicas = 2;
  options.peer_address = "127.0.0.1:0";
  auto first = Db::open(options);
  ASSERT_TRUE(first.ok()) << first.status().to_string();
  options.data_directory = (directory.path() / "n2").string();
  options.name = "n2";
  options.bootstrap = false;
  options.join = {(*first)->peer_address()};
  auto db = Db::open(options);
  ASSERT_TRUE(db.ok()) << db.status().to_string();
  ASSERT_TRUE(Admin(**db).create_bucket({.name = "latest", .conflict = "lww"}).ok());

  for (int i = 0; i < 10; ++i) {
    (*db)->remove("k", {.bucket = "latest"}, [](const Result<PutReceipt>& gone) { EXPECT_TRUE(gone.ok()); });
    ASSERT_TRUE((*db)->put("k", "v", {.bucket = "latest"}).ok());
    EXPECT_TRUE((*db)->get("k", {.bucket = "latest"})->found());
  }
}

TEST(Db, AfterCloseEveryCallIsRefused) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  ASSERT_TRUE((*db)->close().ok());
  EXPECT_EQ((*db)->get("k").status().code(), StatusCode::kUnavailable);
  EXPECT_TRUE((*db)->close().ok());
  EXPECT_TRUE(Db::open(options_in(directory)).ok());
}

TEST(Db, ARepeatedWriteIsOfUnknownOutcomeAfterClose) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  const std::string operation = (*db)->put("k", "v")->operation_id;
  ASSERT_TRUE((*db)->close().ok());
  EXPECT_EQ((*db)->put("k", "v", {.operation_id = operation}).status().code(), StatusCode::kUnknownOutcome);
}

TEST(Db, NoFailureOfAnotherLifeSaysThatARepeatedWriteWasNotStored) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  const Status status = (*db)->put("k", "v", {.bucket = "unheard-of", .operation_id = "ab.1@cd"}).status();
  EXPECT_EQ(status.code(), StatusCode::kUnknownOutcome) << status.to_string();
}

TEST(Db, CloseEndsWhatAnOperatorWaitsFor) {
  const TempDirectory directory;
  Options options = options_in(directory);
  options.partitions = 65'536;  // a scrub is paced: so many take ten seconds
  auto db = Db::open(options);
  auto scrubbed = std::async(std::launch::async, [&] { return Admin(**db, std::chrono::hours(1)).scrub(); });
  EXPECT_EQ(scrubbed.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  EXPECT_TRUE((*db)->close().ok());
  EXPECT_EQ(scrubbed.get().status().code(), StatusCode::kUnavailable);
}

TEST(Db, AChainOfCallbacksGoesOnAfterCloseWithoutGrowingTheStack) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  constexpr int kRefusals = 200'000;
  int refusals = 0;
  std::function<void(Result<GetResult>)> next = [&](const Result<GetResult>& result) {
    if (result.ok() || ++refusals < kRefusals) (*db)->get("k", {}, next);
  };
  next(GetResult());
  EXPECT_TRUE((*db)->close().ok());
  EXPECT_EQ(refusals, kRefusals);
}

TEST(Db, ACallbackThatWouldWaitForItsOwnStoreIsRefused) {
  const TempDirectory directory;
  Options options = options_in(directory);
  options.client_address = "127.0.0.1:0";
  auto db = Db::open(options);
  auto client = Client::connect({.nodes = {(*db)->client_address()}});
  for (Store* store : std::initializer_list<Store*>{db->get(), client->get()}) {
    std::promise<void> returned;
    store->get("k", {}, [&](const Result<GetResult>&) {
      EXPECT_EQ(store->put("k", "v").status().code(), StatusCode::kInvalidArgument);
      EXPECT_EQ(Admin(*store).status().status().code(), StatusCode::kInvalidArgument);
      EXPECT_EQ((*db)->epoch(), 1U);
      if (store == db->get()) {
        EXPECT_EQ((*db)->close().code(), StatusCode::kInvalidArgument);
      }
      returned.set_value();
    });
    returned.get_future().get();
  }
}

TEST(Db, ACallbackIsKnownAsSuchWithinThatOfAClosedStore) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  auto closed = Db::open(options_in(directory, "n2"));
  ASSERT_TRUE((*closed)->close().ok());
  std::promise<Status> refusal;
  (*db)->get("k", {}, [&](const Result<GetResult>&) {
    (*closed)->get("k", {}, [&](const Result<GetResult>&) { refusal.set_value(check_may_wait_for(**db)); });
  });
  EXPECT_EQ(refusal.get_future().get().code(), StatusCode::kInvalidArgument);
}

TEST(Db, ASecondCloseWaitsForTheFirst) {
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  std::promise<void> release;
  (*db)->get("k", {}, [&](const Result<GetResult>&) { release.get_future().wait(); });
  const auto close = [&] { return (*db)->close(); };
  std::array closes{std::async(std::launch::async, close), std::async(std::launch::async, close)};

  for (auto& closed : closes)
    EXPECT_EQ(closed.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);

  release.set_value();
  for (auto& closed : closes) EXPECT_TRUE(closed.get().ok());
}

TEST(Db, CallsThatTheLoopHasYetToTakeAreBounded) {
  const TempDirectory directory;
  Options options = options_in(directory);
  options.client_address = "127.0.0.1:0";
  auto db = Db::open(options);
  auto client = Client::connect({.nodes = {(*db)->client_address()}});
  for (Store* store : std::initializer_list<Store*>{db->get(), client->get()}) {
    std::promise<Status> refused, repeated;
    store->get("k", {}, [&](const Result<GetResult>&) {  // the loop takes none of these meanwhile
      for (size_t i = 0; i < CallBacklog::kCallsMax; ++i) store->get("", {}, [](const Result<GetResult>&) {});
      store->put("k", "v", {}, [&](const Result<PutReceipt>& put) { refused.set_value(put.status()); });
      store->put("k", "v", {.operation_id = "ab.1@cd"},
                 [&](const Result<PutReceipt>& put) { repeated.set_value(put.status()); });
    });
    EXPECT_EQ(refused.get_future().get().code(), StatusCode::kOverloaded);
    EXPECT_EQ(repeated.get_future().get().code(), StatusCode::kUnknownOutcome);
    EXPECT_TRUE(store->put("k", "v").ok());
  }
}

TEST(Db, AFloodOfPutsIsWrittenOrRefusedAndNeverUnknown) {
  constexpr size_t kPuts = 60'000;
  const TempDirectory directory;
  auto db = Db::open(options_in(directory));
  ASSERT_TRUE((*db)->put("first", "v").ok());
  std::vector<StatusCode> codes(kPuts);
  size_t answered = 0;
  std::promise<void> ended;
  for (size_t i = 0; i < kPuts; ++i) {
    (*db)->put(std::to_string(i), std::string(1000, 'v'), {.timeout = std::chrono::seconds(30)},
               [&, i](const Result<PutReceipt>& put) {
                 codes[i] = put.status().code();
                 if (++answered == kPuts) ended.set_value();
               });
  }
  ended.get_future().wait();

  for (size_t i = 0; i < kPuts; ++i)
    ASSERT_EQ(codes[i], (*db)->get(std::to_string(i))->found() ? StatusCode::kOk : StatusCode::kOverloaded)
        << i;
}

TEST(Db, LostDataAreNeverReplacedByAnEmptyStore) {
  const TempDirectory directory;
  ASSERT_TRUE(Db::open(options_in(directory)).ok());
  const std::filesystem::path data = options_in(directory).data_directory;
  std::filesystem::rename(data / "db", data / "elsewhere");
  EXPECT_EQ(Db::open(options_in(directory)).status().code(), StatusCode::kCorruption);
  std::filesystem::rename(data / "elsewhere", data / "db");
  EXPECT_TRUE(Db::open(options_in(directory)).ok());

  std::filesystem::rename(data / "IDENTITY", data / "elsewhere");
  EXPECT_EQ(Db::open(options_in(directory)).status().code(), StatusCode::kCorruption);
}

TEST(Db, AStartThatIsRefusedBindsTheDirectoryToNothing) {
  const TempDirectory directory;
  Options wrong = options_in(directory);
  wrong.partitions = 1000;
  ASSERT_FALSE(Db::open(wrong).ok());
  Options other = options_in(directory);
  other.name = "n2";
  EXPECT_TRUE(Db::open(other).ok());
}

// Row B95: peers that start in the same moment never share an actor.
TEST(Db, PeersThatStartTogetherHaveActorsOfTheirOwn) {
  const TempDirectory directory;
  std::vector<std::future<std::string>> dots;
  for (int i = 1; i <= 8; ++i) {
    dots.push_back(std::async(std::launch::async, [&directory, i] {
      auto db = Db::open(options_in(directory, "n" + std::to_string(i)));
      (void)(*db)->put("k", "v");
      return Admin(**db).local_get("n" + std::to_string(i), "k")->versions[0].dot;
    }));
  }
  std::set<std::string> distinct;
  for (auto& dot : dots) distinct.insert(dot.get());
  EXPECT_EQ(distinct.size(), 8U);
}

}  // namespace
}  // namespace ringkv
