#include "replication/tasks/tasks.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "base/environment/loop.h"
#include "ringkv/admin_reports.h"

namespace ringkv {
namespace {

// Each step reads so many bytes at once, and does a thousandth of the work.
class EndlessTask final : public Task {
 public:
  explicit EndlessTask(uint64_t step_bytes) : step_bytes_(step_bytes) {}

  Urgency urgency() const override { return urgent; }
  Time step_due_at() const override { return Time::min(); }
  void step(Moment /*moment*/, MessageOutbox& /*outbox*/) override {
    ++steps;
    count_work({.bytes = step_bytes_});
  }
  std::vector<TaskProgress> describe() const override {
    return {{.kind = std::to_string(step_bytes_), .share_done = steps / 1000.0, .bytes_read = bytes_read()}};
  }

  Urgency urgent = Urgency::kCanWait;
  int steps = 0;

 private:
  uint64_t step_bytes_;
};

class TasksTest : public testing::Test {
 protected:
  void pass_second(uint64_t requests) {
    tasks_.on_second(requests, now_);
    for (int tick = 0; tick < 100; ++tick) {
      MessageOutbox outbox;
      tasks_.tick({now_ += kLoopTick}, outbox);
    }
  }

  Time now_{std::chrono::hours(1)};
  TransferPace pace_;
  EndlessTask large_{1'999'000};
  EndlessTask small_{1'000};
  Tasks tasks_{pace_, {&large_, &small_}};
};

TEST_F(TasksTest, ShareOneBudgetInTurnsBesideClients) {
  pass_second(100);
  EXPECT_NEAR(large_.steps, 10, 1) << "each round costs a tenth of the first pace";
  EXPECT_EQ(small_.steps, large_.steps);
  pace_.on_second({});
  EXPECT_NEAR(static_cast<double>(pace_.load()), TransferPace::kFirst, 1e6);
  EXPECT_EQ(pace_.taken_in(), 0U);
}

TEST_F(TasksTest, AreNotSlowedByAThrottleOrWithoutClients) {
  pace_.on_second({.limit = TransferPace::kLeastLimit});
  pass_second(100);
  EXPECT_NEAR(large_.steps, 10, 1);
  const int before = large_.steps;
  pass_second(0);
  EXPECT_EQ(large_.steps - before, 100);
}

TEST_F(TasksTest, GoOnSoonAfterAHugeStep) {
  EndlessTask huge(1'000'000'000);
  Tasks tasks(pace_, {&huge});
  tasks.on_second(100, now_);
  MessageOutbox outbox;
  tasks.tick({now_}, outbox);
  tasks.tick({now_}, outbox);
  EXPECT_EQ(tasks.tick_due_at(), now_ - kLoopTick + std::chrono::seconds(2));
}

TEST_F(TasksTest, APauseEndsByItselfAndSparesWhatIsNeeded) {
  small_.urgent = Task::Urgency::kNeeded;
  tasks_.pause_until(now_ + std::chrono::milliseconds(1500));
  pass_second(0);
  EXPECT_EQ(large_.steps, 0);
  EXPECT_EQ(small_.steps, 100);
  const TaskReport report = tasks_.report(now_);
  EXPECT_EQ(report.paused_seconds, 1U);
  EXPECT_EQ(report.tasks.at(0).state, "paused");
  EXPECT_EQ(report.tasks.at(1).state, "running");
  pass_second(0);
  EXPECT_EQ(large_.steps, 51);
}

TEST_F(TasksTest, ReportTheirRateAndTheTimeLeft) {
  pass_second(0);
  EXPECT_FALSE(tasks_.report(now_).tasks.at(1).seconds_left);
  pass_second(0);
  const TaskInfo task = tasks_.report(now_).tasks.at(1);
  EXPECT_EQ(task.bytes_per_second, 100'000U);
  EXPECT_NEAR(task.seconds_left.value_or(0), 8, 0.01);
}

}  // namespace
}  // namespace ringkv
