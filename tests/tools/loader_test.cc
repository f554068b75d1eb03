#include "tools/kvctl/files/loader.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <mutex>
#include <thread>

#include "base/requests/client_message.h"

namespace ringkv::tools {
namespace {

// Answers each put as the test says: right away, or when release() is called.
class FakeStore final : public Store {
 public:
  std::function<Status(const ClientPut&)> answer = [](const ClientPut&) { return Status(); };
  std::atomic<bool> hold = false;
  uint64_t revision = 0;  // of every receipt
  std::atomic<size_t> arrived = 0;
  bool overlapped = false;  // two puts of one key were under way
  std::vector<ClientPut> puts;

  void release() {
    hold = false;
    std::vector<Held> held;
    {
      const std::lock_guard lock(mutex_);
      held.swap(held_);
    }
    for (Held& put : held) put.reply();
  }

 private:
  struct Held {
    std::string key;
    std::function<void()> reply;
  };

  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    std::unique_lock lock(mutex_);
    puts.push_back(std::get<ClientPut>(request.body));
    ClientReply reply;
    reply.status = answer(puts.back());
    if (reply.status.ok()) reply.body = PutReceipt{.revision = revision};
    for (const Held& put : held_) overlapped = overlapped || put.key == puts.back().key;
    ++arrived;
    if (hold) {
      held_.push_back({puts.back().key, [done = std::move(done), reply] { done(reply); }});
      return;
    }
    lock.unlock();
    done(reply);
  }

  std::mutex mutex_;
  std::vector<Held> held_;
};

class LoaderTest : public testing::Test {
 protected:
  LoaderTest()
      : loader_(store_, {}, limits(), [this](const Position& at, const std::string&, const Status&) {
          refused_.push_back(at.line);
        }) {}

  static LoaderLimits limits() {
    LoaderLimits limits = LoaderLimits::for_timeout(std::chrono::milliseconds(0));
    limits.window = {.keys_max = 4, .bytes_max = 1000};
    limits.rows_ahead_max = 50;
    limits.retries.overload_patience = std::chrono::hours(1);
    limits.retries.pause_min = limits.retries.pause_max = std::chrono::milliseconds(0);
    return limits;
  }
  Status add(uint64_t line, const std::string& key, std::vector<std::string> values = {"v"}) {
    return loader_.add({.line = line, .checksum = line * 10}, {key, std::move(values)});
  }

  FakeStore store_;
  std::vector<uint64_t> refused_;
  Loader loader_;
};

TEST_F(LoaderTest, StoresEveryEntryBlindly) {
  ASSERT_TRUE(add(1, "a").ok());
  ASSERT_TRUE(add(2, "b").ok());
  ASSERT_TRUE(loader_.finish().ok());

  EXPECT_EQ(loader_.stored(), 2U);
  ASSERT_EQ(store_.puts.size(), 2U);
  EXPECT_EQ(store_.puts[0].key, "a");
  EXPECT_FALSE(store_.puts[0].context.has_value());
  EXPECT_EQ(loader_.acknowledged(), (Position{.line = 2, .checksum = 20}));
}

TEST_F(LoaderTest, SiblingsComeBackAsSiblings) {
  ASSERT_TRUE(add(1, "a", {"x", "y", "z"}).ok());
  ASSERT_TRUE(loader_.finish().ok());

  ASSERT_EQ(store_.puts.size(), 3U);
  EXPECT_FALSE(store_.puts[0].context.has_value());
  EXPECT_EQ(store_.puts[1].context, std::string());
  EXPECT_EQ(store_.puts[2].context, std::string());
  EXPECT_EQ(std::get<PutValue>(store_.puts[2].change).bytes, "z");
  EXPECT_EQ(loader_.stored(), 1U);
}

TEST_F(LoaderTest, GoesOnIfAKeyIsUpdatedBetweenTwoOfItsSiblings) {
  store_.answer = [](const ClientPut& put) {
    return put.context ? condition_failed("it has had an update", 0) : Status();
  };

  ASSERT_TRUE(add(1, "a", {"x", "y"}).ok());
  ASSERT_TRUE(add(2, "b").ok());
  ASSERT_TRUE(loader_.finish().ok());

  EXPECT_EQ(refused_, std::vector<uint64_t>{1});
  EXPECT_EQ(loader_.stored(), 1U);
  EXPECT_EQ(loader_.acknowledged().line, 2U);
}

TEST_F(LoaderTest, AnEntryThatFollowsABulkImportReadsFirstUnlessTooFewOwnersAnswer) {
  store_.answer = [](const ClientPut& put) { return put.read_first ? unavailable("too few") : Status(); };

  ASSERT_TRUE(loader_.add({.line = 1}, {"a", {"v"}}, "", /*reads_first=*/true).ok());
  ASSERT_TRUE(loader_.finish().ok());

  ASSERT_EQ(store_.puts.size(), 4U);
  EXPECT_TRUE(store_.puts[2].read_first);
  EXPECT_FALSE(store_.puts[3].read_first);
}

TEST_F(LoaderTest, SiblingsReplaceEachOtherInAConsistentBucket) {
  store_.revision = 7;
  ASSERT_TRUE(add(1, "a", {"x", "y"}).ok());
  ASSERT_TRUE(loader_.finish().ok());

  ASSERT_EQ(store_.puts.size(), 2U);
  EXPECT_FALSE(store_.puts[1].context.has_value());
  EXPECT_EQ(std::get<PutValue>(store_.puts[1].change).bytes, "y");
}

TEST_F(LoaderTest, ALineCountsOnlyWhenAllBeforeItDo) {
  store_.hold = true;
  ASSERT_TRUE(add(1, "a").ok());
  store_.hold = false;
  ASSERT_TRUE(add(2, "b").ok());
  loader_.skip({.line = 3, .checksum = 30});
  EXPECT_EQ(loader_.acknowledged().line, 0U);

  store_.release();
  loader_.skip({.line = 4, .checksum = 40});
  EXPECT_EQ(loader_.acknowledged().line, 4U);
}

TEST_F(LoaderTest, RemembersFewSkippedLinesBehindAnEntryThatIsRepeated) {
  store_.answer = [this](const ClientPut&) {
    return store_.puts.size() < 1000 ? overloaded("busy") : Status();
  };
  ASSERT_TRUE(add(1, "slow").ok());

  for (uint64_t line = 2; line <= 51; ++line) loader_.skip({.line = line});

  EXPECT_EQ(loader_.acknowledged().line, 51U);
}

TEST_F(LoaderTest, RemembersFewEntriesBehindOneThatIsRepeated) {
  store_.answer = [this](const ClientPut& put) {
    return put.key == "slow" && store_.puts.size() < 1000 ? overloaded("busy") : Status();
  };
  ASSERT_TRUE(add(1, "slow").ok());

  for (uint64_t line = 2; line <= 51; ++line) ASSERT_TRUE(add(line, std::to_string(line)).ok());

  EXPECT_GE(loader_.acknowledged().line, 50U);
}

TEST_F(LoaderTest, AnEntryThatCannotBeStoredIsNamedAndPassed) {
  store_.answer = [](const ClientPut& put) {
    return put.key.empty() ? invalid_argument("empty key") : Status();
  };

  ASSERT_TRUE(add(1, "a").ok());
  ASSERT_TRUE(add(2, "").ok());
  ASSERT_TRUE(add(3, "c").ok());
  ASSERT_TRUE(loader_.finish().ok());

  EXPECT_EQ(refused_, std::vector<uint64_t>{2});
  EXPECT_EQ(loader_.stored(), 2U);
  EXPECT_EQ(loader_.acknowledged().line, 3U);
}

TEST_F(LoaderTest, OverloadEndsALoadOnceThePatienceIsOver) {
  store_.answer = [](const ClientPut&) { return overloaded("busy"); };
  Loader impatient(store_, {}, LoaderLimits::for_timeout(std::chrono::milliseconds(0)), nullptr);

  (void)impatient.add({.line = 1}, {"unlucky", {"v"}});

  EXPECT_EQ(impatient.finish(), overloaded("line 1: busy"));
}

TEST_F(LoaderTest, AnOverloadedEntryDoesNotHoldUpTheOthers) {
  store_.answer = [this](const ClientPut& put) {
    return put.key == "unlucky" && loader_.stored() < 19 ? overloaded("busy") : Status();
  };

  ASSERT_EQ(add(1, "unlucky"), Status());
  for (uint64_t line = 2; line <= 20; ++line) ASSERT_EQ(add(line, std::to_string(line)), Status());

  EXPECT_EQ(loader_.finish(), Status());
  EXPECT_EQ(loader_.stored(), 20U);
}

// Short members take far more memory than their names have bytes.
TEST_F(LoaderTest, ASetOfManyShortMembersFillsTheWindow) {
  LoadEntry set{"set", {""}};
  set.type = ValueType::kSet;
  for (char name = 'a'; name <= 'z'; ++name) set.entries.push_back({std::string(1, name), ""});
  ASSERT_TRUE(loader_.add({.line = 1}, set).ok());  // The first import always goes alone.
  int failures = 10;
  store_.answer = [&failures](const ClientPut&) { return failures-- > 0 ? overloaded("busy") : Status(); };

  ASSERT_TRUE(loader_.add({.line = 2}, set).ok());

  EXPECT_EQ(loader_.stored(), 2U) << "add() must not return while the set is held";
}

TEST_F(LoaderTest, TriesAgainWhenNothingWasWritten) {
  int failures = 2;
  store_.answer = [&failures](const ClientPut&) { return failures-- > 0 ? overloaded("busy") : Status(); };

  ASSERT_TRUE(add(1, "a").ok());
  ASSERT_TRUE(loader_.finish().ok());

  EXPECT_EQ(store_.puts.size(), 3U);
  EXPECT_EQ(loader_.stored(), 1U);
}

// Put anew it would be a sibling of itself, or replace what somebody has written since.
TEST_F(LoaderTest, AsksByItsNameForAPutOfUnknownOutcome) {
  store_.answer = [this](const ClientPut&) {
    return store_.puts.size() == 1 ? unknown_outcome("timed out").with_operation_id("a.1@b") : Status();
  };
  ASSERT_TRUE(add(1, "a", {"x", "y"}).ok());
  ASSERT_TRUE(loader_.finish().ok());

  ASSERT_EQ(store_.puts.size(), 3U);
  EXPECT_EQ(std::get<PutValue>(store_.puts[1].change).bytes, "x");
  EXPECT_EQ(store_.puts[1].operation, (OperationId{0xa, 1}));
  EXPECT_FALSE(store_.puts[2].operation);
}

TEST_F(LoaderTest, PutsAnewWhatStaysUnknownAndNeverSaysThatItWasNotStored) {
  store_.answer = [this](const ClientPut&) {
    return store_.puts.size() <= 4 ? unknown_outcome("timed out").with_operation_id("a.1@b")
                                   : unavailable("no node");
  };
  ASSERT_TRUE(add(1, "a").ok());
  EXPECT_EQ(loader_.finish().code(), StatusCode::kUnknownOutcome);
  ASSERT_EQ(store_.puts.size(), 5U);
  EXPECT_TRUE(store_.puts[3].operation);
  EXPECT_FALSE(store_.puts[4].operation);
}

TEST_F(LoaderTest, AnUnknownOutcomeIsReportedThoughAnotherLineFailedFirst) {
  store_.answer = [](const ClientPut& put) {
    return put.key == "a" ? out_of_space("full") : unknown_outcome("timed out");
  };
  store_.hold = true;
  ASSERT_TRUE(add(1, "a").ok());
  ASSERT_TRUE(add(2, "b").ok());
  store_.release();

  EXPECT_EQ(loader_.finish(), unknown_outcome("line 2: timed out"));
}

TEST_F(LoaderTest, StopsAtAFailureThatStaysAndKnowsTheLastWholeLine) {
  store_.answer = [](const ClientPut& put) { return put.key == "b" ? unavailable("no node") : Status(); };

  ASSERT_TRUE(add(1, "a").ok());
  ASSERT_TRUE(add(2, "b").ok());
  (void)add(3, "c");
  const Status status = loader_.finish();

  EXPECT_EQ(status.code(), StatusCode::kUnavailable);
  EXPECT_NE(status.message().find("line 2"), std::string::npos) << status.message();
  EXPECT_EQ(loader_.acknowledged().line, 1U);
  EXPECT_FALSE(add(4, "d").ok());
}

// The earlier write may still be applied, and would then replace the later one.
TEST_F(LoaderTest, SendsNoLaterEntryOfAKeyThatHasFailed) {
  store_.answer = [](const ClientPut&) { return unknown_outcome("timed out"); };

  ASSERT_TRUE(add(1, "a", {"first"}).ok());
  EXPECT_EQ(add(2, "a", {"second"}), unknown_outcome("line 1: timed out"));

  EXPECT_EQ(loader_.finish(), unknown_outcome("line 1: timed out"));
  EXPECT_EQ(std::get<PutValue>(store_.puts.back().change).bytes, "first");
}

// Otherwise the earlier one could arrive last, and win.
TEST_F(LoaderTest, AnEntryWaitsForAnEarlierOneOfItsKey) {
  store_.hold = true;
  ASSERT_TRUE(add(1, "a", {"first"}).ok());
  std::future<Status> second = std::async(std::launch::async, [this] { return add(2, "a", {"second"}); });

  // Time enough for a loader that doesn't wait to show it.
  for (int i = 0; i < 100'000 && store_.arrived < 2; ++i) std::this_thread::yield();
  store_.release();

  ASSERT_TRUE(second.get().ok());
  ASSERT_TRUE(loader_.finish().ok());
  ASSERT_EQ(store_.puts.size(), 2U);
  EXPECT_EQ(std::get<PutValue>(store_.puts[1].change).bytes, "second");
  EXPECT_FALSE(store_.overlapped);
}

}  // namespace
}  // namespace ringkv::tools
