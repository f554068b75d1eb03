#include "node/disk_reads.h"

#include <gtest/gtest.h>

#include <optional>

#include "tests/node/fake_transport.h"

namespace ringkv {
namespace {

TEST(DiskReads, WhatHasTimedOutBehindSlowReadsIsNotRead) {
  FakeClock clock;
  std::deque<std::function<void()>> ends;
  DiskReads reads(clock, [&](auto, std::function<void()> then) { ends.push_back(std::move(then)); });
  std::optional<bool> last_in_time;
  const Time deadline = clock.now() + std::chrono::seconds(1);
  for (int i = 0; i < 100; ++i) reads.add(deadline, {{}, [&](bool in_time) { last_in_time = in_time; }});
  const size_t begun = ends.size();

  clock.advance(std::chrono::seconds(2));
  ends.front()();

  EXPECT_EQ(ends.size(), begun);
  EXPECT_EQ(last_in_time, false);
}

}  // namespace
}  // namespace ringkv
