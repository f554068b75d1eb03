#include "ports/hang_up_watch.h"

#include <gtest/gtest.h>

#include <chrono>

#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

class HangUpWatchTest : public testing::Test {
 protected:
  static constexpr ConnectionId kConnection = 1;
  static constexpr Duration kPatience = HangUpWatch::kPatience;

  FakeClock clock_;
  FakeTransport transport_;
  HangUpWatch watch_{transport_, clock_, kConnection};
};

TEST_F(HangUpWatchTest, SeesAHangUpBehindAWriteThatHasWaited) {
  watch_.on_write(clock_.now() - kPatience);
  EXPECT_FALSE(watch_.has_given_up());

  transport_.hung_up.insert(kConnection);
  clock_.advance(kPatience);
  watch_.on_write(clock_.now() - kPatience);
  EXPECT_TRUE(watch_.has_given_up());

  watch_.on_write(clock_.now());
  EXPECT_TRUE(watch_.has_given_up()) << "a later write must not run without the earlier one";
}

TEST_F(HangUpWatchTest, LooksAtTheSocketOnlyAfterALongWaitAndOnceForAPipeline) {
  watch_.on_write(clock_.now() - kPatience / 2);
  EXPECT_EQ(transport_.looks_for_hang_ups, 0);

  for (int i = 0; i < 100; ++i) watch_.on_write(clock_.now() - kPatience);
  EXPECT_EQ(transport_.looks_for_hang_ups, 1);
}

TEST_F(HangUpWatchTest, AClientThatClosesAtOnceLosesOnlyWritesThatWaitLongForAdmission) {
  const Time arrived_at = clock_.now();
  watch_.on_closed();
  clock_.advance(std::chrono::seconds(3));

  watch_.on_write(arrived_at);
  watch_.on_wait(kPatience / 2);
  EXPECT_FALSE(watch_.has_given_up());

  watch_.on_wait(kPatience);
  EXPECT_TRUE(watch_.has_given_up());
}

}  // namespace
}  // namespace ringkv
