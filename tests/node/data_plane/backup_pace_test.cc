#include "node/data_plane/backup_pace.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

using std::chrono::milliseconds;

class BackupPaces : public testing::Test {
 protected:
  void add(Duration timeout = std::chrono::seconds(5)) {
    pace_.add(now_ + timeout, [this] { ++started_; }, now_);
  }
  void pass(Duration time) {
    now_ += time;
    pace_.tick(now_);
  }

  Duration rest_ = milliseconds(100);
  BackupPace pace_{[this](const DiskWork&) { return rest_; }};
  Time now_{std::chrono::hours(1)};
  int started_ = 0;
};

TEST_F(BackupPaces, StartOneReadAfterEachRest) {
  add();
  pace_.on_read({}, {}, now_);
  add();
  add();
  pass(milliseconds(80));
  EXPECT_EQ(started_, 1);
  pass(milliseconds(10));
  EXPECT_EQ(started_, 2);
  pace_.on_read({}, {}, now_);
  pass(milliseconds(90));
  EXPECT_EQ(started_, 2);
  pass(milliseconds(10));
  EXPECT_EQ(started_, 3);
}

TEST_F(BackupPaces, HoldNoReadForMoreThanAQuarterOfItsTime) {
  rest_ = std::chrono::hours(1);
  pace_.on_read({}, {}, now_);
  add(milliseconds(400));
  pass(milliseconds(99));
  EXPECT_EQ(started_, 0);
  pass(milliseconds(1));
  EXPECT_EQ(started_, 1);
}

TEST_F(BackupPaces, EndAfterSixHoursOfOneBackupAndBeginAgainWithTheNext) {
  const auto is_held_after = [this](Duration reading) {
    for (const Time began = now_; now_ <= began + reading; pass(std::chrono::seconds(30)))
      pace_.on_read({}, now_ - began, now_);
    pace_.on_read({}, reading, now_);
    add();
    return pace_.has_waiting();
  };
  EXPECT_TRUE(is_held_after(std::chrono::hours(5)));
  EXPECT_TRUE(is_held_after(std::chrono::hours(5)));
  EXPECT_FALSE(is_held_after(std::chrono::hours(6)));
  EXPECT_TRUE(is_held_after({}));
}

TEST_F(BackupPaces, HoldNothingOnceTheClientsAreGone) {
  pace_.on_read({}, {}, now_);
  for (int i = 0; i < 3; ++i) add();
  rest_ = {};

  pace_.on_read({}, {}, now_);

  EXPECT_EQ(started_, 3);
}

}  // namespace
}  // namespace ringkv
