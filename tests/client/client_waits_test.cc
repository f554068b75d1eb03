#include "client/client_waits.h"

#include <gtest/gtest.h>

#include <deque>

#include "base/requests/wait_rules.h"
#include "tests/client/support/client_ring_transcript.h"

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

TEST_F(ClientWaitsTest, AWatchThatSilencesTheOnlyNodeKeepsItsSecondConnectionLonger) {
  make({.nodes = {"n1:1"}, .route = false});
  pool->connect([](const Status&) {});
  welcome();
  const ConnectionId first = connection();
  const size_t watch =
      submit(ClientWatch{.key = "k", .after = std::string(kWatchCursorBytes, '0'), .wait_ms = 60'000});
  pass(seconds(3));
  ASSERT_EQ(connection(), first + 1);
  welcome();
  pass(milliseconds(10));
  const Sent second = sent_one();

  pass(seconds(4));

  ASSERT_TRUE(transport.open.contains(first + 1));
  answer(second.number, invalid_argument("the node's answer"));
  ASSERT_TRUE(replies[watch].has_value());
  EXPECT_EQ(message(watch), "the node's answer");
}

using RoutedWaitsTest = ClientRingTranscript;

TEST_F(RoutedWaitsTest, AWatchThatComesBackToANodeStaysThereLonger) {
  know_all();
  const auto watches_sent_to = [this](uint64_t node) {
    return std::ranges::count_if(sent_to(node), [](const Sent& one) { return is_wait(one.request); });
  };
  const auto hear = [this](uint64_t node) { answer_from(node, /*number=*/0, {}); };
  submit(ClientWatch{.key = key_of(2), .after = std::string(kWatchCursorBytes, '0'), .wait_ms = 60'000});
  ASSERT_EQ(watches_sent_to(2), 1);
  hear(3);
  pass(milliseconds(1300));
  ASSERT_EQ(watches_sent_to(3), 1);
  hear(2);
  pass(milliseconds(300));
  ASSERT_EQ(watches_sent_to(2), 1);
  hear(3);

  pass(milliseconds(1300));
  EXPECT_EQ(watches_sent_to(3), 0);

  pass(milliseconds(300));
  EXPECT_EQ(watches_sent_to(3), 1);
}

}  // namespace
}  // namespace ringkv
