#include "util/bulk_window.h"

#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace ringkv {
namespace {

using namespace std::chrono_literals;
using SimulatedTime = RequestRetry::TimePoint;

struct SimulatedClock {
  static SimulatedTime now() { return time; }

  static inline SimulatedTime time;
  static inline std::multimap<SimulatedTime, std::function<void()>> events;
};

// Instead of waiting, it moves the clock to the next event.
template <class Answer>
class SimulatedQueue {
 public:
  using Clock = SimulatedClock;

  void add(Answer answer) { answers_.push_back(std::move(answer)); }
  std::vector<Answer> take_arrived() {
    auto& events = Clock::events;
    while (!events.empty() && events.begin()->first <= Clock::time) events.extract(events.begin()).mapped()();
    return std::exchange(answers_, {});
  }
  std::vector<Answer> take(size_t, std::optional<SimulatedTime> deadline) {
    if (Clock::events.empty() && !deadline) throw std::logic_error("the window would wait forever");
    Clock::time = deadline.value_or(SimulatedTime::max());
    if (!Clock::events.empty()) Clock::time = std::min(Clock::time, Clock::events.begin()->first);
    return take_arrived();
  }

 private:
  std::vector<Answer> answers_;
};

// A job is its name. The store answers each request after 10 ms.
class BulkWindowTest : public testing::Test {
 protected:
  using Window = BulkWindow<std::string, int, SimulatedQueue>;
  using Times = std::vector<int64_t>;

  BulkWindowTest() {
    SimulatedClock::time = {};
    SimulatedClock::events.clear();
  }

  static int64_t now_ms() { return SimulatedClock::time.time_since_epoch() / 1ms; }

  void add(const std::string& job, BulkWeight weight = {}, std::optional<std::string> key = std::nullopt) {
    window_.add(job, weight, std::move(key));
    window_.wait_for_room();
  }
  void add_many(int jobs) {
    for (int i = 0; i < jobs; ++i) add("many");
  }

  void send(const std::string& job, const Window::Reply& reply) {
    sent_at_[job].push_back(now_ms());
    const Status status = store_(job);
    SimulatedClock::events.emplace(SimulatedClock::time + 10ms,
                                   [reply, status] { reply(status.ok() ? Result(0) : status); });
  }
  BulkStep on_answer(std::string& job, const Result<int>& answer, bool may_repeat) {
    if (may_repeat) return BulkStep::kRepeat;
    results_[job] = answer.status();
    return after_result_(job);
  }

  std::function<Status(const std::string& job)> store_ = [](const std::string&) { return Status(); };
  std::function<BulkStep(std::string& job)> after_result_ = [](std::string&) { return BulkStep::kDone; };
  std::map<std::string, Times> sent_at_;
  std::map<std::string, Status> results_;
  Window window_{{.keys_max = 4, .bytes_max = 100},
                 {.patience = 1s, .overload_patience = 5s},
                 std::bind_front(&BulkWindowTest::send, this),
                 std::bind_front(&BulkWindowTest::on_answer, this)};
};

TEST_F(BulkWindowTest, BoundsTheKeysInFlight) {
  add_many(6);
  add("three keys", {.keys = 3});

  EXPECT_EQ(sent_at_["many"], (Times{0, 0, 0, 0, 10, 10}));
  EXPECT_EQ(sent_at_["three keys"], Times{20});
}

TEST_F(BulkWindowTest, BoundsTheBytesInFlight) {
  for (int i = 0; i < 3; ++i) add("large", {.bytes = 40});

  EXPECT_EQ(sent_at_["large"], (Times{0, 0, 10}));
}

TEST_F(BulkWindowTest, SendsAJobAboveTheLimitsAloneAndHasNoRoomUntilItIsDone) {
  add("small");
  add("huge", {.keys = 512, .bytes = 1000});

  EXPECT_EQ(sent_at_["huge"], Times{10});
  EXPECT_TRUE(results_.contains("huge"));
}

TEST_F(BulkWindowTest, FollowsALimitThatChangesWhileItWorks) {
  add_many(2);
  window_.set_keys_max(6);
  add_many(4);
  window_.set_keys_max(1);
  add_many(2);

  EXPECT_EQ(sent_at_["many"], (Times{0, 0, 0, 0, 0, 0, 10, 20}));
}

TEST_F(BulkWindowTest, KeepsTheOrderOfAKeyThroughARepeatWithoutHoldingUpOtherKeys) {
  store_ = [](const std::string& job) {
    return job == "a1" && now_ms() == 0 ? unavailable("down") : Status();
  };

  add("a1", {}, "a");
  add("a2", {}, "a");
  add("b", {}, "b");
  add("a3", {}, "a");
  window_.drain();
  add("a4", {}, "a");

  const std::map<std::string, Times> expected = {
      {"a1", {0, 60}}, {"a2", {70}}, {"a3", {80}}, {"a4", {90}}, {"b", {0}}};
  EXPECT_EQ(sent_at_, expected);
}

TEST_F(BulkWindowTest, CanWaitUntilTheLastJobOfAKeyIsSent) {
  add("a1", {}, "a");
  add("a2", {}, "a");

  window_.wait_for_followers();

  EXPECT_EQ(sent_at_["a2"], Times{10});
  EXPECT_FALSE(results_.contains("a2"));
}

TEST_F(BulkWindowTest, CountsPausedJobsAgainstItsLimits) {
  store_ = [](const std::string&) { return now_ms() == 0 ? unavailable("down") : Status(); };

  add_many(5);

  EXPECT_EQ(sent_at_["many"], (Times{0, 0, 0, 0, 60, 60, 60, 60, 70}));
}

TEST_F(BulkWindowTest, RepeatsATemporaryFailureUntilThePatienceEnds) {
  store_ = [](const std::string& job) { return job == "down" ? unavailable("down") : forbidden("no role"); };

  add("down");
  add("refused");
  window_.drain();

  EXPECT_EQ(sent_at_["down"], (Times{0, 60, 120, 190, 295, 452, 688, 1042}));
  EXPECT_EQ(results_["down"], unavailable("down"));
  EXPECT_EQ(sent_at_["refused"], Times{0});
}

TEST_F(BulkWindowTest, GivesTheNextRequestOfAJobItsOwnPatience) {
  store_ = [](const std::string&) { return unavailable("down"); };
  after_result_ = [](std::string& job) {
    return std::exchange(job, "second") == "first" ? BulkStep::kContinue : BulkStep::kDone;
  };

  add("first");
  window_.drain();

  ASSERT_EQ(sent_at_["second"].size(), sent_at_["first"].size());
  EXPECT_EQ(sent_at_["second"].front(), sent_at_["first"].back() + 10);
}

TEST_F(BulkWindowTest, LetsAJobRepeatWhatTheRuleWouldNot) {
  store_ = [](const std::string&) { return forbidden("not yet"); };
  after_result_ = [](std::string&) { return now_ms() == 10 ? BulkStep::kRepeat : BulkStep::kDone; };

  add("twice");
  window_.drain();

  EXPECT_EQ(sent_at_["twice"], (Times{0, 60}));
}

TEST_F(BulkWindowTest, TakesJobsFromAnAnswerWhileItIsFull) {
  after_result_ = [this](std::string& job) {
    for (int i = 0; job == "run" && i < 6; ++i) window_.add("single", {});
    return BulkStep::kDone;
  };

  add("run", {.keys = 6});
  window_.drain();

  EXPECT_EQ(sent_at_["single"], (Times{10, 10, 10, 10, 20, 20}));
}

TEST_F(BulkWindowTest, SlowsDownForAnOverloadedStoreAndRecovers) {
  store_ = [](const std::string&) { return now_ms() == 0 ? overloaded("busy") : Status(); };

  add_many(14);

  EXPECT_EQ(sent_at_["many"],
            (Times{0, 0, 0, 0, 60, 70, 80, 80, 90, 90, 90, 90, 100, 100, 100, 100, 110, 110}));
}

TEST_F(BulkWindowTest, BearsOverloadForAsLongAsOtherJobsAreServed) {
  store_ = [](const std::string& job) {
    return job == "unlucky" && now_ms() < 20'000 ? overloaded("busy") : Status();
  };

  add("unlucky");
  while (now_ms() < 20'000) add("other");
  window_.drain();

  EXPECT_EQ(results_.at("unlucky"), Status());
}

TEST_F(BulkWindowTest, SpendsItsPatienceWithOverloadOnceForAllJobs) {
  store_ = [](const std::string&) { return overloaded("busy"); };

  add_many(100);
  window_.drain();

  EXPECT_EQ(results_.at("many"), overloaded("busy"));
  EXPECT_GE(now_ms(), 5000);
  EXPECT_LT(now_ms(), 7000);
}

TEST_F(BulkWindowTest, SpendsNoPatienceWhileItsUserIsAway) {
  store_ = [](const std::string&) { return now_ms() == 0 ? overloaded("busy") : Status(); };
  add("job");

  SimulatedClock::time += 60s;
  window_.drain();

  EXPECT_EQ(results_.at("job"), Status());
}

TEST_F(BulkWindowTest, SpendsNoPatienceWhileItsUserIsAwayAfterARefusal) {
  store_ = [](const std::string&) { return now_ms() < 61'000 ? overloaded("busy") : Status(); };
  add("job");
  window_.wait_until(SimulatedTime(20ms));

  SimulatedClock::time += 60s;
  window_.drain();

  EXPECT_EQ(results_.at("job"), Status());
}

TEST_F(BulkWindowTest, WorksWhileItWaitsForATime) {
  store_ = [](const std::string&) { return now_ms() == 0 ? unavailable("down") : Status(); };
  add("job");

  window_.wait_until(SimulatedTime(500ms));

  EXPECT_EQ(now_ms(), 500);
  EXPECT_EQ(sent_at_["job"], (Times{0, 60}));
  EXPECT_EQ(results_.at("job"), Status());
}

}  // namespace
}  // namespace ringkv
