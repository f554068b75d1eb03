#include "client/client_waits.h"

#include <gtest/gtest.h>

#include <deque>

#include "base/requests/wait_rules.h"
#include "tests/client/support/client_transcript.h"

namespace ringkv {
namespace {

using ClientWaitsTest = ClientTranscript;

// The node reads one request in a millisecond, and answers those that are not waits.
TEST_F(ClientWaitsTest, ANodeThatIsBusyReadingWaitsKeepsItsConnection) {
  constexpr size_t kWaits = 4000;
  for (size_t i = 0; i < kWaits; ++i)
    submit(ClientWatch{.key = "k", .after = std::string(kWatchCursorBytes, '0'), .wait_ms = 60'000});
  welcome();
  const ConnectionId first = connection();
  std::deque<Sent> unread;
  size_t held = 0;

  for (int step = 0; step < 450; ++step) {
    pass(milliseconds(10));
    ASSERT_TRUE(transport.open.contains(first)) << "closed after " << held << " waits";
    for (Sent& request : sent()) unread.push_back(std::move(request));
    for (int i = 0; i < 10 && !unread.empty(); ++i, unread.pop_front()) {
      if (is_wait(unread.front().request)) {
        ++held;
      } else {
        answer(unread.front().number, {});
      }
    }
  }

  EXPECT_EQ(held, kWaits);
}

TEST_F(ClientWaitsTest, WaitsThatAreCancelledBetweenTicksLeaveAHungNode) {
  pool->connect([](const Status&) {});
  welcome();
  const ConnectionId hung = connection();

  for (uint64_t name = 1; name <= 25; ++name) {
    ClientRequest watch{ClientWatch{.key = "k", .wait_ms = 60'000}, seconds(5)};
    watch.wait_name.number = name;
    pool->submit(std::move(watch), [](const ClientReply&) {});
    submit(ClientCancelWait{name});
    pass(milliseconds(100));
  }

  EXPECT_FALSE(transport.open.contains(hung));
  EXPECT_EQ(pool->node(), "n2:1");
}

}  // namespace
}  // namespace ringkv
