#include "runtime/task_inbox.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/base/support/fake_turns.h"

namespace ringkv {
namespace {

TEST(TaskInbox, CostlyCallsYieldAndDoNotHoldUpTheRuntimesOwnTasks) {
  const SocketPoller poller;
  FakeTurns turns;
  TaskInbox inbox(poller, turns);
  std::string ran;
  for (const char call : std::string("abcdefg")) {
    inbox.post(TaskInbox::Origin::kProgram, [&, call] {
      ran += call;
      turns.work();
    });
  }

  inbox.run();
  EXPECT_EQ(ran, "abc");
  inbox.post(TaskInbox::Origin::kRuntime, [&] { ran += '!'; });
  turns.next_turn();
  inbox.run();
  EXPECT_EQ(ran, "abc!");
  turns.resume();
  EXPECT_EQ(ran, "abc!def");
  turns.resume();
  EXPECT_FALSE(inbox.has_tasks());
}

}  // namespace
}  // namespace ringkv
